/**
 * The messages between the owner of a database and another `open()` of it. Each is a
 * value of RESP, and both ends are of the same {@linkcode WIRE_VERSION}.
 *
 *   to the owner     [secret, "client"], after which the stream is an ordinary client's
 *                    [secret, "session", db, protocol, user]
 *                    [verb, id, connection, count], and that many commands
 *   from the owner   [proof], at once
 *                    ["welcome", options] or ["refused", ...error], when it is ready
 *                    :id, and a reply to that call
 *                    ["failure", id, ...error]
 *                    ["state", db, protocol, user], before the reply that has changed it
 *                    ["bye", id]: no later call has run
 *                    ["closed", ...error]: to the `open()` for which the owner runs
 */

import { Buffer } from "node:buffer";
import { concatenated } from "../../src/base/byte_string.ts";
import type { Stream } from "../../src/base/interfaces.ts";
import { Queue } from "../../src/base/queue.ts";
import { frameOf } from "../../src/base/resp/encoder.ts";
import { ReplyScanner } from "../../src/base/resp/replies.ts";
import { valueOf } from "../../src/base/resp/values.ts";
import { writeAll } from "../../src/base/write_all.ts";
import { AS_TEXT } from "../database/values.ts";

export const WIRE_VERSION = 1;

const READ_BYTES = 64 * 1024;
/** With more unsent bytes, the sender is asked to wait. */
const UNSENT_BYTES_MAX = 1024 * 1024;

/** The two secrets by which the ends know that both may use the directory. */
export interface Secrets {
  readonly secret: string;
  readonly proof: string;
}

export function wordsIn(message: Uint8Array): string[] {
  return valueOf(message, AS_TEXT) as string[];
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
  #unsent: Uint8Array[] = [];
  #unsentBytes = 0;
  #sending: Promise<void> | undefined = undefined;

  constructor(stream: Stream) {
    this.stream = stream;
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

  /** `bytes` must stay as they are. The result is a promise while the other end is far behind. */
  send(bytes: Uint8Array): Promise<void> | undefined {
    this.#unsent.push(bytes);
    this.#unsentBytes += bytes.length;
    this.#sending ??= Promise.resolve().then(() => this.#flush());
    return this.#unsentBytes > UNSENT_BYTES_MAX ? this.#sending : undefined;
  }

  say(...words: readonly (string | number)[]): void {
    this.send(frameOf(words.map((word) => Buffer.from(String(word)))));
  }

  async #flush(): Promise<void> {
    while (this.#unsent.length > 0) {
      const bytes = concatenated(this.#unsent);
      [this.#unsent, this.#unsentBytes] = [[], 0];
      // If the other end is gone, reading finds that out.
      await writeAll(this.stream, bytes).catch(() => {});
    }
    this.#sending = undefined;
  }

  /** Resolves when all is sent. */
  async flushed(): Promise<void> {
    await this.#sending;
  }
}
