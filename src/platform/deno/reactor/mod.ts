/**
 * The reactor: one loop that waits for all sockets of a thread, and accepts, reads
 * and writes through libc (docs/internals/decisions/0012-networking.md).
 *
 * A _round_ is one wait and the events that it reports. A _slice_ is the rounds between
 * two passes of the runtime's event loop, and lasts until that has work or one of its timers
 * is due. The reactor _polls_ that loop while it may have work that no event announces. Only
 * then does an idle reactor sleep in that loop, and a wait on a background thread wakes it.
 *
 * @module
 */

import { defer, deferTo } from "../../../base/defer.ts";
import { setImmediate } from "node:timers";
import type { SetTimer } from "../../../base/platform.ts";
import { type EndNames, namesOf } from "../_conn_stream.ts";
import type { ReadLoop } from "../_direct_reads.ts";
import { runtimeCore } from "../_runtime_core.ts";
import { takeRuntimeIo, watchRuntimeIo } from "../_runtime_io.ts";
import {
  EPOLLET,
  EPOLLIN,
  EVENTS_MAX,
  type SocketCalls,
} from "../_socket_calls.ts";
import { Acceptor, type AcceptorHooks, type AcceptorHost } from "./acceptor.ts";
import { Descriptors } from "./descriptors.ts";
import { RuntimeLoop } from "./runtime_loop.ts";
import { ReactorStream, type StreamHost } from "./stream.ts";
import { Outgoing } from "./outgoing.ts";
import { Timers } from "./timers.ts";
import { Queue } from "../../../base/queue.ts";

/** The length of a slice while the runtime may have tasks that no event announces. */
const POLLING_SLICE_MS = 1;
/** Its length while clients alone keep the thread busy: timers then wait as they do. */
const SATURATED_SLICE_MS = 4;
/** The longest slice, which bounds the delay of V8's own tasks. */
const SLICE_MS_MAX = 750;
/** From this length on, a slice ends with one of the reactor's timers, which saves a wake-up. */
const LONG_SLICE_MS = 500;
/** Rounds of this length make much garbage, so a slice ends after so much of them for V8 to collect it. */
const HEAVY_ROUND_MS = 0.5;
const HEAVY_MS_MAX = 8;
/** How long the reactor polls after a use of the runtime's sockets. */
const POLLING_MS = 100;
/** While it polls, it stays awake for as many slices as cost about one wake-up. */
const LINGER_MS = 3;
/** As with `setTimeout`, so that work in slices leaves the thread to others in between. */
const TIMER_MS_MIN = 1;
/** It polls at first, because loading modules takes many tasks. */
const STARTUP_MS = 1000;
/** A background wait cannot be cancelled, so it is renewed after this time. */
const SLEEP_MS = 1000;
/** Keeps a wait from rounding to 0, which would stop its timer. */
const TIMER_MARGIN_MS = 0.001;
/** A timer that is so much too early is set again, which costs less than its wake-up. */
const STALE_TIMER_MS = 2;
const FOREVER = -1;

/** An epoll loop that serves this thread's sockets and timers, and lends the thread to the runtime when that has work. */
export class Reactor implements StreamHost, AcceptorHost, ReadLoop {
  readonly calls: SocketCalls;
  readonly set: number;
  readonly outgoing: Outgoing = new Outgoing(() => {
    if (!this.#isInSlice) defer(this.outgoing.finish);
  });
  readonly #runtime: RuntimeLoop;
  readonly #descriptors: Descriptors;
  /** Ends the waits of a slice. A short timeout would reprogram the hardware for each. */
  readonly #timer: number;
  /** When it expires, or has expired. */
  #timerMs = -Infinity;
  readonly #timers = new Timers();
  /** The runtime's timer for the first of those, while the reactor sleeps. */
  #alarm: ReturnType<typeof setTimeout> | undefined = undefined;
  /** Callbacks of `defer` during a slice. */
  readonly #deferred = new Queue<() => void>();
  /** By descriptor. */
  readonly #streams: (ReactorStream | undefined)[] = [];
  readonly #acceptors = new Map<number, Acceptor>();
  /** The callbacks of `listen`. */
  readonly #listeners = new Map<number, () => void>();
  /** By event of this round, whether it is a link's. A stream may become one between the passes. */
  readonly #isLinkEvent = new Uint8Array(EVENTS_MAX);
  /** Callbacks of `afterWaitingEvents`. */
  #yielded: (() => void)[] = [];
  /** Those that have waited for a pass of the runtime's loop, and need one more round. */
  #passed: (() => void)[] = [];
  /** A slice is running, or will be. */
  #isAwake = false;
  #isInSlice = false;
  /** Whether every round of this slice has found events of clients, and of no link. */
  #isSaturated = false;
  #isWaitingInBackground = false;
  #isWatchingRuntime = false;
  /** Whether the last round found events of the runtime's. */
  #isRuntimeReady = false;
  /** Whether it found events that are not a stream's. */
  #hasOtherEvents = false;
  #lastEventMs = -Infinity;
  /** When the wait of the last round ended. */
  #wokenMs = -Infinity;
  #pollUntilMs: number;
  /** When a slice last ended because the runtime had work. */
  #runtimeWorkMs = -Infinity;

  /**
   * Undefined if the runtime or the system does not allow a reactor.
   *
   * @param hasBell other threads wake this one through `Atomics.waitAsync`, which no event announces
   */
  static async open(
    calls: SocketCalls,
    hasBell: boolean,
  ): Promise<Reactor | undefined> {
    if (runtimeCore === undefined) return undefined;
    const runtime = await RuntimeLoop.open(runtimeCore, calls);
    const set = runtime === undefined ? -1 : calls.createSet();
    const timer = set < 0 ? -1 : calls.createTimer();
    if (timer < 0 || !calls.watch(set, timer, 0, EPOLLIN | EPOLLET)) {
      return undefined;
    }
    const pollUntilMs = hasBell ? Infinity : calls.monotonicMs() + STARTUP_MS;
    watchRuntimeIo();
    return new Reactor(calls, runtime!, set, timer, pollUntilMs);
  }

  private constructor(
    calls: SocketCalls,
    runtime: RuntimeLoop,
    set: number,
    timer: number,
    pollUntilMs: number,
  ) {
    this.calls = calls;
    this.set = set;
    this.#timer = timer;
    this.#runtime = runtime;
    this.#pollUntilMs = pollUntilMs;
    this.#descriptors = new Descriptors(calls, runtime.set, this.#streams);
    this.#sleep();
  }

  /** Takes over an outgoing TCP connection that has not been used; undefined if it cannot. */
  adopt(conn: Deno.Conn): ReactorStream | undefined {
    const socket = this.#descriptors.take(conn.localAddr, conn.remoteAddr);
    if (socket === undefined) return undefined;
    this.calls.shareLocalPort(socket);
    return this.serve(socket, namesOf(conn, ""), conn);
  }

  /**
   * Accepts the connections of a listener that has not been used. Returns what must be
   * called before the listener is closed, or undefined if the reactor cannot take it.
   */
  acceptFrom(
    listener: Deno.Listener,
    unixPath: string,
    hooks: AcceptorHooks,
  ): (() => void) | undefined {
    const socket = this.#descriptors.take(listener.addr, undefined);
    if (socket === undefined) return undefined;
    const acceptor = new Acceptor(this, socket, unixPath, hooks);
    this.#acceptors.set(socket, acceptor);
    return () => {
      acceptor.close();
      this.#acceptors.delete(socket);
      this.#descriptors.giveBack(socket);
    };
  }

  serve(socket: number, names: EndNames, conn?: Deno.Conn): ReactorStream {
    const streams = this.#streams;
    while (streams.length < socket) streams.push(undefined);
    return streams[socket] = new ReactorStream(this, socket, names, conn);
  }

  release(socket: number, conn: Deno.Conn | undefined): void {
    this.#streams[socket] = undefined;
    this.#descriptors.noteFreed(socket);
    if (conn === undefined) return this.calls.close(socket);
    this.#descriptors.giveBack(socket);
    conn.close();
  }

  defer(callback: () => void): void {
    defer(callback);
  }

  listen(descriptor: number, onSignal: () => void): boolean {
    this.#listeners.set(descriptor, onSignal);
    return this.calls.watch(this.set, descriptor, 0, EPOLLIN | EPOLLET);
  }

  /** Calls back after the reactor's and the runtime's waiting events have had their turn. */
  readonly afterWaitingEvents = (callback: () => void): void => {
    this.#yielded.push(callback);
    this.#wake();
  };

  readonly setTimer: SetTimer = (callback, delayMs) => {
    const dueMs = this.calls.monotonicMs() + Math.max(delayMs, TIMER_MS_MIN);
    const cancel = this.#timers.add(dueMs, callback);
    if (!this.#isAwake) this.#setAlarm();
    return cancel;
  };

  #setAlarm(): void {
    clearTimeout(this.#alarm);
    const { nextMs } = this.#timers;
    if (nextMs === Infinity) return;
    const delayMs = Math.ceil(nextMs - this.calls.monotonicMs());
    this.#alarm = setTimeout(this.#onAlarm, Math.max(0, delayMs));
  }

  readonly #onAlarm = (): void => {
    const nowMs = this.calls.monotonicMs();
    if (this.#timers.nextMs <= nowMs) this.#timers.fire();
    if (!this.#isAwake) this.#setAlarm();
  };

  #wake(): void {
    if (this.#isAwake) return;
    this.#isAwake = true;
    clearTimeout(this.#alarm);
    this.#schedule();
  }

  /** Microtasks can be run only from outside a microtask. */
  readonly #schedule = (): void => void setImmediate(this.#slice);

  readonly #slice = (): void => {
    const runtime = this.#runtime;
    runtime.beginSlice();
    this.#isInSlice = this.#isSaturated = true;
    deferTo(this.#deferred);
    let nowMs = this.calls.monotonicMs();
    const beginMs = nowMs;
    let mustReturn = this.#hasRuntimeWork(nowMs);
    let lengthMs = this.#lengthOfSlice(nowMs);
    let endMs = this.#endOfSlice(beginMs, lengthMs);
    let heavyMs = 0;
    do {
      const yields = this.#yielded.length;
      const isDue = yields !== 0 || this.#passed.length !== 0;
      const mayWait = !mustReturn && !isDue && this.#isBusy(nowMs);
      const untilMs = mayWait ? Math.min(endMs, this.#timers.nextMs) : nowMs;
      const hadEvents = this.#round(nowMs, untilMs);
      if (isDue) this.#resume(this.#yielded.splice(0, yields));
      nowMs = this.calls.monotonicMs();
      if (hadEvents) this.#lastEventMs = nowMs;
      const roundMs = nowMs - this.#wokenMs;
      if (roundMs >= HEAVY_ROUND_MS) heavyMs += roundMs;
      if (heavyMs >= HEAVY_MS_MAX) lengthMs = 0;
      if (!this.#isSaturated && this.#timers.nextMs <= nowMs) {
        nowMs = this.#fire(nowMs);
        if (nowMs - beginMs >= LONG_SLICE_MS) lengthMs = 0;
      }
      mustReturn = this.#hasRuntimeWork(nowMs) || this.#isRuntimeReady;
      endMs = this.#endOfSlice(beginMs, lengthMs);
    } while (!mustReturn && nowMs < endMs && this.#isBusy(nowMs));
    if (mustReturn) this.#runtimeWorkMs = nowMs;
    if (this.#timers.nextMs <= nowMs) this.#fire(nowMs);
    if (!this.#isSettled) this.settle();
    deferTo(undefined);
    this.#isInSlice = false;
    if (!this.#isBusy(nowMs)) return this.#sleep();
    this.#passed = this.#passed.concat(this.#yielded.splice(0));
    this.#watchRuntime(true);
    runtime.pass(this.#schedule);
  };

  /** Runs the timers that are due, and returns the time after them. */
  #fire(nowMs: number): number {
    while (this.#timers.nextMs <= nowMs) {
      this.#timers.fire();
      this.settle();
    }
    return this.calls.monotonicMs();
  }

  #hasRuntimeWork(nowMs: number): boolean {
    if (!takeRuntimeIo()) return this.#runtime.hasWork;
    this.#pollUntilMs = Math.max(this.#pollUntilMs, nowMs + POLLING_MS);
    return true;
  }

  #lengthOfSlice(nowMs: number): number {
    // The runtime's events may have caused further tasks.
    if (this.#isRuntimeReady || nowMs < this.#pollUntilMs) {
      return POLLING_SLICE_MS;
    }
    if (!this.#runtime.hasYoungOperation) return SLICE_MS_MAX;
    // An operation that ends during a pass can hide the end of others (exponential backoff).
    return Math.min(nowMs - this.#runtimeWorkMs, SLICE_MS_MAX);
  }

  #endOfSlice(beginMs: number, lengthMs: number): number {
    if (this.#isSaturated) return beginMs + SATURATED_SLICE_MS;
    const earliestMs = beginMs + POLLING_SLICE_MS;
    if (lengthMs <= POLLING_SLICE_MS) return earliestMs;
    const dueMs = Math.min(this.#runtime.nextTimerMs, beginMs + lengthMs);
    return Math.max(earliestMs, dueMs);
  }

  /** Runs the callbacks that waited for this round, unless the runtime's events come first. */
  #resume(yielded: (() => void)[]): void {
    const passed = this.#passed;
    const mustPass = this.#isRuntimeReady || !this.#isWatchingRuntime;
    this.#passed = mustPass ? yielded : [];
    for (const callback of passed) callback();
    if (!mustPass) { for (const callback of yielded) callback(); }
    this.settle();
  }

  #isBusy(nowMs: number): boolean {
    return nowMs >= this.#pollUntilMs ||
      nowMs < this.#lastEventMs + LINGER_MS ||
      this.#yielded.length !== 0 || this.#passed.length !== 0;
  }

  /** Waits at most until a time, and handles the events; true if a socket had any. */
  #round(nowMs: number, untilMs: number): boolean {
    const isTimed = !this.#isSaturated && untilMs > nowMs;
    let count = this.#wait(nowMs, untilMs);
    this.#isRuntimeReady = this.#hasOtherEvents = false;
    for (; count === 1; count = this.#block()) {
      const lone = this.#streams[this.calls.descriptorAt(0)];
      if (lone === undefined) break;
      if (lone.isLink) this.#isSaturated = false;
      const isQuiet = lone.onEvents(this.calls.eventsAt(0), true);
      // Then the end of the wait still holds, and there is nothing to look for.
      if (isQuiet && isTimed && this.#isIdleUntil(untilMs)) continue;
      this.settle();
      return true;
    }
    // A client is answered in the light of what other servers have sent before.
    const hadLinks = this.#dispatch(count, true);
    if (hadLinks) this.#isSaturated = false;
    const hadEvents = this.#dispatch(count, false) || hadLinks;
    // Last, because a new socket may get the descriptor of one that has events in this round.
    return this.#hasOtherEvents && this.#dispatchOthers(count) || hadEvents;
  }

  /** A saturated slice does not wait: its first round without events ends the saturation. */
  #wait(nowMs: number, untilMs: number): number {
    const { calls, set } = this;
    if (this.#isSaturated || untilMs <= nowMs) {
      const count = calls.wait(set, 0);
      if (count === 0) this.#isSaturated = false;
      this.#wokenMs = nowMs;
      return count;
    }
    const isStale = this.#timerMs <= nowMs ||
      this.#timerMs < untilMs - STALE_TIMER_MS;
    if (untilMs < this.#timerMs || isStale) {
      calls.setTimer(this.#timer, untilMs - nowMs + TIMER_MARGIN_MS);
      this.#timerMs = untilMs;
    }
    return this.#block();
  }

  #block(): number {
    const count = this.calls.wait(this.set, FOREVER);
    this.#wokenMs = this.calls.monotonicMs();
    return count;
  }

  #isIdleUntil(untilMs: number): boolean {
    return this.#isSettled && this.#yielded.length === 0 &&
      this.#timers.nextMs >= untilMs;
  }

  /** Handles the events of acceptors and listeners; true if there were any. */
  #dispatchOthers(count: number): boolean {
    let hadEvents = false;
    for (let i = 0; i < count; i++) {
      const descriptor = this.calls.descriptorAt(i);
      if (this.#streams[descriptor] !== undefined) continue;
      const acceptor = this.#acceptors.get(descriptor);
      acceptor?.onReady(count === 1);
      const onSignal = this.#listeners.get(descriptor);
      if (onSignal !== undefined) {
        onSignal();
        this.settle();
      }
      hadEvents ||= acceptor !== undefined || onSignal !== undefined;
    }
    return hadEvents;
  }

  /** Handles the events of links, or of the other streams; true if there were any. */
  #dispatch(count: number, ofLinks: boolean): boolean {
    const { calls } = this;
    let hadEvents = false;
    for (let i = 0; i < count; i++) {
      const descriptor = calls.descriptorAt(i);
      // An earlier stream of this round may have closed it.
      const stream = this.#streams[descriptor];
      if (stream === undefined) {
        this.#hasOtherEvents = true;
        if (descriptor === this.#runtime.set) this.#isRuntimeReady = true;
      }
      if (ofLinks) this.#isLinkEvent[i] = stream?.isLink ? 1 : 0;
      if (!stream || (this.#isLinkEvent[i] === 1) !== ofLinks) continue;
      hadEvents = true;
      stream.onEvents(calls.eventsAt(i), false);
    }
    if (hadEvents) this.settle();
    return hadEvents;
  }

  settle(): void {
    const { outgoing } = this;
    const deferred = this.#deferred;
    do {
      while (!deferred.isEmpty) deferred.shift()();
      outgoing.finish();
      if (deferred.isEmpty) this.#runMicrotasks();
    } while (!this.#isSettled);
  }

  /** What a microtask defers keeps its place among the microtasks. */
  #runMicrotasks(): void {
    deferTo(undefined);
    this.#runtime.runMicrotasks();
    deferTo(this.#deferred);
  }

  get #isSettled(): boolean {
    return this.#deferred.isEmpty && this.outgoing.isEmpty;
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
    this.calls.setTimer(this.#timer, 0);
    this.#timerMs = -Infinity;
    this.#setAlarm();
    if (this.#isWaitingInBackground) return;
    this.#isWaitingInBackground = true;
    this.calls.waitInBackground(this.set, SLEEP_MS).then(() => {
      this.#isWaitingInBackground = false;
      this.#wake();
    });
  }
}
