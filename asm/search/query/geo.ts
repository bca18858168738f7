/** Points are stored as the 52-bit geohashes of sorted sets, so distances equal those of `GEOSEARCH`. */
import { degreesAlong, geoDecode, geoDistance, geoEncode, latitude, longitude } from "../../types/zset/geo/hash";

/** The bits of a geohash that hold the latitude. Masked, hashes sort by latitude. */
const LATITUDE_BITS: u64 = 0x5555_5555_5555_5555;
/** Just inside the latitudes that can be stored. */
const LATITUDE_LIMIT: f64 = 85.05112;
/** Several times the height of a cell, in degrees. */
const MARGIN: f64 = 0.00001;

// @ts-ignore: decorator
@inline
export function latitudeBits(hash: f64): f64 {
  return <f64><i64>(<u64><i64>hash & LATITUDE_BITS);
}

/** A bound of `latitudeBits` for the points up to so many metres north, or if negative south. */
export function latitudeBound(degrees: f64, metres: f64): f64 {
  const bound = degrees + degreesAlong(metres) + copysign(MARGIN, metres);
  return abs(bound) < LATITUDE_LIMIT ? latitudeBits(geoEncode(0, bound)) : copysign<f64>(Infinity, metres);
}

export function metresFrom(hash: f64, otherLongitude: f64, otherLatitude: f64): f64 {
  geoDecode(hash);
  return geoDistance(otherLongitude, otherLatitude, longitude, latitude);
}
