/**
 * The life of a command that the fast lane does not run, from top to bottom:
 *
 *   admit     arity, user, route, memory, state of the server    reject, forward, park or queue
 *   load      wait for keys that are locked, moving or on disk   reject or park
 *   execute   run the kernel or handler, and record its effects  park, if it blocks
 *   account   statistics, the slow log, MONITOR
 *   publish   effects to the stream, changes to their readers
 *   reply     end the reply, which leaves through the reply gate
 *
 * The `Context` of a command (src/framework/context.ts) selects what each stage does.
 * Subsystems take part through admission rules, and this file names none of them.
 */

import { strict as assert } from "node:assert";
import { NEXT_COMMITTED, NEXT_NOTED, type Reply } from "../../core/mod.ts";
import { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import {
  type Context,
  REPLAYED_TRANSACTION,
  RESUMED,
  TRANSACTION,
} from "../../framework/context.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { OUT_OF_MEMORY } from "../../framework/errors.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import type { Executor, Services } from "../../framework/services.ts";
import type { Handler } from "../../framework/spec.ts";
import type { Obstacle } from "../../framework/wait.ts";
import type { Tracking } from "../changes/tracking.ts";
import type { Accounting } from "./accounting.ts";
import type { Admission } from "./admission.ts";
import type { Verdict } from "./admission_rule.ts";
import { CommandTimes } from "./command_times.ts";
import type { Invoker } from "./invoker.ts";
import type { Lane } from "./lane.ts";
import type { Rejections } from "./rejections.ts";
import { advanceReplyMode, applyReplyMode } from "./reply_mode.ts";
import { Suspension } from "./suspension.ts";
import { discardTransaction, queueCommand } from "./transaction_queue.ts";
import type { Turns } from "./turns.ts";
import { noteUnexpectedError } from "./unexpected_error.ts";

/** Keys that such a command finds expired are unrelated, so their removals are no transaction. */
const ARBITRARY_KEYS = FLAG_BITS.touches_arbitrary_keys;

/** Takes commands through their stages. It owns the `Call` that every handler is given. */
export class CommandLifecycle implements Executor {
  readonly call: Call;
  readonly rejections: Rejections;
  readonly invoker: Invoker;
  readonly accounting: Accounting;
  readonly #services: Services;
  readonly #admission: Admission;
  readonly #turns: Turns;
  readonly #lane: Lane;
  readonly #tracking: Tracking;
  readonly #times: CommandTimes;
  /** The handlers by command ID. */
  readonly #handlers: readonly Handler[];

  constructor(
    services: Services,
    stages: {
      admission: Admission;
      rejections: Rejections;
      turns: Turns;
      lane: Lane;
      invoker: Invoker;
      accounting: Accounting;
      tracking: Tracking;
    },
  ) {
    this.#services = services;
    this.#admission = stages.admission;
    this.rejections = stages.rejections;
    this.#turns = stages.turns;
    this.#lane = stages.lane;
    this.invoker = stages.invoker;
    this.accounting = stages.accounting;
    this.#tracking = stages.tracking;
    this.call = new Call(services);
    this.#times = new CommandTimes(services, stages.turns, this.call);
    this.#handlers = services.table.specs.map(({ handler }) => handler!);
    this.call.reply.onError = (text) => this.#noteError(text);
    this.call.reply.onErrorAgain = () => {
      services.commandStats.figures[this.call.entry.id].failedCalls++;
    };
  }

  /** To be called when something changes what is measured or admitted of commands. */
  update(): void {
    this.accounting.update();
    this.#times.update();
    this.#lane.update(this.accounting.isMetered);
  }

  // ------------------------------------------------------------------ arrival
  // The arguments of each command are in the core's current frame.

  /** A client has sent a command, or its postponed command is due again. */
  process(client: Client, id: number): void {
    const tracking = this.#tracking;
    const entry = this.#services.table.entries[id];
    tracking.current = client;
    if (this.#admit(client, entry) && this.#load(client, entry)) {
      this.execute(client, entry);
    }
    tracking.current = undefined;
    if (client.tracking !== undefined) tracking.endCaching(client, entry);
  }

  /** A kernel has run a client's command, of whose time, size or changes somebody is to hear. */
  afterKernel(client: Client): void {
    const entry = this.#services.table.entries[this.#lane.lastCommandId];
    client.lastCommand = entry;
    const microseconds = this.#turns.isTimed ? this.#turns.settle() : 0;
    this.accounting.noteKernel(client, entry, microseconds);
    this.#publishKernels(client, false);
  }

  /**
   * The fast lane has admitted a whole transaction. It runs the commands, except those
   * that their kernels decline.
   */
  runTransaction(client: Client, mode: number): void {
    const { core, effects, table: { entries }, watches } = this.#services;
    watches.unwatchAll(client);
    this.#turns.closeEffects(client);
    effects.beginTransaction();
    client.port.beginReply();
    this.invoker.beginTransaction();
    this.#tracking.begin(client);
    let next: number;
    while ((next = core.laneResume(client.db, mode)) !== NEXT_COMMITTED) {
      this.accounting.begin();
      if (next >= 0) {
        this.execute(client, entries[next], TRANSACTION);
        // Closing would free the input, from which the rest is read.
        if (client.isClosed) assert.fail("a client closed in its transaction");
      } else if (next === NEXT_NOTED) {
        const entry = entries[this.#lane.lastCommandId];
        this.accounting.noteKernel(client, entry, 0);
      } else assert.fail("a transaction of the fast lane is incomplete");
    }
    effects.endTransaction();
    client.port.endReply();
    this.#publishKernels(client, true);
  }

  #publishKernels(client: Client, isTransaction: boolean): void {
    const tracking = this.#tracking;
    this.#turns.closeEffects(client, isTransaction);
    tracking.current = client;
    if (tracking.isActive) tracking.afterChanges(client);
    tracking.isExecuting = false;
    this.#services.settleChanges(client);
    tracking.current = undefined;
  }

  /** A log or another server's stream has a command, which no rule may refuse. */
  replay(client: Client, entry: CommandEntry): void {
    if (client.queues(entry)) this.queue(client, entry);
    else this.call.nested(() => this.execute(client, entry));
  }

  executeQueued(client: Client, entry: CommandEntry): void {
    // The rules may have changed since it was queued.
    const refusal = this.#admission.forExec(client, entry);
    if (refusal !== undefined) return this.call.reply.error(refusal);
    const context = client.context.isReplay
      ? REPLAYED_TRANSACTION
      : TRANSACTION;
    this.call.nested(() => this.execute(client, entry, context));
  }

  /**
   * A key of a blocked command is ready, and the command replies or blocks again.
   * Returns false if it has to be forwarded, and so comes again in its client's turn.
   */
  wake(client: Client, entry: CommandEntry): boolean {
    // It is routed again, and ASKING still applies to it, but not to the next command.
    const { asking } = client;
    if (asking === "now") client.asking = "next";
    const verdict = this.#admission.forWoken(client, entry);
    client.asking = asking;
    if (typeof verdict === "object") return !this.#keep(client, entry);
    if (verdict !== undefined) this.rejections.reject(client, entry, verdict);
    else this.resume(client, entry, this.#handlers[entry.id]);
    return true;
  }

  /** Nothing can refuse the end of a command, and its client may have gone. */
  resume(
    client: Client,
    entry: CommandEntry,
    end: Handler,
    workedMs: number = 0,
  ): void {
    const { current } = this.#tracking;
    this.accounting.earlierMicroseconds = workedMs * 1000;
    this.execute(client, entry, RESUMED, end);
    this.accounting.earlierMicroseconds = 0;
    this.#tracking.current = current;
  }

  // ------------------------------------------------------------ admit and load

  /** Whether the command is to run now. */
  #admit(client: Client, entry: CommandEntry): boolean {
    const verdict = this.#admission.forClient(client, entry);
    if (client.isClosed) return false;
    if (typeof verdict === "object" && verdict.divert?.(client, entry)) {
      return false;
    }
    if (this.#tracking.isActive) this.#tracking.limitTable();
    if (verdict !== undefined) this.#holdBack(client, entry, verdict);
    else if (client.queues(entry)) this.queue(client, entry);
    else return true;
    return false;
  }

  /** Whether the command's keys can be used without waiting. */
  #load(client: Client, entry: CommandEntry): boolean {
    const verdict = this.#admission.forLoad(client, entry);
    if (verdict !== undefined) this.#holdBack(client, entry, verdict);
    return verdict === undefined;
  }

  /** Rejects or postpones the command. */
  #holdBack(
    client: Client,
    entry: CommandEntry,
    verdict: NonNullable<Verdict>,
  ): void {
    if (typeof verdict === "string") {
      this.rejections.reject(client, entry, verdict);
    } else if (verdict.countsTowardsTimeout) {
      this.#postponeWithinTimeout(client, entry, verdict);
    } else this.postpone(client, entry, verdict);
  }

  /** Adds the command to the client's transaction. */
  queue(client: Client, entry: CommandEntry): void {
    const services = this.#services;
    if (!queueCommand(services, this.#admission, client, entry)) {
      return this.rejections.reject(client, entry, OUT_OF_MEMORY);
    }
    applyReplyMode(services.core, client);
    this.accounting.begin();
    services.core.x.replyQueued();
    this.accounting.noteQueued(client, entry);
    advanceReplyMode(client);
  }

  discardTransaction(client: Client): void {
    discardTransaction(this.#services, client);
  }

  postpone(client: Client, entry: CommandEntry, obstacle: Obstacle): void {
    if (!this.#keep(client, entry)) return;
    obstacle.add(client);
    assert.equal(client.wait?.state, "postponed");
  }

  #postponeWithinTimeout(
    client: Client,
    entry: CommandEntry,
    obstacle: Obstacle,
  ): void {
    const { clock, core } = this.#services;
    const args = new FrameArguments(core, 0);
    const timeoutMs = entry.traits.timeoutMs?.({
      length: args.length,
      at: (index) => args.text(index),
    }) ?? 0;
    this.postpone(client, entry, obstacle);
    if (timeoutMs > 0 && timeoutMs < Infinity && client.wait !== undefined) {
      client.waitsUntilMs ??= clock.nowMs() + timeoutMs;
    }
  }

  /** Saves the command for the client's next turn, or rejects it for lack of memory. */
  #keep(client: Client, entry: CommandEntry): boolean {
    const frame = this.#services.core.x.frameSaveTemporary();
    if (frame === 0) {
      this.rejections.reject(client, entry, OUT_OF_MEMORY);
      return false;
    }
    // It is routed again when it resumes, and ASKING must still apply to it.
    if (client.asking === "now") client.asking = "next";
    client.port.postpone({ entry, frame });
    return true;
  }

  // ------------------------------------------------------------------ execute

  /** Runs a command that has been admitted. Scripts enter here, within `call.nested`. */
  execute(
    client: Client,
    entry: CommandEntry,
    context: Context = client.context,
    handler: Handler = this.#handlers[entry.id],
  ): void {
    const { accounting, call } = this;
    const { kind } = context;
    const outer = call.context;
    call.context = context;
    call.become(client, entry);
    call.nowMs = this.#turns.nowMs;

    // Prepare the reply and the effects.
    let replyStart = 0;
    if (kind === "request" || kind === "resumed") {
      applyReplyMode(this.#services.core, client);
      client.port.beginReply();
      this.#tracking.begin(client);
      accounting.begin();
    } else if (kind === "stream") accounting.begin();
    else if (kind === "transaction") {
      this.#services.effects.beginTransaction();
      replyStart = accounting.outputBytes;
    }
    if (kind === "request" || kind === "stream") client.lastCommand = entry;
    if (kind === "request") {
      // Earlier effects of the fast lane belong to no transaction of this command.
      this.#turns.closeEffects(client);
      accounting.noteRequest(client, entry);
    }

    const startMs = this.#times.start(context, client, entry, replyStart);
    // Kernels know nothing of the rules for replayed commands.
    const hasKernel = context === TRANSACTION ||
      context === RESUMED && handler === this.#handlers[entry.id];
    const hasRun = hasKernel && this.#lane.runQueued(client, entry);
    if (kind !== "resumed" && kind !== "log") {
      this.#lane.notePath(entry, hasRun);
    }
    if (!hasRun) this.invoker.invoke(call, entry, handler);
    if (client.wait !== undefined && awaitsScript(context, client)) {
      this.#finishLater(context, client, entry, startMs);
    } else this.#finish(context, client, entry, startMs, replyStart);
    call.context = outer;
  }

  /** A script takes long and has been suspended. The later stages follow when it ends. */
  #finishLater(
    context: Context,
    client: Client,
    entry: CommandEntry,
    startMs: number | undefined,
  ): void {
    const tracking = this.#tracking;
    const suspension = client.wait as Suspension;
    if (context.kind === "transaction") {
      const finish = () => this.#finish(context, client, entry, startMs, 0);
      return suspension.add(() => this.call.nested(finish));
    }
    tracking.isExecuting = false;
    suspension.add(() => {
      tracking.begin(client);
      this.accounting.beginAgain();
      this.#finish(context, client, entry, startMs ?? suspension.startedMs, 0);
      tracking.current = undefined;
    });
  }

  afterScript(client: Client, rest: () => void): void {
    assert(client.wait instanceof Suspension, "no script is suspended");
    client.wait.add(rest);
  }

  // ------------------------------------------------ account, publish and reply

  /** The stages after the handler. They are one method, since calls between them would cost more than they do. */
  #finish(
    context: Context,
    client: Client,
    entry: CommandEntry,
    startMs: number | undefined,
    replyStart: number,
  ): void {
    const { kind } = context;
    if (kind === "log") return;
    const { accounting, call } = this;
    const tracking = this.#tracking;
    const turns = this.#turns;
    // The commands of a transaction or script have made the call theirs.
    call.client = client;
    call.entry = entry;

    // Account. A command that blocks counts when it ends, but monitors see it when it arrives.
    const replyEnd = kind === "script" ? 0 : accounting.outputBytes;
    const microseconds = this.#times.took(context, entry, startMs, replyEnd);
    let hasArrived = kind !== "resumed";
    if (kind === "transaction") {
      accounting.noteOwn(client, entry, microseconds, replyEnd - replyStart);
    } else if (kind === "script") accounting.note(client, entry, microseconds);
    else if (kind === "stream") {
      accounting.noteReplicated(client, entry, microseconds);
    } else if (client.wait === undefined) {
      const whole = microseconds + accounting.earlierMicroseconds;
      accounting.noteWhole(client, entry, whole, replyEnd);
      advanceReplyMode(client);
    } else if (client.wait.state === "postponed") hasArrived = false;
    if (hasArrived) accounting.tellMonitors(client, entry);

    // Publish. A script does so when it has succeeded, and a stream when no transaction is open.
    if (kind === "transaction") {
      this.#services.effects.endTransaction();
      if (tracking.isActive) tracking.afterNested(client, entry);
    } else if (kind === "request" || kind === "resumed") {
      const isAtomic = (entry.flagBits & ARBITRARY_KEYS) === 0;
      turns.closeEffects(client, isAtomic || kind === "resumed");
      if (tracking.isActive) tracking.afterCommand(client, entry);
      tracking.isExecuting = false;
    }

    // Reply. The turn then serves the clients that the command has unblocked.
    if (kind === "request") {
      client.port.endReply();
      if (client.closesAfterCommand) client.port.closeAfterReply();
      turns.afterCommand(startMs, microseconds);
    } else if (kind === "resumed") client.port.endReply();
    else if (kind === "stream") turns.exclude(startMs!, microseconds);
  }

  #noteError(text: string): void {
    const services = this.#services;
    services.stats.countError(text);
    const { current } = this.#tracking;
    if (!current?.isReplica) return;
    const name = current.lastCommand?.fullName ?? "<unknown>";
    noteUnexpectedError(services, "master", "replica", text, name);
  }

  /** Replies for a command whose wait has ended without a result. */
  replyUnserved(
    client: Client,
    entry: CommandEntry,
    write: (reply: Reply) => void,
  ): void {
    const { call } = this;
    call.become(client, entry);
    applyReplyMode(this.#services.core, client);
    this.accounting.begin();
    write(call.reply);
    advanceReplyMode(client);
    this.accounting.note(client, entry, 0);
  }

  /** Another node runs the command. Returns whether the client wants its reply. */
  noteForwarded(client: Client, entry: CommandEntry): boolean {
    client.commandsProcessed++;
    client.lastCommand = entry;
    const isHeard = client.replyMode === "on" ||
      client.replyMode === "skip-next";
    advanceReplyMode(client);
    return isHeard;
  }
}

/** Whether the command has a suspended script, and has to end with it. */
function awaitsScript({ kind }: Context, client: Client): boolean {
  return client.wait instanceof Suspension &&
    (kind === "request" || kind === "transaction");
}
