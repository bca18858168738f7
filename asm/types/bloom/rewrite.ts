/** Filters as `BF.LOADCHUNK` commands: the header, then each chunk in which a bit is set. */
import { allocBuffer, free } from "../../base/memory";
import { outFail } from "../../rdb/out";
import { bulk, bulkInteger, bulkKey, bulkWord, command } from "../../rewrite/out";
import { goOnAt, part, place } from "../../rewrite/progress";
import { HEADER_ITERATOR, locate, locatedBytes } from "./chunks";
import { headerBytes, writeHeader } from "./header";
import { filterOf } from "./layout";

const CHUNK_BYTES_MAX: u32 = 256 * 1024;
const PART_HEADER: u32 = 0;
const PART_BITS: u32 = 1;

function writeChunk(entry: u32, iterator: i64, data: u32, length: u32): void {
  command(4);
  bulkWord("BF.LOADCHUNK");
  bulkKey(entry);
  bulkInteger(iterator);
  bulk(data, length);
}

function isZero(data: u32, length: u32): bool {
  let i: u32 = 0;
  while (i + 8 <= length && load<u64>(data + i) == 0) i += 8;
  while (i < length && load<u8>(data + i) == 0) i++;
  return i == length;
}

/** Writes the next piece of a filter; true while there are more. `place` is an offset. */
export function rewriteFilter(entry: u32): bool {
  const filter = filterOf(entry);
  if (part == PART_HEADER) {
    const header = allocBuffer(headerBytes(filter));
    if (header == 0) {
      outFail();
      return false;
    }
    writeHeader(filter, header);
    writeChunk(entry, HEADER_ITERATOR, header, headerBytes(filter));
    free(header);
  }
  const data = locate(filter, place);
  const length = min<u32>(locatedBytes, CHUNK_BYTES_MAX);
  const end = place + length;
  if (!isZero(data, length)) writeChunk(entry, HEADER_ITERATOR + <i64>end, data, length);
  goOnAt(PART_BITS, end);
  return locate(filter, end) != 0;
}
