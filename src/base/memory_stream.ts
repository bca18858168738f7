/** A connection of a process with itself. */

import type { Stream } from "./interfaces.ts";

/** Bytes that may wait for the other end to read them. */
const WAITING_BYTES_MAX = 256 * 1024;

interface Pending {
  readonly bytes: Uint8Array;
  readonly resolve: (count: number) => void;
  readonly reject: (error: Error) => void;
}

class MemoryStream implements Stream {
  readonly descriptor = -1;
  readonly remoteAddress = "127.0.0.1:0";
  readonly localAddress = "127.0.0.1:0";
  readonly isUnix = false;
  readonly isLoopback = true;
  other!: MemoryStream;
  #isClosed = false;
  /** Bytes that have come from the other end. */
  #incoming: Uint8Array[] = [];
  #incomingBytes = 0;
  #reading: Pending | undefined = undefined;
  /** A write of the other end that waits for room here. */
  #held: Pending | undefined = undefined;

  read(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#reading = { bytes, resolve, reject };
      this.#deliver();
    });
  }

  write(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) =>
      this.other.#take({ bytes, resolve, reject })
    );
  }

  /** Copies straight into a read that waits. */
  tryWrite(source: Uint8Array, count: number): number {
    const { other } = this;
    const reading = other.#reading;
    if (reading === undefined || count === 0) return 0;
    const part = source.subarray(0, Math.min(count, reading.bytes.length));
    other.#reading = undefined;
    reading.bytes.set(part);
    reading.resolve(part.length);
    return part.length;
  }

  #take(write: Pending): void {
    if (this.#isClosed || this.other.#isClosed) {
      write.reject(new Error("Broken pipe"));
      return;
    }
    if (this.#incomingBytes >= WAITING_BYTES_MAX) {
      this.#held = write;
      return;
    }
    this.#incoming.push(write.bytes.slice());
    this.#incomingBytes += write.bytes.length;
    write.resolve(write.bytes.length);
    this.#deliver();
  }

  #deliver(): void {
    const reading = this.#reading;
    if (reading === undefined) return;
    const [piece] = this.#incoming;
    const isOver = this.#isClosed || this.other.#isClosed;
    if (piece === undefined && !isOver) return;
    this.#reading = undefined;
    if (this.#isClosed) {
      reading.reject(new Error("Bad resource ID"));
      return;
    }
    const part = piece?.subarray(0, reading.bytes.length) ?? NOTHING;
    reading.bytes.set(part);
    if (piece !== undefined) {
      if (part.length === piece.length) this.#incoming.shift();
      else this.#incoming[0] = piece.subarray(part.length);
    }
    this.#incomingBytes -= part.length;
    const held = this.#held;
    this.#held = undefined;
    if (held !== undefined) this.#take(held);
    reading.resolve(part.length);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const end of [this, this.other]) {
      end.#held?.reject(new Error("Broken pipe"));
      end.#held = undefined;
    }
    this.#deliver();
    this.other.#deliver();
  }
}

const NOTHING = new Uint8Array(0);

/** The two ends of a connection. */
export function memoryStreams(): readonly [Stream, Stream] {
  const here = new MemoryStream();
  const there = new MemoryStream();
  here.other = there;
  there.other = here;
  return [here, there];
}
