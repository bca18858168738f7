/** Splits byte strings of UTF-8 into words, and normalizes them. */

import { type ByteString, decodeText, fromText } from "./byte_string.ts";

const SEPARATORS = " \t\n\r,./(){}[]:;~!@#$%^&*-=+|'`\"<>?";
const BACKSLASH = 0x5c;

/** The classes of bytes. A word of only `PLAIN` bytes is already normalized. */
const PLAIN = 0;
const UPPER_CASE = 1;
const SPECIAL = 2;
const SEPARATOR = 4;

const CLASSES = Uint8Array.from({ length: 256 }, (_, byte) => {
  if (SEPARATORS.includes(String.fromCharCode(byte))) return SEPARATOR;
  if (byte < 0x20 || byte > 0x7e || byte === BACKSLASH) return SPECIAL;
  return byte >= 0x41 && byte <= 0x5a ? UPPER_CASE : PLAIN;
});

const NON_ASCII = /[\x80-\xff]/;
/** Control characters and U+FEFF, which are invisible in a text. */
// deno-lint-ignore no-control-regex
const INVISIBLE = /[\x00-\x1f\x7f]|\xef\xbb\xbf/g;
/** Well-formed UTF-8 (RFC 3629), in runs that the matcher's stack has room for. */
const WELL_FORMED =
  /(?:[^\x80-\xff]|[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]|\xed[\x80-\x9f])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}){1,4096}/g;

export function isSeparator(text: string, at: number): boolean {
  return CLASSES[text.charCodeAt(at)] === SEPARATOR;
}

/** Unicode lower case. Bytes that are not part of a character stay as they are. */
export function foldCase(bytes: ByteString): ByteString {
  if (!NON_ASCII.test(bytes)) return bytes.toLowerCase();
  return bytes.replace(WELL_FORMED, foldRun);
}

function foldRun(run: ByteString): ByteString {
  // The lower case of a sigma would depend on its position, which a prefix does not know.
  return fromText(decodeText(run)!.toLowerCase().replaceAll("ς", "σ"));
}

/** The form in which a word is indexed: in lower case and without invisible characters. */
export function normalize(word: ByteString): ByteString {
  return foldCase(word.replace(INVISIBLE, ""));
}

/** A cursor over the words of a text. A backslash makes the next byte part of the word. */
export class Words {
  readonly #text: string;
  /** The bytes of the text from which the current word was read. */
  start = 0;
  end = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Returns the next word, normalized and not empty, or undefined at the end. */
  next(): string | undefined {
    const text = this.#text;
    for (let at = this.end; at < text.length; at++) {
      const start = at;
      let classes = PLAIN;
      for (; at < text.length; at++) {
        const byte = text.charCodeAt(at);
        if (CLASSES[byte] === SEPARATOR) break;
        classes |= CLASSES[byte];
        if (byte === BACKSLASH && at + 1 < text.length) at++;
      }
      if (at === start) continue;
      let word = text.slice(start, at);
      if (classes === UPPER_CASE) word = word.toLowerCase();
      else if (classes !== PLAIN) {
        word = normalize(word.replace(/\\(.?)/gs, "$1"));
        if (word === "") continue;
      }
      this.start = start;
      this.end = at;
      return word;
    }
    return undefined;
  }
}
