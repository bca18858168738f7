/** Sketches as module values of the type `CMSk-TYPE` (docs/internals/formats/rdb.md). */
import { expect, readUnsigned, readUnsigned32 } from "../../rdb/module_checks";
import { Loading } from "../../rdb/loading";
import { expectArray, loadingAdopt } from "../../rdb/module_loading";
import { putModuleId, putModuleUnsigned, readModuleEnd } from "../../rdb/module_value";
import { PROBLEM_MODULE_CORRUPT } from "../../rdb/problem";
import { areValid, cellBytes, countersOf, Sketch, sketchNew } from "./sketch";

export const MODULE_TYPE: string = "CMSk-TYPE";
/** The encoding versions. A sketch is saved in the one that it was loaded from. */
const VERSION_PLAIN: u32 = 0;
const VERSION_WITH_CELL_SIZE: u32 = 1;
export const VERSIONS_READ: u32 = (2 << VERSION_WITH_CELL_SIZE) - 1;

export function saveBeforeCounters(sketch: Sketch): void {
  putModuleId(MODULE_TYPE, sketch.cellSize == 0 ? VERSION_PLAIN : VERSION_WITH_CELL_SIZE);
  putModuleUnsigned(sketch.width);
  putModuleUnsigned(sketch.depth);
  putModuleUnsigned(sketch.count);
  if (sketch.cellSize != 0) putModuleUnsigned(sketch.cellSize);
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
  const isPlain = loading.version == VERSION_PLAIN;
  const cellSize = isPlain ? 0 : readUnsigned32();
  if (!expect(areValid(width, depth, cellSize) && (isPlain || cellSize != 0 && <i64>count >= 0))) return false;
  if (!expectArray(loading, width * depth * cellBytes(cellSize))) return false;
  if (!loadingAdopt(loading, changetype<u32>(sketchNew(width, depth, cellSize, count, loading.pages)))) return false;
  loading.arrayAt = countersOf(changetype<Sketch>(loading.value));
  return true;
}
