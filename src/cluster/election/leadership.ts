/**
 * Knowledge of a leader, in one epoch, and its conclusions: what is committed, until
 * when it may answer, who has to be heard.
 */

import { assert } from "../../base/assert.ts";
import type { Service } from "./events.ts";
import type { Acknowledgement, Follow, Verdict } from "./messages.ts";
import {
  isListed,
  type ListedCopy,
  type RecoveryFacts,
  type ShardRecord,
} from "./record.ts";
import { isProtected } from "./recovery.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** By so much clocks may differ, as a share of the time that they measure. */
const CLOCK_DRIFT_MAX = 0.05;

/** A copy that has acknowledged something in this epoch. */
export interface AcknowledgedCopy extends ListedCopy {
  /** The process that acknowledged last. */
  run: string;
  offset: number;
  /** Sending time of the latest heartbeat that it has answered. */
  sentMs: number;
  /** When it last got further, or had everything. */
  progressMs: number;
  /** Since when it has kept up without a break. */
  steadySinceMs: number;
  /** It may not join yet: it has no stream, or its disk lacks the data (R30a). */
  isDetached?: boolean;
  /** It asks to be waited for so much longer, as its machine is overloaded. */
  overloadMs?: number;
}

/** Attempt by which a node follows. */
export interface FollowerLink {
  readonly link: string;
  readonly attempt: number;
  readonly run: string;
  readonly verdict: Verdict;
}

/** Tracks the acknowledgements of one epoch, and derives the committed offset and the lease. */
export class Leadership {
  readonly epoch: number;
  /** Attempts by which the nodes follow. */
  readonly links = new Map<string, FollowerLink>();
  readonly #state: MemberState;
  readonly #store: RecordClient;
  /** All that this copy had when the epoch began. */
  readonly startOffset: number;
  /** Both sets, and the members besides this copy that they amount to. */
  #inSync: readonly ListedCopy[] = [];
  #asked: readonly ListedCopy[] = [];
  #members: readonly ListedCopy[] = [];
  /** By copy number: what one copy said does not count for another (R7a). */
  readonly acknowledged = new Map<string, AcknowledgedCopy>();
  /** The copy that is to join: it counts already, so that it can reach the others. */
  joining: string | undefined = undefined;
  /** Earlier promises do not count. */
  #trustsSinceMs = -Infinity;
  /** The latest time at which it could answer reads and writes. */
  #servedMs: number;

  constructor(state: MemberState, store: RecordClient) {
    this.#state = state;
    this.#store = store;
    this.epoch = this.record.epoch;
    this.startOffset = state.held.offset;
    this.#servedMs = state.nowMs;
  }

  get record(): ShardRecord {
    const { record } = this.#store;
    assert(record !== undefined, "a leader without a record");
    return record;
  }

  /**
   * The copies whose word is needed, but this one. While a change of the set is
   * under way, those of both sets (R8).
   */
  get #others(): readonly ListedCopy[] {
    const { inSync } = this.record;
    const asked = this.#store.request?.next.inSync ?? inSync; // R8
    if (inSync !== this.#inSync || asked !== this.#asked) {
      this.#inSync = inSync;
      this.#asked = asked;
      this.#members = [
        ...inSync,
        ...asked.filter(({ copy }) => !isListed(inSync, copy)),
      ].filter(({ copy }) => copy !== this.#state.held.copy);
    }
    return this.#members;
  }

  isMember(copy: string): boolean {
    return isListed(this.#others, copy);
  }

  /** Whether more copies are heard than there are members: one may want to join. */
  get hasOutsiders(): boolean {
    return this.acknowledged.size > this.#others.length;
  }

  /** Whether any copy of a node is a member. */
  hasMember(node: string): boolean {
    return this.#others.some((one) => one.node === node);
  }

  /** From asking for another leader on it answers nothing (R21). */
  get hasHandedOver(): boolean {
    const epoch = this.#store.request?.next.epoch ?? this.epoch;
    return epoch !== this.epoch;
  }

  /** The clock may have stood still: promises may have ended unnoticed. */
  distrust(): void {
    this.#trustsSinceMs = this.#state.nowMs;
  }

  acknowledge(node: string, ack: Acknowledgement): void {
    const { copy, run, link, epoch } = ack;
    // Of an earlier attempt: its copy may have been dropped since.
    if (epoch !== this.epoch || link !== this.links.get(node)?.link) return;
    const { nowMs, held } = this.#state;
    let one = this.acknowledged.get(copy);
    if (one === undefined) {
      one = {
        node,
        copy,
        run,
        offset: -1,
        sentMs: -Infinity,
        progressMs: 0,
        steadySinceMs: nowMs,
      };
      this.acknowledged.set(copy, one);
    }
    if (one.offset < 0 || this.hasOutsiders) this.#forgetEarlier(node, copy);
    if (ack.offset > one.offset || ack.offset === held.offset) {
      if (!this.keepsUp(one)) one.steadySinceMs = nowMs;
      one.offset = ack.offset;
      one.progressMs = nowMs;
    }
    one.run = run;
    one.isDetached = ack.isDetached;
    if (ack.sentMs >= one.sentMs) one.overloadMs = ack.overloadMs;
    one.sentMs = Math.max(ack.sentMs, one.sentMs); // R11
  }

  /** Whether a copy has got further, or had everything, within half of T. */
  keepsUp({ progressMs }: AcknowledgedCopy): boolean {
    return this.#state.nowMs < progressMs + this.#store.failoverMs / 2;
  }

  /** A node has another copy since: but for members, its earlier ones do not matter. */
  #forgetEarlier(node: string, copy: string): void {
    for (const one of this.acknowledged.values()) {
      if (one.node !== node || one.copy === copy) continue;
      // Once the new copy has taken its place, it must not join again.
      if (this.isMember(one.copy)) one.isDetached = true;
      else this.acknowledged.delete(one.copy);
    }
  }

  /** Whether a message of a node has been overtaken by a later one. */
  isOutdated(node: string, { run, attempt }: Follow): boolean {
    const latest = this.links.get(node);
    return latest?.run === run && latest.attempt > attempt;
  }

  /** How a replica may follow. */
  answerTo(
    { copy, position }: Follow,
  ): "continue" | "replace" | "full" | "ahead" {
    const { held } = this.#state;
    const isBeginning = held.includes(position);
    if (isBeginning && position.offset >= held.streamOffset) return "continue";
    if (this.isMember(copy)) return isBeginning ? "replace" : "ahead"; // R6, R20
    // It will be dropped, and must not be asked for any more.
    this.#drop(copy);
    return "full";
  }

  verdictOn({ position }: Follow): Verdict {
    const isAtRisk = !this.#state.held.includes(position) &&
      isProtected(this.record, position); // R34
    return isAtRisk ? { isProtected: true } : {};
  }

  /** The record's facts for a smaller in-sync set (R33b). */
  get raisedFloor(): RecoveryFacts {
    const { committedOffset, epochs } = this.#state.held;
    const offset = Math.max(committedOffset, this.startOffset);
    const floor = { offset, epoch: epochs.epochAt(offset) };
    return { floor, gaps: this.record.recovery?.gaps ?? [] };
  }

  #drop(copy: string): void {
    this.acknowledged.delete(copy);
    if (this.joining === copy) this.joining = undefined;
  }

  /** Forgets a node that has no member: whatever it has said does not count any more. */
  forget(node: string): void {
    assert(!this.hasMember(node), "a listed copy is dismissed"); // R6
    this.links.delete(node);
    for (const one of this.acknowledged.values()) {
      if (one.node === node) this.#drop(one.copy);
    }
  }

  /** Notes what all members have. */
  commit(): void {
    const { held } = this.#state;
    let least = held.safeOffset;
    for (const { copy } of this.#others) least = this.#leastOf(copy, least);
    if (this.joining !== undefined) least = this.#leastOf(this.joining, least);
    held.commit(least); // R9
  }

  #leastOf(copy: string, offset: number): number {
    return Math.min(offset, this.acknowledged.get(copy)?.offset ?? 0);
  }

  /** Time until which no other can have been elected. */
  get promisedMs(): number {
    let sentMs = Infinity;
    for (const { copy } of this.#others) {
      const one = this.acknowledged.get(copy);
      sentMs = Math.min(sentMs, one?.sentMs ?? -Infinity);
    }
    if (sentMs < this.#trustsSinceMs) return -Infinity;
    return sentMs + this.#store.failoverMs * (1 - CLOCK_DRIFT_MAX); // R11
  }

  /**
   * The right to serve at present. All members have promised in this epoch, so each
   * follows, and none has effects that this copy lacks (R19).
   *
   * @param pausesWrites for a handover, or for lack of copies
   */
  service(pausesWrites: boolean): Service {
    const { settings, held: { committedOffset, offset }, nowMs } = this.#state;
    const { inSync, awaitsCopy } = this.record;
    const isComplete = inSync.length >= this.#store.minInSync; // R14a
    const isServing = (isComplete || awaitsCopy) && !this.hasHandedOver;
    const untilMs = isServing ? this.promisedMs : -Infinity;
    if (nowMs < untilMs && isComplete) this.#servedMs = nowMs;
    const hasRoom = offset - committedOffset < settings.uncommittedBytesMax;
    const executes = untilMs === -Infinity
      ? "nothing" // R12
      : hasRoom && isComplete && !pausesWrites // R39b
      ? "all"
      : "reads";
    return { executes, committedOffset, untilMs };
  }

  /**
   * Whether it cannot answer, and does not reach the store, which could help: then
   * the others are to elect another (R13b).
   */
  get isMute(): boolean {
    const { failoverMs } = this.#store;
    return this.#state.isPast(this.#servedMs + failoverMs) &&
      this.#store.isSilent(failoverMs); // R13b
  }
}
