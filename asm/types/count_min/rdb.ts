/** Sketches as module values of the type `CMSk-TYPE` (docs/internals/formats/rdb.md). */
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
import { COUNT_MIN_COUNTER_BYTES } from "./constants";
import { areValid, counterBytes, countersOf, Sketch, sketchFree, sketchNew } from "./sketch";

export const MODULE_TYPE: string = "CMSk-TYPE";
/** The only encoding version. */
export const VERSION: u32 = 0;

export function saveSketch(sketch: Sketch): void {
  putModuleId(MODULE_TYPE, VERSION);
  putModuleUnsigned(sketch.width);
  putModuleUnsigned(sketch.depth);
  putModuleUnsigned(sketch.count);
  putModuleString(countersOf(sketch), counterBytes(sketch));
  putModuleEnd();
}

/** Reads what follows the module ID; null if there is a problem. */
export function loadSketch(): Sketch | null {
  const width = readUnsigned32();
  const depth = readUnsigned32();
  const count = readUnsigned();
  expect(areValid(width, depth));
  if (problem != 0 || !readModuleString(PROBLEM_MODULE_CORRUPT)) return null;
  expect(textLength == width * depth * COUNT_MIN_COUNTER_BYTES);
  if (problem != 0) return null;
  const sketch = sketchNew(width, depth, count, textPtr);
  if (!sketch) {
    problemNote(PROBLEM_MEMORY);
    return null;
  }
  readModuleEnd(PROBLEM_MODULE_CORRUPT);
  if (problem == 0) return sketch;
  sketchFree(sketch);
  return null;
}
