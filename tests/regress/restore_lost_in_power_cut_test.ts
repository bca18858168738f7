/** A restore reported success when the target's disk had lost its old data, and lacked the new. */

import { strict as assert } from "node:assert";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";

for (
  const settings of ["save 3600 1", "appendonly yes", "storage-engine lsm"]
) {
  Deno.test(`with ${settings}, a restore survives a power cut right after it`, async () => {
    using _ = synchronousWasm();
    await simulate(async (world) => {
      const source = await world.start("source");
      const target = await world.start("target", settings);
      const machine = new BackupMachine(world);
      const run = async (...args) => {
        const tool = machine.start(...args, "--archive", "/archive");
        await world.until(
          "the tool has ended",
          () => tool.exitCode !== undefined,
        );
        assert.equal(tool.exitCode, 0, tool.output);
        return tool.output;
      };
      await source.call("HSET", "key", "field", "value");
      await source.call("FT.CREATE", "index", "SCHEMA", "field", "TEXT");
      await run("snapshot", "--from", `redis://${source.host}`);
      const restore = () =>
        run("restore", "--to", `redis://${target.host}`, "--replace");
      await restore();
      const synced = target.files.afterCrash(() => 0);
      target.cutPower();
      target.files = synced;
      await target.start();
      assert.equal(await target.call("HGET", "key", "field"), "value");
      assert.deepEqual(await target.call("FT._LIST"), ["index"]);

      await target.call("ACL", "SETUSER", "default", "-bgsave", "-waitaof");
      assert.match(await restore(), /may not be on the disk/);
    });
  });
}
