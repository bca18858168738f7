/**
 * A shard's leader as a participant of cross-shard transactions: it locks, tries commands,
 * votes, decides and commits (T1, T4 to T8 and T11 to T13). `Resolver` finishes what coordinators leave.
 */

import { assert } from "../../../base/assert.ts";
import { latin1FromBytes, pooledLatin1 } from "../../../base/latin1.ts";
import {
  READ_BATCH_BYTES_MAX,
  TRANSACTION_BYTES_MAX,
  TRANSACTION_MS_MAX,
} from "../../../base/limits.ts";
import {
  type ReadonlyTransientMap,
  TransientMap,
} from "../../../base/transient_map.ts";
import type { TransactionLedger } from "../../../persistence/mod.ts";
import {
  NO_ARGUMENT_ROOM,
  NO_ROOM,
  SHORT_ARGUMENTS_BYTES,
  SHORT_REPLY_BYTES,
} from "../../forwarding/copy_budget.ts";
import {
  HAS_WAITER,
  NOT_SERVING,
  Refusal,
  Retry,
  TOO_LARGE,
} from "../errors.ts";
import { HeldLocks, type LockTable, type LockWaiter } from "../lock_table.ts";
import {
  ADVANCE,
  type Author,
  type ControlRequest,
  HAS_MORE,
  isRun,
  type LockSet,
  type Numbered,
  type Reply,
  type Request,
  type Result,
  type RunRequest,
  statusReply,
  WOKE,
} from "../messages.ts";
import { bytesOf } from "../packed_statement.ts";
import { RedoLog } from "../redo_log.ts";
import { isBatched, isUrgent, stepOf } from "../waiters.ts";
import { type Session, whenRecorded } from "./session.ts";
import type { SlotChecks } from "./slot_checks.ts";
import type { SlotGuard } from "./slot_guard.ts";
import {
  type KeyRegistrar,
  selectOf,
  slotsOf,
  type Trials,
  type Workspace,
} from "./trials.ts";
import type { Server } from "../../../server/server.ts";
import type { Routing } from "../../node/routing.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import { PipelineHold } from "./pipeline_holds.ts";
import type { DiskDemand } from "../../../persistence/mod.ts";

/** The parts of the server that a participant uses. */
type ParticipantHost = Pick<
  Server,
  | "clock"
  | "config"
  | "core"
  | "effects"
  | "get"
  | "log"
  | "pause"
  | "settleChanges"
  | "state"
  | "tracking"
>;

/** A transaction's part in this shard. */
export class Branch implements Workspace {
  readonly locks: HeldLocks;
  readonly redo: RedoLog = new RedoLog();
  nowMs = 0;
  mayHaveWritten = false;
  replayedBytes = 0;
  /** Present if the locks are those of pipelines. */
  hold: PipelineHold | undefined = undefined;
  anchor = -1;
  /** Its request that waits for locks. */
  waiting: { readonly place: LockWaiter; readonly number: number } | undefined =
    undefined;
  /** `committed`: that is known, but could not be applied yet. */
  state: "running" | "prepared" | "in doubt" | "committed" = "running";
  hasWarned = false;
  /** The ID of its blocked client, if it has one. */
  waiter = "";
  author: Author | undefined = undefined;

  /** @param session undefined if an earlier leader has prepared it */
  constructor(
    readonly id: string,
    readonly session: Session | undefined,
    readonly untilMs: number,
    isHold: boolean = false,
  ) {
    this.locks = new HeldLocks(!isHold);
  }

  get isBatched(): boolean {
    return isBatched(this.id);
  }

  get hasWrites(): boolean {
    return this.mayHaveWritten && !this.redo.isEmpty;
  }
}

/** The redo log of a branch that has only published messages. */
const NO_EFFECTS = selectOf(0);
const LOCKS_LOST = "TRYAGAIN The cross-shard transaction has lost its locks";

/** A vote with a record, and a decision, wait for the disk (T11). */
function demandOf(status: Reply["status"]): DiskDemand | undefined {
  return status === "prepared" || status === "committed" ? "synced" : undefined;
}

/** The memory for the requests and replies of a participant. */
export interface ResultRoom {
  bytesMax(): number;
  /** Bytes that earlier replies still take of it. */
  unsentBytes(): number;
}

/** Serves the requests of coordinators, and keeps a branch for each transaction in this shard. */
export class Participant {
  readonly #server: ParticipantHost;
  readonly #routing: Routing;
  readonly #guard: SlotGuard;
  readonly #locks: LockTable;
  readonly #checks: SlotChecks;
  readonly #trials: Trials;
  readonly #room: ResultRoom;
  readonly #onChange: () => void;
  readonly #storage: Pick<Storage, "defersWrites">;
  readonly #ledger: TransactionLedger;
  readonly #branches = new TransientMap<string, Branch>();
  /** By transaction: resolves when the blocked clients that its commit has woken are served. */
  readonly #waking = new Map<string, Promise<unknown>>();
  /** Decisions that every participant has applied; they are removed together. */
  #finished: string[] = [];
  /** The epoch in which this node leads. */
  #epoch: number | undefined = undefined;

  /** @param onChange is called when there is work for `sweep`, or a slot may have become free */
  constructor(
    server: ParticipantHost,
    routing: Routing,
    guard: SlotGuard,
    checks: SlotChecks,
    trials: Trials,
    room: ResultRoom,
    onChange: () => void,
  ) {
    this.#server = server;
    this.#routing = routing;
    this.#guard = guard;
    this.#locks = guard.locks;
    this.#checks = checks;
    this.#trials = trials;
    this.#room = room;
    this.#onChange = onChange;
    this.#storage = server.get(Storage);
    this.#ledger = server.get(Storage).ledger;
  }

  get branches(): ReadonlyTransientMap<string, Branch> {
    return this.#branches;
  }

  get isLeading(): boolean {
    return this.#epoch !== undefined;
  }

  get hasFinished(): boolean {
    return this.#finished.length > 0;
  }

  /** Locks end with a leadership, and a new leader locks what is prepared (T1, T5b). */
  lead(epoch: number | undefined): void {
    if (epoch === this.#epoch) return;
    this.#epoch = epoch;
    this.#finished = [];
    this.#server.core.x.slotVersionsTouchAll();
    for (const branch of this.#branches.values()) this.#drop(branch);
    if (epoch === undefined) return;
    for (const { id, anchor, slots } of this.#ledger.prepared.values()) {
      const branch = new Branch(id, undefined, 0);
      branch.anchor = anchor;
      branch.state = "in doubt";
      this.#branches.set(id, branch);
      this.#locks.grant(branch.locks, {
        shared: [],
        exclusive: slots === "all" ? [] : slots,
        whole: slots === "all" ? "exclusive" : undefined,
      });
    }
    this.#onChange();
  }

  /** Whether data may be read now, or changed too (R19). */
  isServing(writes: boolean): boolean {
    return !this.#server.state.isScriptBusy && this.#mayServe(writes);
  }

  #mayServe(writes: boolean): boolean {
    const { pause: { mode }, state } = this.#server;
    return this.isLeading && !state.isEnding && !state.isLoading &&
      (mode === undefined || (mode === "write" && !writes));
  }

  /** A request finds no trial open but that of its own transaction. */
  #need(writes: boolean): void {
    if (writes && this.#storage.defersWrites) throw new Retry(NOT_SERVING);
    const isOpen = this.#trials.open.redo !== undefined;
    if (isOpen ? this.#mayServe(writes) : this.isServing(writes)) return;
    throw new Retry(NOT_SERVING);
  }

  receive(session: Session, request: Numbered<Request>): void {
    const { open } = this.#trials;
    const isOwn = open.redo !== undefined &&
      open.redo === this.#branches.get(request.message.id)?.redo;
    if (isOwn || !open.delays) return this.#serve(session, request);
    open.defer(() => {
      if (!session.isEnded) this.#serve(session, request);
    });
  }

  #serve(session: Session, { number, message }: Numbered<Request>): void {
    this.#attempt(session, number, message.id, () => {
      if (!isRun(message)) this.#control(session, number, message);
      else if (message.kind === "read") this.#read(session, number, message);
      else this.#lock(session, number, message);
    });
  }

  /** A request that fails ends its transaction here, unless that is prepared. */
  #attempt(
    session: Session,
    number: number,
    id: string,
    serve: () => void,
  ): void {
    try {
      serve();
    } catch (error) {
      if (!(error instanceof Retry || error instanceof Refusal)) throw error;
      const branch = this.#branches.get(id);
      if (branch?.state === "running") this.#drop(branch);
      const status = error instanceof Refusal
        ? "failed"
        : error.isConflict
        ? "conflict"
        : "retry";
      session.reply(number, statusReply(status, error.message));
    }
  }

  /** A transaction that still has its locks from this session (T1). */
  #running(session: Session, id: string): Branch {
    const branch = this.#branches.get(id);
    const isRunning = branch?.session === session &&
      branch.state === "running" && branch.waiting === undefined;
    if (!isRunning) throw new Retry(LOCKS_LOST);
    return branch;
  }

  // ------------------------------------------------------------------- trials

  /** T12. */
  #read(session: Session, number: number, request: RunRequest): void {
    const { clock, core: { x } } = this.#server;
    const { commands, mark = 0 } = request;
    const shared = slotsOf(commands);
    if (shared === "all") throw new Refusal("ERR A read needs keys");
    this.#need(false);
    const locks = { shared, exclusive: [], whole: undefined };
    this.#checks.check(locks, []);
    this.#yield(request, locks);
    const stale = shared.filter((slot) =>
      this.#locks.isWritten(slot) || x.slotChangedSince(slot, mark) !== 0
    );
    const workspace: Workspace = {
      redo: new RedoLog(),
      nowMs: clock.nowMs(),
      isBatched: false,
      mayHaveWritten: false,
      replayedBytes: 0,
    };
    const results = this.#run(
      workspace,
      request,
      () => {},
      READ_BATCH_BYTES_MAX,
    );
    if (stale.length === 0) workspace.redo.deliver("keymiss");
    const seen = { mark: x.slotVersionsTick(), stale };
    session.replyCommitted(number, { ...statusReply("seen"), results, seen });
  }

  /** Tries commands whose replies have to fit both a limit and the memory. */
  #run(
    workspace: Workspace,
    { round, commands }: RunRequest,
    register: KeyRegistrar,
    limitBytes: number,
  ): Result[] {
    const unsentBytes = this.#room.unsentBytes();
    const roomBytes = this.#room.bytesMax() - unsentBytes;
    const bytesMax = Math.min(
      limitBytes,
      Math.max(SHORT_REPLY_BYTES, roomBytes),
    );
    try {
      return this.#trials.run(workspace, round, commands, register, bytesMax);
    } catch (error) {
      const lacksRoom = bytesMax < limitBytes && error instanceof Refusal &&
        error.message === TOO_LARGE;
      if (!lacksRoom) throw error;
      throw unsentBytes > 0 ? new Retry(NO_ROOM) : new Refusal(NO_ROOM);
    }
  }

  /** Each coordinator counts only its own arguments, and by its own memory. */
  #needRoom(branch: Branch, { commands }: RunRequest): void {
    let bytes = 0;
    for (const { statement } of commands) bytes += bytesOf(statement);
    if (bytes <= SHORT_ARGUMENTS_BYTES) return;
    const bytesMax = this.#room.bytesMax();
    if (bytes > bytesMax) throw new Refusal(NO_ARGUMENT_ROOM);
    for (const other of this.#branches.values()) {
      if (other !== branch) bytes += other.redo.effects.length;
    }
    if (bytes > bytesMax) throw new Retry(NO_ARGUMENT_ROOM);
  }

  #yield(request: RunRequest, locks: LockSet): void {
    const { reservations } = this.#guard;
    if (reservations.excludes(request, locks)) throw new Retry(HAS_WAITER);
  }

  #lock(session: Session, number: number, request: RunRequest): void {
    const { id, isFirst, locks: wanted } = request;
    this.#need(wanted.exclusive.length > 0 || wanted.whole === "exclusive");
    this.#checks.check(wanted, request.open);
    if (isFirst && !this.#branches.has(id)) {
      const untilMs = this.#server.clock.monotonicMs() + TRANSACTION_MS_MAX;
      const isHold = request.kind === "hold";
      if (isHold && this.#guard.reservations.mayWake(wanted)) {
        throw new Refusal(HAS_WAITER);
      }
      const added = new Branch(id, session, untilMs, isHold);
      if (isHold) {
        added.hold = new PipelineHold(added.locks, () => this.#drop(added));
      }
      this.#branches.set(id, added);
      this.#onChange();
    }
    const branch = this.#running(session, id);
    branch.author = request.author;
    branch.waiter = request.waiter;
    const isFree = isFirst && this.#locks.isFree(wanted);
    if (isFree) this.#locks.grant(branch.locks, wanted);
    if (isFirst ? isFree : this.#locks.tryLock(branch.locks, wanted)) {
      this.#try(session, number, branch, request);
    } else if (isFirst && request.mayWait) {
      const proceed = (): void => this.#proceed(branch, number, request);
      const place = { locks: wanted, owner: branch.locks, proceed };
      branch.waiting = { place, number };
      this.#locks.enqueue(place);
    } else throw new Retry("", true);
  }

  /** A request has waited for its locks, and has them. */
  #proceed(branch: Branch, number: number, request: RunRequest): void {
    if (this.#branches.get(branch.id) !== branch) {
      return this.#locks.release(branch.locks);
    }
    branch.waiting = undefined;
    this.#attempt(branch.session!, number, branch.id, () => {
      this.#trials.open.close();
      this.#need(false);
      this.#checks.check(request.locks, request.open);
      this.#try(branch.session!, number, branch, request);
    });
  }

  #try(
    session: Session,
    number: number,
    branch: Branch,
    request: RunRequest,
  ): void {
    const { commands, decider, rollBackTo, votes, waiter } = request;
    // While writes are paused, keys do not expire, and effects would lack that.
    this.#need(
      branch.locks.exclusive.size > 0 || branch.locks.whole === "exclusive",
    );
    this.#yield(request, request.locks);
    this.#needRoom(branch, request);
    const step = request.isFirst && waiter !== "" && stepOf(branch.id);
    if (step) session.offerDeferred(waiter, step);
    if (branch.anchor < 0) {
      branch.anchor = this.#checks.anchorFor(request);
      branch.nowMs = this.#server.clock.nowMs();
    }
    if (rollBackTo !== undefined) {
      this.#trials.open.close();
      branch.redo.rollBackTo(rollBackTo);
    }
    const results = commands.length === 0 ? [] : this.#run(
      branch,
      request,
      (...key) => session.register(waiter, ...key),
      TRANSACTION_BYTES_MAX,
    );
    const isVoting = branch.hasWrites
      ? votes !== false && decider !== undefined
      : votes === true;
    const reply: Reply = {
      status: isVoting
        ? this.#vote(branch, decider)
        : branch.hasWrites
        ? "written"
        : "read",
      text: "",
      anchor: branch.anchor,
      slotCount: this.#routing.view.myShard.slotCount,
      results,
    };
    if (!isVoting) session.reply(number, reply);
    else session.replyCommitted(number, reply, demandOf(reply.status));
  }

  // ---------------------------------------------------------- two-phase commit

  #control(
    session: Session,
    number: number,
    { kind, id, anchors }: ControlRequest,
  ): void {
    const answer = (status: Reply["status"], demand = demandOf(status)): void =>
      session.replyCommitted(number, statusReply(status), demand);
    this.#trials.open.close();
    switch (kind) {
      case "vote":
        return answer(this.#vote(this.#running(session, id), anchors[0]));
      case "decide":
        this.#decide(this.#running(session, id), anchors);
        return session.replyCommitted(
          number,
          statusReply("committed", this.#waking.has(id) ? WOKE : ""),
          // The only shard that writes loses all of the transaction, or nothing.
          anchors.length > 0 ? "synced" : undefined,
        );
      case "commit":
        if (!this.finish(id, "committed")) throw new Retry(NOT_SERVING);
        // No record means that it is applied only in the shard that had the record.
        this.#needAnchor(anchors);
        return answer("committed", "synced later");
      case "applied":
        return this.#applied(session, number, id, anchors[0]);
      case "outcome":
        return answer(this.#outcome(id, anchors));
      case "abort":
        return void this.finish(id, "aborted");
      case "doubt":
        return this.#doubt(this.#branches.get(id));
      case "forget":
        return this.forget(id);
      case "rest":
        return session.rest(id);
      case "unwait":
        return session.unwait(id);
    }
  }

  #applied(session: Session, number: number, id: string, mode?: number): void {
    const { reservations } = this.#guard;
    const served = this.#waking.get(id) ??
      (mode === ADVANCE
        ? reservations.advance(id)
        : reservations.follow(id, mode === HAS_MORE));
    served.then((goesOn) =>
      session.reply(number, statusReply("released", goesOn ? WOKE : ""))
    );
  }

  #needAnchor([anchor]: readonly number[]): void {
    this.#need(true);
    if (!this.#checks.serves(anchor)) throw new Retry(NOT_SERVING);
  }

  /** T4, T5. */
  #vote(branch: Branch, decider: number | undefined): Reply["status"] {
    const { effects } = this.#server;
    this.#trials.open.close();
    this.#need(branch.hasWrites);
    this.#guard.reservations.notePassed(branch.id, branch.waiter);
    if (!branch.hasWrites) {
      this.#drop(branch);
      // Keys that expired in its trials still exist, and are reported when they are deleted.
      branch.redo.deliver("keymiss");
      return "released";
    }
    if (decider === undefined) throw new Retry(LOCKS_LOST);
    const { id, anchor, locks: { shared, exclusive, whole } } = branch;
    const slots = whole ? "all" : exclusive.slots.concat(
      shared.slots.filter((one) => !exclusive.has(one)),
    );
    const redo = pooledLatin1(branch.redo.effects || NO_EFFECTS);
    this.#ledger.prepare({ id, anchor, decider, slots, redo });
    effects.close();
    branch.state = "prepared";
    return "prepared";
  }

  /** T6. */
  #decide(branch: Branch, participants: readonly number[]): void {
    const { id, anchor } = branch;
    this.#need(true);
    this.#trials.commit(branch.redo.effects, true, () => {
      if (participants.length === 0) return;
      this.#ledger.decide({ id, anchor, participants });
    });
    this.#guard.reservations.notePassed(id, branch.waiter);
    this.#hideMove(branch);
    if (participants.length === 0) this.#drop(branch);
    else {
      // Until the decision is on disk, no part of it may leave with a migration (T11b).
      this.#branches.take(id);
      whenRecorded(this.#server, "synced", () => this.#release(branch));
    }
    this.#publish(branch);
  }

  /** T7b. */
  #outcome(id: string, anchors: readonly number[]): Reply["status"] {
    this.#needAnchor(anchors);
    if (this.#ledger.decided.has(id)) return "committed";
    const branch = this.#branches.get(id);
    if (branch?.state === "running") this.#drop(branch);
    return "aborted";
  }

  /** Applies a transaction's outcome (T7a); false if that has to be repeated later. */
  finish(id: string, outcome: "committed" | "aborted"): boolean {
    const { effects } = this.#server;
    const branch = this.#branches.get(id);
    if (branch === undefined) return true;
    if (branch.state === "running") {
      this.#drop(branch);
      return true;
    }
    branch.state = outcome === "committed" ? outcome : "in doubt";
    this.#onChange();
    if (!this.isServing(true)) return false;
    if (outcome === "committed") return this.#apply(branch);
    this.#ledger.resolve(id, outcome);
    effects.close();
    this.#drop(branch);
    return true;
  }

  #apply(branch: Branch): boolean {
    const { log } = this.#server;
    const { id, session, redo } = branch;
    const record = this.#ledger.prepared.get(id);
    assert(record !== undefined, "a prepared transaction has no record");
    try {
      this.#trials.commit(
        session === undefined ? latin1FromBytes(record.redo) : redo.effects,
        session !== undefined,
        () => this.#ledger.resolve(id, "committed"),
      );
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (!branch.hasWarned) {
        log.cluster.warning(
          `Cannot apply the committed transaction ${id}; its slots stay locked until that works: ${error.message}`,
        );
      }
      branch.hasWarned = true;
      return false;
    }
    this.#hideMove(branch);
    this.#drop(branch);
    this.#publish(branch);
    return true;
  }

  /** A transaction has been applied: subscribers, watchers and blocked clients hear of it. */
  #publish(branch: Branch): void {
    branch.redo.deliver();
    if (branch.author) this.#trials.reportChangesAs(branch.author);
    const served = this.#guard.reservations.publish(
      branch.id,
      branch.waiter,
      () => this.#server.settleChanges(undefined),
    );
    this.#server.tracking.broadcast();
    if (served === undefined) return;
    this.#waking.set(branch.id, served);
    served.then(() => this.#waking.delete(branch.id));
  }

  /** A woken client has committed, and other clients of the same step may have yet to. */
  #hideMove({ id, locks, waiter }: Branch): void {
    if (waiter === "" || !isUrgent(id)) return;
    this.#guard.reservations.hide(waiter, locks.exclusive.slots);
  }

  #drop(branch: Branch): void {
    const { session, waiting } = branch;
    const { open } = this.#trials;
    if (open.redo === branch.redo) open.close();
    branch.hold?.end();
    this.#branches.take(branch.id);
    if (waiting !== undefined) {
      this.#locks.cancel(waiting.place);
      const isOverdue = this.#server.clock.monotonicMs() > branch.untilMs;
      const status = isOverdue ? "conflict" : "retry";
      session!.reply(waiting.number, statusReply(status, LOCKS_LOST));
    }
    this.#release(branch);
  }

  #release({ locks }: Branch): void {
    // Blocked clients are served before the next transaction gets the locks.
    this.#guard.reservations.serveHeldClients();
    this.#locks.release(locks);
  }

  /** Nothing more is to be expected of a transaction's coordinator. */
  #doubt(branch: Branch | undefined): void {
    if (branch?.state === "running") this.#drop(branch);
    else if (branch?.state === "prepared") branch.state = "in doubt";
  }

  /** Drops the locks of a lost or silent coordinator, except those that are prepared (T1, T7d). */
  abandon(session: Session): void {
    for (const branch of this.#branches.values()) {
      if (branch.session === session) this.#doubt(branch);
    }
  }

  /** Every participant has committed its part (T8). */
  forget(id: string): void {
    if (this.isLeading) this.#finished.push(id);
    this.#onChange();
  }

  /** Removes the decisions that are finished. */
  flushFinished(): void {
    const { effects } = this.#server;
    if (!this.hasFinished || !this.isServing(true)) return;
    const ids = new Set(this.#finished.splice(0));
    const known = [...ids].filter((id) => this.#ledger.decided.has(id));
    if (known.length === 0) return;
    this.#ledger.forget(known);
    effects.close();
  }

  /** Enforces the bound on locks, and applies what had to wait. */
  sweep(nowMs: number): void {
    for (const branch of this.#branches.values()) {
      if (branch.state === "committed") this.finish(branch.id, "committed");
      else if (nowMs > branch.untilMs) this.#doubt(branch);
      else branch.hold?.check();
    }
    this.flushFinished();
  }

  /** Whether a lock or an anchor keeps one of the slots in this shard (T9). */
  pins(slots: ReadonlySet<number>): boolean {
    const holders = [
      ...this.#branches.values(),
      ...this.isLeading ? this.#ledger.decided.values() : [],
    ];
    return holders.some(({ anchor }) => slots.has(anchor)) ||
      (this.#locks.isAny &&
        [...slots].some((slot) => this.#locks.isLocked(slot)));
  }
}
