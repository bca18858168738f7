/** The catalog with the slots of each shard over time, which are in the segments' headers. */

import { asDamage, Damage } from "../errors.ts";
import type { Archive } from "./archive.ts";
import { type Catalog, catalogOf, type Run } from "./catalog.ts";
import {
  CHAINS,
  isIdle,
  type SegmentHeader,
  type SegmentName,
  type Slots,
  streamBytes,
} from "./objects.ts";
import { readAhead } from "./read_ahead.ts";

/**
 * A running backup can replace an idle segment before it is downloaded, or add a snapshot
 * after its log was listed.
 */
const ATTEMPTS_MAX = 3;

/** A run with the slots of its shard. */
export interface Track extends Run {
  /** In the order of their times. The first one applies from the run's start. */
  readonly slots: readonly Slots[];
  /** Why the chain before this one ended. */
  readonly reason: string | undefined;
  /** What its first segment says of the source. */
  readonly first?: Pick<SegmentHeader, "id" | "cluster">;
  /** If its clock was not checked, the replication ID and the program's time at its start. */
  readonly unchecked?: { readonly id: string; readonly programMs: number };
  /** Why the slots are unknown from a time on, if they are. */
  readonly damage:
    | { readonly timeMs: number; readonly text: string }
    | undefined;
}

/** Everything that is needed to choose what to restore. */
export interface Timeline extends Catalog {
  readonly runs: readonly Track[];
}

/** The part of a timeline that belongs to some chains. */
export function partOf(
  { runs, segments, snapshots }: Timeline,
  isOwn: (item: { chain: string }) => boolean,
): Timeline {
  return {
    runs: runs.filter(isOwn),
    segments: segments.filter(isOwn),
    snapshots: snapshots.filter(isOwn),
  };
}

/** Whether two records of slots differ only in their points. */
export function haveSameSlots(a: Slots, b: Slots): boolean {
  return a.owned === b.owned && a.importing === b.importing &&
    a.unassigned === b.unassigned;
}

/** The part of a segment that the timeline needs. */
type Changes = Pick<Track, "slots" | "reason" | "first" | "unchecked"> | Damage;

function readChanges(archive: Archive, name: SegmentName): Promise<Changes> {
  return archive.readSegment(name)
    .then(({ slots, reason, id, cluster, shiftMs, sightings, start }) => {
      const programMs = sightings?.[0]?.reachedMs ?? start.timeMs;
      const unchecked = shiftMs === undefined ? { id, programMs } : undefined;
      return { slots, reason, first: { id, cluster }, unchecked };
    }, asDamage);
}

/** Reads the segments that are needed unless some are damaged. */
async function readAllChanges(
  archive: Archive,
  { runs }: Catalog,
): Promise<Map<SegmentName, Changes>> {
  const names = runs.flatMap(({ segments }) =>
    segments.filter(({ hasChanges }, index) => index === 0 || hasChanges)
  );
  const reads = readAhead(
    names,
    (one) => readChanges(archive, one),
    streamBytes,
  );
  const all = await Array.fromAsync(reads);
  return new Map(names.map((name, index) => [name, all[index]]));
}

/** The parts of a run between its unreadable headers; the second value says whether to try again. */
async function tracksOf(
  archive: Archive,
  run: Run,
  known: ReadonlyMap<SegmentName, Changes>,
): Promise<[tracks: Track[], isStale: boolean]> {
  const tracks: Track[] = [];
  let isStale = false;
  let first = 0;
  let slots: Slots[] = [];
  let reason: string | undefined;
  let opening: Pick<Track, "first" | "unchecked"> = {};
  const close = (last: number, damage: Track["damage"]): void => {
    const segments = run.segments.slice(first, last + 1);
    const { start } = segments[0];
    const { end } = segments.at(-1)!;
    const snapshots = run.snapshots.filter(({ offset, timeMs }) =>
      offset >= start.offset && timeMs >= start.timeMs && timeMs <= end.timeMs
    );
    const holeStart = first === 0 ? run.holeStart : undefined;
    const part = { segments, start, end, snapshots, holeStart };
    tracks.push({ ...run, ...part, ...opening, slots, reason, damage });
    [first, slots, reason] = [last + 1, [], undefined];
  };
  for (const [index, name] of run.segments.entries()) {
    if (index > first && !name.hasChanges) continue;
    const changes = known.get(name) ?? await readChanges(archive, name);
    if (changes instanceof Damage) {
      isStale ||= isIdle(name);
      close(index, { timeMs: name.start.timeMs, text: changes.message });
    } else {
      if (index === first) {
        opening = { first: changes.first, unchecked: changes.unchecked };
      }
      reason ??= changes.reason;
      slots.push(...changes.slots.slice(index === first ? 0 : 1));
    }
  }
  if (first < run.segments.length) close(run.segments.length - 1, undefined);
  return [tracks, isStale];
}

/** Lists an archive, and reads the segments in which slots change. */
export async function readTimeline(archive: Archive): Promise<Timeline> {
  for (let attempt = 1;; attempt++) {
    const catalog = catalogOf(await archive.storage.list(CHAINS));
    const runs: Track[] = [];
    const continued = catalog.runs.flatMap((run) => run.snapshots);
    let isAnyStale = continued.length < catalog.snapshots.length;
    const known = await readAllChanges(archive, catalog);
    for (const run of catalog.runs) {
      const [tracks, isStale] = await tracksOf(archive, run, known);
      runs.push(...tracks);
      isAnyStale ||= isStale;
    }
    if (!isAnyStale || attempt === ATTEMPTS_MAX) return { ...catalog, runs };
  }
}
