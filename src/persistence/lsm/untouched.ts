/**
 * Tables that a compaction need not rewrite. A checkpoint has keys at both ends of the key
 * range, such as the head of a list and its last pages, and often none in between.
 */

import { compareBytes } from "./byte_codec.ts";
import type { State } from "./edit.ts";
import type { TableInfo } from "./table_info.ts";
import { KeyWalk, versionOf, type WalkParts } from "./table_walk.ts";

/** The keys from `from` up to, not including, `end`. An empty `end` is none. */
export interface Span {
  readonly from: Uint8Array;
  readonly end: Uint8Array;
}

const NO_KEY = new Uint8Array(0);

/** The tables of a sorted level in whose range the `upper` levels have no entry. */
export async function findUntouched(
  parts: WalkParts,
  upper: State["levels"],
  lower: readonly TableInfo[],
): Promise<TableInfo[]> {
  using version = versionOf(parts, upper);
  using walk = new KeyWalk(parts, version.ptr);
  const untouched: TableInfo[] = [];
  /** The first key of the upper levels at or after the start of the last table sought. */
  let key: Uint8Array | undefined = undefined;
  for (const [index, table] of lower.entries()) {
    if (key === undefined || compareBytes(key, table.first) < 0) {
      walk.seek(table.first);
      key = await walk.next();
      if (key === undefined) return [...untouched, ...lower.slice(index)];
    }
    if (compareBytes(key, table.last) > 0) untouched.push(table);
  }
  return untouched;
}

/** The key ranges before, between and after tables. No output of a merge may span two. */
export function spansAround(kept: readonly TableInfo[]): Span[] {
  const spans: Span[] = [];
  let from: Uint8Array = NO_KEY;
  for (const { first, last } of kept) {
    if (first.length > 0) spans.push({ from, end: first });
    from = last;
  }
  return [...spans, { from, end: NO_KEY }];
}
