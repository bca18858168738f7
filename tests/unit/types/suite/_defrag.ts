/** Passes of defragmentation that a test drives itself. */

import assert from "node:assert/strict";
import { DEFRAG_DONE, DEFRAG_MORE } from "../../../../src/core/mod.ts";
import type { SeededRandom } from "../../../_support/random.ts";
import type { Node } from "./_node.ts";

/** Checks the allocator, the hash tables, the expiry indexes and all values. */
export function checkAll(node: Node, what: string): void {
  const { x } = node.server.core;
  assert.deepEqual(
    [x.memoryCheck(), x.databasesCheck(), x.fieldExpiresCheck(0)],
    [0, 0, 0],
    what,
  );
  node.check(what);
}

/** Runs a whole pass, and returns the number of blocks that it moved. */
export function defragPass(node: Node, blocks: "all" | "planned"): number {
  const { x } = node.server.core;
  const before = x.defragHits();
  x.defragBegin(blocks === "all" ? 1 : 0);
  let result: number;
  do result = x.defragStep(100, 10); while (result === DEFRAG_MORE);
  assert.equal(result, DEFRAG_DONE);
  checkAll(node, "after a pass");
  return x.defragHits() - before;
}

/** Runs a step of random length, and begins a pass that moves every block if none is running. */
export function defragSome(node: Node, random: SeededRandom): void {
  const { x } = node.server.core;
  const work = random.pick([1, 5, 50, 500]);
  if (x.defragStep(work, random.pick([1, 20, 1000])) === DEFRAG_DONE) {
    x.defragBegin(1);
  }
}
