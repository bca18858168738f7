/** The form that byte strings have in the JSON headers of an archive. */

import {
  type ByteString,
  decodeText,
  fromText,
  type Text,
} from "../../../base/byte_string.ts";

/** Text that stands for its UTF-8, or else the bytes, one in each character. */
export type StoredName = Text | { readonly bytes: ByteString };

/** Releases up to 0.6.0 stored this character in place of any bytes that are not UTF-8. */
const REPLACEMENT = "\ufffd";

export function encodeName(bytes: ByteString): StoredName {
  const text = decodeText(bytes);
  return text === undefined || text.includes(REPLACEMENT) ? { bytes } : text;
}

export function decodeName(stored: StoredName): ByteString {
  return typeof stored === "string" ? fromText(stored) : stored.bytes;
}

/** The reason why such a name cannot be restored, for messages. */
export const MANGLED =
  "a release before 0.7.0 archived it without its bytes that are not UTF-8";

/** Whether the release that stored a name has lost some of its bytes. */
export function isMangled(stored: StoredName): boolean {
  return typeof stored === "string" && stored.includes(REPLACEMENT);
}
