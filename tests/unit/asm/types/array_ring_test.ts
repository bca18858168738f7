import assert from "node:assert/strict";
import { FrameSpace } from "../_frames.ts";

const VALUES = Array.from({ length: 40 }, (_, i) => `${i}`.repeat(20));
/** Enough for a log that cannot grow by what the test gives back. */
const RECORDS = 100_000;
const PAGES = 40;

Deno.test("a ring that cannot be undone for lack of memory is not made", () => {
  const space = new FrameSpace({ databases: 1 });
  const { call } = space;
  const fail = () => {
    space.arguments(["", "a", "0", ...VALUES]);
    const entry = call.arrayCreate(0, space.keyAt("a"), 1);
    call.arraySetArguments(0, entry);
    space.arguments(["", "a", "20", "last"]);
    call.undoBegin();
    for (let i = 0; i < RECORDS; i++) call.arraySeek(0, entry, 2);
    call.memoryLimitPages(call.memoryReserved() / 65_536 + PAGES);
    const blocks: number[] = [];
    for (const bytes of [60_000, 4096, 512, 64, 16]) {
      let block: number;
      while ((block = call.alloc(bytes)) !== 0) blocks.push(block);
    }
    while (call.arraySeek(0, entry, 2) !== 0);
    // Enough for the ring, and not beside the log.
    blocks.splice(PAGES / 2, PAGES / 2).forEach(call.free);
    assert.equal(call.arrayRing(0, entry, 20n), 0);
    blocks.forEach(call.free);
    call.memoryLimitPages(65_535);
    assert.equal(call.undoRollback(0), 1);
    space.delete(0, "a");
    space.settle();
    return call.memoryUsed();
  };
  assert.equal(fail(), fail());
});
