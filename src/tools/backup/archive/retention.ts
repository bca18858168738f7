/**
 * Deletes the objects that are not needed to restore any time of the retention period.
 * The period ends at the latest time that can be restored, so an archive that is no
 * longer written to never empties itself.
 *
 * Snapshots go first, then the log from its old end, and last the chunks that no snapshot
 * names. A pass that is killed therefore leaves only garbage, which the next one removes.
 */

import { strict as assert } from "node:assert";
import { Damage } from "../errors.ts";
import type { Lock } from "../storage/storage.ts";
import type { Archive } from "./archive.ts";
import { type Epoch, epochsOf, latestOf } from "./epochs.ts";
import {
  byMoment,
  chunkName,
  CHUNKS,
  epochOf,
  type Moment,
  segmentName,
  shardOf,
  type SnapshotName,
  snapshotName,
  usersName,
} from "./objects.ts";
import { periodStart } from "./period.ts";
import { shardsAt } from "./plan.ts";
import { readAhead } from "./read_ahead.ts";
import { readTimeline, type Timeline } from "./timeline.ts";
import { disorderTexts } from "./unchecked_times.ts";
import { userVersions } from "./users.ts";

/** The lock is confirmed after so many deletions. */
const BATCH = 256;
const CHUNK = /^chunks\/[0-9a-f]{64}$/;

/** The objects of chains to delete, in order, and the snapshots that stay. */
function expiredOf(
  { runs, segments, snapshots }: Timeline,
  cutoffMs: number,
): { names: string[]; kept: SnapshotName[] } {
  // The oldest snapshot of each chain that the period needs.
  const bases = new Map<string, SnapshotName>();
  const liveChains = new Set<string>();
  for (const run of runs.filter(({ end }) => end.timeMs >= cutoffMs)) {
    const base = run.snapshots.findLast(({ timeMs }) => timeMs <= cutoffMs);
    if (base !== undefined) bases.set(run.chain, base);
    liveChains.add(run.chain);
  }
  const isKept = ({ chain, timeMs }: SnapshotName): boolean =>
    timeMs >= cutoffMs ||
    (liveChains.has(chain) && timeMs >= (bases.get(chain)?.timeMs ?? 0));
  const oldSegments = segments.filter(({ chain, end }) => {
    const base = bases.get(chain);
    if (base === undefined) return !liveChains.has(chain);
    return end.offset <= base.offset && end.timeMs < base.timeMs;
  }).sort((a, b) => a.end.timeMs - b.end.timeMs || a.end.offset - b.end.offset);
  return {
    names: [
      ...snapshots.filter((one) => !isKept(one)).map(snapshotName),
      ...oldSegments.map(segmentName),
    ],
    kept: snapshots.filter(isKept),
  };
}

/** The time before which an epoch has expired. One whose order is in doubt expires only as a whole. */
function cutoffOf(epoch: Epoch, start: Moment, nowMs: number): number {
  if (epoch.epoch < start.epoch) return Infinity;
  const isCut = epoch.epoch === start.epoch &&
    disorderTexts(epoch, nowMs).length === 0;
  return isCut ? start.timeMs : -Infinity;
}

/** The chunks that no kept snapshot names. The oldest of each shard replaces those that go, so it must be whole. */
async function unusedChunks(
  archive: Archive,
  kept: readonly SnapshotName[],
): Promise<string[]> {
  const stored = new Set(await archive.storage.list(CHUNKS));
  const needed = new Set<string>();
  const shards = new Set<string>();
  const headers = readAhead(
    kept,
    async (one) => ({ ...one, ...await archive.readSnapshot(one) }),
  );
  for await (const { chain, files } of headers) {
    const isOldest = !shards.has(shardOf(chain));
    shards.add(shardOf(chain));
    for (const name of files.flatMap(({ chunks }) => chunks).map(chunkName)) {
      if (isOldest && !stored.has(name)) throw new Damage(name, "is missing");
      needed.add(name);
    }
  }
  return [...stored].filter((name) => CHUNK.test(name) && !needed.has(name));
}

function assertLatestStays(
  { runs, windows }: Epoch,
  expired: ReadonlySet<string>,
): void {
  for (const { track, snapshot } of shardsAt(runs, windows.at(-1)!.endMs)) {
    const log = track.segments.filter(({ end }) =>
      end.offset > snapshot.offset
    );
    const needed = [snapshotName(snapshot), ...log.map(segmentName)];
    assert(
      !needed.some((name) => expired.has(name)),
      "retention keeps the latest backup",
    );
  }
}

/**
 * Runs one pass, during which no snapshot may be uploaded. Resolves to the number of
 * deleted objects. Rejects with `Damage`, before it deletes any, if a snapshot that
 * stays is unreadable.
 */
export async function prune(
  archive: Archive,
  lock: Lock,
  keepMs: number,
  nowMs: number,
  onProgress: (done: number, total: number) => void,
): Promise<number> {
  const epochs = epochsOf(await readTimeline(archive));
  const start = periodStart(epochs, keepMs, nowMs);
  if (start === undefined) return 0;
  const expiries = epochs.map((one) =>
    expiredOf(one, cutoffOf(one, start, nowMs))
  );
  const kept = expiries.flatMap((one) => one.kept);
  const oldest = { epoch: epochOf(kept[0].chain), timeMs: kept[0].timeMs };
  const oldUsers = (await userVersions(archive)).filter((one) =>
    byMoment(one, oldest) <= 0
  );
  const names = [
    ...expiries.flatMap((one) => one.names),
    ...await unusedChunks(archive, kept),
    ...oldUsers.slice(0, -1).map(usersName),
  ];
  assertLatestStays(latestOf(epochs)!, new Set(names));
  for (const [index, name] of names.entries()) {
    if (index % BATCH === 0) await lock.confirm();
    await archive.storage.remove(name);
    onProgress(index + 1, names.length);
  }
  return names.length;
}
