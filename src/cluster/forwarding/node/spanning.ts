/** Hands a client's command or EXEC to a cross-shard transaction, and its reply to the client. */

import { pooledLatin1 } from "../../../base/latin1.ts";
import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import { execAbort, OUT_OF_MEMORY } from "../../../framework/errors.ts";
import type { Obstacle } from "../../../framework/wait.ts";
import type { Server } from "../../../server/server.ts";
import { TOO_LARGE } from "../../transactions/errors.ts";
import type { Queued } from "../../transactions/node/batches.ts";
import type {
  ClientTransactions,
  Running,
} from "../../transactions/node/client_transactions.ts";
import { QueuedFieldsets } from "../../transactions/node/statement_fieldsets.ts";
import { NO_TOUCH, type Statement } from "../../transactions/statement.ts";
import {
  errorReply,
  readCommands,
} from "../../transactions/statements/resp.ts";
import {
  type CopyBudget,
  NO_ARGUMENT_ROOM,
  SHORT_ARGUMENTS_BYTES,
} from "../copy_budget.ts";
import type { ClientCommands } from "./client_commands.ts";
import { frameArgumentBytes, frameTexts } from "./frame_request.ts";
import { watchedBy } from "./remote_watches.ts";

/** Bytes of the JavaScript heap for an argument, besides three copies of its own. */
const ARGUMENT_BYTES = 200;

/** Runs after database 0 has been flushed in all shards. The reply waits for it. */
export type AfterFlush = () => Promise<void> | undefined;

/** Copies commands out of the core as statements, and parks their client until the reply. */
export class Spanning {
  constructor(
    readonly server: Server,
    readonly transactions: ClientTransactions,
    readonly budget: CopyBudget,
    readonly afterFlush: AfterFlush,
  ) {}

  /** Where the command or EXEC in the current frame waits for memory, if it has to. */
  queueFor(client: Client): Obstacle | undefined {
    if (!this.budget.hasArguments) return undefined;
    return this.budget.queueFor(
      client.inMulti ? client.multiBytes : frameArgumentBytes(this.server.core),
    );
  }

  /** Whether a command may follow the client's transactions that are under way. */
  mayFollow({ client, running }: ClientCommands, entry: CommandEntry): boolean {
    const kind = this.transactions.kindOf(client, entry);
    return running?.member?.takes(kind) === true;
  }

  /**
   * Runs the command in the current frame.
   * @param isPipelined the client need not wait, if its next commands can share the batch
   * @param slots those of its keys, if they are known
   */
  command(
    state: ClientCommands,
    entry: CommandEntry,
    isPipelined: boolean,
    slots?: readonly number[],
  ): void {
    const running = this.#start(state, entry, slots);
    const { hasPipelined, pipeline: { timing } } = state;
    if (!hasPipelined) running.member?.gathering.arrive(timing);
    if (isPipelined && (running.member !== undefined || hasPipelined)) {
      state.addPipelined(entry, running);
    } else state.waitFor(entry, running);
  }

  #start(
    { client, running }: ClientCommands,
    entry: CommandEntry,
    slots: readonly number[] | undefined,
  ): Running {
    const { core } = this.server;
    const bytes = frameArgumentBytes(core);
    const problem = this.#problemWith(bytes, core.x.frameCount());
    if (problem !== undefined) return failed(problem, running);
    const statement = statementOf(
      client,
      entry,
      frameTexts(core),
      client.db,
      slots,
    );
    const refusal = this.transactions.refusal(client, statement, entry);
    if (refusal !== undefined) return failed(refusal, running);
    const started = this.transactions.command(
      client,
      statement,
      deadlineOf(this.server, client),
      running?.member,
    );
    // Nobody must wait for a blocked client, which has only keys.
    if ((entry.flagBits & FLAG_BITS.blocking) === 0) {
      this.budget.holdArguments(bytes, started.reply);
    }
    return this.#withFlush(entry, statement.db, started);
  }

  /** A flush of database 0 also drops the cluster's search indexes. */
  #withFlush({ traits }: CommandEntry, db: number, running: Running): Running {
    const reachesFirst = db === 0 || traits.usesAllDatabases;
    if (traits.removes !== "all keys" || !reachesFirst) return running;
    const reply = running.reply.then(async (text) => {
      if (text.startsWith("+")) await this.afterFlush();
      return text;
    });
    return { ...running, reply };
  }

  /** Runs the client's queued commands. */
  exec(state: ClientCommands, entry: CommandEntry): void {
    const { client } = state;
    const end = (): void => this.server.executor.discardTransaction(client);
    const queue = this.#queueOf(client);
    if (typeof queue === "string") {
      state.waitFor(entry, failed(execAbort(queue)));
      return end();
    }
    const running = this.transactions.exec(
      client,
      queue,
      watchedBy(state),
      end,
    );
    this.budget.holdArguments(client.multiBytes, running.reply);
    running.member?.gathering.arrive(state.pipeline.timing);
    state.waitFor(entry, running);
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
      return this.transactions.command(client, statement, untilMs);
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
      return this.transactions.exec(client, queue, undefined, () => {});
    });
  }

  async #instead(
    state: ClientCommands,
    bytes: Uint8Array,
    start: (commands: string[][]) => Running,
  ): Promise<Uint8Array> {
    const problem = this.#problemWith(bytes.length, 0);
    const running = state.running = problem === undefined
      ? start(readCommands(bytes))
      : failed(problem);
    try {
      return pooledLatin1(await running.reply);
    } finally {
      state.running = undefined;
    }
  }

  /** Why so many bytes and arguments are not copied out of the core. */
  #problemWith(bytes: number, count: number): string | undefined {
    if (bytes > TRANSACTION_BYTES_MAX) return TOO_LARGE;
    if (bytes > SHORT_ARGUMENTS_BYTES && bytes > this.budget.bytesMax) {
      return NO_ARGUMENT_ROOM;
    }
    return this.server.heapRoom.take(3 * bytes + count * ARGUMENT_BYTES)
      ? undefined
      : OUT_OF_MEMORY;
  }

  /** The client's queued commands; a string is the reason why there are none. */
  #queueOf(client: Client): Queued[] | string {
    const { core, core: { x }, admission } = this.server;
    const tooMuch = this.#problemWith(client.multiBytes, 0);
    if (tooMuch !== undefined) return tooMuch;
    if (x.framePush() === 0) return OUT_OF_MEMORY;
    try {
      const queue: Queued[] = [];
      const fieldsets = new QueuedFieldsets(client);
      let { db } = client;
      for (const { entry, frame } of client.queue) {
        const problem = x.frameLoad(frame) === 0
          ? OUT_OF_MEMORY
          : this.#problemWith(0, x.frameCount());
        if (problem !== undefined) return problem;
        const statement = statementOf(client, entry, frameTexts(core), db);
        // Rules may have changed since it was queued.
        const refusal = admission.forExec(client, entry) ??
          this.transactions.refusal(client, statement, entry);
        queue.push(refusal ?? fieldsets.next(statement, entry.traits));
        if (refusal === undefined) db = this.#databaseAfter(entry, statement);
      }
      return queue;
    } finally {
      x.framePop();
    }
  }

  #databaseAfter({ traits }: CommandEntry, { args, db }: Statement): number {
    const isValid = traits.selectsDatabase && /^(0|[1-9]\d*)$/.test(args[1]) &&
      Number(args[1]) < this.server.keyspace.databases;
    return isValid ? Number(args[1]) : db;
  }
}

/** When the wait of a client's command ends, on the monotonic clock, if it has waited before. */
export function deadlineOf(
  { clock }: Server,
  { waitsUntilMs }: Client,
): number | undefined {
  if (waitsUntilMs === undefined) return undefined;
  return clock.monotonicMs() + waitsUntilMs - clock.nowMs();
}

function statementOf(
  { protocol, isNoTouch }: Client,
  { fullName: name }: CommandEntry,
  args: readonly string[],
  db: number,
  slots?: readonly number[],
): Statement {
  const flags = isNoTouch ? NO_TOUCH : 0;
  return { name, args, db, protocol: protocol === 3 ? 3 : 2, flags, slots };
}

/** @param before the transaction that it follows, which the client must still be able to cancel */
function failed(text: string, before?: Running<unknown>): Running {
  return { ...before, reply: Promise.resolve(errorReply(text)) };
}
