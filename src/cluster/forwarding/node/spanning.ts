/** Hands a client's command or EXEC to a cross-shard transaction, and its reply to the client. */

import { fromBytes } from "../../../base/byte_string.ts";
import { pooledLatin1 } from "../../../base/latin1.ts";
import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import { bulkOf } from "../../../base/resp/replies.ts";
import type { Client } from "../../../framework/client.ts";
import type { CommandEntry } from "../../../framework/entries.ts";
import { execAbort, OUT_OF_MEMORY } from "../../../framework/errors.ts";
import type { Server } from "../../../server/server.ts";
import { TOO_LARGE } from "../../transactions/errors.ts";
import type { Queued } from "../../transactions/node/batches.ts";
import type { Running } from "../../transactions/node/client_transactions.ts";
import type { Transactions } from "../../transactions/node/transactions.ts";
import { sortRefusal } from "../../transactions/node/visible_keys.ts";
import { type Statement, statementOf } from "../../transactions/statement.ts";
import { mayBlock } from "../../transactions/statements/context.ts";
import { errorReply } from "../../transactions/statements/resp.ts";
import { NO_ARGUMENT_ROOM, SHORT_ARGUMENTS_BYTES } from "../copy_budget.ts";
import { arrayOf, elements } from "../joined_replies.ts";
import type { ForwardedRequest } from "../pipeline.ts";
import type { ClientCommands } from "./client_commands.ts";
import { QueuedFieldsets } from "./fieldsets.ts";
import { frameByteCount, frameTexts } from "./frame_request.ts";
import { watchedBy } from "./remote_watches.ts";

/** Bytes of the JavaScript heap for an argument, besides three copies of its own. */
const ARGUMENT_BYTES = 200;

/** Runs after database 0 has been flushed in all shards. The reply waits for it. */
export type AfterFlush = () => Promise<void> | undefined;

/** Copies commands out of the core as statements, and parks their client until the reply. */
export class Spanning {
  constructor(
    readonly server: Server,
    readonly transactions: Transactions,
    readonly afterFlush: AfterFlush,
  ) {}

  /**
   * Runs the command in the current frame.
   * @param slots those of its keys, if they are known
   * @param isPipelined the client need not wait, if its next commands can share the batch
   */
  command(
    state: ClientCommands,
    entry: CommandEntry,
    slots?: readonly number[],
    isPipelined = true,
  ): void {
    const { hasPipelined, pipeline: { timing } } = state;
    const running = this.#start(state, entry, slots);
    if (!hasPipelined) running.member?.gathering.arrive(timing);
    if (!hasPipelined && !(isPipelined && running.member)) {
      state.waitFor(entry, running);
    } else state.addPipelined(entry, running);
  }

  #start(
    state: ClientCommands,
    entry: CommandEntry,
    slots?: readonly number[],
  ): Running {
    const { server, server: { core }, transactions } = this;
    const { client, deadlineMs: untilMs, running: before } = state;
    const bytes = frameByteCount(core);
    const tooMuch = this.#problemWith(bytes, core.x.frameCount());
    const args = tooMuch ? [] : frameTexts(core);
    const problem = tooMuch ?? sortRefusal(server, client, entry, args);
    // The client must still be able to cancel the transaction that this follows.
    if (problem !== undefined) return { ...before, ...failed(problem) };
    const queue = [statementOf(client, entry, args, client.db, slots)];
    const running = transactions.clients.start(
      { client, queue, untilMs },
      before?.member,
    );
    // Nobody must wait for a blocked client, which has only keys.
    if (!mayBlock(entry)) {
      transactions.copyBudget.holdArguments(bytes, running.reply);
    }
    // A flush of database 0 also drops the cluster's search indexes.
    const reachesFirst = client.db === 0 || entry.traits.usesAllDatabases;
    if (entry.traits.removes !== "all keys" || !reachesFirst) return running;
    const reply = running.reply.then(async (text) => {
      if (text.startsWith("+")) await this.afterFlush();
      return text;
    });
    return { ...running, reply };
  }

  /** Runs the client's queued commands. */
  exec(state: ClientCommands, entry: CommandEntry): void {
    const { client } = state;
    const { clients, copyBudget } = this.transactions;
    const onEnd = (): void => this.server.executor.discardTransaction(client);
    const queue = this.#queueOf(client);
    if (typeof queue === "string") {
      state.waitFor(entry, failed(execAbort(queue)));
      return onEnd();
    }
    const exec = { watched: watchedBy(state), onEnd };
    const running = clients.start({ client, queue, exec });
    copyBudget.holdArguments(client.multiBytes, running.reply);
    running.member?.gathering.arrive(state.pipeline.timing);
    state.waitFor(entry, running);
  }

  /** Resolves to the reply of a forwarded command, or MULTI to EXEC, that one shard could not run after all. */
  async instead(
    state: ClientCommands,
    entries: readonly CommandEntry[],
    { bytes, details }: ForwardedRequest,
  ): Promise<Uint8Array> {
    const { client } = state;
    const problem = this.#problemWith(bytes.length, 0);
    if (problem !== undefined) return pooledLatin1(errorReply(problem));
    const commands = elements(arrayOf([bytes]));
    const exec = commands.length > entries.length ? {} : undefined;
    let { db } = client;
    const queue = entries.map((entry, at) => {
      const words = elements(commands[exec ? at + 1 : at]);
      const args = words.map((word) => fromBytes(bulkOf(word)!));
      const statement = statementOf(client, entry, args, db);
      db = this.#databaseAfter(entry, statement);
      return statement;
    });
    const unit = { client, queue, exec, untilMs: details!.untilMs };
    const { reply } = state.running = this.transactions.clients.start(unit);
    return pooledLatin1(await reply.finally(() => state.running = undefined));
  }

  /** Why so many bytes and arguments are not copied out of the core. */
  #problemWith(bytes: number, count: number): string | undefined {
    const { bytesMax } = this.transactions.copyBudget;
    if (bytes > TRANSACTION_BYTES_MAX) return TOO_LARGE;
    if (bytes > Math.max(SHORT_ARGUMENTS_BYTES, bytesMax)) {
      return NO_ARGUMENT_ROOM;
    }
    const fits = this.server.heapRoom.take(3 * bytes + count * ARGUMENT_BYTES);
    return fits ? undefined : OUT_OF_MEMORY;
  }

  /** The client's queued commands; a string is the reason why there are none. */
  #queueOf(client: Client): Queued[] | string {
    const { server, server: { core, core: { x }, admission } } = this;
    const tooMuch = this.#problemWith(client.multiBytes, 0);
    if (tooMuch !== undefined) return tooMuch;
    if (x.framePush() === 0) return OUT_OF_MEMORY;
    try {
      const queue: Queued[] = [];
      const fieldsets = new QueuedFieldsets(client);
      let { db } = client;
      for (const { entry, frame } of client.queue) {
        if (x.frameLoad(frame) === 0) return OUT_OF_MEMORY;
        const problem = this.#problemWith(0, x.frameCount());
        if (problem !== undefined) return problem;
        const statement = statementOf(client, entry, frameTexts(core), db);
        // Rules may have changed since it was queued.
        const refusal = admission.forExec(client, entry) ??
          sortRefusal(server, client, entry, statement.args);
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

function failed(text: string): Running {
  return { reply: Promise.resolve(errorReply(text)) };
}
