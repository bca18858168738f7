/**
 * The contents of an archive, as far as the names of its objects tell them. There is no
 * index that a crash could leave behind: an object exists completely or not at all.
 */

import {
  epochOf,
  parseSegmentName,
  parseSnapshotName,
  type Point,
  type SegmentName,
  shardOf,
  type SnapshotName,
} from "./objects.ts";

/** Segments of which each begins where the one before it ends. */
export interface Run {
  readonly chain: string;
  readonly shard: string;
  readonly segments: readonly SegmentName[];
  readonly start: Point;
  readonly end: Point;
  /** The snapshots that the run continues, oldest first. */
  readonly snapshots: readonly SnapshotName[];
  /** The end of the chain's run before it, if segments are missing in between. */
  readonly holeStart: Point | undefined;
}

/** The objects of all chains. */
export interface Catalog {
  /** In the order of their epochs and starts. An undamaged chain is one run. */
  readonly runs: readonly Run[];
  /** All of them, also those that are superseded or without a log. */
  readonly segments: readonly SegmentName[];
  readonly snapshots: readonly SnapshotName[];
}

function keyOf({ offset, timeMs }: Point): string {
  return `${offset} ${timeMs}`;
}

function byPoint(a: Point, b: Point): number {
  return a.timeMs - b.timeMs || a.offset - b.offset;
}

function byEpoch(a: { chain: string }, b: { chain: string }): number {
  return epochOf(a.chain) - epochOf(b.chain);
}

/**
 * Links the segments of a chain backwards from the latest. Segments may overlap: an upload
 * of a killed process can arrive after its successor has started from an earlier point.
 */
function link(segments: readonly SegmentName[]): SegmentName[][] {
  const byEnd = new Map(segments.map((one) => [keyOf(one.end), one]));
  const runs: SegmentName[][] = [];
  for (const last of [...segments].sort((a, b) => byPoint(b.end, a.end))) {
    if (runs.length > 0 && byPoint(last.end, runs[0][0].start) > 0) continue;
    const run: SegmentName[] = [];
    let segment: SegmentName | undefined = last;
    for (; segment !== undefined; segment = byEnd.get(keyOf(segment.start))) {
      run.push(segment);
    }
    runs.unshift(run.reverse());
  }
  return runs;
}

/** Makes sense of a listing of `chains/`. */
export function catalogOf(objects: readonly string[]): Catalog {
  const segments = objects.flatMap((name) => parseSegmentName(name) ?? []);
  const snapshots = objects.flatMap((name) => parseSnapshotName(name) ?? [])
    .sort((a, b) => byEpoch(a, b) || byPoint(a, b));
  const snapshotsByChain = Map.groupBy(snapshots, ({ chain }) => chain);
  const segmentsByChain = Map.groupBy(segments, ({ chain }) => chain);
  const runs = [...segmentsByChain].flatMap(([chain, own]) =>
    link(own).map((linked, index, all): Run => {
      const { start } = linked[0];
      const { end } = linked.at(-1)!;
      return {
        chain,
        shard: shardOf(chain),
        segments: linked,
        start,
        end,
        snapshots: (snapshotsByChain.get(chain) ?? []).filter((snapshot) =>
          start.offset <= snapshot.offset && snapshot.offset <= end.offset &&
          start.timeMs <= snapshot.timeMs && snapshot.timeMs <= end.timeMs
        ),
        holeStart: all[index - 1]?.at(-1)?.end,
      };
    })
  );
  runs.sort((a, b) => byEpoch(a, b) || a.start.timeMs - b.start.timeMs);
  return { runs, segments, snapshots };
}
