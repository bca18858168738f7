/**
 * A time series: its settings, its labels, its links to other keys, and its chunks.
 *
 *   Series ─ tail ──── the newest chunk (chunk.ts), to which samples are appended
 *          ─ root ──── the other, sealed chunks (sealed.ts): a tree in memory, or pages
 *          ─ labels ── a text that holds the texts of names and values in turn
 *          ─ source ── a text: the key that is compacted into this series
 *          ─ rules ─── a list of `Rule`, each with the text of its destination key
 *
 *   text   +0 u32 length   +4 bytes
 *
 * Invariants: chunks do not overlap, and only an empty series has no tail. The series owns
 * all these blocks. A link counts only while the other key links back, which the handlers
 * check, so deleting a key changes no other.
 */
import { ENCODING_PAGED, entryEncoding, valuePtr } from "../../keyspace/entry";
import { undoBytes, undoReserve } from "../../keyspace/undo";
import { pagedRest } from "../../paged/layout";
import { Accumulator, ACCUMULATOR_BYTES } from "./accumulator";
import { Chunk } from "./chunk";

@unmanaged
export class Series {
  /** The tree of the sealed chunks in memory (structures/id_tree.ts). */
  root: u32;
  treeCount: u32;
  tail: Chunk | null;
  /** The head of the paged value whose `rest` this is, or 0. */
  pages: u32;
  /** All samples, including those that the retention period hides. */
  sampleCount: u64;
  /** The bytes of the chunks in the tree in memory. */
  treeBytes: u64;
  /** 0 keeps samples forever. */
  retentionMs: i64;
  /** The thresholds of `IGNORE`. */
  ignoreMs: i64;
  ignoreValue: f64;
  chunkSize: u32;
  labels: u32;
  source: u32;
  rules: Rule | null;
  /** TS_POLICY_*. */
  policy: u8;
  isUncompressed: bool;
}

export const SERIES_BYTES: u32 = <u32>offsetof<Series>();

/** A compaction rule. The accumulator of its open bucket follows it. */
@unmanaged
export class Rule {
  next: Rule | null;
  destination: u32;
  bucketMs: i64;
  alignMs: i64;
  aggregator: u32;
  /** False until the rule has seen a sample. */
  isOpen: bool;
}

const RULE_HEADER_BYTES: u32 = 32;
export const RULE_BYTES: u32 = RULE_HEADER_BYTES + ACCUMULATOR_BYTES;
export const TEXT_HEADER_BYTES: u32 = 4;

/** Undo records that one step of a change may take. */
export const STEP_RECORDS: u32 = 8;

// @ts-ignore: decorator
@inline
export function seriesOfValue(encoding: u32, value: u32): Series {
  return changetype<Series>(encoding == ENCODING_PAGED ? pagedRest(value) : value);
}

// @ts-ignore: decorator
@inline
export function seriesOf(entry: u32): Series {
  return seriesOfValue(entryEncoding(entry), valuePtr(entry));
}

// @ts-ignore: decorator
@inline
export function accumulatorOf(rule: Rule): Accumulator {
  return changetype<Accumulator>(changetype<u32>(rule) + RULE_HEADER_BYTES);
}

/** The next rule, typed for a loop that ends at null. */
// @ts-ignore: decorator
@inline
export function nextRule(rule: Rule | null): Rule | null {
  return changetype<Rule>(rule).next;
}

/** The length of a text; 0 if there is none. */
export function textBytes(text: u32): u32 {
  return text == 0 ? 0 : load<u32>(text);
}

/** The address after a text. */
export function textEnd(text: u32): u32 {
  return text + TEXT_HEADER_BYTES + textBytes(text);
}

/** The oldest timestamp within the retention period. */
export function retainedFrom(series: Series): i64 {
  const tail = series.tail;
  if (!tail || series.retentionMs == 0) return 0;
  return max<i64>(tail.last - series.retentionMs, 0);
}

/** Saves a structure in the undo log and reserves STEP_RECORDS; false when out of memory. */
// @ts-ignore: decorator
@inline
export function remember<T>(structure: T, bytes: u32): bool {
  return undoReserve(STEP_RECORDS + 1) && undoBytes(changetype<u32>(structure), bytes);
}
