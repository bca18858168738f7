/**
 * A large value as commands that add some of its elements each: nobody has to hold all
 * of it, and it keeps no server busy for long.
 */

import { toBytes } from "../../../../base/byte_string.ts";
import { listpackElements } from "./listpack.ts";
import { type RdbInput, Short } from "./rdb_input.ts";

/** Bytes and elements after which a command is long enough. */
const COMMAND_BYTES = 256 * 1024;
const COMMAND_PARTS = 2048;
/** A node of a list that is one element. */
const PLAIN = 1;

type Read = (input: RdbInput) => Iterable<Uint8Array>;

/** Commands that add elements, and how the arguments for one are read, by type of RDB. */
const FORMS: Readonly<Record<number, readonly [command: string, read: Read]>> =
  {
    1: ["RPUSH", (input) => [input.string()]],
    2: ["SADD", (input) => [input.string()]],
    4: ["HSET", (input) => [input.string(), input.string()]],
    5: ["ZADD", (input) => {
      const member = input.string();
      const start = input.skip(8);
      const { buffer, byteOffset } = input.bytes;
      const score = new DataView(buffer).getFloat64(byteOffset + start, true);
      return [toBytes(scoreText(score)), member];
    }],
    18: ["RPUSH", (input) => {
      const container = input.length();
      const node = input.string();
      return container === PLAIN ? [node] : listpackElements(node);
    }],
  };

function scoreText(score: number): string {
  if (Number.isFinite(score)) return Object.is(score, -0) ? "-0" : `${score}`;
  return score > 0 ? "inf" : "-inf";
}

/** See the top of the file. */
export class ValuePieces {
  readonly #command: string;
  readonly #read: Read;
  #left: number;

  /** The input stands behind the type and the key. Throws `Short`. */
  constructor(input: RdbInput, type: number) {
    [this.#command, this.#read] = FORMS[type];
    this.#left = input.length();
  }

  /** Whether values of a type can be had in pieces. */
  static has(type: number): boolean {
    return type in FORMS;
  }

  get isOver(): boolean {
    return this.#left === 0;
  }

  /**
   * The next command for a key, as far as the input has elements; undefined if it does
   * not have one. It is valid as long as the input is.
   */
  next(
    input: RdbInput,
    name: Uint8Array,
  ): readonly (string | Uint8Array)[] | undefined {
    const command: (string | Uint8Array)[] = [this.#command, name];
    const first = input.at;
    while (
      this.#left > 0 && input.at - first < COMMAND_BYTES &&
      command.length < COMMAND_PARTS
    ) {
      const start = input.at;
      try {
        command.push(...this.#read(input));
      } catch (error) {
        if (!(error instanceof Short)) throw error;
        input.at = start;
        break;
      }
      this.#left--;
    }
    return command.length > 2 ? command : undefined;
  }
}
