/**
 * Runs commands that have been admitted, with their statistics, effects and client
 * tracking: a client's own, and those of transactions, scripts and logs.
 */

import { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import type { Executor, Services } from "../../framework/services.ts";
import type { Reply } from "../../core/mod.ts";
import type { Tracking } from "../changes/tracking.ts";
import { Accounting, type AccountingParts } from "./accounting.ts";
import { CommandTimes, type CommandTimesParts } from "./command_times.ts";
import { Invoker, type InvokerParts } from "./invoker.ts";
import type { Refusals } from "./refusals.ts";
import { advanceReplyMode, applyReplyMode } from "./reply_mode.ts";
import { discardTransaction } from "./transaction_queue.ts";
import type { Turns } from "./turns.ts";
import { noteUnexpectedError } from "./unexpected_error.ts";

/** Keys that such a command finds expired are unrelated, so their removals are no transaction. */
const ARBITRARY_KEYS = FLAG_BITS.touches_arbitrary_keys;

/** Parts of the server that the executor uses. */
export interface ExecutorParts extends AccountingParts, InvokerParts {
  readonly turns: Turns;
  readonly lane: {
    readonly lastCommandId: number;
    runQueued(client: Client, entry: CommandEntry): boolean;
  };
  readonly refusals: Refusals;
  readonly tracking: Tracking;
  /** Whether a client's command has been left because its script takes long. */
  readonly scripting: CommandTimesParts["scripting"] & {
    isSuspended(client: Client): boolean;
    /** When the script that has been suspended began. */
    readonly startedMs: number;
  };
}

/** Runs commands. It owns the `Call` that every handler is given. */
export class CommandExecutor implements Executor {
  readonly call: Call;
  readonly invoker: Invoker;
  readonly #parts: ExecutorParts;
  readonly #services: Services;
  readonly #accounting: Accounting;
  readonly #times: CommandTimes;
  /** The handlers by command id. */
  readonly #handlers: readonly ((call: Call) => void)[];

  constructor(parts: ExecutorParts, services: Services) {
    this.#parts = parts;
    this.#services = services;
    this.#accounting = new Accounting(parts, services);
    this.call = new Call(services);
    this.#times = new CommandTimes(parts, services, this.call);
    const { specs } = services.table;
    this.#handlers = specs.map(({ handler }) => handler!);
    this.invoker = new Invoker(parts, services);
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
  }

  /** To be called when something changes what is noted of commands. */
  update(): void {
    this.#accounting.update();
    this.#times.update();
  }

  /** Runs a client's own command, which is in the current frame. */
  execute(client: Client, entry: CommandEntry): void {
    const call = this.#setUp(client, entry);
    client.lastCommand = entry;
    applyReplyMode(this.#services.core, client);
    client.port.beginReply();
    this.#accounting.begin();
    const { tracking, turns } = this.#parts;
    tracking.begin(client);
    // Effects of the fast lane before belong to no transaction of this command.
    turns.closeEffects(client);
    this.#accounting.noteRequest(client, entry);
    const startMs = this.#times.start(entry);
    this.invoker.invoke(call, entry, this.#handlers[entry.id], true);
    if (this.#parts.scripting.isSuspended(client)) {
      this.#completeLater(client, entry, startMs);
    } else this.#complete(client, entry, startMs);
  }

  /** Completes a command when its suspended script has ended. */
  #completeLater(
    client: Client,
    entry: CommandEntry,
    startMs: number | undefined,
  ): void {
    const { scripting: { startedMs }, tracking } = this.#parts;
    tracking.isExecuting = false;
    this.#services.scripting.whenDone(() => {
      tracking.begin(client);
      this.#accounting.beginAgain();
      this.#complete(client, entry, startMs ?? startedMs);
      tracking.current = undefined;
    });
  }

  /** Everything that follows a command that has run. */
  #complete(
    client: Client,
    entry: CommandEntry,
    startMs: number | undefined,
  ): void {
    const { tracking, turns } = this.#parts;
    const { outputBytes } = this.#accounting;
    let endMs: number | undefined = undefined;
    let microseconds: number;
    if (startMs === undefined) {
      microseconds = this.#times.estimate(entry, outputBytes);
    } else {
      endMs = this.#services.clock.monotonicMs();
      microseconds = (endMs - startMs) * 1000;
      this.#times.noteTimed(entry, microseconds);
    }
    this.call.client = client;
    this.call.entry = entry;
    // A command that has postponed itself is yet to come.
    if (client.wait?.state !== "postponed") {
      if (!client.isBlocked) {
        this.#accounting.noteWhole(client, entry, microseconds, outputBytes);
        advanceReplyMode(client);
      }
      this.#accounting.tellMonitors(client, entry);
    }
    turns.closeEffects(client, (entry.flagBits & ARBITRARY_KEYS) === 0);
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
    const entry = this.#services.table.entries[lane.lastCommandId];
    commandSizes.noteReply(client, entry, bytes);
  }

  /** The output for the reply of a command that goes on, selected. */
  outputOf(client: Client): number {
    client.port.selectOutput();
    applyReplyMode(this.#services.core, client);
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
    const call = this.#setUp(client, entry);
    const startMs = this.#times.startScripted(entry);
    this.#invoke(call, entry);
    const microseconds = this.#times.tookScripted(entry, startMs);
    this.#accounting.note(client, entry, microseconds);
    this.#accounting.tellMonitors(client, entry);
  }

  /** Replies QUEUED for the command in the current frame. */
  replyQueued(client: Client, entry: CommandEntry): void {
    applyReplyMode(this.#services.core, client);
    this.#accounting.begin();
    this.#services.core.x.replyQueued();
    this.#accounting.noteQueued(client, entry);
    advanceReplyMode(client);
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
    const services = this.#services;
    const call = this.#setUp(client, entry);
    const { tracking } = this.#parts;
    const { current } = tracking;
    applyReplyMode(this.#services.core, client);
    client.port.beginReply();
    tracking.begin(client);
    this.#accounting.begin();
    const startMs = services.clock.monotonicMs();
    this.#invoke(call, entry, end);
    if (!client.isBlocked) {
      const microseconds = (services.clock.monotonicMs() - startMs) * 1000;
      const { outputBytes } = this.#accounting;
      this.#accounting.noteWhole(client, entry, microseconds, outputBytes);
      advanceReplyMode(client);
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
    const call = this.#setUp(client, entry);
    applyReplyMode(this.#services.core, client);
    this.#accounting.begin();
    write(call.reply);
    advanceReplyMode(client);
    this.#accounting.note(client, entry, 0);
  }

  #setUp(client: Client, entry: CommandEntry): Call {
    const { call } = this;
    call.become(client, entry);
    call.nowMs = this.#parts.turns.nowMs;
    return call;
  }

  #invoke(
    call: Call,
    entry: CommandEntry,
    handler = this.#handlers[entry.id],
  ): void {
    this.invoker.invoke(call, entry, handler, false);
  }

  /**
   * Runs the command in the current frame from a log or a master. Nobody hears its reply.
   *
   * @param isNoted it shows in statistics and to monitors, as those of clients do
   */
  replay(client: Client, entry: CommandEntry, isNoted: boolean): void {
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

  discardTransaction(client: Client): void {
    discardTransaction(this.#services, client);
  }

  refusalInExec(client: Client, entry: CommandEntry): string | undefined {
    return this.#parts.refusals.forExec(client, entry);
  }

  executeNested(client: Client, entry: CommandEntry): void {
    this.call.nested(() => this.#executeInExec(client, entry));
  }

  #executeInExec(client: Client, entry: CommandEntry): void {
    const services = this.#services;
    const call = this.#setUp(client, entry);
    const replyStart = this.#accounting.outputBytes;
    const startMs = this.#times.startQueued(client, entry, replyStart);
    services.effects.beginTransaction();
    // Kernels know nothing of the rules for logs and masters.
    if (call.isReplay || !this.#parts.lane.runQueued(client, entry)) {
      this.#invoke(call, entry);
    }
    if (this.#parts.scripting.isSuspended(client)) {
      this.#completeInExecLater(client, entry, startMs);
    } else this.#completeInExec(client, entry, startMs, replyStart);
  }

  #completeInExecLater(
    client: Client,
    entry: CommandEntry,
    startMs: number | undefined,
  ): void {
    this.#services.scripting.whenDone(() =>
      this.call.nested(() => this.#completeInExec(client, entry, startMs, 0))
    );
  }

  #completeInExec(
    client: Client,
    entry: CommandEntry,
    startMs: number | undefined,
    replyStart: number,
  ): void {
    const { effects } = this.#services;
    const { tracking } = this.#parts;
    effects.endTransaction();
    if (tracking.isActive) tracking.afterNested(client, entry);
    const { outputBytes } = this.#accounting;
    const microseconds = this.#times.tookQueued(entry, startMs, outputBytes);
    this.call.client = client;
    this.call.entry = entry;
    this.#accounting.noteOwn(
      client,
      entry,
      microseconds,
      outputBytes - replyStart,
    );
    this.#accounting.tellMonitors(client, entry);
  }
}
