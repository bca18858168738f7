/**
 * Decides from which shard each slot is restored for a point in time, and which points
 * can be restored at all. Nothing here does I/O.
 *
 * Each shard records when it gains and loses slots. The two shards of a migration learn
 * of the cutover at slightly different times:
 *
 * - While both claim a slot, the later claimant has the newer data.
 * - While neither does, the source may be deleting the keys, and nobody writes to them.
 *   The target has them all at the offset at which it claims the slot a moment later.
 */

import { SLOTS } from "../../../base/key_slot.ts";
import { parseRanges } from "../../../base/slot_ranges.ts";
import { count } from "../../common/words.ts";
import type { Slots, SnapshotName } from "./objects.ts";
import type { Track } from "./timeline.ts";

/** The longest time for which a slot is expected to have no claimant during a cutover. */
const HANDOFF_MS_MAX = 5000;

/** A slot's keys are not taken from a source. */
export const SKIP = 0;
/** They are taken. */
export const OWNED = 1;
/** They are taken unless the owner has them too, as during a key-by-key migration. */
export const SECONDARY = 2;

/** The data of one shard at one point. */
export interface ShardPoint {
  readonly track: Track;
  readonly snapshot: SnapshotName;
  /** The log is replayed up to the end of a millisecond, or up to an offset. */
  readonly until: { readonly timeMs: number } | { readonly offset: number };
}

/** Such data, and the slots to take from it. */
export interface Source extends ShardPoint {
  /** By slot: `SKIP`, `OWNED` or `SECONDARY`. */
  readonly roles: Uint8Array;
  /** Redo logs to apply after the log, of transactions that another shard has decided. */
  readonly redo?: readonly Uint8Array[];
}

/** An interval of time, both ends included. */
export interface Window {
  readonly startMs: number;
  readonly endMs: number;
}

/** Where one shard stands at a time. */
interface Stand {
  readonly track: Track;
  readonly snapshot: SnapshotName;
  /** The index of its slots at that time. */
  readonly index: number;
}

const masks = new WeakMap<Slots, Uint8Array>();

/** A byte for each slot, which is 1 if it is in the ranges. */
export function maskOf(ranges: string): Uint8Array {
  const mask = new Uint8Array(SLOTS);
  for (const { first, last } of parseRanges(ranges) ?? []) {
    mask.fill(1, first, last + 1);
  }
  return mask;
}

function owns(slots: Slots, slot: number): boolean {
  if (!masks.has(slots)) masks.set(slots, maskOf(slots.owned));
  return masks.get(slots)![slot] === 1;
}

/** The last time that can be restored from a track. */
function lastMsOf({ damage, end }: Track): number {
  return damage?.timeMs ?? end.timeMs;
}

/** The shards whose data at a time is in the archive. Of two chains of one, the later counts. */
function standsAt(tracks: readonly Track[], timeMs: number): Stand[] {
  const stands = new Map<string, Stand>();
  for (const track of tracks) {
    const snapshot = track.snapshots.findLast((one) => one.timeMs <= timeMs);
    const isCovered = timeMs <= lastMsOf(track) && track.slots.length > 0;
    if (snapshot === undefined || !isCovered) continue;
    const index = track.slots.findLastIndex((one) => one.timeMs <= timeMs);
    stands.set(track.shard, { track, snapshot, index: Math.max(0, index) });
  }
  return [...stands.values()];
}

/** The data of every shard that the archive has at a time, also of those without slots. */
export function shardsAt(
  tracks: readonly Track[],
  timeMs: number,
): ShardPoint[] {
  return standsAt(tracks, timeMs)
    .map(({ track, snapshot }) => ({ track, snapshot, until: { timeMs } }));
}

/** The time at which a shard gained a slot that it owns; -1 if that is before its track. */
function gainedMs({ track: { slots }, index }: Stand, slot: number): number {
  for (let at = index; at > 0; at--) {
    if (!owns(slots[at - 1], slot)) return slots[at].timeMs;
  }
  return -1;
}

/** The first claim to a slot shortly after a time. */
function nextClaim(
  stands: readonly Stand[],
  slot: number,
  timeMs: number,
): [Stand, Slots] | undefined {
  let first: [Stand, Slots] | undefined;
  for (const stand of stands) {
    const { slots } = stand.track;
    const limitMs = first?.[1].timeMs ?? timeMs + HANDOFF_MS_MAX;
    for (let at = stand.index + 1; slots[at]?.timeMs <= limitMs; at++) {
      if (!owns(slots[at], slot)) continue;
      first = [stand, slots[at]];
      break;
    }
  }
  return first;
}

/** The sources for a time, or the reason why it cannot be restored. */
export function planAt(
  tracks: readonly Track[],
  timeMs: number,
): Source[] | string {
  const stands = standsAt(tracks, timeMs);
  const current = stands.map(({ track, index }) => track.slots[index]);
  // A node that has just left the cluster sees all slots as unassigned.
  const serving = current.filter(({ owned }) => owned !== "");
  if (serving.length === 0) return "the archive does not cover that time";
  const unassigned = serving.map((slots) => maskOf(slots.unassigned))
    .reduce((all, mask) => all.map((isSet, slot) => isSet & mask[slot]));
  // A slot without an owner keeps its keys wherever they are.
  const sources = stands.map(({ track, snapshot }, index): Source => ({
    track,
    snapshot,
    until: { timeMs },
    roles: maskOf(current[index].importing)
      .map((isSet, slot) => isSet || unassigned[slot] ? SECONDARY : SKIP),
  }));
  const handoffs = new Map<Slots, Source>();
  let missingCount = 0;
  const claims = current.map(({ owned }) => maskOf(owned));
  for (let slot = 0; slot < SLOTS; slot++) {
    let owner = -1;
    for (let index = 0; index < stands.length; index++) {
      if (claims[index][slot] === 0) continue;
      const isLater = owner < 0 ||
        gainedMs(stands[index], slot) >= gainedMs(stands[owner], slot);
      if (isLater) owner = index;
    }
    if (owner >= 0) sources[owner].roles[slot] = OWNED;
    if (owner >= 0 || unassigned[slot] === 1) continue;
    const [stand, claim] = nextClaim(stands, slot, timeMs) ?? [];
    if (stand === undefined || claim === undefined) {
      missingCount++;
      continue;
    }
    if (!handoffs.has(claim)) {
      const until = { offset: claim.offset };
      handoffs.set(claim, { ...stand, until, roles: new Uint8Array(SLOTS) });
    }
    handoffs.get(claim)!.roles[slot] = OWNED;
  }
  if (missingCount > 0) {
    return `the archive lacks ${count(missingCount, "slot")} at that time`;
  }
  return [...sources, ...handoffs.values()]
    .filter(({ roles }) => roles.some((role) => role !== SKIP));
}

/** The times that can be restored, in order. */
export function windowsOf(tracks: readonly Track[]): Window[] {
  // Whether a time can be restored changes only at these times.
  const edges = tracks.filter(({ snapshots }) => snapshots.length > 0)
    .flatMap((track) => [
      track.snapshots[0].timeMs,
      lastMsOf(track) + 1,
      ...track.slots.slice(1).flatMap(({ timeMs }) => [
        timeMs - HANDOFF_MS_MAX,
        timeMs,
      ]),
    ]);
  const times = [...new Set(edges)].sort((a, b) => a - b);
  const windows: Window[] = [];
  for (const [index, timeMs] of times.slice(0, -1).entries()) {
    if (typeof planAt(tracks, timeMs) === "string") continue;
    const isAdjacent = windows.at(-1)?.endMs === timeMs - 1;
    const startMs = isAdjacent ? windows.pop()!.startMs : timeMs;
    windows.push({ startMs, endMs: times[index + 1] - 1 });
  }
  return windows;
}
