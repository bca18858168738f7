/** Reduces words to the terms of their sounds, by Philips's Double Metaphone. */

import { doubleMetaphone } from "double-metaphone";
import { fromText, toText } from "../../base/byte_string.ts";
import { SOUND_MARK } from "../model/document.ts";

const WORD_BYTES_MAX = 64;

/** The term for the primary code of a normalized word; empty if it has none. */
export function soundOf(word: string): string {
  if (word.length > WORD_BYTES_MAX) return "";
  const [code] = doubleMetaphone(toText(word));
  return code === "" ? "" : SOUND_MARK + fromText(code);
}
