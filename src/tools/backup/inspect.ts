/** The commands `list` and `verify`, which only read an archive. */

import { count, duration, megabytes } from "../common/words.ts";
import type { Archive } from "./archive/archive.ts";
import { gapReasons, holeText, orphanTexts } from "./archive/gaps.ts";
import {
  CHUNK_BYTES,
  isIdle,
  shardOf,
  type SnapshotName,
  streamBytes,
} from "./archive/objects.ts";
import { type Window, windowsOf } from "./archive/plan.ts";
import { readAhead } from "./archive/read_ahead.ts";
import { readTimeline, type Timeline } from "./archive/timeline.ts";
import { userTimes } from "./archive/users.ts";
import { asDamage, Damage, Refusal } from "./errors.ts";
import { type BackupParts, checkInterrupt } from "./parts.ts";
import { barText, shardText, timeText } from "./words.ts";

const NOTHING =
  "Nothing can be restored: no snapshot of every shard is complete.";

function windowText({ startMs, endMs }: Window): string {
  return `${timeText(startMs)} to ${timeText(endMs)}`;
}

/** The times between the windows, and those after the last one that only some logs reach. */
function gapsOf({ runs }: Timeline, windows: readonly Window[]) {
  return windows.map(({ endMs }, index) => {
    const next = windows[index + 1];
    const gap = { startMs: endMs + 1, endMs: (next?.startMs ?? Infinity) - 1 };
    return { ...gap, reasons: gapReasons(runs, gap) };
  });
}

/** Lines on the times that can be restored, and on the gaps between them. */
export function windowLines(timeline: Timeline): string[] {
  const windows = windowsOf(timeline.runs);
  if (windows.length === 0) {
    const all = { startMs: 0, endMs: Infinity };
    return [
      NOTHING,
      ...gapReasons(timeline.runs, all),
      ...orphanTexts(timeline, -1),
    ];
  }
  const gaps = gapsOf(timeline, windows);
  return windows.flatMap((window, index) => [
    `Restorable: ${windowText(window)}`,
    ...index + 1 < windows.length
      ? [`Gap:        ${windowText(gaps[index])}`]
      : [],
    ...gaps[index].reasons.map((reason) => `            ${reason}`),
  ]).concat(orphanTexts(timeline, windows.at(-1)!.endMs));
}

async function describe(archive: Archive, snapshot: SnapshotName) {
  const { chain, timeMs, offset } = snapshot;
  const place = { shard: shardOf(chain), time: timeText(timeMs), offset };
  try {
    const { engine, source, files } = await archive.readSnapshot(snapshot);
    const bytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    return { ...place, engine, source, bytes };
  } catch (error) {
    if (!(error instanceof Damage)) throw error;
    return { ...place, damage: error.message };
  }
}

/** Prints the snapshots, the logs and the times that can be restored. */
export async function list(
  { screen, platform: { clock } }: BackupParts,
  archive: Archive,
  isJson: boolean,
): Promise<void> {
  const timeline = await readTimeline(archive);
  const windows = windowsOf(timeline.runs);
  const snapshots = [];
  const reads = readAhead(
    timeline.snapshots,
    () => 0,
    (one) => describe(archive, one),
  );
  for await (const one of reads) snapshots.push(one);
  const logs = timeline.runs.map(({ shard, start, end }) => ({
    shard,
    from: timeText(start.timeMs),
    to: timeText(end.timeMs),
    fromOffset: start.offset,
    toOffset: end.offset,
  }));
  const last = windows.at(-1);
  const ageSeconds = last && Math.max(0, clock.nowMs() - last.endMs) / 1000;
  if (isJson) {
    const times = ({ startMs, endMs }: Window) => (
      { from: timeText(startMs), to: timeText(endMs) }
    );
    const gaps = gapsOf(timeline, windows).slice(0, -1)
      .map((gap) => ({ ...times(gap), reasons: gap.reasons }));
    const all = { windows: windows.map(times), gaps, snapshots, logs };
    return screen.line(JSON.stringify({ ageSeconds, ...all }, null, 2));
  }
  for (const one of snapshots) {
    const facts = "damage" in one
      ? one.damage
      : `${megabytes(one.bytes)}, ${one.engine} engine, from ${one.source}`;
    const shard = shardText(one.shard);
    screen.line(
      `Snapshot:   ${one.time} of ${shard} at offset ${one.offset}: ${facts}`,
    );
  }
  for (const { shard, from, to, fromOffset, toOffset } of logs) {
    const offsets = `offsets ${fromOffset} to ${toOffset}`;
    screen.line(
      `Log:        ${from} to ${to} of ${shardText(shard)}, ${offsets}`,
    );
  }
  for (const line of windowLines(timeline)) screen.line(line);
  if (ageSeconds === undefined) return;
  screen.line(`The latest restorable time is ${duration(ageSeconds)} ago.`);
}

/** Downloads and checks every object that a restore could need. Rejects with `Refusal`. */
export async function verify(
  parts: BackupParts,
  archive: Archive,
): Promise<void> {
  const { screen } = parts;
  const timeline = await readTimeline(archive);
  const problems = new Set([
    ...timeline.runs.flatMap(holeText),
    ...orphanTexts(timeline, -1),
  ]);
  const check = async <Item, Result>(
    items: readonly Item[],
    bytesOf: (item: Item) => number,
    read: (item: Item) => Promise<Result>,
    onValid: (result: Result) => void,
  ): Promise<void> => {
    const reads = readAhead(items, bytesOf, (one) => read(one).catch(asDamage));
    for await (const result of reads) {
      checkInterrupt(parts);
      if (result instanceof Damage) problems.add(result.message);
      else onValid(result);
    }
  };
  const hashes = new Set<string>();
  await check(
    timeline.snapshots,
    () => 0,
    (one) => archive.readSnapshot(one),
    ({ files }) => {
      for (const hash of files.flatMap(({ chunks }) => chunks)) {
        hashes.add(hash);
      }
    },
  );
  await check(
    await userTimes(archive),
    () => 0,
    (timeMs) => archive.readUsers(timeMs),
    () => {},
  );
  const segments = timeline.runs.flatMap((run) => run.segments)
    .filter((segment) => !isIdle(segment));
  let doneCount = 0;
  const advance = (): void => {
    const share = doneCount++ / (hashes.size + segments.length);
    screen.status("verify", `Verifying: ${barText(share)}`);
  };
  await check(
    [...hashes],
    () => CHUNK_BYTES,
    (hash) => archive.readChunk(hash),
    advance,
  );
  await check(
    segments,
    streamBytes,
    (one) => archive.readSegment(one),
    advance,
  );
  for (const problem of problems) screen.line(problem);
  if (problems.size > 0) {
    throw new Refusal(`Found ${count(problems.size, "problem")}.`);
  }
  if (windowsOf(timeline.runs).length === 0) throw new Refusal(NOTHING);
  for (const line of windowLines(timeline)) screen.line(line);
  const amounts = [
    count(timeline.snapshots.length, "snapshot"),
    count(segments.length, "log segment"),
  ];
  screen.line(`The archive is valid: ${amounts.join(" and ")}.`);
}
