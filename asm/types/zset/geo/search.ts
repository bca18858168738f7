/**
 * Places within a circle, a box or a polygon. The shape is covered with cells (cover.ts),
 * and the members of each cell, which are a range of scores, are tested against it.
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
import { cover, coverCell, Extent } from "./cover";
import {
  cosineAtLeast,
  degreesAcross,
  degreesAlong,
  geoDecode,
  geoDistance,
  isSurelyFarther,
  latitude,
  latitudeCosine,
  latitudeDistance,
  longitude,
  STEP_MAX,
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
const columns = changetype<Extent>(memory.data(offsetof<Extent>(), 8));
const rows = changetype<Extent>(memory.data(offsetof<Extent>(), 8));

/** Bounds of the scores of the set that is searched. */
let leastScore: f64 = 0;
let greatestScore: f64 = 0;

/** Sets the extents of a shape that is symmetric about its centre. */
function extendBy(acrossM: f64, alongM: f64): void {
  const rise = degreesAlong(alongM);
  rows.set(centreY - rise, centreY, centreY + rise);
  // The side towards the pole is the widest in degrees.
  const run = degreesAcross(acrossM, centreY < 0 ? rows.low : rows.high);
  columns.set(centreX - run, centreX, centreX + run);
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
  if (shape == CIRCLE) {
    extendBy(width, width);
    return searchShape(entry, width, limit);
  }
  extendBy(width / 2, height / 2);
  return searchShape(entry, Math.sqrt(width * width + height * height) / 2, limit);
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
  columns.set(polygonWest, x, polygonEast);
  rows.set(polygonSouth, y, polygonNorth);
  return searchShape(entry, polygonReach(x, y), limit);
}

/** Searches the shape, whose farthest point is `reachM` from its centre. */
function searchShape(entry: u32, reachM: f64, limit: f64): bool {
  const cellCount = cover(columns, rows, reachM);
  centreCosine = latitudeCosine(centreY);
  // Each cell costs a small set a linear search.
  const lp = isSmall(entry) ? valuePtr(entry) : 0;
  leastScore = lp != 0 ? scoreAt(lpNext(lp, lpFirst(lp))) : -Infinity;
  greatestScore = lp != 0 ? scoreAt(lpLast(lp)) : Infinity;
  for (let i: u32 = 0; i < cellCount; i++) {
    if (limit != 0 && <f64>geoResultCount() >= limit) return true;
    if (!searchCell(entry, coverCell(i), rows.step, limit)) return false;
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
