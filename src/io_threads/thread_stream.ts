/** Sockets that a thread has, as the server's streams. */

import type { CertificateNames } from "../base/certificate_names.ts";
import type { ByteReader, Stream } from "../base/interfaces.ts";
import { DATA, ROOM, type Side, WINDOW_BYTES } from "./memory.ts";
import { Pieces } from "./pieces.ts";

/** Facts of a connection, which its thread tells when it begins. */
export interface Introduction {
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix: boolean;
  readonly isLoopback: boolean;
  readonly isTls: boolean;
  readonly descriptor: number;
  readonly certificate?: CertificateNames;
}

/** The thread that has a stream's socket, as the stream needs it. */
export interface StreamHost {
  readonly number: number;
  readonly side: Side;
  /** Bytes were written, which are to be published soon. */
  noteWritten(): void;
  /** Passes on a record without bytes. */
  tell(kind: number, connection: number): void;
  /** Calls back when the present batch is done, or soon. */
  later(callback: (count: number) => void, count: number): void;
  /** The thread's ring is full: the stream's `writeOn` is called when it has room. */
  awaitRoom(stream: ThreadStream): void;
  forget(stream: ThreadStream): void;
}

const NOTHING = new Uint8Array(0);

/**
 * A stream with fewer bytes on their way counts as drained. So a client that has read
 * the `+OK` of its QUIT is gone for all others, as with one thread.
 */
const DRAINED_BYTES = 1024;

type Done = (count: number) => void;

/** Copying fewer bytes one by one is quicker than making a view of them. */
const LOOP_BYTES_MAX = 96;

function copy(
  from: Uint8Array,
  start: number,
  count: number,
  to: Uint8Array,
  at: number,
): void {
  if (count > LOOP_BYTES_MAX) to.set(from.subarray(start, start + count), at);
  else for (let i = 0; i < count; i++) to[at + i] = from[start + i];
}

export class ThreadStream implements Stream {
  readonly connection: number;
  readonly descriptor: number;
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix: boolean;
  readonly isLoopback: boolean;
  readonly isTls: boolean;
  readonly certificate: CertificateNames | undefined;
  readonly ioThread: number;
  readonly #host: StreamHost;
  /** The one that waits for bytes. */
  #reader: ByteReader | undefined = undefined;
  /** Bytes that came while nobody waited. */
  #unread = new Pieces();
  /** Bytes that the last `read` had no room for. */
  #rest: Uint8Array = NOTHING;
  #isAtEnd = false;
  /** The socket is gone, or its thread. */
  #hasFailed = false;
  /** The one that waits until its bytes can go, and those. */
  #writer: Done | undefined = undefined;
  #from: Uint8Array = NOTHING;
  readonly #unsent = new Pieces();
  /** Bytes written in all, modulo 2³², and those the thread had sent at the last look. */
  #written = 0;
  #sent = 0;
  /** The one that waits until the thread has sent what it has. */
  #onDrained: (() => void) | undefined = undefined;
  #isClosed = false;

  constructor(host: StreamHost, connection: number, facts: Introduction) {
    this.#host = host;
    this.connection = connection;
    this.descriptor = facts.descriptor;
    this.remoteAddress = facts.remoteAddress;
    this.localAddress = facts.localAddress;
    this.isUnix = facts.isUnix;
    this.isLoopback = facts.isLoopback;
    this.isTls = facts.isTls;
    this.certificate = facts.certificate;
    this.ioThread = host.number;
  }

  // --------------------------------------------------------------- reading

  read(bytes: Uint8Array): Promise<number> {
    if (this.#rest.length > 0) {
      return Promise.resolve(
        this.#fill(bytes, this.#rest, 0, this.#rest.length),
      );
    }
    return new Promise((resolve) =>
      this.receive({
        take: (source, start, count) =>
          resolve(this.#fill(bytes, source, start, count)),
      })
    );
  }

  /** Copies what there is room for, and keeps the rest for the next `read`. */
  #fill(
    bytes: Uint8Array,
    source: Uint8Array,
    start: number,
    count: number,
  ): number {
    const given = Math.min(count, bytes.length);
    copy(source, start, given, bytes, 0);
    this.#rest = source.slice(start + given, start + count);
    return given;
  }

  receive(reader: ByteReader): void {
    this.#reader = reader;
    if (!this.#unread.isEmpty || this.#isAtEnd) {
      this.#host.later(this.#deliverUnread, 0);
    }
  }

  readonly #deliverUnread = (): void => {
    const reader = this.#reader;
    if (reader === undefined) return;
    const { isEmpty } = this.#unread;
    if (isEmpty && !this.#isAtEnd) return;
    this.#reader = undefined;
    if (isEmpty) return void reader.take(NOTHING, 0, 0);
    const unread = this.#unread;
    const piece = unread.take();
    this.#consumed(piece.length);
    reader.take(piece, 0, piece.length);
    unread.release();
  };

  /** Takes bytes that have come, `count` from `start` on. */
  deliver(source: Uint8Array, start: number, count: number): void {
    const reader = this.#reader;
    if (reader === undefined || !this.#unread.isEmpty) {
      this.#unread.add(source, start, count);
      return;
    }
    this.#reader = undefined;
    this.#consumed(count);
    reader.take(source, start, count);
  }

  #consumed(count: number): void {
    const { side } = this.#host;
    if (side.incoming.take(this.connection, count)) {
      this.#host.tell(ROOM, this.connection);
    }
  }

  /** Nothing more will come. */
  end(): void {
    this.#isAtEnd = true;
    if (this.#unread.isEmpty) this.#deliverUnread();
  }

  /** Nothing more will come, and nothing arrives any more. */
  fail(): void {
    this.#hasFailed = true;
    this.end();
    this.writeOn();
  }

  // --------------------------------------------------------------- writing

  write(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve) => this.send(bytes, 0, bytes.length, resolve));
  }

  send(source: Uint8Array, start: number, count: number, done: Done): void {
    const passed = this.#pass(source, start, count);
    if (passed > 0) return this.#host.later(done, passed);
    // A copy: the memory that they are in may move while they wait.
    this.#unsent.add(source, start, Math.min(count, WINDOW_BYTES));
    this.#from = this.#unsent.take();
    this.#writer = done;
  }

  /** Gives the thread as many bytes as it takes now; 0 if it tells when it takes more. */
  #pass(source: Uint8Array, from: number, length: number): number {
    // Nobody will miss them: the end of the stream has been told, or will be.
    if (this.#isClosed || this.#hasFailed) return length;
    const { side } = this.#host;
    const { outgoing, writer } = side;
    if (((this.#written - this.#sent) >>> 0) >= WINDOW_BYTES) {
      if (outgoing.mustWait(this.connection, this.#written)) return 0;
      this.#sent = outgoing.taken(this.connection);
    }
    const count = Math.min(length, writer.lengthMax);
    const start = writer.add(DATA, this.connection, count);
    if (start < 0) {
      this.#host.awaitRoom(this);
      return 0;
    }
    copy(source, from, count, writer.bytes, start);
    this.#written = (this.#written + count) | 0;
    this.#host.noteWritten();
    return count;
  }

  /** There may be room for the bytes that wait. */
  writeOn(): void {
    const done = this.#writer;
    if (done === undefined) return this.#drainOn();
    const count = this.#pass(this.#from, 0, this.#from.length);
    if (count === 0) return;
    this.#writer = undefined;
    this.#from = NOTHING;
    this.#unsent.release();
    done(count);
  }

  mustDrain(done: () => void): boolean {
    const { outgoing } = this.#host.side;
    const mustWait = !this.#hasFailed &&
      outgoing.mustWait(this.connection, this.#written, DRAINED_BYTES);
    this.#onDrained = mustWait ? done : undefined;
    return mustWait;
  }

  #drainOn(): void {
    const done = this.#onDrained;
    if (done !== undefined && !this.mustDrain(done)) done();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const reader = this.#reader;
    this.#reader = undefined;
    if (reader !== undefined) {
      this.#host.later(() => reader.take(NOTHING, 0, 0), 0);
    }
    this.#onDrained = undefined;
    this.#unread = new Pieces();
    const writer = this.#writer;
    this.#writer = undefined;
    if (writer !== undefined) this.#host.later(writer, this.#from.length);
    this.#host.forget(this);
  }
}
