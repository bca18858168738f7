/** Hands a client's command or EXEC to a cross-shard transaction, and its reply to the client. */

import type { Clock } from "../../../base/interfaces.ts";
import { latin1FromBytes, pooledLatin1 } from "../../../base/latin1.ts";
import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import { execAbort, OUT_OF_MEMORY } from "../../../framework/errors.ts";
import { OutcomeUnknown, TOO_LARGE } from "../../transactions/errors.ts";
import { NO_TOUCH, type Statement } from "../../transactions/messages.ts";
import type {
  ClientTransactions,
  Queued,
  Running,
  Watched,
} from "../../transactions/node/client_transactions.ts";
import { QueuedFieldsets } from "../../transactions/node/statement_fieldsets.ts";
import {
  errorReply,
  readCommands,
} from "../../transactions/statements/resp.ts";
import { ErrandLost, type ErrandParts } from "../errands.ts";
import { endWatch, RemoteWatches } from "../watches.ts";
import type { ClientCommands } from "./client_commands.ts";
import { frameTexts } from "./frame_request.ts";
import { trackerOf } from "./remote_reads.ts";
import type { TransactionParts } from "./transactions.ts";
import { allDatabases } from "../../../framework/database_positions.ts";

/** Parts of the server that spanning commands use. */
export interface SpanningParts extends TransactionParts {
  readonly search: { clusterFlushed(): Promise<void> };
  readonly clock: Clock;
  readonly keyspace: { readonly databases: number };
  readonly heapRoom: { take(bytes: number): boolean };
  readonly stats: { countError(text: string): void };
  readonly watches: { anyExpired(client: Client): boolean };
  readonly executor: TransactionParts["executor"] & {
    refusalInExec(client: Client, entry: CommandEntry): string | undefined;
  };
}

/** Bytes of the JavaScript heap for an argument, besides three copies of its own. */
const ARGUMENT_BYTES = 200;

/** See the top of the file. */
export class Spanning {
  readonly #parts: SpanningParts;
  readonly #transactions: ClientTransactions;

  constructor(parts: SpanningParts, transactions: ClientTransactions) {
    this.#parts = parts;
    this.#transactions = transactions;
  }

  /** Runs the command in the current frame; the client waits meanwhile. */
  command(state: ClientCommands, entry: CommandEntry): void {
    const { clock, core } = this.#parts;
    const { client, client: { waitsUntilMs } } = state;
    const problem = this.#sizeProblem();
    if (problem !== undefined) {
      return this.#reply(state, entry, failed(problem));
    }
    const statement = statementOf(client, entry, frameTexts(core), client.db);
    const refusal = this.#transactions.refusal(client, statement, entry);
    const untilMs = waitsUntilMs === undefined
      ? undefined
      : clock.monotonicMs() + waitsUntilMs - clock.nowMs();
    this.#reply(
      state,
      entry,
      refusal === undefined
        ? this.#afterFlush(
          entry,
          statement.db,
          this.#transactions.command(client, statement, untilMs),
        )
        : failed(refusal),
    );
  }

  /** A flush of database 0 also drops the cluster's search indexes. */
  #afterFlush({ traits }: CommandEntry, db: number, running: Running): Running {
    const reachesFirst = db === 0 || traits.databases === allDatabases;
    if (traits.removes !== "all keys" || !reachesFirst) return running;
    const reply = running.reply.then(async (text) => {
      if (text.startsWith("+")) await this.#parts.search.clusterFlushed();
      return text;
    });
    return { ...running, reply };
  }

  /** Runs the client's queued commands. */
  exec(state: ClientCommands, entry: CommandEntry): void {
    const { client } = state;
    const end = (): void => this.#parts.executor.discardTransaction(client);
    const queue = this.#queueOf(client);
    if (typeof queue !== "string") {
      const watched = this.#watchedBy(state);
      const running = this.#transactions.exec(client, queue, watched, end);
      return this.#reply(state, entry, running);
    }
    this.#reply(state, entry, failed(execAbort(queue)));
    end();
  }

  /** Has the keys of the WATCH in the current frame watched in their shards. */
  watch(state: ClientCommands, entry: CommandEntry, parts: ErrandParts): void {
    const { core, core: { x } } = this.#parts;
    const keys = frameTexts(core).slice(1)
      .map((name) => ({
        name,
        slot: x.keySlot(core.putText(name), name.length),
      }));
    const reply = (state.watches ??= new RemoteWatches(parts)).watch(keys);
    this.#reply(state, entry, { reply, unblock: () => {}, cancel: () => {} });
  }

  /**
   * Runs a forwarded command that one shard could not serve after all, and resolves to its reply.
   * @param bytes the command as RESP
   */
  commandInstead(
    state: ClientCommands,
    entry: CommandEntry,
    bytes: Uint8Array,
    untilMs: number | undefined,
  ): Promise<Uint8Array> {
    const { client } = state;
    return this.#instead(state, bytes, ([args]) => {
      const statement = statementOf(client, entry, args, client.db);
      return this.#transactions.command(client, statement, untilMs);
    });
  }

  /** The same for a transaction, from MULTI to EXEC, that watches no keys. */
  execInstead(
    state: ClientCommands,
    entries: readonly CommandEntry[],
    bytes: Uint8Array,
  ): Promise<Uint8Array> {
    const { client } = state;
    return this.#instead(state, bytes, (commands) => {
      let { db } = client;
      const queue = entries.map((entry, at) => {
        const statement = statementOf(client, entry, commands[at + 1], db);
        db = this.#databaseAfter(entry, statement);
        return statement;
      });
      return this.#transactions.exec(client, queue, undefined, () => {});
    });
  }

  async #instead(
    state: ClientCommands,
    bytes: Uint8Array,
    start: (commands: string[][]) => Running,
  ): Promise<Uint8Array> {
    const problem = this.#problemWith(bytes.length, 0);
    const running = state.running = problem === undefined
      ? start(readCommands(latin1FromBytes(bytes), bytes))
      : failed(problem);
    try {
      return pooledLatin1(await running.reply);
    } finally {
      state.running = undefined;
    }
  }

  /** Why the command in the current frame is not copied out of the core. */
  #sizeProblem(): string | undefined {
    const { core } = this.#parts;
    const count = core.x.frameCount();
    let bytes = 0;
    for (let at = 0; at < count; at++) bytes += core.argLength(at) >>> 0;
    return this.#problemWith(bytes, count);
  }

  #problemWith(bytes: number, count: number): string | undefined {
    if (bytes > TRANSACTION_BYTES_MAX) return TOO_LARGE;
    return this.#parts.heapRoom.take(3 * bytes + count * ARGUMENT_BYTES)
      ? undefined
      : OUT_OF_MEMORY;
  }

  /** The client's queued commands; a string is the reason why there are none. */
  #queueOf(client: Client): Queued[] | string {
    const { core, core: { x }, executor } = this.#parts;
    if (client.multiBytes > TRANSACTION_BYTES_MAX) return TOO_LARGE;
    if (x.framePush() === 0) return OUT_OF_MEMORY;
    try {
      const queue: Queued[] = [];
      const fieldsets = new QueuedFieldsets(client);
      let { db } = client;
      for (const { entry, frame } of client.queue) {
        const problem = x.frameLoad(frame) === 0
          ? OUT_OF_MEMORY
          : this.#sizeProblem();
        if (problem !== undefined) return problem;
        const statement = statementOf(client, entry, frameTexts(core), db);
        // Rules may have changed since it was queued.
        const refusal = executor.refusalInExec(client, entry) ??
          this.#transactions.refusal(client, statement, entry);
        queue.push(refusal ?? fieldsets.next(statement));
        if (refusal === undefined) db = this.#databaseAfter(entry, statement);
      }
      return queue;
    } finally {
      x.framePop();
    }
  }

  #databaseAfter({ traits }: CommandEntry, { args, db }: Statement): number {
    const isValid = traits.selectsDatabase && /^(0|[1-9]\d*)$/.test(args[1]) &&
      Number(args[1]) < this.#parts.keyspace.databases;
    return isValid ? Number(args[1]) : db;
  }

  #watchedBy(state: ClientCommands): Watched | undefined {
    const { client, pipeline, transaction, watches } = state;
    const nodes = transaction!.watched;
    if (nodes.size === 0) return undefined;
    return {
      slots: [...nodes.keys()],
      isUnchanged: async (leaderOf) => {
        // A node does not see the changes of keys that have left it.
        if ([...nodes].some(([slot, node]) => leaderOf(slot) !== node)) {
          return false;
        }
        const results = await Promise.all([
          endWatch(pipeline),
          watches?.isUnchanged() ?? true,
        ]);
        return !results.includes(false) && !client.isDirtyCas &&
          !this.#parts.watches.anyExpired(client);
      },
    };
  }

  /** Holds the client until the reply is there. Its command is in the current frame. */
  #reply(state: ClientCommands, entry: CommandEntry, running: Running): void {
    const { client } = state;
    const isHeard = this.#parts.dispatcher.noteForwarded(client, entry);
    const afterReply = trackerOf(this.#parts, client, entry);
    state.running = running;
    state.beginWait((entry.flagBits & FLAG_BITS.blocking) !== 0);
    running.reply.then((reply) => {
      state.running = undefined;
      if (client.isClosed) return;
      if (isHeard) state.writeText(reply);
      afterReply?.();
      state.noteReplied();
      client.port.flush();
      state.endWait();
    }, (error) => {
      state.running = undefined;
      const isUnknown = error instanceof OutcomeUnknown ||
        error instanceof ErrandLost;
      if (!isUnknown) throw error;
      client.port.close();
    });
  }
}

function statementOf(
  { protocol, isNoTouch }: Client,
  { fullName }: CommandEntry,
  args: readonly string[],
  db: number,
): Statement {
  const flags = isNoTouch ? NO_TOUCH : 0;
  return { name: fullName, args, db, protocol: protocol === 3 ? 3 : 2, flags };
}

function failed(text: string): Running {
  const reply = Promise.resolve(errorReply(text));
  return { reply, unblock: () => {}, cancel: () => {} };
}
