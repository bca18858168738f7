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
import { TransientMap } from "../../../base/transient_map.ts";
import type {
  DiskDemand,
  TransactionLedger,
} from "../../../persistence/mod.ts";
import {
  type CopyBudget,
  NO_ARGUMENT_ROOM,
  NO_ROOM,
  SHORT_ARGUMENTS_BYTES,
  SHORT_REPLY_BYTES,
} from "../../forwarding/copy_budget.ts";
import {
  BLOCKED,
  HAS_WAITER,
  NOT_SERVING,
  Refusal,
  Retry,
  TOO_LARGE,
} from "../errors.ts";
import type { LockTable } from "../lock_table.ts";
import {
  type ControlRequest,
  type Header,
  type LockSet,
  type Numbered,
  type Reply,
  replyOf,
  type Request,
  type Result,
  type RunRequest,
} from "../messages.ts";
import { Branch } from "./branch.ts";
import { bytesOf } from "../statement.ts";
import { type Session, whenRecorded } from "./session.ts";
import type { SlotChecks } from "./slot_checks.ts";
import type { SlotGuard } from "./slot_guard.ts";
import { selectOf, slotsOf, type Trials } from "./trials.ts";
import type { Server } from "../../../server/server.ts";
import type { Routing } from "../../node/routing.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import { PipelineHold } from "./pipeline_holds.ts";

/** The header of a transaction of which only the record is known. */
const RECORDED: Omit<Header, "id"> = {
  stamp: 0,
  waiter: "",
  step: "",
  isUrgent: false,
  isBatched: false,
  author: undefined,
};

/** The redo log of a branch that has only published messages. */
const NO_EFFECTS = selectOf(0);
const LOCKS_LOST = "TRYAGAIN The cross-shard transaction has lost its locks";

/** Dependencies of a {@linkcode Participant} besides the server. */
export interface ParticipantParts {
  readonly routing: Routing;
  readonly guard: SlotGuard;
  readonly checks: SlotChecks;
  readonly trials: Trials;
  readonly copyBudget: CopyBudget;
  /** The bytes that earlier replies still take of that budget. */
  unsentBytes(): number;
  /** There is work for `sweep`, or a slot may have become free. */
  onChange(): void;
}

/** Serves the requests of coordinators, and keeps a branch for each transaction in this shard. */
export class Participant {
  readonly branches: TransientMap<string, Branch> = new TransientMap();
  readonly #locks: LockTable;
  readonly #ledger: TransactionLedger;
  /** By transaction: resolves when the blocked clients that its commit has woken are served. */
  readonly #waking = new Map<string, Promise<unknown>>();
  /** Decisions that every participant has applied; they are removed together. */
  #finished: string[] = [];
  /** The epoch in which this node leads. */
  #epoch: number | undefined = undefined;

  constructor(readonly server: Server, readonly parts: ParticipantParts) {
    this.#locks = parts.guard.locks;
    this.#ledger = server.get(Storage).ledger;
  }

  get isLeading(): boolean {
    return this.#epoch !== undefined;
  }

  /** Locks end with a leadership, and a new leader locks what is prepared (T1, T5b). */
  lead(epoch: number | undefined): void {
    if (epoch === this.#epoch) return;
    this.#epoch = epoch;
    this.#finished = [];
    this.server.core.x.slotVersionsTouchAll();
    for (const branch of this.branches.values()) this.#drop(branch);
    if (epoch === undefined) return;
    for (const { id, anchor, slots } of this.#ledger.prepared.values()) {
      const branch = new Branch({ ...RECORDED, id }, undefined, 0);
      branch.anchor = anchor;
      branch.state = "in doubt";
      this.branches.set(id, branch);
      this.#locks.grant(branch, {
        shared: [],
        exclusive: slots === "all" ? [] : slots,
        whole: slots === "all" ? "exclusive" : undefined,
      });
    }
    this.parts.onChange();
  }

  /** Whether data may be read now, or changed too (R19). */
  isServing(writes: boolean): boolean {
    return !this.server.state.isScriptBusy && this.#mayServe(writes);
  }

  #mayServe(writes: boolean): boolean {
    const { pause: { mode }, state } = this.server;
    return this.isLeading && !state.isEnding && !state.isLoading &&
      (mode === undefined || (mode === "write" && !writes));
  }

  /** A request finds no trial open but that of its own transaction. */
  #need(writes: boolean): void {
    const { open } = this.parts.trials;
    const serves = open.redo ? this.#mayServe(writes) : this.isServing(writes);
    const isDeferred = writes && this.server.get(Storage).defersWrites;
    if (!serves || isDeferred) throw new Retry(NOT_SERVING);
  }

  receive(session: Session, { number, message }: Numbered<Request>): void {
    const { open } = this.parts.trials;
    const { id } = "header" in message ? message.header : message;
    const serve = (): void =>
      this.#attempt(session, number, id, () => {
        if (!("header" in message)) this.#control(session, number, message);
        else if (message.kind === "read") this.#read(session, number, message);
        else this.#lock(session, number, message);
      });
    const isOwn = open.redo && open.redo === this.branches.get(id)?.redo;
    if (isOwn || !open.delays) serve();
    else open.defer(() => session.isEnded || serve());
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
      const branch = this.branches.get(id);
      if (branch?.state === "running") this.#drop(branch);
      const status = error instanceof Refusal ? "failed" : error.status;
      session.reply(number, replyOf(status, { text: error.message }));
    }
  }

  /** A transaction that still has its locks from this session (T1). */
  #running(session: Session, id: string): Branch {
    const branch = this.branches.get(id);
    const isRunning = branch?.session === session &&
      branch.state === "running" && branch.waiting === undefined;
    if (!isRunning) throw new Retry(LOCKS_LOST);
    return branch;
  }

  // ------------------------------------------------------------------- trials

  /** T12. */
  #read(session: Session, number: number, request: RunRequest): void {
    const { clock, core: { x } } = this.server;
    const { commands, header, mark } = request;
    const shared = slotsOf(commands);
    if (shared === "all") throw new Refusal("ERR A read needs keys");
    this.#need(false);
    const locks = { shared, exclusive: [], whole: undefined };
    this.parts.checks.check({ locks, open: [] });
    this.#yield(header, locks);
    const stale = shared.filter((slot) =>
      this.#locks.held.isWritten(slot) || x.slotChangedSince(slot, mark) !== 0
    );
    const branch = new Branch(header, session, 0);
    branch.nowMs = clock.nowMs();
    const results = this.#run(branch, request, READ_BATCH_BYTES_MAX);
    if (stale.length === 0) branch.redo.deliver("keymiss");
    const read = { results, stale, mark: x.slotVersionsTick() };
    session.replyCommitted(number, replyOf("read", read));
  }

  /** Tries commands whose replies have to fit both a limit and the memory. */
  #run(branch: Branch, request: RunRequest, limitBytes: number): Result[] {
    const { copyBudget, trials } = this.parts;
    if (request.commands.length === 0) return [];
    const unsentBytes = this.parts.unsentBytes();
    const roomBytes = copyBudget.bytesMax - unsentBytes;
    const bytesMax = Math.min(
      limitBytes,
      Math.max(SHORT_REPLY_BYTES, roomBytes),
    );
    try {
      return trials.run(branch, request, bytesMax);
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
    const bytesMax = this.parts.copyBudget.bytesMax;
    if (bytes > bytesMax) throw new Refusal(NO_ARGUMENT_ROOM);
    for (const other of this.branches.values()) {
      if (other !== branch) bytes += other.redo.effects.length;
    }
    if (bytes > bytesMax) throw new Retry(NO_ARGUMENT_ROOM);
  }

  #yield(header: Header, locks: LockSet): void {
    const { reservations } = this.parts.guard;
    if (reservations.excludes(header, locks)) throw new Retry(HAS_WAITER);
  }

  /** Takes a round's locks, at once or in its turn (T2), and then tries its commands. */
  #lock(session: Session, number: number, request: RunRequest): void {
    const { header } = request;
    // A client that a write wakes would wait for another key of its slot.
    const keys = this.server.blocking.isAny ? undefined : request.locks.keys;
    const locks = { ...request.locks, keys };
    const isWriter = locks.exclusive.length > 0 || locks.whole === "exclusive";
    this.#need(isWriter);
    this.parts.checks.check(request);
    if (request.isFirst && !this.branches.has(header.id)) {
      this.#begin(session, request);
    }
    const branch = this.#running(session, header.id);
    branch.isWriter ||= isWriter;
    branch.isWounded ||= request.isWounded;
    if (this.#locks.isFree(locks, branch) || branch.isWounded) {
      this.#grant(branch, locks);
      return this.#try(branch, number, request);
    }
    const proceed = (): void => {
      if (this.branches.get(header.id) !== branch) {
        return this.#locks.release(branch);
      }
      branch.waiting = undefined;
      this.#attempt(session, number, header.id, () => {
        this.parts.trials.open.close();
        this.parts.checks.check(request);
        this.#try(branch, number, request);
      });
    };
    this.parts.trials.open.close();
    branch.waiting = { age: header, locks, owner: branch, proceed, number };
    this.#locks.enqueue(branch.waiting);
  }

  #begin(session: Session, request: RunRequest): void {
    const { header, kind } = request;
    const untilMs = this.server.clock.monotonicMs() + TRANSACTION_MS_MAX;
    const branch = new Branch(header, session, untilMs);
    branch.anchor = this.parts.checks.anchorFor(request);
    if (kind === "hold") {
      branch.hold = new PipelineHold(branch, () => this.#drop(branch));
    }
    this.#locks.noteStamp(header.stamp);
    this.branches.set(header.id, branch);
    this.parts.onChange();
  }

  /** Grants locks whoever waits for them, unless another transaction holds one. */
  #grant(branch: Branch, locks: LockSet): void {
    if (this.#locks.blocks(locks, branch)) throw new Retry(BLOCKED, "conflict");
    this.#locks.grant(branch, locks);
  }

  /** T2c. */
  #stopWaiting(branch: Branch): void {
    const { id, session, waiting } = branch;
    if (waiting === undefined || !this.#locks.cancel(waiting)) return;
    branch.waiting = undefined;
    this.#attempt(session!, waiting.number, id, () => {
      this.#grant(branch, waiting.locks);
      waiting.proceed();
    });
  }

  #try(branch: Branch, number: number, request: RunRequest): void {
    const { decider, header, header: { step, waiter }, locks, rollBackTo } =
      request;
    const session = branch.session!;
    // While writes are paused, keys do not expire, and effects would lack that.
    this.#need(branch.isWriter);
    this.#yield(header, locks);
    if (branch.hold && this.parts.guard.reservations.mayWake(locks)) {
      throw new Refusal(HAS_WAITER);
    }
    this.#needRoom(branch, request);
    if (request.isFirst) {
      if (step !== "") session.offerDeferred(waiter, step);
      branch.nowMs = this.server.clock.nowMs();
    }
    if (rollBackTo !== undefined) {
      this.parts.trials.open.close();
      branch.redo.rollBackTo(rollBackTo);
    }
    const results = this.#run(branch, request, TRANSACTION_BYTES_MAX);
    const isVoting = branch.hasWrites && decider !== undefined;
    const tried = branch.hasWrites ? "written" : "read";
    const reply = replyOf(isVoting ? this.#vote(branch, decider) : tried, {
      anchor: branch.anchor,
      slotCount: this.parts.routing.view.myShard.slotCount,
      results,
    });
    if (isVoting) session.replyCommitted(number, reply, "synced");
    else session.reply(number, reply);
  }

  // ---------------------------------------------------------- two-phase commit

  #control(session: Session, number: number, request: ControlRequest): void {
    const { kind, id, anchors } = request;
    // A vote with a record, and a decision, wait for the disk (T11).
    const answer = (status: Reply["status"], demand?: DiskDemand): void =>
      session.replyCommitted(number, replyOf(status), demand);
    const answerAfter = (served: Promise<unknown> | undefined): void =>
      void Promise.resolve(served).then((goesOn) =>
        session.reply(number, replyOf(goesOn ? "woke" : "released"))
      );
    const { reservations } = this.parts.guard;
    const branch = this.branches.get(id);
    this.parts.trials.open.close();
    switch (kind) {
      case "yield":
        return branch && this.#stopWaiting(branch);
      case "vote": {
        const status = this.#vote(this.#running(session, id), anchors[0]);
        return answer(status, status === "prepared" ? "synced" : undefined);
      }
      case "decide":
        this.#decide(this.#running(session, id), anchors);
        // The only shard that writes loses all of the transaction, or nothing.
        return answer(
          this.#waking.has(id) ? "woke" : "committed",
          anchors.length > 0 ? "synced" : undefined,
        );
      case "commit":
        if (!this.finish(id, "committed")) throw new Retry(NOT_SERVING);
        // No record means that it is applied only in the shard that had the record.
        this.#needAnchor(anchors);
        return answer("committed", "synced later");
      case "applied":
        return answerAfter(this.#waking.get(id));
      case "follow":
      case "queue":
        return answerAfter(reservations.follow(id, kind === "queue"));
      case "advance":
        return answerAfter(reservations.advance(id));
      case "outcome":
        // T7b.
        this.#needAnchor(anchors);
        if (this.#ledger.decided.has(id)) return answer("committed", "synced");
        if (branch?.state === "running") this.#drop(branch);
        return answer("aborted");
      case "abort":
        return void this.finish(id, "aborted");
      case "doubt":
        return branch && this.#doubt(branch);
      case "forget":
        return this.forget(id);
      case "rest":
        return session.rest(id);
      case "unwait":
        return session.unwait(id);
    }
  }

  #needAnchor([anchor]: readonly number[]): void {
    this.#need(true);
    if (!this.parts.checks.serves(anchor)) throw new Retry(NOT_SERVING);
  }

  /** T4, T5. */
  #vote(branch: Branch, decider: number | undefined): Reply["status"] {
    this.parts.trials.open.close();
    this.#need(branch.hasWrites);
    this.parts.guard.reservations.notePassed(branch.header);
    if (!branch.hasWrites) {
      this.#drop(branch);
      // Keys that expired in its trials still exist, and are reported when they are deleted.
      branch.redo.deliver("keymiss");
      return "released";
    }
    if (decider === undefined) throw new Retry(LOCKS_LOST);
    const { id, anchor, locks } = branch;
    const named = locks.flatMap((set) => set.exclusive.concat(set.shared));
    const slots = locks.some((set) => set.whole) ? "all" : [...new Set(named)];
    const redo = pooledLatin1(branch.redo.effects || NO_EFFECTS);
    this.#ledger.prepare({ id, anchor, decider, slots, redo });
    this.server.effects.close();
    branch.state = "prepared";
    return "prepared";
  }

  /** T6. */
  #decide(branch: Branch, participants: readonly number[]): void {
    const { id, anchor, header } = branch;
    this.#need(true);
    this.parts.trials.commit(branch.redo.effects, true, () => {
      if (participants.length === 0) return;
      this.#ledger.decide({ id, anchor, participants });
    });
    this.parts.guard.reservations.notePassed(header);
    this.parts.guard.reservations.hideMove(header, branch.locks);
    if (participants.length === 0) this.#drop(branch);
    else {
      // Until the decision is on disk, no part of it may leave with a migration (T11b).
      this.branches.take(id);
      whenRecorded(this.server, "synced", () => this.#release(branch));
    }
    this.#publish(branch);
  }

  /** Applies a transaction's outcome (T7a); false if that has to be repeated later. */
  finish(id: string, outcome: "committed" | "aborted"): boolean {
    const branch = this.branches.get(id);
    if (branch?.state === "running") this.#drop(branch);
    if (branch === undefined || branch.state === "running") return true;
    branch.state = outcome === "committed" ? outcome : "in doubt";
    this.parts.onChange();
    if (!this.isServing(true)) return false;
    if (outcome === "committed") return this.#apply(branch);
    this.#ledger.resolve(id, outcome);
    this.server.effects.close();
    this.#drop(branch);
    return true;
  }

  #apply(branch: Branch): boolean {
    const { log } = this.server;
    const { id, session, redo } = branch;
    const record = this.#ledger.prepared.get(id);
    assert(record !== undefined, "a prepared transaction has no record");
    try {
      this.parts.trials.commit(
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
    this.parts.guard.reservations.hideMove(branch.header, branch.locks);
    this.#drop(branch);
    this.#publish(branch);
    return true;
  }

  /** A transaction has been applied: subscribers, watchers and blocked clients hear of it. */
  #publish(branch: Branch): void {
    const { parts: { guard, trials }, server } = this;
    branch.redo.deliver();
    if (branch.header.author) trials.reportChangesAs(branch.header.author);
    const publish = (): void => server.settleChanges(undefined);
    const served = guard.reservations.publish(branch.header, publish);
    server.tracking.broadcast();
    if (served === undefined) return;
    this.#waking.set(branch.id, served);
    served.then(() => this.#waking.delete(branch.id));
  }

  #drop(branch: Branch): void {
    const { session, waiting } = branch;
    const { open } = this.parts.trials;
    if (open.redo === branch.redo) open.close();
    branch.hold?.end();
    this.branches.take(branch.id);
    if (waiting !== undefined) {
      this.#locks.cancel(waiting);
      const isOverdue = this.server.clock.monotonicMs() > branch.untilMs;
      const text = isOverdue ? BLOCKED : LOCKS_LOST;
      session!.reply(waiting.number, replyOf("retry", { text }));
    }
    this.#release(branch);
  }

  #release(branch: Branch): void {
    // Blocked clients are served before the next transaction gets the locks.
    this.parts.guard.reservations.serveHeldClients();
    this.#locks.release(branch);
  }

  /** Nothing more is to be expected of a transaction's coordinator. */
  #doubt(branch: Branch): void {
    if (branch.state === "running") this.#drop(branch);
    else if (branch.state === "prepared") branch.state = "in doubt";
  }

  /** Drops the locks of a lost or silent coordinator, except those that are prepared (T1, T7d). */
  abandon(session: Session): void {
    for (const branch of this.branches.values()) {
      if (branch.session === session) this.#doubt(branch);
    }
  }

  /** Every participant has committed its part (T8). */
  forget(id: string): void {
    if (this.isLeading) this.#finished.push(id);
    this.parts.onChange();
  }

  /** Removes the decisions that are finished. */
  flushFinished(): void {
    if (this.#finished.length === 0 || !this.isServing(true)) return;
    const ids = new Set(this.#finished.splice(0));
    const known = [...ids].filter((id) => this.#ledger.decided.has(id));
    if (known.length === 0) return;
    this.#ledger.forget(known);
    this.server.effects.close();
  }

  /** Enforces the bound on locks, and applies what had to wait. */
  sweep(nowMs: number): void {
    for (const branch of this.branches.values()) {
      if (branch.state === "committed") this.finish(branch.id, "committed");
      else if (nowMs > branch.untilMs) this.#doubt(branch);
      else branch.hold?.check();
    }
    this.flushFinished();
  }

  /** Whether a lock or an anchor keeps one of the slots in this shard (T9). */
  pins(slots: ReadonlySet<number>): boolean {
    const holders = [
      ...this.branches.values(),
      ...this.isLeading ? this.#ledger.decided.values() : [],
    ];
    return holders.some(({ anchor }) => slots.has(anchor)) ||
      !this.#locks.held.isEmpty && [...slots].some(this.#locks.held.isLocked);
  }
}
