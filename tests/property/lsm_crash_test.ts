import { strict as assert } from "node:assert";
import { MemoryFiles } from "../_support/memory_files.ts";
import { scaledStride } from "../_support/scale.ts";
import { random } from "../unit/asm/_kernels.ts";
import {
  bytes,
  DIRECTORY,
  openStore,
  readAll,
  sorted,
  write,
} from "../unit/persistence/lsm/_store.ts";

/** Every so many-th operation on a file is one at which the power fails. */
const STRIDE = scaledStride(3, "AIKV_CRASH_STRIDE");

class PowerCut extends Error {}

type Model = Map<string, string>;

/**
 * Writes, drops, compacts, opens again and backs up; calls `acknowledged`
 * after each step with what the store must hold from then on, and `attempted`
 * before it with what it may hold.
 */
async function workload(
  files: MemoryFiles,
  attempted: (model: Model) => void,
  acknowledged: (model: Model) => void,
): Promise<void> {
  const below = random(42);
  let model: Model = new Map();
  let store = await openStore(files);
  for (let round = 0; round < 14; round++) {
    const next = new Map(model);
    const changes = [...Array(40).keys()].map(() => {
      const value = below(4) === 0 ? null : `${round}.${below(10_000)}`;
      return [`key:${below(250)}`, value] as const;
    });
    for (const [key, value] of changes) {
      if (value === null) next.delete(key);
      else next.set(key, value);
    }
    attempted(next);
    await write(store, changes);
    acknowledged(model = next);
    if (round % 5 === 3) {
      const left = new Map(
        [...model].filter(([key]) => key < "key:1" || key >= "key:15"),
      );
      attempted(left);
      await store.dropRange(bytes("key:1"), bytes("key:15"));
      acknowledged(model = left);
    }
    if (round % 4 === 2) await store.reclaim(() => true);
    if (round === 6) {
      await store.close();
      store = await openStore(files);
    }
    if (round === 8) await store.backUp("/backup");
  }
  await store.idle();
  await store.close();
}

async function countOperations(): Promise<number> {
  const files = new MemoryFiles();
  let count = 0;
  files.hook = (operation) => {
    if (operation !== "read") count++;
  };
  await workload(files, () => {}, () => {});
  return count;
}

Deno.test("after the power fails at any operation, what was acknowledged is there, and nothing half", async () => {
  const operations = await countOperations();
  assert.ok(operations > 200, `${operations} operations`);
  let torn = 0;
  let removed = 0;
  for (let cut = 1; cut <= operations; cut += STRIDE) {
    const files = new MemoryFiles();
    let count = 0;
    files.hook = (operation) => {
      if (operation !== "read" && ++count >= cut) throw new PowerCut();
    };
    let sure: Model = new Map();
    let possible: Model = new Map();
    await workload(
      files,
      (model) => possible = model,
      (model) => sure = model,
    ).catch((error) => {
      // A batch may be told that it failed because level 0 stays full.
      if (!(error instanceof PowerCut)) throw error;
    });
    // Compaction may run on for a while; it can do nothing any more.
    await new Promise((resolve) => setTimeout(resolve, 0));
    const after = files.afterCrash(random(cut));
    const store = await openStore(after);
    const found = JSON.stringify(await readAll(store));
    assert.ok(
      found === JSON.stringify(sorted(sure)) ||
        found === JSON.stringify(sorted(possible)),
      `cut at operation ${cut}: ${found}`,
    );
    if (store.report.torn !== null) torn++;
    removed += store.report.removed.length;

    // It goes on as if nothing had happened.
    await write(store, [["key:new", "1"]]);
    await store.idle();
    const expected = new Map([...JSON.parse(found), ["key:new", "1"]]);
    assert.deepEqual(await readAll(store), sorted(expected as Model));
    const tables = store.statistics.levels.reduce((n, l) => n + l.tables, 0);
    const names = after.readDirectory(DIRECTORY);
    assert.equal(names.filter((name) => name.endsWith(".sst")).length, tables);
    await store.close();
  }
  assert.ok(torn > 0 && removed > 0, `${torn} torn, ${removed} removed`);
});
