/**
 * Chooses the cells that a search reads: up to three columns by three rows of the geohash
 * grid, around the centre of the shape. Clients see the choice in the order of unsorted
 * results and in what ANY returns, so it has to give the cells that Redis reads.
 */
import { gridEdge, gridIndex, interleave, LATITUDE_MAX, LONGITUDE_MAX, STEP_MAX } from "./hash";

const HALF_EQUATOR_M: f64 = 20037726.37;
const MANTISSA_BITS: i64 = 52;

/** The offsets of the nine cells from the middle one, in the order in which they are read. */
const CELLS_MAX: u32 = 9;
const COLUMN_OFFSETS: u32 = <u32>memory.data<i8>([0, 0, 0, 1, -1, 1, -1, 1, -1]);
const ROW_OFFSETS: u32 = <u32>memory.data<i8>([0, 1, -1, 0, 0, 1, 1, -1, -1]);

/** The extent of a shape along one axis, in degrees, and its place in the grid. */
@unmanaged
export class Extent {
  low: f64;
  centre: f64;
  high: f64;
  /** The axis runs from `-limit` to `limit`. */
  limit: f64;
  step: u32;
  /** The column or row of the centre. */
  middle: u32;

  @inline set(low: f64, centre: f64, high: f64): void {
    this.low = low;
    this.centre = centre;
    this.high = high;
  }

  /** Divides the axis into 2^step strips, and returns whether three of them hold the extent. */
  divide(limit: f64, step: u32): bool {
    this.limit = limit;
    this.step = step;
    this.middle = gridIndex(this.centre, limit, step);
    return this.edge(this.strip(-1)) <= this.low && this.high <= this.edge(this.strip(1) + 1);
  }

  /** The strip at an offset from the middle one. The axis wraps around. */
  @inline strip(offset: i32): u32 {
    return offset == 0 ? this.middle : this.middle + offset & (1 << this.step) - 1;
  }

  @inline edge(strip: u32): f64 {
    return gridEdge(<f64>strip, this.limit, this.step);
  }

  /** Whether the extent may reach into the strip at an offset. */
  @inline touches(offset: i32): bool {
    if (offset == 0 || this.step == 1) return true;
    return offset < 0 ? this.low <= this.edge(this.middle) : this.high >= this.edge(this.middle + 1);
  }
}

const CELLS: u32 = <u32>memory.data(CELLS_MAX * 8, 8);

/** The hash of a cell that `cover` has chosen. */
// @ts-ignore: decorator
@inline
export function coverCell(index: u32): u64 {
  return load<u64>(CELLS + (index << 3));
}

/** The finest step worth trying for a shape that reaches so far from its centre. */
function finestStep(reachM: f64, latitude: f64): u32 {
  // The difference of two doubles' bits has the binary logarithm of their ratio above the mantissa.
  const logarithm = <i32>(reinterpret<i64>(HALF_EQUATOR_M) - reinterpret<i64>(abs(reachM)) - 1 >> MANTISSA_BITS);
  const polarSteps = i32(abs(latitude) > 66) + i32(abs(latitude) > 80);
  return <u32>min<i32>(max<i32>(logarithm - polarSteps, 1), STEP_MAX);
}

/** Chooses the cells for a shape, and returns their number. Both extents then have their step. */
export function cover(columns: Extent, rows: Extent, reachM: f64): u32 {
  const step = finestStep(reachM, rows.centre);
  if (!columns.divide(LONGITUDE_MAX, step) || !rows.divide(LATITUDE_MAX, step)) {
    columns.divide(LONGITUDE_MAX, max<u32>(step - 1, 1));
    rows.divide(LATITUDE_MAX, columns.step);
  }
  let count: u32 = 0;
  for (let i: u32 = 0; i < CELLS_MAX; i++) {
    const across = <i32>load<i8>(COLUMN_OFFSETS + i);
    const up = <i32>load<i8>(ROW_OFFSETS + i);
    if (!columns.touches(across) || !rows.touches(up)) continue;
    const hash = interleave(columns.strip(across), rows.strip(up));
    // In the coarsest grid, opposite neighbours are the same cell.
    if (count < 2 || hash != coverCell(count - 1)) store<u64>(CELLS + (count++ << 3), hash);
  }
  return count;
}
