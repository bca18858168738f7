/** Writing payloads of DUMP (payload.ts has their form). */
import { crc64 } from "../base/crc64";
import { entryIsPaged, entryType, valuePtr } from "../keyspace/entry";
import { pagedOperations } from "../paged/operations";
import { pagedUsage } from "../paged/value";
import { goOnAt, part, place } from "../rewrite/progress";
import { encodeAs, rdbTypeOf } from "./encode";
import { RDB_HASH_VALKEY, RDB_VERSION, RDB_VERSION_VALKEY } from "./layout";
import {
  outFailed,
  outFree,
  outSwap,
  outTruncate,
  put64Bits,
  putByte,
  rdbOutData,
  rdbOutLength,
  rdbOutReset,
} from "./out";
import { FORM_AIKV, typeFor } from "./record";
import { spill, spillAllow } from "./spill";

/** Where the last `dump` wrote, to be forgotten with `dumpDone`. */
let dumpStart: u32 = 0;

/**
 * Writes the payload of an entry for a reader, FORM_* of record.ts; its bytes, or 0 when
 * out of memory. `dumpDone` must follow, also after a page has thrown.
 */
export function dump(entry: u32, form: u32): u32 {
  dumpStart = rdbOutLength();
  const type = typeFor(entry, form);
  putByte(type);
  encodeAs(entry, type);
  putFooter(dumpStart, type == RDB_HASH_VALKEY ? RDB_VERSION_VALKEY : RDB_VERSION);
  return dumpEnd();
}

/**
 * Spills the payload of an entry, without its checksum, to the host, so that it need not fit
 * the heap; false when out of memory. `dumpSpillDone` must follow, also after a page has thrown.
 */
export function dumpSpill(entry: u32): bool {
  // A snapshot's pending records are not to be spilled with it.
  outSwap();
  spillAllow(true);
  const type = typeFor(entry, FORM_AIKV);
  putByte(type);
  encodeAs(entry, type);
  putVersion(RDB_VERSION);
  spill(0, 0);
  return !outFailed();
}

export function dumpSpillDone(): void {
  spillAllow(false);
  outFree();
  outSwap();
}

/** The bytes of a paged value's records, about, without reading them; 0 for any other value. */
export function dumpPagedUsage(entry: u32): f64 {
  return entryIsPaged(entry) ? pagedUsage(valuePtr(entry)) : 0;
}

/**
 * The bytes of a paged value in a payload, counted piece by piece; 0 when out of memory.
 * `dumpDone` must follow.
 */
export function dumpPagedBytes(entry: u32): f64 {
  dumpStart = rdbOutLength();
  const type = rdbTypeOf(entry);
  let bytes: f64 = 0;
  // A snapshot may be within another value.
  const partBefore = part;
  const placeBefore = place;
  goOnAt(0, 0);
  for (let hasMore = true; hasMore && !outFailed();) {
    hasMore = pagedOperations(entryType(entry)).savePiece(entry, type);
    bytes += <f64>(rdbOutLength() - dumpStart);
    if (!outFailed()) outTruncate(dumpStart);
  }
  goOnAt(partBefore, placeBefore);
  return outFailed() ? 0 : bytes;
}

/** Writes the payload of an entry behind what is there. */
export function dumpAppend(entry: u32): void {
  const start = rdbOutLength();
  const type = rdbTypeOf(entry);
  putByte(type);
  encodeAs(entry, type);
  putFooter(start);
}

/** Writes the first field of a footer. */
export function putVersion(version: u32): void {
  putByte(version);
  putByte(version >> 8);
}

function putFooter(start: u32, version: u32 = RDB_VERSION): void {
  putVersion(version);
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

/** Forgets the payload, and gives a large buffer back unless a snapshot has bytes in it. */
export function dumpDone(): void {
  if (dumpStart == 0) rdbOutReset();
  else outTruncate(dumpStart);
}
