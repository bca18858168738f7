/** The library's own connections to its server. */

import type { Part } from "../../src/base/resp/encoder.ts";
import { type Strings, valueOf } from "../../src/base/resp/values.ts";
import type { Client } from "../../src/framework/client.ts";
import {
  type CallKind,
  callKindOf,
} from "../../src/server/clients/call_kinds.ts";
import type { LocalClient } from "../../src/server/clients/local_client.ts";
import type { Server } from "../../src/server/server.ts";
import type {
  Argument,
  Command,
  Commands,
  Connection,
  Reply,
} from "../aikv.d.ts";
import { connectOwner } from "../owner.ts";
import type { Pacer } from "./pacer.ts";
import { AS_BYTES, AS_TEXT, partsOf } from "./values.ts";

type Parts = readonly Part[];

/** The database, as its connections see it. */
export interface Host {
  readonly pacer: Pacer;
  /** Throws why there is none any more. */
  server(): Server;
  /** Why a connection has been closed. */
  lossError(): Error;
}

const ADVICE: Partial<Record<CallKind, string>> = {
  feed: "has no single reply: use subscribe() or feed()",
  unpaired: "has no single reply: use a client, such as ioredis",
  transaction: "would affect other calls: use transaction() or connect()",
};

/** The methods for commands, on top of one that sends them. */
export abstract class Caller implements Commands {
  protected readonly host: Host;
  readonly #allowsMulti: boolean;

  constructor(host: Host, allowsMulti: boolean) {
    this.host = host;
    this.#allowsMulti = allowsMulti;
  }

  /** Resolves to the replies; a single command rejects with its error. */
  protected abstract send(
    commands: readonly Parts[],
    strings: Strings<unknown>,
    isSingle: boolean,
    mayBlock: boolean,
  ): Promise<unknown>;

  /** Checks all commands before it sends any. */
  #run(
    commands: readonly Command[],
    strings: Strings<unknown>,
    form: "single" | "pipeline" | "transaction",
  ): Promise<unknown> {
    try {
      if (!Array.isArray(commands)) {
        throw new TypeError(`AiKv: a ${form} is an array of commands`);
      }
      const { table } = this.host.server();
      const isAtomic = form === "transaction";
      const all: Parts[] = isAtomic ? [["MULTI"]] : [];
      let mayBlock = false;
      for (const command of commands) {
        const parts = partsOf(command);
        const kind = callKindOf(table, parts);
        const isOwn = kind === "transaction" && this.#allowsMulti && !isAtomic;
        if (ADVICE[kind] !== undefined && !isOwn) {
          throw new TypeError(`AiKv: ${command[0]} ${ADVICE[kind]}`);
        }
        mayBlock ||= kind === "blocking" && !isAtomic;
        all.push(parts);
      }
      if (isAtomic) all.push(["EXEC"]);
      if (all.length === 0) return Promise.resolve([]);
      return this.send(all, strings, form === "single", mayBlock);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  call<Result = Reply>(...command: Argument[]): Promise<Result> {
    return this.#run([command], AS_TEXT, "single") as Promise<Result>;
  }

  callBuffer<Result = Reply<Uint8Array>>(
    ...command: Argument[]
  ): Promise<Result> {
    return this.#run([command], AS_BYTES, "single") as Promise<Result>;
  }

  pipeline<Result>(
    commands: readonly Command[],
    { buffers = false } = {},
  ): Promise<Result> {
    const strings = buffers ? AS_BYTES : AS_TEXT;
    return this.#run(commands, strings, "pipeline") as Promise<Result>;
  }

  async transaction<Result>(
    commands: readonly Command[],
    { buffers = false } = {},
  ): Promise<Result> {
    const strings = buffers ? AS_BYTES : AS_TEXT;
    const replies = await this.#run(commands, strings, "transaction");
    // The error of a command that was not queued says more than EXECABORT.
    const refusal = (replies as unknown[]).find((one) => one instanceof Error);
    if (refusal !== undefined) throw refusal;
    return (replies as Result[]).at(-1)!;
  }
}

/** One client of the server, whose commands run in order. */
export class OwnConnection extends Caller implements Connection {
  readonly client: Client;
  readonly #local: LocalClient;
  #last: Promise<unknown> | undefined = undefined;

  /** It begins with the database and the user of `model`. */
  constructor(host: Host, model?: Client) {
    super(host, true);
    this.#local = connectOwner(host.server());
    const client = this.client = this.#local.client!;
    if (model !== undefined) [client.db, client.user] = [model.db, model.user];
  }

  get isClosed(): boolean {
    return this.#local.isClosed;
  }

  /** Resolves when all that has been sent so far is answered, or lost. */
  async answered(): Promise<void> {
    if (!this.#local.isIdle) await this.#last?.catch(() => {});
  }

  send(
    commands: readonly Parts[],
    strings: Strings<unknown>,
    isSingle: boolean,
  ): Promise<unknown> {
    const { host } = this;
    return this.#last = new Promise((resolve, reject) => {
      const replies: unknown[] = [];
      host.pacer.busyCount++;
      this.#local.post(commands, {
        repliesLeft: commands.length,
        onReply(reply): void {
          let value: unknown;
          try {
            value = valueOf(reply, strings);
          } catch (error) {
            // The reply is longer than a string can be.
            value = error;
          }
          if (!isSingle) replies.push(value);
          if (this.repliesLeft > 0) return;
          host.pacer.busyCount--;
          if (!isSingle) resolve(replies);
          else if (value instanceof Error) reject(value);
          else resolve(value);
        },
        onLost(): void {
          host.pacer.busyCount--;
          reject(host.lossError());
        },
      }, host.pacer.pace());
    });
  }

  /** Sends a command whose replies have no end. Resolves at the first, or rejects with it. */
  follow(
    command: Parts,
    strings: Strings<unknown>,
    take: (reply: unknown) => void,
    onEnd: () => void,
  ): Promise<void> {
    const { host } = this;
    host.pacer.busyCount++;
    return new Promise((resolve, reject) => {
      this.#local.post([command], {
        repliesLeft: Infinity,
        onReply: (reply) => {
          const value = valueOf(reply, strings);
          if (value instanceof Error) {
            reject(value);
            return queueMicrotask(() => this.close());
          }
          resolve();
          // An error of the application's listener is its own.
          queueMicrotask(() => take(value));
        },
        onLost(): void {
          host.pacer.busyCount--;
          reject(host.lossError());
          onEnd();
        },
      }, host.pacer.pace());
    });
  }

  close(): Promise<void> {
    this.#local.close();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
