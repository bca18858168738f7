/** A value as its payload, for types that other commands cannot recreate, or only slowly. */
import { memoryBufferMax } from "../base/memory";
import { entryIsPaged, entryType } from "../keyspace/entry";
import { pagedOperations } from "../paged/operations";
import { dumpAppend, putVersion } from "../rdb/dump";
import { rdbTypeOf } from "../rdb/encode";
import { RDB_VERSION } from "../rdb/layout";
import { outFailed, put64Bits, putByte, putRaw, rdbOutData, rdbOutLength } from "../rdb/out";
import { bulkInteger, bulkKey, bulkWord, command, LINE_END, writeHeader } from "./out";
import { part, place } from "./progress";

/** `$`, a length and the end of the line, at most. */
const HEADER_BYTES: u32 = 16;
const HEADER: u32 = <u32>memory.data(HEADER_BYTES, 16);

/** Writes an entry as one RESTORE. */
export function writeRestore(entry: u32): void {
  command(4);
  bulkWord("RESTORE");
  bulkKey(entry);
  bulkInteger(0);
  const start = rdbOutLength();
  dumpAppend(entry);
  endBulk(start);
}

/** The largest whole value in one RESTORE, in buffers: an eighth of the heap, which holds it four times. */
const WHOLE_BUFFERS_MAX: f64 = 64;
const CHUNK_BYTES: u32 = 1024 * 1024;

/**
 * The `rewrite` of a value whose payload has about so many bytes: one RESTORE, or
 * the next chunk, which the type's `savePiece` makes. True while more remain.
 */
export function writePayload(entry: u32, bytes: f64): bool {
  const isFirst = part == 0 && place == 0;
  if (isFirst && bytes <= (entryIsPaged(entry) ? 1 : WHOLE_BUFFERS_MAX) * <f64>memoryBufferMax()) {
    writeRestore(entry);
    return false;
  }
  const start = beginChunk(entry);
  if (isFirst) putByte(rdbTypeOf(entry));
  while (pagedOperations(entryType(entry)).savePiece(entry, rdbTypeOf(entry))) {
    if (rdbOutLength() - start < CHUNK_BYTES && !outFailed()) continue;
    endBulk(start);
    return true;
  }
  endChunks(entry, start);
  return false;
}

/** Begins the RPUSH of a chunk of a payload. Returns the argument of `endBulk` or `endChunks`. */
function beginChunk(entry: u32): u32 {
  command(3);
  bulkWord("RPUSH");
  bulkKey(entry);
  return rdbOutLength();
}

/** Ends the last chunk with a footer without a checksum, and turns the list into the value. */
function endChunks(entry: u32, start: u32): void {
  putVersion(RDB_VERSION);
  put64Bits(0);
  endBulk(start);
  command(5);
  bulkWord("RESTORE-CHUNKS");
  bulkKey(entry);
  bulkInteger(0);
  bulkKey(entry);
  bulkWord("REPLACE");
}

/** Makes an argument of the output from `start` on. */
export function endBulk(start: u32): void {
  const length = rdbOutLength() - start;
  const header = writeHeader(HEADER, 0x24, length);
  // Its length stands in front, but is known only now.
  putRaw(HEADER, header);
  if (outFailed()) return;
  const payload = rdbOutData() + start;
  memory.copy(payload + header, payload, length);
  memory.copy(payload, HEADER, header);
  putRaw(LINE_END, 2);
}
