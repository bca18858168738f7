/**
 * The polygon that a search is about: its corners, a longitude and a latitude each,
 * f64s. An edge leads from each to the next, and from the last to the first. As in
 * Valkey, edges are straight where degrees are a plane, and none crosses the
 * 180th meridian.
 */
import { geoDistance } from "./hash";

const CORNER_BYTES: u32 = 16;

let corners: u32 = 0;
let cornersEnd: u32 = 0;

/** Ends of the polygon in degrees. */
export let polygonWest: f64 = 0;
export let polygonEast: f64 = 0;
export let polygonSouth: f64 = 0;
export let polygonNorth: f64 = 0;

/** The polygon is one of `count` corners, which stay where they are. */
export function polygonSet(ptr: u32, count: u32): void {
  corners = ptr;
  cornersEnd = ptr + count * CORNER_BYTES;
  polygonWest = polygonSouth = Infinity;
  polygonEast = polygonNorth = -Infinity;
  for (let at = ptr; at < cornersEnd; at += CORNER_BYTES) {
    const longitude = load<f64>(at);
    const latitude = load<f64>(at, 8);
    polygonWest = min<f64>(polygonWest, longitude);
    polygonEast = max<f64>(polygonEast, longitude);
    polygonSouth = min<f64>(polygonSouth, latitude);
    polygonNorth = max<f64>(polygonNorth, latitude);
  }
}

/** Metres from a place to the farthest corner of a box around the polygon. */
export function polygonReach(x: f64, y: f64): f64 {
  return max<f64>(
    max<f64>(
      geoDistance(x, y, polygonWest, polygonNorth),
      geoDistance(x, y, polygonEast, polygonNorth),
    ),
    max<f64>(
      geoDistance(x, y, polygonWest, polygonSouth),
      geoDistance(x, y, polygonEast, polygonSouth),
    ),
  );
}

/** Whether a place is inside: a line eastwards from it meets an odd number of edges. */
export function polygonHolds(x: f64, y: f64): bool {
  if (x < polygonWest || x > polygonEast) return false;
  if (y < polygonSouth || y > polygonNorth) return false;
  let isInside = false;
  let fromX = load<f64>(cornersEnd - CORNER_BYTES);
  let fromY = load<f64>(cornersEnd - CORNER_BYTES, 8);
  for (let at = corners; at < cornersEnd; at += CORNER_BYTES) {
    const toX = load<f64>(at);
    const toY = load<f64>(at, 8);
    if (
      toY > y != fromY > y &&
      x < (fromX - toX) * (y - toY) / (fromY - toY) + toX
    ) isInside = !isInside;
    fromX = toX;
    fromY = toY;
  }
  return isInside;
}
