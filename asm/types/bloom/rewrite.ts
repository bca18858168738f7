/** Filters as `BF.LOADCHUNK` commands: the header, then each chunk in which a bit is set. */
import { allocBuffer, free } from "../../base/memory";
import { outFail } from "../../rdb/out";
import { chunkOffset, HEADER_ITERATOR, isHeaderNext, writeChunk, writeNextChunk } from "../../rewrite/load_chunk";
import { locate, locatedBytes } from "./chunks";
import { headerBytes, writeHeader } from "./header";
import { filterOf } from "./layout";

const COMMAND: string = "BF.LOADCHUNK";

/** Writes the next piece of a filter; true while there are more. */
export function rewriteFilter(entry: u32): bool {
  const filter = filterOf(entry);
  if (isHeaderNext()) {
    const header = allocBuffer(headerBytes(filter));
    if (header == 0) {
      outFail();
      return false;
    }
    writeHeader(filter, header);
    writeChunk(COMMAND, entry, HEADER_ITERATOR, header, headerBytes(filter));
    free(header);
  }
  const data = locate(filter, chunkOffset());
  writeNextChunk(COMMAND, entry, filter.pages, data, locatedBytes);
  return locate(filter, chunkOffset()) != 0;
}
