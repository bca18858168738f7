/** The reasons for the times between two windows. */

import { Damage } from "../errors.ts";
import { shardText, timeText } from "../words.ts";
import { snapshotName } from "./objects.ts";
import type { Window } from "./plan.ts";
import type { Timeline, Track } from "./timeline.ts";

/** The description of the segments that are missing before a track, if any are. */
export function holeText({ holeStart, start, shard }: Track): string[] {
  if (holeStart === undefined) return [];
  const times = `${timeText(holeStart.timeMs)} to ${timeText(start.timeMs)}`;
  return [
    `The archive is damaged: the log of ${
      shardText(shard)
    } from ${times} is missing.`,
  ];
}

/** The descriptions of the snapshots after a time whose log is missing. */
export function orphanTexts(
  { runs, snapshots }: Timeline,
  afterMs: number,
): string[] {
  const continued = new Set(runs.flatMap((run) => run.snapshots));
  return snapshots.filter((one) => one.timeMs > afterMs && !continued.has(one))
    .map((one) =>
      new Damage(snapshotName(one), "lacks the log that follows it").message
    );
}

/** Sentences on why the times of a gap cannot be restored, as far as the archive knows. */
export function gapReasons(
  tracks: readonly Track[],
  { startMs, endMs }: Window,
): string[] {
  return tracks.flatMap((track) => {
    const { shard, reason, damage, holeStart, snapshots, start, end } = track;
    const usableMs = snapshots[0]?.timeMs ?? end.timeMs + 1;
    const isInGap = usableMs >= startMs &&
      (holeStart ?? start).timeMs <= endMs + 1;
    const isDamaged = damage !== undefined && damage.timeMs <= endMs &&
      end.timeMs >= startMs;
    const cause = reason === undefined ? "" : `, because ${reason}`;
    const isNew = isInGap && holeStart === undefined &&
      track.segments[0].hasChanges;
    const newText = snapshots.length > 0
      ? `A new snapshot of ${shardText(shard)} was needed${cause}.`
      : `A new snapshot of ${
        shardText(shard)
      } was needed${cause}. It is unfinished or missing.`;
    return [
      ...isDamaged ? [damage.text] : [],
      ...isInGap ? holeText(track) : [],
      ...isNew ? [newText] : [],
    ];
  });
}
