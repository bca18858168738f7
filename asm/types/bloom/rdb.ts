/** Filters as module values of the type `MBbloom--` (docs/internals/formats/rdb.md). */
import { FLAT_BYTES_MAX } from "../../paged/flat";
import { expect, expectMemory, readAtMost, readDouble, readUnsigned, readUnsigned32 } from "../../rdb/module_checks";
import { Loading } from "../../rdb/loading";
import { expectArray, loadingAdopt } from "../../rdb/module_loading";
import { putModuleDouble, putModuleEnd, putModuleId, putModuleUnsigned, readModuleEnd } from "../../rdb/module_value";
import { PROBLEM_MODULE_CORRUPT } from "../../rdb/problem";
import { append, filterNew, newestOf } from "./filter";
import { bitsOf, Filter, FLAGS_ALL, itemCount, ITEMS_MAX, SUB_FILTERS_MAX, subFilterAt } from "./layout";
import { isValid, sharedDraft } from "./sizing";

export const MODULE_TYPE: string = "MBbloom--";
/** The encoding version that is written. */
const VERSION: u32 = 4;
/** One bit for each version that is read: all of them. */
export const VERSIONS_READ: u32 = (2 << VERSION) - 1;
/** The encoding versions that added a field. */
const VERSION_WITH_BITS: u32 = 1;
const VERSION_WITH_FLAGS: u32 = 2;
const VERSION_WITH_EXPANSION: u32 = 4;
/** The expansion of a filter whose encoding has none. */
const IMPLIED_EXPANSION: u32 = 2;

/** Writes what stands before the bits of a sub-filter, or behind the last. */
export function saveBeforeBits(filter: Filter, index: u32): void {
  if (index == 0) {
    putModuleId(MODULE_TYPE, VERSION);
    putModuleUnsigned(itemCount(filter));
    putModuleUnsigned(filter.subFilterCount);
    putModuleUnsigned(filter.flags);
    putModuleUnsigned(filter.expansion);
  } else putModuleUnsigned(subFilterAt(filter, index - 1).count);
  if (index == filter.subFilterCount) return putModuleEnd();
  const sub = subFilterAt(filter, index);
  putModuleUnsigned(sub.capacity);
  putModuleDouble(sub.errorRate);
  putModuleUnsigned(sub.hashCount);
  putModuleDouble(sub.bitsPerItem);
  putModuleUnsigned(<u64>sub.bytes << 3);
  putModuleUnsigned(sub.exponent);
}

/** Reads a sub-filter up to its bits into the shared draft; false if there is a problem. */
function readDraft(loading: Loading): bool {
  const draft = sharedDraft();
  draft.capacity = readUnsigned();
  draft.errorRate = readDouble();
  draft.hashCount = readUnsigned32();
  draft.bitsPerItem = readDouble();
  const hasBits = loading.version >= VERSION_WITH_BITS;
  const bytes = (hasBits ? <f64>readUnsigned() : trunc(<f64>draft.capacity * draft.bitsPerItem)) / 8;
  draft.exponent = hasBits ? readUnsigned32() : 0;
  if (!expect(bytes >= 1 && bytes <= <f64>FLAT_BYTES_MAX && bytes == trunc(bytes))) return false;
  draft.bytes = <u32>bytes;
  draft.count = 0;
  return expect(isValid(draft)) && expectArray(loading, draft.bytes);
}

/** A part ends where the bits of a sub-filter begin. */
export function loadFilterPart(loading: Loading): bool {
  const version = loading.version;
  if (loading.index == 0) {
    // The total count is the sum of the counts of the sub-filters.
    readUnsigned();
    loading.remaining = readAtMost(SUB_FILTERS_MAX);
    const flags = version >= VERSION_WITH_FLAGS ? <u32>readAtMost(FLAGS_ALL) : 0;
    const expansion = version >= VERSION_WITH_EXPANSION ? readUnsigned32() : IMPLIED_EXPANSION;
    if (!expect(loading.remaining != 0) || !readDraft(loading)) return false;
    if (!loadingAdopt(loading, changetype<u32>(filterNew(flags, expansion, loading.pages)))) return false;
  } else {
    newestOf(changetype<Filter>(loading.value)).count = readAtMost(ITEMS_MAX);
    if (loading.remaining == 0) readModuleEnd(PROBLEM_MODULE_CORRUPT);
    if (loading.remaining == 0 || !readDraft(loading)) return false;
  }
  const filter = changetype<Filter>(loading.value);
  if (!expectMemory(append(filter, sharedDraft()))) return false;
  loading.arrayAt = bitsOf(filter, newestOf(filter));
  loading.remaining--;
  return true;
}
