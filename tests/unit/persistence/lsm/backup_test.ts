import { strict as assert } from "node:assert";
import { FileError } from "../../../../src/base/file_error.ts";
import { LsmCore } from "../../../../src/core/mod.ts";
import { checkStore } from "../../../../src/persistence/lsm/mod.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import {
  DIRECTORY,
  lsmModule,
  openStore,
  readAll,
  SMALL,
  write,
} from "./_store.ts";

const core = await LsmCore.start(lsmModule(), 0);

function entries(from: number, count: number): [string, string][] {
  return [...Array(count).keys()].map((i) => [
    `key:${1000 + from + i}`,
    `value ${i}`,
  ]);
}

for (const linked of [true, false]) {
  const how = linked ? "links" : "copies";
  Deno.test(`a backup by ${how} is a store of its own, as it was then`, async () => {
    const files = new MemoryFiles();
    const store = await openStore(files);
    await write(store, entries(0, 300));
    await store.idle();
    await write(store, entries(250, 100), "mark");
    files.hook = (operation, path) => {
      if (operation === "link" && !linked) throw new FileError("EXDEV", path);
    };
    const held = store.scan();
    await store.backUp("/backup");
    held.close();
    files.hook = () => {};
    const before = await readAll(store);
    await write(store, entries(0, 350).map(([key]) => [key, null]));
    await store.idle();
    assert.deepEqual(await readAll(store), []);

    const after = files.afterCrash(() => 0);
    const backup = await openStore(after, SMALL, "/backup");
    assert.deepEqual(await readAll(backup), before);
    assert.equal(backup.epoch, 2);
    assert.equal(new TextDecoder().decode(backup.mark), "mark");
    await write(backup, [["new", "1"]]);
    await backup.idle();
    await backup.close();
    await store.close();
  });
}

Deno.test("a backup goes to a new or empty directory, and leaves it empty if it fails", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  await write(store, entries(0, 10));
  await store.backUp("/one");
  await assert.rejects(store.backUp("/one"), /is not empty/);
  await assert.rejects(store.backUp(DIRECTORY), /is not empty/);
  files.hook = (operation, path) => {
    if (operation === "link") throw new FileError("ENOSPC", path);
  };
  await assert.rejects(store.backUp("/two"), { code: "ENOSPC" });
  files.hook = (operation, path) => {
    if (operation === "write") throw new FileError("ENOSPC", path);
  };
  await assert.rejects(store.backUp("/two"), { code: "ENOSPC" });
  files.hook = () => {};
  assert.deepEqual(files.readDirectory("/two"), []);
  await store.backUp("/two");
  await store.close();
});

Deno.test("an offline check names everything that is damaged, and changes nothing", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  for (let i = 0; i < 6; i++) await write(store, entries(i * 70, 100));
  await store.idle();
  const { fileBytes } = store.statistics;
  await store.close();
  const check = async (steps: number[] = []) =>
    (await checkStore(
      files,
      DIRECTORY,
      await LsmCore.start(lsmModule(), 0),
      () => Promise.resolve(),
      (done) => steps.push(done),
    ))!;
  const steps: number[] = [];
  const sound = await check(steps);
  assert.deepEqual(sound.problems, []);
  assert.deepEqual(sound.strays, []);
  assert.equal(sound.epoch, 6);
  assert.equal(steps.length, sound.tables);
  assert.equal(steps.at(-1), fileBytes);

  const names = files.readDirectory(DIRECTORY).filter((name) =>
    name.endsWith(".sst")
  ).sort();
  files.damage(`${DIRECTORY}/${names[0]}`, (data) => void (data[3] ^= 8));
  files.damage(`${DIRECTORY}/${names[1]}`, (data) => data.subarray(0, 10));
  files.remove(`${DIRECTORY}/${names[2]}`);
  files.open(`${DIRECTORY}/900000.sst`, { mode: "append" });
  const before = files.readDirectory(DIRECTORY).sort();
  const damaged = await check();
  assert.deepEqual(
    damaged.problems.map(({ file }) => file).sort(),
    names.slice(0, 3),
  );
  assert.deepEqual(damaged.strays, ["900000.sst"]);
  assert.deepEqual(files.readDirectory(DIRECTORY).sort(), before);

  const manifest = before.find((name) => name.startsWith("MANIFEST"))!;
  files.damage(`${DIRECTORY}/${manifest}`, (data) => void (data[0] ^= 1));
  assert.deepEqual((await check()).problems.map(({ file }) => file), [
    manifest,
  ]);
  assert.equal(
    await checkStore(files, "/none", core, () => Promise.resolve()),
    null,
  );
});

Deno.test("a backup that a full disk cuts short leaves nothing, and is made when there is room", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  await write(store, entries(0, 300));
  await store.idle();
  files.hook = (operation, path) => {
    if (operation === "link") throw new FileError("EXDEV", path);
  };
  files.roomBytes = 3000;
  await assert.rejects(store.backUp("/backup"), { code: "ENOSPC" });
  assert.deepEqual(files.readDirectory("/backup"), []);
  files.roomBytes = Infinity;
  await store.backUp("/backup");
  const backup = await openStore(files, SMALL, "/backup");
  assert.deepEqual(await readAll(backup), entries(0, 300));
  await backup.close();
  await store.close();
});
