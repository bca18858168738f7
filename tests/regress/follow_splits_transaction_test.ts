/**
 * The pause of a cutover could catch a cross-shard transaction. The new side then got only
 * one shard's part, or the old one acknowledged it after the switch.
 */

import { strict as assert } from "node:assert";
import { EXIT } from "../../src/tools/follow/parts.ts";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";

const WRITERS = 8;
/** With it, the pause falls between the commits of two shards. */
const SEED = 1;

Deno.test("a cutover to a standalone server has each cross-shard transaction whole", async () => {
  using _ = synchronousWasm();
  await simulate(async (world) => {
    const nodes = await startCluster(
      world,
      2,
      "cluster-forward yes\nrepl-diskless-sync-delay 0",
    );
    const to = await world.start("to");
    const run = new BackupMachine(world)
      .startFollow("--from", nodes[0].host, "--to", to.host, "--switch");
    await world.until("it is in sync", () => {
      assert.equal(run.exitCode, undefined, run.output);
      return /In sync/.test(run.output);
    });
    const write = async (id: number): Promise<number> => {
      const client = await nodes[id % 2].connect();
      for (let value = 1;; value++) {
        const reply = await client
          .call("MSET", `{a${id}}`, value, `{b${id}}`, value, `{c${id}}`, value)
          .catch(() => undefined);
        if (reply !== "OK") return value - 1;
      }
    };
    const acknowledged = await Promise.all(
      Array.from({ length: WRITERS }, (_, id) => write(id)),
    );
    await world.until("it has ended", () => run.exitCode !== undefined);
    assert.equal(run.exitCode, EXIT.done, run.output);
    for (const [id, value] of acknowledged.entries()) {
      const values = await to.call("MGET", `{a${id}}`, `{b${id}}`, `{c${id}}`);
      assert.equal(new Set(values).size, 1, `${values}`);
      assert(value > 0 && Number(values[0]) >= value, `${values}, ${value}`);
    }
  }, SEED);
});
