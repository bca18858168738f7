/** The platform of a server that shares its thread with an application. */

import { EXIT_OK } from "../../src/base/exit_code.ts";
import type { Files } from "../../src/base/interfaces.ts";
import type { Platform, SetTimer } from "../../src/base/platform.ts";
import type { OpenOptions } from "../aikv.d.ts";
import { closed, type Failure } from "../../src/sharing/errors.ts";
import { lines, LogTail } from "../lines.ts";
import { setQuietTimer } from "../timer.ts";
import { Revocable } from "./revocable.ts";

/**
 * Stands in for the process. It has no signals and no standard streams, its timers keep
 * nothing alive, and its exit releases what the exit of a process would.
 */
export class Guest {
  /** Resolves when the server has ended and all is released. */
  readonly released: Promise<void>;
  readonly log: LogTail;
  /** Adds a line to the log. */
  readonly note: (line: string) => void;
  /** Why calls fail, from the moment of the exit on. */
  ending: Failure | undefined = undefined;
  /** The exit was not an orderly one. */
  hasFailed = false;
  /** Called at that moment. */
  onExit: () => void = () => {};
  /** It has callbacks of the server, so it is dropped at the exit. */
  #platform: Platform | undefined;
  readonly #files = new Revocable();
  /** Sockets and threads. */
  readonly #peers = new Revocable();
  readonly #timers = new Set<() => void>();
  readonly #waiting = new Set<(error: Error) => void>();
  readonly #release: () => void;
  #onUncaught: (error: unknown) => void = () => {};

  constructor(host: Platform, files: Files, { config, onLog }: OpenOptions) {
    this.log = new LogTail(config?.logfile);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.released = promise;
    this.#release = resolve;
    this.note = (line) => {
      this.log.add(line);
      // The application's code must not run in the middle of a command.
      if (onLog) queueMicrotask(() => onLog(line));
    };
    const write = lines(this.note);
    const { startIoThread: _none, startTablesThread, ...rest } = host;
    const threads = this.#peers.wrap({ startTablesThread });
    this.#platform = {
      ...rest,
      isEmbedded: true,
      files: this.#files.wrap(files),
      network: this.#peers.wrap(host.network),
      http: this.#peers.wrap(host.http),
      startTablesThread: (beginning) => threads.startTablesThread(beginning),
      makeYield: () =>
        Promise.resolve((callback) => void setImmediate(this.#run, callback)),
      setTimer: this.#setTimer,
      environment: () => undefined,
      writeStandardOutput: write,
      writeStandardError: write,
      onSignal: () => false,
      onUncaught: (listener) => this.#onUncaught = listener,
      exit: (code) => this.exit(code),
    };
  }

  get platform(): Platform {
    if (this.#platform === undefined) throw this.ending;
    return this.#platform;
  }

  /** Rejects at the exit, after which the server's own work never ends. */
  unlessEnded<Result>(work: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.ending !== undefined) reject(this.ending);
      this.#waiting.add(reject);
      work.then(resolve, reject).finally(() => this.#waiting.delete(reject));
    });
  }

  readonly #run = (callback: () => void): void => {
    try {
      if (this.ending === undefined) callback();
    } catch (error) {
      this.#onUncaught(error);
    }
  };

  readonly #setTimer: SetTimer = (callback, delayMs) => {
    const clear = setQuietTimer(() => {
      this.#timers.delete(cancel);
      this.#run(callback);
    }, delayMs);
    const cancel = (): void => {
      this.#timers.delete(cancel);
      clear();
    };
    this.#timers.add(cancel);
    return cancel;
  };

  /** The ports that are open now do not keep the process alive. */
  unrefPorts(): void {
    this.#peers.unrefAll();
  }

  exit(code: number): void {
    if (this.ending !== undefined) return;
    this.hasFailed = code !== EXIT_OK;
    this.ending = this.hasFailed
      ? this.log.failure("AIKV_FATAL", "has stopped after a fatal error")
      : closed("database");
    this.#platform = undefined;
    this.#files.revoke();
    this.#peers.revoke();
    for (const cancel of this.#timers) cancel();
    for (const reject of this.#waiting) reject(this.ending);
    this.#waiting.clear();
    this.#onUncaught = () => {};
    this.onExit();
    this.onExit = () => {};
    this.#releaseAll().then(this.#release);
  }

  /** The locks go last, when nothing can write any more. */
  async #releaseAll(): Promise<void> {
    await this.#peers.closeAll();
    await this.#files.settle();
    await this.#files.closeAll();
    // A connection or a listener that was under way.
    this.#peers.settle().then(() => this.#peers.closeAll());
  }
}
