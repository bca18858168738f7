/** The operations of cuckoo filters (types/flat_type.ts). */
import { usableSize } from "../../base/memory";
import { DefragCursor, relocate, relocateAt, workIsOver } from "../../base/relocation";
import { digestMix } from "../../base/sha1";
import { addKeepingKernel, addReadingKernel } from "../../commands/kernels";
import { FLAT_BYTES_MAX, flatDigest } from "../../paged/flat";
import { Loading } from "../../rdb/loading";
import { registerFlatType } from "../flat_type";
import { registerModule } from "../table";
import { rewriteFilter } from "./chunks";
import { CUCKOO_HEADER_BYTES } from "./constants";
import { filterFree, filterLike } from "./filter";
import { headerOf } from "./header";
import { laneCfAdd, laneCfExists } from "./lane";
import { areValid, bytesOf, directorySlot, Filter, fits, slotsOf } from "./layout";
import { loadFilterPart, MODULE_TYPE, saveBeforeSlots, VERSIONS_READ } from "./rdb";
import { TYPE_CUCKOO } from "./tag";

/** Results of `check`. */
const CHECK_PARAMETERS: u32 = 1;
const CHECK_DIRECTORY: u32 = 2;
const CHECK_BLOCK: u32 = 3;

@unmanaged
export class CuckooOperations {
  tag(): u32 {
    return TYPE_CUCKOO;
  }

  pages(value: u32): u32 {
    return changetype<Filter>(value).pages;
  }

  arrayCount(value: u32): u32 {
    return changetype<Filter>(value).subFilterCount;
  }

  arrayAt(value: u32, index: u32): u64 {
    return slotsOf(changetype<Filter>(value), index);
  }

  arrayBytes(value: u32, index: u32): u32 {
    return bytesOf(changetype<Filter>(value), index);
  }

  shell(value: u32, pages: u32): u32 {
    const filter = changetype<Filter>(value);
    return changetype<u32>(filterLike(filter, filter.subFilterCount, pages));
  }

  saveBefore(value: u32, index: u32): void {
    saveBeforeSlots(changetype<Filter>(value), index);
  }

  loadPart(loading: Loading): bool {
    return loadFilterPart(loading);
  }

  length(value: u32): u32 {
    return changetype<Filter>(value).subFilterCount;
  }

  memory(value: u32): f64 {
    const filter = changetype<Filter>(value);
    if (filter.pages != 0) return <f64>usableSize(value);
    let bytes = <f64>usableSize(value) + <f64>usableSize(filter.directory);
    for (let sub: u32 = 0; sub < filter.subFilterCount; sub++) {
      bytes += <f64>usableSize(<u32>slotsOf(filter, sub));
    }
    return bytes;
  }

  freeSome(value: u32, _limit: u32): bool {
    filterFree(changetype<Filter>(value));
    return false;
  }

  rewrite(entry: u32): bool {
    return rewriteFilter(entry);
  }

  digest(digest: u32, value: u32): bool {
    const filter = changetype<Filter>(value);
    digestMix(digest, headerOf(filter), CUCKOO_HEADER_BYTES);
    for (let sub: u32 = 0; sub < filter.subFilterCount; sub++) {
      flatDigest(digest, filter.pages, slotsOf(filter, sub), bytesOf(filter, sub));
    }
    return true;
  }

  check(value: u32): u32 {
    const filter = changetype<Filter>(value);
    const count = filter.subFilterCount;
    if (!areValid(filter, count) || !fits(filter, count - 1, <f64>FLAT_BYTES_MAX)) return CHECK_PARAMETERS;
    if (filter.pages != 0) return 0;
    const capacity = filter.directoryCapacity;
    if (count > capacity || usableSize(filter.directory) < capacity << 2) return CHECK_DIRECTORY;
    for (let sub: u32 = 0; sub < count; sub++) {
      if (usableSize(<u32>slotsOf(filter, sub)) < bytesOf(filter, sub)) return CHECK_BLOCK;
    }
    return 0;
  }
}

/** The cursor's position is a sub-filter. */
function filterDefrag(_encoding: u32, value: u32, cursor: DefragCursor): bool {
  const filter = changetype<Filter>(value);
  if (cursor.position == 0) filter.directory = relocate(filter.directory);
  while (cursor.position < filter.subFilterCount) {
    relocateAt(directorySlot(filter, cursor.position++));
    if (workIsOver()) return true;
  }
  return false;
}

export function registerCuckoo(): void {
  const type = registerFlatType<CuckooOperations>();
  type.defrag = filterDefrag;
  registerModule(TYPE_CUCKOO, MODULE_TYPE, VERSIONS_READ);
  addReadingKernel("cf.exists", laneCfExists);
  addKeepingKernel("cf.add", laneCfAdd);
}
