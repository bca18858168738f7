/** Reduces words to the terms of their sounds, by Philips's Double Metaphone. */

import { doubleMetaphone } from "double-metaphone";
import {
  type ByteString,
  decodeText,
  fromText,
} from "../../base/byte_string.ts";
import { SOUND_MARK } from "../model/document.ts";

const WORD_BYTES_MAX = 64;

/** The term for the primary code of a normalized word; empty if it has none. */
export function soundOf(word: ByteString): ByteString {
  const text = word.length > WORD_BYTES_MAX ? undefined : decodeText(word);
  if (text === undefined) return "";
  const [code] = doubleMetaphone(text);
  return code === "" ? "" : SOUND_MARK + fromText(code);
}
