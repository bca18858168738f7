/** Memory that a thread for sockets shares with the server's. */

import { Bell, BELL_BYTES } from "./bell.ts";
import { ringBytes, RingReader, RingWriter } from "./ring.ts";
import { newSocketCounts } from "./socket_counts.ts";

/** Kinds of records from a thread to the server. */
export const OPENED = 1;
/** The client has sent its last byte, and may still read. */
export const ENDED = 5;
/**
 * The records behind it were read at the same time. In the place of a connection it has
 * a number that all threads draw from one counter: the server takes them in that order.
 */
export const TICKET = 6;
/** Kinds of records in both directions. */
export const DATA = 2;
export const CLOSED = 3;
/** The other side has taken bytes, and there is room for more. */
export const ROOM = 4;

/** Bytes of a connection that one side may have sent before the other has taken them. */
export const WINDOW_BYTES = 128 * 1024;

const RING_CAPACITY = 1024 * 1024;
/** One counter in a cache line of its own. */
const TICKETS_BYTES = 64;
/** Connections of a thread; pages of memory that none of them uses are never touched. */
export const CONNECTIONS_MAX = 1 << 18;

/** Everything is shared by two threads but the {@linkcode CommonMemory}. */
export interface SharedMemory {
  /** Number of the thread for sockets, from 1 on. */
  readonly thread: number;
  readonly toServer: SharedArrayBuffer;
  readonly toThread: SharedArrayBuffer;
  readonly flows: SharedArrayBuffer;
  readonly tickets: SharedArrayBuffer;
  readonly socketCounts: SharedArrayBuffer;
  readonly serverBell: SharedArrayBuffer;
  readonly threadBell: SharedArrayBuffer;
}

/** Memory of all threads. */
export type CommonMemory = Pick<
  SharedMemory,
  "tickets" | "socketCounts" | "serverBell"
>;

export function newCommonMemory(
  threads: number,
  socketsMax: number,
): CommonMemory {
  return {
    tickets: new SharedArrayBuffer(TICKETS_BYTES),
    socketCounts: newSocketCounts(threads, socketsMax),
    serverBell: new SharedArrayBuffer(BELL_BYTES),
  };
}

export function newMemory(common: CommonMemory, thread: number): SharedMemory {
  return {
    ...common,
    thread,
    toServer: new SharedArrayBuffer(ringBytes(RING_CAPACITY)),
    toThread: new SharedArrayBuffer(ringBytes(RING_CAPACITY)),
    flows: new SharedArrayBuffer(CONNECTIONS_MAX * FLOW_WORDS * 4),
    threadBell: new SharedArrayBuffer(BELL_BYTES),
  };
}

/** Words for a connection: in each direction the bytes taken, and whether the other side waits. */
const FLOW_WORDS = 4;
const WAITS = 1;

/** One direction of the flows of all connections of a thread. */
export class Flows {
  readonly #words: Int32Array<SharedArrayBuffer>;
  readonly #first: number;

  constructor(memory: SharedArrayBuffer, direction: "in" | "out") {
    this.#words = new Int32Array(memory);
    this.#first = direction === "in" ? 0 : 2;
  }

  #at(connection: number): number {
    return connection * FLOW_WORDS + this.#first;
  }

  /** A connection begins. */
  reset(connection: number): void {
    const at = this.#at(connection);
    Atomics.store(this.#words, at, 0);
    Atomics.store(this.#words, at + WAITS, 0);
  }

  /** Bytes taken, modulo 2³². */
  taken(connection: number): number {
    return Atomics.load(this.#words, this.#at(connection));
  }

  /** The taking side has taken `count` more; true if the other one is to be told. */
  take(connection: number, count: number): boolean {
    const at = this.#at(connection);
    Atomics.add(this.#words, at, count);
    return Atomics.load(this.#words, at + WAITS) !== 0 &&
      Atomics.exchange(this.#words, at + WAITS, 0) !== 0;
  }

  /**
   * Whether the sending side, which has sent `sent` bytes in all, has to wait until fewer
   * than `limit` are on their way. If so, it is told when the other one has taken more.
   */
  mustWait(connection: number, sent: number, limit = WINDOW_BYTES): boolean {
    if (this.#untaken(connection, sent) < limit) return false;
    const at = this.#at(connection) + WAITS;
    Atomics.store(this.#words, at, 1);
    if (this.#untaken(connection, sent) >= limit) return true;
    // Taken meanwhile. If the other side has seen the flag, it tells in vain.
    Atomics.store(this.#words, at, 0);
    return false;
  }

  #untaken(connection: number, sent: number): number {
    return (sent - this.taken(connection)) >>> 0;
  }
}

/** The ends of one thread's rings that one side has. */
export interface Side {
  readonly reader: RingReader;
  readonly writer: RingWriter;
  /** Bytes that come in and that go out, as the two sides count them. */
  readonly incoming: Flows;
  readonly outgoing: Flows;
  /** Wakes the other side. */
  readonly bell: Bell;
}

/** `in` and `out` are as the thread sees them: from and to clients. */
export function sideOfServer(memory: SharedMemory): Side {
  return {
    reader: new RingReader(memory.toServer),
    writer: new RingWriter(memory.toThread),
    incoming: new Flows(memory.flows, "in"),
    outgoing: new Flows(memory.flows, "out"),
    bell: new Bell(memory.threadBell),
  };
}

export function sideOfThread(memory: SharedMemory): Side {
  return {
    reader: new RingReader(memory.toThread),
    writer: new RingWriter(memory.toServer),
    incoming: new Flows(memory.flows, "out"),
    outgoing: new Flows(memory.flows, "in"),
    bell: new Bell(memory.serverBell),
  };
}
