/**
 * Chooses the segments to merge. Only neighbors are merged, so documents stay in the order of
 * indexing. A run of them is due when it is enough larger than its largest segment, which
 * bounds how often a document is rewritten.
 */

import type { PoolLimits } from "./pool.ts";

/**
 * Under `heavy` writes, merges are few (tiering). Under `light` ones, segments are (leveling).
 * When memory is `short`, any garbage is collected first, a segment at a time.
 */
export type Pressure = "heavy" | "light" | "short";

/** The growth that makes a run due under heavy writes, when it cannot get longer, and otherwise. */
const TIERED_GROWTH = 7;
const FULL_GROWTH = 3 / 2;
const LEVELED_GROWTH = 9 / 8;
/** In memory, copying a node of a graph costs far less than inserting it, and each graph costs every query a search. */
const GRAPH_GROWTH = 65 / 64;
const INPUTS_MAX = 32;
/** A checkpoint rewrites the whole live set of a segment that has lost a document. */
const DOCUMENTS_MAX = 1 << 21;
/** A segment is rewritten when more of it is garbage. */
export const GARBAGE_SHARE_MAX = 1 / 3;
/** Under light writes, a segment with more lenders is merged with all later ones, which have the borrowers. */
const LENDER_SHARE_MAX = 1 / 4;
/** Smaller segments count as this large, because each costs every query a lookup. */
const FLOOR_BYTES = 16 * 1024;

/** A sealed segment. The sizes are those of its live documents and lenders. */
export interface Candidate {
  readonly isMerging: boolean;
  readonly bytes: number;
  readonly documentCount: number;
  readonly lenderCount: number;
  /** The memory to build its largest vector field. */
  readonly vectorBytes: number;
  readonly garbageShare: number;
  readonly isMostlyGraphs: boolean;
  readonly lacksGraph: boolean;
}

/** The candidates from `start` to before `end`. */
export interface Run {
  readonly start: number;
  readonly end: number;
  readonly vectorBytes: number;
}

/** The runs that are due, which do not overlap. A segment with more than `garbageShareMax` is in one. */
export function* dueRuns(
  candidates: readonly Candidate[],
  limits: Pick<PoolLimits, "segmentBytes" | "vectorBytes" | "hasFiles">,
  pressure: Pressure,
  garbageShareMax: number = GARBAGE_SHARE_MAX,
): Generator<Run> {
  if (pressure === "short" && candidates.some((one) => one.garbageShare > 0)) {
    return yield* smallestWithGarbage(candidates);
  }
  for (let start = 0; start < candidates.length; start++) {
    const first = candidates[start];
    if (first.isMerging) continue;
    let { documentCount, vectorBytes } = first;
    let bytes = Math.max(first.bytes, FLOOR_BYTES);
    let largestBytes = bytes;
    const leveledGrowth = first.isMostlyGraphs && !limits.hasFiles
      ? GRAPH_GROWTH
      : LEVELED_GROWTH;
    let growth = pressure === "heavy" ? TIERED_GROWTH : leveledGrowth;
    let run = isDueAlone(first, pressure, garbageShareMax)
      ? { start, end: start + 1, vectorBytes }
      : undefined;
    for (let end = start + 1;; end++) {
      const next = candidates[end];
      const isFull = next !== undefined && (end - start === INPUTS_MAX ||
        bytes + next.bytes > limits.segmentBytes ||
        vectorBytes + next.vectorBytes > limits.vectorBytes ||
        documentCount + next.documentCount > DOCUMENTS_MAX);
      if (isFull) growth = Math.min(growth, FULL_GROWTH);
      // The borrowers may also be in the mutable segment, which the merge would not help.
      const returnedCount = Math.min(
        first.lenderCount,
        documentCount - first.documentCount,
      );
      const endsLoans = pressure === "light" && next === undefined &&
        returnedCount > first.documentCount * LENDER_SHARE_MAX;
      if (bytes >= largestBytes * growth || endsLoans) {
        run = { start, end, vectorBytes };
      }
      if (next === undefined || next.isMerging || isFull) break;
      bytes += Math.max(next.bytes, FLOOR_BYTES);
      largestBytes = Math.max(largestBytes, next.bytes);
      documentCount += next.documentCount;
      vectorBytes += next.vectorBytes;
    }
    if (run === undefined) continue;
    yield run;
    start = run.end - 1;
  }
}

/** The smallest segment with garbage, unless a merge is running. What it frees helps the next. */
function* smallestWithGarbage(
  candidates: readonly Candidate[],
): Generator<Run> {
  if (candidates.some((one) => one.isMerging)) return;
  const smallest = candidates.filter((one) => one.garbageShare > 0)
    .reduce((least, one) => one.bytes < least.bytes ? one : least);
  const start = candidates.indexOf(smallest);
  yield { start, end: start + 1, vectorBytes: smallest.vectorBytes };
}

function isDueAlone(
  candidate: Candidate,
  pressure: Pressure,
  garbageShareMax: number,
): boolean {
  return candidate.garbageShare > garbageShareMax ||
    pressure === "light" && candidate.lacksGraph;
}
