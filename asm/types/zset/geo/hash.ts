/**
 * Geohashes as Redis makes them: a longitude and a latitude, each as a fraction
 * of its range in `step` bits, interleaved; with 26 bits each they are the 52 bits
 * of a sorted set's score. Latitude has the even bits, longitude the odd ones.
 */

import { arcSine, cosine, sine } from "../../../base/trigonometry";

/** Ends of the coordinates that can be stored (EPSG:900913). */
export const LONGITUDE_MAX: f64 = 180;
export const LATITUDE_MAX: f64 = 85.05112878;

export const STEP_MAX: u32 = 26;

const EARTH_RADIUS_M: f64 = 6372797.560856;
const RADIANS_A_DEGREE: f64 = Math.PI / 180.0;

/** Where `geoDecode` found the middle of a cell. */
export let longitude: f64 = 0;
export let latitude: f64 = 0;

export function geoLongitude(): f64 {
  return longitude;
}

export function geoLatitude(): f64 {
  return latitude;
}

/** Whether a place can be stored. */
export function geoIsValid(x: f64, y: f64): bool {
  return abs<f64>(x) <= LONGITUDE_MAX && abs<f64>(y) <= LATITUDE_MAX;
}

/** Spreads 32 bits over the even places of 64. */
function spread(value: u32): u64 {
  let bits = <u64>value;
  bits = (bits | bits << 16) & 0x0000ffff0000ffff;
  bits = (bits | bits << 8) & 0x00ff00ff00ff00ff;
  bits = (bits | bits << 4) & 0x0f0f0f0f0f0f0f0f;
  bits = (bits | bits << 2) & 0x3333333333333333;
  return (bits | bits << 1) & 0x5555555555555555;
}

/** Gathers the even bits. */
function gather(bits: u64): u32 {
  bits &= 0x5555555555555555;
  bits = (bits | bits >> 1) & 0x3333333333333333;
  bits = (bits | bits >> 2) & 0x0f0f0f0f0f0f0f0f;
  bits = (bits | bits >> 4) & 0x00ff00ff00ff00ff;
  bits = (bits | bits >> 8) & 0x0000ffff0000ffff;
  return <u32>(bits | bits >> 16);
}

/** The hash of a cell of the grid. */
export function interleave(column: u32, row: u32): u64 {
  return spread(row) | spread(column) << 1;
}

/** The column or row of a coordinate, on an axis from `-limit` to `limit` that has 2^step of them. */
// @ts-ignore: decorator
@inline
export function gridIndex(degrees: f64, limit: f64, step: u32): u32 {
  return <u32>((degrees + limit) / (limit + limit) * <f64>(<u64>1 << step));
}

/** The coordinate at which such a column or row begins. */
// @ts-ignore: decorator
@inline
export function gridEdge(index: f64, limit: f64, step: u32): f64 {
  // This is 2^-step, so multiplying by it is exact.
  const share = reinterpret<f64>(<u64>(1023 - step) << 52);
  return index * share * (limit + limit) - limit;
}

/** The hash of a place in the finest grid; latitudes reach to `latitudeMax`. */
function encode(x: f64, y: f64, latitudeMax: f64): u64 {
  return interleave(gridIndex(x, LONGITUDE_MAX, STEP_MAX), gridIndex(y, latitudeMax, STEP_MAX));
}

/** The score of a place. */
export function geoEncode(x: f64, y: f64): f64 {
  return <f64>encode(x, y, LATITUDE_MAX);
}

/**
 * The bits of a score. Any set may be asked for places: what is no hash gives
 * what the conversion of x86-64 gives.
 */
function bitsOf(score: f64): u64 {
  if (score >= -9223372036854775808.0 && score < 9223372036854775808.0) {
    return <u64><i64>score;
  }
  if (score < 18446744073709551616.0 && score > 0) return <u64>score;
  return score > 0 ? 0 : 0x8000000000000000;
}

/** Keeps a number between `-most` and `most`. A branch costs less than `min` and `max`, which look for NaN. */
// @ts-ignore: decorator
@inline
function clamp(value: f64, most: f64): f64 {
  return abs<f64>(value) > most ? copysign<f64>(most, value) : value;
}

/** The coordinate in the middle of a column or row of the finest grid. */
// @ts-ignore: decorator
@inline
function gridMiddle(index: f64, limit: f64): f64 {
  return clamp((gridEdge(index, limit, STEP_MAX) + gridEdge(index + 1, limit, STEP_MAX)) / 2, limit);
}

/** Finds the place that a score stands for: `longitude`, `latitude`. */
export function geoDecode(score: f64): void {
  const hash = bitsOf(score);
  longitude = gridMiddle(<f64>gather(hash >> 1), LONGITUDE_MAX);
  latitude = gridMiddle(<f64>gather(hash), LATITUDE_MAX);
}

/** The 52 bits of the standard geohash of a score. */
export function standardHash(score: f64): u64 {
  geoDecode(score);
  // Latitudes of the standard reach to the poles.
  return encode(longitude, latitude, 90);
}

// @ts-ignore: decorator
@inline
function radians(degrees: f64): f64 {
  return degrees * RADIANS_A_DEGREE;
}

/** Metres between two places along a meridian. */
export function latitudeDistance(a: f64, b: f64): f64 {
  return EARTH_RADIUS_M * abs<f64>(radians(b) - radians(a));
}

let knownLatitude: f64 = 0;
let knownCosine: f64 = 1;

/** The cosine of a latitude, memoised: a search asks for that of its centre for every member. */
export function latitudeCosine(degrees: f64): f64 {
  if (degrees != knownLatitude) {
    knownLatitude = degrees;
    knownCosine = cosine(radians(degrees));
  }
  return knownCosine;
}

/** A lower bound of the cosine of a latitude, from that of a near one. */
export function cosineAtLeast(degrees: f64, near: f64, nearCosine: f64): f64 {
  return max<f64>(0, nearCosine - abs<f64>(radians(degrees) - radians(near)));
}

/** Far more than the relative rounding error of a haversine. */
const HAVERSINE_MARGIN: f64 = 1.000001;

/**
 * Whether a lower bound of `geoDistance`, which needs no trigonometry, exceeds `metres`.
 * `cosines` is at most the product of the cosines of the two latitudes.
 */
export function isSurelyFarther(aX: f64, aY: f64, bX: f64, bY: f64, cosines: f64, metres: f64): bool {
  const x = (radians(bX) - radians(aX)) / 2;
  const y = (radians(bY) - radians(aY)) / 2;
  if (abs<f64>(x) > 0.5 || abs<f64>(y) > 0.5) return false;
  // Two terms of the Taylor series are nearer to 0 than the sine, and an arc is longer than its sine.
  const v = x * (1 - x * x * (1.0 / 6));
  const u = y * (1 - y * y * (1.0 / 6));
  const half = metres * (0.5 / EARTH_RADIUS_M);
  return u * u + cosines * v * v > half * half * HAVERSINE_MARGIN;
}

/** Metres between two places on a sphere (haversine). */
export function geoDistance(aX: f64, aY: f64, bX: f64, bY: f64): f64 {
  const v = sine((radians(bX) - radians(aX)) / 2);
  if (v == 0) return latitudeDistance(aY, bY);
  const a = radians(aY);
  const b = radians(bY);
  const u = sine((b - a) / 2);
  return 2.0 * EARTH_RADIUS_M *
    arcSine(Math.sqrt(u * u + latitudeCosine(aY) * cosine(b) * v * v));
}

/** Degrees of latitude that a distance takes. */
export function degreesAlong(metres: f64): f64 {
  return metres / EARTH_RADIUS_M / RADIANS_A_DEGREE;
}

/** Degrees of longitude that a distance takes at a latitude. */
export function degreesAcross(metres: f64, degrees: f64): f64 {
  return metres / EARTH_RADIUS_M / cosine(radians(degrees)) /
    RADIANS_A_DEGREE;
}
