/** The operations that every type has, for cuckoo filters (types/table.ts). */
import { usableSize } from "../../base/memory";
import { DefragCursor, relocate, relocateAt, workIsOver } from "../../base/relocation";
import { digestMix } from "../../base/sha1";
import { addKeepingKernel, addReadingKernel } from "../../commands/kernels";
import { ENCODING_RAW } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { loaded, registerModule, registerType } from "../table";
import { rewriteFilter } from "./chunks";
import { CUCKOO_HEADER_BYTES } from "./constants";
import { filterFree, filterLike } from "./filter";
import { headerOf } from "./header";
import { laneCfAdd, laneCfExists } from "./lane";
import { areValid, bytesOf, directorySlot, Filter, filterOf, fits, slotsOf } from "./layout";
import { loadFilter, MODULE_TYPE, saveFilter, VERSIONS_READ } from "./rdb";
import { TYPE_CUCKOO } from "./tag";

/** Results of `check`. */
const CHECK_PARAMETERS: u32 = 1;
const CHECK_DIRECTORY: u32 = 2;
const CHECK_BLOCK: u32 = 3;

@unmanaged
export class CuckooOperations {
  /** The work of freeing a filter depends on its sub-filters, not on its items. */
  length(_encoding: u32, value: u32): u32 {
    return changetype<Filter>(value).subFilterCount;
  }

  memory(_encoding: u32, value: u32): f64 {
    const filter = changetype<Filter>(value);
    let bytes = <f64>usableSize(value) + <f64>usableSize(filter.directory);
    for (let sub: u32 = 0; sub < filter.subFilterCount; sub++) {
      bytes += <f64>usableSize(slotsOf(filter, sub));
    }
    return bytes;
  }

  copy(_encoding: u32, value: u32): u32 {
    const filter = changetype<Filter>(value);
    const wasOpen = undoSuspend();
    const copy = filterLike(filter, filter.subFilterCount, true);
    undoResume(wasOpen);
    return changetype<u32>(copy);
  }

  freeSome(_encoding: u32, value: u32, _limit: u32): bool {
    filterFree(changetype<Filter>(value));
    return false;
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    saveFilter(filterOf(entry));
  }

  load(_rdbType: u32, version: u32): u64 {
    return loaded(ENCODING_RAW, changetype<u32>(loadFilter(version)));
  }

  rewrite(entry: u32): bool {
    return rewriteFilter(entry);
  }

  digest(digest: u32, entry: u32): bool {
    const filter = filterOf(entry);
    digestMix(digest, headerOf(filter), CUCKOO_HEADER_BYTES);
    for (let sub: u32 = 0; sub < filter.subFilterCount; sub++) {
      digestMix(digest, slotsOf(filter, sub), bytesOf(filter, sub));
    }
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    const filter = filterOf(entry);
    const count = filter.subFilterCount;
    if (!areValid(filter, count) || !fits(filter, count - 1)) return CHECK_PARAMETERS;
    const capacity = filter.directoryCapacity;
    if (count > capacity || usableSize(filter.directory) < capacity << 2) return CHECK_DIRECTORY;
    for (let sub: u32 = 0; sub < count; sub++) {
      if (usableSize(slotsOf(filter, sub)) < bytesOf(filter, sub)) return CHECK_BLOCK;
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
  const type = registerType<CuckooOperations>(TYPE_CUCKOO);
  type.defrag = filterDefrag;
  registerModule(TYPE_CUCKOO, MODULE_TYPE, VERSIONS_READ);
  addReadingKernel("cf.exists", laneCfExists);
  addKeepingKernel("cf.add", laneCfAdd);
}
