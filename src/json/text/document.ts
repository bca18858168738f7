/**
 * A document's text, for one command. The core keeps it in pieces, and finds its members
 * (asm/types/json/rope.ts, scan.ts). Edits make a version of their own, which shares the other
 * pieces, so the stored one is unchanged until the command commits.
 */

import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { JsonDocument } from "../edit.ts";
import { CHARACTERS_A_STEP, TEXT_BYTES_MAX } from "../limits.ts";
import { parseStored } from "../parse.ts";
import { exceeded } from "../problems.ts";
import { COMPACT, JsonWriter } from "../serialize.ts";
import { type NewValue, Span } from "../span.ts";
import { BACKSLASH, QUOTE, ZERO } from "../syntax.ts";
import type { JsonValue } from "../value.ts";
import type { JsonWork } from "../work.ts";
import { type Container, type Text, viewAt } from "./members.ts";

/** A character of a string takes at most two bytes of V8's heap. */
const HEAP_BYTES_PER_BYTE = 2;
/** Most digits of an integer that is surely a safe one. */
const SAFE_DIGITS = 15;
/** With its quotes. V8 would keep a longer one as a list of its parts. */
const SHORT_STRING_BYTES_MAX = 14;

const NOTHING = new Uint8Array(0);
const writer = new JsonWriter(TEXT_BYTES_MAX);

/** The core's rope of canonical bytes that are no view of it. The caller releases it. @throws OutOfMemory */
export function textOf(core: Core, bytes: Uint8Array): number {
  const { x } = core;
  const ptr = core.putBytes(bytes);
  const text = ptr === 0 ? 0 : x.jsonTextOf(ptr, bytes.length);
  core.scratch(0);
  if (text === 0) throw new OutOfMemory();
  return text;
}

/** Offsets count from the start of the text. */
export class TextDocument implements JsonDocument, Text {
  /** The number of edits. */
  version = 0;
  readonly work: JsonWork;
  wideObjects: Map<number, Container> | undefined = undefined;
  readonly #core: Core;
  /** 0 if it has to be loaded. */
  #text: number;
  /** Whether this object has a reference to it. */
  #isOwned = false;
  #root: JsonValue | undefined = undefined;
  /** The piece that was read last, and the address that offset 0 would have in it. */
  #pieceStart = 0;
  #pieceEnd = 0;
  #pieceBase = 0;

  constructor(core: Core, work: JsonWork, text: number) {
    this.#core = core;
    this.work = work;
    this.#text = text;
  }

  get root(): JsonValue {
    return this.#root ??= this.valueIn(0, this.length);
  }

  setRoot(value: NewValue): void {
    this.put(0, this.length, value);
    this.#root = undefined;
  }

  /** The whole text as it is now. */
  span(): Span {
    return new Span(this, 0, this.length);
  }

  valueIn(start: number, end: number): JsonValue {
    return viewAt(this, start) ?? this.parse(start, end);
  }

  /** The core's text, with the edits so far. */
  get text(): number {
    if (this.#text === 0) {
      this.#text = this.load();
      this.#isOwned = true;
    }
    return this.#text;
  }

  /** A reference to the text, if the constructor was given none. */
  protected load(): number {
    throw new Error("the document is closed");
  }

  get length(): number {
    return this.#core.x.jsonTextLength(this.text) >>> 0;
  }

  get commasSeen(): number {
    return this.#core.x.jsonSeekCommas();
  }

  #addressOf(offset: number): number {
    if (offset < this.#pieceStart || offset >= this.#pieceEnd) {
      const { x } = this.#core;
      this.#pieceBase = (x.jsonTextAt(this.text, offset) >>> 0) - offset;
      this.#pieceStart = x.jsonPieceStart() >>> 0;
      this.#pieceEnd = x.jsonPieceEnd() >>> 0;
    }
    return this.#pieceBase + offset;
  }

  byteAt(offset: number): number {
    const address = this.#addressOf(offset);
    return this.#core.u8[address];
  }

  stringEnd(start: number): number {
    let at = start + 1;
    for (let byte; (byte = this.byteAt(at++)) !== QUOTE;) {
      if (byte === BACKSLASH) at++;
    }
    return at;
  }

  stringBytes({ start, end }: Span): number {
    return this.#core.x.jsonStringLength(this.text, start, end) >>> 0;
  }

  seek(separator: number, count: number, key?: string): number {
    const { x } = this.#core;
    if (key === undefined) {
      return x.jsonSeek(this.text, separator, count, 0, 0) >>> 0;
    }
    const { text } = this;
    const nameBytes = this.#putName(key);
    const name = this.#core.scratch(nameBytes);
    return x.jsonSeek(text, separator, count, name, nameBytes) >>> 0;
  }

  mentions(start: number, end: number, key: string): boolean {
    const { text } = this;
    const nameBytes = this.#putName(key);
    const name = this.#core.scratch(nameBytes);
    return this.#core.x.jsonMentions(text, start, end, name, nameBytes) !== 0;
  }

  hashOf(key: string | Span): number {
    const core = this.#core;
    const length = key instanceof Span ? key.length : this.#putName(key);
    const ptr = core.scratch(length);
    if (ptr === 0) throw new OutOfMemory();
    if (key instanceof Span) {
      core.x.jsonTextRead(key.source.text, key.start, key.end, ptr);
    }
    return Number(BigInt.asIntN(32, core.x.siphash(ptr, length)));
  }

  /** Puts the text of a key into the core's scratch area, and returns its length. */
  #putName(key: string): number {
    const core = this.#core;
    const name = core.scratch(key.length + 2) >>> 0;
    if (name === 0) throw new OutOfMemory();
    const { u8 } = core;
    for (let i = 0; i < key.length; i++) {
      const code = u8[name + 1 + i] = key.charCodeAt(i);
      if (code > QUOTE && code < 0x80 && code !== BACKSLASH) continue;
      const bytes = writer.write(key);
      if (core.putBytes(bytes) === 0) throw new OutOfMemory();
      return bytes.length;
    }
    u8[name] = u8[name + 1 + key.length] = QUOTE;
    return key.length + 2;
  }

  read(start: number, end: number): Uint8Array {
    const address = this.#addressOf(start);
    return end <= this.#pieceEnd
      ? this.#core.view(address, end - start)
      : this.copy(start, end);
  }

  /** A range in bytes of its own. */
  copy(start: number, end: number): Uint8Array {
    const bytes = new Uint8Array(end - start);
    for (let at = start; at < end; at = this.#pieceEnd) {
      const address = this.#addressOf(at);
      const length = Math.min(end, this.#pieceEnd) - at;
      bytes.set(this.#core.view(address, length), at - start);
    }
    return bytes;
  }

  parse(start: number, end: number): JsonValue {
    const length = end - start;
    if (length <= SAFE_DIGITS) {
      let value = 0;
      let at = start;
      for (; at < end; at++) {
        const digit = this.byteAt(at) - ZERO;
        if (digit < 0 || digit > 9) break;
        value = value * 10 + digit;
      }
      if (at === end) return value;
    } else this.work.step(length / CHARACTERS_A_STEP);
    this.work.noteParsed(length * HEAP_BYTES_PER_BYTE);
    return this.#shortString(start, end) ?? parseStored(this.read(start, end));
  }

  /** The string in a range, if it is short, ASCII and without escapes, as most names are. */
  #shortString(start: number, end: number): string | undefined {
    if (end - start > SHORT_STRING_BYTES_MAX) return undefined;
    if (this.byteAt(start) !== QUOTE) return undefined;
    let text = "";
    for (let at = start + 1; at < end - 1; at++) {
      const byte = this.byteAt(at);
      if (byte > 0x7f || byte === BACKSLASH) return undefined;
      text += String.fromCharCode(byte);
    }
    return text;
  }

  enclose(name: string | undefined, value: NewValue): Uint8Array {
    writer.begin(COMPACT);
    writer.syntax(",");
    if (name !== undefined) {
      writer.value(name);
      writer.syntax(":");
    }
    writer.value(value);
    writer.syntax(",");
    return writer.end();
  }

  put(start: number, end: number, value: NewValue): void {
    const bytes = value instanceof Span ? value : writer.write(value);
    this.splice(start, end, bytes);
  }

  splice(start: number, end: number, bytes: Uint8Array | Span = NOTHING): void {
    const { x } = this.#core;
    const { length } = bytes;
    const growth = length - (end - start);
    if (growth > 0 && !this.work.isReplay) {
      if (this.length + growth > TEXT_BYTES_MAX) throw exceeded("document");
    }
    const old = this.text;
    const isSpan = bytes instanceof Span;
    const source = isSpan ? bytes.source.text : 0;
    const from = isSpan ? bytes.start : this.#core.putBytes(bytes);
    if (!isSpan && from === 0) throw new OutOfMemory();
    if (!this.#isOwned) x.jsonTextRetain(old);
    this.#isOwned = true;
    const text = x.jsonTextSpliceFrom(old, start, end, source, from, length);
    if (text === 0) throw new OutOfMemory();
    this.version++;
    this.#text = text;
    this.#pieceEnd = 0;
    this.wideObjects = undefined;
  }

  /** Gives up its own text, if it has one, and the buffers of a long value. */
  close(): void {
    if (!this.#isOwned) return;
    this.#core.x.jsonTextRelease(this.#text);
    this.#text = this.#pieceEnd = 0;
    this.#isOwned = false;
    this.#core.scratch(0);
    writer.reset();
  }
}
