/** Reads the log of a source from its snapshot up to its point, never into a transaction. */

import { concatenated } from "../../../base/byte_string.ts";
import { CommandSplitter } from "../../follow/mod.ts";
import type { Archive } from "../archive/archive.ts";
import type { Definitions, Point, SegmentName } from "../archive/objects.ts";
import type { Source } from "../archive/plan.ts";

/** The segments that hold the writes to replay. */
export function segmentsOf({ track, snapshot, until }: Source): SegmentName[] {
  return track.segments.filter(({ start, end }) =>
    end.offset > Math.max(start.offset, snapshot.offset) &&
    ("timeMs" in until
      ? start.timeMs < until.timeMs
      : start.offset < until.offset)
  );
}

/** The search definitions at a time, if they have changed since the snapshot. Only a cluster records them. */
export async function definitionsAt(
  archive: Archive,
  { track, snapshot }: Source,
  timeMs: number,
): Promise<Definitions["commands"] | undefined> {
  const names = track.segments.filter(({ hasChanges, start, end }) =>
    hasChanges && end.timeMs >= snapshot.timeMs && start.timeMs <= timeMs
  );
  for await (
    const { definitions = [] } of archive.readSegments(names.reverse())
  ) {
    const last = definitions.findLast((one) => one.timeMs <= timeMs);
    if (last === undefined) continue;
    return last.timeMs >= snapshot.timeMs ? last.commands : undefined;
  }
  return undefined;
}

/** The length of the complete commands and transactions at the start of `bytes`. */
function completeLength(bytes: Uint8Array<ArrayBuffer>): number {
  const splitter = new CommandSplitter();
  splitter.feed(bytes);
  let length = 0;
  let isInTransaction = false;
  for (let command; (command = splitter.next()) !== undefined;) {
    if (command.equals(0, "multi")) isInTransaction = true;
    if (command.equals(0, "exec")) isInTransaction = false;
    if (!isInTransaction) length = splitter.takenBytes;
  }
  return length;
}

/** Yields the stream in pieces that end between transactions. */
export async function* replay(
  archive: Archive,
  source: Source,
): AsyncGenerator<Uint8Array> {
  const { until } = source;
  const isWanted = ({ timeMs, offset }: Point): boolean =>
    "timeMs" in until ? timeMs <= until.timeMs : offset <= until.offset;
  let offset = source.snapshot.offset;
  // The bytes from `offset` on that have been read.
  let held: Uint8Array[] = [];
  const segments = archive.readSegments(segmentsOf(source));
  for await (const { stream, marks, start } of segments) {
    const first = Math.max(0, offset - start.offset);
    const mark = marks.findLast(isWanted);
    if (mark === undefined || mark.offset <= offset) {
      held.push(stream.subarray(first));
      continue;
    }
    yield* held;
    yield stream.subarray(first, mark.offset - start.offset);
    held = [stream.subarray(mark.offset - start.offset)];
    offset = mark.offset;
  }
  if ("timeMs" in until) return;
  // Marks are a millisecond apart, and an offset may be anywhere between two.
  const rest = concatenated(held).subarray(
    0,
    Math.max(0, until.offset - offset),
  );
  yield rest.subarray(0, completeLength(rest));
}
