/**
 * One process of a shard: who leads, who is in sync, when answers may leave. Events
 * go in, actions come out; it has no clock, no network and no store of its own.
 *
 *              ┌── pre-voted, asks the store (R16) ──▶ candidate ──┐
 *   follower ──┤                                          │        ├──▶ leader
 *      ▲       └── the record names this process (R21) ─────────────┘       │
 *      └── another was elected (R17) ─────────────────────┴─────────────────┘
 *
 * The rules R1 to R39 are those of docs/internals/cluster-protocol.md; each is named where it
 * is kept. docs/internals/decisions/0036-failover.md says why it is pure.
 */

import { assert } from "../../base/assert.ts";
import type {
  Obstacle,
  ShardAction,
  ShardEvent,
  ShardSettings,
} from "./events.ts";
import { type FoundCopy, HeldCopy } from "./held_copy.ts";
import { LeaderRole } from "./leader_role.ts";
import type { LocalPauses } from "./local_pauses.ts";
import type { HeardLeader, Here, ShardMessage } from "./messages.ts";
import { Outage } from "./outage.ts";
import {
  isListed,
  type ListedCopy,
  type RecordMemory,
  type ShardRecord,
} from "./record.ts";
import { RecordCheck } from "./record_check.ts";
import { ReplicaRole } from "./replica_role.ts";
import { MemberState } from "./state.ts";
import { RecordClient } from "./record_client.ts";

/** Dependencies of a member. */
export interface ShardMemberParts {
  readonly settings: ShardSettings;
  /** Number of this process, no other's: random. */
  readonly run: string;
  /** A number that no other copy has: random. */
  newCopy(): string;
  /** Data that the process starts with; undefined: none. */
  readonly found: FoundCopy | undefined;
  /** The record as an earlier process of the node knew it. */
  readonly memory?: RecordMemory;
  /** The pauses of the process, which outlast its membership of a shard. */
  readonly pauses?: LocalPauses;
}

/** The state machine of elections and the in-sync set, for one process. */
export class ShardMember {
  readonly #state: MemberState;
  readonly #store: RecordClient;
  readonly #check: RecordCheck;
  readonly #outage: Outage;
  readonly #replica: ReplicaRole;
  /** Undefined unless it leads. */
  #leader: LeaderRole | undefined = undefined;
  #hasLeft = false;
  /** It has stepped down, and a command that it began as the leader still runs (R23). */
  #isDraining = false;

  constructor(
    { settings, run, newCopy, found, memory, pauses }: ShardMemberParts,
    nowMs: number,
  ) {
    const held = new HeldCopy(found, newCopy(), settings.isDurable);
    const state = new MemberState(settings, run, held, nowMs, pauses);
    const store = new RecordClient(state, memory);
    const check = new RecordCheck(state, store);
    const here = () => this.#here("");
    this.#state = state;
    this.#store = store;
    this.#check = check;
    this.#outage = new Outage(state, store);
    this.#replica = new ReplicaRole(state, store, check, newCopy, here);
    if (held.copy !== found?.saved.copy) state.save(); // R2
    store.read();
  }

  /** Number of the copy that it holds. */
  get copy(): string {
    return this.#state.held.copy;
  }

  /** End of the log, as far as it has been told. */
  get offset(): number {
    return this.#state.held.offset;
  }

  /** R38. A write that replicas fail to apply has one copy, which a configured minimum forbids. */
  get mayAcknowledgeReceipt(): boolean {
    const { minInSync } = this.#state.settings;
    return minInSync === "auto" || minInSync === 1;
  }

  /** The number of copies that a write needs. */
  get minInSync(): number {
    return this.#store.minInSync;
  }

  /** Whether it leads, and fewer copies than that can take a write. */
  get lacksCopies(): boolean {
    return this.#leader?.lacksCopies === true;
  }

  /** Whether it waits for other nodes to confirm the record (R26, R27). */
  get isInDoubt(): boolean {
    return this.#check.isInDoubt;
  }

  /** The reported reason why it neither serves nor follows, while there is one. */
  get obstacle(): Obstacle | undefined {
    return this.#outage.reported;
  }

  /** From here on the stream should be kept for the other members (R5b). */
  get neededOffset(): number {
    return this.#state.held.neededOffset;
  }

  /** Epoch in which it leads; undefined if it does not. */
  get leadingEpoch(): number | undefined {
    return this.#leader?.epoch;
  }

  /** A tick is due then, if no other event comes before: five times in T at least. */
  get dueMs(): number {
    const { dueMs, nowMs } = this.#state;
    return Math.min(dueMs, nowMs + this.#store.pauseMs);
  }

  /** Actions are to be carried out in order, before the next event. */
  handle(event: ShardEvent, nowMs: number): readonly ShardAction[] {
    if (this.#hasLeft) return [];
    const state = this.#state;
    assert(nowMs >= state.nowMs, "the clock went back");
    const lateMs = nowMs - this.dueMs;
    if (lateMs < 0 && this.#leader?.onlyAdvances(event, nowMs)) {
      // The deadlines that the last decisions have set still hold.
      state.nowMs = nowMs;
      this.#take(event);
      this.#leader.advance();
      return state.takeActions();
    }
    state.pauses.noteEvent(state.nowMs, this.dueMs, nowMs, this.#store.pauseMs);
    state.begin(nowMs);
    if (lateMs > this.#store.pauseMs) {
      this.#leader?.listenAnew();
      this.#check.noteStall(lateMs);
    }
    this.#take(event);
    this.#check.proceed();
    this.#store.check(this.#check.isInDoubt);
    if (this.#isDraining) return state.takeActions(); // R23
    const { isLeaving, others } = state.settings;
    // The last node of a shard leaves nobody behind who could need its copy.
    if (isLeaving && others.length === 0) this.#leave();
    else if (this.#leader === undefined) this.#replica.proceed();
    else this.#leader.proceed(event);
    if (!isRoutine(event)) {
      this.#outage.note((this.#leader ?? this.#replica).obstacle);
    }
    return state.takeActions();
  }

  #take(event: ShardEvent): void {
    const { following, candidacy } = this.#replica;
    switch (event.kind) {
      case "tick":
        return;
      case "message":
        return this.#receive(event.from, event.message);
      case "record":
        return this.#learn(event.record);
      case "no-record":
        return this.#store.restore(undefined);
      case "store-interrupted":
        this.#check.noteInterruption();
        return this.#store.verify();
      case "command":
        this.#state.hasRunningCommand = event.isRunning;
        return this.#isDraining ? this.#endEpoch() : undefined;
      case "diverged":
        return following.disown(event.offset);
      case "kept":
        return this.#leader ? undefined : following.keep(event.offset);
      case "resync":
        return following.resync();
      case "swap":
        return this.#store.fail(event.outcome);
      case "log":
        return this.#grow(event);
      case "loaded":
        return following.finishLoading(event.link, event.offset);
      case "disconnected":
        return following.disconnect(event.link);
      case "unreachable":
        following.doubt(event.node);
        return this.#leader?.doubt(event.node);
      case "stream-killed":
        return this.#leader?.noteKilledStream(event.backlogBytes);
      case "busy":
        this.#replica.noteBusy(event.node, event.limitMs);
        return this.#leader?.noteBusy(event.node, event.limitMs);
      case "ended": {
        const leader = this.#store.record?.leader;
        candidacy.noteEnded(event.run);
        if (leader?.run === event.run) following.doubt(leader.node);
        return this.#leader?.noteEnded(event.run);
      }
      case "clock-stopped":
        return this.#leader?.distrustClock();
      case "journal":
        if (event.epoch !== this.#leader?.epoch) return;
        return this.#leader.writeJournal(event.text);
      case "settings":
        this.#state.settings = event.settings;
        return;
      case "failover": {
        const { mode, timeoutMs, target } = event;
        const isOverruled = mode === "takeover" && this.#check.isInDoubt;
        if (this.#leader !== undefined && isOverruled) this.#stepDown();
        if (this.#leader === undefined) {
          this.#replica.requestFailover(mode, timeoutMs);
        } else if (mode === "takeover") this.#leader.waiveMinimum(timeoutMs);
        else this.#leader.offer(timeoutMs, target);
      }
    }
  }

  #grow(
    { offset, durableOffset, streamOffset }: Extract<
      ShardEvent,
      { kind: "log" }
    >,
  ): void {
    const { held } = this.#state;
    if (held.grow(offset, durableOffset, streamOffset)) this.#state.save();
    this.#replica.following.acknowledge();
  }

  // ------------------------------------------------------------------- messages

  #receive(from: string, message: ShardMessage): void {
    const { following, preVote } = this.#replica;
    const leader = this.#leader;
    switch (message.kind) {
      case "follow":
        this.#replica.candidacy.backoff.noteAlive(
          message.run,
          this.#state.nowMs,
        );
        // Another was elected, but for that this leader could answer.
        if (message.acceptedEpoch > (leader?.epoch ?? Infinity)) {
          return this.#stepDown();
        }
        return leader?.answer(from, message);
      case "ack":
        return leader?.acknowledge(from, message);
      case "heartbeat":
        return following.hear(message);
      case "continue":
      case "replace":
      case "full":
        return following.begin(message);
      case "ahead":
        return following.noteAhead(message);
      case "dismissed":
        if (following.dismiss(message)) this.#leave();
        return;
      case "where":
        if (leader === undefined && this.#isSilent) return;
        return this.#state.send(from, this.#here(message.question));
      case "here":
        if (message.question === "") following.hurry(from);
        this.#check.note(from, message);
        this.#replica.compareWith(from, message);
        return preVote.note(from, message);
      case "offer":
        return this.#replica.takeOffer(message);
      case "hand-over":
        return leader?.handOver(from, message);
    }
  }

  /** Whether its log is not final, or it is a candidate that is about to know the outcome. */
  get #isSilent(): boolean {
    return this.#isDraining ||
      (this.#store.request !== undefined && !this.#check.isInDoubt &&
        this.#store.known?.restored === undefined);
  }

  #here(question: string): Here {
    const { settings, held } = this.#state;
    const { isLeaving, isStopping, priority, hasDiskError, damage } = settings;
    const leader = this.#leader === undefined
      ? this.#heardLeader
      : this.#leader.name;
    const laterEpochs = held.epochs.laterThan(held.offset);
    return {
      kind: "here",
      question,
      copy: held.copy,
      position: (held.replaced ?? held).position,
      ...laterEpochs.length > 0 && { laterEpochs },
      ...(damage || held.replaced) && { isDamaged: true },
      priority: isLeaving || isStopping || hasDiskError || damage
        ? 0
        : priority,
      leader,
      record: this.#check.own,
    };
  }

  get #heardLeader(): HeardLeader | undefined {
    const { leader, heardMs } = this.#replica.following;
    return leader && { ...leader, silentMs: this.#state.nowMs - heardMs };
  }

  // ------------------------------------------------------------- changes of role

  #learn(record: ShardRecord): void {
    const { record: before } = this.#store;
    if (!this.#store.learn(record)) return;
    const { epoch, leader } = record;
    if (before !== undefined) this.#noteMembers(before, record);
    const isReplaced = epoch !== this.#leader?.epoch ||
      leader?.run !== this.#state.run;
    if (this.#leader !== undefined && isReplaced) this.#stepDown();
    // R1: the process, not the node; and once an epoch, whatever is heard late.
    if (leader?.run !== this.#state.run) return;
    if (epoch <= this.#state.held.acceptedEpoch) return;
    // The copy was given up during a handover to it, so the others elect again.
    if (!isListed(record.inSync, this.copy)) return;
    const isRecovery = record.recovery?.gaps.at(-1)?.epoch === epoch;
    const lost = before?.inSync.filter((one) =>
      isRecovery && !isListed(record.inSync, one.copy)
    );
    this.#lead(record, before, lost ?? []);
  }

  #noteMembers(before: ShardRecord, after: ShardRecord): void {
    const onlyIn = (one: ShardRecord, other: ShardRecord) =>
      one.inSync.filter(({ copy }) => !isListed(other.inSync, copy))
        .map(({ node }) => node);
    const joined = onlyIn(after, before);
    const left = onlyIn(before, after);
    if (joined.length + left.length === 0) return;
    const count = after.inSync.length;
    const note = { kind: "in-sync", joined, left, count } as const;
    this.#state.act({ kind: "note", note });
  }

  #lead(
    { epoch, inSync }: ShardRecord,
    before: ShardRecord | undefined,
    lost: readonly ListedCopy[],
  ): void {
    const { preVote, candidacy, takeoverMs } = this.#replica;
    const hasLostLeader = before !== undefined && candidacy.hasLost(before);
    if (hasLostLeader) candidacy.backoff.noteReplaced(before.leader?.run);
    this.#replica.end();
    const { held, settings } = this.#state;
    // No other copy may continue from damaged data (R32a).
    if (settings.damage && inSync.length === 1) held.epochs.replace([]);
    held.lead(epoch);
    this.#state.save(); // R3
    this.#leader = new LeaderRole(this.#state, this.#store, this.#check);
    this.#leader.waiveMinimum(takeoverMs);
    if (hasLostLeader) this.#leader.doubt(before.leader?.node ?? "");
    this.#state.act({ kind: "lead", epoch, lost });
    for (const to of preVote.nodes) this.#state.send(to, this.#here(""));
  }

  #stepDown(): void {
    this.#leader = undefined;
    // Another epoch has begun, so nothing that was asked for in this one will be done.
    this.#store.settle();
    this.#endEpoch();
    this.#state.act({ kind: "step-down" }); // R12
    this.#store.read();
  }

  /** Effects of a command belong to the epoch in which it began, however late they come. */
  #endEpoch(): void {
    const { held, nowMs, hasRunningCommand } = this.#state;
    this.#isDraining = hasRunningCommand; // R23
    if (hasRunningCommand) return;
    this.#replica.following.heardMs = nowMs;
    held.epochs.cut(held.offset);
  }

  /** Nobody needs this copy any more. */
  #leave(): void {
    if (this.#leader !== undefined) this.#stepDown();
    this.#replica.end();
    this.#hasLeft = true;
    this.#state.act({ kind: "left" });
  }
}

/** Whether an event is one of thousands that tell how far everyone is. */
function isRoutine(event: ShardEvent): boolean {
  return event.kind === "log" ||
    (event.kind === "message" && event.message.kind === "ack");
}
