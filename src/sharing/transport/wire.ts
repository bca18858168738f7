/** Values of RESP on a stream. The first from each end has its secret. */

import { concatenated, fromText } from "../../base/byte_string.ts";
import type { Stream } from "../../base/interfaces.ts";
import { Queue } from "../../base/queue.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import { ReplyScanner } from "../../base/resp/replies.ts";
import { utf8At, valueOf } from "../../base/resp/values.ts";
import type { Meter } from "../backlog.ts";
import { freeIfLong, takeJoined } from "../free.ts";

/** The version of the protocol, which an owner publishes with its address. */
export const PROTOCOL = 2;
/** Follows a member's secret. Each version has a word of its own, and owners refuse the others. */
export const GREETING = "member";

/** A stranger can make the other end keep no more. */
export const HELLO_BYTES_MAX = 64 * 1024;

const READ_BYTES = 64 * 1024;

/** The two secrets by which the ends know that both may use the directory. */
export interface Secrets {
  readonly secret: string;
  readonly proof: string;
}

export function wordsIn(message: Uint8Array): string[] {
  return valueOf(message, { text: utf8At, error: utf8At }) as string[];
}

/** Splits a stream into complete values, which stay valid. */
class ValueSplitter {
  /** Bytes of the value that is incomplete. */
  pendingBytes = 0;
  readonly #scanner = new ReplyScanner();
  #pieces: Uint8Array[] = [];

  /** `bytes` must stay as they are. */
  push(bytes: Uint8Array, take: (value: Uint8Array) => void): void {
    for (let start = 0; start < bytes.length;) {
      const end = this.#scanner.scan(bytes, start);
      const piece = bytes.subarray(start, end < 0 ? undefined : end);
      this.#pieces.push(piece);
      this.pendingBytes += piece.length;
      if (end < 0) return;
      const pieces = this.#pieces;
      [this.#pieces, this.pendingBytes, start] = [[], 0, end];
      take(pieces.length === 1 ? piece : concatenated(pieces));
    }
  }
}

/** One end of a stream of messages. */
export class Wire {
  readonly stream: Stream;
  readonly #splitter = new ValueSplitter();
  readonly #input = new Uint8Array(READ_BYTES);
  readonly #received = new Queue<Uint8Array>();
  readonly #unsent: Uint8Array[] = [];
  readonly #meter: Meter | undefined;
  #sending: Promise<void> | undefined = undefined;

  constructor(stream: Stream, meter?: Meter) {
    this.stream = stream;
    this.#meter = meter;
  }

  /** The next message, if it has arrived. */
  poll(): Uint8Array | undefined {
    return this.#received.isEmpty ? undefined : this.#received.shift();
  }

  /** Undefined at the end of the stream, and after bytes that are no message of this size. */
  async receive(bytesMax: number = Infinity): Promise<Uint8Array | undefined> {
    try {
      while (this.#received.isEmpty) {
        const count = await this.stream.read(this.#input);
        if (count === 0) return undefined;
        const bytes = this.#input.slice(0, count);
        this.#splitter.push(bytes, (value) => this.#received.push(value));
        if (this.#splitter.pendingBytes > bytesMax) return undefined;
      }
    } catch {
      return undefined;
    }
    return this.#received.shift();
  }

  /** Takes over the buffer of `bytes`. */
  send(bytes: Uint8Array): void {
    this.#unsent.push(bytes);
    this.#meter?.noteQueued(bytes.length);
    this.#sending ??= Promise.resolve().then(() => this.#flush());
  }

  say(...words: readonly (string | number)[]): void {
    this.send(frameOf(words.map((word) => fromText(String(word)))));
  }

  async #flush(): Promise<void> {
    while (this.#unsent.length > 0) {
      const bytes = takeJoined(this.#unsent);
      try {
        for (let at = 0; at < bytes.length;) {
          const count = await this.stream.write(bytes.subarray(at));
          this.#meter?.noteSent(count);
          at += count;
        }
      } catch {
        // If the other end is gone, reading finds that out.
      }
      this.#meter?.noteFreed(bytes.length);
      freeIfLong(bytes);
    }
    this.#sending = undefined;
  }
}
