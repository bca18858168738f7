/** Text files that people write: configurations, ACLs, certificates and secrets. */

import { type ByteString, fromBytes } from "./byte_string.ts";
import { FileError } from "./file_error.ts";
import type { Files } from "./interfaces.ts";

/** Files that have been concatenated have a byte order mark at the start of each part. */
const BYTE_ORDER_MARKS = /^\xef\xbb\xbf/gm;
/** A NUL ends a line's text, so it would hide what follows. */
const HIDDEN_TEXT = /\0[^\0\n]/;

/**
 * Returns the content with LF line ends and no UTF-8 byte order mark. All other bytes are
 * kept, since a name or a password may hold them. Throws {@linkcode FileError}.
 */
export function decodeTextFile(bytes: Uint8Array, path: string): ByteString {
  const content = fromBytes(bytes).replace(/\r\n?/g, "\n");
  if (!HIDDEN_TEXT.test(content)) return content.replace(BYTE_ORDER_MARKS, "");
  throw new FileError(
    "EILSEQ",
    path,
    "It contains NUL bytes, as UTF-16 does. Save it as UTF-8",
  );
}

/** {@linkcode decodeTextFile} for the file at a path. */
export function readTextFile(files: Files, path: string): ByteString {
  return decodeTextFile(files.readFile(path), path);
}
