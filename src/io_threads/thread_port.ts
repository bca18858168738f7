/** One thread for sockets, as the server sees it. */

import { decodeText } from "../base/byte_string.ts";
import type { Stream } from "../base/interfaces.ts";
import {
  CLOSED,
  DATA,
  ENDED,
  OPENED,
  ROOM,
  type SharedMemory,
  type Side,
  sideOfServer,
  TICKET,
} from "./memory.ts";
import { type StreamHost, ThreadStream } from "./thread_stream.ts";

/** The parts that all threads of a server have in common. */
export interface Threads {
  /** See {@linkcode StreamHost.later}. */
  later(callback: (count: number) => void, count: number): void;
  /** Something was written that has to be published, at the end of the batch or soon. */
  noteWritten(): void;
  /** Takes a new connection of a listener. */
  accept(listener: number, stream: Stream): void;
  /** Whether there is time for more after a record of so many bytes. */
  hasTimeAfter(bytes: number): boolean;
}

interface Told {
  readonly kind: number;
  readonly connection: number;
}

export class ThreadPort implements StreamHost {
  /** From 1 on. */
  readonly number: number;
  readonly side: Side;
  /** There is a record to be taken, and the ticket that it came under. */
  hasRecord = false;
  ticket = 0;
  readonly #threads: Threads;
  readonly #streams: (ThreadStream | undefined)[] = [];
  /** Records without bytes that found the ring full, and streams whose bytes did. */
  #untold: Told[] = [];
  #waiting = new Set<ThreadStream>();

  constructor(memory: SharedMemory, threads: Threads) {
    this.number = memory.thread;
    this.side = sideOfServer(memory);
    this.#threads = threads;
  }

  /** Takes note of the records that the thread has published by now. */
  look(): void {
    this.side.reader.look();
    if (!this.hasRecord) this.#advance();
  }

  /** Takes the records of one ticket; false if the time is up, maybe in their midst. */
  take(): boolean {
    const { side: { reader }, ticket } = this;
    do {
      const { connection, kind, length } = reader;
      if (kind === DATA) {
        this.#streams[connection]?.deliver(reader.bytes, reader.start, length);
      } else this.#note(kind, connection);
      this.#advance();
      if (!this.#threads.hasTimeAfter(length)) return false;
    } while (this.hasRecord && this.ticket === ticket);
    return true;
  }

  #advance(): void {
    const { reader } = this.side;
    while ((this.hasRecord = reader.next()) && reader.kind === TICKET) {
      this.ticket = reader.connection;
    }
  }

  /** Lets the thread have the room of the records that have been taken. */
  release(): void {
    const { reader, bell } = this.side;
    if (reader.release()) bell.ring();
  }

  #note(kind: number, connection: number): void {
    if (kind === OPENED) this.#open(connection);
    else if (kind === ENDED) this.#streams[connection]?.end();
    else if (kind === CLOSED) this.#streams[connection]?.fail();
    else if (kind === ROOM) this.#streams[connection]?.writeOn();
  }

  #open(connection: number): void {
    const { bytes, start, length } = this.side.reader;
    // Decoders take no shared memory.
    const text = decodeText(bytes.slice(start, start + length))!;
    const { listener, ...facts } = JSON.parse(text);
    const stream = new ThreadStream(this, connection, facts);
    this.#streams[connection] = stream;
    this.#threads.accept(listener, stream);
  }

  /** Whether there are records to be taken, or there is room for some that wait. */
  get hasNews(): boolean {
    const { reader, writer } = this.side;
    const isWaiting = this.#untold.length > 0 || this.#waiting.size > 0;
    return this.hasRecord || !reader.isEmpty || (isWaiting && !writer.isFull);
  }

  /** Shows the thread what was written for it. */
  publish(): void {
    const { writer, bell } = this.side;
    if (writer.publish()) bell.ring();
  }

  /** Writes what found the ring full. */
  writeWaiting(): void {
    const { writer } = this.side;
    while (this.#untold.length > 0) {
      const { kind, connection } = this.#untold[0];
      if (writer.add(kind, connection, 0) < 0) return;
      this.#untold.shift();
    }
    if (this.#waiting.size === 0) return;
    const streams = this.#waiting;
    this.#waiting = new Set();
    for (const stream of streams) stream.writeOn();
  }

  // ------------------------------------------------------------ StreamHost

  noteWritten(): void {
    this.#threads.noteWritten();
  }

  tell(kind: number, connection: number): void {
    if (
      this.#untold.length > 0 ||
      this.side.writer.add(kind, connection, 0) < 0
    ) this.#untold.push({ kind, connection });
    this.noteWritten();
  }

  later(callback: (count: number) => void, count: number): void {
    this.#threads.later(callback, count);
  }

  awaitRoom(stream: ThreadStream): void {
    this.#waiting.add(stream);
    this.noteWritten();
  }

  forget(stream: ThreadStream): void {
    this.#waiting.delete(stream);
    this.#streams[stream.connection] = undefined;
    this.tell(CLOSED, stream.connection);
  }

  /** The thread has died: all its clients have gone. */
  endAll(): void {
    for (const stream of this.#streams) stream?.fail();
  }
}
