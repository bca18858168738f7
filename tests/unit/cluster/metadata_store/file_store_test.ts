import { strict as assert } from "node:assert";
import { FileError } from "../../../../src/base/file_error.ts";
import type { Files } from "../../../../src/base/interfaces.ts";
import { sha1 } from "../../../../src/base/sha1.ts";
import { NewerStoreError } from "../../../../src/cluster/metadata_store/store.ts";
import { FileStore } from "../../../../src/cluster/metadata_store/files/file_store.ts";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { SystemRandom } from "../../../../src/platform/random.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { put, recorder, testStore, until, valuesOf } from "./store_suite.ts";

const LOG_BYTES_MIN = 4096;
/** Folder of stores in memory. */
const FOLDER = "/stores/one";

function openStore(
  folder: string,
  files: Files = new DenoFiles(),
  isOwn = false,
): FileStore {
  return new FileStore(folder, {
    files,
    random: new SystemRandom(),
    isOwn,
    logBytesMin: LOG_BYTES_MIN,
  });
}

/** The file that a log goes on in. */
function lastLog(names: Iterable<string>): string {
  const logs = [...names].filter((name) => name.startsWith("log-"));
  return logs.toSorted((a, b) => Number(a.slice(4)) - Number(b.slice(4)))
    .at(-1)!;
}

testStore("in files", async () => {
  const directory = await Deno.makeTempDir();
  const folder = `${directory}/cluster`;
  const stores: FileStore[] = [];
  const open = () => {
    const store = openStore(folder);
    stores.push(store);
    return store;
  };
  return {
    open,
    async forget() {
      const store = open();
      const log = () => lastLog(new DenoFiles().readDirectory(folder));
      const before = log();
      while (log() === before) await put(store, { filler: "x".repeat(1000) });
      await put(store, { filler: null });
    },
    async close() {
      await Promise.all(stores.map((store) => store.close()));
      await Deno.remove(directory, { recursive: true });
    },
  };
});

/** Two stores over files in memory. */
async function inMemory(
  test: (files: MemoryFiles, one: FileStore, other: FileStore) => Promise<void>,
): Promise<void> {
  const files = new MemoryFiles();
  files.makeDirectory("/stores");
  const stores = [openStore(FOLDER, files), openStore(FOLDER, files)] as const;
  try {
    await test(files, ...stores);
  } finally {
    await Promise.all(stores.map((store) => store.close()));
  }
}

const CHANGE = { conditions: [], changes: [{ key: "a", value: "new" }] };

Deno.test("a store in files can be read on a full disk, and written to again when there is room", () =>
  inMemory(async (files, one, other) => {
    const before = await put(one, { a: "old" });
    for (const roomBytes of [0, 1, 100]) {
      files.roomBytes = roomBytes;
      assert.deepEqual(await one.commit(CHANGE), {
        kind: "refused",
        reason: `cannot use the store in ${FOLDER}: No space left on device`,
      });
      assert.deepEqual(valuesOf(await other.read("")), { a: "old" });
    }
    files.roomBytes = Infinity;
    const after = await put(other, { b: "new" });
    assert.equal(after, before + 1, "what was refused has not happened since");
    assert.deepEqual(valuesOf(await one.read("")), { a: "old", b: "new" });
  }));

Deno.test("a store in files can be read when its log is full and there is no room for another", () =>
  inMemory(async (files, one, other) => {
    const values = { a: "old", filler: "x".repeat(LOG_BYTES_MIN) };
    files.hook = (operation, path) => {
      // From now on there is no room for another file.
      if (operation === "write" && path.includes("draft")) return 0;
    };
    const first = openStore(FOLDER, files);
    assert.equal(
      (await first.commit(CHANGE)).kind,
      "refused",
      "without a log there is nothing to write to",
    );
    files.hook = () => {};
    await put(one, { a: "old" });
    files.hook = (operation, path) => {
      if (operation === "write" && path.includes("draft")) return 0;
    };
    await put(one, values);
    assert.deepEqual(valuesOf(await other.read("")), values);
    assert.deepEqual(valuesOf(await first.read("")), values);
    assert.equal((await one.commit(CHANGE)).kind, "refused");
    files.hook = () => {};
    await put(one, { a: "new" });
    assert.deepEqual(valuesOf(await other.read("")), { ...values, a: "new" });
    await first.close();
  }));

Deno.test("a store in files trusts no file again that could not be brought to the disk", () =>
  inMemory(async (files, one, other) => {
    await put(one, { a: "old" });
    const watcher = recorder();
    other.watch("", (await other.read("")).revision, watcher);
    let failures = 1;
    files.hook = (operation, path) => {
      // The system says it once, and forgets it.
      if (operation === "sync" && path.endsWith("log-1") && failures-- > 0) {
        throw new FileError("EIO", path);
      }
    };
    await put(one, { a: "new" });
    assert.equal(lastLog(files.readDirectory(FOLDER)), "log-2");
    const left = files.afterCrash(() => 0);
    const after = openStore(FOLDER, left);
    assert.deepEqual(valuesOf(await after.read("")), { a: "new" });
    await after.close();
    await until(() => watcher.commits.length === 1, "the change");
    assert.equal(watcher.forgottenCount, 0);
  }));

Deno.test("a store in files tells at once of what another process writes", async () => {
  const directory = await Deno.makeTempDir();
  const stores = [1, 2].map(() => openStore(`${directory}/cluster`));
  const [one, other] = stores;
  try {
    const delaysMs: number[] = [];
    const { revision } = await other.read("");
    other.watch("", revision, {
      onCommit: ({ changes: [{ value }] }) =>
        delaysMs.push(performance.now() - Number(value)),
      onForgotten: () => assert.fail("changes are missing"),
    });
    // It listens soon after it has begun.
    await new Promise((resolve) => setTimeout(resolve, 100));
    for (let count = 1; count <= 10; count++) {
      await put(one, { a: String(performance.now()) });
      await until(() => delaysMs.length === count, "the change");
    }
    // Much less than between two looks; the machine may be busy now and then.
    const [, , , , median] = delaysMs.toSorted((a, b) => a - b);
    assert.ok(median < 200, delaysMs.join());
  } finally {
    await Promise.all(stores.map((store) => store.close()));
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("a store in files survives that somebody removes its folder", async () => {
  const directory = await Deno.makeTempDir();
  const folder = `${directory}/cluster`;
  const [one, other] = [openStore(folder), openStore(folder)];
  try {
    const revision = await put(one, { a: "1" });
    const watcher = recorder();
    other.watch("", revision, watcher);
    await other.read("");
    await Deno.remove(folder, { recursive: true });
    // Somebody who comes just now finds nothing.
    const late = openStore(folder);
    await late.read("");
    const last = await put(one, { b: "1" });
    await until(
      async () => (await late.read("")).revision === last,
      "the store in its place",
    );
    assert.deepEqual(valuesOf(await late.read("")), { a: "1", b: "1" });
    const next = await put(late, { c: "1" });
    await until(() => watcher.commits.at(-1)?.revision === next, "all changes");
    assert.equal(watcher.commits.length, 2);
    await late.close();
  } finally {
    await Promise.all([one.close(), other.close()]);
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("a store in files says why it cannot be used", async () => {
  const directory = await Deno.makeTempDir();
  const messageOf = async (folder: string, isOwn: boolean) => {
    const store = openStore(folder, new DenoFiles(), isOwn);
    try {
      return await store.read("").then(() => "none", ({ message }) => message);
    } finally {
      await store.close();
    }
  };
  try {
    const open = `${directory}/open`;
    await Deno.mkdir(open);
    await Deno.chmod(open, 0o770);
    assert.equal(await messageOf(open, false), "none");
    assert.equal(
      await messageOf(open, true),
      `cannot use the store in ${open}: it must be owned by this user and inaccessible to other users`,
    );
    await Deno.mkdir(`${directory}/own`, { mode: 0o700 });
    await Deno.symlink(`${directory}/own`, `${directory}/link`);
    assert.equal(await messageOf(`${directory}/own`, true), "none");
    assert.match(
      await messageOf(`${directory}/link`, true),
      /must be owned by this user/,
    );
    assert.equal(await messageOf(`${directory}/new`, true), "none");
    assert.equal((await Deno.stat(`${directory}/new`)).mode! & 0o777, 0o700);
    assert.match(
      await messageOf(`${directory}/no/where`, false),
      new RegExp(`the directory ${directory}/no does not exist$`),
    );
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("a store in files with a newer format is reported as such, and left unchanged", async () => {
  const directory = await Deno.makeTempDir();
  const json = '{"version":2}';
  const check = sha1(new TextEncoder().encode(json)).toHex().slice(0, 16);
  const text = `\n${check} ${json.length} ${json}`;
  await Deno.writeTextFile(`${directory}/log-1`, text);
  const store = openStore(directory);
  try {
    await assert.rejects(store.read(""), NewerStoreError);
    const changes = [{ key: "a", value: "1" }];
    const outcome = await store.commit({ conditions: [], changes });
    assert.match(JSON.stringify(outcome), /refused.*store has format 2/);
    assert.equal(await Deno.readTextFile(`${directory}/log-1`), text);
  } finally {
    await store.close();
    await Deno.remove(directory, { recursive: true });
  }
});
