/** Reduces words to the terms of their stems. */

import { assert } from "../../base/assert.ts";
import {
  type ByteString,
  decodeText,
  fromText,
} from "../../base/byte_string.ts";
import { STEM_MARK } from "../model/document.ts";
import { ALGORITHMS } from "./snowball.ts";

/** A longer word is its own stem. */
const STEMMED_BYTES_MAX = 64;
/** The slots of a language's cache, as a power of two. */
const SLOT_BITS = 15;
/** A slot is a cache line: a header byte, then the word. The header is its length and `HAS_STEM`. */
const SLOT_BYTES = 64;
const HAS_STEM = 0x80;

export class Stemmer {
  readonly #algorithm: (word: string) => string;
  /** A direct-mapped cache. A `Map` would hash each word in the runtime, which costs more than stemming. */
  readonly #slots = new Uint8Array(SLOT_BYTES << SLOT_BITS);
  readonly #terms = new Array<string>(1 << SLOT_BITS).fill("");

  constructor(algorithm: (word: string) => string) {
    this.#algorithm = algorithm;
  }

  /** The term for the stem of a normalized word; empty if the word is its own stem. */
  termOf(word: string): string {
    const { length } = word;
    if (length > STEMMED_BYTES_MAX) return "";
    if (length >= SLOT_BYTES) return this.#stem(word);
    const slots = this.#slots;
    const slot = slotOf(word);
    const at = slot * SLOT_BYTES;
    let difference = slots[at] & ~HAS_STEM ^ length;
    for (let i = 0; i < length; i++) {
      difference |= slots[at + 1 + i] ^ word.charCodeAt(i);
    }
    if (difference === 0) return slots[at] & HAS_STEM ? this.#terms[slot] : "";
    const term = this.#stem(word);
    slots[at] = term === "" ? length : length | HAS_STEM;
    for (let i = 0; i < length; i++) slots[at + 1 + i] = word.charCodeAt(i);
    if (term !== "") this.#terms[slot] = term;
    return term;
  }

  #stem(word: ByteString): ByteString {
    // V8 keeps a whole document alive for a slice of it, so the stem is made of a copy.
    const text = decodeText(` ${word}`.slice(1));
    if (text === undefined) return "";
    const stem = this.#algorithm(text);
    return stem === text || stem === "" ? "" : STEM_MARK + fromText(stem);
  }
}

/** FNV-1a, mixed by Fibonacci hashing. A collision only costs a word its place in the cache. */
function slotOf(word: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < word.length; i++) {
    hash = Math.imul(hash ^ word.charCodeAt(i), 0x01000193);
  }
  return Math.imul(hash, 0x9e3779b1) >>> 32 - SLOT_BITS;
}

const stemmers = new Map<string, Stemmer>();

/** Whether a name in lower case is that of a supported language. */
export function isLanguage(name: string): boolean {
  return Object.hasOwn(ALGORITHMS, name);
}

export function stemmerOf(language: string): Stemmer {
  return stemmers.getOrInsertComputed(language, () => {
    assert(isLanguage(language), `No stemmer for ${language}`);
    return new Stemmer(ALGORITHMS[language]);
  });
}
