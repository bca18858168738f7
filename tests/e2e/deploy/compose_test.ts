/**
 * The cluster of `docker-compose.yml`, run from the rendered file under load. `_scenario.ts`
 * names the variables that make the test longer and start it from an earlier release.
 */

import { strict as assert } from "node:assert";
import { testScale } from "../../_support/mod.ts";
import {
  Compose,
  NODES,
  type Project,
  renderEarlier,
  renderProject,
} from "./_compose.ts";
import { Load } from "./_load.ts";
import { assertShape, deploymentTest, IS_LONG, PATIENCE } from "./_scenario.ts";

const FOURTH_SHARD = ["deploy/docker/fourth-shard.yml"];

/** Every shard goes through the same steps, so one stands for all. */
const UPGRADED = IS_LONG || testScale() > 1 ? NODES : ["node5", "node1"];

const PASSWORD = "open sesame";

async function render(files: readonly string[] = []): Promise<Project> {
  const project = await renderProject(files, { AIKV_PASSWORD: PASSWORD });
  project.configs.node.content += PATIENCE;
  return project;
}

deploymentTest(
  "docker-compose",
  "Compose's cluster forms, is upgraded, survives lost containers and grows",
  async (engine) => {
    const cli = ["env", `REDISCLI_AUTH=${PASSWORD}`, "redis-cli"];
    const earlier = await renderEarlier({ AIKV_PASSWORD: PASSWORD });
    earlier.configs.node.content += PATIENCE;
    const compose = new Compose(engine, earlier);
    await compose.up();
    await assertShape(compose.container("node1"), 3, 1, cli);
    const load = new Load(engine, {
      host: "nodes",
      port: 6379,
      password: PASSWORD,
    });

    const node1 = (...words: string[]) =>
      compose.container("node1").exec(...cli, ...words);
    await node1("acl", "setuser", "reader", "on", ">secret", "~*", "+get");
    await load.survives("upgrading", async () => {
      await compose.down();
      compose.project = await render();
      await compose.up();
    });
    await assertShape(compose.container("node1"), 3, 1, cli);
    assert.equal((await node1("auth", "reader", "secret")).stdout, "OK\n");

    await load.isUndisturbedBy("replacing nodes one by one", async () => {
      for (const name of UPGRADED) {
        await compose.stop(name);
        await compose.up([name]);
      }
    });

    const losses = IS_LONG
      ? [...NODES, "etcd1", "etcd2", "etcd3"].map((name) => [name])
      : [];
    for (const names of [...losses, ["node2", "etcd1"]]) {
      await load.survives(`losing ${names}`, () => compose.lose(...names));
      await compose.up(names);
    }

    compose.project = await render(FOURTH_SHARD);
    await load.isUndisturbedBy("adding a shard", () => compose.up());
    await assertShape(compose.container("node8"), 4, 1, cli);

    if (IS_LONG) {
      await load.survives("losing two volumes", async () => {
        await compose.lose("node1", "etcd2");
        for (const name of ["node1", "etcd2"]) {
          await Deno.remove(engine.volume(name), { recursive: true });
        }
        await compose.up(["etcd2", "setup"]);
      });
      await load.survives("losing etcd3", () => compose.lose("etcd3", "node1"));
      await compose.up();
      await assertShape(compose.container("node8"), 4, 1, cli);
    }
    await load.survives("changing the secret", async () => {
      await compose.down();
      await Deno.remove(engine.volume("credentials"), { recursive: true });
      await compose.up();
    });
    await load.verify();
  },
);
