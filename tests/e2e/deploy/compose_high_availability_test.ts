/** The machines of `deploy/docker/high-availability.yml`, which know each other by name. */

import { strict as assert } from "node:assert";
import { Compose, renderEarlier, renderProject } from "./_compose.ts";
import { eventually } from "./_engine.ts";
import { assertShape, deploymentTest, PATIENCE } from "./_scenario.ts";

const FILE = "deploy/docker/high-availability.yml";
const VARIABLES = {
  AIKV_PASSWORD: "open sesame",
  AIKV_CLUSTER_SECRET: "0123456789abcdef".repeat(2),
};

deploymentTest(
  "docker-compose",
  "Compose's machines keep the earlier release's data, one without its volume rejoins, and a removed one says so",
  async (engine) => {
    const earlier = await renderEarlier(VARIABLES, FILE);
    const project = await renderProject([], VARIABLES, FILE);
    for (const { configs } of [earlier, project]) {
      configs.node.content += PATIENCE;
    }
    const compose = new Compose(engine, earlier);
    const cli = ["env", "REDISCLI_AUTH=open sesame", "redis-cli"];
    const answers = (name: string, expected: RegExp, ...words: string[]) =>
      eventually(`${name} answers ${words}`, async () => {
        const { stdout } = await compose.container(name).exec(...cli, ...words);
        return expected.test(stdout);
      });
    const isWhole = /shard_nodes:3\s+\w+in_sync:3/;
    await compose.up();
    await answers("two", isWhole, "info", "cluster");
    await answers("two", /OK/, "set", "kept", "41");

    await compose.down();
    compose.project = project;
    await compose.up();
    await answers("two", isWhole, "info", "cluster");

    await compose.lose("one");
    await Deno.remove(engine.volume("one"), { recursive: true });
    await compose.up(["one"]);
    await answers("one", isWhole, "info", "cluster");
    await answers("one", /^41$/m, "get", "kept");
    await assertShape(compose.container("one"), 1, 2, [...cli, "-p", "11379"]);

    // The image's wrapper would change to this user.
    const { success, text } = await compose.container("two").exec(
      ...["setpriv", "--reuid=999", "--regid=999", "--clear-groups"],
      ...["aikv-cluster", "remove-machine", "--machine", "three"],
    );
    assert(success, text);
    // The systemd unit relies on this code, at the removal and at every later start.
    const removed = compose.container("three");
    assert.equal(await removed.exit, 3, removed.log);
    assert.equal(await engine.start(removed.spec).exit, 3);
  },
);
