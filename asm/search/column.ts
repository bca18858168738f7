/**
 * One value per document number, for numbers, points and sortable text.
 *
 *   cell, 8 bytes: an f64, or a NaN whose low half is 0 (absent) or points to a box
 *   box:           u32 bytes, then several f64 or a text
 *   zone:          the least and the greatest f64 of a window (a zone map)
 *
 * The column owns its boxes. Cells from `limit` on are absent.
 * A box makes its window's zone unbounded.
 */
import { allocTable, free, usableSize } from "../base/memory";
import { capacityOf, grown, trimmed } from "./arrays";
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
export function boxOf(cell: u64): u32 {
  return isNumber(cell) ? 0 : <u32>cell;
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

/** A box with a copy of the bytes; 0 if out of memory. */
export function boxNew(data: u32, length: u32): u32 {
  const box = allocTable(4 + length);
  if (box == 0) return 0;
  store<u32>(box, length);
  memory.copy(boxData(box), data, length);
  return box;
}

@unmanaged
export class Column {
  cells: u32;
  zones: u32;
  limit: u32;
  boxBytes: u32;

  @inline cell(doc: u32): u64 {
    return doc < this.limit ? load<u64>(this.cells + (doc << 3)) : ABSENT;
  }

  /** The number of a document, or the first of several; NaN if it has none. */
  firstNumber(doc: u32): f64 {
    const cell = this.cell(doc);
    return boxOf(cell) == 0 ? reinterpret<f64>(cell) : load<f64>(boxData(boxOf(cell)));
  }

  /** Whether the window of a document may have a value between the two. */
  mayHold(doc: u32, least: f64, greatest: f64): bool {
    if (doc >= this.limit) return false;
    const zone = this.zones + (doc >> WINDOW_SHIFT) * ZONE_BYTES;
    return load<f64>(zone) <= greatest && load<f64>(zone, 8) >= least;
  }

  /** Sets the cell of a document from `limit` on; false if out of memory. */
  append(doc: u32, cell: u64): bool {
    const cells = grown(this.cells, <u64>(doc + 1) << 3);
    if (cells == 0) return false;
    this.cells = cells;
    const zones = grown(this.zones, ((doc >> WINDOW_SHIFT) + 1) * ZONE_BYTES);
    if (zones == 0) return false;
    this.zones = zones;
    while (this.limit < doc) this.push(ABSENT);
    this.push(cell);
    return true;
  }

  appendBox(doc: u32, data: u32, length: u32): bool {
    const box = boxNew(data, length);
    if (box == 0 || !this.append(doc, ABSENT | box)) {
      free(box);
      return false;
    }
    this.boxBytes += usableSize(box);
    return true;
  }

  /** Adds a cell for which there is room. */
  @inline push(cell: u64): void {
    const doc = this.limit++;
    store<u64>(this.cells + (doc << 3), cell);
    const zone = this.zones + (doc >> WINDOW_SHIFT) * ZONE_BYTES;
    if ((doc & WINDOW - 1) == 0) v128.store(zone, f64x2(Infinity, -Infinity));
    const value = reinterpret<f64>(cell);
    if (value < load<f64>(zone)) store<f64>(zone, value);
    if (value > load<f64>(zone, 8)) store<f64>(zone, value, 8);
    if (boxOf(cell) != 0) v128.store(zone, f64x2(-Infinity, Infinity));
  }

  /** Frees the box of a document that has been removed. */
  release(doc: u32): void {
    const box = boxOf(this.cell(doc));
    if (box == 0) return;
    this.boxBytes -= usableSize(box);
    free(box);
    store<u64>(this.cells + (doc << 3), ABSENT);
  }

  trim(): void {
    this.cells = trimmed(this.cells, this.limit << 3);
  }

  get bytes(): u32 {
    return capacityOf(this.cells) + capacityOf(this.zones) + this.boxBytes;
  }

  free(): void {
    for (let doc: u32 = 0; this.boxBytes != 0; doc++) this.release(doc);
    free(this.cells);
    free(this.zones);
  }
}
