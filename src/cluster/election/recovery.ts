/**
 * A recovery is an election without a listed copy (R22), so nothing proves that its winner
 * has every acknowledged write. These functions choose the winner, and keep the part of the
 * record that protects the copies it may have missed (R32 to R34).
 */

import { comparePositions, type Position } from "./epochs.ts";
import type { Here } from "./messages.ts";
import type { Gap, RecoveryFacts, ShardState } from "./record.ts";

/** Beyond this number the oldest gaps are merged, which only protects more copies. */
const GAPS_MAX = 8;

/** The record's facts after a recovery by a copy that ends at `gap.from`. */
export function afterRecovery(
  { recovery }: ShardState,
  gap: Gap,
): RecoveryFacts {
  // Of a gap in which the winner ends, the earlier epochs remain.
  const { epoch } = gap.from;
  const earlier = recovery?.gaps.filter(({ from }) => from.epoch < epoch)
    .map((one) => ({ ...one, epoch: Math.min(one.epoch, epoch) }));
  const gaps = [...earlier ?? [], gap];
  if (gaps.length > GAPS_MAX) {
    gaps.splice(0, 2, { from: gaps[0].from, epoch: gaps[1].epoch });
  }
  return { floor: gap.from, gaps };
}

/** Data of no known epoch were never the shard's, and are in no gap. */
function gapOf({ recovery }: ShardState, position: Position): Gap | undefined {
  if (position.epoch === 0) return undefined;
  return recovery?.gaps.find(({ from, epoch }) =>
    position.epoch < epoch && comparePositions(position, from) > 0
  );
}

/** Whether a log may have acknowledged writes that no operator has given up (R34). */
export function isProtected(record: ShardState, position: Position): boolean {
  const gap = gapOf(record, position);
  return gap !== undefined && !gap.isDiscarded;
}

/** Whether a copy is known to lack writes that the shard once had (R33b). */
export function isIncomplete({ recovery }: ShardState, copy: Here): boolean {
  return copy.isDamaged === true ||
    comparePositions(copy.position, recovery?.floor ?? copy.position) < 0;
}

/** Whether a copy may lack writes of copies that are behind it (R32b, R32d). */
function isSuspect(record: ShardState, copy: Here): boolean {
  const from = gapOf(record, copy.position)?.from ?? copy.position;
  return copy.isDamaged === true ||
    (from.offset > 0 && from.epoch !== copy.position.epoch);
}

/** Whether a copy only seems ahead of another, as its files name an epoch that has added nothing to it. */
function isPrefixOf({ position }: Here, other: Here): boolean {
  return position.offset <= other.position.offset &&
    position.epoch > other.position.epoch &&
    other.laterEpochs?.includes(position.epoch) === true;
}

/** The outcome of comparing the copies of the nodes that answer. */
export interface Choice {
  /** The node with the best copy. */
  readonly node: string;
  /** Nodes that may have writes which it lacks. If there are any, an operator decides. */
  readonly rivals: readonly string[];
}

/** Chooses the intact copy that is furthest, or a suspect one if no other has data. */
export function chooseCopy(
  record: ShardState,
  copies: ReadonlyMap<string, Here>,
): Choice {
  const trusted = [...copies.values()].filter((copy) =>
    !isSuspect(record, copy)
  );
  const ranked = [...copies]
    .filter(([, copy]) => !trusted.some((other) => isPrefixOf(copy, other)))
    .toSorted((one, other) => isPreferred(...one, ...other) ? -1 : 1);
  const filled = ranked.filter(([, { position }]) => position.offset > 0);
  const intact = filled.find(([, copy]) => !isSuspect(record, copy));
  const isMember = (name: string) =>
    record.inSync.some(({ node }) => node === name);
  const rivals = intact === undefined
    ? filled.slice(1)
    : filled.filter(([node, { position }]) =>
      comparePositions(position, intact[1].position) > 0 || // R32c
      // Data that have lost their position may be anywhere after the last removal.
      (position.epoch === 0 && isMember(node) && !isMember(intact[0]))
    );
  return {
    node: (intact ?? ranked[0])[0],
    rivals: rivals.map(([node]) => node),
  };
}

/** Whether one node is to lead rather than another, if both can. */
export function isPreferred(
  name: string,
  here: Here,
  otherName: string,
  other: Here,
): boolean {
  const order = comparePositions(here.position, other.position) ||
    rankOf(other) - rankOf(here);
  return order === 0 ? name < otherName : order > 0;
}

function rankOf({ priority }: Here): number {
  return priority === 0 ? Number.MAX_SAFE_INTEGER : priority;
}
