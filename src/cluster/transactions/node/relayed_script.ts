/**
 * A script of a cross-shard transaction. It runs on the coordinator as a coroutine, and is
 * parked while a participant executes a command for it, so the node serves others meanwhile.
 * Calls whose results the script ignores are sent in batches (write-behind).
 */

import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import type { Core } from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import {
  type CallSite,
  COMPATIBLE,
  errorText,
  type InterruptAction,
  type Outcome,
  type Relay,
  ReplyWriter,
  type ScriptHost,
  untagged,
} from "../../../scripting/mod.ts";
import type { DetachedExecutor } from "../../../scripting/node/detached_executor.ts";
import { replyScriptError } from "../../../scripting/node/script_reply.ts";
import {
  type FoundScript,
  KILLED,
} from "../../../scripting/node/script_run.ts";
import { Fieldsets } from "../../../types/hash/fieldsets.ts";
import { frameTexts } from "../../forwarding/node/frame_request.ts";
import { inlineFieldset } from "../../forwarding/node/fieldsets.ts";
import type { Context } from "../statements/context.ts";
import { execute } from "../statements/execute.ts";
import { sortRefusal, visibleReply } from "./visible_keys.ts";
import { Refusal, TOO_LARGE, TOO_SLOW } from "../errors.ts";
import {
  ALLOWS_OOM,
  SCRIPTED,
  type Statement,
  statementOf,
} from "../statement.ts";
import { errorReply, isError, lineOf } from "../statements/resp.ts";
import { silentPort } from "../../../server/execution/silent_port.ts";
import { SCRIPT } from "../../../framework/context.ts";
import type { Server } from "../../../server/server.ts";
import type { ScriptRights } from "../../../server/execution/admission_rule.ts";
import { Scripting } from "../../../scripting/node/scripting.ts";
import { SCRIPTING_OPTIONS } from "../../../scripting/options.ts";

/** A script's reply, and whether that is its failure. */
type ScriptResult = { readonly reply: string; readonly hasFailed: boolean };

/** A call that has not been sent. */
interface PendingCall {
  readonly statement: Statement;
  /** For a `redis.call` that the script has passed: where its error would end the script. */
  readonly place: string | undefined;
}

const PENDING_CALLS_MAX = 1000;
const PENDING_BYTES_MAX = 1024 * 1024;
/** A script that has run for so long lets other clients have their turn. */
const SLICE_MS = 5;
const SELECTIVE_REPLICATION =
  "ERR redis.set_repl is not supported in a script that uses several shards";

/** Runs one script, and relays its calls to the shards that have their keys. */
export class RelayedScript implements ScriptHost {
  readonly core: Core;
  readonly #client: Client;
  #rights!: ScriptRights & { db: number; hasWritten: boolean };
  #pending: PendingCall[] = [];
  #pendingBytes = 0;
  /** The script is parked in a call, which is the last pending one. */
  #isAwaiting = false;
  /** The reply that the call which it is parked in returns. */
  #answer: string | undefined = undefined;
  /** Why the call in the frame is refused. */
  #refusal: string | undefined = undefined;
  #isSelective = false;
  #hasShebang = false;
  /** Its writes may run in a shard that is over `maxmemory`. */
  #allowsOom = false;
  #sliceEndMs = 0;
  #untilMs = 0;
  /** The keys that are tracked for its caller. */
  #tracked = new Set<string>();

  constructor(
    readonly server: Server,
    readonly detached: DetachedExecutor,
    readonly context: Context,
    readonly caller: Client,
  ) {
    this.core = server.core;
    const { user, address, name, isNoTouch } = caller;
    const port = silentPort(server.core);
    this.#client = Object.assign(new Client(0, address, "", false, 0, port), {
      user,
      name,
      isNoTouch,
      isAuthenticated: true,
      context: SCRIPT,
    });
    // They end with the script, so they are not counted as retained.
    this.#client.attach(new Fieldsets());
  }

  /**
   * Resolves to the reply of EVAL, FCALL or a related command. Throws what the transaction throws.
   * @param untilMs the end of the transaction's time, on the monotonic clock
   */
  async run(statement: Statement, untilMs: number): Promise<string> {
    const { facts, messages, transaction } = this.context;
    const [savepoint, published] = [transaction.savepoint(), messages.length];
    this.#untilMs = untilMs;
    if (this.caller.tracking) this.#tracked = new Set(facts.namesOf(statement));
    const { reply, hasFailed } = await this.#interpret(statement);
    if (hasFailed && this.#rollsBack) {
      transaction.rollBackTo(savepoint);
      messages.length = published;
    }
    return reply;
  }

  get #rollsBack(): boolean {
    return this.server.config.of(SCRIPTING_OPTIONS).values.luaTransactional;
  }

  async #interpret(statement: Statement): Promise<ScriptResult> {
    const { clock } = this.server;
    while (this.#isBusy) await this.#yield();
    const found = this.#find(statement);
    if (typeof found === "string") return { reply: found, hasFailed: false };
    const { script, machine, given } = found;
    this.#rights = { ...found.rights, isReplay: true, db: statement.db };
    this.#hasShebang = (script.flags & COMPATIBLE) === 0;
    this.#allowsOom = found.rights.allowsOom;
    this.#client.protocol = 2;
    let proceed = (): Outcome => machine.interpret(this, script, given);
    let result: ScriptResult | undefined = undefined;
    this.#beginSlice();
    for (;;) {
      this.#slice(found, () => {
        if (proceed() === "suspended") proceed = machine.park();
        else result = this.#resultOf(found, statement.protocol);
      });
      if (clock.monotonicMs() > this.#untilMs) throw new Refusal(TOO_SLOW);
      if (this.#isAwaiting || result !== undefined) {
        const error = await this.#flush(script.name);
        if (error !== undefined) return { reply: error, hasFailed: true };
        if (result !== undefined) return result;
      }
      // This node's own shard answers in microtasks, which let no other client in.
      if (clock.monotonicMs() > this.#sliceEndMs) await this.#yield();
      while (this.#isBusy) await this.#yield();
    }
  }

  /** Whether a script of this node's own is suspended. */
  get #isBusy(): boolean {
    return this.server.get(Scripting).running !== undefined;
  }

  async #yield(): Promise<void> {
    await new Promise<void>(this.server.afterWaitingEvents);
    this.context.transaction.check();
    this.#beginSlice();
  }

  #beginSlice(): void {
    this.#sliceEndMs = this.server.clock.monotonicMs() + SLICE_MS;
  }

  /** Has the command's own handler check its arguments; its error reply if it finds no script. */
  #find({ name, args, db, protocol }: Statement): FoundScript | string {
    const detached = this.detached;
    const client = Object.assign(this.#client, { db, protocol });
    return detached.inFrame(() => {
      let reply = "";
      detached.load(args);
      return this.server.get(Scripting).intercept(() => {
        reply = detached.run(client, detached.entryOf(name)!, Infinity)!;
      }) ?? reply;
    });
  }

  readonly #hold = (deliver: () => void): void => {
    this.context.messages.push(deliver);
  };

  /** Runs Lua until it ends or is suspended. */
  #slice({ writer, heapUse }: FoundScript, run: () => void): void {
    const { core: { x }, pubsub, turns } = this.server;
    turns.tick();
    pubsub.hold = this.#hold;
    try {
      this.detached.inFrame(() =>
        this.detached.capture(this.#client.protocol, () => {
          // No kernel may run a command here.
          x.laneMode(this.#client.db, 0);
          writer.begin(x.frameRoom(0));
          this.server.get(Scripting).metered(heapUse, run);
          writer.end();
        }, 0)
      );
    } finally {
      pubsub.hold = undefined;
    }
  }

  #resultOf({ machine, script }: FoundScript, protocol: number): ScriptResult {
    const { core, executor: { call } } = this.server;
    const { isError: hasFailed, result } = machine;
    const reply = this.detached.capture(protocol, () => {
      if (hasFailed) replyScriptError(call.reply, script, result, false);
      else {
        const writer = new ReplyWriter(core, call.reply);
        writer.write(untagged(result), this.#client.protocol);
      }
    }, TRANSACTION_BYTES_MAX);
    if (reply === undefined) throw new Refusal(TOO_LARGE);
    return { reply, hasFailed };
  }

  /** Sends the pending calls. Returns the script's reply if one that it has passed fails. */
  async #flush(name: string): Promise<string | undefined> {
    const calls = this.#pending;
    const isAwaiting = this.#isAwaiting;
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#isAwaiting = false;
    if (calls.length === 0) return undefined;
    const statements = calls.map(({ statement }) => statement);
    this.#track(statements);
    const replies = (await execute(this.context, statements)).map((one, at) =>
      visibleReply(this.caller.user, statements[at], one.reply)
    );
    if (isAwaiting) this.#answer = replies.at(-1);
    const at = calls.findIndex(({ place }, at) =>
      place && isError(replies[at])
    );
    if (at < 0) return undefined;
    const text = errorText(`-${lineOf(replies[at])}`);
    return errorReply(`${text} script: ${name}, on ${calls[at].place}.`);
  }

  /** Tracks what calls read for the caller, besides the declared keys. */
  #track(calls: readonly Statement[]): void {
    const { caller, context: { facts }, server: { tracking } } = this;
    if (caller.tracking === undefined) return;
    const keys = calls.flatMap((one) =>
      facts.mayWrite(one) ? [] : facts.namesOf(one)
    )
      .filter((key) => this.#tracked.size < this.#tracked.add(key).size);
    if (keys.length === 0) return;
    caller.forwarded!.afterReply(tracking.undeclaredTracker(caller, keys));
  }

  // ---------------------------------------------------------------- ScriptHost

  relay(count: number, site: CallSite): Relay {
    if (this.#answer !== undefined) return "here";
    const { core, core: { x }, admission } = this.server;
    x.frameSetCount(count);
    const entry = this.#entryOf(x.nameFind());
    const rights = this.#rights;
    rights.db = this.#client.db;
    this.#refusal = entry === undefined
      ? "ERR Unknown Redis command called from script"
      : admission.forScript(this.caller, entry, rights);
    if (this.#refusal !== undefined) return "here";
    const hasRoom = inlineFieldset(core, this.#client, entry!.traits);
    if (!hasRoom) throw new OutOfMemory();
    const own = statementOf(this.#client, entry!, frameTexts(core), rights.db);
    const flags = own.flags | SCRIPTED | (this.#allowsOom ? ALLOWS_OOM : 0);
    const statement = { ...own, flags };
    if (!this.context.facts.isRelayed(statement)) return "here";
    const isWrite = (entry!.flagBits & FLAG_BITS.write) !== 0;
    this.#refusal = isWrite && this.#isSelective
      ? SELECTIVE_REPLICATION
      : sortRefusal(this.server, this.caller, entry!, own.args);
    if (this.#refusal !== undefined) return "here";
    const relay = this.#queue(statement, site);
    if (isWrite && relay !== "here") this.#noteWrite(entry!);
    return relay;
  }

  /**
   * Redis stops checking memory after a script's first write. That write may have gone to a
   * shard with room, so it exempts the script only if a full server would have run it too.
   */
  #noteWrite({ flagBits }: CommandEntry): void {
    if (this.#rights.hasWritten) return;
    this.#rights.hasWritten = true;
    this.#allowsOom ||= !this.#hasShebang &&
      (flagBits & FLAG_BITS.denyoom) === 0;
  }

  #queue(statement: Statement, site: CallSite): Relay {
    // Without a rollback, the calls after one that fails must not have run.
    const mayPass = site.isResultIgnored &&
      (!site.isRaising || this.#rollsBack);
    const isFull = this.#pending.length >= PENDING_CALLS_MAX ||
      this.#pendingBytes >= PENDING_BYTES_MAX;
    const passes = mayPass && !(isFull && site.canWait);
    if (!passes && !site.canWait) {
      this.#refusal =
        "ERR A script that uses several shards cannot call commands from this callback";
      return "here";
    }
    const place = passes && site.isRaising ? site.place() : undefined;
    this.#pending.push({ statement, place });
    for (const { length } of statement.args) this.#pendingBytes += length;
    this.#isAwaiting = !passes;
    return passes ? "passed" : "awaited";
  }

  #entryOf(found: number): CommandEntry | undefined {
    const id = found < 0 ? this.server.renamed.forScript() : found;
    const entry = this.server.table.entries[id] as CommandEntry | undefined;
    const isIncomplete = entry?.subcommands.length &&
      this.core.x.frameCount() > 1;
    return isIncomplete ? undefined : entry;
  }

  command(id: number): string | undefined {
    const { core, executor } = this.server;
    const answer = this.#answer;
    this.#answer = undefined;
    if (answer !== undefined) {
      const ptr = core.putText(answer);
      if (ptr === 0) throw new OutOfMemory();
      core.x.outputAppend(ptr, answer.length);
      return undefined;
    }
    const entry = this.#entryOf(id);
    if (this.#refusal === undefined) {
      executor.execute(this.#client, entry!);
    } else executor.accounting.noteRejected(entry, this.#refusal);
    return this.#refusal;
  }

  ran(): void {}

  took(): void {}

  mayRun(): boolean | undefined {
    const entry = this.#entryOf(this.core.x.nameFind());
    const { user, db } = this.#client;
    return entry &&
      this.server.access.findDenial(user, entry, 0, db) === undefined;
  }

  setProtocol(version: 2 | 3): void {
    this.#client.protocol = version;
    this.core.x.replySetProtocol(version);
  }

  setPropagation(toLog: boolean, toReplicas: boolean): void {
    this.#isSelective = !(toLog && toReplicas);
  }

  interrupt(isYieldable: boolean): InterruptAction {
    const nowMs = this.server.clock.monotonicMs();
    if (nowMs > this.#untilMs) return { error: TOO_SLOW };
    if (nowMs <= this.#sliceEndMs) return "continue";
    if (this.server.get(Scripting).isOverBudget) {
      return { error: KILLED.memory.error };
    }
    return isYieldable ? "yield" : "continue";
  }
}
