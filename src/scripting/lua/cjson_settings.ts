import { Table } from "./table.ts";

/** A table is encoded as an array, even an empty one, if this field of its metatable is true. */
export const ARRAY_FIELD = "__is_cjson_array";

/** Returns a metatable for a decoded array. As in Redis, each array has its own. */
export function newArrayMark(): Table {
  const metatable = new Table();
  metatable.setNode(ARRAY_FIELD, true);
  metatable.isReadOnly = true;
  return metatable;
}

/** Settings of one instance of the library; Redis's defaults. */
export class JsonSettings {
  sparseConvert = 0;
  sparseRatio = 2;
  sparseSafe = 10;
  encodeMaxDepth = 1000;
  decodeMaxDepth = 1000;
  /** 0: an error, 1: as C prints them, 2: null. */
  encodeInvalidNumbers = 0;
  decodeInvalidNumbers = 1;
  /** Whether decoded arrays get a metatable with `ARRAY_FIELD`. */
  markArrays = 0;
  keepBuffer = 1;
  numberPrecision = 14;
}
