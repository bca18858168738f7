/** Runs a client's command, or the commands of its EXEC, as a cross-shard transaction or a part of one. */

import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../framework/client.ts";
import { context as contextOf } from "../../../framework/context.ts";
import { CHANGE_FLAGS, type CommandEntry } from "../../../framework/entries.ts";
import { execAbort, OUT_OF_MEMORY } from "../../../framework/errors.ts";
import type { DetachedExecutor } from "../../../scripting/node/detached_executor.ts";
import type { Server } from "../../../server/server.ts";
import { type Coordinator, Job } from "../coordinator.ts";
import { isFailure, Refusal, TOO_LARGE } from "../errors.ts";
import { KeyPrefixes } from "../key_prefixes.ts";
import { ScriptRates } from "../script_rates.ts";
import type { Statement } from "../statement.ts";
import { CommandFacts, Context, mayBlock } from "../statements/context.ts";
import { execute } from "../statements/execute.ts";
import { errorReply, nullArrayReply } from "../statements/resp.ts";
import { Waiter } from "../waiters.ts";
import { Batches, type Member, type Replies, type Unit } from "./batches.ts";
import { type Runner, serveBlocking } from "./blocking_commands.ts";
import { RelayedScript } from "./relayed_script.ts";
import { visibleReply } from "./visible_keys.ts";

/** Work that is under way for a client. */
export interface Running<Reply = string> {
  /** RESP. Rejects with `OutcomeUnknown`. */
  readonly reply: Promise<Reply>;
  /** Ends the wait of a blocking command. */
  unblock?(reason: "timeout" | "error"): void;
  /** The client has gone. */
  cancel?(): void;
  /** Present if it is batched, so that the client's next commands may follow it. */
  readonly member?: Member | undefined;
}

/** A watched key has changed. */
class WatchBroken extends Refusal {}

/** A keyless command runs as its client, but its reply is captured and it cannot block. */
const AFTER_COMMIT = contextOf("script");

/** A batch begins no further script after so long. */
const BATCH_SCRIPTS_MS = 25;

/** Coordinates the cross-shard transactions of this node's clients, and builds their replies. */
export class ClientTransactions {
  readonly prefixes: KeyPrefixes = new KeyPrefixes();
  readonly scripts: ScriptRates;
  readonly batches: Batches;
  /** The blocked clients, by ID. */
  readonly waiters: Map<string, Waiter> = new Map();
  readonly #facts: CommandFacts;

  constructor(
    readonly server: Server,
    readonly detached: DetachedExecutor,
    readonly coordinator: Coordinator,
  ) {
    const { clock, config, core, keyspace, log } = server;
    const isHidden = (): boolean => config.values.hideUserDataFromLog;
    this.scripts = new ScriptRates(clock, log.cluster, isHidden);
    this.batches = new Batches(server, coordinator, this.#runUnits);
    this.#facts = new CommandFacts(detached, core, keyspace.databases);
  }

  /** The kind of batch that a client's commands can be part of, if any. */
  kindOf(client: Client, entries: CommandEntry[]): Member["kind"] | undefined {
    let mayLock = this.coordinator.parts.map().hasOpenSlots;
    for (const entry of entries) {
      const { followsPatterns, script, usesAllKeys } = entry.traits;
      if (usesAllKeys || mayBlock(entry)) return undefined;
      mayLock ||= (entry.flagBits & CHANGE_FLAGS) !== 0 || followsPatterns ||
        script !== undefined;
    }
    return client.tracking ? undefined : mayLock ? "run" : "read";
  }

  /**
   * Commands without keys run on this node, after the commit.
   * @param after the client's commands that it follows, which must take its kind
   */
  start(unit: Unit, after?: Member): Running {
    const { client, exec, queue } = unit;
    const facts = this.#facts;
    const statements = queue.filter((one) => typeof one !== "string");
    const entries = statements.map((one) => facts.entryOf(one));
    const kind = exec?.watched ? undefined : this.kindOf(client, entries);
    const member = after ?? (kind && this.batches.join(kind));
    this.#notePrefix(statements);
    // Without keys it is malformed, and its handler on this node says how.
    if (!exec && mayBlock(entries[0]) && facts.isRelayed(statements[0])) {
      return this.#startBlocking(unit);
    }
    const job = member ? undefined : this.#jobOf(client);
    const replies = member?.add(unit, statements.some(facts.isScript)) ??
      this.#runAlone(job!, unit);
    const ended = exec?.onEnd ? replies.finally(exec.onEnd) : replies;
    const reply = ended.then((all) => {
      this.coordinator.metrics.committed++;
      return !exec && all[0] || this.#replyOf(unit, all);
    }, (error) => this.#failure(error, unit));
    return { reply, cancel: () => (member ?? job!).cancel(), member };
  }

  #startBlocking(unit: Unit): Running {
    const { coordinator, detached, server, waiters } = this;
    const job = this.#jobOf(unit.client);
    const waiter = job.waiter = new Waiter(coordinator.newId(), server.clock);
    waiters.set(waiter.id, waiter);
    const run: Runner = (body) => this.#run(job, body).then((outcome) => {
      coordinator.metrics.committed++;
      return outcome;
    });
    const reply = serveBlocking(server, detached, unit, waiter, run)
      .catch((error) => this.#failure(error, unit)).finally(() => {
        waiters.delete(waiter.id);
        for (const one of waiter.channels) one.tell("unwait", waiter.id);
      });
    const cancel = (): void => {
      job.cancel();
      waiter.end("error");
    };
    return { reply, unblock: (reason) => waiter.end(reason), cancel };
  }

  /** Counts the first key, which stands for the others. */
  #notePrefix(statements: readonly Statement[]): void {
    const facts = this.#facts;
    for (const one of statements) {
      const key =
        one.args[facts.entryOf(one).firstKey || facts.keysOf(one)[0]?.index];
      if (key === undefined) continue;
      if (facts.isScript(one)) this.scripts.note(key);
      return this.prefixes.note(key);
    }
  }

  #jobOf({ id, tracking }: Client): Job {
    const job = new Job();
    const { self } = this.coordinator.parts.map().sources;
    if (tracking?.isNoLoop) job.author = { node: self, id };
    return job;
  }

  async #replyOf({ client, exec, queue }: Unit, all: Replies): Promise<string> {
    let whole = exec ? `*${queue.length}\r\n` : "";
    for (const [at, reply] of all.entries()) {
      whole += reply ?? await this.#runHere(client, queue[at] as Statement);
    }
    return whole;
  }

  #failure(error: unknown, { client, exec }: Unit): string {
    this.coordinator.metrics.failed++;
    if (error instanceof WatchBroken) return nullArrayReply(client.protocol);
    return this.#errorOf(error, exec !== undefined);
  }

  #errorOf(error: unknown, isExec = false): string {
    if (!isFailure(error)) throw error;
    const text = error instanceof Refusal ? error.message : OUT_OF_MEMORY;
    const isAbort = isExec && !/^(CLUSTERDOWN|TRYAGAIN) /.test(text);
    const whole = isAbort ? execAbort(text) : text;
    this.server.stats.countError(whole);
    return errorReply(whole);
  }

  async #run<Value>(
    job: Job,
    body: (context: Context) => Promise<Value>,
  ): Promise<Value> {
    let context!: Context;
    const { random, whenSettled } = this.server;
    const value = await this.coordinator.run(job, (transaction) => {
      return body(context = new Context(transaction, this.#facts, random));
    });
    if (context.messages.length > 0) await new Promise<void>(whenSettled);
    for (const deliver of context.messages) deliver();
    return value;
  }

  #runAlone(job: Job, unit: Unit): Promise<Replies> {
    const watched = unit.exec?.watched;
    let isChecked = false;
    return this.#run(job, async (context) => {
      const { transaction } = context;
      if (isChecked) throw new WatchBroken();
      for (const slot of watched?.slots ?? []) transaction.lock(slot, "shared");
      const [replies] = await this.#sequence(job, context, [unit], !watched);
      if (watched === undefined) return replies;
      await transaction.run([]);
      isChecked = true;
      const check = watched.isUnchanged(transaction.map);
      if (await transaction.race(check)) return replies;
      throw new WatchBroken();
    });
  }

  /** The replies of a read are undefined if they are stale. */
  readonly #runUnits = (job: Job, units: readonly Unit[]) =>
    this.#run(job, async (context) => {
      const all = await this.#sequence(job, context, units, job.kind === "run");
      const { staleSlots } = context.transaction;
      if (staleSlots.size === 0) return all;
      const isStale = (one: Unit["queue"][number]): boolean =>
        typeof one !== "string" &&
        this.#facts.slotsOf(one).some((slot) => staleSlots.has(slot));
      return all.map((one, at) =>
        units[at].queue.some(isStale) ? undefined : one
      );
    });

  /** Runs units in order, and resolves to their replies. Scripts may leave the last ones no time. */
  async #sequence(
    job: Job,
    context: Context,
    units: readonly Unit[],
    isLast: boolean,
  ): Promise<Replies[]> {
    const { detached, server } = this;
    const { facts } = context;
    const all: Replies[] = [];
    const statements: Statement[] = [];
    const places: [Replies, number, Client, Statement][] = [];
    const flush = async (isEnd: boolean): Promise<void> => {
      const outcomes = await execute(context, statements.splice(0), isEnd);
      places.splice(0).forEach(([replies, at, { user }, one], index) =>
        replies[at] = visibleReply(user, one, outcomes[index].reply)
      );
    };
    const hasScripts = units.some(({ queue }) => queue.some(facts.isScript));
    // All declared keys are locked in one round.
    for (const one of hasScripts ? units.flatMap(({ queue }) => queue) : []) {
      if (typeof one !== "string") context.lockKeys(one);
    }
    let untilMs = Infinity;
    for (const { client, queue } of units) {
      if (hasScripts && all.length > 0) {
        const nowMs = server.clock.monotonicMs();
        // The first unit's time includes the wait for the locks.
        untilMs = Math.min(untilMs, nowMs + BATCH_SCRIPTS_MS);
        if (nowMs > untilMs) break;
      }
      const replies: Replies = queue.map(() => undefined);
      all.push(replies);
      for (let at = 0; at < queue.length; at++) {
        const one = queue[at];
        if (typeof one === "string") replies[at] = errorReply(one);
        else if (hasScripts && facts.isScript(one)) {
          if (statements.length > 0) await flush(false);
          const script = new RelayedScript(server, detached, context, client);
          replies[at] = await script.run(one, job.untilMs);
        } else if (facts.isRelayed(one)) {
          statements.push(one);
          places.push([replies, at, client, one]);
        }
      }
    }
    await flush(isLast);
    return all;
  }

  /** Runs a command without keys for its client. */
  async #runHere(client: Client, statement: Statement): Promise<string> {
    const { detached, server: { effects, turns, whenSettled } } = this;
    const entry = this.#facts.entryOf(statement);
    await new Promise<void>(whenSettled);
    if (client.isClosed) return "";
    turns.tick();
    try {
      return detached.inFrame(() => {
        detached.load(statement.args);
        return detached.run(client, entry, TRANSACTION_BYTES_MAX, AFTER_COMMIT);
      }) ?? errorReply(TOO_LARGE);
    } catch (error) {
      return this.#errorOf(error);
    } finally {
      effects.close();
    }
  }
}
