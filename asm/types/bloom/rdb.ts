/** Filters as module values of the type `MBbloom--` (docs/internals/formats/rdb.md). */
import { textLength, textPtr } from "../../rdb/input";
import { expect, readUnsigned, readUnsigned32 } from "../../rdb/module_checks";
import {
  putModuleDouble,
  putModuleEnd,
  putModuleId,
  putModuleString,
  putModuleUnsigned,
  readModuleDouble,
  readModuleEnd,
  readModuleString,
} from "../../rdb/module_value";
import { problem, PROBLEM_MEMORY, PROBLEM_MODULE_CORRUPT, problemNote } from "../../rdb/problem";
import { append, filterFree, filterNew, newestOf } from "./filter";
import {
  BIT_ARRAY_BYTES_MAX,
  bitsOf,
  Filter,
  FLAGS_ALL,
  itemCount,
  nextOf,
  SUB_FILTERS_MAX,
} from "./layout";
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

export function saveFilter(filter: Filter): void {
  putModuleId(MODULE_TYPE, VERSION);
  putModuleUnsigned(itemCount(filter));
  putModuleUnsigned(filter.subFilterCount);
  putModuleUnsigned(filter.flags);
  putModuleUnsigned(filter.expansion);
  for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
    putModuleUnsigned(sub.capacity);
    putModuleDouble(sub.errorRate);
    putModuleUnsigned(sub.hashCount);
    putModuleDouble(sub.bitsPerItem);
    putModuleUnsigned(<u64>sub.bytes << 3);
    putModuleUnsigned(sub.exponent);
    putModuleString(bitsOf(sub), sub.bytes);
    putModuleUnsigned(sub.count);
  }
  putModuleEnd();
}

function loadSubFilter(filter: Filter, version: u32): void {
  const draft = sharedDraft();
  draft.capacity = readUnsigned();
  draft.errorRate = readModuleDouble(PROBLEM_MODULE_CORRUPT);
  draft.hashCount = readUnsigned32();
  draft.bitsPerItem = readModuleDouble(PROBLEM_MODULE_CORRUPT);
  const hasBits = version >= VERSION_WITH_BITS;
  const bits = hasBits ? <f64>readUnsigned() : trunc(<f64>draft.capacity * draft.bitsPerItem);
  draft.exponent = hasBits ? readUnsigned32() : 0;
  if (!readModuleString(PROBLEM_MODULE_CORRUPT)) return;
  draft.bytes = textLength;
  draft.count = 0;
  expect(bits == <f64>textLength * 8 && isValid(draft));
  if (problem != 0) return;
  if (textLength > BIT_ARRAY_BYTES_MAX || !append(filter, draft, textPtr)) {
    return problemNote(PROBLEM_MEMORY);
  }
  const sub = newestOf(filter);
  sub.count = readUnsigned();
  expect(isValid(sub));
}

/** Reads what follows the module ID; null if there is a problem. No undo log may be open. */
export function loadFilter(version: u32): Filter | null {
  // The total count is the sum of the counts of the sub-filters.
  readUnsigned();
  const subFilters = readUnsigned32();
  const flags = version >= VERSION_WITH_FLAGS ? readUnsigned32() : 0;
  const expansion = version >= VERSION_WITH_EXPANSION ? readUnsigned32() : IMPLIED_EXPANSION;
  expect(subFilters != 0 && subFilters <= SUB_FILTERS_MAX && flags <= FLAGS_ALL);
  if (problem != 0) return null;
  const filter = filterNew(flags, expansion);
  if (!filter) {
    problemNote(PROBLEM_MEMORY);
    return null;
  }
  for (let i: u32 = 0; i < subFilters && problem == 0; i++) loadSubFilter(filter, version);
  readModuleEnd(PROBLEM_MODULE_CORRUPT);
  if (problem == 0) return filter;
  filterFree(filter);
  return null;
}
