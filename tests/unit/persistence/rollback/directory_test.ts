import { strict as assert } from "node:assert";
import { RollbackDirectory } from "../../../../src/persistence/rollback/directory.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";

Deno.test("a copy displaces only those with fewer lost keys, and none unless it then fits", async () => {
  const files = new MemoryFiles();
  const directory = new RollbackDirectory({
    files,
    clock: { nowMs: () => 0, monotonicMs: () => 0 },
    options: { rollbackMaxSize: 250, rollbackMaxAge: 60 },
    warn() {},
  });
  const paths = [1, 50].map((lostKeys) => {
    const path = directory.begin();
    files.put(`${path}/dump.rdb`, new Uint8Array(100));
    directory.complete(path, lostKeys);
    return path;
  });
  const kept = () =>
    paths.map((path) => files.stat(`${path}/dump.rdb`) !== null);
  assert.equal(await directory.makeRoom(10, 200, 0), false);
  assert.deepEqual(kept(), [true, true]);
  assert.equal(await directory.makeRoom(10, 100, 0), true);
  assert.deepEqual(kept(), [false, true]);
});
