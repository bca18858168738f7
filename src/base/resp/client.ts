/**
 * This side of a connection to another server that speaks RESP2: commands go
 * out, replies come in, in that order. One call at a time, each to be awaited.
 *
 * Long arguments are sent from where they are, short ones gather in a buffer
 * until `flush`. Whatever goes wrong closes the connection, because nobody could
 * tell any more which reply belongs to which command.
 */

import { type ByteString, fromBytes } from "../byte_string.ts";
import type { Stream } from "../interfaces.ts";
import { commandPieces, LF, type RespArgument } from "./encoder.ts";

/** Error reply: its text with the code, such as `NOAUTH Authentication required.` */
export class RespError {
  readonly text: ByteString;

  constructor(text: ByteString) {
    this.text = text;
  }
}

/** A reply: a simple string, an integer, a bulk string, null, an error, an array. */
export type RespReply =
  | ByteString
  | bigint
  | Uint8Array
  | null
  | RespError
  | readonly RespReply[];

/** The connection is of no use any more, and closed. */
export class RespConnectionError extends Error {
  override readonly name = "RespConnectionError";
  /** Nothing moved for as long as the other side was given. */
  readonly isTimeout: boolean;

  constructor(message: string, isTimeout = false) {
    super(message);
    this.isTimeout = isTimeout;
  }
}

/** Buffers of a connection; the longest line of a reply fits into one. */
const BUFFER_BYTES = 16 * 1024;
const REPLY_DEPTH_MAX = 8;
/** Memory of an element of an array, besides its bytes, about. */
const ELEMENT_BYTES = 16;

/** A connection that sends commands and decodes their replies. Methods reject with {@linkcode RespConnectionError}. */
export class RespClient {
  readonly stream: Stream;
  /** Time after which a connection on which nothing moves is given up. */
  timeoutMs: number;
  isClosed = false;
  readonly #replyBytesMax: number;
  readonly #output = new Uint8Array(BUFFER_BYTES);
  #outputLength = 0;
  readonly #input = new Uint8Array(BUFFER_BYTES);
  #inputStart = 0;
  #inputEnd = 0;
  /** Bytes that the reply being read may still have. */
  #replyBytesLeft = 0;

  /** @param replyBytesMax a longer reply is an error */
  constructor(stream: Stream, timeoutMs: number, replyBytesMax = 1024 * 1024) {
    this.stream = stream;
    this.timeoutMs = timeoutMs;
    this.#replyBytesMax = replyBytesMax;
  }

  /** Sends a command and what was gathered before it; resolves to its reply. */
  async call(...args: readonly RespArgument[]): Promise<RespReply> {
    await this.send(...args);
    await this.flush();
    return await this.receive();
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.stream.close();
  }

  // --------------------------------------------------------------- sending

  /** Adds a command to what is to be sent, and sends what has no room in the buffer. */
  async send(...args: readonly RespArgument[]): Promise<void> {
    for (const piece of commandPieces(args)) await this.#put(piece);
  }

  async #put(bytes: Uint8Array): Promise<void> {
    if (this.#outputLength + bytes.length > BUFFER_BYTES) await this.flush();
    if (bytes.length > BUFFER_BYTES) return await this.#write(bytes);
    this.#output.set(bytes, this.#outputLength);
    this.#outputLength += bytes.length;
  }

  /** Resolves when the system has taken everything. */
  async flush(): Promise<void> {
    const length = this.#outputLength;
    this.#outputLength = 0;
    await this.#write(this.#output.subarray(0, length));
  }

  async #write(bytes: Uint8Array): Promise<void> {
    for (let sent = 0; sent < bytes.length;) {
      sent += await this.#within(this.stream.write(bytes.subarray(sent)));
    }
  }

  // -------------------------------------------------------------- receiving

  /** The next reply. Empty lines before it are signs of life, and passed over. */
  async receive(): Promise<RespReply> {
    this.#replyBytesLeft = this.#replyBytesMax;
    let line: string;
    do line = await this.#line(); while (line === "");
    return await this.#reply(line, REPLY_DEPTH_MAX);
  }

  /** Bytes that came behind the last reply: whoever reads the stream from now on begins with them. */
  takeUnread(): Uint8Array {
    const unread = this.#input.slice(this.#inputStart, this.#inputEnd);
    this.#inputStart = this.#inputEnd;
    return unread;
  }

  async #reply(line: ByteString, depth: number): Promise<RespReply> {
    const text = line.slice(1);
    switch (line[0]) {
      case "+":
        return text;
      case "-":
        return new RespError(text);
      case ":":
        return this.#integer(text);
      case "$": {
        const length = Number(this.#integer(text));
        return length < 0 ? null : await this.#bulk(length);
      }
      case "*": {
        const count = Number(this.#integer(text));
        if (count < 0) return null;
        if (depth === 0) this.#fail("a reply is nested too deeply");
        this.#spend(count * ELEMENT_BYTES);
        const elements: RespReply[] = [];
        while (elements.length < count) {
          elements.push(await this.#reply(await this.#line(), depth - 1));
        }
        return elements;
      }
    }
    return this.#fail("the peer does not speak RESP");
  }

  #integer(text: string): bigint {
    if (!/^-?\d{1,19}$/.test(text)) this.#fail("invalid number in a reply");
    return BigInt(text);
  }

  async #bulk(length: number): Promise<Uint8Array> {
    this.#spend(length);
    const bytes = new Uint8Array(length);
    const buffered = this.#input.subarray(
      this.#inputStart,
      Math.min(this.#inputEnd, this.#inputStart + length),
    );
    bytes.set(buffered);
    this.#inputStart += buffered.length;
    for (let at = buffered.length; at < length;) {
      at += await this.#read(bytes.subarray(at));
    }
    if (await this.#line() !== "") this.#fail("unterminated bulk string");
    return bytes;
  }

  /** The next line, without its end. */
  async #line(): Promise<ByteString> {
    for (let from = this.#inputStart;;) {
      const end = this.#input.subarray(0, this.#inputEnd).indexOf(
        LF,
        from,
      );
      if (end >= 0) {
        const line = fromBytes(this.#input.subarray(this.#inputStart, end));
        this.#inputStart = end + 1;
        this.#spend(line.length);
        return line.replace(/\r$/, "");
      }
      const seen = this.#inputEnd - this.#inputStart;
      if (seen === BUFFER_BYTES) this.#fail("a reply line is too long");
      this.#input.copyWithin(0, this.#inputStart, this.#inputEnd);
      this.#inputStart = 0;
      this.#inputEnd = seen;
      this.#inputEnd += await this.#read(this.#input.subarray(seen));
      from = seen;
    }
  }

  #spend(bytes: number): void {
    this.#replyBytesLeft -= bytes;
    if (this.#replyBytesLeft < 0) this.#fail("a reply is too long");
  }

  async #read(bytes: Uint8Array): Promise<number> {
    const length = await this.#within(this.stream.read(bytes));
    return length > 0 ? length : this.#fail("connection closed by peer");
  }

  // ----------------------------------------------------------------- failing

  #fail(problem: string): never {
    this.close();
    throw new RespConnectionError(problem);
  }

  /** The result of reading or writing, unless it takes too long. */
  #within(operation: Promise<number>): Promise<number> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.close();
        reject(new RespConnectionError("timed out waiting for a reply", true));
      }, this.timeoutMs);
      operation.then((result) => {
        clearTimeout(timer);
        resolve(result);
      }, (error) => {
        clearTimeout(timer);
        this.close();
        reject(new RespConnectionError(String(error?.message ?? error)));
      });
    });
  }
}
