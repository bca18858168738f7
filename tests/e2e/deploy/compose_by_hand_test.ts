/** The nodes of `docker-compose.yml`, made into a cluster with Redis's own tool. */

import { strict as assert } from "node:assert";
import { Compose, NODES, renderProject } from "./_compose.ts";
import { eventually } from "./_engine.ts";
import { assertShape, deploymentTest, PATIENCE } from "./_scenario.ts";

deploymentTest(
  "docker-compose",
  "redis-cli forms the cluster by hand, and `up` then leaves it as it is",
  async (engine) => {
    const compose = new Compose(engine, await renderProject());
    compose.project.configs.node.content += PATIENCE;
    await compose.start(NODES);
    const cli = (node: string, ...words: string[]) =>
      compose.container(node).exec("redis-cli", ...words);
    for (const node of NODES) {
      await eventually(
        `${node} has loaded and etcd answers`,
        async () =>
          (await cli(node, "ping")).stdout === "PONG\n" &&
          (await compose.container("etcd1").exec("etcdctl", "get", "a"))
            .success,
      );
    }
    const { success, text } = await cli(
      "node1",
      ...["--cluster", "create", ...NODES.map((node) => `${node}:6379`)],
      ...["--cluster-replicas", "1", "--cluster-yes"],
    );
    assert(success, text);
    await compose.up(NODES);
    await eventually(
      "node1 takes a write",
      async () => (await cli("node1", "set", "a", "1")).stdout === "OK\n",
    );
    await compose.start(["setup"]);
    const setup = compose.container("setup");
    await compose.up(["setup"]);
    assert.doesNotMatch(setup.log, /Adding|Making|Moving|Promoting/);
    await assertShape(compose.container("node6"), 3, 1);
    await eventually(
      "node6 has the key",
      async () => (await cli("node6", "get", "a")).stdout === "1\n",
    );
  },
);
