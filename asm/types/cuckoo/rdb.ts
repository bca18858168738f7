/** Filters as module values of the type `MBbloomCF` (docs/internals/formats/rdb.md). */
import { textLength, textPtr } from "../../rdb/input";
import { expect, readUnsigned, readUnsigned32 } from "../../rdb/module_checks";
import {
  putModuleEnd,
  putModuleId,
  putModuleString,
  putModuleUnsigned,
  readModuleEnd,
  readModuleString,
} from "../../rdb/module_value";
import { problem, PROBLEM_MEMORY, PROBLEM_MODULE_CORRUPT, problemNote } from "../../rdb/problem";
import { append, filterFree, filterNew } from "./filter";
import { areValid, bucketsOf, bytesOf, Filter, fits, sharedDraft, slotsOf } from "./layout";

export const MODULE_TYPE: string = "MBbloomCF";
/** The encoding version that is written. Older ones have no parameters besides the bucket count. */
const VERSION: u32 = 4;
/** One bit for each version that is read: all of them. */
export const VERSIONS_READ: u32 = (2 << VERSION) - 1;
/** The parameters of a filter in an older encoding. */
const IMPLIED_BUCKET_SIZE: u32 = 2;
const IMPLIED_ITERATIONS: u32 = 20;
const IMPLIED_EXPANSION: u32 = 1;

export function saveFilter(filter: Filter): void {
  putModuleId(MODULE_TYPE, VERSION);
  putModuleUnsigned(filter.subFilterCount);
  putModuleUnsigned(filter.bucketCount);
  putModuleUnsigned(filter.itemCount);
  putModuleUnsigned(filter.deletionCount);
  putModuleUnsigned(filter.bucketSize);
  putModuleUnsigned(filter.iterationsMax);
  putModuleUnsigned(filter.expansion);
  for (let sub: u32 = 0; sub < filter.subFilterCount; sub++) {
    putModuleUnsigned(bucketsOf(filter, sub));
    putModuleString(slotsOf(filter, sub), bytesOf(filter, sub));
  }
  putModuleEnd();
}

function loadSubFilter(filter: Filter, isCurrent: bool): void {
  const sub = filter.subFilterCount;
  if (isCurrent) expect(readUnsigned() == <u64>bucketsOf(filter, sub));
  if (!readModuleString(PROBLEM_MODULE_CORRUPT)) return;
  expect(textLength == bytesOf(filter, sub));
  if (problem == 0 && !append(filter, textPtr)) problemNote(PROBLEM_MEMORY);
}

/** Reads what follows the module ID; null if there is a problem. No undo log may be open. */
export function loadFilter(version: u32): Filter | null {
  const isCurrent = version == VERSION;
  const draft = sharedDraft();
  const subFilters = readUnsigned32();
  draft.bucketCount = readUnsigned();
  draft.itemCount = readUnsigned();
  draft.deletionCount = isCurrent ? readUnsigned() : 0;
  draft.bucketSize = isCurrent ? readUnsigned32() : IMPLIED_BUCKET_SIZE;
  draft.iterationsMax = isCurrent ? readUnsigned32() : IMPLIED_ITERATIONS;
  draft.expansion = isCurrent ? readUnsigned32() : IMPLIED_EXPANSION;
  expect(areValid(draft, subFilters) && fits(draft, subFilters - 1));
  if (problem != 0) return null;
  const filter = filterNew(draft);
  if (!filter) {
    problemNote(PROBLEM_MEMORY);
    return null;
  }
  for (let i: u32 = 0; i < subFilters && problem == 0; i++) loadSubFilter(filter, isCurrent);
  readModuleEnd(PROBLEM_MODULE_CORRUPT);
  if (problem == 0) return filter;
  filterFree(filter);
  return null;
}
