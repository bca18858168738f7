/**
 * Hashes with templates (Redis 8.10; asm/types/hash/rdb_templates.ts has their layout). In a
 * snapshot they refer to field names that came before; a payload needs these inline.
 */

import { concatenated, fromBytes } from "../../../../base/byte_string.ts";
import { listpackElements } from "./listpack.ts";
import { type RdbInput, RdbProblem } from "./rdb_input.ts";

const LISTPACK = 29;
const LISTPACK_REFERENCE = 30;
const ARRAY = 31;
const ARRAY_REFERENCE = 32;
const NAMES_AS_LISTPACK = 0;
const NAMES_AS_STRINGS = 1;

interface Template {
  readonly fieldCount: number;
  /** The field names as a payload has them. */
  readonly names: Uint8Array;
}

/** A value as a payload has it. */
export interface InlineValue {
  readonly type: number;
  readonly bytes: Uint8Array;
}

function skipStrings(input: RdbInput, count: number): number {
  for (let i = 0; i < count; i++) input.skipString();
  return count;
}

/** The templates of one snapshot. Methods throw `Short` and `RdbProblem`. */
export class HashTemplates {
  readonly #templates = new Map<number, Template>();

  static has(type: number): boolean {
    return type >= LISTPACK && type <= ARRAY_REFERENCE;
  }

  /** Reads the record of a template, and keeps it. */
  add(input: RdbInput): void {
    const id = input.length();
    const start = input.at;
    const fieldCount = skipStrings(input, input.length());
    const names = concatenated([
      Uint8Array.of(NAMES_AS_STRINGS),
      input.bytes.subarray(start, input.at),
    ]);
    this.#templates.set(id, { fieldCount, names });
  }

  /** Reads a value of a type that it `has`. */
  read(input: RdbInput, type: number): InlineValue {
    if (type === LISTPACK || type === ARRAY) return readInline(input, type);
    const id = type === ARRAY_REFERENCE ? input.length() : undefined;
    const start = input.at;
    const { names, fieldCount } = this.#get(id ?? firstNumber(input.string()));
    if (type === ARRAY_REFERENCE) skipStrings(input, fieldCount);
    return {
      type: type === LISTPACK_REFERENCE ? LISTPACK : ARRAY,
      bytes: concatenated([names, input.bytes.subarray(start, input.at)]),
    };
  }

  #get(id: number): Template {
    const template = this.#templates.get(id);
    if (template !== undefined) return template;
    throw new RdbProblem(`unknown hash template ${id}`);
  }
}

function firstNumber(listpack: Uint8Array): number {
  const [first] = listpackElements(listpack);
  return first === undefined ? NaN : Number(fromBytes(first));
}

function readInline(input: RdbInput, type: number): InlineValue {
  const start = input.at;
  const fieldCount = input.length() === NAMES_AS_LISTPACK
    ? [...listpackElements(input.string())].length
    : skipStrings(input, input.length());
  skipStrings(input, type === LISTPACK ? 1 : fieldCount);
  return { type, bytes: input.bytes.subarray(start, input.at) };
}
