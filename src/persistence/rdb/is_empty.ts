/** Tells an RDB file without data from others by its header. */

import { fromBytes } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import { OPCODE_AUX, OPCODE_EOF } from "../../core/mod.ts";
import { LEDGER_AUX } from "./bytes.ts";
import { MAGIC_BYTES } from "./signature.ts";

/** The auxiliary fields of a file without data are much shorter. */
const HEADER_BYTES = 1024;
/** A first byte below this is a string's whole length. */
const SHORT_LENGTH_END = 0x40;
/** Bytes of a string that is stored as an integer, by its first byte. */
const INTEGER_BYTES: Readonly<Record<number, number>> = {
  0xc0: 1,
  0xc1: 2,
  0xc2: 4,
};

/** Whether the file ends after its auxiliary fields; false if in doubt. Throws `FileError`. */
export function isEmptyRdb(files: Files, path: string): boolean {
  const bytes = new Uint8Array(HEADER_BYTES);
  const file = files.openToRead(path);
  try {
    file.read(bytes);
  } finally {
    file.close();
  }
  const skipString = (at: number) =>
    at + 1 +
    (bytes[at] < SHORT_LENGTH_END
      ? bytes[at]
      : INTEGER_BYTES[bytes[at]] ?? HEADER_BYTES);
  let at = MAGIC_BYTES;
  while (bytes[at] === OPCODE_AUX) {
    const valueAt = skipString(at + 1);
    if (fromBytes(bytes.subarray(at + 2, valueAt)) === LEDGER_AUX) return false;
    at = skipString(valueAt);
  }
  return bytes[at] === OPCODE_EOF;
}
