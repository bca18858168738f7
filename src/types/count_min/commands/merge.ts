/** `CMS.MERGE`: replacing a sketch with a weighted sum of sketches. */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
} from "../../../framework/spec.ts";
import {
  COUNT_MIN_DONE,
  COUNT_MIN_OVERFLOW,
  COUNT_MIN_TERM_BYTES,
  COUNT_MIN_TERM_WEIGHT,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { indexOfWord } from "../../_bf_module.ts";
import { countedKeys } from "../../_arguments.ts";
import { cellBytes, CMS, needSketch, needSketchToWrite } from "./_sketches.ts";

/** `CMS.MERGE`. Redis does not declare the sources as keys, and so checks no permission for them. */
export const cmsMerge: CommandSpec = {
  ...CMS,
  name: "cms.merge",
  summary: "Overwrites a Count-Min sketch with a weighted sum of sketches.",
  complexity: "O(width*depth) per source",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update"), countedKeys(2, "RO", "access")],
  arguments: [
    key("destination"),
    integer("numkeys"),
    key("source", { ...MULTIPLE, keySpecIndex: 1 }),
    integer("weight", { token: "WEIGHTS", optional: true, multiple: true }),
  ],
  handler: mergeHandler,
};

/** The entry of a source, and its weight. */
type Term = readonly [entry: number, weight: bigint];

const FIRST_SOURCE = 3;

function mergeHandler(call: Call): void {
  const { reply, x } = call;
  const target = needSketchToWrite(call);
  if (target === undefined) return;
  const count = parseSourceCount(call);
  if (typeof count === "string") return reply.error(count);
  const hasWeights = call.argc > FIRST_SOURCE + count;
  const terms: Term[] = [];
  for (let i = 0; i < count; i++) {
    const weight = hasWeights ? call.argInteger(call.argc - count + i) : 1n;
    if (weight === undefined) return reply.error("CMS: invalid weight value");
    const source = needSketch(call, FIRST_SOURCE + i);
    if (source === undefined) return;
    if (
      x.countMinWidth(source) !== x.countMinWidth(target) ||
      x.countMinDepth(source) !== x.countMinDepth(target)
    ) return reply.error("CMS: width/depth is not equal");
    if (
      cellBytes(x.countMinCellSize(source)) !==
      cellBytes(x.countMinCellSize(target))
    ) {
      return reply.error("CMS: cell size is not equal");
    }
    terms.push([source, weight]);
  }
  const result = x.countMinMerge(target, putTerms(call, terms), terms.length);
  if (result === COUNT_MIN_OVERFLOW) return reply.error("CMS: MERGE overflow");
  if (result !== COUNT_MIN_DONE) throw new OutOfMemory();
  x.touched(call.db, target, 1);
  reply.ok();
}

/** The number of sources if the other arguments agree with it, or else the error. */
function parseSourceCount(call: Call): number | string {
  const keyCount = call.argInteger(2);
  if (keyCount === undefined) return "CMS: invalid numkeys";
  if (keyCount < 1) return "CMS: Number of keys must be positive";
  const count = Number(keyCount);
  const end = FIRST_SOURCE + count;
  const index = indexOfWord(call, "weights");
  if (index === undefined) {
    return call.argc === end ? count : "CMS: wrong number of keys";
  }
  return index === end && call.argc === end + 1 + count
    ? count
    : "CMS: wrong number of keys/weights";
}

/** Writes the terms to the core's scratch area, and returns its address. */
function putTerms({ core }: Call, terms: readonly Term[]): number {
  const length = terms.length * COUNT_MIN_TERM_BYTES;
  const ptr = core.scratch(length);
  if (ptr === 0) throw new OutOfMemory();
  const view = new DataView(core.u8.buffer, ptr >>> 0, length);
  for (const [i, [entry, weight]] of terms.entries()) {
    const offset = i * COUNT_MIN_TERM_BYTES;
    view.setUint32(offset, entry, true);
    view.setBigInt64(offset + COUNT_MIN_TERM_WEIGHT, weight, true);
  }
  return ptr;
}
