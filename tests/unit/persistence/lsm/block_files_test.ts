/** Which SSTables stay open when there are more than may be. */

import { strict as assert } from "node:assert";
import type { Files, PositionedFile } from "../../../../src/base/interfaces.ts";
import { LsmCore } from "../../../../src/core/mod.ts";
import { BlockFiles } from "../../../../src/persistence/lsm/block_files.ts";
import { Latch } from "../../../../src/persistence/lsm/latch.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { bytes, lsmModule, openStore, write } from "./_store.ts";

/** Tables whose background reads end with `finishReads`, and which fail once closed. */
async function openTables(openMax: number): Promise<
  { blocks: BlockFiles; opened: string[]; finishReads(): void }
> {
  const opened: string[] = [];
  const { promise: reading, resolve } = Promise.withResolvers<void>();
  const openPositioned = (path: string): PositionedFile => {
    opened.push(path);
    let isOpen = true;
    const readAt = (bytes: Uint8Array): number => {
      assert.ok(isOpen, `${path} is closed`);
      return bytes.length;
    };
    return {
      readAt,
      readAtInBackground: (bytes) => reading.then(() => readAt(bytes)),
      stat: () => assert.fail("stat is not needed"),
      close: () => void (isOpen = false),
    };
  };
  const core = await LsmCore.start(lsmModule(), 0);
  const blocks = new BlockFiles({ openPositioned } as Files, "", core, openMax);
  return { blocks, opened, finishReads: resolve };
}

const BYTES = new Uint8Array(8);

Deno.test("a table that is read often stays open while others come and go", async () => {
  const { blocks, opened } = await openTables(3);
  for (let other = 2; other <= 20; other++) {
    blocks.aheadNow(1, 0, BYTES);
    blocks.aheadNow(other, 0, BYTES);
    assert.ok(blocks.openCount <= 3);
  }
  assert.equal(opened.length, 20);
});

Deno.test("a synchronous read succeeds while all open tables are read in the background", async () => {
  const { blocks, finishReads } = await openTables(2);
  const reads = [blocks.ahead(1, 0, BYTES), blocks.ahead(2, 0, BYTES)];
  assert.equal(blocks.aheadNow(3, 0, BYTES), BYTES.length);
  finishReads();
  assert.deepEqual(await Promise.all(reads), [BYTES.length, BYTES.length]);
  blocks.aheadNow(4, 0, BYTES);
  assert.equal(blocks.openCount, 2);
});

Deno.test("after a miss, a closed table is opened only once its inode has been read in the background", async () => {
  const files = new MemoryFiles();
  files.isCached = () => true;
  const store = await openStore(files, { openFilesMax: 1, cacheBytes: 0 });
  await write(store, [["a", "1"]]);
  await write(store, [["b", "2"]]);
  assert.ok(store.getNow(bytes("a")));
  files.isCached = () => false;
  assert.ok(store.getNow(bytes("a")));
  files.isCached = () => true;
  const inode = Promise.withResolvers();
  files.prepareOpen = () => inode.promise;
  files.openPositioned = () => assert.fail("it is opened at once");
  const latch = new Latch();
  const visit = () =>
    store.visitNow(bytes("b"), () => {}, undefined, () => latch);
  assert.equal(visit(), "deferred");
  delete files.openPositioned;
  inode.resolve();
  await latch.whenOpen();
  assert.equal(visit(), true);
  await store.close();
});
