/** Sketches as module values of the type `CMSk-TYPE` (docs/internals/formats/rdb.md). */
import { expect, readUnsigned, readUnsigned32 } from "../../rdb/module_checks";
import { Loading } from "../../rdb/loading";
import { expectArray, loadingAdopt } from "../../rdb/module_loading";
import { putModuleId, putModuleUnsigned, readModuleEnd } from "../../rdb/module_value";
import { PROBLEM_MODULE_CORRUPT } from "../../rdb/problem";
import { COUNT_MIN_COUNTER_BYTES } from "./constants";
import { areValid, countersOf, Sketch, sketchNew } from "./sketch";

export const MODULE_TYPE: string = "CMSk-TYPE";
/** The only encoding version. */
export const VERSION: u32 = 0;

export function saveBeforeCounters(sketch: Sketch): void {
  putModuleId(MODULE_TYPE, VERSION);
  putModuleUnsigned(sketch.width);
  putModuleUnsigned(sketch.depth);
  putModuleUnsigned(sketch.count);
}

/** The parts are what stands before the counters, and the end. */
export function loadSketchPart(loading: Loading): bool {
  if (loading.index != 0) {
    readModuleEnd(PROBLEM_MODULE_CORRUPT);
    return false;
  }
  const width = readUnsigned32();
  const depth = readUnsigned32();
  const count = readUnsigned();
  if (!expect(areValid(width, depth)) || !expectArray(loading, width * depth * COUNT_MIN_COUNTER_BYTES)) return false;
  if (!loadingAdopt(loading, changetype<u32>(sketchNew(width, depth, count, loading.pages)))) return false;
  loading.arrayAt = countersOf(changetype<Sketch>(loading.value));
  return true;
}
