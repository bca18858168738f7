/** Reads the header of an RDB from its first bytes, without a core to load it into. */

import { concatenated, fromBytes } from "../../base/byte_string.ts";
import { MODULE_OPCODE, RdbReader } from "../../base/rdb_fields.ts";
import {
  OPCODE_AUX,
  OPCODE_EOF,
  OPCODE_FUNCTION_2,
  OPCODE_RESIZEDB,
  OPCODE_SELECTDB,
} from "../../core/mod.ts";
import { LEDGER_AUX } from "./bytes.ts";
import { MAGIC_BYTES } from "./signature.ts";

const OPCODE_MODULE_AUX = 247;

/** What a header says. AiKv counts the keys of all databases there, and Redis those of the first. */
export interface ScannedHeader {
  /** The ledger of transactions; empty if there is none. */
  readonly ledger: Uint8Array;
  readonly keys: number;
  /** They are all keys of the databases before this one. */
  readonly endDb: number;
}

function skipModuleData(reader: RdbReader): void {
  reader.id();
  for (let opcode; (opcode = reader.length()) !== MODULE_OPCODE.end;) {
    reader.moduleValue(opcode);
  }
}

/** Undefined if `start` ends within the header. */
export function scanHeader(start: Uint8Array): ScannedHeader | undefined {
  // AiKv compresses no string in a header, and those of others are skipped.
  const reader = new RdbReader(start, (packed) => packed);
  reader.at = MAGIC_BYTES;
  const ledger: Uint8Array[] = [];
  let keys = 0;
  let db = 0;
  let endDb = 0;
  try {
    for (;;) {
      const opcode = reader.byte();
      if (opcode === OPCODE_AUX) {
        const [name, value] = [reader.string(), reader.string()];
        if (fromBytes(name) === LEDGER_AUX) ledger.push(value);
      } else if (opcode === OPCODE_FUNCTION_2) reader.string();
      else if (opcode === OPCODE_MODULE_AUX) skipModuleData(reader);
      else if (opcode === OPCODE_SELECTDB) {
        db = reader.length();
        // Only a header that has counted all databases returns to one of them.
        if (db < endDb) break;
      } else if (opcode === OPCODE_RESIZEDB) {
        keys += reader.length();
        // Those that expire.
        reader.length();
        endDb = db + 1;
      } else if (opcode === OPCODE_EOF) break;
      else return { ledger: concatenated(ledger), keys, endDb };
    }
    return { ledger: concatenated(ledger), keys, endDb: Infinity };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
