/** Replaces adjacent segments with one sealed segment of their live documents (`asm/search/merge`). */

import type { Work } from "../../base/work.ts";
import { Codes } from "../vector/mod.ts";
import { Segment } from "./segment.ts";
import type { Store } from "./store.ts";

/** Fewer vectors are scanned faster than a graph is searched. */
export const GRAPH_VECTORS_MIN = 256;
/** A graph with fewer live documents is built again instead of being repaired. */
const REUSED_LIVE_SHARE_MIN = 1 / 2;

/** The inputs must have a live document or a lender. If it throws or is ended early, nothing has changed. */
export function* merge(store: Store, inputs: readonly Segment[]): Work<void> {
  const { x, pool, layout } = store;
  const bytes = inputs.reduce((sum, input) => sum + input.bytes, 0);
  const output = new Segment(pool, layout, pool.newFile(bytes));
  let handle = 0;
  try {
    handle = x.mergeNew(output.handle, inputs.length);
    for (const input of inputs) {
      input.isMerging = true;
      x.mergeAdd(handle, input.handle);
    }
    yield;
    while (x.mergeBorrowers(handle, store.handle)) yield;
    x.mergeNumbers(handle);
    for (const step of [x.mergeLengths, x.mergeNorms, x.mergeKeys]) {
      while (step(handle)) yield;
    }
    for (let column = 0; column < layout.columnCount; column++) {
      while (x.mergeColumn(handle, column)) yield;
      if (column % 4 === 3) yield;
    }
    while (x.mergeTerms(handle)) yield;
    for (const at of layout.vectorFields.keys()) {
      yield* mergeVectors(store, handle, inputs, at);
    }
    x.mergeSeal(handle);
    output.openVectors();
    while (x.mergeRemovals(handle)) yield;
    x.mergeLenders(handle);
    output.file?.complete();
    store.replace(inputs, output.hold());
  } finally {
    if (handle !== 0) x.mergeFree(handle);
    output.release();
    for (const input of inputs) input.isMerging = false;
  }
}

/** Starts from the largest graph of the inputs, and inserts the other vectors into it. */
function* mergeVectors(
  { core, x }: Store,
  handle: number,
  inputs: readonly Segment[],
  at: number,
): Work<void> {
  const sources = inputs.map(({ vectors }) => vectors[at]);
  const [largest] = sources.filter(({ isLinked }, index) =>
    isLinked &&
    inputs[index].keptCount >= inputs[index].count * REUSED_LIVE_SHARE_MIN
  ).sort((a, b) => b.count - a.count) as (Codes | undefined)[];
  const count = sources.reduce((sum, source) => sum + source.count, 0);
  // Sealing does not yield, so it leaves the graph to a later merge.
  const isLinked = largest !== undefined ||
    inputs[0].isSealed && count >= GRAPH_VECTORS_MIN;
  const builder = new Codes(core, sources[0].field, isLinked);
  const { pointer } = builder;
  try {
    if (largest !== undefined) {
      const index = sources.indexOf(largest);
      while (x.mergeGraph(handle, pointer, index, largest.pointer)) yield;
    }
    for (const [index, source] of sources.entries()) {
      if (source === largest) continue;
      while (x.mergeCodes(handle, pointer, index, source.pointer)) yield;
      yield;
    }
    while (x.mergeNodes(handle, pointer, at)) yield;
  } finally {
    builder.free();
  }
}
