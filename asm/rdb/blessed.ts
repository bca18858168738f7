/**
 * Blessed keys behind the keys of a snapshot: an AUX field for each, which every
 * Redis passes over, or a command. The LSM store has such fields, too.
 */
import { bless, blessedScan } from "../keyspace/blessed";
import { databasesCount } from "../keyspace/database";
import {
  emittedAt,
  emittedCount,
  emittedLost,
  emittedReset,
} from "../structures/dict/dict_scan";
import { memberKey, memberKeyLength } from "../structures/dict/element";
import { keySlot } from "../base/crc16";
import { bulk, bulkInteger, bulkWord, command } from "../rewrite/out";
import {
  inputBegin,
  inputEnd,
  inputLeft,
  readByte,
  readLength,
  readString,
  textLength,
  textPtr,
} from "./input";
import { OPCODE_AUX, OPCODE_SELECTDB } from "./layout";
import { outFail, putByte, putLength, putString } from "./out";
import { problem, problemReset } from "./problem";

/** "blessed-key" */
const NAME: u32 = <u32> memory.data<u8>([
  98, 108, 101, 115, 115, 101, 100, 45, 107, 101, 121,
]);
const NAME_BYTES: u32 = 11;

/** Names taken from a database at a time. */
const NAMES_AT_ONCE: f64 = 1024;

/** Whether an AUX field is one of these. */
export function isBlessedField(name: u32, length: u32): bool {
  return length == NAME_BYTES && memory.compare(name, NAME, NAME_BYTES) == 0;
}

function writeField(name: u32): void {
  putByte(OPCODE_AUX);
  putString(NAME, NAME_BYTES);
  putString(memberKey(name), memberKeyLength(name));
}

function writeCommand(name: u32): void {
  command(4);
  bulkWord("BLESS");
  bulkWord("SET");
  bulk(memberKey(name), memberKeyLength(name));
  bulkWord("NO-EVICT");
}

function selectDatabase(db: u32, asCommands: bool): void {
  if (asCommands) {
    command(2);
    bulkWord("SELECT");
    bulkInteger(db);
  } else {
    putByte(OPCODE_SELECTDB);
    putLength(db);
  }
}

/**
 * Writes all blessed keys between `storedRecordsBegin` and `storedRecordsLength`
 * (stored_record.ts). `slots` is the address of a byte a slot, not 0 for those
 * wanted, or 0 for all keys.
 */
export function blessedWrite(asCommands: bool, slots: u32): void {
  for (let db: u32 = 0; db < databasesCount(); db++) {
    let isSelected = false;
    let cursor: u32 = 0;
    do {
      cursor = blessedScan(db, cursor, NAMES_AT_ONCE);
      if (emittedLost) outFail();
      for (let i: u32 = 0; i < emittedCount; i++) {
        const name = emittedAt(i);
        const slot = slots == 0
          ? 0
          : keySlot(memberKey(name), memberKeyLength(name));
        if (slots != 0 && load<u8>(slots + slot) == 0) continue;
        if (!isSelected) selectDatabase(db, asCommands);
        isSelected = true;
        if (asCommands) writeCommand(name);
        else writeField(name);
      }
    } while (cursor != 0);
  }
  emittedReset();
}

/**
 * Blesses the keys of fields that `blessedWrite` has written, which must be there.
 * False if the fields are damaged, or memory ran out.
 */
export function blessedRead(ptr: u32, length: u32): bool {
  let db: u32 = 0;
  let isWhole = true;
  problemReset();
  inputBegin(ptr, length);
  while (isWhole && inputLeft() != 0) {
    if (readByte() == OPCODE_SELECTDB) db = <u32>readLength();
    else {
      readString();
      readString();
      isWhole = problem == 0 && db < databasesCount() &&
        bless(db, textPtr, textLength) >= 0;
    }
  }
  inputEnd();
  return isWhole && problem == 0;
}
