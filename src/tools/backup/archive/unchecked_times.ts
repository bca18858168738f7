/**
 * Finds the traces of a wrong clock in chains of releases up to 0.4.0, which did not
 * check the clocks and wrote everything into epoch 0.
 */

import { asDamage, Damage } from "../errors.ts";
import { shardText, timeText, windowText } from "../words.ts";
import type { Archive } from "./archive.ts";
import { SKEW_MS_MAX } from "./epochs.ts";
import { streamBytes } from "./objects.ts";
import type { Window } from "./plan.ts";
import { readAhead } from "./read_ahead.ts";
import type { Timeline, Track } from "./timeline.ts";

/** Whether a track may have been written before one that begins at an earlier time. */
function mayPrecede(track: Track, earlier: Track, nowMs: number): boolean {
  const [own, other] = [track.unchecked, earlier.unchecked];
  if (!own || !other || track.chain === earlier.chain) return false;
  if (track.start.timeMs < earlier.end.timeMs) return true;
  if (own.id === other.id) return track.start.offset < earlier.end.offset;
  return own.programMs < other.programMs ||
    track.start.timeMs > nowMs + SKEW_MS_MAX;
}

/** Sentences on the backups of an epoch whose times may not be in their true order. */
export function disorderTexts({ runs }: Timeline, nowMs: number): string[] {
  const previous = new Map<string, Track>();
  return runs.filter(({ snapshots }) => snapshots.length > 0).flatMap(
    (track) => {
      const earlier = previous.get(track.shard);
      previous.set(track.shard, track);
      if (earlier === undefined || !mayPrecede(track, earlier, nowMs)) {
        return [];
      }
      const times = [earlier, track].map(({ start }) => timeText(start.timeMs))
        .join(" and ");
      const shard = shardText(track.shard);
      return `A clock was wrong: the backups of ${shard} from ${times} may have been taken in the opposite order.`;
    },
  );
}

/** The times over which the server's clock jumped in one segment of a track. */
async function jumpsIn(
  archive: Archive,
  { segments }: Track,
  index: number,
): Promise<Window[]> {
  // Idle reads share one sighting, so the last one before a jump may be a segment earlier.
  const reads = await Promise.all(
    segments.slice(Math.max(0, index - 1), index + 1).map((name) =>
      archive.readSegment(name)
    ),
  ).catch(asDamage);
  // Whoever needs a damaged segment reports it.
  if (reads instanceof Damage || reads.at(-1)!.shiftMs !== undefined) return [];
  const seen = reads.flatMap(({ sightings = [] }) => sightings).filter((
    { heldMs },
  ) => heldMs > 0);
  return seen.slice(1).flatMap(({ serverMs, heldMs, reachedMs }, at) => {
    const before = seen[at];
    const passedMs = Math.max(heldMs, reachedMs) - before.heldMs;
    return serverMs - before.serverMs > passedMs + SKEW_MS_MAX
      ? [{ startMs: before.serverMs + 1, endMs: serverMs - 1 }]
      : [];
  });
}

/** Sentences on the jumps of a clock over a time, or without one on all jumps. */
export async function jumpTexts(
  archive: Archive,
  tracks: readonly Track[],
  timeMs?: number,
): Promise<string[]> {
  const isWanted = (startMs: number, endMs: number): boolean =>
    timeMs === undefined || (startMs <= timeMs && timeMs <= endMs);
  const texts = new Set<string>();
  for (const track of tracks.filter(({ unchecked }) => unchecked)) {
    const long = [...track.segments.entries()].filter(([, { start, end }]) =>
      end.timeMs - start.timeMs > SKEW_MS_MAX &&
      isWanted(start.timeMs, end.timeMs)
    );
    const reads = readAhead(
      long,
      ([index]) => jumpsIn(archive, track, index),
      ([, name]) => streamBytes(name),
    );
    const shard = shardText(track.shard);
    for await (const jumps of reads) {
      for (
        const jump of jumps.filter((one) => isWanted(one.startMs, one.endMs))
      ) {
        const times = windowText(jump);
        texts.add(
          `The clock of ${shard} jumped from ${times}. Use --offset instead of a time in between.`,
        );
      }
    }
  }
  return [...texts];
}
