/**
 * Replies of commands as values of Lua, read straight from the core's output.
 * RESP2 and RESP3 alike; what is there was written by the core, and is sound.
 */

import type { Core } from "../core/mod.ts";
import {
  allocate,
  ARRAY_MAX,
  HeapFull,
  latin1FromBytes,
  meteredText,
  Table,
} from "./lua/mod.ts";
import { errorObject, errorText } from "./error_object.ts";
import { tableWith } from "./values.ts";

const LINE_FEED = 10;
const MINUS = 45;
/** Bytes of V8's heap that a value and a table take, at least. */
const VALUE_BYTES = 64;
const TABLE_BYTES = 256;

/** Reads one reply after another. */
export class ReplyReader {
  readonly #core: Core;
  #at = 0;

  constructor(core: Core) {
    this.#core = core;
  }

  /** Whether the reply at an address is an error. */
  isError(ptr: number): boolean {
    return this.#core.u8[ptr >>> 0] === MINUS;
  }

  /** Bytes of the reply at an address, which has been read. */
  length(ptr: number): number {
    return this.#at - (ptr >>> 0);
  }

  /** The reply at an address. */
  read(ptr: number): unknown {
    this.#at = ptr >>> 0;
    return this.#value();
  }

  #value(): unknown {
    const { u8 } = this.#core;
    switch (u8[this.#at++]) {
      case 0x24: // $
        return this.#bulk();
      case 0x3a: // :
        return this.#integer();
      case 0x2b: // +
        return tableWith("ok", this.#line());
      case 0x2d: // -
        return errorObject(errorText(`-${this.#line()}`), true);
      case 0x2a: // *
      case 0x3e: // >
        return this.#array();
      case 0x5f: // _
        this.#at += 2;
        return undefined;
      case 0x25: // %
        return this.#map();
      case 0x7e: // ~
        return this.#set();
      case 0x23: // #
        this.#at += 3;
        return u8[this.#at - 3] === 0x74;
      case 0x2c: // ,
        return tableWith("double", numberOf(this.#line()));
      case 0x28: // (
        return tableWith("big_number", this.#line());
      case 0x3d: // =
        return this.#verbatim();
      case 0x7c: // |
        return this.#attributed();
    }
    throw new Error(`not a reply: byte ${u8[this.#at - 1]}`);
  }

  #integer(): number {
    const { u8 } = this.#core;
    const start = this.#at;
    let at = start;
    const isNegative = u8[at] === MINUS;
    if (isNegative) at++;
    let value = 0;
    for (let byte = u8[at]; byte !== 13; byte = u8[++at]) {
      value = value * 10 + byte - 48;
    }
    this.#at = at + 2;
    // Beyond 2^53 steps are not exact: rounding is to happen once.
    if (at - start > 15) return Number(latin1FromBytes(u8, start, at));
    return isNegative ? -value : value;
  }

  /** The rest of the line. */
  #line(): string {
    const { u8 } = this.#core;
    const start = this.#at;
    const end = u8.indexOf(LINE_FEED, start) - 1;
    this.#at = end + 2;
    return latin1FromBytes(u8, start, end);
  }

  #bulk(): unknown {
    const length = this.#integer();
    if (length < 0) return false;
    const start = this.#at;
    this.#at = start + length + 2;
    return meteredText(this.#core.u8, start, start + length);
  }

  #array(): unknown {
    const length = this.#integer();
    if (length < 0) return false;
    if (length > ARRAY_MAX) throw new HeapFull();
    allocate(TABLE_BYTES + length * VALUE_BYTES);
    const items: unknown[] = [];
    for (let i = 0; i < length; i++) items.push(this.#value());
    return Table.fromItems(items);
  }

  #map(): unknown {
    const pairs = this.#integer();
    allocate(TABLE_BYTES);
    const map = new Table();
    for (let i = 0; i < pairs; i++) {
      const key = this.#value();
      map.set(key, this.#value());
    }
    return tableWith("map", map);
  }

  #set(): unknown {
    const length = this.#integer();
    const set = new Table();
    for (let i = 0; i < length; i++) {
      set.set(this.#value(), true);
    }
    return tableWith("set", set);
  }

  #verbatim(): unknown {
    const length = this.#integer();
    const { u8 } = this.#core;
    const start = this.#at;
    this.#at = start + length + 2;
    const parts = tableWith("format", latin1FromBytes(u8, start, start + 3));
    const text = latin1FromBytes(u8, start + 4, start + length);
    parts.setNode("string", text);
    return tableWith("verbatim_string", parts);
  }

  /** Scripts do not see attributes. */
  #attributed(): unknown {
    const pairs = this.#integer();
    for (let i = 0; i < pairs; i++) {
      this.#value();
      this.#value();
    }
    return this.#value();
  }
}

function numberOf(text: string): number {
  if (text === "inf") return Infinity;
  if (text === "-inf") return -Infinity;
  return Number(text);
}
