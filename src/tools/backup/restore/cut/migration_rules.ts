/**
 * Ties the two ends of each slot migration: a cut has the target's claim exactly if it has
 * the source's release. The keys on the target contain the source's part of every
 * transaction before the release, and each slot has one owner in such a cut.
 */

import { SLOTS } from "../../../../base/key_slot.ts";
import type { Slots } from "../../archive/objects.ts";
import { maskOf } from "../../archive/plan.ts";
import { programMs } from "../../archive/sightings.ts";
import type { CutRules, Place } from "./closure.ts";
import type { LogWindow } from "./log_window.ts";

/** A shard gains or loses a slot. */
interface Change {
  readonly place: Place;
  readonly isClaim: boolean;
  /** The slot has no owner before this claim, or after this release. */
  readonly isUnassigned: boolean;
  /** On the program's clock, roughly. */
  readonly timeMs: number;
}

/** Which slots some shard of the windows owns. */
export interface Ownership {
  readonly atFloor: Uint8Array;
  readonly atEnd: Uint8Array;
}

/** The slots of a shard after so many events of its window. */
export function slotsAfter(window: LogWindow, count: number): Slots {
  const last = window.events.findLast(({ slots }, index) =>
    index < count && slots !== undefined
  );
  return last?.slots ?? window.slots;
}

/** The slots that have an owner among the windows, at both ends. */
export function ownershipOf(windows: readonly LogWindow[]): Ownership {
  const after = (count: number): Uint8Array =>
    windows.map((window) => maskOf(slotsAfter(window, count).owned))
      .reduce((all, mask) => all.map((isSet, slot) => isSet | mask[slot]));
  return { atFloor: after(0), atEnd: after(Infinity) };
}

/** The slots without an owner. A node outside the cluster sees all as such, and does not count. */
export function unassignedIn({ owned, unassigned }: Slots): Uint8Array {
  return maskOf(owned === "" ? "" : unassigned);
}

function changesBySlot(windows: readonly LogWindow[]): Map<number, Change[]> {
  const bySlot = new Map<number, Change[]>();
  for (const [log, window] of windows.entries()) {
    let before = window.slots;
    for (const [index, { slots }] of window.events.entries()) {
      if (slots === undefined) continue;
      const timeMs = programMs(window.sightings, slots.timeMs);
      const [had, has] = [before, slots].map(({ owned }) => maskOf(owned));
      const [wasFree, isFree] = [before, slots].map(unassignedIn);
      const place = { log, index };
      for (let slot = 0; slot < SLOTS; slot++) {
        if (had[slot] === has[slot]) continue;
        const isClaim = has[slot] === 1;
        const isUnassigned = (isClaim ? wasFree : isFree)[slot] === 1;
        bySlot.getOrInsert(slot, []).push({
          place,
          isClaim,
          isUnassigned,
          timeMs,
        });
      }
      before = slots;
    }
  }
  return bySlot;
}

/** Adds the rules for the changes of one slot, and returns those without a counterpart. */
function pairChanges(rules: CutRules, changes: readonly Change[]): Set<Change> {
  const pairs = changes.filter(({ isClaim }) => isClaim).flatMap((claim) =>
    changes.filter((one) => !one.isClaim && one.place.log !== claim.place.log)
      .map((release) => (
        { claim, release, apartMs: Math.abs(claim.timeMs - release.timeMs) }
      ))
  ).sort((a, b) => a.apartMs - b.apartMs);
  const single = new Set(changes);
  for (const { claim, release } of pairs) {
    if (!single.has(claim) || !single.has(release)) continue;
    single.delete(claim);
    single.delete(release);
    rules.need(claim.place, release.place);
    if (!release.isUnassigned) rules.need(release.place, claim.place);
  }
  return single;
}

/** Adds the rules for all migrations in the windows. */
export function addMigrationRules(
  rules: CutRules,
  windows: readonly LogWindow[],
): void {
  const floors = windows.map(({ slots }) => maskOf(slots.owned));
  for (const [slot, changes] of changesBySlot(windows)) {
    const ownerCount = floors.filter((mask) => mask[slot] === 1).length;
    const single = pairChanges(rules, changes);
    for (const change of [...single].sort((a, b) => a.timeMs - b.timeMs)) {
      if (change.isUnassigned) continue;
      // The counterpart is below a floor if the floors lack an owner or have two, and
      // else beyond the end of a window.
      const isFirst = [...single].every((one) => one.timeMs >= change.timeMs);
      const isPast = isFirst && ownerCount === (change.isClaim ? 0 : 2);
      if (isPast) rules.include(change.place);
      else rules.exclude(change.place);
    }
  }
}
