/** `struct`: C structures as bytes, as Redis's copy of Roberto's library has it. */

import { untilNul } from "../../base/byte_string.ts";
import {
  argumentsOf,
  checkNumber,
  checkText,
  optionalInteger,
  pushNil,
  pushNumber,
  pushText,
  pushValue,
  register,
} from "./arguments.ts";
import { argumentError, libraryError } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { work } from "./interrupt.ts";
import { allocate } from "./meter.ts";
import { toNumber } from "./metamethods.ts";
import { globalsOf } from "./state.ts";
import {
  packFloat,
  packInteger,
  unpackFloat,
  unpackInteger,
} from "./struct_numbers.ts";
import { packPlain, unpackPlain } from "./struct_plain.ts";
import { Table } from "./table.ts";
import { tagged } from "./tags.ts";

const INTEGER_BYTES_MAX = 32;
const ALIGNMENT_MAX = 8;
const INT_MAX = 2 ** 31 - 1;
/** Bytes an item takes, as a value or as a piece of a string. */
const ITEM_BYTES = 64;
const ITEM_STEPS = 8;

/** Reads a format: options, each with its size and the padding before it. */
class Format {
  isLittle = true;
  #alignment = 1;
  #position = 0;
  readonly #text: string;

  constructor(readonly state: LuaState, text: string) {
    this.#text = untilNul(text);
  }

  /** The next option and its size, or `undefined` at the end. */
  next(): { option: string; size: number } | undefined {
    if (this.#position >= this.#text.length) return undefined;
    const option = this.#text.charAt(this.#position++);
    allocate(ITEM_BYTES);
    work(this.state, ITEM_STEPS);
    return { option, size: this.#size(option) };
  }

  #size(option: string): number {
    switch (option) {
      case "B":
      case "b":
      case "x":
        return 1;
      case "H":
      case "h":
        return 2;
      case "f":
        return 4;
      case "L":
      case "l":
      case "T":
      case "d":
        return 8;
      case "c":
        return this.#number(1);
      case "i":
      case "I": {
        const size = this.#number(4);
        if (size > INTEGER_BYTES_MAX) {
          libraryError(
            this.state,
            `integral size ${size} is larger than limit of ${INTEGER_BYTES_MAX}`,
          );
        }
        return size;
      }
    }
    return 0;
  }

  #number(otherwise: number): number {
    const digits = /\d*/y;
    digits.lastIndex = this.#position;
    const text = digits.exec(this.#text)![0];
    if (text === "") return otherwise;
    const value = Number(text);
    if (value > INT_MAX) libraryError(this.state, "integral size overflow");
    this.#position += text.length;
    return value;
  }

  /** Bytes to leave out before an option at this place. */
  padding(place: number, option: string, size: number): number {
    if (size === 0 || option === "c") return 0;
    const unit = Math.min(size, this.#alignment);
    return (unit - (place & (unit - 1))) & (unit - 1);
  }

  /** An option that is no item. */
  control(option: string): void {
    switch (option) {
      case " ":
        return;
      case ">":
        this.isLittle = false;
        return;
      case "<":
        this.isLittle = true;
        return;
      case "!": {
        const alignment = this.#number(ALIGNMENT_MAX);
        if (alignment <= 0 || (alignment & (alignment - 1)) !== 0) {
          libraryError(
            this.state,
            `alignment ${alignment} is not a power of 2`,
          );
        }
        this.#alignment = alignment;
        return;
      }
    }
    argumentError(this.state, 1, `invalid format option '${option}'`);
  }
}

function pack(state: LuaState): number {
  const plain = packPlain(argumentsOf(state));
  if (plain !== undefined) {
    pushText(state, plain);
    return 1;
  }
  const format = new Format(state, checkText(state, 1));
  // A missing argument is nil, not nothing.
  pushNil(state);
  let index = 2;
  let total = 0;
  let text = "";
  for (let item = format.next(); item !== undefined; item = format.next()) {
    const { option } = item;
    let { size } = item;
    const padding = format.padding(total, option, size);
    text += "\0".repeat(padding);
    total += padding;
    switch (option) {
      case "x":
        text += "\0";
        break;
      case "f":
      case "d":
        text += packFloat(checkNumber(state, index++), size, format.isLittle);
        break;
      case "c":
      case "s": {
        const value = checkText(state, index++);
        if (size === 0) size = value.length;
        if (value.length < size) {
          argumentError(state, index, "string too short");
        }
        text += value.slice(0, size);
        if (option === "s") {
          text += "\0";
          size++;
        }
        break;
      }
      default:
        if (isInteger(option)) {
          text += packInteger(
            checkNumber(state, index++),
            size,
            format.isLittle,
          );
        } else format.control(option);
    }
    total += size;
  }
  pushText(state, text);
  return 1;
}

function isInteger(option: string): boolean {
  return "bBhHlLTiI".includes(option);
}

/** C's conversion to `size_t`, on x86: what is too large is nothing. */
function toSize(value: number): number {
  if (value >= 2 ** 64) return 0;
  return value >= 0 ? Math.trunc(value) : Infinity;
}

function unpack(state: LuaState): number {
  const plain = unpackPlain(argumentsOf(state));
  if (plain !== undefined) {
    for (const value of plain) pushValue(state, tagged(value));
    return plain.length;
  }
  const format = new Format(state, checkText(state, 1));
  const data = checkText(state, 2);
  let place = optionalInteger(state, 3, 1);
  if (place === 0) argumentError(state, 3, "offset must be 1 or greater");
  place = place < 0 ? Infinity : place - 1;
  let count = 0;
  const need = (size: number) => {
    if (!(size <= data.length && place <= data.length - size)) {
      argumentError(state, 2, "data string too short");
    }
  };
  for (let item = format.next(); item !== undefined; item = format.next()) {
    const { option } = item;
    let { size } = item;
    place += format.padding(place, option, size);
    need(size);
    switch (option) {
      case "x":
        break;
      case "f":
      case "d":
        pushNumber(state, unpackFloat(data, place, size, format.isLittle));
        count++;
        break;
      case "c":
        if (size === 0) {
          const before = count === 0
            ? undefined
            : toNumber(state.stack[state.top - 1]);
          if (before === undefined) {
            libraryError(state, "format 'c0' needs a previous size");
          }
          size = toSize(before);
          state.top--;
          count--;
          need(size);
        }
        pushText(state, data.slice(place, place + size));
        count++;
        break;
      case "s": {
        const end = data.indexOf("\0", place);
        if (end < 0) libraryError(state, "unfinished string in data");
        size = end - place + 1;
        pushText(state, data.slice(place, end));
        count++;
        break;
      }
      default:
        if (isInteger(option)) {
          const isSigned = option >= "a";
          pushNumber(
            state,
            unpackInteger(data, place, size, format.isLittle, isSigned),
          );
          count++;
        } else format.control(option);
    }
    place += size;
  }
  pushNumber(state, place + 1);
  return count + 1;
}

function size(state: LuaState): number {
  const format = new Format(state, checkText(state, 1));
  let place = 0;
  for (let item = format.next(); item !== undefined; item = format.next()) {
    const { option } = item;
    place += format.padding(place, option, item.size);
    if (option === "s") {
      argumentError(state, 1, "option 's' has no fixed size");
    }
    if (option === "c" && item.size === 0) {
      argumentError(state, 1, "option 'c0' has no fixed size");
    }
    if (!/[A-Za-z0-9]/.test(option)) format.control(option);
    place += item.size;
  }
  pushNumber(state, place);
  return 1;
}

export function openStruct(state: LuaState): void {
  const table = new Table();
  register(table, { pack, unpack, size });
  globalsOf(state).setNode("struct", table);
}
