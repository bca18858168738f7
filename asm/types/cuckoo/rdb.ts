/** Filters as module values of the type `MBbloomCF` (docs/internals/formats/rdb.md). */
import { FLAT_BYTES_MAX } from "../../paged/flat";
import { expect, expectMemory, readUnsigned, readUnsigned32 } from "../../rdb/module_checks";
import { Loading } from "../../rdb/loading";
import { expectArray, loadingAdopt } from "../../rdb/module_loading";
import { putModuleEnd, putModuleId, putModuleUnsigned, readModuleEnd } from "../../rdb/module_value";
import { PROBLEM_MODULE_CORRUPT } from "../../rdb/problem";
import { append, filterNew } from "./filter";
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

/** Writes what stands before the slots of a sub-filter, or behind the last. */
export function saveBeforeSlots(filter: Filter, sub: u32): void {
  if (sub == 0) {
    putModuleId(MODULE_TYPE, VERSION);
    putModuleUnsigned(filter.subFilterCount);
    putModuleUnsigned(filter.bucketCount);
    putModuleUnsigned(filter.itemCount);
    putModuleUnsigned(filter.deletionCount);
    putModuleUnsigned(filter.bucketSize);
    putModuleUnsigned(filter.iterationsMax);
    putModuleUnsigned(filter.expansion);
  }
  if (sub == filter.subFilterCount) putModuleEnd();
  else putModuleUnsigned(bucketsOf(filter, sub));
}

function readParameters(loading: Loading, draft: Filter): bool {
  const isCurrent = loading.version == VERSION;
  const subFilters = readUnsigned32();
  draft.bucketCount = readUnsigned();
  draft.itemCount = readUnsigned();
  draft.deletionCount = isCurrent ? readUnsigned() : 0;
  draft.bucketSize = isCurrent ? readUnsigned32() : IMPLIED_BUCKET_SIZE;
  draft.iterationsMax = isCurrent ? readUnsigned32() : IMPLIED_ITERATIONS;
  draft.expansion = isCurrent ? readUnsigned32() : IMPLIED_EXPANSION;
  loading.remaining = subFilters;
  return expect(areValid(draft, subFilters) && fits(draft, subFilters - 1, <f64>FLAT_BYTES_MAX));
}

/** A part ends where the slots of a sub-filter begin. */
export function loadFilterPart(loading: Loading): bool {
  const sub = loading.index;
  const model = sub == 0 ? sharedDraft() : changetype<Filter>(loading.value);
  if (sub == 0 && !readParameters(loading, model)) return false;
  if (loading.remaining == 0) {
    readModuleEnd(PROBLEM_MODULE_CORRUPT);
    return false;
  }
  if (loading.version == VERSION) expect(readUnsigned() == <u64>bucketsOf(model, sub));
  if (!expectArray(loading, bytesOf(model, sub))) return false;
  if (sub == 0 && !loadingAdopt(loading, changetype<u32>(filterNew(model, loading.pages)))) return false;
  const filter = changetype<Filter>(loading.value);
  if (!expectMemory(append(filter))) return false;
  loading.arrayAt = slotsOf(filter, sub);
  loading.remaining--;
  return true;
}
