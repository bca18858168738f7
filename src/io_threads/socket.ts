/** A client's socket, in the thread that has it. */

import type { Stream } from "../base/interfaces.ts";
import { ReadBuffer } from "../base/read_buffer.ts";
import { CLOSED, DATA, ENDED, ROOM, type Side } from "./memory.ts";
import { Pieces } from "./pieces.ts";

/** The thread, as its sockets need it. */
export interface SocketHost {
  readonly side: Side;
  /**
   * Passes on a record. `bytes` may be used again, unless it returns false: then
   * they wait for room in the ring, and `done` is called when they are in it.
   */
  add(
    kind: number,
    connection: number,
    bytes: Uint8Array,
    count: number,
    done?: () => void,
  ): boolean;
  /** The server knows that a connection has ended, and so does its socket. */
  forget(connection: number): void;
}

/** A client that does not read has so long for what it was sent before its end. */
const CLOSING_MS = 5000;
const NOTHING = new Uint8Array(0);

export class Socket {
  readonly #thread: SocketHost;
  readonly #stream: Stream;
  readonly #connection: number;
  readonly #buffer = new ReadBuffer();
  /** Bytes passed on, modulo 2³². */
  #passed = 0;
  /** A read is under way, or there has been the last one. */
  #isReading = false;
  #readBytes = 0;
  #hasFailed = false;
  readonly #output = new Pieces();
  #isWriting = false;
  #isClosing = false;
  #patience: ReturnType<typeof setTimeout> | undefined = undefined;
  #hasEnded = false;

  constructor(thread: SocketHost, stream: Stream, connection: number) {
    this.#thread = thread;
    this.#stream = stream;
    this.#connection = connection;
    this.readOn();
  }

  // --------------------------------------------------------------- reading

  readonly readOn = (): void => {
    if (this.#isReading || this.#hasFailed || this.#isClosing) return;
    const { outgoing } = this.#thread.side;
    if (outgoing.mustWait(this.#connection, this.#passed)) return;
    this.#isReading = true;
    this.#stream.read(this.#buffer.bytes).then(this.#onRead, this.#fail);
  };

  readonly #onRead = (count: number): void => {
    if (count === 0) return this.#tell(ENDED);
    if (this.#isClosing) return;
    this.#passed = (this.#passed + count) | 0;
    this.#readBytes = count;
    const { bytes } = this.#buffer;
    if (this.#thread.add(DATA, this.#connection, bytes, count, this.#goOn)) {
      this.#goOn();
    }
  };

  readonly #goOn = (): void => {
    this.#isReading = false;
    this.#buffer.fit(this.#readBytes, 0);
    this.readOn();
  };

  readonly #fail = (): void => {
    if (!this.#hasFailed) this.#tell(CLOSED);
    this.#hasFailed = true;
  };

  /** Once the server has closed it, its number may be another connection's. */
  #tell(kind: number): void {
    if (!this.#isClosing) this.#thread.add(kind, this.#connection, NOTHING, 0);
  }

  // --------------------------------------------------------------- writing

  /** Takes a copy of bytes to be written; true if `write` is to be called. */
  add(source: Uint8Array, start: number, count: number): boolean {
    if (this.#hasFailed) return false;
    const isFirst = this.#output.isEmpty && !this.#isWriting;
    this.#output.add(source, start, count);
    return isFirst;
  }

  write(): void {
    this.#isWriting = true;
    this.#send(this.#output.take());
  }

  #send(bytes: Uint8Array): void {
    this.#stream.write(bytes).then((count) => {
      if (this.#hasEnded) return;
      const { incoming } = this.#thread.side;
      if (incoming.take(this.#connection, count)) this.#tell(ROOM);
      if (count < bytes.length) return this.#send(bytes.subarray(count));
      this.#output.release();
      this.#isWriting = false;
      if (!this.#output.isEmpty) this.write();
      else if (this.#isClosing) this.#end();
    }, () => {
      this.#fail();
      if (this.#isClosing) this.#end();
    });
  }

  /** The server has closed it: what was written goes out before. */
  close(): void {
    this.#isClosing = true;
    const isSent = !this.#isWriting && this.#output.isEmpty;
    if (isSent || this.#hasFailed) this.#end();
    else this.#patience = setTimeout(() => this.#end(), CLOSING_MS);
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    clearTimeout(this.#patience);
    this.#stream.close();
    this.#thread.forget(this.#connection);
  }
}
