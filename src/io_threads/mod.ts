/**
 * Threads for the network (`io-threads`): they own the clients' sockets, and the one
 * thread that has the key space only executes.
 *
 * @module
 */

import { Backoff } from "../base/backoff.ts";
import type {
  ConnectTarget,
  Listener,
  ListenerHooks,
  ListenTarget,
  MachineNetwork,
  Network,
  Stream,
} from "../base/interfaces.ts";
import type { WorkerLine } from "../base/platform.ts";
import { Bell } from "./bell.ts";
import {
  type CommonMemory,
  newCommonMemory,
  newMemory,
  type SharedMemory,
} from "./memory.ts";
import type { ToServer } from "./orders.ts";
import { isBefore } from "./ring.ts";
import { ThreadListeners } from "./thread_listeners.ts";
import { ThreadPort, type Threads } from "./thread_port.ts";
import { type LoopParts, type Work, WorkLoop } from "./work_loop.ts";

export { SocketThread } from "./socket_thread.ts";

/** Pauses before a thread is started in the place of one that has died. */
const RESTART_MS_MIN = 100;
const RESTART_MS_MAX = 10_000;
/** Bytes of records between two looks at the clock: some 64 short commands. */
const BYTES_A_LOOK = 4096;
/** A record counts for so many bytes more than it has. */
const RECORD_BYTES = 32;

/** The first message to a thread. */
export interface Beginning {
  readonly memory: SharedMemory;
  /** Whether the thread is to use a reactor, if it can. */
  readonly hasReactor?: boolean;
}

/** Dependencies of the threads. */
export interface IoThreadParts extends LoopParts {
  readonly count: number;
  /** Sockets of clients that all threads together may have; absent if any number. */
  readonly socketsMax?: number;
  /** For sockets that are not clients'. */
  readonly network: MachineNetwork;
  start(beginning: Beginning): Promise<WorkerLine>;
  warn(message: string): void;
}

export class IoThreads implements Network, Threads, Work {
  readonly #parts: IoThreadParts;
  readonly #memory: CommonMemory;
  readonly #loop: WorkLoop;
  readonly #listeners: ThreadListeners;
  readonly #restarts = new Backoff(RESTART_MS_MIN, RESTART_MS_MAX);
  #restartedMs = -Infinity;
  #ports: ThreadPort[] = [];
  /** Records that are written now will be published without being asked for. */
  #willSettle = false;
  #callbacks: ((count: number) => void)[] = [];
  #counts: number[] = [];
  #bytesSinceLook = 0;
  /** Called when the bytes of a batch have been executed. */
  onBatch: () => void = () => {};

  private constructor(parts: IoThreadParts) {
    this.#parts = parts;
    this.#memory = newCommonMemory(parts.count, parts.socketsMax ?? Infinity);
    this.#loop = new WorkLoop(parts, new Bell(this.#memory.serverBell), this);
    this.#listeners = new ThreadListeners(parts.network);
  }

  /** Resolves when all threads run. */
  static async start(parts: IoThreadParts): Promise<IoThreads> {
    const threads = new IoThreads(parts);
    await Promise.all(Array.from(
      { length: parts.count },
      (_, index) => threads.#begin(index + 1),
    ));
    threads.#loop.start();
    return threads;
  }

  async #begin(number: number): Promise<void> {
    const memory = newMemory(this.#memory, number);
    const line = await this.#parts.start({ memory });
    const port = new ThreadPort(memory, this);
    const isAlive = () => this.#ports.includes(port);
    line.listen(
      (message) => {
        if (isAlive()) this.#listeners.hear(number, message as ToServer);
      },
      (reason) => {
        if (isAlive()) this.#replace(port, line, reason);
      },
    );
    this.#ports.push(port);
    this.#listeners.addThread(number, line);
  }

  /** A thread has died: its clients have gone, others can come. */
  #replace(port: ThreadPort, line: WorkerLine, reason: string): void {
    this.#parts.warn(`An I/O thread exited: ${reason}`);
    this.#ports = this.#ports.filter((other) => other !== port);
    // It may still hold its listening sockets.
    line.close();
    this.#listeners.removeThread(port.number);
    port.endAll();
    this.#beginAgain(port.number);
  }

  #beginAgain(number: number): void {
    const nowMs = this.#parts.clock.monotonicMs();
    if (nowMs - this.#restartedMs > RESTART_MS_MAX) this.#restarts.reset();
    const pauseMs = this.#restarts.fail();
    this.#restartedMs = nowMs + pauseMs;
    setTimeout(() =>
      this.#begin(number).catch((error) => {
        this.#parts.warn(`Cannot start an I/O thread: ${error}`);
        this.#beginAgain(number);
      }), pauseMs);
  }

  // -------------------------------------------------------------- executing

  hasWork(): boolean {
    return this.#ports.some((port) => port.hasNews);
  }

  work(): void {
    this.#willSettle = true;
    for (const port of this.#ports) port.look();
    while (this.#earliest()?.take());
    for (const port of this.#ports) port.release();
    this.onBatch();
    this.#settle();
  }

  /** The port whose next record was read first, if any has one. */
  #earliest(): ThreadPort | undefined {
    let first: ThreadPort | undefined = undefined;
    for (const port of this.#ports) {
      if (!port.hasRecord) continue;
      if (first === undefined || isBefore(port.ticket, first.ticket)) {
        first = port;
      }
    }
    return first;
  }

  /** Calls back those whose bytes were passed on, and shows the threads what is new. */
  readonly #settle = (): void => {
    for (const port of this.#ports) port.writeWaiting();
    while (this.#callbacks.length > 0) {
      const callbacks = this.#callbacks;
      const counts = this.#counts;
      this.#callbacks = [];
      this.#counts = [];
      for (let i = 0; i < callbacks.length; i++) callbacks[i](counts[i]);
    }
    for (const port of this.#ports) port.publish();
    this.#willSettle = false;
  };

  hasTimeAfter(bytes: number): boolean {
    this.#bytesSinceLook += RECORD_BYTES + bytes;
    if (this.#bytesSinceLook < BYTES_A_LOOK) return true;
    this.#bytesSinceLook = 0;
    return !this.#loop.isTimeUp();
  }

  later(callback: (count: number) => void, count: number): void {
    this.#callbacks.push(callback);
    this.#counts.push(count);
    this.noteWritten();
  }

  noteWritten(): void {
    if (this.#willSettle) return;
    this.#willSettle = true;
    queueMicrotask(this.#settle);
  }

  accept(listener: number, stream: Stream): void {
    const hooks = this.#listeners.hooksOf(listener);
    if (hooks === undefined) stream.close();
    else hooks.onStream(stream);
  }

  // ---------------------------------------------------------------- Network

  connect(target: ConnectTarget, timeoutMs: number): Promise<Stream> {
    return this.#parts.network.connect(target, timeoutMs);
  }

  listen(target: ListenTarget, hooks: ListenerHooks): Listener {
    return this.#listeners.listen(target, hooks);
  }

  /** Whether idle peers of new connections are probed (`tcp-keepalive`). */
  keepAlive(isKeptAlive: boolean): void {
    this.#listeners.keepAlive(isKeptAlive);
  }
}
