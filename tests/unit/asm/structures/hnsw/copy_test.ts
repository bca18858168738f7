import assert from "node:assert/strict";
import { FrameSpace } from "../../_frames.ts";

const PAGE_BYTES = 65_536;
const SPARE_PAGES = 64;
const ELEMENTS = 4_000;
const [F32, M, EF] = [0, 4, 4];

Deno.test("a copy of a graph that runs out of memory at any point leaks nothing", () => {
  const space = new FrameSpace({ databases: 1 });
  const { call } = space;
  const entry = call.vectorSetCreate(0, space.keyAt("v"), 1, 1, F32, M, 0);
  for (let i = 0; i < ELEMENTS; i++) {
    space.arguments(["VALUES", "1", `${i % 3 - 1}`, `e${i}`, "a".repeat(200)]);
    assert.equal(call.vectorSetAdd(0, entry, call.vectorParse(0), EF, 4), 1);
  }
  call.memoryLimitPages(call.memoryReserved() / PAGE_BYTES + SPARE_PAGES);
  const ballast: number[] = [];
  for (let block; (block = call.alloc(PAGE_BYTES / 16)) !== 0;) {
    ballast.push(block);
  }
  let refused = 0;
  for (const block of ballast) {
    call.free(block);
    const used = call.memoryUsed();
    if (call.copyEntry(entry, 0, space.keyAt("w"), 1) !== 0) break;
    assert.equal(call.memoryUsed(), used);
    refused++;
  }
  assert.ok(refused > 50, `${refused} copies were refused`);
  // The check needs memory of its own.
  call.memoryLimitPages(call.memoryReserved() / PAGE_BYTES + SPARE_PAGES);
  assert.equal(call.vectorSetCheck(call.valuePtr(space.entry(0, "w"))), 0);
  assert.equal(call.vectorSetCheck(call.valuePtr(entry)), 0);
});
