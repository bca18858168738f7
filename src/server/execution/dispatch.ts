/**
 * From a parsed command to its handler: refused, postponed, queued, or called
 * with its statistics and effects.
 */

import { Call } from "../../commands/call.ts";
import type { Client } from "../../commands/client.ts";
import {
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
} from "../../commands/entries.ts";
import { databaseBehind } from "../../commands/database_positions.ts";
import * as errors from "../../commands/errors.ts";
import type { Executor, Services } from "../../commands/services.ts";
import type { Reply } from "../../core/mod.ts";
import type { Tracking } from "../changes/tracking.ts";
import { Accounting, type AccountingParts } from "./accounting.ts";
import { CommandTimes, type CommandTimesParts } from "./command_times.ts";
import { Invoker, type InvokerParts } from "./invoker.ts";
import type { MemoryCheck } from "./memory_check.ts";
import { NEVER_QUEUED } from "./never_queued.ts";
import type { Pause } from "./pause.ts";
import { AFTER_FAILOVER, ELSEWHERE, type Refusals } from "./refusals.ts";
import type { Turns } from "./turns.ts";
import { noteUnexpectedError } from "./unexpected_error.ts";
import { isHttp, unknownCommand } from "./unknown_command.ts";

const WRITE = FLAG_BITS.write;
const READONLY = FLAG_BITS.readonly;
const MAY_REPLICATE = FLAG_BITS.may_replicate;
const DENYOOM = FLAG_BITS.denyoom;

/**
 * Keys that these find expired have nothing to do with each other, so their
 * removals are no transaction.
 */
const TOUCHES_ARBITRARY_KEYS = new Set(["randomkey", "scan"]);

/** Errors of a cluster's node, which clients act upon: EXEC replies them as they are. */
const REDIRECTION = /^(?:MOVED|ASK|CROSSSLOT|TRYAGAIN|CLUSTERDOWN|REDIRECT) /;
/**
 * Reasons for which another node may run a command that has come from one. The
 * command is not run here, and none behind it.
 */
const MAY_RUN_ELSEWHERE =
  /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|READONLY|MASTERDOWN|LOADING) /;

/** At most one line of the log so often about clients that speak HTTP. */
const HTTP_LOG_INTERVAL_MS = 60_000;

/** Parts of the server that the dispatcher uses. */
export interface DispatchParts extends AccountingParts, InvokerParts {
  readonly turns: Turns;
  readonly lane: { readonly lastCommandId: number };
  readonly memoryCheck: MemoryCheck;
  readonly refusals: Refusals;
  readonly pause: Pause;
  /** Keys on their way to another server, for which commands wait. */
  readonly migration: {
    readonly inTransit: {
      holdsUp(client: Client, entry: CommandEntry): boolean;
      add(client: Client): void;
    };
  };
  /** Present in a node of a cluster. */
  readonly cluster:
    & AccountingParts["cluster"]
    & ({
      readonly outage: string | undefined;
      /** Slots that are changing hands, for which commands wait. */
      readonly routing: {
        readonly holds: {
          readonly isAny: boolean;
          add(client: Client): void;
        };
        isHeldUp(client: Client, entry: CommandEntry, flags: number): boolean;
        isWokenHeldUp(entry: CommandEntry): boolean;
      };
    } | undefined);
  /** Other nodes that run commands for clients of this one. */
  readonly forwarding: {
    take(client: Client, entry: CommandEntry): boolean;
    add(client: Client): void;
    replyBehind(client: Client, write: () => void): void;
  } | undefined;
  readonly tracking: Tracking;
  /** Whether a client's command has been left because its script takes long. */
  readonly scripting: CommandTimesParts["scripting"] & {
    isSuspended(client: Client): boolean;
    /** When the script that has been suspended began. */
    readonly startedMs: number;
  };
  /** The storage engine, if data are elsewhere than in memory. */
  readonly engine: SlowStore | undefined;
  /** `lsm-churn`: makes commands look for keys in the store. */
  churn(): void;
}

/** A storage engine that commands may have to wait for. */
interface SlowStore {
  readonly prefetch: {
    readonly isOn: boolean;
    read(client: Client, entry: CommandEntry): unknown;
    before(client: Client, entry: CommandEntry): Promise<unknown> | undefined;
  };
  /** The client's command waits until there is room in memory. */
  add(client: Client): void;
}

/** Checks and runs commands. */
export class Dispatcher implements Executor {
  readonly call: Call;
  readonly invoker: Invoker;
  readonly #parts: DispatchParts;
  readonly #services: Services;
  readonly #entries: readonly CommandEntry[];
  readonly #neverQueued: Uint8Array;
  #lastHttpMs = 0;
  readonly #accounting: Accounting;
  readonly #times: CommandTimes;

  constructor(parts: DispatchParts, services: Services, table: CommandTable) {
    this.#parts = parts;
    this.#services = services;
    this.#entries = table.entries;
    this.#accounting = new Accounting(parts, services);
    this.#times = new CommandTimes(parts, services);
    this.invoker = new Invoker(parts, services, this.postpone.bind(this));
    this.call = new Call(services);
    this.call.reply.onError = (text) => {
      services.stats.countError(text);
      const { current } = parts.tracking;
      if (!current?.isReplica) return;
      const name = current.lastCommand?.fullName ?? "<unknown>";
      noteUnexpectedError(services, "master", "replica", text, name);
    };
    this.call.reply.onErrorAgain = () => {
      services.commandStats.figures[this.call.entry.id].failedCalls++;
    };
    this.#neverQueued = new Uint8Array(table.entries.length);
    for (const entry of table.entries) {
      if (NEVER_QUEUED.has(entry.fullName)) this.#neverQueued[entry.id] = 1;
    }
  }

  // ---------------------------------------------------------------- checks

  /** Processes the command in the current frame. */
  process(client: Client, id: number): void {
    const { tracking } = this.#parts;
    const entry = this.#entries[id];
    tracking.current = client;
    this.#decide(client, entry);
    tracking.current = undefined;
    if (client.tracking !== undefined) tracking.endCaching(client, entry);
  }

  /** Refuses, postpones, queues or runs a command. */
  #decide(client: Client, entry: CommandEntry): void {
    const { cluster, engine, forwarding, migration: { inTransit } } =
      this.#parts;
    this.#parts.churn();
    const { refusals, memoryCheck, tracking } = this.#parts;
    const reason = refusals.forClient(client, entry);
    if (client.isClosed) return;
    if (reason === ELSEWHERE && forwarding!.take(client, entry)) return;
    if (tracking.isActive) tracking.limitTable();
    if (reason === AFTER_FAILOVER) {
      this.postpone(client, entry, this.#parts.pause);
    } else if (reason !== undefined && reason !== ELSEWHERE) {
      this.#reject(client, entry, reason);
    } else if (client.forwarded?.isBusy) {
      this.postpone(client, entry, forwarding!);
    } else if (this.#mustWait(client, entry)) {
      if (!cluster?.outage) this.postpone(client, entry, this.#parts.pause);
      else this.#reject(client, entry, cluster.outage);
    } else if (
      memoryCheck.isStalled && (refusals.flagsOf(client, entry) & DENYOOM) !== 0
    ) {
      this.postpone(client, entry, engine!);
    } else if (client.inMulti && this.#neverQueued[entry.id] === 0) {
      if (engine?.prefetch.isOn) engine.prefetch.read(client, entry);
      this.queue(client, entry);
    } else if (inTransit.holdsUp(client, entry)) {
      this.postpone(client, entry, inTransit);
    } else if (
      cluster?.routing.holds.isAny &&
      cluster.routing.isHeldUp(client, entry, refusals.flagsOf(client, entry))
    ) {
      this.postpone(client, entry, cluster.routing.holds);
    } else if (!engine?.prefetch.isOn || !this.#waitForKeys(client, entry)) {
      this.#execute(client, entry);
    }
  }

  /** A command that is not run: its error makes a transaction fail, too. */
  #reject(client: Client, entry: CommandEntry, text: string): void {
    const { core: { x }, commandStats } = this.#services;
    if (client.origin !== undefined && MAY_RUN_ELSEWHERE.test(text)) {
      client.origin.refuse(text);
      return;
    }
    this.flagTransaction(client);
    if (entry.subcommands.length > 0 && x.frameCount() > 1) {
      // No command at all, so none to count it for.
      client.lastCommand = undefined;
    } else {
      commandStats.figures[entry.id].rejectedCalls++;
      client.lastCommand = entry;
    }
    if (entry.fullName === "exec") {
      if (!REDIRECTION.test(text)) {
        this.#abortExec(client, text);
        return;
      }
      this.discardTransaction(client);
    }
    this.#errorReply(client, text);
  }

  /** EXEC that is itself refused ends the transaction, with the reason. */
  #abortExec(client: Client, text: string): void {
    this.discardTransaction(client);
    const message = text.replace(/^ERR /, "");
    this.#errorReply(
      client,
      `EXECABORT Transaction discarded because of: ${message}`,
    );
    // Monitors have been told of MULTI, so they are told of its end.
    const { monitors } = this.#parts;
    if (monitors.isActive) monitors.feed(client);
  }

  #errorReply(client: Client, text: string): void {
    if (client.forwarded?.isBusy) {
      const write = () => this.#errorReply(client, text);
      this.#parts.forwarding!.replyBehind(client, write);
      return;
    }
    this.#startReply(client);
    this.call.reply.error(text);
    this.#endReply(client);
  }

  /** The command in the frame has no name we know. */
  processUnknown(client: Client): void {
    if (isHttp(this.#services.core)) {
      this.#abortHttp(client);
      return;
    }
    this.flagTransaction(client);
    client.lastCommand = undefined;
    if (client.tracking !== undefined) {
      this.#parts.tracking.endCaching(client, undefined);
    }
    this.#errorReply(client, unknownCommand(this.#services.core));
  }

  /** A browser was led to speak to us in HTTP: what follows is not to be run. */
  #abortHttp(client: Client): void {
    const nowMs = this.#services.clock.nowMs();
    if (Math.abs(nowMs - this.#lastHttpMs) > HTTP_LOG_INTERVAL_MS) {
      this.#lastHttpMs = nowMs;
      this.#services.log.commands.warning(
        "Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to Redis. This is likely due to an attacker attempting to use Cross Protocol Scripting to compromise your Redis instance. Connection aborted.",
      );
    }
    client.port.close();
  }

  /** The client broke the protocol: says so and closes. */
  protocolError(client: Client): void {
    const x = this.#services.core.x;
    this.#services.stats.countError("ERR");
    const error = x.parseError();
    const write = () => {
      x.replyProtocolError(error);
      client.isClosing = true;
    };
    if (!client.forwarded?.isBusy) write();
    else this.#parts.forwarding!.replyBehind(client, write);
  }

  outOfMemory(client: Client, entry: CommandEntry): void {
    this.#reject(client, entry, errors.OUT_OF_MEMORY);
  }

  // ---------------------------------------------------------- transactions

  /** A command that could not be queued makes EXEC fail. */
  flagTransaction(client: Client): void {
    if (client.inMulti) client.multiFailed = true;
  }

  /** Adds the command in the current frame to the client's transaction. */
  queue(client: Client, entry: CommandEntry): void {
    const x = this.#services.core.x;
    client.lastCommand = entry;
    client.queueDb = databaseBehind(client, entry, this.#services);
    // A transaction that will fail anyway need not keep its commands.
    if (!client.multiFailed && !client.isDirtyCas) {
      const frame = x.frameSave();
      if (frame === 0) {
        this.#reject(client, entry, errors.OUT_OF_MEMORY);
        return;
      }
      client.queue.push({ entry, frame });
      client.queueFlags |= this.#parts.refusals.flagsOf(client, entry);
      client.multiBytes += x.frameSavedBytes(frame) >>> 0;
    }
    this.#startReply(client);
    this.#accounting.begin();
    x.replyQueued();
    this.#accounting.noteQueued(client, entry);
    this.#endReply(client);
  }

  discardTransaction(client: Client): void {
    const x = this.#services.core.x;
    for (const { frame } of client.queue) x.free(frame);
    client.queue = [];
    client.queueFlags = 0;
    client.queueDb = undefined;
    client.multiBytes = 0;
    client.inMulti = false;
    client.multiFailed = false;
    client.isDirtyCas = false;
    this.#services.watches.unwatchAll(client);
    client.forwarded?.endTransaction();
  }

  // ----------------------------------------------------------------- pause

  #mustWait(client: Client, entry: CommandEntry): boolean {
    const mode = this.#services.pause.mode;
    if (mode === undefined || client.isMonitor || client.isReplica) {
      return false;
    }
    if (mode === "all") return true;
    const flags = this.#parts.refusals.flagsOf(client, entry);
    const concerned = mode === "data"
      ? WRITE | MAY_REPLICATE | READONLY
      : WRITE | MAY_REPLICATE;
    return (flags & concerned) !== 0;
  }

  /** Whether the command waits for its keys to be read from a slow disk. */
  #waitForKeys(client: Client, entry: CommandEntry): boolean {
    const reads = this.#parts.engine!.prefetch.before(client, entry);
    if (reads === undefined) return false;
    this.postpone(client, entry, {
      add: () =>
        reads.then(() => {
          client.isPaused = false;
          client.port.resume();
        }),
    });
    return true;
  }

  /**
   * Keeps the command in the current frame until the client is resumed. It comes
   * again then, with all checks. A handler may do this, too, before anything else.
   */
  postpone(
    client: Client,
    entry: CommandEntry,
    until: { add(client: Client): void },
  ): void {
    const frame = this.#services.core.x.frameSave();
    if (frame === 0) {
      this.#reject(client, entry, errors.OUT_OF_MEMORY);
      return;
    }
    client.isPaused = true;
    client.port.postpone({ entry, frame });
    until.add(client);
  }

  // --------------------------------------------------------------- running

  /** CLIENT REPLY: where this command's reply goes. */
  #startReply(client: Client): void {
    if (client.replyMode === "off" || client.replyMode === "skip") {
      this.#services.core.x.outputSelect(0);
    }
  }

  /** SKIP silences exactly the command after the one that asked for it. */
  #endReply(client: Client): void {
    if (client.replyMode === "skip-next") client.replyMode = "skip";
    else if (client.replyMode === "skip") {
      client.replyMode = "on";
      client.port.selectOutput();
    }
  }

  /** Another node runs the command in the current frame; whether its reply is wanted. */
  noteForwarded(client: Client, entry: CommandEntry): boolean {
    client.commandsProcessed++;
    client.lastCommand = entry;
    const isHeard = client.replyMode === "on" ||
      client.replyMode === "skip-next";
    this.#endReply(client);
    return isHeard;
  }

  #execute(client: Client, entry: CommandEntry): void {
    const { call } = this.#setUp(client, entry);
    client.lastCommand = entry;
    this.#startReply(client);
    client.port.beginReply();
    this.#accounting.begin();
    const { tracking, turns } = this.#parts;
    tracking.begin(client);
    // Effects of the fast lane before belong to no transaction of this command.
    turns.closeEffects(client);
    this.#accounting.noteRequest(client, entry);
    const startMs = this.#times.start(entry);
    this.invoker.invoke(
      call,
      entry,
      this.#services.table.specs[entry.id].handler!,
      true,
    );
    const { scripting } = this.#parts;
    if (scripting.isSuspended(client)) {
      const { startedMs } = scripting;
      tracking.isExecuting = false;
      this.#services.scripting.whenDone(() => {
        tracking.begin(client);
        this.#accounting.beginAgain();
        this.#complete(client, entry, startMs ?? startedMs);
        tracking.current = undefined;
      });
    } else this.#complete(client, entry, startMs);
  }

  /** Everything that follows a command that has run. */
  #complete(
    client: Client,
    entry: CommandEntry,
    startMs: number | undefined,
  ): void {
    const { clock } = this.#services;
    const { tracking, turns } = this.#parts;
    const endMs = startMs === undefined ? undefined : clock.monotonicMs();
    const microseconds = this.#times.took(entry, startMs, endMs);
    this.call.client = client;
    this.call.entry = entry;
    // A command that has postponed itself is yet to come.
    if (!client.isPaused) {
      if (!client.isBlocked) {
        this.#accounting.noteWhole(client, entry, microseconds);
        this.#endReply(client);
      }
      this.#accounting.tellMonitors(client, entry);
    }
    turns.closeEffects(client, !TOUCHES_ARBITRARY_KEYS.has(entry.fullName));
    if (tracking.isActive) tracking.afterCommand(client, entry);
    tracking.isExecuting = false;
    client.port.endReply();
    if (client.closesAfterCommand) client.port.closeAfterReply();
    turns.afterCommand(startMs, endMs);
  }

  /** A kernel has written a large reply; its command is in the current frame. */
  noteLargeReply(client: Client): void {
    const { commandSizes, lane } = this.#parts;
    const bytes = this.#services.core.x.laneReplyBytes() >>> 0;
    commandSizes.noteReply(client, this.#entries[lane.lastCommandId], bytes);
  }

  /** The output for the reply of a command that goes on, selected. */
  outputOf(client: Client): number {
    client.port.selectOutput();
    this.#startReply(client);
    return this.#services.core.x.outputSelected();
  }

  /** A script was refused a command; `entry` is undefined if there is none. */
  noteRejected(entry: CommandEntry | undefined, text: string): void {
    const { stats, commandStats } = this.#services;
    stats.countError(text);
    if (entry !== undefined) commandStats.figures[entry.id].rejectedCalls++;
    this.#accounting.begin();
  }

  /** A script begins again, and the errors of its commands have been taken back. */
  noteErrorsTakenBack(): void {
    this.#accounting.begin();
  }

  /** Runs the command in the current frame for a script, within `call.nested`. */
  executeScripted(client: Client, entry: CommandEntry): void {
    const { call } = this.#setUp(client, entry);
    const startMs = this.#times.startScripted(entry);
    this.#invoke(call, entry);
    const microseconds = this.#times.tookScripted(entry, startMs);
    this.#accounting.note(client, entry, microseconds);
    this.#accounting.tellMonitors(client, entry);
  }

  /** Whether a pause holds up a command that waits, or keys that are on their way. */
  isPaused(client: Client, entry: CommandEntry): boolean {
    const { cluster, migration } = this.#parts;
    return this.#mustWait(client, entry) ||
      migration.inTransit.holdsUp(client, entry) ||
      (cluster?.routing.holds.isAny === true &&
        cluster.routing.isWokenHeldUp(entry));
  }

  /**
   * Runs a command that waited, its arguments in the current frame; it replies,
   * or goes on waiting. False if it was not run, and comes again at once.
   */
  executeWoken(client: Client, entry: CommandEntry): boolean {
    const reason = this.#parts.refusals.forWoken(client, entry);
    if (reason === ELSEWHERE) {
      let isKept = false;
      const add = () => {
        // It comes again at once, and goes there.
        client.isPaused = false;
        isKept = true;
      };
      this.postpone(client, entry, { add });
      return !isKept;
    }
    if (reason !== undefined) this.#reject(client, entry, reason);
    else {this.executeEnd(
        client,
        entry,
        this.#services.table.specs[entry.id].handler!,
      );}
    return true;
  }

  /**
   * Runs the end of a command that has waited, its arguments in the current frame.
   * Nothing can refuse it, and the client may have gone.
   */
  executeEnd(
    client: Client,
    entry: CommandEntry,
    end: (call: Call) => void,
  ): void {
    const { services, call } = this.#setUp(client, entry);
    const { tracking } = this.#parts;
    const { current } = tracking;
    this.#startReply(client);
    client.port.beginReply();
    tracking.begin(client);
    this.#accounting.begin();
    const startMs = services.clock.monotonicMs();
    this.#invoke(call, entry, end);
    if (!client.isBlocked) {
      const microseconds = (services.clock.monotonicMs() - startMs) * 1000;
      this.#accounting.noteWhole(client, entry, microseconds);
      this.#endReply(client);
    }
    this.#parts.turns.closeEffects(client, true);
    if (tracking.isActive) tracking.afterCommand(client, entry);
    tracking.isExecuting = false;
    tracking.current = current;
    client.port.endReply();
  }

  /** Replies for a command that waited in vain. */
  replyUnserved(
    client: Client,
    entry: CommandEntry,
    write: (reply: Reply) => void,
  ): void {
    const { call } = this.#setUp(client, entry);
    this.#startReply(client);
    this.#accounting.begin();
    write(call.reply);
    this.#endReply(client);
    this.#accounting.note(client, entry, 0);
  }

  #setUp(client: Client, entry: CommandEntry) {
    const { call } = this;
    call.become(client, entry);
    call.nowMs = this.#parts.turns.nowMs;
    return { services: this.#services, call };
  }

  #invoke(
    call: Call,
    entry: CommandEntry,
    handler = this.#services.table.specs[entry.id].handler!,
  ): void {
    this.invoker.invoke(call, entry, handler, false);
  }

  /**
   * Runs the command in the current frame as a stream of effects has it: no check
   * may refuse it, and nobody hears its reply.
   *
   * @param isNoted it shows in statistics and to monitors, as those of clients do
   */
  apply(client: Client, id: number, isNoted: boolean): void {
    const entry = this.#entries[id];
    if (client.inMulti && this.#neverQueued[id] === 0) {
      this.queue(client, entry);
      return;
    }
    const { call } = this;
    call.nested(() => {
      this.#setUp(client, entry);
      call.isReplay = true;
      if (isNoted) this.#invokeNoted(call, entry);
      else this.#invoke(call, entry);
      call.isReplay = false;
    });
  }

  #invokeNoted(call: Call, entry: CommandEntry): void {
    const { client } = call;
    const { turns } = this.#parts;
    client.lastCommand = entry;
    this.#accounting.begin();
    const startMs = turns.commandStartMs();
    this.#invoke(call, entry);
    const endMs = this.#services.clock.monotonicMs();
    this.#accounting.note(client, entry, (endMs - startMs) * 1000);
    this.#accounting.tellMonitors(client, entry);
    turns.exclude(startMs, endMs);
  }

  refusalInExec(client: Client, entry: CommandEntry): string | undefined {
    return this.#parts.refusals.forExec(client, entry);
  }

  executeNested(client: Client, entry: CommandEntry): void {
    this.call.nested(() => this.#executeInExec(client, entry));
  }

  #executeInExec(client: Client, entry: CommandEntry): void {
    const { services, call } = this.#setUp(client, entry);
    const startMs = services.clock.monotonicMs();
    const replyStart = this.#accounting.outputBytes;
    services.effects.beginTransaction();
    this.#invoke(call, entry);
    if (this.#parts.scripting.isSuspended(client)) {
      services.scripting.whenDone(() =>
        call.nested(() => this.#completeInExec(client, entry, startMs, 0))
      );
    } else this.#completeInExec(client, entry, startMs, replyStart);
  }

  #completeInExec(
    client: Client,
    entry: CommandEntry,
    startMs: number,
    replyStart: number,
  ): void {
    const { clock, effects } = this.#services;
    const { tracking } = this.#parts;
    effects.endTransaction();
    if (tracking.isActive) tracking.afterNested(client, entry);
    const microseconds = (clock.monotonicMs() - startMs) * 1000;
    this.call.client = client;
    this.call.entry = entry;
    this.#accounting.noteOwn(client, entry, microseconds, replyStart);
    this.#accounting.tellMonitors(client, entry);
  }
}
