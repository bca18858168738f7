/**
 * The record that the store holds for a shard. It changes by compare-and-swap on
 * its revision and its text only.
 *
 *     {"format":1,"epoch":3,"leader":{"node":"…","run":"…"},
 *      "inSync":[{"node":"…","copy":"…"}],"failoverMs":500,"version":2,"restored":"…",
 *      "journal":"…","recovery":{"floor":{"offset":90,"epoch":3},"gaps":[…]},
 *      "awaitsCopy":true}
 */

import { isCount, jsonObject } from "../json_object.ts";
import type { Position } from "./epochs.ts";

/** One start of a node's program; its run number is no other's. */
export interface Process {
  readonly node: string;
  readonly run: string;
}

/** Data that a node holds; the copy number stands for all that it acknowledged (R2). */
export interface ListedCopy {
  readonly node: string;
  readonly copy: string;
}

/** The place of a record among all of its shard, whichever store holds it (R25). */
export interface RecordVersion {
  readonly epoch: number;
  /** Changes within the epoch. Absent for none. */
  readonly version?: number;
  /** Present if a node has put it back from memory: a mark that no other record has (R26). */
  readonly restored?: string;
}

/** The part of the history that a recovery has skipped: after `from`, and before `epoch`. */
export interface Gap {
  readonly from: Position;
  readonly epoch: number;
  /** An operator has given up the writes in it. */
  readonly isDiscarded?: true;
}

/** Facts against which the nodes' files are checked, because no node's disk holds them. */
export interface RecoveryFacts {
  /** The shard had at least this much when a node last left the in-sync set (R33b). */
  readonly floor: Position;
  /** The oldest comes first (R34). */
  readonly gaps: readonly Gap[];
}

/** Contents of the record. */
export interface ShardState extends RecordVersion {
  /** The process that leads in this epoch (R1); undefined before the first election. */
  readonly leader: Process | undefined;
  /** At most one copy a node. */
  readonly inSync: readonly ListedCopy[];
  /**
   * T, milliseconds: so long a promise lasts. It stands here so that all nodes agree
   * on it, whatever their options say.
   */
  readonly failoverMs: number;
  /** Text that a leader has left for itself and all later ones (R29). */
  readonly journal?: string;
  readonly recovery?: RecoveryFacts;
  /** A recovery has left one copy, which takes no writes until another joins (R39b). */
  readonly awaitsCopy?: true;
}

/** A shard's state, with the revision at which the store has it. */
export interface ShardRecord extends ShardState {
  /** Given by the store; grows with each change. */
  readonly revision: number;
}

/** Facts about the record that a node keeps from one start to the next. */
export interface RecordMemory {
  /** The newest that it has read. */
  readonly record: ShardState;
  /** It has asked for a change of that record that gives another node a say (R27b). */
  readonly hasAsked: boolean;
  /** The nodes of that change, which a document that has lost changes may not name. */
  readonly askedFor?: readonly string[];
}

/** Positive if the first is the newer one, 0 if neither is. */
export function compareRecords(
  one: RecordVersion,
  other: RecordVersion,
): number {
  return one.epoch - other.epoch || (one.version ?? 0) - (other.version ?? 0);
}

/** The record of a shard that nobody has led yet. The copy's node campaigns. */
export function foundingState(
  first: ListedCopy,
  failoverMs: number,
): ShardState {
  return { epoch: 0, leader: undefined, inSync: [first], failoverMs };
}

export function isListed(set: readonly ListedCopy[], copy: string): boolean {
  return set.some((one) => one.copy === copy);
}

/** The set with a copy, which takes the place of an earlier one of its node. */
export function withCopy(
  set: readonly ListedCopy[],
  joining: ListedCopy,
): readonly ListedCopy[] {
  return [...set.filter(({ node }) => node !== joining.node), joining];
}

export function withoutCopy(
  set: readonly ListedCopy[],
  copy: string,
): readonly ListedCopy[] {
  return set.filter((one) => one.copy !== copy);
}

// -------------------------------------------------------------------- as text

const FORMAT = 1;

/** The record as the store keeps it. */
export function recordText(state: ShardState): string {
  const { epoch, leader, inSync, failoverMs, version, restored } = state;
  const content = { epoch, leader, inSync, failoverMs, version, restored };
  const { journal, recovery, awaitsCopy } = state;
  const optional = { journal, recovery, awaitsCopy };
  return JSON.stringify({ format: FORMAT, ...content, ...optional });
}

/** Reads a text of the store; undefined if this version cannot have written it. */
export function parseRecord(text: string): ShardState | undefined {
  const {
    format,
    epoch,
    leader,
    inSync,
    failoverMs,
    version,
    restored,
    journal,
    recovery,
    awaitsCopy,
  } = jsonObject<ShardState & { format: unknown }>(text);
  const isValid = format === FORMAT && isCount(epoch) && isCount(failoverMs) &&
    (leader === undefined || hasTexts(leader, "node", "run")) &&
    (version === undefined || isCount(version)) &&
    (restored === undefined || typeof restored === "string") &&
    (journal === undefined || typeof journal === "string") &&
    (recovery === undefined || isRecovery(recovery)) &&
    Array.isArray(inSync) && inSync.length > 0 &&
    inSync.every((one) => hasTexts(one, "node", "copy"));
  if (!isValid) return undefined;
  return {
    ...{ epoch, leader, inSync, failoverMs },
    ...version !== undefined && { version },
    ...restored !== undefined && { restored },
    ...journal !== undefined && { journal },
    ...recovery !== undefined && { recovery },
    ...awaitsCopy === true && { awaitsCopy },
  };
}

function isRecovery(value: unknown): boolean {
  const { floor, gaps } = Object(value);
  return isPosition(floor) && Array.isArray(gaps) &&
    gaps.every((gap) => isPosition(gap?.from) && isCount(gap.epoch));
}

function isPosition(value: unknown): boolean {
  const { offset, epoch } = Object(value);
  return isCount(offset) && isCount(epoch);
}

function hasTexts(value: unknown, ...names: readonly string[]): boolean {
  const content = Object(value);
  return names.every((name) => typeof content[name] === "string");
}
