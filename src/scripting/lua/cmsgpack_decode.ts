/** MessagePack, as latin1 text, to Lua values. */

import { libraryError, runError } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { countValue } from "./interrupt.ts";
import { newPlaces } from "./items.ts";
import { allocate } from "./meter.ts";
import { guess, isNameAt, learn, noNames, type Shape } from "./shapes.ts";
import { PLANNED_MAX, Table } from "./table.ts";
import { keyProblem } from "./tags.ts";

/** PUC Lua's limit on the values that a function not in Lua has on the stack. */
const VALUES_MAX = 8000;

/** Bytes of V8's heap that a value takes; of a small table, too. */
const VALUE_BYTES = 256;

/** Lists up to this length are made in one go; longer ones might be a lie. */
const LIST_MAX = 1024;
const SHORT_LIST_MAX = 15;

const view = new DataView(new ArrayBuffer(8));

/** Reads values one after the other. */
export class Decoder {
  constructor(
    readonly state: LuaState,
    readonly text: string,
    public position: number,
    /** Values that PUC Lua would have on its stack. */
    public stacked: number,
  ) {}

  /** Fails unless there are `size` more bytes after the next `skipped`. */
  #need(size: number): void {
    if (this.text.length - this.position < size) {
      libraryError(this.state, "Missing bytes in input.");
    }
  }

  #push(value: unknown): unknown {
    if (++this.stacked > VALUES_MAX) {
      libraryError(
        this.state,
        "stack overflow (too many return values at once; " +
          "use unpack_one or unpack_limit instead.)",
      );
    }
    return value;
  }

  /** The four bytes at a place, as a signed integer. */
  #word(at: number): number {
    const { text } = this;
    return text.charCodeAt(at) << 24 | text.charCodeAt(at + 1) << 16 |
      text.charCodeAt(at + 2) << 8 | text.charCodeAt(at + 3);
  }

  /** Reads the bytes after the tag, which are at the start of the view. */
  #load(size: number): DataView {
    this.#need(size + 1);
    const at = this.position + 1;
    if (size >= 4) {
      view.setInt32(0, this.#word(at));
      if (size === 8) view.setInt32(4, this.#word(at + 4));
    } else {
      for (let index = 0; index < size; index++) {
        view.setUint8(index, this.text.charCodeAt(at + index));
      }
    }
    this.position += size + 1;
    return view;
  }

  value(): unknown {
    countValue(this.state, VALUE_BYTES);
    this.#need(1);
    const tag = this.text.charCodeAt(this.position);
    if (tag < 0x80 || tag >= 0xe0) {
      this.position++;
      return this.#push(tag < 0x80 ? tag : tag - 0x100);
    }
    if (tag >= 0xa0 && tag < 0xc0) {
      return this.#string(this.position + 1, tag & 0x1f);
    }
    if (tag >= 0xa0) return this.#tagged(tag);
    this.position++;
    return tag >= 0x90 ? this.#array(tag & 0x0f) : this.#map(tag & 0x0f);
  }

  #tagged(tag: number): unknown {
    switch (tag) {
      case 0xc0:
        this.position++;
        return this.#push(undefined);
      case 0xc2:
      case 0xc3:
        this.position++;
        return this.#push(tag === 0xc3);
      case 0xd9:
      case 0xda:
      case 0xdb: {
        const length = this.#unsigned(1 << (tag - 0xd9));
        return this.#string(this.position, length);
      }
      case 0xdc:
      case 0xdd:
        return this.#array(this.#unsigned(tag === 0xdc ? 2 : 4));
      case 0xde:
      case 0xdf:
        return this.#map(this.#unsigned(tag === 0xde ? 2 : 4));
    }
    return this.#push(this.#number(tag));
  }

  #unsigned(size: number): number {
    this.#load(size);
    if (size === 1) return view.getUint8(0);
    return size === 2 ? view.getUint16(0) : view.getUint32(0);
  }

  #number(tag: number): number {
    switch (tag) {
      case 0xca:
        return this.#load(4).getFloat32(0);
      case 0xcb:
        return this.#load(8).getFloat64(0);
      case 0xcc:
      case 0xcd:
      case 0xce:
        return this.#unsigned(1 << (tag - 0xcc));
      case 0xd0:
        return this.#load(1).getInt8(0);
      case 0xd1:
        return this.#load(2).getInt16(0);
      case 0xd2:
        return this.#load(4).getInt32(0);
      // Redis takes unsigned ones for signed, too.
      case 0xcf:
      case 0xd3:
        return this.#load(8).getInt32(0) * 2 ** 32 + view.getUint32(4);
    }
    return libraryError(this.state, "Bad data format in input.");
  }

  #string(start: number, length: number): unknown {
    const end = start + length;
    if (end > this.text.length) {
      libraryError(this.state, "Missing bytes in input.");
    }
    this.position = end;
    return this.#push(this.text.slice(start, end));
  }

  #array(length: number): unknown {
    if (length > LIST_MAX || length > this.text.length - this.position) {
      return this.#longArray(length);
    }
    this.#push(undefined);
    if (length > SHORT_LIST_MAX) allocate(length * 8);
    const items = newPlaces(length);
    let nils = 0;
    let nilCount = 0;
    for (let index = 0; index < length; index++) {
      this.#push(undefined);
      const item = this.value();
      this.stacked -= 2;
      items[index] = item;
      if (item === undefined) {
        nils |= 1 << index;
        nilCount++;
      }
    }
    if (nilCount === 0) return Table.fromItems(items);
    if (length <= PLANNED_MAX) return Table.fromItemsWithNils(items, nils);
    const table = new Table();
    for (let index = 0; index < length; index++) {
      table.setNumber(index + 1, items[index]);
    }
    return table;
  }

  #longArray(length: number): unknown {
    const table = new Table();
    this.#push(table);
    for (let index = 1; index <= length; index++) {
      this.#push(index);
      table.setNumber(index, this.value());
      this.stacked -= 2;
    }
    return table;
  }

  #map(length: number): unknown {
    this.#push(undefined);
    if (length > PLANNED_MAX) return this.#fields(new Table(), length);
    const values = newPlaces(length);
    let shape: Shape = noNames;
    let nils = 0;
    for (let index = 0; index < length; index++) {
      const next = this.#name(shape);
      if (next === undefined) {
        // It is no record, or not yet known to be one.
        const table = new Table();
        for (let place = 0; place < index; place++) {
          table.setNode(shape.names[place], values[place]);
        }
        return this.#fields(table, length - index);
      }
      shape = next;
      const value = this.value();
      this.stacked -= 2;
      values[index] = value;
      if (value === undefined) nils |= 1 << index;
    }
    return nils === 0
      ? Table.fromFields(shape, values)
      : Table.fromFieldsWithNils(shape, values, nils);
  }

  /** Reads a key if it is a short name that leads on from `shape`. */
  #name(shape: Shape): Shape | undefined {
    const { position, text } = this;
    if (position >= text.length) return undefined;
    const length = text.charCodeAt(position) - 0xa0;
    const start = position + 1;
    const end = start + length;
    if (length < 0 || length > 0x1f || end > text.length) return undefined;
    let next = guess(shape, text, start);
    if (
      next === null || next.codes.length !== length ||
      !isNameAt(next, text, start)
    ) {
      next = shape.with(text.slice(start, end)) ?? null;
      if (next === null) return undefined;
      learn(next, text, start);
    }
    countValue(this.state, VALUE_BYTES);
    this.position = end;
    this.#push(next.name);
    return next;
  }

  /** Sets so many fields. */
  #fields(table: Table, count: number): Table {
    for (let index = 0; index < count; index++) {
      const key = this.value();
      const value = this.value();
      const problem = keyProblem(key);
      if (problem !== undefined) runError(this.state, problem);
      table.set(key, value);
      this.stacked -= 2;
    }
    return table;
  }
}
