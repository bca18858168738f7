/**
 * Commands that wait for keys: BLPOP and its kin. A client that waits keeps its
 * arguments; when one of its keys has changed, its command is run again, and
 * either replies or goes on waiting. Clients are served in the order in which
 * they began to wait for a key, keys in the order in which they changed.
 */

import { strict as assert } from "node:assert";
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

type Waiter = Waiting | KeyWatcher;

/** A client that waits. */
class Waiting implements Blocked, Deadline {
  readonly state = "blocked";
  readonly client: Client;
  readonly entry: CommandEntry;
  /** Its arguments, saved. */
  readonly frame: number;
  /** Its places in the lines of its keys. Other waits, such as WAIT's, have none. */
  readonly places: Place<Waiter>[];
  readonly options: BlockOptions;
  readonly #keys: BlockedKeys;
  readonly untilMs: number;
  /** Time at which its command is run again, whatever changes. */
  againAtMs = Infinity;
  /** Its command was to be run again while it was held up. */
  isDue = false;

  constructor(
    keys: BlockedKeys,
    call: Call,
    frame: number,
    options: BlockOptions,
    untilMs: number,
  ) {
    this.#keys = keys;
    this.client = call.client;
    this.entry = call.entry;
    this.frame = frame;
    this.places = new Array(options.keys.length);
    this.options = options;
    this.untilMs = untilMs;
  }

  get reason(): WaitReason {
    return this.options.reason ?? "keys";
  }

  get deadline(): Deadline {
    return this;
  }

  leftMs(): number {
    return this.#keys.msUntil(Math.min(this.untilMs, this.againAtMs));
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
      (this.places.length > 0 && this.#keys.findsWay(this.client));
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
  readonly #services: Services;
  readonly #outcomes: Outcomes;
  readonly #changeLog: ChangeLog;
  readonly #admission: Admission;
  readonly #executor: CommandLifecycle;
  readonly #lines: Lines<Waiter>;
  readonly #watchers = new Map<KeyWatcher, Place<Waiter>>();
  /** The lines that are to be served, in order. */
  #ready: Line<Waiter>[] = [];
  /** Lines whose keys have changed while a waiter was held up. */
  readonly #paused = new Set<Line<Waiter>>();
  /** The client whose command is being run again. */
  #woken: Waiting | undefined = undefined;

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
    return this.#lines.count;
  }

  get keyCountOnDelete(): number {
    return this.#lines.all().filter(({ waiters }) =>
      waiters.some(({ options }) => options.wakeOnDelete)
    ).length;
  }

  get timedCount(): number {
    return this.#clients().filter(({ untilMs }) => untilMs !== Infinity).length;
  }

  /** This node's own clients that wait for keys. */
  #clients(): Waiting[] {
    const all = new Set(this.#lines.all().flatMap(({ waiters }) => waiters));
    return [...all].filter((one) => one instanceof Waiting);
  }

  /** Whether clients may have to be served. */
  get isReady(): boolean {
    return this.#ready.length > 0;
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
    const waiting = new Waiting(this, call, frame, options, untilMs);
    call.client.argumentBytes = call.x.frameSavedBytes(frame) >>> 0;
    const { core: { names }, db } = call;
    const { keys } = options;
    for (let i = 0; i < keys.length; i++) {
      const key = names.text(call.argPtr(keys[i]), call.argLength(keys[i]));
      waiting.places[i] = this.#join(db, key, waiting);
    }
    this.#count(waiting, 1);
    this.#park(waiting, options);
  }

  watch(watcher: KeyWatcher, db: number, key: string): void {
    assert(!this.#watchers.has(watcher), "a watcher has one key");
    this.#watchers.set(watcher, this.#join(db, key, watcher));
  }

  unwatch(watcher: KeyWatcher): void {
    const place = this.#watchers.get(watcher);
    this.#watchers.delete(watcher);
    if (place !== undefined) this.#leave(place);
  }

  #join(db: number, key: string, waiter: Waiter): Place<Waiter> {
    if (this.#lines.count === 0) this.#changeLog.add(this);
    return this.#lines.join(db, key, waiter);
  }

  #leave(place: Place<Waiter>): void {
    this.#lines.leave(place);
    if (this.#lines.count === 0) this.#changeLog.remove(this);
  }

  signal(db: number, key: string): void {
    this.#outcomes.run(() => this.keyChanged(db, key));
  }

  #park(waiting: Waiting, { againMs }: BlockOptions): void {
    waiting.againAtMs = againMs === undefined
      ? Infinity
      : this.#services.clock.nowMs() + againMs;
    waiting.client.park(waiting);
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
    this.#queue(waiting.places[0].line);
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
    while (this.#ready.length > 0) {
      const ready = this.#ready;
      this.#ready = [];
      for (const line of ready) line.isReady = false;
      for (const line of ready) this.#serveLine(line, current);
    }
    if (current !== undefined && !current.isClosed) current.port.selectOutput();
  }

  #serveLine(line: Line<Waiter>, current: Client | undefined): void {
    const { hasChanged, last } = line;
    line.hasChanged = false;
    if (last === undefined) return;
    let isReserved = false;
    let isAbsent = false;
    for (
      let place = line.first;
      place !== undefined && place.ticket <= last.ticket;
      place = line.cursor
    ) {
      const one = place.waiter;
      line.cursor = place.next;
      if (one instanceof Waiting) {
        if (one.client.wait !== one) continue;
        if (!one.isDue) {
          if (isAbsent && !one.options.wakeOnDelete) continue;
          const entry = this.#services.core.tryFind(line.db, line.key);
          isAbsent = entry === 0;
          if (!this.#mayServe(entry, one)) continue;
        }
        this.#wake(one, line);
        this.#changeLog.drain();
      } else if (one.hasNews || hasChanged) {
        one.hasNews = true;
        if (isReserved && one.consumes) continue;
        const entry = this.#services.core.tryFind(line.db, line.key);
        if (!this.#mayServe(entry, one)) continue;
        one.hasNews = !one.wake(current);
        isReserved ||= one.hasNews;
      }
      isAbsent = false;
    }
    if (isReserved) this.#paused.add(line);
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

  /**
   * Runs the command of a client that waits in a line again. Its time is now, not
   * that of the command that changed the key: what that took long to do may have
   * outlived elements meanwhile.
   */
  #wake(waiting: Waiting, line: Line<Waiter>): void {
    const { core: { x }, turns } = this.#services;
    turns.tick();
    const { client, entry, frame } = waiting;
    // Without memory for its arguments it goes on waiting.
    if (x.framePush() === 0) return;
    if (x.frameLoad(frame) !== 0) {
      waiting.isDue = this.#admission.holdsWoken(client, entry);
      if (waiting.isDue) {
        this.#paused.add(line);
        x.framePop();
        return;
      }
      this.#woken = waiting;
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
    for (const one of this.#clients()) {
      for (const { line } of one.places) {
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
    queueMicrotask(() => client.port.resume());
  }

  /** Counts the memory of the keys that a client waits for as retained, or as released. */
  #count({ client, places }: Waiting, sign: 1 | -1): void {
    let bytes = places.length * RETAINED_NAME_BYTES;
    for (const { line } of places) bytes += line.key.length;
    client.retainedBytes += sign * bytes;
    this.#services.retained.add(sign * bytes);
  }

  /** Releases what a wait that has ended holds. */
  forget(waiting: Waiting): void {
    waiting.client.argumentBytes = 0;
    this.#services.core.x.free(waiting.frame);
    this.#count(waiting, -1);
    for (const place of waiting.places) this.#leave(place);
  }
}
