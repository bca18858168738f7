/**
 * Makes calls of the bytes that an ordinary client sends, such as ioredis. Its connection ends
 * here and not at the owner, so it stays open when another owner takes over.
 */

import { concatenated, fromText, toBytes } from "../base/byte_string.ts";
import type { Stream } from "../base/interfaces.ts";
import { CommandParser, LENIENT } from "../base/resp/commands.ts";
import { ARRAY, LF } from "../base/resp/encoder.ts";
import { writeAll } from "../base/write_all.ts";
import type { Failure } from "./errors.ts";
import type { Member } from "./member.ts";

const READ_BYTES = 64 * 1024;
/** A client is not read from while so many bytes of its commands wait. */
const WAITING_BYTES_MAX = 1024 * 1024;
/** Redis's limits for a line, for a query and for the unread messages of a subscriber. */
const INLINE_BYTES_MAX = 64 * 1024;
const QUERY_BYTES_MAX = 1024 * 1024 * 1024;
const PUSHED_BYTES_MAX = 32 * 1024 * 1024;

/** The error reply that a client gets in place of the library's error. */
export function errorReplyOf({ code, message }: Failure): Uint8Array {
  return toBytes(fromText(`-${code} ${message.replaceAll(/\s+/g, " ")}\r\n`));
}

/** Splits a query into commands. What is invalid becomes one too, for the server to refuse. */
class CommandSplitter {
  readonly #parser = new CommandParser(LENIENT);
  #pieces: Uint8Array[] = [];
  #bytes = 0;
  #neededBytes = 1;

  /** `piece` must stay as it is. */
  push(piece: Uint8Array, take: (command: Uint8Array) => void): void {
    this.#pieces.push(piece);
    if ((this.#bytes += piece.length) < this.#neededBytes) return;
    const bytes = this.#pieces.length === 1
      ? piece
      : concatenated(this.#pieces);
    let start = 0;
    for (let end; (end = this.#endOf(bytes, start)) <= bytes.length;) {
      take(bytes.subarray(start, start = end));
    }
    this.#neededBytes = this.#endOf(bytes, start) - start;
    this.#bytes = bytes.length - start;
    this.#pieces = this.#bytes === 0 ? [] : [bytes.subarray(start)];
  }

  /** The end of a command; if that is incomplete, the least that it can be. */
  #endOf(bytes: Uint8Array, start: number): number {
    const { length } = bytes;
    if (bytes[start] !== ARRAY) {
      const end = bytes.indexOf(LF, start) + 1;
      return end || (length - start > INLINE_BYTES_MAX ? length : length + 1);
    }
    const parser = this.#parser;
    if (parser.parse(bytes, start, length)) return parser.end;
    const isValid = parser.problem === "incomplete" &&
      parser.end - start <= QUERY_BYTES_MAX;
    return isValid ? Math.max(parser.end, length + 1) : length;
  }
}

/** One call is under way at a time, and what arrives meanwhile is the next. */
export class Relay {
  readonly #member: Pick<Member, "request" | "newConnection">;
  readonly #stream: Stream;
  readonly #connection: number;
  #waiting: Uint8Array[][] = [];
  #waitingBytes = 0;
  #unansweredCount = 0;
  #unsent: Uint8Array[] = [];
  #pushedBytes = 0;
  #isWriting = false;
  /** The client has sent its last byte. */
  #isAtEnd = false;
  #isBlocked = false;
  #isClosed = false;
  #onRoom: () => void = () => {};

  constructor(
    member: Pick<Member, "request" | "newConnection">,
    stream: Stream,
  ) {
    this.#member = member;
    this.#stream = stream;
    this.#connection = member.newConnection({
      onPush: (bytes) => this.#push(bytes),
      onClosed: () => this.#close(),
    });
    // The server counts it, and may refuse it, before it has sent anything.
    this.#call([[new Uint8Array()]]);
    this.#read();
  }

  async #read(): Promise<void> {
    const [splitter, input] = [
      new CommandSplitter(),
      new Uint8Array(READ_BYTES),
    ];
    while (!this.#isClosed) {
      const count = await this.#stream.read(input).catch(() => 0);
      if (count === 0) break;
      splitter.push(input.slice(0, count), (command) => {
        this.#waiting.push([command]);
        this.#waitingBytes += command.length;
      });
      this.#advance();
      // A client may send a whole pipeline before it reads.
      const limit = this.#isWriting ? QUERY_BYTES_MAX : WAITING_BYTES_MAX;
      if (this.#waitingBytes < limit) continue;
      await new Promise<void>((resolve) => this.#onRoom = resolve);
    }
    this.#isAtEnd = true;
    this.#advance();
  }

  #advance(): void {
    if (this.#isClosed) return;
    // As on a port, nothing is popped for a client that has gone.
    if (this.#isAtEnd && this.#isBlocked) return this.#close();
    if (this.#unansweredCount > 0 || this.#isWriting) return;
    const commands = this.#waiting;
    [this.#waiting, this.#waitingBytes] = [[], 0];
    this.#onRoom();
    if (commands.length > 0) this.#call(commands);
    else if (this.#isAtEnd) this.#close();
  }

  #call(commands: Uint8Array[][]): void {
    this.#unansweredCount = commands.length;
    this.#member.request({
      verb: "client",
      connection: this.#connection,
      commands,
      onReply: (bytes, count = 1) => {
        this.#unansweredCount -= count;
        this.#isBlocked = false;
        this.#write(bytes);
      },
      onResumption: () => {
        this.#isBlocked = true;
        this.#advance();
      },
      onFailure: (error) => {
        // A client would send its unanswered commands again on its next connection.
        if (error.code !== "AIKV_CLOSED") {
          const reply = errorReplyOf(error);
          const count = this.#unansweredCount -
            Number(commands[0][0].length === 0);
          this.#write(concatenated(Array(count).fill(reply)));
        }
        this.#close();
      },
    });
  }

  #push(bytes: Uint8Array): void {
    this.#write(bytes);
    if ((this.#pushedBytes += bytes.length) <= PUSHED_BYTES_MAX) return;
    this.#close();
    this.#stream.close();
  }

  async #write(bytes: Uint8Array): Promise<void> {
    if (this.#isClosed) return;
    this.#unsent.push(bytes);
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.#onRoom();
    // The other events of this message leave in the same write.
    await undefined;
    try {
      while (this.#unsent.length > 0) {
        const all = concatenated(this.#unsent);
        [this.#unsent, this.#pushedBytes] = [[], 0];
        await writeAll(this.#stream, all);
      }
    } catch {
      this.#close();
    }
    this.#isWriting = false;
    if (this.#isClosed) this.#stream.close();
    else this.#advance();
  }

  /** The replies so far still leave. */
  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#onRoom();
    if (!this.#isWriting) this.#stream.close();
    const done = (): void => {};
    this.#member.request({
      verb: "disconnect",
      connection: this.#connection,
      commands: [],
      onReply: done,
      onFailure: done,
    });
  }
}
