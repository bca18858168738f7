/** Time series as a whole: creating, copying, measuring and freeing them. No undo records are made. */
import { allocZeroed } from "../../base/blocks";
import { alloc, free, usableSize } from "../../base/memory";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { idFirst, idNext, idTakeLast, idUsage } from "../../structures/id_tree";
import { accumulatorReset } from "./accumulator";
import { Chunk, chunkCopy, dataBytes } from "./chunk";
import {
  accumulatorOf,
  nextRule,
  Rule,
  RULE_BYTES,
  Series,
  SERIES_BYTES,
  TEXT_HEADER_BYTES,
  textBytes,
} from "./layout";
import { seal } from "./sealed";

/** The memory of a series with more chunks is estimated from their lengths. */
const MEASURED_CHUNKS_MAX: u32 = 1024;

let total: u32 = 0;

/** The number of series in memory. */
export function timeSeriesTotal(): u32 {
  return total;
}

/** An empty series whose settings are all zero; null when out of memory. */
export function seriesNew(): Series | null {
  const block = allocZeroed(SERIES_BYTES);
  if (block == 0) return null;
  total++;
  return changetype<Series>(block);
}

/** A text with a copy of some bytes; 0 when out of memory. */
export function textNew(bytes: u32, length: u32): u32 {
  const text = alloc(TEXT_HEADER_BYTES + length);
  if (text == 0) return 0;
  store<u32>(text, length);
  memory.copy(text + TEXT_HEADER_BYTES, bytes, length);
  return text;
}

function textCopy(text: u32): u32 {
  return text == 0 ? 0 : textNew(text + TEXT_HEADER_BYTES, textBytes(text));
}

/** A rule that is in no list and has no open bucket; null when out of memory. */
export function ruleNew(destination: u32, length: u32): Rule | null {
  const text = textNew(destination, length);
  const block: u32 = text == 0 ? 0 : alloc(RULE_BYTES);
  if (block == 0) {
    free(text);
    return null;
  }
  memory.fill(block, 0, RULE_BYTES);
  const rule = changetype<Rule>(block);
  rule.destination = text;
  accumulatorReset(accumulatorOf(rule), 0);
  return rule;
}

/** The address of the pointer to a rule of a series; for null, of the one that ends the list. */
export function holderOf(series: Series, rule: Rule | null): u32 {
  let holder = changetype<u32>(series) + <u32>offsetof<Series>("rules");
  while (load<u32>(holder) != changetype<u32>(rule)) holder = load<u32>(holder) + <u32>offsetof<Rule>("next");
  return holder;
}

export function ruleCount(series: Series): u32 {
  let count: u32 = 0;
  for (let rule = series.rules; rule; rule = nextRule(rule)) count++;
  return count;
}

/** Frees about `limit` chunks in memory, and the series with the last; true while more remain. */
export function seriesFreeSome(series: Series, limit: u32): bool {
  for (; series.treeCount != 0; limit--) {
    if (limit == 0) return true;
    free(idTakeLast(changetype<u32>(series)));
  }
  while (series.rules) {
    const rule = changetype<Rule>(series.rules);
    series.rules = rule.next;
    free(rule.destination);
    free(changetype<u32>(rule));
  }
  free(changetype<u32>(series.tail));
  free(series.labels);
  free(series.source);
  free(changetype<u32>(series));
  total--;
  return false;
}

export function seriesFree(series: Series): void {
  while (seriesFreeSome(series, u32.MAX_VALUE));
}

function copyRules(from: Series, to: Series): bool {
  for (let rule = from.rules; rule; rule = nextRule(rule)) {
    const copy = ruleNew(rule.destination + TEXT_HEADER_BYTES, textBytes(rule.destination));
    if (!copy) return false;
    const destination = copy.destination;
    memory.copy(changetype<u32>(copy), changetype<u32>(rule), RULE_BYTES);
    copy.destination = destination;
    copy.next = null;
    store<u32>(holderOf(to, null), changetype<u32>(copy));
  }
  return true;
}

/** Copies all except the sealed chunks into a new series; false when out of memory. */
export function copyUnsealed(from: Series, to: Series): bool {
  to.sampleCount = from.sampleCount;
  to.retentionMs = from.retentionMs;
  to.ignoreMs = from.ignoreMs;
  to.ignoreValue = from.ignoreValue;
  to.chunkSize = from.chunkSize;
  to.policy = from.policy;
  to.isUncompressed = from.isUncompressed;
  to.labels = textCopy(from.labels);
  to.source = textCopy(from.source);
  const tail = from.tail;
  if (tail) to.tail = chunkCopy(tail, dataBytes(tail));
  return (to.labels == 0) == (from.labels == 0) && (to.source == 0) == (from.source == 0) &&
    !to.tail == !tail && copyRules(from, to);
}

function copyTree(from: Series, to: Series): bool {
  const tree = changetype<u32>(from);
  for (let block = idFirst(tree); block != 0; block = idNext(tree, block)) {
    const copy = chunkCopy(changetype<Chunk>(block), dataBytes(changetype<Chunk>(block)));
    if (!copy) return false;
    if (seal(to, copy)) continue;
    free(changetype<u32>(copy));
    return false;
  }
  return true;
}

/** A copy of all that a series has in memory; null when out of memory. */
export function seriesCopy(series: Series): Series | null {
  const copy = seriesNew();
  if (!copy) return null;
  const wasOpen = undoSuspend();
  const isCopied = copyUnsealed(series, copy) && copyTree(series, copy);
  undoResume(wasOpen);
  if (isCopied) return copy;
  seriesFree(copy);
  return null;
}

function blockUsage(block: u32): f64 {
  return block == 0 ? 0 : <f64>usableSize(block);
}

/** The bytes of a series' blocks in memory. */
export function seriesUsage(series: Series): f64 {
  const tree = changetype<u32>(series);
  let bytes = blockUsage(tree) + blockUsage(changetype<u32>(series.tail)) + blockUsage(series.labels) +
    blockUsage(series.source) + idUsage(tree);
  for (let rule = series.rules; rule; rule = nextRule(rule)) {
    bytes += blockUsage(changetype<u32>(rule)) + blockUsage(rule.destination);
  }
  if (series.treeCount > MEASURED_CHUNKS_MAX) return bytes + <f64>series.treeBytes;
  for (let block = idFirst(tree); block != 0; block = idNext(tree, block)) bytes += blockUsage(block);
  return bytes;
}
