/** Geospatial indexes: sorted sets whose scores are 52-bit geohashes. */

import type { Caller, Reply } from "../session.ts";
import { toBytes, toText } from "./bytes.ts";
import type { Collection } from "./collections.ts";

const BITS_PER_AXIS = 26;
export const LONGITUDE_MAX = 180;
export const LATITUDE_MAX = 85.05112878;
const GEOHASH_END = 2 ** (2 * BITS_PER_AXIS);
/** Lower geohashes lie in Antarctica; counters and times in milliseconds are lower too. */
const LIKELY_GEOHASH_MIN = 2 ** 44;
/** Scores examined at each end of a sorted set. */
const SAMPLE_MEMBERS = 16;
/** A geohash is precise to about 0.6 m. */
const DECIMALS = 6;

/** The center of a geohash's cell; undefined if the score is no geohash. */
export function decodeGeohash(
  score: number,
): [longitude: number, latitude: number] | undefined {
  if (!Number.isInteger(score) || score < 0 || score >= GEOHASH_END) {
    return undefined;
  }
  // Morton order: the latitude has the even bits, the longitude the odd ones.
  const axis = (firstBit: number, max: number) => {
    let cell = 0;
    for (let bit = 0; bit < BITS_PER_AXIS; bit++) {
      cell += Math.floor(score / 2 ** (2 * bit + firstBit)) % 2 * 2 ** bit;
    }
    return ((cell + 0.5) / 2 ** BITS_PER_AXIS * 2 - 1) * max;
  };
  return [axis(1, LONGITUDE_MAX), axis(0, LATITUDE_MAX)];
}

/** Guesses from the scores whether GEOADD wrote a sorted set: the server does not record it. */
export async function looksGeospatial(
  session: Caller,
  key: Uint8Array,
): Promise<boolean> {
  const ends = await Promise.all([
    session.call("ZRANGE", key, 0, SAMPLE_MEMBERS - 1, "WITHSCORES"),
    session.call("ZRANGE", key, -SAMPLE_MEMBERS, -1, "WITHSCORES"),
  ]).catch(() => []);
  const scores = (ends as Reply[][][]).flat().map(([, score]) => Number(score));
  return scores.length > 0 &&
    scores.every((score) =>
      score >= LIKELY_GEOHASH_MIN && decodeGeohash(score) !== undefined
    );
}

/** A sorted set with the coordinates beside each score; members are added by coordinates. */
export function withCoordinates(
  session: Caller,
  key: Uint8Array,
  sortedSet: Collection,
): Collection {
  const inputs = ["Member", "Longitude", "Latitude"];
  return {
    ...sortedSet,
    columns: [...inputs, "Score"],
    inputs,
    editable: inputs.length,
    async load(cursor, pattern) {
      const page = await sortedSet.load(cursor, pattern);
      const entries = page.entries.map(({ id, cells: [member, score] }) => {
        const position = decodeGeohash(Number(toText(score)))
          ?.map((degrees) => degrees.toFixed(DECIMALS)) ?? ["–", "–"];
        return { id, cells: [member, ...position.map(toBytes), score] };
      });
      return { ...page, entries };
    },
    async add([member, longitude, latitude]) {
      await session.call("GEOADD", key, longitude, latitude, member);
    },
  };
}
