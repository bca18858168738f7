/**
 * The reactor: one loop that waits for all plain connections of a thread, and reads and
 * writes them through libc (docs/internals/decisions/0071-a-reactor.md).
 *
 * A _round_ is one wait and the events that it reports. A _slice_ is the rounds between
 * two passes of the runtime's event loop. An idle reactor sleeps in that loop, and a
 * wait on a background thread wakes it.
 *
 * @module
 */

import { setImmediate } from "node:timers";
import type { Stream } from "../../../base/interfaces.ts";
import { READ_BYTES_MAX } from "../../../base/limits.ts";
import { type LoopCore, loopCore } from "../_runtime_core.ts";
import { EPOLLIN, EVENTS_MAX, type SocketCalls } from "../_socket_calls.ts";
import { Descriptors } from "./descriptors.ts";
import { RuntimeLoop } from "./runtime_loop.ts";
import { ReactorStream, type StreamHost } from "./stream.ts";
import { Outgoing } from "./outgoing.ts";

/** The length of a slice, and of a wait in it: timers are late by about this much. */
const SLICE_MS = 1;
/** Its length while clients alone keep the thread busy: timers then wait as they do. */
const SATURATED_SLICE_MS = 4;
/**
 * Staying awake costs a slice per millisecond, and pays only while events are frequent.
 * A leaky bucket decides: each round with events adds this much time to it.
 */
const EVENT_CREDIT_MS = 2;
/** The reactor sleeps while the bucket holds less, as after a few heartbeats or pings. */
const BURST_MS = 16;
/** The reactor stays awake for at most so long after the last event. */
const LINGER_MS = 8;
/** A background wait cannot be cancelled, so it is renewed after this time. */
const SLEEP_MS = 1000;

/** See the top of the file. */
export class Reactor implements StreamHost {
  readonly calls: SocketCalls;
  readonly set: number;
  readonly input: Uint8Array = new Uint8Array(READ_BYTES_MAX);
  readonly outgoing: Outgoing = new Outgoing(() => {
    if (!this.#isInSlice) queueMicrotask(this.outgoing.finish);
  });
  readonly #runtime: RuntimeLoop;
  readonly #descriptors: Descriptors;
  /** Ends the waits of a slice. A short timeout would reprogram the hardware for each. */
  readonly #timer: number;
  #isTimerSet = false;
  /** By descriptor. */
  readonly #streams: (ReactorStream | undefined)[] = [];
  /** By event of this round, whether it is a link's. A stream may become one between the passes. */
  readonly #isLinkEvent = new Uint8Array(EVENTS_MAX);
  /** Callbacks of `afterWaitingEvents`. */
  #yielded: (() => void)[] = [];
  /** Those that have waited for a pass of the runtime's loop, and need one more round. */
  #passed: (() => void)[] = [];
  /** A slice is running, or will be. */
  #isAwake = false;
  #isInSlice = false;
  #sliceMs = SLICE_MS;
  #isWaitingInBackground = false;
  #isWatchingRuntime = false;
  /** Whether the last round found events of the runtime's. */
  #isRuntimeReady = false;
  /** Until when more events are expected. The bucket is empty `BURST_MS` later. */
  #lingerUntilMs = -Infinity;

  /** Undefined if the runtime or the system does not allow a reactor. */
  static async open(calls: SocketCalls): Promise<Reactor | undefined> {
    if (loopCore === undefined) return undefined;
    const runtime = await RuntimeLoop.open(loopCore, calls);
    const set = runtime === undefined ? -1 : calls.createSet();
    const timer = set < 0 ? -1 : calls.createTimer();
    if (timer < 0 || !calls.watch(set, timer, 0, EPOLLIN)) return undefined;
    return new Reactor(loopCore, calls, runtime!, set, timer);
  }

  private constructor(
    core: LoopCore,
    calls: SocketCalls,
    runtime: RuntimeLoop,
    set: number,
    timer: number,
  ) {
    this.calls = calls;
    this.set = set;
    this.#timer = timer;
    this.#runtime = runtime;
    this.#descriptors = new Descriptors(
      core,
      calls,
      runtime.set,
      this.#streams,
    );
    this.#sleep();
  }

  /** Takes over a connection that has not been used; undefined if it cannot. */
  adopt(conn: Deno.Conn, unixPath: string): Stream | undefined {
    const socket = this.#descriptors.take(conn);
    if (socket === undefined) return undefined;
    const streams = this.#streams;
    while (streams.length < socket) streams.push(undefined);
    return streams[socket] = new ReactorStream(conn, unixPath, this, socket);
  }

  forget(descriptor: number): void {
    this.#streams[descriptor] = undefined;
    this.#descriptors.noteFreed(descriptor);
    // The runtime frees its record of a socket only if it finds the socket in its set.
    this.calls.restore(this.#runtime.set, descriptor);
  }

  /** Calls back after the reactor's and the runtime's waiting events have had their turn. */
  readonly afterWaitingEvents = (callback: () => void): void => {
    this.#yielded.push(callback);
    this.#wake();
  };

  #wake(): void {
    if (this.#isAwake) return;
    this.#isAwake = true;
    this.#schedule();
  }

  /** Microtasks can be run only from outside a microtask. */
  readonly #schedule = (): void => void setImmediate(this.#slice);

  readonly #slice = (): void => {
    const runtime = this.#runtime;
    runtime.beginSlice();
    this.#isInSlice = true;
    let nowMs = performance.now();
    const beginMs = nowMs;
    this.#sliceMs = SATURATED_SLICE_MS;
    let mustReturn = runtime.hasWork;
    do {
      const yields = this.#yielded.length;
      const isDue = yields !== 0 || this.#passed.length !== 0;
      const mayWait = !mustReturn && !isDue && nowMs < this.#lingerUntilMs;
      const startMs = nowMs;
      const hadEvents = this.#round(mayWait);
      if (isDue) this.#resume(this.#yielded.splice(0, yields));
      nowMs = performance.now();
      if (hadEvents) this.#noteEvents(nowMs, nowMs - startMs);
      mustReturn = this.#isRuntimeReady || runtime.hasWork;
    } while (
      !mustReturn && nowMs < beginMs + this.#sliceMs && this.#isBusy(nowMs)
    );
    this.#isInSlice = false;
    if (this.#isTimerSet) this.calls.setTimer(this.#timer, 0);
    this.#isTimerSet = false;
    if (!this.#isBusy(nowMs)) return this.#sleep();
    this.#passed = this.#passed.concat(this.#yielded.splice(0));
    this.#watchRuntime(true);
    runtime.pass(this.#schedule);
  };

  /** Runs the callbacks that waited for this round, unless the runtime's events come first. */
  #resume(yielded: (() => void)[]): void {
    const passed = this.#passed;
    const mustPass = this.#isRuntimeReady || !this.#isWatchingRuntime;
    this.#passed = mustPass ? yielded : [];
    for (const callback of passed) callback();
    if (!mustPass) { for (const callback of yielded) callback(); }
    this.#settle();
  }

  #isBusy(nowMs: number): boolean {
    return nowMs < this.#lingerUntilMs || this.#yielded.length !== 0 ||
      this.#passed.length !== 0;
  }

  #noteEvents(nowMs: number, roundMs: number): void {
    const fromMs = Math.max(this.#lingerUntilMs, nowMs - BURST_MS);
    // Without that, rounds that are long because of the load would empty the bucket.
    const creditMs = EVENT_CREDIT_MS + Math.max(0, roundMs - SLICE_MS);
    this.#lingerUntilMs = Math.min(fromMs + creditMs, nowMs + LINGER_MS);
  }

  /** Waits once and handles the events; true if a stream had any. */
  #round(mayWait: boolean): boolean {
    const { calls, set } = this;
    let count = mayWait && this.#isTimerSet ? 0 : calls.wait(set, 0);
    if (count === 0) this.#sliceMs = SLICE_MS;
    if (count === 0 && mayWait) {
      if (!this.#isTimerSet) calls.setTimer(this.#timer, SLICE_MS);
      this.#isTimerSet = true;
      count = calls.wait(set, SLEEP_MS);
    }
    this.#isRuntimeReady = false;
    // A client is answered in the light of what other servers have sent before.
    const hadLinks = this.#dispatch(count, true);
    if (hadLinks) this.#sliceMs = SLICE_MS;
    return this.#dispatch(count, false) || hadLinks;
  }

  /** Handles the events of links, or of the other streams; true if there were any. */
  #dispatch(count: number, ofLinks: boolean): boolean {
    const { calls } = this;
    let hadEvents = false;
    for (let i = 0; i < count; i++) {
      const descriptor = calls.descriptorAt(i);
      if (descriptor === this.#runtime.set) this.#isRuntimeReady = true;
      // An earlier stream of this round may have closed it.
      const stream = this.#streams[descriptor];
      if (ofLinks) this.#isLinkEvent[i] = stream?.isLink ? 1 : 0;
      if (!stream || (this.#isLinkEvent[i] === 1) !== ofLinks) continue;
      hadEvents = true;
      stream.onEvents(calls.eventsAt(i));
    }
    if (hadEvents) this.#settle();
    return hadEvents;
  }

  /** Runs everything that callbacks have left to be done at once. */
  #settle(): void {
    this.#runtime.runMicrotasks();
    while (!this.outgoing.isEmpty) {
      this.outgoing.finish();
      this.#runtime.runMicrotasks();
    }
  }

  /** The runtime's set is in the reactor's, except during a background wait. */
  #watchRuntime(isOn: boolean): void {
    if (isOn === this.#isWatchingRuntime) return;
    const [from, to] = isOn ? [0, EPOLLIN] : [EPOLLIN, 0];
    if (!this.calls.watch(this.set, this.#runtime.set, from, to)) {
      throw new Error("the reactor cannot watch the runtime's event loop");
    }
    this.#isWatchingRuntime = isOn;
  }

  #sleep(): void {
    this.#isAwake = false;
    this.#watchRuntime(false);
    if (this.#isWaitingInBackground) return;
    this.#isWaitingInBackground = true;
    this.calls.waitInBackground(this.set, SLEEP_MS).then(() => {
      this.#isWaitingInBackground = false;
      this.#wake();
    });
  }
}
