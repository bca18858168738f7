/**
 * When the backup program saw a stream at which offset. All shards are seen by the same
 * clock, so sightings order their writes whatever the servers' clocks say.
 */

/** The reads of a stream that ended at one offset. Times are the program's. */
export interface Sighting {
  readonly offset: number;
  /** The stream had reached the offset by this time. */
  readonly reachedMs: number;
  /** It was not beyond the offset at this time; 0 if the program was behind. */
  readonly heldMs: number;
  /** The server's time shortly after `heldMs`. */
  readonly serverMs: number;
}

/** Appends a sighting, or merges it with the last one if that has the same offset. */
export function addSighting(sightings: Sighting[], next: Sighting): void {
  const last = sightings.at(-1);
  if (last?.offset !== next.offset) sightings.push(next);
  else if (next.heldMs > last.heldMs) {
    sightings[sightings.length - 1] = { ...next, reachedMs: last.reachedMs };
  }
}

/** The index of the first sighting at or beyond an offset. */
function indexAt(sightings: readonly Sighting[], offset: number): number {
  let [low, high] = [0, sightings.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sightings[middle].offset < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** A time by which the write that ends at an offset had been executed. */
export function latestMs(
  sightings: readonly Sighting[],
  offset: number,
): number {
  return sightings[indexAt(sightings, offset)]?.reachedMs ?? Infinity;
}

/** A time at which the write that ends at an offset had not been executed yet. */
export function earliestMs(
  sightings: readonly Sighting[],
  offset: number,
): number {
  let index = indexAt(sightings, offset) - 1;
  while (sightings[index]?.heldMs === 0) index--;
  return sightings[index]?.heldMs ?? 0;
}

/** Estimates the program's time at a time of the server, as in Cristian's algorithm. */
export function programMs(
  sightings: readonly Sighting[],
  serverMs: number,
): number {
  const known = sightings.filter(({ heldMs }) => heldMs > 0);
  const next = known.find((one) => one.serverMs >= serverMs) ?? known.at(-1);
  return next === undefined ? serverMs : serverMs + next.heldMs - next.serverMs;
}
