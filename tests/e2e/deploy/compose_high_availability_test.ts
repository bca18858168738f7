/** The machines of `deploy/docker/high-availability.yml`, which know each other by name. */

import { Compose, renderProject } from "./_compose.ts";
import { eventually } from "./_engine.ts";
import { assertShape, deploymentTest, PATIENCE } from "./_scenario.ts";

deploymentTest(
  "docker-compose",
  "Compose's machines form a shard, and one without its volume rejoins",
  async (engine) => {
    const project = await renderProject([], {
      AIKV_PASSWORD: "open sesame",
      AIKV_CLUSTER_SECRET: "0123456789abcdef".repeat(2),
    }, "deploy/docker/high-availability.yml");
    project.configs.node.content += PATIENCE;
    const compose = new Compose(engine, project);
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
    await compose.lose("one");
    await Deno.remove(engine.volume("one"), { recursive: true });
    await compose.up(["one"]);
    await answers("one", isWhole, "info", "cluster");
    await answers("one", /^41$/m, "get", "kept");
    await assertShape(compose.container("one"), 1, 2, cli);
  },
);
