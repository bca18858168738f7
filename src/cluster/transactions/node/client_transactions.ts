/** Runs a client's command, or the commands of its EXEC, as one cross-shard transaction. */

import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import { execAbort, OUT_OF_MEMORY } from "../../../framework/errors.ts";
import { getKeys } from "../../../framework/key_positions.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import type { DetachedExecutor } from "../../../scripting/node/detached_executor.ts";
import { type Coordinator, Job } from "../coordinator.ts";
import { Refusal, TOO_LARGE, TOO_SLOW } from "../errors.ts";
import { MAY_BLOCK, type Statement } from "../messages.ts";
import {
  type CommandFacts,
  Context,
  type Outcome,
} from "../statements/context.ts";
import { execute, probe } from "../statements/execute.ts";
import { sortLookupsOf } from "../statements/gather.ts";
import { errorReply } from "../statements/resp.ts";
import { Waiter, type Waiters } from "../waiters.ts";
import { RelayedScript } from "./relayed_script.ts";
import { context as executionContext } from "../../../framework/context.ts";
import type { Server } from "../../../server/server.ts";
import { SCRIPTING_OPTIONS } from "../../../scripting/options.ts";

const CHANGES = FLAG_BITS.write | FLAG_BITS.may_replicate;

/** The keys that a client watches. */
export interface Watched {
  readonly slots: Iterable<number>;
  /** To be called once, while the slots are locked at the leaders that `leaderOf` names. */
  isUnchanged(leaderOf: (slot: number) => string | undefined): Promise<boolean>;
}

/** A command of an EXEC; a string is the error that it gets instead of being run. */
export type Queued = Statement | string;

/** A transaction under way for a client. */
export interface Running {
  /** RESP. Rejects with `OutcomeUnknown`. */
  readonly reply: Promise<string>;
  /** Ends the wait of a blocking command. */
  unblock(reason: "timeout" | "error"): void;
  /** The client has gone. */
  cancel(): void;
}

/** One attempt's state. */
interface Attempt {
  readonly client: Client;
  readonly job: Job;
  readonly context: Context;
  /** The messages that its scripts have published. */
  readonly messages: (() => void)[];
}

/** A watched key has changed. */
class WatchBroken extends Refusal {}

/** A keyless command runs as its client, but its reply is captured and it cannot block. */
const AFTER_COMMIT = executionContext("script");

const UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

/** Coordinates the cross-shard transactions of this node's clients, and builds their replies. */
export class ClientTransactions {
  readonly #server: Server;
  readonly #detached: DetachedExecutor;
  readonly #coordinator: Coordinator;
  readonly #waiters: Waiters;
  readonly #facts: CommandFacts;
  /** Clients whose last blocking command did not have to wait. Their next one skips the probe. */
  readonly #busyWorkers = new WeakSet<Client>();

  constructor(
    server: Server,
    detached: DetachedExecutor,
    coordinator: Coordinator,
    waiters: Waiters,
  ) {
    const { core } = server;
    this.#server = server;
    this.#detached = detached;
    this.#coordinator = coordinator;
    this.#waiters = waiters;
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
      mayWrite: (name) => (detached.entryOf(name)!.flagBits & CHANGES) !== 0,
      slotOf: (key) => core.slotOf(key),
    };
  }

  /** Why the command in the current frame may not be run by the shards, which do not know its user. */
  refusal(
    client: Client,
    statement: Statement,
    entry: CommandEntry,
  ): string | undefined {
    const option = sortLookupsOf(entry.traits, statement.args).at(0)?.[0];
    if (option === undefined) return undefined;
    if (this.#server.access.mayReadAllKeys(client, entry)) return undefined;
    return `ERR ${option.toUpperCase()} option of SORT denied due to insufficient ACL permissions.`;
  }

  /**
   * Runs one command.
   * @param untilMs when its wait ends, on the monotonic clock, if it has waited before
   */
  command(client: Client, statement: Statement, untilMs?: number): Running {
    const { flagBits } = this.#detached.entryOf(statement.name)!;
    // Without keys it is malformed, and its handler on this node says how.
    if ((flagBits & FLAG_BITS.blocking) !== 0 && this.#isRelayed(statement)) {
      return this.#blocking(client, statement, untilMs);
    }
    const job = new Job();
    const reply = this.#run(client, job, async (attempt) => {
      const [reply] = await this.#sequence(attempt, [statement], true);
      return reply;
    }).then(
      (reply) => reply ?? this.#runHere(client, statement),
      (error) => this.#errorOf(error),
    );
    return { reply, unblock: () => {}, cancel: () => job.cancel() };
  }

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
    const job = new Job();
    const nullReply = client.protocol === 3 ? "_\r\n" : "*-1\r\n";
    let isChecked = false;
    const reply = this.#run(client, job, async (attempt) => {
      const { transaction } = attempt.context;
      if (isChecked) throw new WatchBroken();
      for (const slot of watched?.slots ?? []) transaction.lock(slot, "shared");
      const replies = await this.#sequence(
        attempt,
        queue,
        watched === undefined,
      );
      if (watched === undefined) return replies;
      await transaction.run([]);
      isChecked = true;
      const leaderOf = (slot: number) => transaction.map.leaderOf(slot);
      if (await transaction.race(watched.isUnchanged(leaderOf))) return replies;
      throw new WatchBroken();
    }).finally(onEnd).then(async (replies) => {
      let whole = `*${queue.length}\r\n`;
      for (const [at, reply] of replies.entries()) {
        whole += reply ?? await this.#runHere(client, queue[at] as Statement);
      }
      return whole;
    }, (error) => {
      return error instanceof WatchBroken
        ? nullReply
        : this.#errorOf(error, true);
    });
    return { reply, unblock: () => {}, cancel: () => job.cancel() };
  }

  #errorOf(error: unknown, isExec = false): string {
    const isKnown = error instanceof Refusal || error instanceof OutOfMemory;
    if (!isKnown) throw error;
    const text = error instanceof Refusal ? error.message : OUT_OF_MEMORY;
    const whole = isExec && !/^(CLUSTERDOWN|TRYAGAIN) /.test(text)
      ? execAbort(text)
      : text;
    this.#server.stats.countError(whole);
    return errorReply(whole);
  }

  async #run<Value>(
    client: Client,
    job: Job,
    body: (attempt: Attempt) => Promise<Value>,
  ): Promise<Value> {
    if (client.tracking?.isNoLoop) {
      job.author = { node: this.#coordinator.node, id: client.id };
    }
    let messages: (() => void)[] = [];
    const value = await this.#coordinator.run(job, (transaction) => {
      const context = new Context(transaction, this.#facts);
      return body({ client, job, context, messages: messages = [] });
    });
    if (messages.length > 0) {
      await new Promise<void>(this.#server.whenSettled);
      for (const deliver of messages) deliver();
    }
    return value;
  }

  /** Whether the shards run a statement that is no script. */
  readonly #isRelayed = (statement: Statement): boolean =>
    this.#facts.traitsOf(statement).usesAllKeys ||
    this.#facts.keysOf(statement).length > 0;

  /** The replies of statements, in order; undefined for one that is left to this node. */
  async #sequence(
    attempt: Attempt,
    queue: readonly Queued[],
    isLast: boolean,
  ): Promise<(string | undefined)[]> {
    const replies: (string | undefined)[] = queue.map(() => undefined);
    let places: number[] = [];
    const flush = async (isEnd: boolean): Promise<void> => {
      const statements = places.map((at) => queue[at] as Statement);
      const { context } = attempt;
      const outcomes = await execute(
        context,
        statements,
        this.#server.random,
        isEnd,
      );
      places.forEach((at, index) => replies[at] = outcomes[index].reply);
      places = [];
    };
    const isScript = (one: Queued): boolean =>
      typeof one !== "string" && this.#facts.traitsOf(one).script !== undefined;
    // All declared keys are locked at once, in order (T2).
    for (const one of queue.some(isScript) ? queue : []) {
      if (typeof one !== "string") attempt.context.lockKeys(one);
    }
    for (const [at, one] of queue.entries()) {
      if (typeof one === "string") replies[at] = errorReply(one);
      else if (isScript(one)) {
        await flush(false);
        replies[at] = await this.#script(attempt, one);
      } else if (this.#isRelayed(one)) places.push(at);
    }
    await flush(isLast);
    return replies;
  }

  async #script(
    { client, context, job, messages }: Attempt,
    statement: Statement,
  ): Promise<string> {
    const { config, random } = this.#server;
    const { transaction } = context;
    const savepoint = transaction.savepoint();
    const published = messages.length;
    const track = client.tracking && this.#readTracker(client, statement);
    const script = new RelayedScript(this.#server, this.#detached, {
      caller: client,
      untilMs: job.untilMs,
      messages,
      isRelayed: this.#isRelayed,
      refusal: (one, entry) => this.refusal(client, one, entry),
      run: async (statements) => {
        track?.(statements);
        return (await execute(context, statements, random)).map(({ reply }) =>
          reply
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
        this.#server.tracking.undeclaredTracker(client, keys),
      );
    };
  }

  /** Runs a command without keys for its client. */
  async #runHere(client: Client, { name, args }: Statement): Promise<string> {
    const { effects, turns, whenSettled } = this.#server;
    await new Promise<void>(whenSettled);
    if (client.isClosed) return "";
    const detached = this.#detached;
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
    const waiter = new Waiter(this.#coordinator.newId(), this.#server.clock);
    const job = new Job(waiter);
    const flags = statement.flags | MAY_BLOCK;
    this.#waiters.add(waiter);
    const reply = this.#serve(
      client,
      job,
      waiter,
      { ...statement, flags },
      untilMs,
    )
      .catch((error) => this.#errorOf(error))
      .finally(() => this.#waiters.remove(waiter));
    const cancel = (): void => {
      job.cancel();
      waiter.end("error");
    };
    return { reply, unblock: (reason) => waiter.end(reason), cancel };
  }

  async #serve(
    client: Client,
    job: Job,
    waiter: Waiter,
    statement: Statement,
    untilMs: number | undefined,
  ): Promise<string> {
    const { clock, random } = this.#server;
    const startMs = clock.monotonicMs();
    let mayBeIdle = !this.#busyWorkers.has(client);
    const attempt = async ({ context }: Attempt): Promise<Outcome> => {
      const idle = mayBeIdle && await probe(context, statement, random);
      if (idle) return idle;
      mayBeIdle = false;
      return (await execute(context, [statement], random))[0];
    };
    this.#busyWorkers.add(client);
    for (;;) {
      let outcome: Outcome;
      try {
        outcome = await this.#run(client, job, attempt);
      } catch (error) {
        // A wait for locks may last as long as the wait for elements.
        const isSlow = error instanceof Refusal && error.message === TOO_SLOW;
        if (!isSlow) throw error;
        const { timeoutMs } = this.#facts.traitsOf(statement);
        const endMs = untilMs ?? startMs + (timeoutMs?.(statement.args) ?? 0);
        const end = await waiter.wait(endMs, 0);
        if (end === "woken") continue;
        throw end === "error" ? new Refusal(UNBLOCKED) : error;
      }
      const { reply, wait } = outcome;
      if (wait === undefined) return reply;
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
