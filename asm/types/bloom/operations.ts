/** The operations that every type has, for Bloom filters (types/table.ts). */
import { allocBuffer, free, usableSize } from "../../base/memory";
import { digestMix } from "../../base/sha1";
import { addKeepingKernel, addReadingKernel } from "../../commands/kernels";
import { ENCODING_RAW } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { loaded, registerModule, registerType } from "../table";
import { filterDefrag } from "./defrag";
import { append, filterFree, filterNew } from "./filter";
import { headerBytes, writeHeader } from "./header";
import { laneBfAdd, laneBfExists } from "./lane";
import { bitsOf, Filter, filterOf, nextOf, SUB_FILTER_BYTES, SubFilter } from "./layout";
import { loadFilter, MODULE_TYPE, saveFilter, VERSIONS_READ } from "./rdb";
import { rewriteFilter } from "./rewrite";
import { isValid } from "./sizing";
import { TYPE_BLOOM } from "./tag";

/** Results of `check`. */
const CHECK_PARAMETERS: u32 = 1;
const CHECK_BLOCK: u32 = 2;
const CHECK_LIST: u32 = 3;

/** A copy that shares nothing with the filter; null when out of memory. No undo log may be open. */
function copyFilter(filter: Filter): Filter | null {
  const copy = filterNew(filter.flags, filter.expansion);
  if (!copy) return null;
  for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
    if (append(copy, sub, bitsOf(sub))) continue;
    filterFree(copy);
    return null;
  }
  return copy;
}

@unmanaged
export class BloomOperations {
  /** The work of freeing a filter depends on its sub-filters, not on its items. */
  length(_encoding: u32, value: u32): u32 {
    return changetype<Filter>(value).subFilterCount;
  }

  memory(_encoding: u32, value: u32): f64 {
    let bytes = <f64>usableSize(value);
    for (let sub = changetype<Filter>(value).oldest; sub; sub = nextOf(sub)) {
      bytes += <f64>usableSize(changetype<u32>(sub));
    }
    return bytes;
  }

  copy(_encoding: u32, value: u32): u32 {
    const wasOpen = undoSuspend();
    const copy = copyFilter(changetype<Filter>(value));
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
    const header = allocBuffer(headerBytes(filter));
    if (header == 0) return false;
    writeHeader(filter, header);
    digestMix(digest, header, headerBytes(filter));
    free(header);
    for (let sub = filter.oldest; sub; sub = nextOf(sub)) digestMix(digest, bitsOf(sub), sub.bytes);
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    const filter = filterOf(entry);
    let count: u32 = 0;
    let last: SubFilter | null = null;
    for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
      if (!isValid(sub) || sub.modulus > <u64>sub.bytes << 3) return CHECK_PARAMETERS;
      if (usableSize(changetype<u32>(sub)) < SUB_FILTER_BYTES + sub.bytes) return CHECK_BLOCK;
      count++;
      last = sub;
    }
    return count != 0 && count == filter.subFilterCount && last == filter.newest ? 0 : CHECK_LIST;
  }
}

export function registerBloom(): void {
  const type = registerType<BloomOperations>(TYPE_BLOOM);
  type.defrag = filterDefrag;
  registerModule(TYPE_BLOOM, MODULE_TYPE, VERSIONS_READ);
  addReadingKernel("bf.exists", laneBfExists);
  addKeepingKernel("bf.add", laneBfAdd);
}
