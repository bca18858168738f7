/**
 * A byte stream that can move to another connection without losing or repeating a byte,
 * so that new certificates interrupt nothing that nodes do with each other.
 *
 * The first thing that each side sends on the new connection is the number of bytes that
 * it has sent on earlier ones. The other side reads the old connection up to that count,
 * and then the new one. The acceptor speaks first, so the initiator keeps the old connection
 * if the new one is refused.
 */

import type { ByteReader, Stream } from "../../base/interfaces.ts";
import { READ_BYTES_MAX } from "../../base/limits.ts";
import { writeAll } from "../../base/write_all.ts";

type Done = (count: number) => void;

const COUNT_BYTES = 8;

/** Fills `bytes`, and reads no further. Rejects if the stream ends before. */
export async function readAll(
  stream: Stream,
  bytes: Uint8Array,
): Promise<void> {
  for (let length = 0; length < bytes.length;) {
    const count = await stream.read(bytes.subarray(length));
    if (count === 0) throw new Error("connection closed");
    length += count;
  }
}

/** Passes calls on to the present connection, and counts their bytes. */
export class RenewableStream implements Stream {
  readonly descriptor: number;
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix = false;
  readonly isLoopback: boolean;
  readonly isTls = true;
  readonly receive?: NonNullable<Stream["receive"]>;
  readonly send?: NonNullable<Stream["send"]>;
  readonly #onClose: () => void;
  #input: Stream;
  #output: Stream;
  /** The new connection, during a renewal. */
  #next: Stream | undefined = undefined;
  #receivedBytes = 0;
  #sentBytes = 0;
  /** The count at which `#input` is exhausted. */
  #inputEnd = Infinity;
  /** The peer may have left `#input`, and has not said yet at which count. */
  #isEndUnknown = false;
  /** The pending read has met the end of `#input` during that time. */
  #isReadHeld = false;
  /** Makes the pending read again. */
  #retry: (() => void) | undefined = undefined;
  #reader: ByteReader | undefined = undefined;
  #counter: ByteReader;
  #onSent: Done | undefined = undefined;
  #writeCount = 0;
  /** Writes wait for this while the output moves. */
  #pause: Promise<void> | undefined = undefined;
  /** Wake a renewal when no write is pending, and when the input has moved. */
  #onIdle: (() => void) | undefined = undefined;
  #onInputMoved: (() => void) | undefined = undefined;
  #isClosed = false;

  constructor(stream: Stream, onClose: () => void) {
    this.descriptor = stream.descriptor;
    this.remoteAddress = stream.remoteAddress;
    this.localAddress = stream.localAddress;
    this.isLoopback = stream.isLoopback;
    this.#input = this.#output = stream;
    this.#counter = this.#counterOf(stream);
    this.#onClose = onClose;
    if (stream.receive === undefined) return;
    this.receive = this.#receive;
    this.send = this.#send;
  }

  // --------------------------------------------------------------- reading

  read(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#retry = () => {
        const input = this.#input;
        input.read(bytes).then(
          (count) => this.#noteRead(input, count) && resolve(count),
          (error) => this.#noteRead(input, 0) && reject(error),
        );
      };
      this.#retry();
    });
  }

  #receive(reader: ByteReader): void {
    this.#reader = reader;
    this.#retry = this.#receiveAgain;
    this.#input.receive!(this.#counter);
  }

  readonly #receiveAgain = (): void => this.#input.receive!(this.#counter);

  #counterOf(input: Stream): ByteReader {
    return {
      target: () => this.#reader?.target?.(),
      take: (source, start, count, isAlone) =>
        this.#noteRead(input, count) &&
        this.#reader!.take(source, start, count, isAlone),
    };
  }

  /** False if the result is not for the caller, whose read is made again. */
  #noteRead(input: Stream, count: number): boolean {
    if (input !== this.#input) return false;
    this.#isReadHeld = count === 0 && this.#isEndUnknown;
    if (this.#isReadHeld) return false;
    this.#retry = undefined;
    this.#receivedBytes += count;
    if (this.#receivedBytes === this.#inputEnd) this.#moveInput();
    return true;
  }

  // --------------------------------------------------------------- writing

  async write(bytes: Uint8Array): Promise<number> {
    // A view of WASM memory is detached if that grows meanwhile.
    const piece = this.#pause ? bytes.slice(0, READ_BYTES_MAX) : bytes;
    while (this.#pause !== undefined) await this.#pause;
    this.#writeCount++;
    let count = 0;
    try {
      return count = await this.#output.write(piece);
    } finally {
      this.#noteWritten(count);
    }
  }

  tryWrite(bytes: Uint8Array, count: number): number {
    if (this.#pause !== undefined) return 0;
    const sent = this.#output.tryWrite?.(bytes, count) ?? 0;
    this.#sentBytes += sent;
    return sent;
  }

  #send(source: Uint8Array, start: number, count: number, done: Done): void {
    if (this.#pause !== undefined) return void this.#pause.then(() => done(0));
    this.#writeCount++;
    this.#onSent = done;
    this.#output.send!(source, start, count, this.#finishSend);
  }

  readonly #finishSend = (count: number): void => {
    this.#noteWritten(count);
    this.#onSent!(count);
  };

  #noteWritten(count: number): void {
    this.#sentBytes += count;
    if (--this.#writeCount === 0) this.#onIdle?.();
  }

  // --------------------------------------------------------------- renewal

  /**
   * Moves to another connection with the same peer, and resolves when the old one is closed.
   * `onAccepted` is called as soon as that is certain. Otherwise the new one is closed.
   */
  async renew(
    next: Stream,
    side: "initiator" | "acceptor",
    onAccepted: () => void,
  ): Promise<void> {
    const isAlike = !next.receive === !this.receive;
    if (this.#isClosed || this.#next || !isAlike) return next.close();
    const old = this.#input;
    this.#next = next;
    this.#isEndUnknown = true;
    let isAccepted = side === "acceptor";
    try {
      const inputMoved = this.#readEnd(next);
      if (!isAccepted) await inputMoved.known;
      isAccepted = true;
      onAccepted();
      await Promise.all([
        this.#moveOutput(next),
        inputMoved.known,
        inputMoved.done,
      ]);
    } catch {
      next.close();
      if (isAccepted) this.close();
    }
    if (isAccepted) old.close();
    this.#next = undefined;
  }

  /** Reads the peer's count, and has the input move when it is reached. */
  #readEnd(next: Stream): { known: Promise<void>; done: Promise<void> } {
    const bytes = new Uint8Array(COUNT_BYTES);
    const done = new Promise<void>((resolve) => this.#onInputMoved = resolve);
    const known = readAll(next, bytes).then(() => {
      this.#inputEnd = new DataView(bytes.buffer).getFloat64(0);
      if (this.#inputEnd < this.#receivedBytes) throw new Error("wrong count");
      if (this.#inputEnd === this.#receivedBytes) this.#moveInput();
    }).finally(() => {
      this.#isEndUnknown = false;
      if (this.#isReadHeld) this.#readAgain();
    });
    return { known, done };
  }

  #moveInput(): void {
    this.#input = this.#next!;
    this.#counter = this.#counterOf(this.#input);
    this.#inputEnd = Infinity;
    this.#isEndUnknown = false;
    this.#onInputMoved!();
    this.#readAgain();
  }

  #readAgain(): void {
    this.#isReadHeld = false;
    this.#retry?.();
  }

  async #moveOutput(next: Stream): Promise<void> {
    const pause = Promise.withResolvers<void>();
    this.#pause = pause.promise;
    try {
      if (this.#writeCount > 0) {
        await new Promise<void>((resolve) => this.#onIdle = resolve);
      }
      await new Promise<void>((resolve) => {
        if (!this.#output.mustDrain?.(resolve)) resolve();
      });
      const bytes = new Uint8Array(COUNT_BYTES);
      new DataView(bytes.buffer).setFloat64(0, this.#sentBytes);
      this.#output = next;
      await writeAll(next, bytes);
    } finally {
      this.#pause = this.#onIdle = undefined;
      pause.resolve();
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const stream of new Set([this.#input, this.#output, this.#next])) {
      stream?.close();
    }
    this.#onInputMoved?.();
    this.#onClose();
  }
}
