/** Text files that people write: configurations, ACLs, certificates and secrets. */

import { fromBytes, fromText } from "./byte_string.ts";

/** Files that have been concatenated have a byte order mark at the start of each part. */
const BYTE_ORDER_MARKS = /^\xef\xbb\xbf/gm;

/** UTF-16 shows in its byte order mark, or in the zero byte of a first ASCII character. */
function utf16Of([first, second]: Uint8Array): string | undefined {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";
  if (first > 0 && second === 0) return "utf-16le";
  return first === 0 && second > 0 ? "utf-16be" : undefined;
}

/**
 * Returns the content as a byte string with LF line ends and no byte order mark. UTF-16
 * becomes UTF-8. The bytes of any other encoding are kept, since a password may hold them.
 */
export function decodeTextFile(bytes: Uint8Array): string {
  const encoding = utf16Of(bytes);
  const content = encoding === undefined
    ? fromBytes(bytes)
    : fromText(new TextDecoder(encoding).decode(bytes));
  return content.replace(/\r\n?/g, "\n").replace(BYTE_ORDER_MARKS, "");
}
