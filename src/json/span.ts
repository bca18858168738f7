/** Values that a command is given. They go from text to text without becoming a tree or a string. */

import { OPEN_BRACE } from "./syntax.ts";
import type { JsonValue } from "./value.ts";

/** A count of members that no container reaches. */
export const ALL = 2 ** 30 - 1;
const LETTER_N = 0x6e;

/** A canonical text in the core (text/document.ts). */
export interface ReadableText {
  /** The core's rope. */
  readonly text: number;
  /** The container's commas that the last `seek` has reached. */
  readonly commasSeen: number;
  byteAt(offset: number): number;
  /** The offset behind the string that starts at one. */
  stringEnd(start: number): number;
  /** The separator that is `count` members behind one, or that of a key, or else the closing bracket. */
  seek(separator: number, count: number, key?: string): number;
  /** The bytes of a range, which must be used at once. */
  read(start: number, end: number): Uint8Array;
  /** The bytes of the characters of the string in a range. */
  stringBytes(range: { start: number; end: number }): number;
  /** The view or the scalar in a range. */
  valueIn(start: number, end: number): JsonValue;
}

/** What can be written to a document. */
export type NewValue = JsonValue | Span;

/** Members that follow each other in an array or object, between two of its commas or brackets. */
export interface Run {
  readonly container: Span;
  readonly from: number;
  to: number;
  count: number;
}

/** A range of a text that does not change: one value, unless it says otherwise. */
export class Span {
  #firstByte = 0;

  constructor(
    readonly source: ReadableText,
    readonly start: number,
    readonly end: number,
  ) {}

  get length(): number {
    return this.end - this.start;
  }

  get firstByte(): number {
    return this.#firstByte ||= this.source.byteAt(this.start);
  }

  get isObject(): boolean {
    return this.firstByte === OPEN_BRACE;
  }

  get isNull(): boolean {
    return this.firstByte === LETTER_N;
  }

  /** The bytes, which must be used at once. */
  read(): Uint8Array {
    return this.source.read(this.start, this.end);
  }

  toValue(): JsonValue {
    return this.source.valueIn(this.start, this.end);
  }

  /** All members of an array or object. */
  members(): Run {
    const to = this.end - 1;
    if (this.length > 2) this.source.seek(this.start, ALL);
    const count = this.length > 2 ? this.source.commasSeen + 1 : 0;
    return { container: this, from: this.start, to, count };
  }

  /** Calls back with each member of an array or object, or of a run of them. The name of an element is empty. */
  forEach(visit: (value: Span, name: Span) => void, run?: Run): void {
    const { source, isObject } = this;
    const to = run?.to ?? this.end - 1;
    for (let at = run?.from ?? this.start; at + 1 < to;) {
      const nameEnd = isObject ? source.stringEnd(at + 1) : at + 1;
      const name = new Span(source, at + 1, nameEnd);
      at = source.seek(at, 1);
      visit(new Span(source, nameEnd + (isObject ? 1 : 0), at), name);
    }
  }
}
