/**
 * Moves the point of each shard to a consistent cut, which splits no cross-shard
 * transaction (docs/internals/decisions/0072-backup.md). A cluster without transaction
 * records in its snapshots and logs keeps the point as it was chosen.
 *
 * @module
 */

import { SLOTS } from "../../../../base/key_slot.ts";
import { count } from "../../../common/words.ts";
import type { Archive } from "../../archive/archive.ts";
import { sightingsOf } from "../../archive/objects.ts";
import {
  maskOf,
  OWNED,
  SECONDARY,
  type ShardPoint,
  SKIP,
  type Source,
} from "../../archive/plan.ts";
import { earliestMs, latestMs, programMs } from "../../archive/sightings.ts";
import { asDamage, Damage, Refusal } from "../../errors.ts";
import { shardText, STANDALONE, timeText } from "../../words.ts";
import type { ChosenPoint } from "../point.ts";
import { CutRules } from "./closure.ts";
import { LogWindow } from "./log_window.ts";
import {
  addMigrationRules,
  slotsAfter,
  unassignedIn,
} from "./migration_rules.ts";
import { readSnapshotLedger } from "./snapshot_ledger.ts";
import { NoCut, type Overlap, Transactions } from "./transaction_rules.ts";

/** Windows reach this far beyond the wanted point of every shard, for cutovers of slots. */
const MARGIN_MS = 5000;

/** The point with its snapshot replaced by the one before, if there is one. */
function withEarlierSnapshot(point: ShardPoint): ShardPoint | undefined {
  const { snapshots } = point.track;
  const snapshot = snapshots[snapshots.indexOf(point.snapshot) - 1];
  return snapshot && { ...point, snapshot };
}

/** The program's time at which a shard's clock showed `timeMs`, roughly. */
async function programTimeOf(
  archive: Archive,
  { track: { segments } }: ShardPoint,
  timeMs: number,
): Promise<number> {
  const name = segments.find(({ end }) => end.timeMs >= timeMs) ??
    segments.at(-1)!;
  const segment = await archive.readSegment(name).catch(asDamage);
  // A running backup replaces idle segments. If it is needed, reading it fails again.
  if (segment instanceof Damage) return timeMs;
  return programMs(sightingsOf(segment), timeMs);
}

/** A damaged snapshot gives way to an earlier one, as in staging. */
async function openWindow(
  archive: Archive,
  point: ShardPoint,
  timeMs: number,
  floorMs: number,
): Promise<LogWindow> {
  try {
    const ledger = await readSnapshotLedger(archive, point.snapshot);
    return new LogWindow(archive, point, ledger, timeMs, floorMs);
  } catch (error) {
    const earlier = withEarlierSnapshot(point);
    if (!(error instanceof Damage) || earlier === undefined) throw error;
    return await openWindow(archive, earlier, timeMs, floorMs);
  }
}

/** A shard that owns no slot anywhere in its window takes part in no transaction. */
function overlapOf(windows: readonly LogWindow[]): Overlap {
  const owners = windows.filter(({ slots, events }) =>
    slots.owned !== "" || events.some((event) => event.slots?.owned)
  );
  return {
    floorsMs: Math.max(
      ...owners.map(({ sightings, floor }) => latestMs(sightings, floor)),
    ),
    endsMs: Math.min(...owners.map(({ completeMs }) => completeMs)),
  };
}

/** Reads every log until it covers the floors and the wanted points of all others. */
async function readWindows(
  archive: Archive,
  points: readonly ShardPoint[],
  timeMs: number,
  onSegment: () => void,
): Promise<LogWindow[]> {
  const times: number[] = [];
  for (const point of points) {
    times.push(await programTimeOf(archive, point, timeMs));
  }
  const floorMs = Math.min(...times) - MARGIN_MS;
  const windows: LogWindow[] = [];
  for (const point of points) {
    windows.push(await openWindow(archive, point, timeMs, floorMs));
  }
  const readUntil = async (untilMs: number): Promise<void> => {
    for (const window of windows) await window.readUntil(untilMs, onSegment);
  };
  await readUntil(0);
  const reachedMs = Math.max(overlapOf(windows).floorsMs, ...times);
  await readUntil(reachedMs);
  // A shard that was unreachable then is seen again later, and so must all others be.
  const seenAgain = windows.map(({ sightings }) =>
    sightings.find(({ heldMs }) => heldMs > reachedMs)?.reachedMs ?? 0
  );
  await readUntil(Math.max(reachedMs, ...seenAgain) + MARGIN_MS);
  return windows;
}

/** The number of a window's events up to the wanted point. */
function wantedCount(window: LogWindow, timeMs: number): number {
  const { events, wantedOffset, point: { until } } = window;
  return 1 +
    events.findLastIndex(({ end, slots }) =>
      slots === undefined || "offset" in until
        ? end <= wantedOffset
        : slots.timeMs <= timeMs
    );
}

/** The offset nearest to the wanted one that has exactly so many events before it. */
function offsetAfter(window: LogWindow, eventCount: number): number {
  const { events, wantedOffset } = window;
  const least = events[eventCount - 1]?.end ?? window.floor;
  const most = events[eventCount]?.start ?? Infinity;
  return Math.max(least, Math.min(wantedOffset, most));
}

/** The slots to take from each shard at a cut. Throws `NoCut`. */
function rolesAt(
  windows: readonly LogWindow[],
  cut: readonly number[],
): Uint8Array[] {
  const current = windows.map((window, log) => slotsAfter(window, cut[log]));
  const owned = current.map((slots) => maskOf(slots.owned));
  const unassigned = current.map(unassignedIn);
  const roles = current.map(({ importing }) =>
    maskOf(importing).map((isSet) => isSet ? SECONDARY : SKIP)
  );
  for (let slot = 0; slot < SLOTS; slot++) {
    const owners = roles.filter((_, log) => owned[log][slot] === 1);
    if (owners.length === 1) owners[0][slot] = OWNED;
    else if (owners.length === 0 && unassigned.some((mask) => mask[slot])) {
      for (const each of roles) each[slot] = SECONDARY;
    } else {
      throw new NoCut(`slot ${slot} has ${count(owners.length, "owner")} then`);
    }
  }
  return roles;
}

/** Throws `NoCut`. */
function cutThrough(
  windows: readonly LogWindow[],
  timeMs: number,
): Pick<ChosenPoint, "sources" | "notes"> {
  const overlap = overlapOf(windows);
  if (overlap.floorsMs > overlap.endsMs) {
    throw new NoCut(
      "the log of one shard ends before the snapshot of another was taken",
    );
  }
  const rules = new CutRules(windows.map(({ events }) => events.length));
  const transactions = new Transactions(windows, overlap);
  transactions.addRules(rules);
  addMigrationRules(rules, windows);
  const wanted = windows.map((window) => wantedCount(window, timeMs));
  for (const [log, { point }] of windows.entries()) {
    // A shard that is restored to an offset does not move.
    if (!("offset" in point.until)) continue;
    rules.include({ log, index: wanted[log] - 1 });
    rules.exclude({ log, index: wanted[log] });
  }
  const cut = rules.solve(wanted);
  if (cut === undefined) {
    throw new NoCut("some shard's log does not reach as far as another needs");
  }
  const roles = rolesAt(windows, cut);
  const notes: string[] = [];
  const sources = windows.map((window, log): Source => {
    const offset = offsetAfter(window, cut[log]);
    if (offset !== window.wantedOffset) {
      const shard = shardText(window.point.track.shard);
      const time = timeText(window.timeAt(offset));
      notes.push(
        `To split no transaction, ${shard} is restored to ${time} of its clock (offset ${offset}).`,
      );
    }
    const redo = transactions.redoAt(cut, log);
    return { ...window.point, until: { offset }, roles: roles[log], redo };
  }).filter(({ roles }) => roles.some((role) => role !== SKIP));
  if (sources.some(({ roles }) => roles.includes(SECONDARY))) {
    notes.push(
      "Some slots were being migrated key by key. Their keys are consistent only if the clocks of the shards agreed.",
    );
  }
  return { sources, notes };
}

/** Logs that do not overlap may hide a whole transaction, though no record shows one. */
function overlapNotes(windows: readonly LogWindow[]): string[] {
  const { endsMs } = overlapOf(windows);
  const isApart = windows.some(({ sightings, floor }) =>
    earliestMs(sightings, floor) > endsMs
  );
  return isApart
    ? [
      "The log of one shard ends before the snapshot of another was taken. A cross-shard transaction in between would be split.",
    ]
    : [];
}

/**
 * The chosen point with sources that split no transaction. Rejects with `Refusal` if the
 * archive has none.
 *
 * @param onSegment called before each segment is read; it may throw to give up
 */
export async function consistentPoint(
  archive: Archive,
  point: ChosenPoint,
  onSegment: () => void,
): Promise<ChosenPoint> {
  const { timeMs } = point;
  let { shards } = point;
  if (shards.every(({ track }) => track.shard === STANDALONE)) return point;
  for (let isLast = false;; isLast = true) {
    const windows = await readWindows(archive, shards, timeMs, onSegment);
    if (!windows.some(({ hasRecords }) => hasRecords)) {
      return { ...point, notes: [...point.notes, ...overlapNotes(windows)] };
    }
    try {
      const { sources, notes } = cutThrough(windows, timeMs);
      return { ...point, sources, notes: [...point.notes, ...notes] };
    } catch (error) {
      if (!(error instanceof NoCut)) throw error;
      // Earlier snapshots lower the floors.
      const earlier = windows.map((one) => withEarlierSnapshot(one.point));
      if (isLast || earlier.every((one) => one === undefined)) {
        throw new Refusal(
          `Cannot restore ${
            timeText(timeMs)
          } without splitting a cross-shard transaction: ${error.message}. Choose another point with --time.`,
        );
      }
      shards = windows.map((one, log) => earlier[log] ?? one.point);
    }
  }
}
