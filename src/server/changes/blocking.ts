/**
 * Commands that wait for keys: BLPOP and its kin. A client that waits keeps its
 * arguments; when one of its keys has changed, its command is run again, and
 * either replies or goes on waiting. Clients are served in the order in which
 * they began to wait for a key, keys in the order in which they changed.
 */

import { assert } from "../../base/assert.ts";
import { RETAINED_NAME_BYTES } from "../../base/limits.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import type {
  Blocking,
  BlockOptions,
  Services,
} from "../../framework/services.ts";
import type { Reply } from "../../core/mod.ts";
import type { Outcomes } from "./outcomes.ts";
import type { ChangeLog, KeyListener } from "../../keyspace/mod.ts";
import type { Blocked, Deadline, WaitReason } from "../../framework/wait.ts";
import type { CommandLifecycle } from "../execution/command_lifecycle.ts";
import type { Admission } from "../execution/admission.ts";
import { type Line, Lines, type Place } from "./lines.ts";
import { Queue } from "../../base/queue.ts";

const UNBLOCKED = {
  error: "UNBLOCKED client unblocked via CLIENT UNBLOCK",
  demotion:
    "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)",
};

/** One key of a client that is blocked on another node, in line with this node's own. */
export interface KeyWatcher {
  readonly options: Pick<BlockOptions, "type" | "wakeOnDelete" | "isReady">;
  /** The client removes what it reads, so such clients are woken one at a time. */
  readonly consumes: boolean;
  /** The key has changed since the client last looked at it. */
  hasNews: boolean;
  /**
   * Has the client look again; false if it must wait for an earlier one's turn to end.
   * @param writer the client whose command has just ended, if there is one
   */
  wake(writer: Client | undefined): boolean;
}

/** Keeps keys for woken clients that cannot be served at once, in a cluster that forwards. */
export interface KeyReservations {
  /** Whether a key is kept from a client that the key `woken` has woken, for the clients of another. */
  isTaken(key: string, woken: string): boolean;
  /** Whether a key has to wait until the clients of one that has changed before are served. */
  defers(key: string): boolean;
  /** No key is ready, so the next to change belongs to another write. */
  endServing(): void;
  /** Keeps other clients from a key whose woken client has been held up for so long; false if not. */
  keep(key: string, heldMs: number, writer: Client | undefined): boolean;
}

type Waiter = Waiting | KeyWatcher;

/** A client that waits. */
class Waiting implements Blocked, Deadline {
  readonly state = "blocked";
  readonly client: Client;
  readonly entry: CommandEntry;
  /** Its arguments, saved. */
  readonly frame: number;
  /** The lines of its keys. Other waits, such as WAIT's, have none. */
  readonly lines: readonly Line<Waiter>[];
  place: Place<Waiter> | undefined = undefined;
  readonly options: BlockOptions;
  readonly #keys: BlockedKeys;
  // It begins as a number for the same reason as `Turns.nowMs`.
  readonly untilMs: number = Infinity;
  /** Time at which its command is run again, whatever changes. */
  againAtMs = Infinity;
  /** Its command was to be run again while it was held up. */
  isDue = false;
  /** Since when it has been held up, on the monotonic clock. */
  heldSinceMs: number | undefined = undefined;

  constructor(
    keys: BlockedKeys,
    call: Call,
    frame: number,
    lines: readonly Line<Waiter>[],
    options: BlockOptions,
    untilMs: number,
  ) {
    this.#keys = keys;
    this.client = call.client;
    this.entry = call.entry;
    this.frame = frame;
    this.lines = lines;
    this.options = options;
    this.untilMs = untilMs;
  }

  get reason(): WaitReason {
    return this.options.reason ?? "keys";
  }

  get deadline(): Deadline {
    return this;
  }

  get dueMs(): number {
    return Math.min(this.untilMs, this.againAtMs);
  }

  leftMs(): number {
    return this.#keys.msUntil(this.dueMs);
  }

  expire(): void {
    this.#keys.expire(this);
  }

  cancel(): void {
    this.#keys.forget(this);
  }

  /**
   * A node of a cluster hands over to a replica before it shuts down. A client that waits
   * for keys may find them at the next master: `endWhere` sends it there.
   */
  get #outlastsDemotion(): boolean {
    return this.reason === "shutdown" ||
      (this.lines.length > 0 && this.#keys.findsWay(this.client));
  }

  unblock(reason: "timeout" | "error" | "demotion", text?: string): void {
    if (reason === "demotion" && this.#outlastsDemotion) return;
    this.#keys.end(
      this,
      reason === "timeout"
        ? this.options.onTimeout
        : (reply) => reply.error(text ?? UNBLOCKED[reason]),
    );
  }
}

/** All clients that wait for keys. */
export class BlockedKeys implements Blocking, KeyListener {
  readonly isSelective = true;
  reservations: KeyReservations | undefined = undefined;
  readonly #services: Services;
  readonly #outcomes: Outcomes;
  readonly #changeLog: ChangeLog;
  readonly #admission: Admission;
  readonly #executor: CommandLifecycle;
  readonly #lines: Lines<Waiter>;
  readonly #watchers = new Map<KeyWatcher, Place<Waiter>>();
  /** The lines that are to be served, in order, unless they have ceased to be ready. */
  readonly #ready = new Queue<Line<Waiter>>();
  /** Lines whose keys have changed while a waiter was held up. */
  readonly #paused = new Set<Line<Waiter>>();
  /** The last result of `#linesOf`. */
  #recent: readonly Line<Waiter>[] = [];
  /** The client whose command is being run again. */
  #woken: Waiting | undefined = undefined;
  #timedCount = 0;
  /** Clients whom the deletion of a key wakes. */
  #onDeleteCount = 0;

  constructor(
    services: Services,
    outcomes: Outcomes,
    changeLog: ChangeLog,
    admission: Admission,
    executor: CommandLifecycle,
  ) {
    this.#services = services;
    this.#outcomes = outcomes;
    this.#changeLog = changeLog;
    this.#admission = admission;
    this.#executor = executor;
    this.#lines = new Lines(changeLog.interest);
  }

  get keyCount(): number {
    this.trim();
    return this.#lines.count;
  }

  get keyCountOnDelete(): number {
    if (this.#onDeleteCount + this.#watchers.size === 0) return 0;
    return this.#lines.all().filter(({ waiters }) =>
      waiters.some(({ options }) => options.wakeOnDelete)
    ).length;
  }

  get timedCount(): number {
    return this.#timedCount;
  }

  /** This node's own clients that wait for keys. */
  #clients(): Waiting[] {
    const all = new Set(this.#lines.all().flatMap(({ waiters }) => waiters));
    return [...all].filter((one) => one instanceof Waiting);
  }

  get isAny(): boolean {
    return this.#lines.count > 0;
  }

  isWaitedFor(db: number, key: string): boolean {
    return this.#lines.find(db, key) !== undefined;
  }

  /** Whether clients may have to be served. */
  get isReady(): boolean {
    return !this.#ready.isEmpty;
  }

  /** Whether a client's command may be run by another node, if this one has not its keys. */
  findsWay(client: Client): boolean {
    return this.#services.cluster?.routing.crossesSlots(client) ?? false;
  }

  block(call: Call, options: BlockOptions): void {
    if (call.client.trial !== undefined) {
      return call.client.trial.block(options);
    }
    const woken = this.#woken;
    if (woken !== undefined && woken.client === call.client) {
      return this.#park(woken, options);
    }
    const frame = call.x.frameSave();
    if (frame === 0) {
      call.reply.error(errors.OUT_OF_MEMORY);
      return;
    }
    const untilMs = call.client.waitsUntilMs ??
      (options.timeoutMs === 0 ? Infinity : call.nowMs + options.timeoutMs);
    const lines = this.#linesOf(call, options.keys);
    const waiting = new Waiting(this, call, frame, lines, options, untilMs);
    call.client.argumentBytes = call.x.frameSavedBytes(frame) >>> 0;
    if (lines.length > 0) waiting.place = this.#join(lines, waiting);
    this.#count(waiting, 1);
    this.#park(waiting, options);
  }

  /** The lines of the keys at some arguments. The workers of a queue all send the same command. */
  #linesOf(call: Call, indexes: readonly number[]): readonly Line<Waiter>[] {
    const { core, db } = call;
    if (indexes.length === 0) return [];
    const recent = this.#recent;
    const isSame = call.x.frameRepeats() !== 0 &&
      recent === this.#lines.newest && recent[0].db === db;
    return isSame
      ? recent
      : this.#recent = indexes.map((index) =>
        this.#lines.of(
          db,
          core.names.text(call.argPtr(index), call.argLength(index)),
        )
      );
  }

  /** To be called by the cron: stops listening for keys that nobody has come to wait for again. */
  trim(): void {
    this.#lines.trim();
    if (this.#recent !== this.#lines.newest) this.#recent = [];
    if (this.#lines.count === 0) this.#changeLog.remove(this);
  }

  watch(watcher: KeyWatcher, db: number, key: string): void {
    assert(!this.#watchers.has(watcher), "a watcher has one key");
    this.#watchers.set(watcher, this.#join([this.#lines.of(db, key)], watcher));
  }

  unwatch(watcher: KeyWatcher): void {
    this.#leave(this.#watchers.get(watcher));
    this.#watchers.delete(watcher);
  }

  #join(lines: readonly Line<Waiter>[], waiter: Waiter): Place<Waiter> {
    if (this.#lines.count === 0) this.#changeLog.add(this);
    if (waiter.options.wakeOnDelete || !(waiter instanceof Waiting)) {
      for (const line of lines) line.wantsAbsence = true;
    }
    return this.#lines.join(lines, waiter);
  }

  #leave(place: Place<Waiter> | undefined): void {
    if (place !== undefined) this.#lines.leave(place);
  }

  signal(db: number, key: string): void {
    this.#outcomes.run(() => this.keyChanged(db, key));
  }

  #park(waiting: Waiting, { againMs }: BlockOptions): void {
    const { nowMs } = this.#services.turns;
    waiting.againAtMs = nowMs + (againMs ?? Infinity);
    waiting.client.park(waiting, waiting.dueMs - nowMs);
  }

  msUntil(unixMs: number): number {
    return unixMs === Infinity ? unixMs : unixMs - this.#services.clock.nowMs();
  }

  /** The timeout has passed, or the time at which the command is to run again. */
  expire(waiting: Waiting): void {
    this.#services.turns.tick();
    if (this.msUntil(waiting.untilMs) <= 0) waiting.unblock("timeout");
    else this.#runAgain(waiting);
  }

  /** Has a command run again soon, as if one of its keys had changed. */
  #runAgain(waiting: Waiting): void {
    waiting.againAtMs = Infinity;
    waiting.isDue = true;
    waiting.lines[0].wantsAbsence = true;
    this.#queue(waiting.lines[0]);
    this.#serveSoon();
  }

  #serveSoon(): void {
    const services = this.#services;
    queueMicrotask(() =>
      services.whenSettled(() => services.settleChanges(undefined))
    );
  }

  // ------------------------------------------------------------- what changes

  keyChanged(db: number, key: string): void {
    const line = this.#lines.find(db, key);
    if (line !== undefined) this.#change(line);
  }

  #change(line: Line<Waiter>): void {
    line.hasChanged = true;
    this.#queue(line);
  }

  #queue(line: Line<Waiter>): void {
    if (!line.isReady) this.#ready.push(line);
    line.isReady = true;
  }

  everythingChanged(): void {
    for (const line of this.#lines.all()) this.#change(line);
  }

  databaseChanged(db: number): void {
    for (const line of this.#lines.all()) {
      if (line.db === db) this.#change(line);
    }
  }

  // ------------------------------------------------------------------ serving

  /**
   * Serves who can be served. `current` is the client whose turn it is, if it
   * is anybody's.
   */
  serve(current: Client | undefined): void {
    // A turn keeps its time fresh: elements may have expired during a long command.
    if (current === undefined) this.#services.turns.tick();
    while (!this.#ready.isEmpty) {
      const line = this.#ready.shift();
      if (!line.isReady) continue;
      if (this.reservations?.defers(line.key)) {
        line.isReady = false;
        this.#paused.add(line);
      } else this.#serveLine(line, current);
    }
    this.reservations?.endServing();
    if (current !== undefined && !current.isClosed) current.port.selectOutput();
  }

  #serveLine(line: Line<Waiter>, current: Client | undefined): void {
    const { hasChanged, tickets } = line;
    line.hasChanged = line.isReady = false;
    let isReserved = false;
    let isKept = false;
    walk:
    for (let i = line.skipLeft(), end = tickets.length; i < end; i++) {
      if (i > 0 && tickets[i] === tickets[i - 1]) continue;
      for (let place = tickets[i].first; place; place = place.next) {
        const one = place.waiter;
        if (one instanceof Waiting) {
          if (isKept) continue;
          const wasDue = one.isDue;
          if (!this.#offer(one, line)) break walk;
          isKept = one.isDue && this.#keep(one, line, current);
          // If this key is empty by then, it must not take from another out of turn.
          if (this.reservations !== undefined) one.isDue &&= wasDue;
        } else if (one !== undefined && (one.hasNews || hasChanged)) {
          one.hasNews = true;
          if (isReserved && one.consumes) continue;
          const entry = this.#services.core.tryFind(line.db, line.key);
          if (!this.#mayServe(entry, one)) continue;
          one.hasNews = !one.wake(current);
          isReserved ||= one.hasNews;
        }
      }
    }
    if (isReserved) this.#paused.add(line);
  }

  /** Serves a client if it can be; false if nobody else in the line can. */
  #offer(waiting: Waiting, line: Line<Waiter>): boolean {
    if (waiting.client.wait !== waiting) return true;
    if (!waiting.isDue) {
      const entry = this.#services.core.tryFind(line.db, line.key);
      if (entry === 0 && !line.wantsAbsence) {
        // The pop that has emptied the key has queued the line again, in vain.
        line.isReady = false;
        return false;
      }
      if (!this.#mayServe(entry, waiting)) {
        waiting.heldSinceMs = undefined;
        return true;
      }
    }
    this.#wake(waiting, line);
    this.#changeLog.drain();
    return true;
  }

  /** Whether a key is kept for a woken client that is held up. */
  #keep(waiting: Waiting, line: Line<Waiter>, writer?: Client): boolean {
    const { clock, core } = this.#services;
    const entry = core.tryFind(line.db, line.key);
    if (!this.#mayServe(entry, waiting)) return false;
    const nowMs = clock.monotonicMs();
    const heldMs = nowMs - (waiting.heldSinceMs ??= nowMs);
    return this.reservations?.keep(line.key, heldMs, writer) ?? false;
  }

  /** Whether a client would take an element whose key is reserved for another. */
  #wouldOvertake({ lines }: Waiting, woken: string): boolean {
    const { reservations } = this;
    return reservations !== undefined &&
      lines.some(({ db, key }) =>
        reservations.isTaken(key, woken) &&
        this.#services.core.tryFind(db, key) !== 0
      );
  }

  /** If the key cannot be read, the command is run, and replies with the error. */
  #mayServe(entry: number | undefined, { options }: Waiter): boolean {
    const { core, core: { x } } = this.#services;
    const { type, wakeOnDelete = false, isReady } = options;
    if (entry === undefined) return true;
    const hasType = entry !== 0 && x.isExpired(entry) === 0 &&
      x.entryType(entry) === type;
    if (!hasType) return wakeOnDelete;
    return isReady === undefined ||
      (core.tryRead(() => isReady(entry)) ?? true);
  }

  /** To be called when less holds up clients: whoever could have been served meanwhile is. */
  endPause(): void {
    if (this.#paused.size === 0) return;
    for (const line of this.#paused) this.#queue(line);
    this.#paused.clear();
    this.#serveSoon();
  }

  /** Runs the command of a client that waits in a line again. */
  #wake(waiting: Waiting, line: Line<Waiter>): void {
    const { x } = this.#services.core;
    const { client, entry, frame } = waiting;
    // Without memory for its arguments it goes on waiting.
    if (x.framePush() === 0) return;
    if (x.frameLoad(frame) !== 0) {
      waiting.isDue = this.#admission.holdsWoken(client, entry) ||
        this.#wouldOvertake(waiting, line.key);
      if (waiting.isDue) {
        line.wantsAbsence = true;
        this.#paused.add(line);
        x.framePop();
        return;
      }
      this.#woken = waiting;
      waiting.heldSinceMs = undefined;
      client.unpark(waiting);
      client.port.selectOutput();
      client.waitsUntilMs = waiting.untilMs;
      const isRun = this.#executor.wake(client, entry);
      if (isRun) client.waitsUntilMs = undefined;
      this.#woken = undefined;
    }
    x.framePop();
    if (client.wait !== waiting) this.#finish(waiting);
  }

  /**
   * Ends waits that are in vain. `reasonOf` is asked for the error text, with the keys
   * that a client waits for: one of them is enough, as they may have to stay together.
   */
  endWhere(
    reasonOf: (client: Client, key: string) => string | undefined,
  ): void {
    this.#services.turns.tick();
    for (const one of this.#clients()) {
      for (const line of one.lines) {
        const reason = reasonOf(one.client, line.key);
        if (reason === undefined) continue;
        if (this.findsWay(one.client)) this.#wake(one, line);
        else this.end(one, (reply) => reply.error(reason));
        break;
      }
    }
  }

  /** Ends a wait with a reply. */
  end(waiting: Waiting, write: (reply: Reply) => void): void {
    const { client, entry } = waiting;
    const selected = this.#services.core.x.outputSelected();
    const { call } = this.#executor;
    const { client: current, entry: currentEntry } = call;
    client.unpark(waiting);
    client.port.selectOutput();
    this.#executor.replyUnserved(client, entry, write);
    // The command that ended the wait goes on, and may end others.
    if (selected !== 0) {
      call.become(current, currentEntry);
      current.port.selectOutput();
    }
    this.#finish(waiting);
  }

  /** The client has its reply: it is sent, and what follows is executed. */
  #finish(waiting: Waiting): void {
    const { client } = waiting;
    this.forget(waiting);
    client.port.flush();
    client.port.resumeSoon();
  }

  /** Counts a wait that begins or ends, and the memory of its keys. */
  #count({ client, lines, options, untilMs }: Waiting, sign: 1 | -1): void {
    if (lines.length > 0 && untilMs !== Infinity) this.#timedCount += sign;
    if (options.wakeOnDelete) this.#onDeleteCount += sign;
    let bytes = lines.length * RETAINED_NAME_BYTES;
    for (let i = 0; i < lines.length; i++) bytes += lines[i].key.length;
    client.retainedBytes += sign * bytes;
    this.#services.retained.add(sign * bytes);
  }

  /** Releases what a wait that has ended holds. */
  forget(waiting: Waiting): void {
    waiting.client.argumentBytes = 0;
    this.#services.core.x.free(waiting.frame);
    this.#count(waiting, -1);
    this.#leave(waiting.place);
  }
}
