import { strict as assert } from "node:assert";
import { FileError } from "../../../../src/base/file_error.ts";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { startWorker } from "../../../../src/platform/deno/worker_line.ts";
import {
  LsmCorruption,
  LsmStore,
  RemoteTables,
  serveTables,
  type TableWorker,
} from "../../../../src/persistence/lsm/mod.ts";
import {
  bytes,
  lsmModule,
  read,
  readAll,
  SMALL,
  sorted,
  write,
} from "./_store.ts";

/** The thread of src/bin/lsm_worker.ts. */
async function startThread(directory: string): Promise<RemoteTables> {
  const thread = new URL("../../../../src/bin/lsm_worker.ts", import.meta.url);
  const beginning = { module: lsmModule(), directory };
  return new RemoteTables(await startWorker(thread, beginning));
}

Deno.test("a store on the real file system compacts in another thread", async () => {
  const directory = Deno.makeTempDirSync({ prefix: "aikv-lsm-" });
  const environment = {
    files: new DenoFiles(),
    clock: { nowMs: () => 0, monotonicMs: () => performance.now() },
    module: lsmModule(),
    tables: startThread,
  };
  try {
    let store = await LsmStore.open(environment, directory, SMALL);
    const model = new Map<string, string>();
    for (let round = 0; round < 12; round++) {
      const changes = [...Array(80).keys()].map((i) =>
        [`key:${(i * 31 + round * 7) % 300}`, `${round}:${i}`] as const
      );
      for (const [key, value] of changes) model.set(key, value);
      await write(store, changes);
    }
    await store.idle();
    assert.ok(store.statistics.compactions > 0);
    assert.equal(store.statistics.lastBackgroundError, "");
    assert.deepEqual(await readAll(store), sorted(model));
    await store.close();
    store = await LsmStore.open(environment, directory, SMALL);
    assert.deepEqual(await readAll(store), sorted(model));
    assert.equal(await read(store, "key:1"), model.get("key:1"));
    for (let i = 0; i < 3; i++) assert.ok(await store.scrubNext());
    assert.deepEqual(store.corruptions, []);

    // A second store may not have it, in this process or another.
    await assert.rejects(
      LsmStore.open(environment, directory, SMALL),
      /in use by another process/,
    );
    await store.backUp(`${directory}/backup`);
    await store.close();
    store = await LsmStore.open(environment, `${directory}/backup`, SMALL);
    assert.deepEqual(await readAll(store), sorted(model));
    await store.close();
  } finally {
    Deno.removeSync(directory, { recursive: true });
  }
});

Deno.test("failures come back from another thread as what they were", async () => {
  let hearThere: (message: unknown) => void = () => {};
  let hearHere: (message: unknown) => void = () => {};
  let failHere: (reason: string) => void = () => {};
  const clone = (message: unknown) => structuredClone(message);
  const failures = [
    new FileError("ENOSPC", "/a"),
    new LsmCorruption("000001.sst", 77, "reason"),
    new RangeError("no memory"),
    new Error("other"),
  ];
  const tables: TableWorker = {
    build: () => Promise.reject(failures[0]),
    compact: () => Promise.reject(failures[1]),
    verify: () => Promise.reject(failures.at(2)!),
    measure: () => Promise.resolve(0),
    close: () => {},
  };
  serveTables({
    send: (message) => hearHere(clone(message)),
    listen: (hear) => hearThere = hear,
    close: () => {},
  }, tables);
  const remote = new RemoteTables({
    send: (message) => hearThere(clone(message)),
    listen: (hear, failed) => {
      hearHere = hear;
      failHere = failed;
    },
    close: () => {},
  });
  const job = { chunks: [bytes("x")] } as never;
  await assert.rejects(remote.build(job), failures[0]);
  await assert.rejects(remote.compact(job), failures[1]);
  await assert.rejects(remote.verify(job), failures[2]);
  tables.verify = () => Promise.reject(failures[3]);
  await assert.rejects(remote.verify(job), failures[3]);
  tables.verify = () => new Promise(() => {});
  const never = remote.verify(job);
  failHere("out of memory");
  await assert.rejects(never, /LSM worker thread failed: out of memory/);
  await assert.rejects(remote.verify(job), /LSM worker thread failed/);
  remote.close();
});
