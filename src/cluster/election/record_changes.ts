/**
 * The changes of the record that a leader asks for, one at a time: who joins the
 * in-sync set, who leaves it, who leads next, what the journal says.
 */

import type { RemovalReason } from "./events.ts";
import type { AcknowledgedCopy, Leadership } from "./leadership.ts";
import type { Follow, HandOver } from "./messages.ts";
import {
  isListed,
  type ListedCopy,
  type Process,
  type ShardState,
  withCopy,
  withoutCopy,
} from "./record.ts";
import { SlowMembers } from "./slow_members.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** A member that promises, but gets no further for so many times T, is as good as silent. */
const STANDSTILL = 4;

/** A killed replica waits so many times T for its removal; after that it continues. */
const KILL_TIMEOUTS = 8;

/** Members have so many times T to find a leader again that was mute. */
const RETURN_TIMEOUTS = 2;

/** A planned change of leader, for which nothing more is written (R21). */
interface Handover {
  readonly target: string;
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** Chooses the leader's next change of the record. */
export class RecordChanges {
  /** The journal that the record is to have; undefined: the one that it has. */
  journal: string | undefined = undefined;
  readonly #state: MemberState;
  readonly #store: RecordClient;
  readonly #leadership: Leadership;
  readonly #slow: SlowMembers;
  #handover: Handover | undefined = undefined;
  /** Since then it has listened: before, silence says nothing about the others. */
  #listensSinceMs: number;
  /** Nodes that must be heard again, since when. */
  readonly #doubtedMs = new Map<string, number>();
  /** When a member was last excused for being busy, by node. */
  readonly #busyMs = new Map<string, number>();
  /** The size of the backlog at the latest CLIENT KILL of a replica, and until when that counts. */
  #killed = { backlogBytes: Infinity, untilMs: -Infinity };
  /** A copy that has so much will soon have everything. */
  #nearOffset: number;
  #nextNearOffset: number;
  #joiningMs = -Infinity;
  /** The last member, which fell silent during a shutdown. It stays even if its connection times out. */
  #spared: string | undefined = undefined;
  /** Until then, members that are not heard yet are on their way back (R14c). */
  #returnsUntilMs = -Infinity;
  /** Until then, an operator lets the default minimum fall to one (R39c). */
  #waivedUntilMs = -Infinity;

  constructor(
    state: MemberState,
    store: RecordClient,
    leadership: Leadership,
  ) {
    this.#state = state;
    this.#store = store;
    this.#leadership = leadership;
    this.#slow = new SlowMembers(state, store, leadership);
    this.#listensSinceMs = state.nowMs;
    this.#nearOffset = leadership.startOffset;
    this.#nextNearOffset = leadership.startOffset;
  }

  /** To be called after a time in which the process stood still. */
  listenAnew(): void {
    this.#listensSinceMs = this.#state.nowMs;
    this.#doubtedMs.clear();
  }

  /** To be called while it sends no heartbeats, and so cannot be answered (R13b). */
  noteMute(): void {
    const graceMs = RETURN_TIMEOUTS * this.#store.failoverMs;
    this.#returnsUntilMs = this.#state.nowMs + graceMs;
  }

  /** The operator accepts one copy if the shard cannot serve otherwise; 0 ends that. */
  waiveMinimum(durationMs: number): void {
    this.#waivedUntilMs = this.#state.nowMs + durationMs;
  }

  /** The size below which the set does not shrink. */
  get #minInSync(): number {
    const { nowMs, settings } = this.#state;
    const isWaived = settings.minInSync === "auto" &&
      nowMs < this.#waivedUntilMs;
    return isWaived ? 1 : this.#store.minInSync;
  }

  /** The listed copies that can take a write at present, this one included. */
  get liveCount(): number {
    const { record: { inSync }, acknowledged } = this.#leadership;
    const { held, nowMs } = this.#state;
    return inSync.filter(({ node, copy }) => {
      if (copy === held.copy) return true;
      const sentMs = acknowledged.get(copy)?.sentMs ?? -Infinity;
      return sentMs >= (this.#doubtedMs.get(node) ?? -Infinity) &&
        (nowMs < sentMs + this.#store.failoverMs || this.isBusy(node));
    }).length;
  }

  /** A node is silent unless it is heard from now on. */
  doubt(node: string): void {
    this.#doubtedMs.set(node, this.#state.nowMs);
  }

  /** An operator has closed the stream of some replica. */
  noteKilledStream(backlogBytes: number): void {
    const untilMs = this.#state.nowMs + KILL_TIMEOUTS * this.#store.failoverMs;
    this.#killed = { backlogBytes, untilMs };
  }

  /**
   * Whether a member that asks for its stream again is to be removed first (R14b). After
   * CLIENT KILL, no more than the backlog is kept for it, unless the set needs it (R14a).
   */
  removesBeforeResync(node: string, { copy, position }: Follow): boolean {
    const { held, nowMs } = this.#state;
    const leadership = this.#leadership;
    const { backlogBytes, untilMs } = this.#killed;
    const isRemoved = nowMs < untilMs && leadership.isMember(copy) &&
      leadership.record.inSync.length > this.#store.minInSync &&
      held.offset - position.offset > backlogBytes;
    if (isRemoved) this.doubt(node);
    return isRemoved;
  }

  /** A busy member counts as heard, but no longer than `limitMs` without progress. */
  noteBusy(node: string, limitMs: number): void {
    const { record: { inSync }, acknowledged } = this.#leadership;
    const listed = inSync.find((one) => one.node === node);
    const one = listed && acknowledged.get(listed.copy);
    // A failover does not wait for a member that has yet to follow this leader.
    if (one === undefined) return;
    if (this.#state.hasListened(one.progressMs, limitMs)) return;
    this.#busyMs.set(node, this.#state.nowMs);
  }

  /** Whether a member has been excused for being busy within T. */
  isBusy(node: string): boolean {
    const busyMs = this.#busyMs.get(node) ?? -Infinity;
    return this.#state.nowMs < busyMs + this.#store.failoverMs;
  }

  /** To be called with each heartbeat. */
  noteBeat(): void {
    this.#nearOffset = this.#nextNearOffset;
    this.#nextNearOffset = this.#state.held.offset;
  }

  /** A member that wants to lead is let to, until the time is up. */
  handOver(target: string, { timeoutMs }: HandOver): void {
    if (!this.#leadership.hasMember(target)) return;
    const sinceMs = this.#handover?.sinceMs ?? this.#state.nowMs;
    const untilMs = this.#state.nowMs + timeoutMs;
    this.#handover = { target, sinceMs, untilMs };
  }

  /** Whether writes have to wait for that. Without the store it would be in vain. */
  get isHandingOver(): boolean {
    return this.#handover !== undefined &&
      this.#store.heardMs >= this.#handover.sinceMs;
  }

  /** Whether no change is under way, and none waits for the progress of a copy. */
  get isAtRest(): boolean {
    return this.#handover === undefined && this.#store.request === undefined &&
      !this.#leadership.hasOutsiders;
  }

  /** The next change to ask for, if there is one. */
  next(): ShardState | undefined {
    this.#checkHandover();
    if (this.#store.request !== undefined) return undefined; // R13a
    const { epoch, leader, inSync, failoverMs, restored, awaitsCopy } =
      this.#leadership.record;
    const successor = this.#successor(inSync);
    if (successor !== undefined) {
      return { epoch: epoch + 1, leader: successor, inSync, failoverMs }; // R21
    }
    const set = this.#joined(inSync) ?? this.#reduced(inSync);
    const { settings } = this.#state;
    const { journal } = this;
    const stillAwaits = awaitsCopy && set === undefined && this.#minInSync > 1;
    // Any change takes the mark off a record that was put back.
    const isAsWanted = set === undefined && restored === undefined &&
      settings.failoverMs === failoverMs && (stillAwaits || !awaitsCopy) &&
      (journal === undefined || journal === this.#leadership.record.journal);
    if (isAsWanted) return undefined;
    return {
      epoch,
      leader,
      inSync: set ?? inSync,
      failoverMs: settings.failoverMs,
      ...journal !== undefined && { journal },
      ...stillAwaits && { awaitsCopy },
      ...set !== undefined && set.length < inSync.length &&
        { recovery: this.#leadership.raisedFloor },
    };
  }

  // ------------------------------------------------------------------- handover

  #checkHandover(): void {
    if (this.#handover === undefined) return;
    if (!this.isHandingOver) this.#store.read();
    if (this.#leadership.hasHandedOver) return;
    if (!this.#state.isPast(this.#handover.untilMs)) return;
    // Nothing has been asked for, so it may resume.
    this.#handover = undefined;
  }

  /** The process that can take over at this moment. */
  #successor(inSync: readonly ListedCopy[]): Process | undefined {
    if (this.#handover === undefined || !this.isHandingOver) return undefined;
    const { held: { offset, committedOffset }, nowMs } = this.#state;
    // All answers have left when everything is committed and promised.
    const isReady = committedOffset === offset &&
      !this.#state.hasRunningCommand && // R23
      nowMs < this.#leadership.promisedMs;
    if (!isReady) return undefined;
    const { target } = this.#handover;
    const successor = inSync.find(({ node }) => node === target);
    const run = successor &&
      this.#leadership.acknowledged.get(successor.copy)?.run;
    return run === undefined ? undefined : { node: target, run };
  }

  // ------------------------------------------------------------------ the set

  /** Half of T, so that members are removed before others campaign (R14b). */
  #silenceOf({ node, copy }: ListedCopy): RemovalReason | undefined {
    const { failoverMs } = this.#store;
    const one = this.#leadership.acknowledged.get(copy);
    const sentMs = one?.sentMs ?? -Infinity;
    if (sentMs < (this.#doubtedMs.get(node) ?? -Infinity)) {
      return "disconnected";
    }
    const excusedMs = Math.max(
      this.#busyMs.get(node) ?? -Infinity,
      this.#listensSinceMs,
    );
    const sinceMs = Math.max(sentMs, excusedMs);
    const movedMs = Math.max(one?.progressMs ?? -Infinity, excusedMs);
    if (this.#state.hasListened(sinceMs, failoverMs / 2)) return "silent"; // R14b
    const isStuck = this.#state.hasListened(movedMs, failoverMs * STANDSTILL);
    return isStuck ? "stuck" : undefined;
  }

  /** Whether a silent member has used up the allowance for overload that it announced. */
  #isOverdue(copy: string): boolean {
    const one = this.#leadership.acknowledged.get(copy);
    if (!one?.overloadMs) return true;
    const timeoutMs = this.#store.failoverMs / 2 + one.overloadMs;
    return this.#state.isPast(one.sentMs + timeoutMs);
  }

  #joined(inSync: readonly ListedCopy[]): readonly ListedCopy[] | undefined {
    const leadership = this.#leadership;
    const { held, nowMs } = this.#state;
    const neededOffset = Math.max(
      held.committedOffset,
      leadership.startOffset,
    ); // R15
    const one = this.#joining(inSync);
    if (one === undefined) {
      leadership.joining = undefined;
      return undefined;
    }
    if (leadership.joining !== one.copy) this.#joiningMs = nowMs;
    // From now on nothing is committed without it, so that it gets there under load, too.
    leadership.joining = one.copy;
    if (one.offset < neededOffset) return undefined;
    return withCopy(inSync, { node: one.node, copy: one.copy });
  }

  /** The copy that is to join next. */
  #joining(inSync: readonly ListedCopy[]): AcknowledgedCopy | undefined {
    const { acknowledged, joining } = this.#leadership;
    const { settings: { others } } = this.#state;
    const canJoin = (one: AcknowledgedCopy) =>
      !isListed(inSync, one.copy) && others.includes(one.node) &&
      !one.isDetached && this.#silenceOf(one) === undefined &&
      !this.#slow.isOnProbation(one);
    const present = joining && acknowledged.get(joining);
    if (
      present && canJoin(present) &&
      !this.#state.isPast(this.#joiningMs + this.#store.pauseMs)
    ) return present;
    for (const one of acknowledged.values()) {
      if (one.offset >= this.#nearOffset && canJoin(one)) return one;
    }
    return undefined;
  }

  #reasonToRemove(one: ListedCopy): RemovalReason | undefined {
    if (!this.#state.settings.others.includes(one.node)) return "left";
    if (!this.#state.isPast(this.#returnsUntilMs)) return undefined; // R14c
    const reason = this.#silenceOf(one);
    const isExcused = reason === "silent" && !this.#isOverdue(one.copy);
    if (reason !== undefined && !isExcused) return reason;
    return this.#slow.isSlow(one.copy, this.#listensSinceMs)
      ? "slow"
      : undefined; // R37
  }

  #reduced(inSync: readonly ListedCopy[]): readonly ListedCopy[] | undefined {
    const { settings, held } = this.#state;
    if (inSync.length <= this.#minInSync) return undefined; // R14a
    for (const one of inSync) {
      const { node, copy } = one;
      if (copy === held.copy) continue;
      const reason = this.#reasonToRemove(one);
      if (reason === undefined) continue;
      if (settings.isStopping && inSync.length === 2) { // R35
        if (reason === "silent" || reason === "stuck") this.#spared = copy;
        if (this.#spared === copy) continue;
      }
      if (reason !== "disconnected") this.#slow.noteRemoved(one);
      this.#state.act({
        kind: "note",
        note: { kind: "removes", node, reason },
      });
      return withoutCopy(inSync, copy);
    }
    return undefined;
  }
}
