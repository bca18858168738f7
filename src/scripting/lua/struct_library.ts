/** `struct`: converts between Lua values and the fields of a format (struct_format.ts). */

import {
  argumentsOf,
  checkNumber,
  checkText,
  type Members,
  optionalInteger,
  pushNil,
  pushNumber,
  result,
} from "./arguments.ts";
import { argumentError, libraryError, pushText } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { work } from "./interrupt.ts";
import { allocate } from "./meter.ts";
import { toNumber } from "./metamethods.ts";
import {
  type Field,
  FIELD_BYTES,
  FIELD_STEPS,
  fieldsOf,
  paddingOf,
} from "./struct_format.ts";
import { packNumber, unpackNumber } from "./struct_numbers.ts";
import { packPlain, unpackPlain } from "./struct_plain.ts";

function charge(state: LuaState): void {
  allocate(FIELD_BYTES);
  work(state, FIELD_STEPS);
}

/** Raises the error of a field that is a mistake in the format. */
function reject(state: LuaState, { kind, problem }: Field): never {
  return kind === "unknown"
    ? argumentError(state, 1, `invalid format option '${problem}'`)
    : libraryError(state, problem);
}

/** The bytes of a field whose value is the argument at `index`. */
function encode(state: LuaState, field: Field, index: number): string {
  if (field.problem !== "") reject(state, field);
  switch (field.kind) {
    case "counted":
      return checkText(state, index);
    case "terminated":
      return `${checkText(state, index)}\0`;
    case "text": {
      const text = checkText(state, index).slice(0, field.size);
      // Redis's message names the following argument.
      return text.length === field.size
        ? text
        : argumentError(state, index + 1, "string too short");
    }
    default:
      return packNumber(field, checkNumber(state, index));
  }
}

function encodeAll(state: LuaState): string {
  const fields = fieldsOf(checkText(state, 1));
  // Error messages call the first missing argument nil.
  pushNil(state);
  let index = 2;
  let text = "";
  for (const field of fields) {
    charge(state);
    text += field.kind === "gap"
      ? "\0".repeat(field.size)
      : "\0".repeat(paddingOf(field, text.length)) +
        encode(state, field, index++);
  }
  return text;
}

function pack(state: LuaState): number {
  return result(state, packPlain(argumentsOf(state)) ?? encodeAll(state));
}

/** Reads fields from a string, and pushes their values. */
class Reader {
  readonly #firstSlot: number;

  constructor(
    readonly state: LuaState,
    readonly data: string,
    public offset: number,
  ) {
    this.#firstSlot = state.top;
  }

  get valueCount(): number {
    return this.state.top - this.#firstSlot;
  }

  read(field: Field): void {
    const { state, data } = this;
    if (field.kind === "badSize") reject(state, field);
    this.offset += paddingOf(field, this.offset);
    const start = this.offset;
    this.#advance(field.size);
    if (field.problem !== "") reject(state, field);
    switch (field.kind) {
      case "gap":
        return;
      case "text":
        return pushText(state, data.slice(start, this.offset));
      case "counted":
        this.#advance(this.#popLength());
        return pushText(state, data.slice(start, this.offset));
      case "terminated":
        this.offset = data.indexOf("\0", start) + 1 ||
          libraryError(state, "unfinished string in data");
        return pushText(state, data.slice(start, this.offset - 1));
      default:
        return pushNumber(state, unpackNumber(field, data, start));
    }
  }

  #advance(bytes: number): void {
    this.offset += bytes;
    if (this.offset > this.data.length) {
      argumentError(this.state, 2, "data string too short");
    }
  }

  /** Takes the previous value as a length, converted as x86 converts to `size_t`. */
  #popLength(): number {
    const { state } = this;
    const value = this.valueCount > 0
      ? toNumber(state.stack[--state.top])
      : undefined;
    if (value === undefined) {
      libraryError(state, "format 'c0' needs a previous size");
    }
    if (value >= 2 ** 64) return 0;
    return value >= 0 ? Math.trunc(value) : Infinity;
  }
}

function unpack(state: LuaState): number {
  const plain = unpackPlain(argumentsOf(state));
  if (plain !== undefined) {
    for (const value of plain) result(state, value);
    return plain.length;
  }
  const fields = fieldsOf(checkText(state, 1));
  const data = checkText(state, 2);
  const first = optionalInteger(state, 3, 1);
  if (first === 0) argumentError(state, 3, "offset must be 1 or greater");
  const reader = new Reader(state, data, first < 0 ? Infinity : first - 1);
  for (const field of fields) {
    charge(state);
    reader.read(field);
  }
  pushNumber(state, reader.offset + 1);
  return reader.valueCount;
}

function size(state: LuaState): number {
  let bytes = 0;
  for (const field of fieldsOf(checkText(state, 1))) {
    charge(state);
    const { kind, problem } = field;
    // Only this function skips unknown letters and digits.
    if (problem !== "" && !/^[A-Za-z0-9]$/.test(problem)) reject(state, field);
    if (kind === "counted" || kind === "terminated") {
      const option = kind === "counted" ? "c0" : "s";
      argumentError(state, 1, `option '${option}' has no fixed size`);
    }
    bytes += paddingOf(field, bytes) + field.size;
  }
  return result(state, bytes);
}

export const STRUCT: Members = { pack, unpack, size };
