/** Commands of a master's stream as they stand there: arrays of bulk strings. */

import { fromBytes, lowerCase } from "../../../../base/byte_string.ts";
import {
  CommandParser,
  CommandReader,
  LENIENT,
  type Problem,
} from "../../../../base/resp/commands.ts";
import { frameOf } from "../../../../base/resp/encoder.ts";

/** The stream holds something that is no command; nobody can tell what follows. */
export class StreamError extends Error {
  override readonly name = "StreamError";
}

/** A command with its arguments; 0 is its name. */
export class StreamCommand {
  /** RESP of all of it. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly length: number;
  /** The offset in `bytes` and the length of each argument. */
  readonly #spans: readonly number[];

  constructor(bytes: Uint8Array<ArrayBuffer>, spans: readonly number[]) {
    this.bytes = bytes;
    this.length = spans.length / 2;
    this.#spans = spans;
  }

  argument(index: number): Uint8Array<ArrayBuffer> {
    const start = this.#spans[2 * index];
    return this.bytes.subarray(start, start + this.#spans[2 * index + 1]);
  }

  /** An argument as a byte string. */
  text(index: number): string {
    return fromBytes(this.argument(index));
  }

  /** All arguments, the name included. */
  words(): Uint8Array<ArrayBuffer>[] {
    return Array.from({ length: this.length }, (_, at) => this.argument(at));
  }

  /** Whether an argument is `text` (lower-case ASCII), without regard to case. */
  equals(index: number, text: string): boolean {
    return this.#spans[2 * index + 1] === text.length &&
      lowerCase(this.text(index)) === text;
  }

  /** An argument as a decimal integer, or undefined if it is none. */
  integer(index: number): number | undefined {
    const text = this.text(index);
    return /^(0|-?[1-9]\d*)$/.test(text) ? Number(text) : undefined;
  }

  /** A command of the same name with some consecutive arguments of this one. */
  withOnly(first: number, count: number): StreamCommand {
    const words = [this.argument(0)];
    for (let at = 0; at < count; at++) words.push(this.argument(first + at));
    return streamCommandsOf(frameOf(words))[0];
  }

  /** The same, on memory of its own. */
  copy(): StreamCommand {
    return new StreamCommand(this.bytes.slice(), this.#spans);
  }
}

/** The command that a parser has just found at `start`. */
function parsedCommand(
  { count, spans, end }: CommandParser,
  bytes: Uint8Array<ArrayBuffer>,
  start: number,
): StreamCommand {
  const own: number[] = new Array(2 * count);
  for (let at = 0; at < own.length; at += 2) {
    own[at] = spans[at] - start;
    own[at + 1] = spans[at + 1];
  }
  return new StreamCommand(bytes.subarray(start, end), own);
}

/** The complete commands at the start of some bytes, as views. */
export function streamCommandsOf(
  bytes: Uint8Array<ArrayBuffer>,
): StreamCommand[] {
  const parser = new CommandParser(LENIENT);
  const commands: StreamCommand[] = [];
  for (let at = 0; parser.parse(bytes, at, bytes.length); at = parser.end) {
    commands.push(parsedCommand(parser, bytes, at));
  }
  return commands;
}

/** Splits a stream into its commands. `next` throws {@linkcode StreamError}. */
export class CommandSplitter extends CommandReader<StreamCommand> {
  constructor() {
    super(LENIENT);
  }

  protected commandOf(
    bytes: Uint8Array<ArrayBuffer>,
    start: number,
  ): StreamCommand {
    return parsedCommand(this.parser, bytes, start);
  }

  protected errorOf(problem: Problem): StreamError {
    const text = problem === "wrong type" ? "expected a command" : problem;
    return new StreamError(`protocol error in the replication stream: ${text}`);
  }
}
