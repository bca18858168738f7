/**
 * One value per document number, for numbers, points and sortable text.
 *
 *   cell, 8 bytes: an f64, or a NaN whose low half is 0 (absent) or refers to a box
 *   box:           u32 bytes, then several f64 or a text
 *   zone:          the least and the greatest f64 of a window (a zone map)
 *
 * A mutable column owns its boxes. Cells from `limit` on are absent.
 * A box makes its window's zone unbounded.
 */
import { allocTable, free } from "../base/memory";
import { grown } from "./arrays";
import { Pages } from "./pages";
import { WINDOW, WINDOW_SHIFT } from "./window";

export const ABSENT: u64 = 0x7ff8_0001_0000_0000;
const ZONE_BYTES: u32 = 16;

// @ts-ignore: decorator
@inline
export function isNumber(cell: u64): bool {
  return cell >> 32 != ABSENT >> 32;
}

/** The box of a cell, or 0. */
// @ts-ignore: decorator
@inline
export function boxOf(pages: Pages, cell: u64): u32 {
  return isNumber(cell) || cell == ABSENT ? 0 : pages.at(<u32>cell);
}

// @ts-ignore: decorator
@inline
export function boxLength(box: u32): u32 {
  return load<u32>(box);
}

// @ts-ignore: decorator
@inline
export function boxData(box: u32): u32 {
  return box + 4;
}

// @ts-ignore: decorator
@inline
export function boxEnd(box: u32): u32 {
  return boxData(box) + boxLength(box);
}

/** A box with a copy of the bytes; 0 if out of memory. */
export function boxNew(data: u32, length: u32): u32 {
  const box = allocTable(4 + length);
  if (box == 0) return 0;
  store<u32>(box, length);
  memory.copy(boxData(box), data, length);
  return box;
}

/** Bytes of the zones of the documents below a limit. */
export function zoneBytes(limit: u32): u32 {
  return (limit + WINDOW - 1 >> WINDOW_SHIFT) * ZONE_BYTES;
}

/** Includes a cell in its zone. The cells must come in order, from that of number 0. */
export function widenZone(zones: u32, doc: u32, cell: u64): void {
  const zone = zones + (doc >> WINDOW_SHIFT) * ZONE_BYTES;
  if ((doc & WINDOW - 1) == 0) v128.store(zone, f64x2(Infinity, -Infinity));
  const value = reinterpret<f64>(cell);
  if (value < load<f64>(zone)) store<f64>(zone, value);
  if (value > load<f64>(zone, 8)) store<f64>(zone, value, 8);
  if (!isNumber(cell) && cell != ABSENT) v128.store(zone, f64x2(-Infinity, Infinity));
}

/** Its methods take the pages of its segment. */
@unmanaged
export class Column {
  /** An array, and a reference. */
  cells: u32;
  zones: u32;
  limit: u32;
  boxCount: u32;

  /** The address of a cell below the limit. The rest of its window follows it. */
  @inline cellAt(pages: Pages, doc: u32): u32 {
    return pages.item(this.cells, doc, 8);
  }

  @inline cell(pages: Pages, doc: u32): u64 {
    return doc < this.limit ? load<u64>(this.cellAt(pages, doc)) : ABSENT;
  }

  /** The box of a document, or 0. */
  box(pages: Pages, doc: u32): u32 {
    return boxOf(pages, this.cell(pages, doc));
  }

  /** The number of a document, or the first of several; NaN if it has none. */
  firstNumber(pages: Pages, doc: u32): f64 {
    const cell = this.cell(pages, doc);
    const box = boxOf(pages, cell);
    return box == 0 ? reinterpret<f64>(cell) : load<f64>(boxData(box));
  }

  /** Whether the window of a document may have a value between the two. */
  mayHold(pages: Pages, doc: u32, least: f64, greatest: f64): bool {
    if (doc >= this.limit) return false;
    const zone = pages.at(this.zones) + (doc >> WINDOW_SHIFT) * ZONE_BYTES;
    return load<f64>(zone) <= greatest && load<f64>(zone, 8) >= least;
  }

  /** Sets the cell of a document from `limit` on in a mutable column; false if out of memory. */
  append(doc: u32, cell: u64): bool {
    const cells = grown(this.cells, <u64>(doc + 1) << 3);
    if (cells == 0) return false;
    this.cells = cells;
    const zones = grown(this.zones, zoneBytes(doc + 1));
    if (zones == 0) return false;
    this.zones = zones;
    for (; this.limit <= doc; this.limit++) {
      const next = this.limit == doc ? cell : ABSENT;
      store<u64>(cells + (this.limit << 3), next);
      widenZone(zones, this.limit, next);
    }
    return true;
  }

  appendBox(doc: u32, data: u32, length: u32): bool {
    const box = boxNew(data, length);
    if (box == 0 || !this.append(doc, ABSENT | box)) {
      free(box);
      return false;
    }
    this.boxCount++;
    return true;
  }

  /** Frees a mutable column. */
  free(pages: Pages): void {
    if (this.boxCount != 0) for (let doc: u32 = 0; doc < this.limit; doc++) free(this.box(pages, doc));
    free(this.cells);
    free(this.zones);
  }
}
