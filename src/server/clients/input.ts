/**
 * The reading side of a connection. Bytes arrive in a small buffer of JavaScript's (a
 * pending read must not point into memory that may grow), or are handed over by a
 * stream that has them in memory already. One read is pending at most.
 */

import type { ByteReader, Stream } from "../../base/interfaces.ts";
import { ReadBuffer } from "../../base/read_buffer.ts";

/** The connection, as its input sees it. */
export interface InputTaker {
  /** Whether more is to be read now; if not, it calls `read` when it is. */
  wantsBytes(): boolean;
  /** Takes `count` bytes, at least one, from `start` on. */
  takeBytes(
    source: Uint8Array,
    start: number,
    count: number,
    isAlone: boolean,
  ): void;
  /** Memory in which `takeBytes` would put the next bytes, if reading into it pays. */
  freeSpace(): Uint8Array | undefined;
  /** Bytes that are known to be still to come; negative if the buffer is not to grow. */
  missingBytes(): number;
  /** The peer has sent its last byte. Told again in the place of each further read. */
  takeEnd(): void;
  takeError(): void;
}

/** Reads from a stream for as long as its connection wants more bytes. */
export class Input implements ByteReader {
  /** The peer has sent its last byte, and may still read. */
  isAtEnd = false;
  readonly #stream: Stream;
  readonly #taker: InputTaker;
  readonly #afterWaitingEvents: (callback: () => void) => void;
  /** A stream that hands its bytes over needs none. */
  #buffer: ReadBuffer | undefined = undefined;
  #isReading = false;
  #isFreed = false;

  constructor(
    stream: Stream,
    taker: InputTaker,
    afterWaitingEvents: (callback: () => void) => void,
  ) {
    this.#stream = stream;
    this.#taker = taker;
    this.#afterWaitingEvents = afterWaitingEvents;
  }

  /** Whether a read is pending. */
  get isReading(): boolean {
    return this.#isReading && !this.isAtEnd;
  }

  /** Memory of the buffer. */
  get heldBytes(): number {
    return this.#buffer?.bytes.length ?? 0;
  }

  /** Sees to it that the stream is read, unless nothing is to be read. */
  read(): void {
    if (this.isAtEnd) this.#end();
    else if (!this.#isReading) this.#readOn();
  }

  readonly #readOn = (): void => {
    this.#isReading = this.#taker.wantsBytes();
    if (!this.#isReading) return;
    const stream = this.#stream;
    if (stream.receive !== undefined) return stream.receive(this);
    this.#buffer ??= new ReadBuffer();
    stream.read(this.#buffer.bytes).then(this.#onRead, this.#onError);
  };

  target(): Uint8Array | undefined {
    return this.#taker.freeSpace();
  }

  /** Takes bytes of a stream that hands them over. */
  take(
    source: Uint8Array,
    start: number,
    count: number,
    isAlone = false,
  ): void {
    if (count === 0 || this.#isFreed) return this.#end();
    this.#taker.takeBytes(source, start, count, isAlone);
    this.#readOn();
  }

  readonly #onRead = (count: number): void => {
    if (count === 0 || this.#isFreed) return this.#end();
    const buffer = this.#buffer!;
    const isMoreWaiting = count === buffer.bytes.length;
    this.#taker.takeBytes(buffer.bytes, 0, count, false);
    if (this.#isFreed) return;
    const missing = this.#taker.missingBytes();
    if (missing >= 0) buffer.fit(count, missing);
    // A full buffer means that the next read finds bytes at once: without a
    // look at the other clients, a fast sender would have the server to itself.
    if (isMoreWaiting) this.#afterWaitingEvents(this.#readOn);
    else this.#readOn();
  };

  #end(): void {
    this.isAtEnd = true;
    if (!this.#isFreed) this.#taker.takeEnd();
  }

  readonly #onError = (): void => {
    if (!this.#isFreed) this.#taker.takeError();
  };

  /** The connection is closed: it hears of nothing more. */
  free(): void {
    this.#isFreed = true;
    this.#buffer?.free();
  }
}
