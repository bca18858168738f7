/**
 * Places within a circle, a box or a polygon. As Redis does: the shape is covered by the cell
 * of its centre and that one's neighbours, at the finest step at which they do,
 * and the members of each cell, which are a range of scores, are looked at. The
 * order of cells is the order of what is found.
 */
import { ENCODING_PAGED, entryEncoding, valuePtr } from "../../../keyspace/entry";
import { undoResume, undoSuspend } from "../../../keyspace/undo";
import { pagingBytes } from "../../../paged/value";
import { replyBulk } from "../../../resp/reply";
import { lpFirst, lpLast, lpLength, lpNext, lpPtr, lpView } from "../../../structures/listpack";
import { resultBuilder } from "../builder";
import { isPaged, isSmall, zsetCount } from "../edit";
import { elementMember, elementMemberLength } from "../large";
import { BY_SCORE } from "../paged";
import { zsetBefore } from "../range";
import { scoreAt } from "../small";
import { storeResult } from "../store";
import { walkAt, walkFrom, walkLength, walkNext, walkPtr, walkScore } from "../walk";
import {
  cellOf,
  cosineAtLeast,
  degreesAcross,
  degreesAlong,
  east,
  geoDecode,
  geoDistance,
  hashOf,
  isSurelyFarther,
  latitude,
  latitudeCosine,
  latitudeDistance,
  longitude,
  north,
  south,
  STEP_MAX,
  west,
} from "./hash";
import {
  polygonEast,
  polygonHolds,
  polygonNorth,
  polygonReach,
  polygonSet,
  polygonSouth,
  polygonWest,
} from "./polygon";
import { geoResultCount, resultAdd, resultPlace } from "./results";

const MERCATOR_MAX: f64 = 20037726.37;
const CELLS: u32 = 9;
const EVEN: u64 = 0x5555555555555555;
const ODD: u64 = 0xaaaaaaaaaaaaaaaa;

// The shape that is searched.
let centreX: f64 = 0;
let centreY: f64 = 0;
let centreCosine: f64 = 1;
const CIRCLE: u32 = 0;
const BOX: u32 = 1;
const POLYGON: u32 = 2;
let shape: u32 = CIRCLE;
/** The radius; of a box, its width. */
let widthM: f64 = 0;
let heightM: f64 = 0;
let boundWest: f64 = 0;
let boundEast: f64 = 0;
let boundSouth: f64 = 0;
let boundNorth: f64 = 0;

/** Bounds of the scores of the set that is searched. */
let leastScore: f64 = 0;
let greatestScore: f64 = 0;

/** The cell of the centre and its neighbours: north, south, east, west, the corners. */
const cells: u32 = <u32>memory.data(72, 8);
/** A bit for each cell that need not be looked at. */
let excluded: u32 = 0;

const NORTH: u32 = 1;
const SOUTH: u32 = 2;
const EAST: u32 = 3;
const WEST: u32 = 4;
const NORTH_EAST: u32 = 5;
const NORTH_WEST: u32 = 6;
const SOUTH_EAST: u32 = 7;
const SOUTH_WEST: u32 = 8;

// @ts-ignore: decorator
@inline
function cellHash(index: u32): u64 {
  return load<u64>(cells + (index << 3));
}

/** Ends of the shape in degrees. */
function findBounds(): void {
  if (shape == POLYGON) {
    boundWest = polygonWest;
    boundEast = polygonEast;
    boundSouth = polygonSouth;
    boundNorth = polygonNorth;
    return;
  }
  const height = shape == BOX ? heightM / 2 : widthM;
  const width = shape == BOX ? widthM / 2 : widthM;
  const rise = degreesAlong(height);
  // The side towards the pole is the widest in degrees.
  const edge = centreY < 0 ? centreY - rise : centreY + rise;
  const run = degreesAcross(width, edge);
  boundWest = centreX - run;
  boundEast = centreX + run;
  boundSouth = centreY - rise;
  boundNorth = centreY + rise;
}

/** The step at which a cell and its neighbours are about as large as the shape. */
function estimateStep(radiusM: f64): u32 {
  if (radiusM == 0) return STEP_MAX;
  let step: i32 = 1;
  for (; radiusM < MERCATOR_MAX; radiusM *= 2) step++;
  step -= 2;
  // Towards the poles cells are narrower.
  const away = abs<f64>(centreY);
  if (away > 66) step -= away > 80 ? 2 : 1;
  return <u32>max<i32>(1, min<i32>(<i32>STEP_MAX, step));
}

/** The hash of the cell so many columns and rows (-1, 0, 1) away. */
function neighbour(hash: u64, columns: i32, rows: i32, step: u32): u64 {
  const shift = <u64>(64 - (step << 1));
  const even = EVEN >> shift;
  const odd = ODD >> shift;
  let x = hash & ODD;
  let y = hash & EVEN;
  // The bits of the other coordinate carry, or borrow, from one to the next.
  if (columns > 0) x = x + even + 1 & odd;
  else if (columns < 0) x = (x | even) - (even + 1) & odd;
  if (rows > 0) y = y + odd + 1 & even;
  else if (rows < 0) y = (y | odd) - (odd + 1) & even;
  return x | y;
}

function putCell(index: u32, columns: i32, rows: i32, step: u32): void {
  const hash = neighbour(cellHash(0), columns, rows, step);
  store<u64>(cells + (index << 3), hash);
}

function findCells(step: u32): void {
  store<u64>(cells, hashOf(centreX, centreY, step));
  putCell(NORTH, 0, 1, step);
  putCell(SOUTH, 0, -1, step);
  putCell(EAST, 1, 0, step);
  putCell(WEST, -1, 0, step);
  putCell(NORTH_EAST, 1, 1, step);
  putCell(NORTH_WEST, -1, 1, step);
  putCell(SOUTH_EAST, 1, -1, step);
  putCell(SOUTH_WEST, -1, -1, step);
}

/** Whether the neighbours on all sides reach the ends of the shape. */
function cellsReach(step: u32): bool {
  cellOf(cellHash(NORTH), step);
  if (north < boundNorth) return false;
  cellOf(cellHash(SOUTH), step);
  if (south > boundSouth) return false;
  cellOf(cellHash(EAST), step);
  if (east < boundEast) return false;
  cellOf(cellHash(WEST), step);
  return west <= boundWest;
}

function exclude(a: u32, b: u32, c: u32): void {
  excluded |= 1 << a | 1 << b | 1 << c;
}

/** Metres from the centre to what is farthest in the shape. */
function shapeReach(): f64 {
  if (shape == POLYGON) return polygonReach(centreX, centreY);
  if (shape == CIRCLE) return widthM;
  const halfWidth = widthM / 2;
  const halfHeight = heightM / 2;
  return Math.sqrt(halfWidth * halfWidth + halfHeight * halfHeight);
}

/** Covers the shape with cells; the step of these. */
function coverShape(): u32 {
  findBounds();
  let step = estimateStep(shapeReach());
  findCells(step);
  if (step > 1 && !cellsReach(step)) findCells(--step);
  excluded = 0;
  if (step < 2) return step;
  cellOf(cellHash(0), step);
  if (south < boundSouth) exclude(SOUTH, SOUTH_WEST, SOUTH_EAST);
  if (north > boundNorth) exclude(NORTH, NORTH_EAST, NORTH_WEST);
  if (west < boundWest) exclude(WEST, SOUTH_WEST, NORTH_WEST);
  if (east > boundEast) exclude(EAST, SOUTH_EAST, NORTH_EAST);
  return step;
}

/** The distance of the place last decoded, -1 if it is outside the shape. */
function distanceWithin(): f64 {
  if (shape == POLYGON && !polygonHolds(longitude, latitude)) return -1;
  const least = cosineAtLeast(latitude, centreY, centreCosine);
  if (shape == CIRCLE && isSurelyFarther(centreX, centreY, longitude, latitude, centreCosine * least, widthM)) return -1;
  if (shape == BOX) {
    if (latitudeDistance(latitude, centreY) > heightM / 2) return -1;
    if (isSurelyFarther(longitude, latitude, centreX, latitude, least * least, widthM / 2)) return -1;
    const across = geoDistance(longitude, latitude, centreX, latitude);
    if (across > widthM / 2) return -1;
  }
  const distance = geoDistance(centreX, centreY, longitude, latitude);
  return shape == CIRCLE && distance > widthM ? -1 : distance;
}

/** Looks at the members of a cell, until there are `limit` results (0: no limit). */
function searchCell(entry: u32, hash: u64, step: u32, limit: f64): bool {
  const shift = <u64>(STEP_MAX - step << 1);
  const least = <f64>(hash << shift);
  const end = <f64>(hash + 1 << shift);
  if (end <= leastScore || least > greatestScore) return true;
  const rank = zsetBefore(entry, least, false);
  if (rank >= zsetCount(entry)) return true;
  walkFrom(entryEncoding(entry), valuePtr(entry), rank, false);
  while (walkNext() && walkScore < end) {
    geoDecode(walkScore);
    const distance = distanceWithin();
    if (distance < 0) continue;
    if (!resultAdd(distance, walkScore, walkAt)) return false;
    if (limit != 0 && <f64>geoResultCount() >= limit) return true;
  }
  return true;
}

/**
 * Finds the members of a set within a circle (`height` negative, `width` its
 * radius) or a box, metres; with `limit` (0: none), any so many of them. False
 * when out of memory. `geoResultsReset` comes first.
 */
export function geoSearch(
  entry: u32,
  x: f64,
  y: f64,
  width: f64,
  height: f64,
  limit: f64,
): bool {
  centreX = x;
  centreY = y;
  shape = height >= 0 ? BOX : CIRCLE;
  widthM = width;
  heightM = height;
  return searchShape(entry, limit);
}

/** The same for a polygon of `count` corners, a longitude and a latitude each. */
export function geoSearchPolygon(
  entry: u32,
  x: f64,
  y: f64,
  corners: u32,
  count: u32,
  limit: f64,
): bool {
  polygonSet(corners, count);
  centreX = x;
  centreY = y;
  shape = POLYGON;
  return searchShape(entry, limit);
}

function searchShape(entry: u32, limit: f64): bool {
  const step = coverShape();
  centreCosine = latitudeCosine(centreY);
  // Each cell costs a small set a linear search.
  const lp = isSmall(entry) ? valuePtr(entry) : 0;
  leastScore = lp != 0 ? scoreAt(lpNext(lp, lpFirst(lp))) : -Infinity;
  greatestScore = lp != 0 ? scoreAt(lpLast(lp)) : Infinity;
  let last: u32 = 0;
  for (let i: u32 = 0; i < CELLS; i++) {
    if (excluded & 1 << i) continue;
    // Where the shape is huge, neighbours are the same cell.
    if (last != 0 && cellHash(i) == cellHash(last)) continue;
    if (limit != 0 && <f64>geoResultCount() >= limit) return true;
    if (!searchCell(entry, cellHash(i), step, limit)) return false;
    last = i;
  }
  return true;
}

let memberPtr: u32 = 0;
let memberLength: u32 = 0;

function findMember(entry: u32, index: u32): void {
  const at = resultPlace(index);
  if (isSmall(entry)) {
    lpView(at);
    memberPtr = lpPtr;
    memberLength = lpLength;
  } else if (isPaged(entry)) {
    walkFrom(ENCODING_PAGED, valuePtr(entry), at, false);
    walkNext();
    memberPtr = walkPtr;
    memberLength = walkLength;
  } else {
    memberPtr = elementMember(at);
    memberLength = elementMemberLength(at);
  }
}

/** Replies the member of a result of a search of this set. */
export function geoResultReply(entry: u32, index: u32): void {
  findMember(entry, index);
  replyBulk(memberPtr, memberLength);
}

/** Begins a set of results; false when out of memory. */
export function geoStoreBegin(): bool {
  const wasOpen = undoSuspend();
  const done = resultBuilder.begin(BY_SCORE, pagingBytes);
  undoResume(wasOpen);
  return done;
}

/** Adds a result with a score; false when out of memory, and all is given up. */
export function geoStoreAdd(entry: u32, index: u32, score: f64): bool {
  findMember(entry, index);
  const wasOpen = undoSuspend();
  const done = resultBuilder.add(memberPtr, memberLength, score);
  if (!done) resultBuilder.discard();
  undoResume(wasOpen);
  return done;
}

/** The key holds the set of results; false when out of memory. */
export function geoStoreEnd(db: u32, key: u32, keyLength: u32): bool {
  const wasOpen = undoSuspend();
  if (!resultBuilder.finish()) unreachable();
  undoResume(wasOpen);
  return storeResult(db, key, keyLength);
}
