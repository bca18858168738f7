/** Finds the ledger of transactions in the header of an RDB file that AiKv has written. */

import { concatenated, fromBytes } from "../../base/byte_string.ts";
import { OPCODE_AUX } from "../../core/mod.ts";
import { LEDGER_AUX } from "./bytes.ts";
import { MAGIC_BYTES } from "./signature.ts";

/** First bytes below these begin a length of 6 and of 14 bits; the second begins one of 32. */
const LENGTH_14 = 0x40;
const LENGTH_32 = 0x80;

/**
 * The ledger, which is empty if the header has none. Undefined if `start` ends within the
 * header, or that has a string in an encoding that AiKv does not use there.
 */
export function ledgerInHeader(start: Uint8Array): Uint8Array | undefined {
  let at = MAGIC_BYTES;
  const readString = (): Uint8Array => {
    const first = start[at++];
    let length = first % LENGTH_14;
    const more = first < LENGTH_14 ? 0 : first < LENGTH_32 ? 1 : 4;
    for (let index = 0; index < more; index++) {
      length = length * 256 + start[at++];
    }
    at = first <= LENGTH_32 ? at + length : NaN;
    return start.subarray(at - length, at);
  };
  const pieces: Uint8Array[] = [];
  while (start[at] === OPCODE_AUX) {
    at++;
    const name = fromBytes(readString());
    const value = readString();
    if (name === LEDGER_AUX) pieces.push(value);
  }
  return at < start.length ? concatenated(pieces) : undefined;
}
