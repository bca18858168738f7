/** An RDB of no keys at all. */

import { toBytes } from "../../base/byte_string.ts";
import type { RdbSource } from "./load.ts";

/** `REDIS`, the version, the opcode for the end, and no checksum. */
const BYTES = toBytes(`REDIS0011\xff${"\0".repeat(8)}`);

export function noData(): RdbSource {
  let taken = 0;
  return {
    totalBytes: BYTES.length,
    read: (bytes) => {
      const piece = BYTES.subarray(taken, taken + bytes.length);
      bytes.set(piece);
      taken += piece.length;
      return piece.length;
    },
    close: () => {},
  };
}
