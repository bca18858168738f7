/**
 * Cuts a JSON text, which arrives in pieces from a file, into the containers and fragments of a paged
 * document (asm/types/json/paged.ts). It finds only where members end: the parser checks each.
 */

import { DOCUMENT_DEPTH_MAX } from "../limits.ts";
import { JsonSyntaxError } from "../problems.ts";
import type { Span } from "../span.ts";
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
} from "../syntax.ts";

const NOWHERE = -1;

/** Canonical text, or a new container that is empty so far. */
export type MemberValue = Uint8Array | Span | "array" | "object";

/** Takes the members of one container in order. For a container, it returns the sink of that. */
export type MemberSink = (
  key: Uint8Array | undefined,
  value: MemberValue,
) => MemberSink | undefined;

/** A container whose members are being read. */
interface Level {
  readonly sink: MemberSink;
  /** The byte that ends it; none does for the level of the whole text. */
  readonly closing: number;
  members: number;
  /** Whether the value of the current member has been added, as a container. */
  hasValue: boolean;
}

/** Validates a text of so many levels at most. The result is valid until the next call. */
export type Parse = (text: Uint8Array, depthMax: number) => Span;

function isBlank(bytes: Uint8Array): boolean {
  return bytes.every((byte) =>
    byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09
  );
}

function check(condition: boolean): void {
  if (!condition) throw new JsonSyntaxError("expected value");
}

/** Splits one value. Its methods throw `JsonSyntaxError`, whose message does not say where. */
export class TextSplitter {
  readonly #levels: Level[];
  readonly #fragmentBytes: number;
  readonly #parse: Parse;
  #bytes = new Uint8Array(0);
  #length = 0;
  /** Offsets of the current member: its start, its colon, its bracket or brace, and the next byte. */
  #start = 0;
  #colon = NOWHERE;
  #opening = NOWHERE;
  #at = 0;
  #depth = 0;
  #isInString = false;

  /** @param sink gets the value, without a key */
  constructor(sink: MemberSink, fragmentBytes: number, parse: Parse) {
    this.#parse = parse;
    this.#levels = [{ sink, closing: NOWHERE, members: 0, hasValue: false }];
    this.#fragmentBytes = fragmentBytes;
  }

  /** Takes the next bytes, which are copied before any sink is called. */
  push(piece: Uint8Array): void {
    this.#append(piece);
    const bytes = this.#bytes;
    while (this.#at < this.#length) {
      if (this.#isInString) {
        this.#passString();
        continue;
      }
      const at = this.#at++;
      const byte = bytes[at];
      if (this.#depth > 0 && at - this.#opening > this.#fragmentBytes) {
        this.#enter();
      } else if (byte === QUOTE) this.#isInString = true;
      else if (byte === OPEN_BRACKET || byte === OPEN_BRACE) {
        if (this.#depth++ === 0) this.#opening = at;
      } else if (byte === CLOSE_BRACKET || byte === CLOSE_BRACE) {
        if (this.#depth > 0) this.#depth--;
        else this.#leave(byte, at);
      } else if (this.#depth > 0) continue;
      else if (byte === COMMA) this.#endMember(at);
      else if (byte === COLON && this.#colon === NOWHERE) this.#colon = at;
    }
  }

  /** Goes to the end of a string, or of the bytes. */
  #passString(): void {
    const bytes = this.#bytes;
    const length = this.#length;
    let at = this.#at;
    while (at < length && bytes[at] !== QUOTE) {
      at += bytes[at] === BACKSLASH ? 2 : 1;
    }
    this.#isInString = at >= length;
    this.#at = this.#isInString ? at : at + 1;
  }

  /** The text is complete. */
  end(): void {
    check(this.#levels.length === 1 && this.#levels[0].members === 0);
    this.#endMember(this.#length);
  }

  #append(piece: Uint8Array): void {
    const start = this.#start;
    if (this.#length + piece.length > this.#bytes.length) {
      const kept = this.#bytes.subarray(start, this.#length);
      const needed = kept.length + piece.length;
      if (2 * needed > this.#bytes.length) {
        this.#bytes = new Uint8Array(
          needed + Math.max(needed / 2, kept.length),
        );
      }
      this.#bytes.set(kept);
      this.#length -= start;
      this.#start = 0;
      this.#at -= start;
      this.#opening -= start;
      if (this.#colon !== NOWHERE) this.#colon -= start;
    }
    this.#bytes.set(piece, this.#length);
    this.#length += piece.length;
  }

  #beginMember(at: number): void {
    this.#start = this.#at = at;
    this.#colon = NOWHERE;
    this.#depth = 0;
  }

  #canonical(text: Uint8Array): Span {
    const depthMax = DOCUMENT_DEPTH_MAX - (this.#levels.length - 1);
    return this.#parse(text, depthMax);
  }

  /** The key of the current member, and the text from behind that up to an offset. */
  #split(level: Level, end: number): [Uint8Array | undefined, Uint8Array] {
    const bytes = this.#bytes;
    if (level.closing !== CLOSE_BRACE) {
      return [undefined, bytes.subarray(this.#start, end)];
    }
    check(this.#colon !== NOWHERE);
    const key = this.#canonical(bytes.subarray(this.#start, this.#colon));
    check(key.firstByte === QUOTE);
    return [key.read().slice(), bytes.subarray(this.#colon + 1, end)];
  }

  /** The current member is too long for a fragment: its own members are read instead. */
  #enter(): void {
    const level = this.#levels.at(-1)!;
    const [key, before] = this.#split(level, this.#opening);
    check(isBlank(before) && !level.hasValue);
    check(this.#levels.length <= DOCUMENT_DEPTH_MAX);
    const isObject = this.#bytes[this.#opening] === OPEN_BRACE;
    level.hasValue = true;
    this.#levels.push({
      sink: level.sink(key, isObject ? "object" : "array")!,
      closing: isObject ? CLOSE_BRACE : CLOSE_BRACKET,
      members: 0,
      hasValue: false,
    });
    this.#beginMember(this.#opening + 1);
  }

  #leave(closing: number, at: number): void {
    const level = this.#levels.at(-1)!;
    check(closing === level.closing);
    const isEmpty = level.members === 0 && !level.hasValue &&
      isBlank(this.#bytes.subarray(this.#start, at));
    if (!isEmpty) this.#endMember(at);
    this.#levels.pop();
    this.#beginMember(at + 1);
  }

  #endMember(end: number): void {
    const level = this.#levels.at(-1)!;
    if (level.hasValue) check(isBlank(this.#bytes.subarray(this.#start, end)));
    else {
      const [key, value] = this.#split(level, end);
      level.sink(key, this.#canonical(value));
    }
    level.members++;
    level.hasValue = false;
    this.#beginMember(end + 1);
  }
}
