/** Compares a query with a batch of codes, so that their cache misses overlap and its loads are shared. */
import { CACHE_LINE_BYTES, keepLoads } from "../../base/bytes";
import { Graph } from "../../structures/hnsw/layout";
import { nearOf } from "../../structures/hnsw/near";
import { Code, HEADER_BYTES, measureOf, orderOf, ownQueryDistance, scaledSum, SHORT_MAX } from "./code";
import { codeOf, Field } from "./layout";

/** An item of a batch. Its caller sets the number. */
@unmanaged
export class Batched {
  number: u32;
  code: u32;
}

const ITEM_BYTES: u32 = offsetof<Batched>();
/** The processor's own prefetcher takes over in a longer code. */
const PREFETCH_BYTES_MAX: u32 = 2048;

/** Finds the codes of a batch. WASM has no prefetch instruction, so this loads a byte of each of their cache lines. */
export function prefetchCodes(field: Field, batch: u32, end: u32): void {
  for (let at = batch; at < end; at += ITEM_BYTES) {
    changetype<Batched>(at).code = codeOf(field, changetype<Batched>(at).number);
  }
  const last = min(field.vectorBytes, PREFETCH_BYTES_MAX) - 1;
  let sum: u32 = 0;
  for (let line: u32 = 0; line < last + CACHE_LINE_BYTES; line += CACHE_LINE_BYTES) {
    const offset = min(line, last);
    for (let at = batch; at < end; at += ITEM_BYTES) sum += load<u8>(changetype<Batched>(at).code + offset);
  }
  keepLoads(sum);
}

/** Replaces each item of a batch with its node and `ownQueryDistance` (asm/structures/hnsw/near.ts). */
// @ts-ignore: decorator
@global
export function ownMeasureBatch(graph: Graph, wide: u32, batch: u32, end: u32): void {
  const field = changetype<Field>(graph);
  prefetchCodes(field, batch, end);
  let at = batch;
  for (; field.components > SHORT_MAX && at + 4 * ITEM_BYTES <= end; at += 4 * ITEM_BYTES) measureFour(field, wide, at);
  for (; at < end; at += ITEM_BYTES) {
    const item = changetype<Batched>(at);
    store<u64>(at, nearOf(ownQueryDistance(graph, wide, item.code), item.number));
  }
}

function measureFour(field: Field, wide: u32, batch: u32): void {
  let a = changetype<Batched>(batch).code + HEADER_BYTES;
  let b = changetype<Batched>(batch + ITEM_BYTES).code + HEADER_BYTES;
  let c = changetype<Batched>(batch + 2 * ITEM_BYTES).code + HEADER_BYTES;
  let d = changetype<Batched>(batch + 3 * ITEM_BYTES).code + HEADER_BYTES;
  let sumsA = i32x4.splat(0), sumsB = sumsA, sumsC = sumsA, sumsD = sumsA;
  let at = wide + HEADER_BYTES;
  for (const end = at + (field.components << 1); at < end; at += 32, a += 16, b += 16, c += 16, d += 16) {
    const low = v128.load(at);
    const high = v128.load(at, 16);
    sumsA = addProducts(sumsA, low, high, a);
    sumsB = addProducts(sumsB, low, high, b);
    sumsC = addProducts(sumsC, low, high, c);
    sumsD = addProducts(sumsD, low, high, d);
  }
  putDistance(field, wide, batch, sumsA);
  putDistance(field, wide, batch + ITEM_BYTES, sumsB);
  putDistance(field, wide, batch + 2 * ITEM_BYTES, sumsC);
  putDistance(field, wide, batch + 3 * ITEM_BYTES, sumsD);
}

// @ts-ignore: decorator
@inline
function addProducts(sums: v128, low: v128, high: v128, components: u32): v128 {
  const products = i32x4.dot_i16x8_s(low, v128.load8x8_s(components));
  return i32x4.add(sums, i32x4.add(products, i32x4.dot_i16x8_s(high, v128.load8x8_s(components, 8))));
}

// @ts-ignore: decorator
@inline
function putDistance(field: Field, wide: u32, item: u32, sums: v128): void {
  const query = changetype<Code>(wide);
  const code = changetype<Code>(changetype<Batched>(item).code);
  const measured = measureOf(field, query, code, scaledSum(sums, query, code));
  store<u64>(item, nearOf(orderOf(field, measured), changetype<Batched>(item).number));
}
