/**
 * A load generator that costs less per request than the servers it measures: one thread, one
 * epoll set, prepared requests and no promises. A run blocks the thread. An error reply, a
 * missing key, a lost message or a stalled server fails it.
 */

import { Histogram } from "../src/monitoring/stats/histogram.ts";
import { encodeCommand } from "./_client.ts";
import { type KeyRange, PreparedRequests } from "./_prepared.ts";
import { ReplyCounter } from "./_reply_counter.ts";
import { Schedule } from "./_schedule.ts";
import { nowMs, Sockets, STALL_MS_MAX } from "./_sockets.ts";

/** Requests that an open loop sends before it reads again, when it is behind its schedule. */
const SENDS_IN_A_ROW_MAX = 16;

const input = new Uint8Array(256 * 1024);

/** The connections of a load, and their requests. */
export interface Workload {
  readonly connections: number;
  /** The commands of each write. Writes use the entries in rotation. */
  readonly writes: readonly (readonly (readonly string[])[])[];
  readonly keys: KeyRange;
  /** Whether a null reply is expected. */
  readonly mayMiss?: boolean;
  /** Further connections, each of which must receive one message per write. */
  readonly subscribers?: Subscribers;
}

/** The subscribers of one channel, and the message that is published to them. */
export interface Subscribers {
  readonly count: number;
  readonly channel: string;
  readonly message: string;
}

/** The result of a run. */
export interface LoadResult {
  /** Writes, all of which have been answered. */
  readonly writes: number;
  readonly seconds: number;
  /** The time from each write to its last reply. */
  readonly latencies: Histogram;
  /** The longest of these, which the histogram would cap at a second. */
  readonly maxUs: number;
  /** How long after it was due each request of an open loop was sent. */
  readonly sendDelays?: Histogram;
}

/** Open connections to a server on the loopback interface. `using` closes them. */
export class EpollLoad {
  readonly #sockets: Sockets;
  readonly #workload: Workload;
  readonly #requests: readonly PreparedRequests[];
  readonly #counters: readonly ReplyCounter[];
  /** For each connection of a closed loop, the replies still to come and the time of its write. */
  readonly #awaited: Int32Array;
  readonly #sentMs: Float64Array;
  /** Bytes that all subscribers together receive per write. */
  readonly #fanOutBytes: number = 0;
  #writes = 0;
  // The times of a run are fields, read by small methods, because V8 allocates a fraction that
  // is passed to a call or kept across a loop. A collection here would count as latency.
  #startMs = 0;
  /** When the last reply came. */
  #heardMs = 0;
  #maxUs = 0;

  constructor(port: number, workload: Workload) {
    const { connections, writes, keys, subscribers } = workload;
    this.#sockets = new Sockets(port);
    this.#workload = workload;
    this.#requests = writes.map((write) => new PreparedRequests(write, keys));
    this.#counters = Array.from(
      { length: connections },
      () => new ReplyCounter(),
    );
    this.#awaited = new Int32Array(connections);
    this.#sentMs = new Float64Array(connections);
    for (let i = 0; i < connections; i++) this.#connect("PING");
    if (subscribers === undefined) return;
    const { count, channel, message } = subscribers;
    for (let i = 0; i < count; i++) this.#connect("SUBSCRIBE", channel);
    this.#fanOutBytes = count *
      encodeCommand("message", channel, message).length;
  }

  /** Runs a closed loop: each connection writes again as soon as it has all its replies. */
  runClosed(seconds: number): LoadResult {
    const sockets = this.#sockets;
    const { connections } = this.#workload;
    const latencies = new Histogram();
    const writesBefore = this.#writes;
    this.#begin();
    const endMs = this.#startMs + seconds * 1000;
    let busy = connections;
    let messageBytes = 0;
    for (let index = 0; index < connections; index++) {
      this.#sentMs[index] = nowMs();
      this.#awaited[index] = this.#write(index);
    }
    const owedBytes = () => (this.#writes - writesBefore) * this.#fanOutBytes;
    while (busy > 0 || messageBytes < owedBytes()) {
      const ready = sockets.wait();
      if (ready === 0) this.#checkProgress();
      for (let position = 0; position < ready; position++) {
        const index = sockets.readable(position);
        const length = sockets.receive(index, input);
        if (index >= connections) {
          // Parsing each message would cost more than the server spends on it.
          messageBytes += length;
          continue;
        }
        this.#awaited[index] -= this.#counters[index].count(input, length);
        if (this.#awaited[index] > 0) continue;
        this.#recordClosed(index, latencies);
        if (this.#heardMs < endMs) this.#awaited[index] = this.#write(index);
        else busy--;
      }
    }
    if (messageBytes > owedBytes() || this.#awaited.some((n) => n !== 0)) {
      throw new Error("the server sent more than was asked for");
    }
    return this.#result(latencies);
  }

  /**
   * Runs an open loop of single commands: each is sent when it is due, whether or not earlier
   * ones have been answered. The thread sleeps in between, which leaves its core to the
   * server's other threads.
   */
  runOpen(seconds: number, perSecond: number): LoadResult {
    const sockets = this.#sockets;
    const { connections } = this.#workload;
    const schedule = new Schedule(perSecond, seconds, connections);
    const latencies = new Histogram();
    const sendDelays = new Histogram();
    this.#begin();
    while (!schedule.isComplete) {
      for (let sends = 0; sends < SENDS_IN_A_ROW_MAX; sends++) {
        if (!this.#isDue(schedule, sendDelays)) break;
        this.#write(schedule.take());
      }
      const ready = this.#waitUntilDue(schedule);
      if (ready === 0) this.#checkProgress();
      for (let position = 0; position < ready; position++) {
        const index = sockets.readable(position);
        const length = sockets.receive(index, input);
        for (let n = this.#counters[index].count(input, length); n > 0; n--) {
          this.#recordOpen(index, latencies, schedule);
        }
      }
    }
    return { ...this.#result(latencies), sendDelays };
  }

  [Symbol.dispose](): void {
    this.#sockets[Symbol.dispose]();
  }

  /** Opens a connection and waits for one reply, so that the listen backlog cannot overflow. */
  #connect(...command: string[]): void {
    const index = this.#sockets.connect();
    this.#sockets.send(index, encodeCommand(...command).slice());
    const counter = new ReplyCounter();
    let replies = 0;
    while (replies === 0) {
      replies = counter.count(input, this.#sockets.receive(index, input));
    }
  }

  /** Sends the next write, and returns the number of its commands. */
  #write(index: number): number {
    const requests = this.#requests[this.#writes++ % this.#requests.length];
    this.#sockets.send(index, requests.next());
    return requests.commandCount;
  }

  #begin(): void {
    this.#startMs = this.#heardMs = nowMs();
    this.#maxUs = 0;
  }

  #recordClosed(index: number, latencies: Histogram): void {
    this.#record(this.#sentMs[index], latencies);
    this.#sentMs[index] = this.#heardMs;
  }

  #recordOpen(index: number, latencies: Histogram, schedule: Schedule): void {
    this.#record(this.#startMs + schedule.answer(index), latencies);
  }

  #record(sinceMs: number, latencies: Histogram): void {
    this.#heardMs = nowMs();
    const latencyUs = (this.#heardMs - sinceMs) * 1000;
    latencies.add(latencyUs, 1);
    this.#maxUs = Math.max(this.#maxUs, latencyUs);
  }

  /** Whether the next request is due. If so, its delay is recorded. */
  #isDue(schedule: Schedule, sendDelays: Histogram): boolean {
    const lateMs = nowMs() - this.#startMs - schedule.nextDueMs;
    if (lateMs >= 0) sendDelays.add(lateMs * 1000, 1);
    return lateMs >= 0;
  }

  #waitUntilDue(schedule: Schedule): number {
    return this.#sockets.wait(this.#startMs + schedule.nextDueMs - nowMs());
  }

  #checkProgress(): void {
    if (nowMs() - this.#heardMs > STALL_MS_MAX) {
      throw new Error(
        `replies or messages are missing after ${STALL_MS_MAX} ms`,
      );
    }
  }

  #result(latencies: Histogram): LoadResult {
    const seconds = (nowMs() - this.#startMs) / 1000;
    if (!this.#workload.mayMiss && this.#counters.some((c) => c.nulls > 0)) {
      throw new Error("a key that was loaded is missing");
    }
    return { writes: latencies.total, seconds, latencies, maxUs: this.#maxUs };
  }
}
