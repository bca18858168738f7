/**
 * Cursors of a SCAN while some node cannot scan by slot (slot_cursor.ts): one shard after
 * another, in the order of their marks. A mark is made of the shard's id, so it stays the same whatever becomes of
 * the others.
 *
 *     cursor = cursor within the shard · 2^16 + the shard's mark
 *
 * Cursors of a shard have up to 47 bits, those of data in memory 32: then the whole
 * is a number that every client can hold.
 */

const MARKS = 1n << 16n;
/** Above it there is room for shards whose marks would be the same. */
const MARK_MAX = 0xfff0;
const CURSOR_MAX = 1n << 47n;

/** A place in a scan. */
export interface ScanPlace {
  readonly mark: number;
  /** Cursor within the shard. */
  readonly cursor: bigint;
}

/** Shards by their marks, which are from 1 on, in their order. */
export function marksOf(
  shards: readonly string[],
): ReadonlyMap<number, string> {
  const marks = new Map<number, string>();
  const found = shards.map((id) => ({
    id,
    mark: Math.min(parseInt(id.slice(0, 4), 16), MARK_MAX),
  }));
  found.sort((a, b) => a.mark - b.mark || (a.id < b.id ? -1 : 1));
  let last = 0;
  for (const { id, mark } of found) {
    // Ids are random, so that two of the same mark hardly ever meet.
    last = Math.max(mark, last + 1);
    marks.set(last, id);
  }
  return marks;
}

/** The place that a cursor stands for; undefined if it cannot have come from a scan. */
export function placeOf(cursor: string): ScanPlace | undefined {
  if (!/^\d{1,20}$/.test(cursor)) return undefined;
  const value = BigInt(cursor);
  const inner = value / MARKS;
  return inner < CURSOR_MAX
    ? { mark: Number(value % MARKS), cursor: inner }
    : undefined;
}

export function cursorOf({ mark, cursor }: ScanPlace): string {
  return String(cursor * MARKS + BigInt(mark));
}
