/** Finding the chunks of a dump (rewrite/load_chunk.ts) in the sub-filters, and rewriting a filter. */
import { chunkOffset, HEADER_ITERATOR, isHeaderNext, writeChunk, writeNextChunk } from "../../rewrite/load_chunk";
import { CUCKOO_HEADER_BYTES } from "./constants";
import { headerOf } from "./header";
import { bytesOf, Filter, filterOf, slotsOf } from "./layout";

const COMMAND: string = "CF.LOADCHUNK";

/** Bytes from the place that `locate` has returned to the end of its sub-filter. */
export let locatedBytes: u32 = 0;

/** The place of the slot at an offset; 0 if the filter has no such slot. */
export function locate(filter: Filter, offset: u64): u64 {
  let sub: u32 = 0;
  if (filter.expansion == 1) {
    // There may be thousands of sub-filters, but they have one length.
    const bytes = <u64>bytesOf(filter, 0);
    sub = <u32>min<u64>(offset / bytes, <u64>filter.subFilterCount);
    offset %= bytes;
  }
  for (; sub < filter.subFilterCount; sub++) {
    const bytes = bytesOf(filter, sub);
    if (offset < <u64>bytes) {
      locatedBytes = bytes - <u32>offset;
      return slotsOf(filter, sub) + offset;
    }
    offset -= <u64>bytes;
  }
  locatedBytes = 0;
  return 0;
}

/** Writes the next piece of a filter; true while there are more. */
export function rewriteFilter(entry: u32): bool {
  const filter = filterOf(entry);
  if (isHeaderNext()) {
    writeChunk(COMMAND, entry, HEADER_ITERATOR, headerOf(filter), CUCKOO_HEADER_BYTES);
  }
  const data = locate(filter, chunkOffset());
  writeNextChunk(COMMAND, entry, filter.pages, data, locatedBytes);
  return locate(filter, chunkOffset()) != 0;
}
