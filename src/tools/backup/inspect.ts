/** The commands `list` and `verify`, which only read an archive. */

import { count, duration, megabytes } from "../common/words.ts";
import type { Archive } from "./archive/archive.ts";
import {
  type Epoch,
  epochsOf,
  latestOf,
  overlapsOf,
  SKEW_MS_MAX,
} from "./archive/epochs.ts";
import { gapReasons, holeText, orphanTexts } from "./archive/gaps.ts";
import {
  CHUNK_BYTES,
  epochOf,
  isIdle,
  shardOf,
  type SnapshotName,
  streamBytes,
} from "./archive/objects.ts";
import { isMixed, originLines, originsOf } from "./archive/origins.ts";
import type { Window } from "./archive/plan.ts";
import { readAhead } from "./archive/read_ahead.ts";
import { readTimeline } from "./archive/timeline.ts";
import { disorderTexts, jumpTexts } from "./archive/unchecked_times.ts";
import { userVersions } from "./archive/users.ts";
import { asDamage, Damage, Refusal } from "./errors.ts";
import { type BackupParts, checkInterrupt } from "./parts.ts";
import { barText, shardText, timeText, windowText } from "./words.ts";

const NOTHING =
  "Nothing can be restored: no snapshot of every shard is complete.";

/** The times between the windows, and those after the last one that only some logs reach. */
function gapsOf({ runs, windows }: Epoch) {
  return windows.map(({ endMs }, index) => {
    const next = windows[index + 1];
    const gap = { startMs: endMs + 1, endMs: (next?.startMs ?? Infinity) - 1 };
    return { ...gap, reasons: gapReasons(runs, gap) };
  });
}

function epochLines(timeline: Epoch): string[] {
  const { windows } = timeline;
  if (windows.length === 0) {
    const all = { startMs: 0, endMs: Infinity };
    return [
      NOTHING,
      ...gapReasons(timeline.runs, all),
      ...orphanTexts(timeline, -1),
    ];
  }
  const gaps = gapsOf(timeline);
  return windows.flatMap((window, index) => [
    `Restorable: ${windowText(window)}`,
    ...index + 1 < windows.length
      ? [`Gap:        ${windowText(gaps[index])}`]
      : [],
    ...gaps[index].reasons.map((reason) => `            ${reason}`),
  ]).concat(orphanTexts(timeline, windows.at(-1)!.endMs));
}

/** Lines on the times that can be restored, and on the gaps between them. */
export function windowLines(epochs: readonly Epoch[]): string[] {
  if (epochs.length === 0) return [NOTHING];
  if (epochs.length === 1) return epochLines(epochs[0]);
  return [
    ...epochs.flatMap((one, index) => {
      const reason = index > 0 && one.runs[0]?.reason;
      return [
        `Epoch:      ${one.epoch}${reason ? `, because ${reason}` : ""}`,
        ...epochLines(one),
      ];
    }),
    ...overlapsOf(epochs).map((overlap) =>
      `Ambiguous:  ${windowText(overlap)} needs --epoch`
    ),
  ];
}

async function describe(archive: Archive, snapshot: SnapshotName) {
  const { chain, timeMs, offset } = snapshot;
  const place = {
    shard: shardOf(chain),
    epoch: epochOf(chain),
    time: timeText(timeMs),
    offset,
  };
  const header = await archive.readSnapshot(snapshot).catch(asDamage);
  if (header instanceof Damage) return { ...place, damage: header.message };
  const { engine, source, files } = header;
  const bytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  return { ...place, engine, source, bytes };
}

/** Prints the snapshots, the logs and the times that can be restored. */
export async function list(
  { screen, platform: { clock } }: BackupParts,
  archive: Archive,
  isJson: boolean,
): Promise<void> {
  const timeline = await readTimeline(archive);
  const epochs = epochsOf(timeline);
  const warnings = epochs.flatMap((one) => disorderTexts(one, clock.nowMs()));
  const origins = await originsOf(archive, timeline.runs);
  if (isMixed(origins, timeline.runs)) {
    warnings.push(
      "The archive has backups of several servers or clusters, so a restore may need --source.",
      ...originLines(origins),
    );
  }
  const snapshots = await Array.fromAsync(
    readAhead(timeline.snapshots, (one) => describe(archive, one)),
  );
  const logs = timeline.runs.map(({ chain, shard, start, end }) => ({
    shard,
    epoch: epochOf(chain),
    from: timeText(start.timeMs),
    to: timeText(end.timeMs),
    fromOffset: start.offset,
    toOffset: end.offset,
  }));
  const last = latestOf(epochs)?.windows.at(-1);
  const ageSeconds = last && Math.max(0, clock.nowMs() - last.endMs) / 1000;
  if (isJson) {
    const times = ({ startMs, endMs }: Window) => (
      { from: timeText(startMs), to: timeText(endMs) }
    );
    const gaps = epochs.flatMap((one) =>
      gapsOf(one).slice(0, -1)
        .map((gap) => ({
          ...times(gap),
          epoch: one.epoch,
          reasons: gap.reasons,
        }))
    );
    const windows = epochs.flatMap(({ epoch, windows }) =>
      windows.map((window) => ({ ...times(window), epoch }))
    );
    const all = { windows, gaps, snapshots, logs, warnings };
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
  for (const line of [...windowLines(epochs), ...warnings]) screen.line(line);
  if (ageSeconds === undefined) return;
  const aheadMs = last!.endMs - clock.nowMs();
  const age = aheadMs > SKEW_MS_MAX
    ? `${duration(aheadMs / 1000)} ahead of this machine's clock`
    : `${duration(ageSeconds)} ago`;
  screen.line(`The latest restorable time is ${age}.`);
}

/** Downloads and checks every object that a restore could need. Rejects with `Refusal`. */
export async function verify(
  parts: BackupParts,
  archive: Archive,
): Promise<void> {
  const { screen } = parts;
  const timeline = await readTimeline(archive);
  const epochs = epochsOf(timeline);
  const latest = latestOf(epochs);
  const nowMs = parts.platform.clock.nowMs();
  const problems = new Set([
    ...latest === undefined
      ? []
      : disorderTexts(latest, nowMs).map((text) =>
        `${text} Take a new backup.`
      ),
    ...timeline.runs.flatMap(holeText),
    ...orphanTexts(timeline, -1),
  ]);
  /** Yields what is valid, and notes the damage of the rest. */
  async function* readValid<Item, Result>(
    items: readonly Item[],
    read: (item: Item) => Promise<Result>,
    bytesOf?: (item: Item) => number,
  ): AsyncGenerator<Result> {
    const reads = readAhead(items, (one) => read(one).catch(asDamage), bytesOf);
    for await (const result of reads) {
      checkInterrupt(parts);
      if (result instanceof Damage) problems.add(result.message);
      else yield result;
    }
  }
  const hashes = new Set<string>();
  const headers = readValid(
    timeline.snapshots,
    (one) => archive.readSnapshot(one),
  );
  for await (const { files } of headers) {
    for (const hash of files.flatMap(({ chunks }) => chunks)) hashes.add(hash);
  }
  const versions = await userVersions(archive);
  await Array.fromAsync(readValid(versions, (one) => archive.readUsers(one)));
  const segments = timeline.runs.flatMap((run) => run.segments)
    .filter((segment) => !isIdle(segment));
  let doneCount = 0;
  const contents = [
    readValid([...hashes], (one) => archive.readChunk(one), () => CHUNK_BYTES),
    readValid(segments, (one) => archive.readSegment(one), streamBytes),
  ];
  for (const reads of contents) {
    for await (const _ of reads) {
      const share = doneCount++ / (hashes.size + segments.length);
      screen.status("verify", `Verifying: ${barText(share)}`);
    }
  }
  for (const problem of problems) screen.line(problem);
  if (problems.size > 0) {
    throw new Refusal(`Found ${count(problems.size, "problem")}.`);
  }
  if (latest === undefined) throw new Refusal(NOTHING);
  const lines = [
    ...windowLines(epochs),
    ...epochs.flatMap((one) => disorderTexts(one, nowMs)),
    ...await jumpTexts(archive, timeline.runs),
  ];
  for (const line of lines) screen.line(line);
  const amounts = [
    count(timeline.snapshots.length, "snapshot"),
    count(segments.length, "log segment"),
  ];
  screen.line(`The archive is valid: ${amounts.join(" and ")}.`);
}
