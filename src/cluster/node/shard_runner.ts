/**
 * This server as a member of its shard: the core of the shard (src/cluster/election) is
 * told what happens, and what it decides is done here, in order.
 *
 * Events wait for the end of the turn in which they happen, since clients that are
 * released go on at once.
 */

import type { SetTimer } from "../../base/platform.ts";
import { toBytes } from "../../base/byte_string.ts";
import { defer } from "../../base/defer.ts";
import { sha1 } from "../../base/sha1.ts";
import type {
  Executable,
  ShardAction,
  ShardEvent,
  ShardSettings,
} from "../election/events.ts";
import type { FoundCopy, SavedCopy } from "../election/held_copy.ts";
import type { LocalPauses } from "../election/local_pauses.ts";
import { ShardMember } from "../election/member.ts";
import {
  parseRecord,
  type RecordMemory,
  recordText,
  type ShardRecord,
  type ShardState,
} from "../election/record.ts";
import type { Entry, Outcome, Store, Watch } from "../metadata_store/store.ts";
import { newerFormatOf } from "../topology/formats.ts";
import { shardKey } from "../topology/store_keys.ts";
import { type OutboxParts, ShardOutbox } from "./shard_outbox.ts";
import {
  abortedText,
  FailoverLog,
  type FailoverLogParts,
  problemText,
} from "./failover_log.ts";
import type {
  Direction,
  MasterAddress,
} from "../../replication/protocol/mod.ts";

/** Dependencies of {@linkcode ShardRunner}. */
export interface ShardRunnerParts extends OutboxParts, FailoverLogParts {
  readonly setTimer: SetTimer;
  readonly store: Store;
  /** Id of the shard. */
  readonly shard: string;
  readonly settings: ShardSettings;
  /** Number of this process, and numbers that nothing else has. */
  readonly run: string;
  newId(): string;
  /** Data that the process starts with, which the replication has loaded. */
  readonly found: FoundCopy | undefined;
  /** The record as an earlier process knew it, and how to keep that for the next. */
  readonly memory?: RecordMemory;
  remember?(memory: RecordMemory): void;
  /** The pauses of the process, which outlast its membership of a shard. */
  readonly pauses?: LocalPauses;
  readonly replication: ShardReplication;
  /** Address of a node for replicas. */
  addressOf(node: string): MasterAddress;
  /** It has sent or answered a heartbeat. */
  onHeartbeat?(): void;
  /** Whether replies wait until the replicas in sync have what they tell of. */
  awaitsReplicas(): boolean;
  /** Keeps facts about the copy; returns when they are on disk, if the copy is. */
  save(copy: SavedCopy): void;
  /** Commands of clients may be executed so far; undefined: this server does not lead. */
  onService(executes: Executable | undefined): void;
  /** Whether a command is under way whose effects are not in the stream yet. */
  hasRunningCommand?(): boolean;
  /** It has stepped down, or is forced to, while a command was under way (R23). */
  onDeposedCommand?(): void;
  /** The data are the shard's from here on: a snapshot was loaded, or this node leads. */
  onAuthoritative?(): void;
  /** More of the log is committed. */
  onCommitted?(): void;
  /** A failover to this node, which somebody has asked for, does not happen. */
  readonly onFailoverAborted?: (text: string) => void;
  /** The record has become this. */
  onRecord(entry: Entry): void;
  /** The record to begin with if the store has none; undefined: others have to know. */
  newRecord(): ShardState | undefined;
  /** The record is gone: the store has lost it, or the shard's last node has removed it. */
  onStoreLost(): void;
  /** The node is no longer in the shard. */
  onLeft(): void;
}

/** Part of the replication that a shard directs. */
export interface ShardReplication {
  readonly offset: number;
  readonly startOffset: number;
  /** Whether the data are exactly what the stream says up to its offset. */
  readonly isIntact: boolean;
  /** Whether they have that offset at all, if only with the losses of a repair. */
  readonly hasPosition: boolean;
  /** Called when the stream has more. */
  set onGrown(onGrown: () => void);
  /** The stream stays from the returned offset on. */
  set keepFrom(offset: () => number);
  /** Frees the part of the stream that exceeds the backlog and is no longer needed. */
  trim(): void;
  rest(address: MasterAddress): void;
  follow(address: MasterAddress, direction: Direction): void;
  /** Applies what was acknowledged on receipt; false while a command of that still runs. */
  applyAcknowledged(): boolean;
  restart(offset: number): void;
  lead(historyId: string): void;
  release(committedOffset: number, untilMs: number): void;
}

/** Name of the history of a leadership, the same for all members. */
export function historyOf(shard: string, epoch: number): string {
  return sha1(toBytes(`${shard}:${epoch}`)).toHex();
}

/** A tick leaves the next heartbeat so much time to make it needless. */
const HEARTBEAT_MARGIN_MS = 3;

/** The address of a master that is not known. */
export const NOBODY: MasterAddress = { host: "", port: 0 };

/** Feeds events to the shard's state machine, and carries out its actions. */
export class ShardRunner {
  readonly #parts: ShardRunnerParts;
  readonly #member: ShardMember;
  readonly #recordKey: string;
  readonly #outbox: ShardOutbox;
  readonly #failoverLog: FailoverLog;
  #watch: Watch | undefined = undefined;
  /** It did not answer last. */
  #isStoreAway = false;
  /** Texts of records as the store has them. */
  readonly #texts = new WeakMap<ShardRecord, string>();
  #knowsRecord: boolean;
  #hasRunningCommand = false;
  readonly #events: ShardEvent[] = [];
  #isScheduled = false;
  #hasGrown = false;
  /** The end of what was acknowledged on receipt, until the member is told of it; else 0. */
  #receivedOffset = 0;
  /** Data are being replaced: offsets mean nothing meanwhile. */
  #isLoading = false;
  /** The member has given up data that the replication has yet to replace. */
  #hasOldData = false;
  #executes: Executable | undefined = undefined;
  #leaseEndMs = -Infinity;
  #cancelTick: (() => void) | undefined = undefined;
  #timerMs = Infinity;
  /** Whether the present events have led to a heartbeat. */
  #hasSentHeartbeat = false;
  #isClosed = false;
  /** While it leads: everything up to here is in every copy in sync. */
  committedOffset = 0;

  constructor(parts: ShardRunnerParts) {
    const { replication, settings, run, found, memory, pauses } = parts;
    this.#knowsRecord = memory !== undefined;
    this.#parts = parts;
    this.#recordKey = shardKey(parts.shard);
    this.#outbox = new ShardOutbox(parts);
    this.#failoverLog = new FailoverLog(parts);
    this.#member = new ShardMember(
      { settings, run, newCopy: () => parts.newId(), found, memory, pauses },
      parts.clock.monotonicMs(),
    );
    replication.rest(NOBODY);
    replication.keepFrom = () => this.#member.neededOffset;
    replication.onGrown = () => {
      this.#hasGrown = true;
      this.#schedule();
    };
    this.tell({ kind: "tick" });
  }

  /** Number of the copy that this server holds. */
  get copy(): string {
    return this.#member.copy;
  }

  /** Epoch in which this server leads; undefined if it does not. */
  get leadingEpoch(): number | undefined {
    return this.#member.leadingEpoch;
  }

  /** Whether it leads, and no other node can have been elected by now (R11). */
  get holdsLease(): boolean {
    return this.#executes !== undefined &&
      this.#parts.clock.monotonicMs() < this.#leaseEndMs;
  }

  /** Whether it waits for other nodes to confirm the record. */
  get isInDoubt(): boolean {
    return this.#member.isInDoubt;
  }

  /** The number of copies that a write needs. */
  get minInSync(): number {
    return this.#member.minInSync;
  }

  /** Whether it leads, and fewer copies than that can take a write. */
  get lacksCopies(): boolean {
    return this.#member.lacksCopies;
  }

  /** The logged reason why it neither serves nor replicates, while there is one. */
  get problem(): string | undefined {
    const { obstacle } = this.#member;
    return obstacle && problemText(obstacle);
  }

  /** Whether it has found no master for a while. */
  get isLeaderless(): boolean {
    return (this.#member.obstacle?.kind ?? "protected") !== "protected";
  }

  /** When this server took the place of a master that it followed, in monotonic time. */
  get takenOverMs(): number {
    return this.#failoverLog.takenOverMs;
  }

  /** Whether the data have all that this copy has acknowledged. */
  get hasAcknowledged(): boolean {
    return this.#parts.replication.offset >= this.#receivedOffset;
  }

  /** Has the core look at an event, soon. */
  tell(event: ShardEvent): void {
    this.#events.push(event);
    this.#schedule();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTick?.();
    this.#outbox.close();
    this.#watch?.close();
  }

  // ------------------------------------------------------------------- events

  #schedule(): void {
    if (this.#isScheduled || this.#isClosed) return;
    this.#isScheduled = true;
    defer(this.#run);
  }

  readonly #run = (): void => {
    const isApplied = this.#isClosed || this.#applyAcknowledged();
    this.#isScheduled = false;
    // The stream's growth, or its end, leads here again.
    if (!isApplied) return;
    let hasHeartbeat = this.#hasSentHeartbeat = false;
    while (!this.#isClosed) {
      const event = this.#events.length === 0
        ? this.#growth()
        : this.#ownNews(this.#events[0]) ?? this.#takeEvent();
      if (event === undefined) break;
      this.#handle(event);
      hasHeartbeat ||= event.kind === "message" &&
        event.message.kind === "heartbeat";
    }
    if (hasHeartbeat || this.#hasSentHeartbeat) {
      this.#parts.onHeartbeat?.();
      this.#timerMs = Infinity;
    }
    this.#awaitTick(hasHeartbeat ? HEARTBEAT_MARGIN_MS : 0);
  };

  /** `shift` is a call into V8's runtime. */
  #takeEvent(): ShardEvent | undefined {
    const events = this.#events;
    return events.length === 1 ? events.pop() : events.shift();
  }

  /** R38. The member decides nothing while the data lack what was acknowledged. */
  #applyAcknowledged(): boolean {
    if (this.#receivedOffset === 0) return true;
    if (!this.#parts.replication.applyAcknowledged()) return false;
    if (!this.hasAcknowledged) {
      this.#hasGrown = false;
      this.#disown();
    }
    this.#receivedOffset = 0;
    return true;
  }

  #acknowledgeReceipt(offset: number): boolean {
    if (!this.#member.mayAcknowledgeReceipt) return false;
    if (!this.#outbox.acknowledgeReceipt(this.copy, offset)) return false;
    this.#receivedOffset = offset;
    return true;
  }

  /**
   * Whatever may change the role is decided on the log as it is, with the knowledge of
   * a command that is going to add to it (R23). Acknowledgements change no role.
   */
  #ownNews(next: ShardEvent): ShardEvent | undefined {
    if (next.kind === "message" && next.message.kind === "ack") {
      return undefined;
    }
    if (next.kind === "message" && next.message.kind === "follow") this.#trim();
    const { offset } = this.#parts.replication;
    const isRunning = this.#parts.hasRunningCommand?.() === true;
    const isWriter = this.#executes !== undefined || this.#hasRunningCommand;
    if (isWriter && offset > this.#member.offset) this.#hasGrown = true;
    const growth = this.#growth();
    if (growth !== undefined) return growth;
    if (!isWriter || isRunning === this.#hasRunningCommand) return undefined;
    this.#hasRunningCommand = isRunning;
    return { kind: "command", isRunning };
  }

  /** The answer to a replica does not count on a stream that the next write would free. */
  #trim(): void {
    const { replication } = this.#parts;
    const { startOffset } = replication;
    replication.trim();
    if (replication.startOffset !== startOffset) this.#hasGrown = true;
  }

  /** All that has been added to the log, as one event. */
  #growth(): ShardEvent | undefined {
    if (!this.#hasGrown || this.#isLoading) return undefined;
    this.#hasGrown = false;
    const { offset, startOffset } = this.#parts.replication;
    return {
      kind: "log",
      offset,
      durableOffset: 0,
      streamOffset: startOffset,
    };
  }

  #handle(event: ShardEvent): void {
    if (event.kind === "loaded") this.#isLoading = false;
    const nowMs = this.#parts.clock.monotonicMs();
    for (const action of this.#member.handle(event, nowMs)) this.#act(action);
  }

  #awaitTick(marginMs: number): void {
    const { dueMs } = this.#member;
    if (this.#isClosed || dueMs === Infinity) return;
    // One that comes too early does no harm, and costs less than a timer per write.
    if (this.#timerMs <= dueMs) return;
    this.#cancelTick?.();
    this.#timerMs = dueMs;
    const delayMs = dueMs - this.#parts.clock.monotonicMs() + marginMs;
    this.#cancelTick = this.#parts.setTimer(() => {
      this.#timerMs = Infinity;
      this.tell({ kind: "tick" });
    }, Math.max(0, Math.ceil(delayMs)));
  }

  // ------------------------------------------------------------------ actions

  #act(action: ShardAction): void {
    const { replication, save, onLeft } = this.#parts;
    switch (action.kind) {
      case "send":
        this.#hasSentHeartbeat ||= action.message.kind === "heartbeat";
        return this.#outbox.send(action.to, action.message);
      case "read":
        return this.#read();
      case "swap":
        return this.#swap(action.base, action.next);
      case "restore":
        return this.#restore(action.base, action.next);
      case "remember":
        return this.#parts.remember?.(action.memory);
      case "save":
        return save(action.saved);
      case "lead":
        this.#failoverLog.noteElected(
          action.epoch,
          action.lost.map(({ node }) => node),
        );
        this.#leaseEndMs = -Infinity;
        this.#serve("nothing");
        replication.lead(this.#historyOf(action.epoch));
        return this.#parts.onAuthoritative?.();
      case "step-down":
        this.#parts.log.notice(
          "This node is no longer the master of its shard",
        );
        if (this.#hasRunningCommand) this.#parts.onDeposedCommand?.();
        replication.rest(NOBODY);
        return this.#serve(undefined);
      case "end-command":
        return this.#parts.onDeposedCommand?.();
      case "serve":
        if (this.#parts.awaitsReplicas()) {
          replication.release(action.committedOffset, action.untilMs);
        } else replication.release(Infinity, Infinity);
        this.committedOffset = action.committedOffset;
        this.#leaseEndMs = action.untilMs;
        this.#parts.onCommitted?.();
        return this.#serve(action.executes);
      case "take-stream":
      case "take-copy":
        return this.#follow(action);
      case "unfollow":
        return this.#unfollow();
      case "left":
        return onLeft();
      case "note":
        if (action.note.kind === "failover-given-up") {
          this.#parts.onFailoverAborted?.(abortedText(action.note.reason));
        }
        return this.#failoverLog.note(action.note);
    }
  }

  #serve(executes: Executable | undefined): void {
    if (executes === this.#executes) return;
    this.#executes = executes;
    if (executes === "all") this.#failoverLog.noteServing();
    this.#parts.onService(executes);
  }

  #historyOf(epoch: number): string {
    return historyOf(this.#parts.shard, epoch);
  }

  #follow(
    action: Extract<ShardAction, { kind: "take-stream" | "take-copy" }>,
  ): void {
    const { addressOf, replication } = this.#parts;
    const { leader, link, epoch } = action;
    const copy = action.kind === "take-copy" ? action : undefined;
    if (copy === undefined && !this.#isAsTold) return this.#disown();
    this.#isLoading = copy !== undefined;
    this.#hasOldData = copy?.isInPlace === false;
    this.#outbox.follow(
      action.kind === "take-stream" ? action.committedOffset : 0,
      copy !== undefined || replication.offset === 0,
    );
    this.#failoverLog.noteFollowing();
    replication.follow(addressOf(leader), {
      historyId: this.#historyOf(epoch),
      copy,
      onLoaded: (offset) => {
        this.#hasOldData = false;
        this.tell({ kind: "loaded", link, offset });
        this.#parts.onAuthoritative?.();
      },
      onConnected: () => this.#outbox.noteConnected(),
      onReceived: (offset) => this.#acknowledgeReceipt(offset),
      onEnd: () => this.tell({ kind: "disconnected", link }),
    });
  }

  /** Whether the data are what the member takes them for. */
  get #isAsTold(): boolean {
    const { isIntact, offset } = this.#parts.replication;
    return isIntact && offset === this.#member.offset;
  }

  #unfollow(): void {
    const { replication } = this.#parts;
    replication.rest(NOBODY);
    if (this.#hasOldData && replication.hasPosition) {
      this.#events.unshift({ kind: "kept", offset: replication.offset });
    } else if (this.#isLoading && !this.#isAsTold) this.#disown();
    this.#isLoading = this.#hasOldData = false;
  }

  /** A partial resync would be applied to other data than the leader has compared. */
  #disown(): void {
    const { log, replication } = this.#parts;
    log.warning(
      "This node's data does not match its replication offset; requesting a full sync",
    );
    // Offset 0 stands for no data at all.
    const offset = Math.max(1, replication.offset);
    replication.restart(offset);
    this.#events.unshift({ kind: "diverged", offset });
  }

  // ---------------------------------------------------------------- the record

  #read(): void {
    const { store, log } = this.#parts;
    const key = this.#recordKey;
    store.read(key).then(({ revision, entries }) => {
      if (this.#isClosed) return;
      if (this.#isStoreAway) {
        log.notice("The cluster store is responding again");
      }
      this.#isStoreAway = false;
      this.#watch ??= store.watch(key, revision, {
        onCommit: ({ revision, changes }) => {
          for (const { key: changed, value } of changes) {
            if (changed === key) this.#learn(revision, value);
          }
        },
        onForgotten: () => {
          this.#watch = undefined;
          this.tell({ kind: "store-interrupted" });
        },
        onInterrupted: () => this.tell({ kind: "store-interrupted" }),
      });
      const entry = entries.get(key);
      if (entry !== undefined) this.#learn(entry.revision, entry.value);
      else if (this.#knowsRecord) this.#learn(revision, null);
      else this.#found();
    }, (error) => {
      // The core notices that there is no answer, and asks again, many times a second.
      if (this.#isStoreAway) return;
      this.#isStoreAway = true;
      log.notice(`The cluster store cannot be read: ${error.message}`);
    });
  }

  /** Writes the first record; if somebody else does, that is read at the next look. */
  #found(): void {
    const state = this.#parts.newRecord();
    if (state !== undefined) this.#replace(undefined, state);
  }

  #learn(revision: number, value: string | null): void {
    if (this.#isClosed) return;
    if (value === null) {
      this.#parts.onStoreLost();
      return this.tell({ kind: "no-record" });
    }
    const state = parseRecord(value);
    if (state === undefined) {
      // The node reports a newer format once, instead of at every reading.
      if (newerFormatOf("record", value) !== undefined) return;
      this.#parts.log.warning(
        `The shard's record in the cluster store is invalid: ${value}`,
      );
      return;
    }
    const record = { ...state, revision };
    this.#knowsRecord = true;
    this.#texts.set(record, value);
    this.tell({ kind: "record", record });
    this.#parts.onRecord({ key: this.#recordKey, value, revision });
  }

  #swap(base: ShardRecord, next: ShardState): void {
    this.#replace(base, next).then(({ kind }) => {
      if (kind !== "done") this.tell({ kind: "swap", outcome: kind });
    });
  }

  #restore(base: ShardRecord | undefined, next: ShardState): void {
    this.#replace(base, next).then(({ kind }) => {
      if (kind !== "done") return;
      this.#parts.log.warning(
        `The cluster store has lost the record of this node's shard, or changes to it; restored the record of epoch ${next.epoch}`,
      );
    });
  }

  /** The text is compared, too: a store that was restored gives out revisions again. */
  async #replace(
    base: ShardRecord | undefined,
    next: ShardState,
  ): Promise<Outcome> {
    const key = this.#recordKey;
    const value = recordText(next);
    const conditions = base === undefined ? [{ key, revision: 0 }] : [
      { key, revision: base.revision },
      { key, value: this.#texts.get(base)! },
    ];
    const changes = [{ key, value }];
    const outcome = await this.#parts.store.commit({ conditions, changes });
    if (outcome.kind === "done") this.#learn(outcome.revision, value);
    return outcome;
  }
}
