/**
 * The runtime's event loop, as the reactor sees it. The reactor may keep the thread only
 * while that loop has nothing to do. Its sockets and other threads show in its epoll set,
 * and its timers and operations are tracked here.
 */

import { hiddenNumber, type LoopCore } from "../_runtime_core.ts";
import type { SocketCalls } from "../_socket_calls.ts";
import { connectToSelf } from "../schedule.ts";

const BYTE = new Uint8Array(1);
/** The search for the runtime's epoll set ends so far above a new descriptor. */
const DESCRIPTORS_ABOVE = 4096;
const ID_MASK = 0x7fffffff;
/** Each pass is an operation too, so one is young for about as many passes. */
const YOUNG_OPERATIONS = 8;

/** What to add to a time of the runtime's timers to get one of `monotonicMs`. */
function timerOriginMs(core: LoopCore, calls: SocketCalls): number {
  const timer = core.createTimer(() => {}, 1);
  const originMs = calls.monotonicMs() - timer._idleStart;
  core.cancelTimer(timer);
  return originMs;
}

/** Tells whether the runtime's event loop has work, and lets it run one pass. */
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
  readonly #timerOriginMs: number;
  /** Sets `#nextId`. An operation that ends at once uses up no number. */
  readonly #peekAtNextId: () => unknown;
  /** The number that the next operation had when the reactor last took or left the thread. */
  #nextId = 0;
  /** Whether an operation was started since the reactor left the thread. */
  #hasNewOperation = false;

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
    // The first call is slow, and so reads the two clocks far apart.
    this.#timerOriginMs = Math.min(
      timerOriginMs(core, calls),
      timerOriginMs(core, calls),
    );
    this.#peekAtNextId = core.setUpAsyncStub(
      "aikv_next_id",
      (id) => this.#nextId = id,
    );
    (this.#pair[1] as Deno.TcpConn).setNoDelay(true);
  }

  /** The reactor takes the thread. */
  beginSlice(): void {
    const id = this.#nextId;
    this.#peekAtNextId();
    this.#hasNewOperation = this.#nextId !== id;
  }

  /**
   * Whether the runtime may have work that its epoll set does not show. The start of an
   * operation queues the task that polls all of them, and none signals its completion
   * until that task has run.
   */
  get hasWork(): boolean {
    const core = this.#core;
    return this.#hasNewOperation || core.hasPromise(this.#nextId) ||
      core.hasTickScheduled() || core.getActiveImmediateCount() !== 0;
  }

  /** Whether one of the latest operations is pending. */
  get hasYoungOperation(): boolean {
    for (let age = 1; age <= YOUNG_OPERATIONS; age++) {
      if (this.#core.hasPromise((this.#nextId - age) & ID_MASK)) return true;
    }
    return false;
  }

  /** When the earliest timer is due. The runtime may round that up, and then needs a second pass. */
  get nextTimerMs(): number {
    // No timer is due at that time, so none runs.
    const dueMs = Math.abs(this.#core.__processTimers(-1));
    return dueMs === 0 ? Infinity : dueMs + this.#timerOriginMs;
  }

  runMicrotasks(): void {
    this.#core.runMicrotasks();
  }

  /** Ends a slice, and calls back when the runtime has polled its sockets and timers. */
  pass(callback: () => void): void {
    this.#core.read(this.#reader, this.#received).then(callback);
    this.#peekAtNextId();
    if (this.#calls.send(this.#writer, BYTE, 0, 1) !== 1) {
      throw new Error("the reactor's connection to itself has failed");
    }
  }
}
