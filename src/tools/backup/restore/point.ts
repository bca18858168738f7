/** Turns the time or offset that the user asked for into sources, or refuses it. */

import type { Archive } from "../archive/archive.ts";
import { gapReasons, holeText, orphanTexts } from "../archive/gaps.ts";
import {
  planAt,
  type ShardPoint,
  shardsAt,
  type Source,
  windowsOf,
} from "../archive/plan.ts";
import { readTimeline, type Timeline } from "../archive/timeline.ts";
import { Refusal } from "../errors.ts";
import { windowLines } from "../inspect.ts";
import { STANDALONE, timeText } from "../words.ts";

/** The point to restore. With neither a time nor an offset, it is the latest. */
export interface WantedPoint {
  readonly timeMs: number | undefined;
  readonly offset: number | undefined;
  /** The beginning of the ID of the shard that the offset belongs to. */
  readonly shard: string | undefined;
}

/** A point that can be restored. */
export interface ChosenPoint {
  readonly timeMs: number;
  readonly sources: readonly Source[];
  /** Every shard at that point, from which a consistent cut is sought. */
  readonly shards: readonly ShardPoint[];
  /** Remarks for the user, such as why later times cannot be restored. */
  readonly notes: readonly string[];
}

function refusal(timeline: Timeline, text: string): Refusal {
  return new Refusal([text, ...windowLines(timeline)].join("\n"));
}

function atTime(timeline: Timeline, timeMs: number): ChosenPoint {
  const sources = planAt(timeline.runs, timeMs);
  const shards = shardsAt(timeline.runs, timeMs);
  if (typeof sources !== "string") {
    return { timeMs, sources, shards, notes: [] };
  }
  throw refusal(timeline, `Cannot restore ${timeText(timeMs)}: ${sources}.`);
}

function latest(timeline: Timeline): ChosenPoint {
  const { runs } = timeline;
  const endMs = windowsOf(runs).at(-1)?.endMs;
  if (endMs === undefined) throw refusal(timeline, "Cannot restore.");
  const isDamaged = runs.some((track) =>
    track.end.timeMs > endMs &&
    (track.damage !== undefined || holeText(track).length > 0)
  );
  if (isDamaged || orphanTexts(timeline, endMs).length > 0) {
    throw refusal(
      timeline,
      "Cannot restore the latest data. Choose an earlier point with --time.",
    );
  }
  const notes = gapReasons(runs, { startMs: endMs + 1, endMs: Infinity });
  return { ...atTime(timeline, endMs), notes };
}

/** The shard is restored to the offset, and all others to the time of that. */
async function atOffset(
  archive: Archive,
  timeline: Timeline,
  { timeMs: hintMs, shard = STANDALONE }: WantedPoint,
  offset: number,
): Promise<ChosenPoint> {
  const own = timeline.runs.filter((track) => track.shard.startsWith(shard));
  if (new Set(own.map((track) => track.shard)).size !== 1) {
    throw new Refusal(
      own.length === 0 && shard !== STANDALONE
        ? `The archive has no shard ${shard}. See \`aikv-backup list\`.`
        : "Each shard has its own offsets. Name one with --shard, as `aikv-backup list` shows it.",
    );
  }
  const tracks = own.filter(({ snapshots, start, end }) =>
    snapshots[0]?.offset <= offset && offset <= end.offset &&
    (hintMs === undefined || (start.timeMs <= hintMs && hintMs <= end.timeMs))
  );
  if (tracks.length !== 1) {
    throw new Refusal(
      tracks.length === 0
        ? `Cannot restore offset ${offset}: no snapshot and log lead there. See \`aikv-backup list\`.`
        : `Offset ${offset} is in several logs. Add --time with any time of the one you mean.`,
    );
  }
  const [track] = tracks;
  const snapshot = track.snapshots.findLast((one) => one.offset <= offset)!;
  const name = track.segments.find(({ end }) => end.offset >= offset)!;
  const { marks, end } = await archive.readSegment(name);
  const markMs = marks.find((mark) => mark.offset >= offset)?.timeMs;
  const timeMs = Math.max(
    snapshot.timeMs,
    Math.min(markMs ?? Infinity, end.timeMs),
  );
  const others = timeline.runs.filter((one) => one.shard !== track.shard);
  const point = atTime({ ...timeline, runs: [...others, track] }, timeMs);
  const pin = <Kind extends ShardPoint>(one: Kind): Kind =>
    one.track === track && "timeMs" in one.until
      ? { ...one, snapshot, until: { offset } }
      : one;
  const sources = point.sources.map(pin);
  return { ...point, sources, shards: point.shards.map(pin) };
}

/** Rejects with `Refusal` if the archive cannot restore the point. */
export async function choosePoint(
  archive: Archive,
  wanted: WantedPoint,
): Promise<ChosenPoint> {
  await archive.expect();
  const timeline = await readTimeline(archive);
  const { timeMs, offset } = wanted;
  if (offset !== undefined) {
    return await atOffset(archive, timeline, wanted, offset);
  }
  return timeMs === undefined ? latest(timeline) : atTime(timeline, timeMs);
}
