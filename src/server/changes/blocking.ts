/**
 * Commands that wait for keys: BLPOP and its kin. A client that waits keeps its
 * arguments; when one of its keys has changed, its command is run again, and
 * either replies or goes on waiting. Clients are served in the order in which
 * they began to wait for a key, keys in the order in which they changed.
 */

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

/** A client that waits. */
class Waiting implements Blocked, Deadline {
  readonly state = "blocked";
  readonly client: Client;
  readonly entry: CommandEntry;
  /** Its arguments, saved. */
  readonly frame: number;
  /** `db:key` of what it waits for. */
  readonly names: readonly string[];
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
    names: readonly string[],
    options: BlockOptions,
    untilMs: number,
  ) {
    this.#keys = keys;
    this.client = call.client;
    this.entry = call.entry;
    this.frame = frame;
    this.names = names;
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
      (this.names.length > 0 && this.#keys.findsWay(this.client));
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

function nameOf(db: number, key: string): string {
  return `${db}:${key}`;
}

function keyOf(name: string): string {
  return name.slice(name.indexOf(":") + 1);
}

/** All clients that wait for keys. */
export class BlockedKeys implements Blocking, KeyListener {
  readonly isSelective = true;
  readonly #services: Services;
  readonly #outcomes: Outcomes;
  readonly #changeLog: ChangeLog;
  readonly #admission: Admission;
  readonly #executor: CommandLifecycle;
  /** By `db:key`, in the order in which they began to wait. */
  readonly #waiting = new Map<string, Set<Waiting | KeyWatcher>>();
  /** `db:key` of what has changed and is waited for, in order. */
  #ready = new Set<string>();
  /** `db:key` of what has changed while whoever waits for it was held up. */
  readonly #paused = new Set<string>();
  /** Those of `#ready` that have changed since they were last served. */
  readonly #changed = new Set<string>();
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
  }

  get keyCount(): number {
    return this.#waiting.size;
  }

  get keyCountOnDelete(): number {
    return [...this.#waiting.values()].filter((clients) =>
      [...clients].some(({ options }) => options.wakeOnDelete)
    ).length;
  }

  get timedCount(): number {
    return this.#clients().filter(({ untilMs }) => untilMs !== Infinity).length;
  }

  /** This node's own clients that wait for keys. */
  #clients(): Waiting[] {
    const all = new Set([...this.#waiting.values()].flatMap((one) => [...one]));
    return [...all].filter((one) => one instanceof Waiting);
  }

  /** Whether clients may have to be served. */
  get isReady(): boolean {
    return this.#ready.size > 0;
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
    const names = options.keys.map((index) =>
      nameOf(call.db, call.argText(index))
    );
    const untilMs = call.client.waitsUntilMs ??
      (options.timeoutMs === 0
        ? Infinity
        : this.#services.clock.nowMs() + options.timeoutMs);
    const waiting = new Waiting(this, call, frame, names, options, untilMs);
    call.client.argumentBytes = call.x.frameSavedBytes(frame) >>> 0;
    this.#count(waiting, 1);
    // Other waits, such as WAIT's, have nothing to do with keys.
    for (const name of names) this.#add(name, waiting);
    this.#park(waiting, options);
  }

  watch(watcher: KeyWatcher, db: number, key: string): void {
    this.#add(nameOf(db, key), watcher);
  }

  unwatch(watcher: KeyWatcher, db: number, key: string): void {
    this.#delete(nameOf(db, key), watcher);
  }

  #add(name: string, one: Waiting | KeyWatcher): void {
    const others = this.#waiting.get(name);
    if (others !== undefined) return void others.add(one);
    this.#waiting.set(name, new Set([one]));
    this.#changeLog.interest.countKey(keyOf(name), 1);
    this.#changeLog.add(this);
  }

  #delete(name: string, one: Waiting | KeyWatcher): void {
    const others = this.#waiting.get(name);
    if (!others?.delete(one) || others.size > 0) return;
    this.#waiting.delete(name);
    this.#changeLog.interest.countKey(keyOf(name), -1);
    if (this.#waiting.size === 0) this.#changeLog.remove(this);
  }

  signal(db: number, key: string): void {
    this.#outcomes.run(() => this.keyChanged(db, key));
  }

  #park(waiting: Waiting, { againMs = Infinity }: BlockOptions): void {
    waiting.againAtMs = this.#services.clock.nowMs() + againMs;
    waiting.client.park(waiting);
  }

  msUntil(unixMs: number): number {
    return unixMs - this.#services.clock.nowMs();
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
    this.#ready.add(waiting.names[0]);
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
    const name = nameOf(db, key);
    if (this.#waiting.has(name)) this.#change(name);
  }

  #change(name: string): void {
    this.#ready.add(name);
    this.#changed.add(name);
  }

  everythingChanged(): void {
    for (const name of this.#waiting.keys()) this.#change(name);
  }

  databaseChanged(db: number): void {
    const prefix = `${db}:`;
    for (const name of this.#waiting.keys()) {
      if (name.startsWith(prefix)) this.#change(name);
    }
  }

  // ------------------------------------------------------------------ serving

  /**
   * Serves who can be served. `current` is the client whose turn it is, if it
   * is anybody's.
   */
  serve(current: Client | undefined): void {
    while (this.#ready.size > 0) {
      const ready = this.#ready;
      this.#ready = new Set();
      for (const name of ready) this.#serveKey(name, current);
    }
    if (current !== undefined && !current.isClosed) current.port.selectOutput();
  }

  #serveKey(name: string, current: Client | undefined): void {
    const waiting = this.#waiting.get(name);
    const hasChanged = this.#changed.delete(name);
    if (waiting === undefined) return;
    this.#services.turns.tick();
    let isReserved = false;
    for (const one of [...waiting]) {
      if (one instanceof Waiting) {
        if (one.client.wait !== one) continue;
        if (!one.isDue && !this.#mayServe(name, one)) continue;
        this.#wake(one, name);
        this.#changeLog.drain();
      } else if (one.hasNews || hasChanged) {
        one.hasNews = true;
        if (isReserved && one.consumes || !this.#mayServe(name, one)) continue;
        one.hasNews = !one.wake(current);
        isReserved ||= one.hasNews;
      }
    }
    if (isReserved) this.#paused.add(name);
  }

  /** If the key cannot be read, the command is run, and replies with the error. */
  #mayServe(name: string, one: Waiting | KeyWatcher): boolean {
    const { core, core: { x } } = this.#services;
    const { type, wakeOnDelete = false, isReady } = one.options;
    if (wakeOnDelete && one instanceof Waiting) return true;
    const colon = name.indexOf(":");
    const db = Number(name.slice(0, colon));
    const entry = core.tryFind(db, name.slice(colon + 1));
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
    for (const name of this.#paused) this.#ready.add(name);
    this.#paused.clear();
    this.#serveSoon();
  }

  /**
   * Runs the command of a client that waits for `name` again. Its time is now, not
   * that of the command that changed the key: what that took long to do may have
   * outlived elements meanwhile.
   */
  #wake(waiting: Waiting, name: string): void {
    const { core: { x }, turns } = this.#services;
    turns.tick();
    const { client, entry, frame } = waiting;
    // Without memory for its arguments it goes on waiting.
    if (x.framePush() === 0) return;
    if (x.frameLoad(frame) !== 0) {
      waiting.isDue = this.#admission.holdsWoken(client, entry);
      if (waiting.isDue) {
        this.#paused.add(name);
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
      for (const name of one.names) {
        const reason = reasonOf(one.client, keyOf(name));
        if (reason === undefined) continue;
        if (this.findsWay(one.client)) this.#wake(one, name);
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
  #count({ client, names }: Waiting, sign: 1 | -1): void {
    let bytes = names.length * RETAINED_NAME_BYTES;
    for (const name of names) bytes += name.length;
    client.retainedBytes += sign * bytes;
    this.#services.retained.add(sign * bytes);
  }

  /** Releases what a wait that has ended holds. */
  forget(waiting: Waiting): void {
    waiting.client.argumentBytes = 0;
    this.#services.core.x.free(waiting.frame);
    this.#count(waiting, -1);
    for (const name of waiting.names) this.#delete(name, waiting);
  }
}
