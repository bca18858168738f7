/** Runs a client's command, or the commands of its EXEC, as a cross-shard transaction or a part of one. */

import { upperCase } from "../../../base/byte_string.ts";
import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../framework/client.ts";
import {
  CHANGE_FLAGS,
  type CommandEntry,
  FLAG_BITS,
} from "../../../framework/entries.ts";
import { execAbort, OUT_OF_MEMORY } from "../../../framework/errors.ts";
import { getKeys } from "../../../framework/key_positions.ts";
import type { ClusterMap } from "../../forwarding/cluster_map.ts";
import type { DetachedExecutor } from "../../../scripting/node/detached_executor.ts";
import { type Coordinator, Job } from "../coordinator.ts";
import {
  BLOCKED,
  HAS_WAITER,
  isFailure,
  Refusal,
  TOO_LARGE,
  TOO_SLOW,
} from "../errors.ts";
import { MAY_BLOCK, type Statement } from "../statement.ts";
import {
  type CommandFacts,
  Context,
  type Outcome,
} from "../statements/context.ts";
import { execute, probe } from "../statements/execute.ts";
import { sortLookupsOf } from "../statements/gather.ts";
import { narrowed } from "../statements/pops.ts";
import { errorReply, nullArrayReply } from "../statements/resp.ts";
import { Waiter } from "../waiters.ts";
import { RelayedScript } from "./relayed_script.ts";
import { context as executionContext } from "../../../framework/context.ts";
import type { Server } from "../../../server/server.ts";
import { SCRIPTING_OPTIONS } from "../../../scripting/options.ts";
import {
  Batches,
  type Member,
  type Queued,
  type Replies,
  type Unit,
} from "./batches.ts";
import { KeyPrefixes } from "../key_prefixes.ts";
import { adviceFor, ScriptRates } from "../script_rates.ts";
import { visibleReply } from "./visible_keys.ts";

/** The keys that a client watches. */
export interface Watched {
  readonly slots: Iterable<number>;
  /** To be called once, while the slots are locked at the leaders that the map names. */
  isUnchanged(map: ClusterMap): Promise<boolean>;
}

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

/** One attempt's state. */
interface Attempt {
  readonly job: Job;
  readonly context: Context;
  /** The messages that its scripts have published. */
  readonly messages: (() => void)[];
}

/** A watched key has changed. */
class WatchBroken extends Refusal {}

/** A keyless command runs as its client, but its reply is captured and it cannot block. */
const AFTER_COMMIT = executionContext("script");

/** A batch begins no further script after so long. */
const BATCH_SCRIPTS_MS = 25;

const UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

/** Coordinates the cross-shard transactions of this node's clients, and builds their replies. */
export class ClientTransactions {
  readonly prefixes: KeyPrefixes = new KeyPrefixes();
  readonly scripts: ScriptRates;
  /** By ID. */
  readonly waiters: Map<string, Waiter> = new Map();
  readonly #batches: Batches;
  readonly #facts: CommandFacts;
  /** Clients whose last blocking command did not have to wait. Their next one skips the probe. */
  readonly #busyWorkers = new WeakSet<Client>();

  constructor(
    readonly server: Server,
    readonly detached: DetachedExecutor,
    readonly coordinator: Coordinator,
    readonly self: () => string,
  ) {
    const { core } = server;
    this.scripts = new ScriptRates(
      () => server.clock.monotonicMs(),
      (prefix, rate) => {
        const isHidden = server.config.values.hideUserDataFromLog;
        server.log.cluster.warning(
          adviceFor(isHidden ? undefined : prefix, rate),
        );
      },
    );
    this.#batches = new Batches(server, coordinator, this.#runUnits);
    this.#facts = {
      databases: server.keyspace.databases,
      traitsOf: ({ name }) => detached.entryOf(name)!.traits,
      countsKeys: ({ name }) =>
        detached.entryOf(name)!.spec.keys![0].findKeys.type === "keynum",
      keysOf: ({ name, args }) => {
        const { spec, traits } = detached.entryOf(name)!;
        return traits.shardChannels === "publishes"
          ? [{ index: 1, flags: [] }]
          : getKeys(spec, args);
      },
      mayWrite: (name) =>
        (detached.entryOf(name)!.flagBits & CHANGE_FLAGS) !== 0,
      slotOf: (key) => core.slotOf(key),
    };
  }

  /** Why the command in the current frame may not be run by the shards, which do not know its user. */
  refusal(
    client: Client,
    statement: Statement,
    entry: CommandEntry,
  ): string | undefined {
    if (!entry.traits.followsPatterns) return undefined;
    const option = sortLookupsOf(entry.traits, statement.args).at(0)?.[0];
    if (option === undefined) return undefined;
    if (this.server.access.mayReadAllKeys(client, entry)) return undefined;
    return `ERR ${
      upperCase(option)
    } option of SORT denied due to insufficient ACL permissions.`;
  }

  close(): void {
    this.#batches.close();
  }

  /** The kind of batch that a client's command can be part of, if any. */
  kindOf(
    client: Client,
    { flagBits, traits }: CommandEntry,
  ): Member["kind"] | undefined {
    const isApart = client.tracking !== undefined || traits.usesAllKeys ||
      (flagBits & FLAG_BITS.blocking) !== 0;
    if (isApart) return undefined;
    const { hasOpenSlots } = this.coordinator.parts.map();
    const mayLock = (flagBits & CHANGE_FLAGS) !== 0 || traits.followsPatterns ||
      traits.script !== undefined;
    return !hasOpenSlots && !mayLock ? "read" : "run";
  }

  /**
   * Runs one command.
   * @param untilMs when its wait ends, on the monotonic clock, if it has waited before
   * @param after the client's commands that it follows, which must take its kind
   */
  command(
    client: Client,
    statement: Statement,
    untilMs?: number,
    after?: Member,
  ): Running {
    const entry = this.detached.entryOf(statement.name)!;
    // Without keys it is malformed, and its handler on this node says how.
    if (
      (entry.flagBits & FLAG_BITS.blocking) !== 0 && this.#isRelayed(statement)
    ) {
      return this.#blocking(client, statement, untilMs);
    }
    const kind = this.kindOf(client, entry);
    const running = this.#submit(
      { client, queue: [statement] },
      after ?? (kind && this.#batches.join(kind)),
    );
    const reply = running.reply.then(
      ([reply]) => this.#counted(reply) ?? this.#runHere(client, statement),
      (error) => this.#failure(error),
    );
    return { reply, cancel: running.cancel, member: running.member };
  }

  /** Has a unit run with the others of a member's batch, or else in a transaction of its own. */
  #submit(
    unit: Unit,
    member: Member | undefined,
    watched?: Watched,
  ): Running<Replies> {
    this.#notePrefix(unit.queue);
    if (member !== undefined) {
      const reply = member.add(unit, unit.queue.some(this.#isScript));
      return { reply, cancel: () => member.cancel(), member };
    }
    const job = this.#jobOf(unit.client);
    let isChecked = false;
    const reply = this.#run(job, async (attempt) => {
      const { transaction } = attempt.context;
      if (isChecked) throw new WatchBroken();
      for (const slot of watched?.slots ?? []) transaction.lock(slot, "shared");
      const [replies] = await this.#sequence(attempt, [unit], !watched);
      if (watched === undefined) return replies;
      await transaction.run([]);
      isChecked = true;
      if (await transaction.race(watched.isUnchanged(transaction.map))) {
        return replies;
      }
      throw new WatchBroken();
    });
    return { reply, cancel: () => job.cancel() };
  }

  /** Counts the first key, which stands for the others. */
  #notePrefix(queue: readonly Queued[]): void {
    for (const one of queue) {
      if (typeof one === "string") continue;
      const at = this.detached.entryOf(one.name)!.firstKey ||
        this.#facts.keysOf(one)[0]?.index;
      const key = one.args[at];
      if (key === undefined) continue;
      if (this.#isScript(one)) this.scripts.note(key);
      return this.prefixes.note(key);
    }
  }

  readonly #runUnits = (
    job: Job,
    units: readonly Unit[],
  ): Promise<(Replies | "stale")[]> =>
    this.#run(job, async (attempt) => {
      const all = await this.#sequence(attempt, units, job.kind === "run");
      const { staleSlots } = attempt.context.transaction;
      if (staleSlots.length === 0) return all;
      const stale = new Set(staleSlots);
      const isStale = (one: Queued): boolean =>
        typeof one !== "string" &&
        (one.slots ??
          this.#facts.keysOf(one).map(({ index }) =>
            this.#facts.slotOf(one.args[index])
          )).some((slot) => stale.has(slot));
      return all.map((one, at) =>
        units[at].queue.some(isStale) ? "stale" : one
      );
    });

  /**
   * Runs the commands of an EXEC. Those without keys run on this node, after the commit.
   * @param onEnd is called before them, whatever the outcome
   */
  exec(
    client: Client,
    queue: readonly Queued[],
    watched: Watched | undefined,
    onEnd: () => void,
  ): Running {
    const unit = { client, queue };
    const running = this.#submit(
      unit,
      watched ? undefined : this.#memberFor(unit),
      watched,
    );
    const reply = running.reply.finally(onEnd).then(async (replies) => {
      let whole = `*${queue.length}\r\n`;
      for (const [at, reply] of this.#counted(replies).entries()) {
        whole += reply ?? await this.#runHere(client, queue[at] as Statement);
      }
      return whole;
    }, (error) => this.#failure(error, client.protocol));
    return { ...running, reply };
  }

  #memberFor({ client, queue }: Unit): Member | undefined {
    let kind: Member["kind"] = "read";
    for (const one of queue) {
      if (typeof one === "string") continue;
      const own = this.kindOf(client, this.detached.entryOf(one.name)!);
      if (own === undefined) return undefined;
      if (own === "run") kind = own;
    }
    return this.#batches.join(kind);
  }

  #counted<Value>(value: Value): Value {
    this.coordinator.metrics.committed++;
    return value;
  }

  /**
   * The reply to a transaction that has failed.
   * @param protocol that of the client, if the transaction is an EXEC
   */
  #failure(error: unknown, protocol?: number): string {
    this.coordinator.metrics.failed++;
    if (error instanceof WatchBroken) return nullArrayReply(protocol!);
    return this.#errorOf(error, protocol !== undefined);
  }

  #errorOf(error: unknown, isExec = false): string {
    if (!isFailure(error)) throw error;
    const text = error instanceof Refusal ? error.message : OUT_OF_MEMORY;
    const whole = isExec && !/^(CLUSTERDOWN|TRYAGAIN) /.test(text)
      ? execAbort(text)
      : text;
    this.server.stats.countError(whole);
    return errorReply(whole);
  }

  #jobOf(client: Client, waiter?: Waiter): Job {
    const job = new Job("run", waiter);
    if (client.tracking?.isNoLoop) {
      job.author = { node: this.self(), id: client.id };
    }
    return job;
  }

  async #run<Value>(
    job: Job,
    body: (attempt: Attempt) => Promise<Value>,
  ): Promise<Value> {
    let messages: (() => void)[] = [];
    const value = await this.coordinator.run(job, (transaction) => {
      const context = new Context(transaction, this.#facts);
      return body({ job, context, messages: messages = [] });
    });
    if (messages.length > 0) {
      await new Promise<void>(this.server.whenSettled);
      for (const deliver of messages) deliver();
    }
    return value;
  }

  /** Whether the shards run a statement that is no script. */
  readonly #isRelayed = (statement: Statement): boolean =>
    statement.slots !== undefined ||
    this.#facts.traitsOf(statement).usesAllKeys ||
    this.#facts.keysOf(statement).length > 0;

  readonly #isScript = (one: Queued): boolean =>
    typeof one !== "string" && this.#facts.traitsOf(one).script !== undefined;

  /** Runs units in order, and resolves to their replies. Scripts may leave the last ones no time. */
  async #sequence(
    attempt: Attempt,
    units: readonly Unit[],
    isLast: boolean,
  ): Promise<Replies[]> {
    const { clock, random } = this.server;
    const { context } = attempt;
    const all: Replies[] = [];
    const statements: Statement[] = [];
    const places: [Replies, number, Client, Statement][] = [];
    const flush = async (isEnd: boolean): Promise<void> => {
      const outcomes = await execute(
        context,
        statements.splice(0),
        random,
        isEnd,
      );
      places.splice(0).forEach(([replies, at, { user }, one], index) =>
        replies[at] = visibleReply(user, one, outcomes[index].reply)
      );
    };
    const hasScripts = units.some(({ queue }) => queue.some(this.#isScript));
    // All declared keys are locked at once, in order (T2).
    for (const { queue } of hasScripts ? units : []) {
      for (const one of queue) {
        if (typeof one !== "string") context.lockKeys(one);
      }
    }
    let untilMs = Infinity;
    for (const { client, queue } of units) {
      if (hasScripts && all.length > 0) {
        const nowMs = clock.monotonicMs();
        // The first unit's time includes the wait for the locks.
        untilMs = Math.min(untilMs, nowMs + BATCH_SCRIPTS_MS);
        if (nowMs > untilMs) break;
      }
      const replies: Replies = queue.map(() => undefined);
      all.push(replies);
      for (let at = 0; at < queue.length; at++) {
        const one = queue[at];
        if (typeof one === "string") replies[at] = errorReply(one);
        else if (hasScripts && this.#isScript(one)) {
          if (statements.length > 0) await flush(false);
          replies[at] = await this.#script(attempt, client, one);
        } else if (this.#isRelayed(one)) {
          statements.push(one);
          places.push([replies, at, client, one]);
        }
      }
    }
    await flush(isLast);
    return all;
  }

  async #script(
    { context, job, messages }: Attempt,
    client: Client,
    statement: Statement,
  ): Promise<string> {
    const { config, random } = this.server;
    const { transaction } = context;
    const savepoint = transaction.savepoint();
    const published = messages.length;
    const track = client.tracking && this.#readTracker(client, statement);
    const script = new RelayedScript(this.server, this.detached, {
      caller: client,
      untilMs: job.untilMs,
      messages,
      isRelayed: this.#isRelayed,
      refusal: (one, entry) => this.refusal(client, one, entry),
      run: async (statements) => {
        track?.(statements);
        return (await execute(context, statements, random)).map((one, at) =>
          visibleReply(client.user, statements[at], one.reply)
        );
      },
      check: () => transaction.check(),
    });
    const { reply, hasFailed } = await script.run(statement);
    if (hasFailed && config.of(SCRIPTING_OPTIONS).values.luaTransactional) {
      transaction.rollBackTo(savepoint);
      messages.length = published;
    }
    return reply;
  }

  /** Returns a function that tracks what a script's calls read, besides its declared keys. */
  #readTracker(
    client: Client,
    script: Statement,
  ): (calls: readonly Statement[]) => void {
    const keysOf = (one: Statement): string[] =>
      this.#facts.keysOf(one).map(({ index }) => one.args[index]);
    const known = new Set(keysOf(script));
    return (calls) => {
      const keys = calls.filter(({ name }) => !this.#facts.mayWrite(name))
        .flatMap(keysOf).filter((key) => known.size < known.add(key).size);
      if (keys.length === 0 || client.tracking === undefined) return;
      client.forwarded!.afterReply(
        this.server.tracking.undeclaredTracker(client, keys),
      );
    };
  }

  /** Runs a command without keys for its client. */
  async #runHere(client: Client, { name, args }: Statement): Promise<string> {
    const { effects, turns, whenSettled } = this.server;
    await new Promise<void>(whenSettled);
    if (client.isClosed) return "";
    const detached = this.detached;
    turns.tick();
    try {
      return detached.inFrame(() => {
        detached.load(args);
        return detached.run(
          client,
          detached.entryOf(name)!,
          TRANSACTION_BYTES_MAX,
          AFTER_COMMIT,
        );
      }) ?? errorReply(TOO_LARGE);
    } catch (error) {
      return this.#errorOf(error);
    } finally {
      effects.close();
    }
  }

  #blocking(client: Client, statement: Statement, untilMs?: number): Running {
    const waiter = new Waiter(this.coordinator.newId(), this.server.clock);
    const job = this.#jobOf(client, waiter);
    this.#notePrefix([statement]);
    const flags = statement.flags | MAY_BLOCK;
    this.waiters.set(waiter.id, waiter);
    const reply = this.#serve(
      client,
      job,
      waiter,
      { ...statement, flags },
      untilMs,
    )
      .catch((error) => this.#failure(error))
      .finally(() => {
        this.waiters.delete(waiter.id);
        for (const channel of waiter.channels) {
          channel.tell("unwait", waiter.id);
        }
      });
    const cancel = (): void => {
      job.cancel();
      waiter.end("error");
    };
    return { reply, unblock: (reason) => waiter.end(reason), cancel };
  }

  /** Throws `Refusal` if the client's user has lost a permission while its command was blocked. */
  #checkPermissions(client: Client, { name, args }: Statement): void {
    if (client.isClosed) return;
    const detached = this.detached;
    const refusal = detached.inFrame(() => {
      detached.load(args);
      return this.server.access.refusal(client, detached.entryOf(name)!);
    });
    if (refusal !== undefined) throw new Refusal(refusal);
  }

  async #serve(
    client: Client,
    job: Job,
    waiter: Waiter,
    statement: Statement,
    untilMs: number | undefined,
  ): Promise<string> {
    const { access, clock, random, whenSettled } = this.server;
    let checkedVersion = access.version;
    const startMs = clock.monotonicMs();
    let mayBeIdle = !this.#busyWorkers.has(client);
    const attempt = async ({ context }: Attempt): Promise<Outcome> => {
      if (access.version !== checkedVersion) {
        await new Promise<void>(whenSettled);
        checkedVersion = access.version;
        this.#checkPermissions(client, statement);
      }
      if (waiter.hasTurn) {
        const own = await narrowed(context, statement, () => waiter.useTurn());
        const [outcome] = await execute(context, [own], random);
        const { reply, wait } = outcome;
        if (wait === undefined || own === statement) return outcome;
        // The turn has come to nothing, and the other keys have not been looked at.
        waiter.end("woken");
        return { reply, wait: { ...wait, statement } };
      }
      const idle = mayBeIdle && await probe(context, statement, random);
      if (idle) return idle;
      mayBeIdle = false;
      return (await execute(context, [statement], random))[0];
    };
    this.#busyWorkers.add(client);
    for (;;) {
      let outcome: Outcome;
      try {
        outcome = this.#counted(await this.#run(job, attempt));
      } catch (error) {
        // A wait for locks may last as long as the wait for elements.
        const isSlow = error instanceof Refusal &&
          [BLOCKED, HAS_WAITER, TOO_SLOW].includes(error.message);
        if (!isSlow) throw error;
        const { timeoutMs } = this.#facts.traitsOf(statement);
        const endMs = untilMs ?? startMs + (timeoutMs?.(statement.args) ?? 0);
        const end = await waiter.wait(endMs, 0);
        if (end === "woken") continue;
        throw end === "error" ? new Refusal(UNBLOCKED) : error;
      }
      const { reply, wait } = outcome;
      if (wait === undefined) {
        const { spanning } = this.#facts.traitsOf(statement);
        await waiter.endTurn(spanning.endsWith("move"));
        return reply;
      }
      this.#busyWorkers.delete(client);
      ({ statement } = wait);
      untilMs ??= wait.timeoutMs === 0 ? Infinity : startMs + wait.timeoutMs;
      const againAtMs = clock.monotonicMs() + (wait.againMs ?? Infinity);
      const end = await waiter.wait(untilMs, againAtMs);
      if (end === "timeout") return reply;
      if (end === "error") throw new Refusal(UNBLOCKED);
      mayBeIdle = false;
    }
  }
}
