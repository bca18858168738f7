/**
 * The runtime's event loop, as the reactor sees it. The reactor may keep the thread only
 * while that loop has nothing to do. Its sockets and other threads show in its epoll set,
 * its timers are served by returning every millisecond, and the rest is tracked here.
 */

import { hiddenNumber, type LoopCore } from "../_runtime_core.ts";
import type { SocketCalls } from "../_socket_calls.ts";
import { connectToSelf } from "../schedule.ts";

const BYTE = new Uint8Array(1);
/** The search for the runtime's epoll set ends so far above a new descriptor. */
const DESCRIPTORS_ABOVE = 4096;
const ID_MASK = 0x7fffffff;

/** See the top of the file. */
export class RuntimeLoop {
  /** The runtime's epoll set. */
  readonly set: number;
  readonly #core: LoopCore;
  readonly #calls: SocketCalls;
  /** A connection to this thread itself, as in `schedule.ts`. */
  readonly #pair: readonly Deno.Conn[];
  readonly #reader: number;
  readonly #writer: number;
  readonly #received = new Uint8Array(16);
  #isReading = false;
  #afterPass: () => void = () => {};
  /** The number of the read that was started last. */
  #readId = NaN;
  /** Whether no operation was started between the last two reads. */
  #wasQuiet = false;

  /** Undefined if the runtime does not show what is needed. */
  static async open(
    core: LoopCore,
    calls: SocketCalls,
  ): Promise<RuntimeLoop | undefined> {
    const pair = await connectToSelf().catch(() => undefined);
    if (pair === undefined) return undefined;
    const reader = hiddenNumber(pair[0], core.internalRidSymbol);
    const writer = hiddenNumber(pair[1], core.internalFdSymbol);
    if (reader !== undefined && writer !== undefined) {
      // Only the set that holds a socket can remove it.
      for (let set = 0; set < writer + DESCRIPTORS_ABOVE; set++) {
        if (!calls.unwatch(set, writer)) continue;
        return new RuntimeLoop(core, calls, set, pair, reader, writer);
      }
    }
    for (const conn of pair) conn.close();
    return undefined;
  }

  private constructor(
    core: LoopCore,
    calls: SocketCalls,
    set: number,
    pair: readonly Deno.Conn[],
    reader: number,
    writer: number,
  ) {
    this.#core = core;
    this.#calls = calls;
    this.set = set;
    this.#pair = pair;
    this.#reader = reader;
    this.#writer = writer;
    (this.#pair[1] as Deno.TcpConn).setNoDelay(true);
  }

  /** The reactor takes the thread. */
  beginSlice(): void {
    this.#wasQuiet = false;
    if (this.#isReading) return;
    this.#isReading = true;
    const core = this.#core;
    const read = core.read(this.#reader, this.#received);
    const id = hiddenNumber(read, core.promiseIdSymbol) ?? NaN;
    this.#wasQuiet = id === ((this.#readId + 1) & ID_MASK);
    this.#readId = id;
    read.then(this.#onRead);
  }

  readonly #onRead = (): void => {
    this.#isReading = false;
    this.#afterPass();
  };

  /**
   * Whether the runtime may have work that its epoll set does not show. An operation
   * signals its completion only after the event loop has polled it once.
   */
  get hasWork(): boolean {
    const core = this.#core;
    return !this.#wasQuiet || core.hasPromise((this.#readId + 1) & ID_MASK) ||
      core.hasTickScheduled() || core.getActiveImmediateCount() !== 0;
  }

  runMicrotasks(): void {
    this.#core.runMicrotasks();
  }

  /** Ends a slice, and calls back when the runtime has polled its sockets and timers. */
  pass(callback: () => void): void {
    this.#afterPass = callback;
    if (this.#calls.send(this.#writer, BYTE, 0, 1) !== 1) {
      throw new Error("the reactor's connection to itself has failed");
    }
  }
}
