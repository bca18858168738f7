/**
 * The text of a packed document, for one command. The core scans it (asm/types/json/scan.ts).
 * Each edit makes a new text, so the stored one is unchanged until the command commits.
 */

import { assert } from "../../base/assert.ts";
import { type Core, JSON_NAME_BYTES_MAX } from "../../core/mod.ts";
import {
  PACKED_BYTES_MAX,
  TEXT_BYTES_PER_BYTE,
  TREE_BYTES_PER_BYTE,
} from "../limits.ts";
import { parseStored } from "../parse.ts";
import { JsonTooLarge } from "../problems.ts";
import { JsonWriter } from "../serialize.ts";
import { BACKSLASH, QUOTE } from "../syntax.ts";
import type { JsonValue } from "../value.ts";
import type { Rents } from "./rents.ts";

/** Costs are in the time that it takes to parse one byte. This is that of finding a member. */
const SEEK_COST = 16;
/** The bytes that the core scans or copies at a cost of 1. */
const BYTES_PER_COST = 64;
/** The longest key that fits the core's buffer, however it is escaped. */
const KEY_LENGTH_MAX = (JSON_NAME_BYTES_MAX - 2) / TEXT_BYTES_PER_BYTE;

const NOTHING = new Uint8Array(0);
const writer = new JsonWriter(PACKED_BYTES_MAX / TREE_BYTES_PER_BYTE);

/** Thrown by an edit that has to start again on the document's tree. */
export const NEEDS_TREE: Error = new Error("the edit needs a tree");

/** What the texts of one server share. */
export interface TextHost {
  readonly core: Core;
  readonly rents: Rents;
  /** The root of the tree of an entry's document. */
  expand(entry: number): JsonValue;
}

/** Offsets count from the start of the text. */
export class PackedText {
  /** The number of edits. After the first, the text belongs to this object. */
  version = 0;
  readonly #host: TextHost;
  readonly #entry: number;
  readonly #isEditable: boolean;
  readonly #account: number;
  #ptr: number;

  constructor(host: TextHost, entry: number, isEditable: boolean) {
    this.#host = host;
    this.#entry = entry;
    this.#isEditable = isEditable;
    this.#ptr = host.core.x.jsonText(entry);
    assert(this.#ptr !== 0, "a packed document has a text");
    this.#account = host.rents.open(entry, this.length);
  }

  get length(): number {
    return this.#host.core.x.jsonTextLength(this.#ptr);
  }

  /** Whether the text has cost as much as its tree would have. */
  get isSpent(): boolean {
    return this.#host.rents.isSpent(this.#account);
  }

  /** The container's commas that the last `seek` has reached. */
  get commasSeen(): number {
    return this.#host.core.x.jsonSeekCommas();
  }

  /** The root of the tree, from which a read continues. @throws NEEDS_TREE in an edit */
  expand(): JsonValue {
    if (this.#isEditable) throw NEEDS_TREE;
    return this.#host.expand(this.#entry);
  }

  byteAt(offset: number): number {
    return this.#host.core.u8[(this.#ptr >>> 0) + offset];
  }

  /** The offset behind the string that starts at one. */
  stringEnd(start: number): number {
    let at = start + 1;
    for (let byte; (byte = this.byteAt(at++)) !== QUOTE;) {
      if (byte === BACKSLASH) at++;
    }
    return at;
  }

  /** Whether a member is to be looked for in the text, and not in the tree. */
  canSeek(key: string | number): boolean {
    return !this.isSpent &&
      (typeof key === "number" || key.length <= KEY_LENGTH_MAX);
  }

  /** The separator that is `count` members behind one, or that of a key, or else the closing bracket. */
  seek(separator: number, count: number, key?: string): number {
    const nameBytes = key === undefined ? 0 : this.#putName(key);
    const { x } = this.#host.core;
    const found = x.jsonSeek(this.#ptr, separator, count, nameBytes);
    this.#pay(SEEK_COST + (found - separator) / BYTES_PER_COST);
    return found;
  }

  /** Gives the core the text of a key, and returns its length. */
  #putName(key: string): number {
    assert(key.length <= KEY_LENGTH_MAX, "the key fits the core's buffer");
    const { u8, x } = this.#host.core;
    const name = x.jsonSeekName();
    for (let i = 0; i < key.length; i++) {
      const code = u8[name + 1 + i] = key.charCodeAt(i);
      if (code > QUOTE && code < 0x80 && code !== BACKSLASH) continue;
      const bytes = writer.write(key);
      u8.set(bytes, name);
      return bytes.length;
    }
    u8[name] = u8[name + 1 + key.length] = QUOTE;
    return key.length + 2;
  }

  /** A view of the core, which must be used at once. */
  read(start: number, end: number): Uint8Array {
    this.#pay((end - start) / BYTES_PER_COST);
    return this.#host.core.view(this.#ptr + start, end - start);
  }

  parse(start: number, end: number): JsonValue {
    this.#pay(end - start);
    return parseStored(this.read(start, end));
  }

  /** The text of a value for `splice`; valid until the next call, or the next search for a key. */
  write(value: JsonValue): Uint8Array {
    try {
      return writer.write(value);
    } catch (error) {
      throw error instanceof JsonTooLarge ? NEEDS_TREE : error;
    }
  }

  /** Replaces a range with bytes. @throws NEEDS_TREE */
  splice(start: number, end: number, bytes: Uint8Array = NOTHING): void {
    assert(this.#isEditable, "only an edit changes a text");
    const { core } = this.#host;
    const length = this.length - (end - start) + bytes.length;
    if (this.isSpent || length > core.x.jsonEditedBytesMax()) throw NEEDS_TREE;
    const copy = core.x.jsonTextSplice(this.#ptr, start, end, bytes.length);
    if (copy === 0) throw NEEDS_TREE;
    core.u8.set(bytes, (copy >>> 0) + start);
    this.discard();
    this.#ptr = copy;
    this.version++;
    this.#pay(SEEK_COST + length / BYTES_PER_COST);
  }

  /** Frees the edited text, if there is one. */
  discard(): void {
    if (this.version > 0) this.#host.core.x.jsonTextFree(this.#ptr);
    this.#ptr = 0;
  }

  /** Stores the edited text, if there is one, as one change. @throws NEEDS_TREE when out of memory */
  commit(db: number): void {
    if (this.version === 0) return;
    const { x } = this.#host.core;
    const block = x.jsonNew(0, this.#ptr, 0);
    this.#ptr = 0;
    if (block === 0 || x.jsonReplace(db, this.#entry, block) === 0) {
      throw NEEDS_TREE;
    }
  }

  #pay(cost: number): void {
    this.#host.rents.pay(this.#account, cost);
  }
}
