/**
 * A connection that the reactor reads and writes.
 *
 * Events are edge-triggered, so that sockets are reported in the order in which their
 * bytes arrived. A read that may have left something behind asks for a new event.
 */

import type { ByteReader, Stream } from "../../../base/interfaces.ts";
import { READ_BYTES_MAX } from "../../../base/limits.ts";
import { nextDescriptor } from "../../_address.ts";
import type { EndNames } from "../_conn_stream.ts";
import {
  EPOLL_ENDED,
  EPOLLET,
  EPOLLIN,
  EPOLLOUT,
  EPOLLRDHUP,
  type SocketCalls,
} from "../_socket_calls.ts";
import type { Done, Outgoing, Sender } from "./outgoing.ts";

/** The reactor, as its streams need it. */
export interface StreamHost {
  readonly calls: SocketCalls;
  /** The epoll set of all streams. */
  readonly set: number;
  readonly outgoing: Outgoing;
  /** Closes a stream's socket, through the runtime if that has made the connection. */
  release(socket: number, conn: Deno.Conn | undefined): void;
}

/** A pending `read`. */
interface Read {
  readonly bytes: Uint8Array;
  readonly resolve: Done;
  readonly reject: (error: Error) => void;
}

/** The result of a `write` that has to wait is at most so many bytes. */
const WAITING_WRITE_BYTES = READ_BYTES_MAX;
/** The peer's end is watched too: behind its last bytes, it causes no event of its own. */
const READABLE = EPOLLIN | EPOLLRDHUP;

const NO_BYTES = new Uint8Array();

/** A socket that the reactor reads and writes through libc. At most one read and one write are pending. */
export class ReactorStream implements Stream, Sender {
  readonly descriptor: number = nextDescriptor();
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix: boolean;
  readonly isLoopback: boolean;
  /** Whether it is read through promises, as the links between servers are. */
  isLink = false;
  readonly #host: StreamHost;
  readonly #calls: SocketCalls;
  readonly #socket: number;
  readonly #conn: Deno.Conn | undefined;
  /** The events that the set reports. `EPOLLIN` stays until it is reported in vain. */
  #watched = 0;
  /** The last read filled its buffer, so the socket may hold bytes that cause no event. */
  #mayHaveMore = false;
  #reader: ByteReader | undefined = undefined;
  #read: Read | undefined = undefined;
  /** The arguments of a `send` that has not been tried; there is none without `#onSent`. */
  #source: Uint8Array = NO_BYTES;
  #sourceStart = 0;
  #sourceCount = 0;
  #onSent: Done | undefined = undefined;
  /** The last `send` has left bytes behind. */
  #wasSendCut = false;
  /** Callers that wait for room in the socket. */
  #writers: (() => void)[] | undefined = undefined;
  /** The kernel has reported an error or a hang-up: a call that fails does so for good. */
  #hasEnded = false;
  /** The peer has sent its last byte, so no read has to wait. */
  #isPeerDone = false;
  /** That byte has been received, on a socket that closes at once. */
  #isDrained = false;
  #isClosed = false;

  constructor(
    host: StreamHost,
    socket: number,
    names: EndNames,
    conn?: Deno.Conn,
  ) {
    this.remoteAddress = names.remoteAddress;
    this.localAddress = names.localAddress;
    this.isUnix = names.isUnix;
    this.isLoopback = names.isLoopback;
    this.#conn = conn;
    this.#host = host;
    this.#calls = host.calls;
    this.#socket = socket;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Handles the events of one wait. Returns true if they were bytes that the reader took quietly. */
  onEvents(events: number, isAlone: boolean): boolean | void {
    if (events !== EPOLLIN) {
      if ((events & EPOLL_ENDED) !== 0) this.#hasEnded = true;
      if ((events & EPOLLRDHUP) !== 0) this.#isPeerDone = true;
      this.#watch(this.#watched & ~EPOLLOUT);
      this.#wakeWriters();
      if (events === EPOLLOUT || this.#isClosed) return;
    }
    const reader = this.#reader;
    if (reader === undefined) return this.#finishRead();
    const input = reader.target?.() ?? this.#calls.input;
    const count = this.#calls.receive(this.#socket, input);
    if (count < 0 && !this.#hasEnded) return;
    this.#mayHaveMore = count === input.length;
    this.#isDrained = count === 0 && this.#conn === undefined;
    this.#reader = undefined;
    const isQuiet = reader.take(input, 0, count < 0 ? 0 : count, isAlone);
    return isQuiet === true && events === EPOLLIN;
  }

  #watch(events: number): void {
    if (events !== this.#watched) this.#arm(events);
  }

  /** Waits for bytes, including those that have been reported and not read. */
  #watchInput(): void {
    const events = this.#watched | READABLE;
    const isReported = this.#mayHaveMore || this.#isPeerDone || this.#hasEnded;
    this.#mayHaveMore = false;
    if (isReported || events !== this.#watched) this.#arm(events);
  }

  #arm(events: number): void {
    const from = this.#watched;
    const to = events === 0 ? 0 : events | EPOLLET;
    this.#watched = events;
    if (this.#calls.watch(this.#host.set, this.#socket, from, to)) return;
    // The kernel has no memory for it, or `fs.epoll.max_user_watches` is reached.
    this.#watched = from;
    this.close();
  }

  // --------------------------------------------------------------- reading

  receive(reader: ByteReader): void {
    if (this.#isClosed) return this.#tellEnd(reader);
    this.#reader = reader;
    this.#watchInput();
  }

  #tellEnd(reader: ByteReader): void {
    this.#host.outgoing.later(() => reader.take(this.#calls.input, 0, 0), 0);
  }

  read(bytes: Uint8Array): Promise<number> {
    if (this.#isClosed) return Promise.reject(this.#failure());
    if (bytes.length === 0) return Promise.resolve(0);
    this.isLink = true;
    return new Promise((resolve, reject) => {
      this.#read = { bytes, resolve, reject };
      this.#watchInput();
      if (this.#isPeerDone) this.#finishRead();
    });
  }

  #finishRead(): void {
    const read = this.#read;
    if (read === undefined) return this.#watch(this.#watched & EPOLLOUT);
    const count = this.#calls.receive(this.#socket, read.bytes);
    if (count < 0 && !this.#hasEnded) return;
    this.#mayHaveMore = count === read.bytes.length;
    this.#read = undefined;
    if (count < 0) read.reject(this.#failure());
    else read.resolve(count);
  }

  #failure(): Error {
    return this.#isClosed
      ? new Deno.errors.BadResource("The connection is closed")
      : new Deno.errors.ConnectionReset("Connection reset by peer");
  }

  // --------------------------------------------------------------- writing

  send(source: Uint8Array, start: number, count: number, done: Done): void {
    this.#source = source;
    this.#sourceStart = start;
    this.#sourceCount = count;
    this.#onSent = done;
    this.#host.outgoing.add(this);
  }

  sendNow(): void {
    const done = this.#onSent;
    if (done === undefined) return;
    const source = this.#source;
    const count = this.#sourceCount;
    this.#onSent = undefined;
    this.#source = NO_BYTES;
    // A view of WASM memory is detached if that has grown meanwhile, and the caller sends again.
    const sent = source.length === 0
      ? 0
      : this.#trySend(source, this.#sourceStart, count);
    this.#wasSendCut = sent !== count;
    if (sent >= 0) this.#host.outgoing.later(done, sent);
    else if (this.#hasEnded) {
      // The reader learns of the failure, as the end of the stream.
      this.close();
      this.#host.outgoing.later(done, count);
    } else this.#whenWritable(() => this.#host.outgoing.later(done, 0));
  }

  tryWrite(bytes: Uint8Array, count: number): number {
    this.sendNow();
    return Math.max(0, this.#trySend(bytes, 0, count));
  }

  async write(bytes: Uint8Array): Promise<number> {
    this.sendNow();
    for (let rest = bytes;;) {
      const sent = this.#trySend(rest, 0, rest.length);
      if (sent >= 0) return sent;
      if (this.#hasEnded) throw this.#failure();
      // A view of WASM memory is detached if that grows meanwhile.
      if (rest === bytes) rest = bytes.slice(0, WAITING_WRITE_BYTES);
      await new Promise<void>((resolve) => this.#whenWritable(resolve));
    }
  }

  #trySend(source: Uint8Array, start: number, count: number): number {
    // The descriptor of a closed stream may belong to another.
    if (this.#isClosed) return -1;
    const sent = this.#calls.send(this.#socket, source, start, count);
    // A Unix socket whose peer has stopped reading stays writable.
    if (sent < 0 && this.#calls.isPipeBroken) this.#hasEnded = true;
    return sent;
  }

  #whenWritable(callback: () => void): void {
    (this.#writers ??= []).push(callback);
    this.#watch(this.#watched | EPOLLOUT);
  }

  #wakeWriters(): void {
    const writers = this.#writers;
    this.#writers = undefined;
    if (writers !== undefined) { for (const wake of writers) wake(); }
  }

  /** Closes, having sent behind the last `send` as much as the socket takes at once. */
  closeAfter(pieces: Iterable<Uint8Array>): void {
    this.sendNow();
    for (const piece of this.#wasSendCut ? [] : pieces) {
      if (this.#trySend(piece, 0, piece.length) !== piece.length) break;
    }
    this.close();
  }

  close(): void {
    this.sendNow();
    if (this.#isClosed) return;
    this.#isClosed = this.#hasEnded = true;
    // Closing the descriptor removes it from the set, but the runtime closes its own later.
    if (this.#conn === undefined) this.#watched = 0;
    else this.#watch(0);
    // The peer sees an end instead of a reset, even if it has sent unread bytes.
    if (!this.#isDrained) this.#calls.endOutput(this.#socket);
    this.#host.release(this.#socket, this.#conn);
    this.#wakeWriters();
    this.#read?.reject(this.#failure());
    if (this.#reader !== undefined) this.#tellEnd(this.#reader);
    this.#read = this.#reader = undefined;
  }
}
