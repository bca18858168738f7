/** The library's side of a server that it has started. */

import type { AiKv, StartOptions } from "./aikv.d.ts";
import { type Host, hostInProcess, hostInThread } from "./host.ts";
import { ReplyError } from "../src/sharing/errors.ts";
import { freePort } from "./free_port.ts";
import { LogTail } from "./lines.ts";
import { type Answer, READY, STOP } from "./messages.ts";
import { checkOptions } from "./options.ts";
import { addressOf, argumentsOf, HOST } from "./settings.ts";

/** Somebody else may take a free port before the server does. */
const PORT_TRIES = 10;

/** Data in memory, few words, and a clock that can be set. */
const DEFAULTS = {
  bind: HOST,
  save: "",
  loglevel: "warning",
  "enable-debug-command": "local",
};

/** See aikv.d.ts. */
export async function start(options: StartOptions = {}): Promise<AiKv> {
  checkOptions(options);
  const wanted = Number(options.port ?? options.config?.port ?? 0);
  for (let tries = 1;; tries++) {
    const port = wanted || await freePort();
    try {
      const server = new StartedServer(port, options);
      await server.ready;
      return server;
    } catch (error) {
      const isTaken = /address already in use/i.test((error as Error).message);
      if (!isTaken || wanted !== 0 || tries === PORT_TRIES) {
        throw error;
      }
    }
  }
}

interface PendingOrder {
  resolve(): void;
  reject(error: Error): void;
}

class StartedServer implements AiKv {
  readonly host = HOST;
  readonly port: number;
  readonly url: string;
  readonly ready: Promise<void>;
  readonly #host: Host;
  readonly #ended: Promise<void>;
  readonly #orders = new Map<number, PendingOrder>();
  #lastOrder = 0;
  readonly #log: LogTail;
  #stopping: Promise<void> | undefined = undefined;
  /** Called when the server goes on although it was to end. */
  #onRefusal: (error: Error) => void = () => {};
  #hasEnded = false;

  constructor(port: number, options: StartOptions) {
    this.port = port;
    this.url = addressOf(port, options.config?.requirepass).url;
    this.#log = new LogTail(options.config?.logfile);
    const note = (line: string) => {
      this.#log.add(line);
      if (options.onLog) options.onLog(line);
    };
    const open = options.runAs === "process" ? hostInProcess : hostInThread;
    this.#host = open(
      argumentsOf(DEFAULTS, options.config ?? {}, { port }),
      note,
    );
    this.#ended = this.#host.ended.then(() => this.#end());
    this.ready = this.#hear();
  }

  /** Resolves when the server is ready; rejects if it ends before. */
  #hear(): Promise<void> {
    return this.#whileAlive(
      new Promise((resolve, reject) => {
        this.#host.listen((message) => {
          if (message === READY) return resolve();
          if (message === STOP) {
            return this.#onRefusal(
              this.#log.failure("AIKV_NOT_SAVED", "cannot save its data"),
            );
          }
          const { order, error } = message as Answer;
          const pending = this.#orders.get(order);
          this.#orders.delete(order);
          if (error === undefined) pending?.resolve();
          else pending?.reject(new ReplyError(error));
        });
        this.#ended.then(() =>
          reject(this.#log.failure("AIKV_NOT_STARTED", "did not start"))
        );
      }),
    );
  }

  /** Keeps the process alive until then; a server by itself does not. */
  async #whileAlive<T>(work: Promise<T>): Promise<T> {
    const timer = setInterval(() => {}, 1 << 30);
    try {
      return await work;
    } finally {
      clearInterval(timer);
    }
  }

  #call(...args: readonly string[]): Promise<void> {
    if (this.#hasEnded) {
      return Promise.reject(this.#log.failure("AIKV_CLOSED", "has ended"));
    }
    const order = ++this.#lastOrder;
    return this.#whileAlive(
      new Promise((resolve, reject) => {
        this.#orders.set(order, { resolve, reject });
        this.#host.send({ order, args });
      }),
    );
  }

  #end(): void {
    this.#hasEnded = true;
    const pending = [...this.#orders.values()];
    this.#orders.clear();
    for (const { reject } of pending) {
      reject(this.#log.failure("AIKV_CLOSED", "has ended"));
    }
  }

  async clear(): Promise<void> {
    await this.#call("FLUSHALL", "SYNC");
    await this.#call("FUNCTION", "FLUSH", "SYNC");
  }

  advance(milliseconds: number): Promise<void> {
    return this.#call("DEBUG", "ADVANCE-CLOCK", String(milliseconds));
  }

  stop(): Promise<void> {
    if (this.#hasEnded) return Promise.resolve();
    this.#stopping ??= this.#whileAlive(
      new Promise<void>((resolve, reject) => {
        this.#onRefusal = reject;
        this.#ended.then(resolve);
        this.#host.send(STOP);
      }),
    ).catch((error) => {
      this.#stopping = undefined;
      throw error;
    });
    return this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
