/** Writing payloads of DUMP (payload.ts has their form). */
import { crc64 } from "../base/crc64";
import { encodeAs, rdbTypeOf } from "./encode";
import { RDB_HASH_VALKEY, RDB_VERSION, RDB_VERSION_VALKEY } from "./layout";
import {
  outFailed,
  outTruncate,
  put64Bits,
  putByte,
  rdbOutData,
  rdbOutLength,
} from "./out";
import { documentType, FORM_AIKV, putDocument, typeFor } from "./record";

/** Where the last `dump` wrote, to be forgotten with `dumpDone`. */
let dumpStart: u32 = 0;

/**
 * Writes the payload of an entry for a reader, FORM_* of record.ts; its bytes, or 0 when
 * out of memory. `dumpDone` must follow.
 */
export function dump(entry: u32, form: u32): u32 {
  dumpStart = rdbOutLength();
  const type = typeFor(entry, form);
  putByte(type);
  encodeAs(entry, type);
  putFooter(dumpStart, type == RDB_HASH_VALKEY ? RDB_VERSION_VALKEY : RDB_VERSION);
  return dumpEnd();
}

/** Writes the payload of an entry behind what is there. */
export function dumpAppend(entry: u32): void {
  const start = rdbOutLength();
  const type = rdbTypeOf(entry);
  putByte(type);
  encodeAs(entry, type);
  putFooter(start);
}

/** `dump` of a document of this text. */
export function dumpDocument(text: u32, length: u32): u32 {
  dumpStart = rdbOutLength();
  putByte(documentType(FORM_AIKV));
  putDocument(text, length);
  putFooter(dumpStart);
  return dumpEnd();
}

function putFooter(start: u32, version: u32 = RDB_VERSION): void {
  putByte(version);
  putByte(version >> 8);
  put64Bits(crc64(0, rdbOutData() + start, rdbOutLength() - start));
}

function dumpEnd(): u32 {
  if (!outFailed()) return rdbOutLength() - dumpStart;
  outTruncate(dumpStart);
  return 0;
}

/** Where the payload stands. */
export function dumpData(): u32 {
  return rdbOutData() + dumpStart;
}

export function dumpDone(): void {
  outTruncate(dumpStart);
}
