/** Which free pages are released, and when. */

import assert from "node:assert/strict";
import { type DecayingHeap, releaseDue } from "../../../src/core/mod.ts";
import { type Build, Kernels } from "./_kernels.ts";

const PAGE = 65536;
const MIB = 1024 * 1024;

type Range = [start: number, bytes: number];

class Heap extends Kernels {
  /** Lets seconds pass, and returns the ranges that are released then. */
  elapse(seconds: number, isAccepted = true): Range[] {
    const ranges: Range[] = [];
    this.call.memoryDecay(seconds);
    releaseDue(this.decaying, ({ byteOffset, byteLength }) => {
      ranges.push([byteOffset, byteLength]);
      return isAccepted;
    }, () => false);
    assert.equal(this.call.memoryCheck(), 0);
    return ranges;
  }

  get decaying(): DecayingHeap {
    const view = (ptr: number, length: number) => this.view(ptr, length);
    return { x: this.call, view } as DecayingHeap;
  }
}

for (const build of ["aikv_invariants", "aikv_lsm_invariants"] as Build[]) {
  Deno.test(`${build}: adjacent pages are released once, each 10 seconds after it was freed`, () => {
    const heap = new Heap(build);
    const [first, second] = [heap.alloc(2 * PAGE), heap.alloc(3 * PAGE)];
    heap.call.free(first);
    assert.deepEqual(heap.elapse(4), []);
    heap.call.free(second);
    assert.deepEqual(heap.elapse(5), []);
    assert.deepEqual(heap.elapse(1), [[first, 2 * PAGE]]);
    assert.deepEqual(heap.elapse(3), []);
    assert.deepEqual(heap.elapse(1), [[second, 3 * PAGE]]);
    assert.deepEqual(heap.elapse(100), []);
  });
}

Deno.test("pages that are reused every few seconds are never released", () => {
  const heap = new Heap();
  for (let round = 0; round < 10; round++) {
    const blocks = [MIB, 20_000, ...new Array(3000).fill(100)]
      .map((bytes) => heap.alloc(bytes));
    for (const block of blocks) heap.call.free(block);
    assert.deepEqual(heap.elapse(3), []);
  }
});

Deno.test("due pages that a new or a growing block takes are not released", () => {
  const heap = new Heap();
  const start = heap.alloc(10 * PAGE);
  heap.call.free(start);
  heap.call.memoryDecay(10);
  assert.equal(heap.alloc(2 * PAGE), start);
  assert.equal(heap.call.resize(start, 5 * PAGE), start);
  assert.equal(heap.call.memoryDirty(), 5 * PAGE);
  assert.deepEqual(heap.elapse(0), [[start + 5 * PAGE, 5 * PAGE]]);
  assert.equal(heap.call.resize(start, 3 * PAGE), start);
  assert.deepEqual(heap.elapse(10), [[start + 3 * PAGE, 2 * PAGE]]);
  assert.equal(heap.call.memoryDirty(), 0);
});

Deno.test("an empty slab is released, and one with a block is not", () => {
  const heap = new Heap();
  const [kept, freed] = [heap.alloc(8), heap.alloc(20_000)];
  heap.call.free(freed);
  assert.deepEqual(heap.elapse(10), [[freed, 5 * PAGE]]);
  heap.call.free(kept);
  assert.deepEqual(heap.elapse(10), [[kept, PAGE]]);
});

Deno.test("pages that the system refuses stay resident and due", () => {
  const heap = new Heap();
  const block = heap.alloc(MIB);
  heap.call.free(block);
  assert.deepEqual(heap.elapse(10, false), [[block, MIB]]);
  assert.equal(heap.call.memoryDirty(), MIB);
  assert.deepEqual(heap.elapse(0), [[block, MIB]]);
});

Deno.test("a slice without time releases one step of 2 MiB, also above 2 GiB", () => {
  const heap = new Heap();
  heap.alloc(2048 * MIB);
  const block = heap.alloc(5 * MIB);
  heap.call.free(block);
  heap.call.memoryDecay(10);
  const slice = (): Range[] => {
    const ranges: Range[] = [];
    const hasMore = releaseDue(
      heap.decaying,
      (pages) => ranges.push([pages.byteOffset - block, pages.length]) > 0,
      () => true,
    );
    assert.equal(hasMore, ranges.length > 0);
    return ranges;
  };
  assert.deepEqual(
    [slice(), slice(), slice(), slice()],
    [[[0, 2 * MIB]], [[2 * MIB, 2 * MIB]], [[4 * MIB, MIB]], []],
  );
});
