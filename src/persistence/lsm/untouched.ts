/**
 * Tables that a compaction need not rewrite. A checkpoint has keys at both ends of the key
 * range, such as the head of a list and its last pages, and often none in between.
 */

import { present } from "../../core/mod.ts";
import { compareBytes } from "./byte_codec.ts";
import { END, FOUND, HEAT_SCAN, NEED, TOMBSTONE } from "./codes.ts";
import type { State } from "./edit.ts";
import type { TableInfo } from "./table_info.ts";
import { resume, versionsOf, type WalkParts } from "./table_walk.ts";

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
  const { core, core: { x } } = parts;
  const versions = versionsOf(parts, upper);
  const merge = x.mergeNew(versions.current.ptr);
  const next = (): number => x.mergeNext(merge);
  const untouched: TableInfo[] = [];
  try {
    if (!x.mergeAddAll(present(merge), HEAT_SCAN)) present(0);
    /** The first key of the upper levels at or after the start of the last table sought. */
    let key: Uint8Array | undefined = undefined;
    for (const [index, table] of lower.entries()) {
      const { first, last } = table;
      if (key === undefined || compareBytes(key, first) < 0) {
        if (!x.mergeSeek(merge, core.put(first), first.length, 0, 0)) {
          present(0);
        }
        let code = next();
        if (code === NEED) code = await resume(parts, next);
        if (code === END) return [...untouched, ...lower.slice(index)];
        if (code !== FOUND && code !== TOMBSTONE) parts.fail(code);
        key = core.bytes(x.mergeKey(merge), x.mergeKeyLength(merge));
      }
      if (compareBytes(key, last) > 0) untouched.push(table);
    }
    return untouched;
  } finally {
    if (merge !== 0) x.mergeFree(merge);
    versions.release(versions.current);
  }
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
