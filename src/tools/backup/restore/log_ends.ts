/**
 * The latest point by offsets. A shard whose clock was ahead, or stood still, has writes
 * with later times than the last time that all shards have. Sightings show which of them
 * were executed before the first log ended.
 */

import type { Archive } from "../archive/archive.ts";
import { sightingsOf } from "../archive/objects.ts";
import type { ShardPoint } from "../archive/plan.ts";
import { earliestMs } from "../archive/sightings.ts";
import type { Track } from "../archive/timeline.ts";
import { asDamage, Damage } from "../errors.ts";

/** The program's time up to which a log has every write. */
async function completeMs(
  archive: Archive,
  { segments }: Track,
): Promise<number> {
  for (const name of [...segments].reverse()) {
    const segment = await archive.readSegment(name).catch(asDamage);
    // Staging reports the damage if it needs the segment.
    if (segment instanceof Damage) continue;
    const heldMs = earliestMs(sightingsOf(segment), Infinity);
    if (heldMs > 0) return heldMs;
  }
  return 0;
}

/** The time of a log's last write that was seen before a time of the program, or at least `timeMs`. */
async function lastWriteMs(
  archive: Archive,
  { segments }: Track,
  timeMs: number,
  programMs: number,
): Promise<number> {
  const names = segments.filter(({ start, end }) =>
    end.timeMs >= timeMs && end.offset > start.offset
  );
  let lastMs = timeMs;
  for await (const segment of archive.readSegments(names)) {
    const seen =
      sightingsOf(segment).findLast(({ reachedMs }) => reachedMs < programMs)
        ?.offset ?? -1;
    const mark = segment.marks.findLast(({ offset }) => offset <= seen);
    lastMs = Math.max(lastMs, mark?.timeMs ?? 0);
    if (seen < segment.end.offset) break;
  }
  return lastMs;
}

/** By track, the time of its own clock up to which the latest point has its writes. */
export async function logEnds(
  archive: Archive,
  shards: readonly ShardPoint[],
  timeMs: number,
): Promise<Map<Track, number>> {
  const tracks = shards.map(({ track }) => track);
  // No mark is more than a millisecond after the end of its segment.
  if (tracks.length === 1) return new Map([[tracks[0], timeMs + 1]]);
  const times = await Promise.all(
    tracks.map((track) => completeMs(archive, track)),
  );
  const ends = new Map<Track, number>();
  for (const track of tracks) {
    ends.set(
      track,
      await lastWriteMs(archive, track, timeMs, Math.min(...times)),
    );
  }
  return ends;
}
