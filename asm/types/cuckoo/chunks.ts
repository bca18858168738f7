/** Finding the chunks of a dump (rewrite/load_chunk.ts) in the sub-filters, and rewriting a filter. */
import { HEADER_ITERATOR, isHeaderNext, writeChunk, writeNextChunk } from "../../rewrite/load_chunk";
import { place } from "../../rewrite/progress";
import { CUCKOO_HEADER_BYTES } from "./constants";
import { headerOf } from "./header";
import { bytesOf, Filter, filterOf, slotsOf } from "./layout";

const COMMAND: string = "CF.LOADCHUNK";

/** Bytes from the address that `locate` has returned to the end of its sub-filter. */
export let locatedBytes: u32 = 0;

/** The address of the slot at an offset; 0 if the filter has no such slot. */
export function locate(filter: Filter, offset: u64): u32 {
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
      return slotsOf(filter, sub) + <u32>offset;
    }
    offset -= <u64>bytes;
  }
  locatedBytes = 0;
  return 0;
}

/** Writes the next piece of a filter; true while there are more. `place` is an offset. */
export function rewriteFilter(entry: u32): bool {
  const filter = filterOf(entry);
  if (isHeaderNext()) {
    writeChunk(COMMAND, entry, HEADER_ITERATOR, headerOf(filter), CUCKOO_HEADER_BYTES);
  }
  const data = locate(filter, place);
  writeNextChunk(COMMAND, entry, data, locatedBytes);
  return locate(filter, place) != 0;
}
