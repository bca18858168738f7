import { strict as assert } from "node:assert";
import { EXIT } from "../../../../../src/tools/follow/parts.ts";
import {
  BackupMachine,
  synchronousWasm,
} from "../../../../_support/simulation/backup_tool.ts";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { startCluster } from "../../../cluster/node/_nodes.ts";

Deno.test("a standalone target has exactly the keys of a slot that migrates at the source", async () => {
  using _ = synchronousWasm();
  await simulate(async (world) => {
    const [first, second] = await startCluster(
      world,
      2,
      "repl-diskless-sync-delay 0",
    );
    const to = await world.start("to");
    await first.call("MSET", "{b}kept", 1, "{b}deleted", 1);
    await second.call("SET", "{a}other", 1);
    const machine = new BackupMachine(world);
    const sides = ["--from", first.host, "--to", to.host];
    const relay = machine.startFollow(...sides);
    await world.until("it is in sync", () => /In sync/.test(relay.output));

    const slot = slotOfKey("b");
    await second.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
    await world.until(
      "the slot has moved",
      () => second.call("DEL", "{b}deleted").then((n) => n === 1, () => false),
    );
    await second.call("INCR", "{b}kept");
    const order = machine.startFollow(...sides, "--switch");
    await world.until("it has ended", () => order.exitCode !== undefined);
    assert.equal(order.exitCode, EXIT.done, order.output);
    assert.deepEqual(
      await to.call("MGET", "{b}kept", "{b}deleted", "{a}other"),
      ["2", null, "1"],
    );
  });
});
