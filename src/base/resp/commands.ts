/**
 * Decodes commands, which are RESP arrays of bulk strings: messages of the cluster bus, a
 * replication stream, redo logs, and the part of a client's query that is forwarded.
 */

import { ARRAY, BULK, CR, LF, LINE_END_BYTES, ZERO } from "./encoder.ts";

/** The commands that a parser accepts. */
export interface Grammar {
  /**
   * `canonical` is exactly what the encoder writes, and `strict` also allows leading zeros.
   * `lenient` is for trusted input: it allows empty lines and empty commands, and needs
   * only the LF of a header and no particular bytes after a string.
   */
  readonly syntax: "canonical" | "strict" | "lenient";
  /** The most digits that a length may have; at least 6. */
  readonly digitsMax: number;
  readonly argumentsMax: number;
}

export const CANONICAL: Grammar = {
  syntax: "canonical",
  digitsMax: 10,
  argumentsMax: Infinity,
};

export const LENIENT: Grammar = {
  syntax: "lenient",
  digitsMax: Infinity,
  argumentsMax: Infinity,
};

/** The reasons why bytes are not a command. */
export type Problem =
  | "incomplete"
  | "wrong type"
  | "wrong count"
  | "invalid length"
  | "length too long"
  | "missing line terminator";

/** Every grammar allows lengths of so many digits. */
const USUAL_DIGITS_MAX = 6;

function isLineEnd(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === CR && bytes[at + 1] === LF;
}

/** Finds the arguments of one command at a time, without copying or allocating. */
export class CommandParser {
  /** The number of arguments of the last command, its name included. */
  count = 0;
  /** The offset and the length of each of those arguments. Later elements are stale. */
  readonly spans: number[] = [];
  /** The offset after the last command; if that is incomplete, the least end that it can have. */
  end = 0;
  /** The reason why `parse` last returned false. */
  problem: Problem = "incomplete";
  readonly #grammar: Grammar;

  constructor(grammar: Grammar) {
    this.#grammar = grammar;
  }

  /** Whether a complete and valid command begins at `start` and ends by `end`. */
  parse(bytes: Uint8Array, start: number, end: number): boolean {
    const count = this.#header(bytes, start, end, ARRAY);
    if (count < 0) return false;
    this.count = count;
    const { syntax, argumentsMax } = this.#grammar;
    if (count > argumentsMax || count === 0 && syntax !== "lenient") {
      this.problem = "wrong count";
      return false;
    }
    const { spans } = this;
    for (let index = 0; index < count; index++) {
      const length = this.#header(bytes, this.end, end, BULK);
      if (length < 0) return false;
      spans[2 * index] = this.end;
      spans[2 * index + 1] = length;
      if (!this.#endLine(bytes, this.end + length, end)) return false;
    }
    return true;
  }

  /** Views of the last command's arguments. */
  argumentsIn(bytes: Uint8Array): Uint8Array[] {
    const { count, spans } = this;
    const views: Uint8Array[] = new Array(count);
    for (let index = 0; index < count; index++) {
      const start = spans[2 * index];
      views[index] = bytes.subarray(start, start + spans[2 * index + 1]);
    }
    return views;
  }

  /** The number in a line that begins with `type`, or -1. This is the fast path, for canonical lines. */
  #header(bytes: Uint8Array, start: number, end: number, type: number): number {
    const limit = Math.min(end - LINE_END_BYTES, start + 1 + USUAL_DIGITS_MAX);
    let value = 0;
    let at = start + 1;
    for (; at < limit; at++) {
      const digit = bytes[at] - ZERO;
      if (digit < 0 || digit > 9 || value + digit === 0) break;
      value = value * 10 + digit;
    }
    if (value === 0 || bytes[start] !== type || !isLineEnd(bytes, at)) {
      return this.#anyHeader(bytes, start, end, type);
    }
    this.end = at + LINE_END_BYTES;
    return value;
  }

  #anyHeader(
    bytes: Uint8Array,
    start: number,
    end: number,
    type: number,
  ): number {
    const { syntax, digitsMax } = this.#grammar;
    if (start < end && bytes[start] !== type) return this.#fail("wrong type");
    let value = 0;
    let at = start + 1;
    for (; at < end; at++) {
      const digit = bytes[at] - ZERO;
      if (digit >= 0 && digit <= 9) value = value * 10 + digit;
      else if (syntax !== "lenient" || bytes[at] !== CR) break;
    }
    const digits = at - start - 1;
    if (digits > digitsMax) return this.#fail("length too long");
    this.end = Math.min(at, end) + 1;
    if (at >= end) return this.#fail("incomplete");
    if (syntax === "lenient") {
      return bytes[at] === LF ? value : this.#fail("invalid length");
    }
    const isPadded = digits > 1 && bytes[start + 1] === ZERO;
    if (digits === 0 || isPadded && syntax === "canonical") {
      return this.#fail("invalid length");
    }
    return this.#endLine(bytes, at, end) ? value : -1;
  }

  #endLine(bytes: Uint8Array, at: number, end: number): boolean {
    this.end = at + LINE_END_BYTES;
    if (this.end > end) this.problem = "incomplete";
    else if (isLineEnd(bytes, at) || this.#grammar.syntax === "lenient") {
      return true;
    } else this.problem = "missing line terminator";
    return false;
  }

  #fail(problem: Problem): number {
    this.problem = problem;
    return -1;
  }
}

/** The arguments of each command, as views; undefined unless all bytes are canonical commands. */
export function commandsOf(bytes: Uint8Array): Uint8Array[][] | undefined {
  const parser = new CommandParser(CANONICAL);
  const commands: Uint8Array[][] = [];
  while (parser.end < bytes.length) {
    if (!parser.parse(bytes, parser.end, bytes.length)) return undefined;
    commands.push(parser.argumentsIn(bytes));
  }
  return commands;
}

/** The size of a reader's buffer while commands are short. */
export const READER_BUFFER_BYTES = 64 * 1024;
const EMPTY = new Uint8Array(0);

/**
 * Decodes commands from bytes that arrive in pieces. A command that is too long is
 * refused before its bytes have arrived.
 */
export abstract class CommandReader<Command> {
  /** A longer command is an error. */
  bytesMax: number;
  /** The bytes of all commands so far, and of the empty lines between them. */
  takenBytes = 0;
  protected readonly parser: CommandParser;
  readonly #skipsEmptyLines: boolean;
  #buffer = EMPTY;
  /** The offsets of the unread bytes in the buffer. */
  #start = 0;
  #end = 0;
  /** Parsing again is pointless with fewer unread bytes than this. */
  #neededBytes = 1;
  /** The part of what was fed that is not in the buffer yet. */
  #fed: Uint8Array = EMPTY;

  constructor(grammar: Grammar, bytesMax = Infinity) {
    this.parser = new CommandParser(grammar);
    this.#skipsEmptyLines = grammar.syntax === "lenient";
    this.bytesMax = bytesMax;
  }

  /** The value of the command that the parser has just found at `start`. */
  protected abstract commandOf(
    bytes: Uint8Array<ArrayBuffer>,
    start: number,
  ): Command;

  /** The error for invalid bytes. An incomplete command is one that exceeds `bytesMax`. */
  protected abstract errorOf(problem: Problem): Error;

  /** The place for the next bytes, which is not empty. Earlier commands become invalid. */
  get room(): Uint8Array {
    const usualBytes = Math.min(this.bytesMax, READER_BUFFER_BYTES);
    if (this.#start === this.#end) {
      this.#start = this.#end = 0;
      // A long command does not keep its memory.
      if (this.#buffer.length > usualBytes) this.#buffer = EMPTY;
    }
    const { length } = this.#buffer;
    const isShort = length - this.#end < usualBytes / 2;
    if (isShort || this.#neededBytes > length - this.#start) {
      const unread = this.#buffer.subarray(this.#start, this.#end);
      const bytes = Math.max(this.#neededBytes, usualBytes);
      if (bytes > length) {
        // Doubling keeps a command with many arguments from being copied for each.
        const doubled = Math.min(2 * length, this.bytesMax);
        this.#buffer = new Uint8Array(Math.max(bytes, doubled));
      }
      this.#buffer.set(unread);
      this.#start = 0;
      this.#end = unread.length;
    }
    return this.#end === 0 ? this.#buffer : this.#buffer.subarray(this.#end);
  }

  /** So many bytes have been put into `room`. */
  add(count: number): void {
    this.#end += count;
  }

  /** Adds bytes from elsewhere, which must stay as they are until `next` has returned undefined. */
  feed(bytes: Uint8Array): void {
    this.#fed = bytes;
  }

  /** The next command, which is valid until the next call; undefined if it has not arrived. */
  next(): Command | undefined {
    for (;;) {
      const command = this.#nextInBuffer();
      if (command !== undefined || this.#fed === EMPTY) return command;
      const { room } = this;
      const piece = this.#fed.subarray(0, room.length);
      room.set(piece);
      this.add(piece.length);
      const isLast = piece.length === this.#fed.length;
      this.#fed = isLast ? EMPTY : this.#fed.subarray(piece.length);
    }
  }

  #nextInBuffer(): Command | undefined {
    const buffer = this.#buffer;
    while (
      this.#skipsEmptyLines && this.#start < this.#end &&
      (buffer[this.#start] === LF || buffer[this.#start] === CR)
    ) {
      this.#start++;
      this.takenBytes++;
    }
    const { parser, bytesMax } = this;
    const start = this.#start;
    const unreadBytes = this.#end - start;
    if (unreadBytes < this.#neededBytes) return undefined;
    const end = unreadBytes > bytesMax ? start + bytesMax : this.#end;
    if (!parser.parse(buffer, start, end)) {
      if (parser.problem !== "incomplete" || parser.end - start > bytesMax) {
        throw this.errorOf(parser.problem);
      }
      this.#neededBytes = parser.end - start;
      return undefined;
    }
    this.#neededBytes = 1;
    this.#start = parser.end;
    this.takenBytes += parser.end - start;
    return this.commandOf(buffer, start);
  }
}
