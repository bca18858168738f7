/** Turns the time or offset that the user asked for into sources, or refuses it. */

import type { Archive } from "../archive/archive.ts";
import {
  covers,
  type Epoch,
  epochsOf,
  latestOf,
  SKEW_MS_MAX,
} from "../archive/epochs.ts";
import { gapReasons, holeText, orphanTexts } from "../archive/gaps.ts";
import { epochOf, type Moment } from "../archive/objects.ts";
import { isNamed, originLines, originsOf } from "../archive/origins.ts";
import {
  planAt,
  type ShardPoint,
  shardsAt,
  type Source,
} from "../archive/plan.ts";
import {
  partOf,
  readTimeline,
  type Timeline,
  type Track,
} from "../archive/timeline.ts";
import { disorderTexts, jumpTexts } from "../archive/unchecked_times.ts";
import { Refusal } from "../errors.ts";
import { windowLines } from "../inspect.ts";
import { STANDALONE, timeText } from "../words.ts";
import { logEnds } from "./log_ends.ts";

/** The point to restore. With neither a time nor an offset, it is the latest. */
export interface WantedPoint {
  readonly timeMs: number | undefined;
  readonly offset: number | undefined;
  /** The beginning of the ID of the shard that the offset belongs to. */
  readonly shard: string | undefined;
  /** The only epoch to look in. */
  readonly epoch: number | undefined;
  /** The only origin to look at, by an address or the ID of a shard. */
  readonly source: string | undefined;
}

/** A point that can be restored. */
export interface ChosenPoint {
  readonly timeMs: number;
  /** The moment whose ACL users belong to the point. */
  readonly moment: Moment;
  readonly sources: readonly Source[];
  /** Every shard at that point, from which a consistent cut is sought. */
  readonly shards: readonly ShardPoint[];
  /** Remarks for the user, such as why later times cannot be restored. */
  readonly notes: readonly string[];
}

function refusal(epochs: readonly Epoch[], ...texts: string[]): Refusal {
  return new Refusal([...texts, ...windowLines(epochs)].join("\n"));
}

/** The point at a time of one epoch. A refusal describes all `epochs`. */
function pointIn(
  epochs: readonly Epoch[],
  { epoch, runs }: Epoch,
  timeMs: number,
): ChosenPoint {
  const sources = planAt(runs, timeMs);
  const shards = shardsAt(runs, timeMs);
  if (typeof sources !== "string") {
    return { timeMs, moment: { epoch, timeMs }, sources, shards, notes: [] };
  }
  throw refusal(epochs, `Cannot restore ${timeText(timeMs)}: ${sources}.`);
}

async function atTime(
  archive: Archive,
  epochs: readonly Epoch[],
  timeMs: number,
): Promise<ChosenPoint> {
  const cannot = `Cannot restore ${timeText(timeMs)}`;
  const found = epochs.filter(({ windows }) =>
    windows.some((one) => covers(one, timeMs))
  );
  if (found.length > 1) {
    const choices = found.map(({ epoch }) => `--epoch ${epoch}`).join(" or ");
    throw refusal(
      epochs,
      `${cannot}: it is ambiguous, because a clock was set back. Add ${choices}.`,
    );
  }
  const epoch = found[0] ?? epochs.at(-1)!;
  const point = pointIn(epochs, epoch, timeMs);
  const tracks = epoch.runs.filter(({ snapshots, end }) =>
    snapshots[0]?.timeMs < timeMs && timeMs <= end.timeMs
  );
  if (new Set(tracks.map(({ shard }) => shard)).size < tracks.length) {
    throw refusal(
      epochs,
      `${cannot}: it is ambiguous, because a clock was set back. Use --offset.`,
    );
  }
  const jumps = await jumpTexts(archive, tracks, timeMs);
  if (jumps.length > 0) throw refusal(epochs, `${cannot}.`, ...jumps);
  return point;
}

/** Moves each shard from the last time that all have to the latest point by offsets. */
async function toLogEnds(
  archive: Archive,
  epochs: readonly Epoch[],
  point: ChosenPoint,
): Promise<ChosenPoint> {
  const { timeMs, shards, sources } = point;
  const ends = await logEnds(archive, shards, timeMs);
  // The owners of the slots were chosen for the common time.
  const isMigrating = shards.length > 1 &&
    [...ends].some(([{ slots }, endMs]) =>
      slots.findLast((one) => one.timeMs <= timeMs)?.importing ||
      slots.some((one) => one.timeMs > timeMs && one.timeMs <= endMs)
    );
  if (isMigrating) {
    if (Math.max(...ends.values()) <= timeMs + 2 * SKEW_MS_MAX) return point;
    throw refusal(
      epochs,
      "Cannot restore the latest data: slots migrated while a clock was wrong. Choose a point with --time.",
    );
  }
  const move = <Kind extends ShardPoint>(one: Kind): Kind =>
    "timeMs" in one.until
      ? { ...one, until: { timeMs: ends.get(one.track)! } }
      : one;
  return { ...point, sources: sources.map(move), shards: shards.map(move) };
}

async function latest(
  archive: Archive,
  epochs: readonly Epoch[],
  all: readonly Track[],
  nowMs: number,
): Promise<ChosenPoint> {
  const epoch = latestOf(epochs);
  if (epoch === undefined) throw refusal(epochs, "Cannot restore.");
  const disorder = disorderTexts(epoch, nowMs);
  if (disorder.length > 0) {
    throw refusal(
      epochs,
      "Cannot tell which backup is the latest. Choose one with --time or --offset.",
      ...disorder,
    );
  }
  const { endMs } = epoch.windows.at(-1)!;
  const notes: string[] = [];
  for (const later of epochs.slice(epochs.indexOf(epoch))) {
    const afterMs = later === epoch ? endMs : -1;
    const isDamaged = later.runs.some((track) =>
      (track.damage?.timeMs ?? track.holeStart?.timeMs ?? -Infinity) >=
        afterMs ||
      (track.end.timeMs > afterMs &&
        (track.damage !== undefined || holeText(track).length > 0))
    );
    if (isDamaged || orphanTexts(later, afterMs).length > 0) {
      throw refusal(
        epochs,
        "Cannot restore the latest data. Choose an earlier point with --time.",
      );
    }
    notes.push(
      ...gapReasons(later.runs, { startMs: afterMs + 1, endMs: Infinity }),
    );
  }
  const point = await toLogEnds(archive, epochs, pointIn(epochs, epoch, endMs));
  // Unless a later backup has begun, the last users are this one's.
  const isLast = all.every(({ chain, start }) =>
    epochOf(chain) !== epoch.epoch || start.timeMs <= endMs
  );
  const moment = { ...point.moment, timeMs: isLast ? Infinity : endMs };
  return { ...point, moment, notes };
}

/** The shard is restored to the offset, and all others to the time of that. */
async function atOffset(
  archive: Archive,
  epochs: readonly Epoch[],
  { timeMs: hintMs, shard = STANDALONE }: WantedPoint,
  offset: number,
): Promise<ChosenPoint> {
  const own = epochs.flatMap(({ runs }) => runs).filter((track) =>
    track.shard.startsWith(shard)
  );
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
        : `Offset ${offset} is in several logs. Add --time with any time of the one you mean, or its --epoch.`,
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
  const epoch = epochs.find(({ runs }) => runs.includes(track))!;
  const others = epoch.runs.filter((one) => one.shard !== track.shard);
  const point = pointIn(epochs, { ...epoch, runs: [...others, track] }, timeMs);
  const pin = <Kind extends ShardPoint>(one: Kind): Kind =>
    one.track === track && "timeMs" in one.until
      ? { ...one, snapshot, until: { offset } }
      : one;
  const sources = point.sources.map(pin);
  return { ...point, sources, shards: point.shards.map(pin) };
}

/** The part of a timeline that has the origin which `--source` names. */
async function ofSource(
  archive: Archive,
  timeline: Timeline,
  source: string,
): Promise<Timeline> {
  const origins = await originsOf(archive, timeline.runs);
  const named = origins.filter((one) => isNamed(one, source));
  if (named.length !== 1) {
    const problem = named.length === 0
      ? `The archive has no backup of ${source}.`
      : `Several sources had the address ${source}. For a cluster, give --source the ID of a shard.`;
    throw new Refusal([problem, ...originLines(origins)].join("\n"));
  }
  const chains = new Set(named[0].tracks.map(({ chain }) => chain));
  return partOf(timeline, ({ chain }) => chains.has(chain));
}

/** Resolves to the point, and the tracks among which it was sought. Rejects with `Refusal` if the archive cannot restore it. */
export async function choosePoint(
  archive: Archive,
  wanted: WantedPoint,
  nowMs: number,
): Promise<ChosenPoint & { readonly tracks: readonly Track[] }> {
  await archive.expect();
  const whole = await readTimeline(archive);
  const timeline = wanted.source === undefined
    ? whole
    : await ofSource(archive, whole, wanted.source);
  const all = epochsOf(timeline);
  if (all.length === 0) throw refusal(all, "Cannot restore.");
  const { timeMs, offset, epoch } = wanted;
  const epochs = all.filter((one) =>
    epoch === undefined || one.epoch === epoch
  );
  if (epochs.length === 0) {
    throw refusal(all, `The archive has no epoch ${epoch}.`);
  }
  const point = offset !== undefined
    ? await atOffset(archive, epochs, wanted, offset)
    : timeMs === undefined
    ? await latest(archive, epochs, whole.runs, nowMs)
    : await atTime(archive, epochs, timeMs);
  return { ...point, tracks: timeline.runs };
}
