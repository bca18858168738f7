/** The operations of Bloom filters (types/flat_type.ts). */
import { allocBuffer, free, usableSize } from "../../base/memory";
import { digestMix } from "../../base/sha1";
import { addKeepingKernel, addReadingKernel } from "../../commands/kernels";
import { flatDigest } from "../../paged/flat";
import { Loading } from "../../rdb/loading";
import { registerFlatType } from "../flat_type";
import { registerModule } from "../table";
import { filterDefrag } from "./defrag";
import { append, filterFree, filterNew } from "./filter";
import { headerBytes, writeHeader } from "./header";
import { laneBfAdd, laneBfExists } from "./lane";
import { bitsOf, Filter, nextOf, SUB_FILTER_BYTES, SubFilter, subFilterAt } from "./layout";
import { loadFilterPart, MODULE_TYPE, saveBeforeBits, VERSIONS_READ } from "./rdb";
import { rewriteFilter } from "./rewrite";
import { isValid } from "./sizing";
import { TYPE_BLOOM } from "./tag";

/** Results of `check`. */
const CHECK_PARAMETERS: u32 = 1;
const CHECK_BLOCK: u32 = 2;
const CHECK_LIST: u32 = 3;

@unmanaged
export class BloomOperations {
  tag(): u32 {
    return TYPE_BLOOM;
  }

  pages(value: u32): u32 {
    return changetype<Filter>(value).pages;
  }

  arrayCount(value: u32): u32 {
    return changetype<Filter>(value).subFilterCount;
  }

  arrayAt(value: u32, index: u32): u64 {
    return bitsOf(changetype<Filter>(value), subFilterAt(changetype<Filter>(value), index));
  }

  arrayBytes(value: u32, index: u32): u32 {
    return subFilterAt(changetype<Filter>(value), index).bytes;
  }

  shell(value: u32, pages: u32): u32 {
    const filter = changetype<Filter>(value);
    const copy = filterNew(filter.flags, filter.expansion, pages);
    if (!copy) return 0;
    for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
      if (append(copy, sub)) continue;
      filterFree(copy);
      return 0;
    }
    return changetype<u32>(copy);
  }

  saveBefore(value: u32, index: u32): void {
    saveBeforeBits(changetype<Filter>(value), index);
  }

  loadPart(loading: Loading): bool {
    return loadFilterPart(loading);
  }

  length(value: u32): u32 {
    return changetype<Filter>(value).subFilterCount;
  }

  memory(value: u32): f64 {
    let bytes = <f64>usableSize(value);
    for (let sub = changetype<Filter>(value).oldest; sub; sub = nextOf(sub)) {
      bytes += <f64>usableSize(changetype<u32>(sub));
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
    const header = allocBuffer(headerBytes(filter));
    if (header == 0) return false;
    writeHeader(filter, header);
    digestMix(digest, header, headerBytes(filter));
    free(header);
    for (let sub = filter.oldest; sub; sub = nextOf(sub)) flatDigest(digest, filter.pages, bitsOf(filter, sub), sub.bytes);
    return true;
  }

  check(value: u32): u32 {
    const filter = changetype<Filter>(value);
    let count: u32 = 0;
    let last: SubFilter | null = null;
    for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
      if (!isValid(sub) || sub.modulus > <u64>sub.bytes << 3) return CHECK_PARAMETERS;
      if (filter.pages == 0 && usableSize(changetype<u32>(sub)) < SUB_FILTER_BYTES + sub.bytes) return CHECK_BLOCK;
      count++;
      last = sub;
    }
    return count != 0 && count == filter.subFilterCount && last == filter.newest ? 0 : CHECK_LIST;
  }
}

export function registerBloom(): void {
  const type = registerFlatType<BloomOperations>();
  type.defrag = filterDefrag;
  registerModule(TYPE_BLOOM, MODULE_TYPE, VERSIONS_READ);
  addReadingKernel("bf.exists", laneBfExists);
  addKeepingKernel("bf.add", laneBfAdd);
}
