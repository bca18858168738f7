/** The list of all data types. asm/types/registry.ts is its counterpart in the core. */

import type { DataType } from "./data_type.ts";
import { ARRAY } from "./array/mod.ts";
import { BLOOM } from "./bloom/mod.ts";
import { HASH } from "./hash/mod.ts";
import { JSON_DOCUMENT } from "./json/mod.ts";
import { LIST } from "./list/mod.ts";
import { SET } from "./set/mod.ts";
import { STREAM } from "./stream/mod.ts";
import { STRING } from "./string/mod.ts";
import { SUGGESTIONS } from "./suggestions/mod.ts";
import { TIME_SERIES } from "./time_series/mod.ts";
import { VECTOR_SET } from "./vector_set/mod.ts";
import { ZSET } from "./zset/mod.ts";

/** The order is that of modules, options and the references. Add new types at the end. */
export const DATA_TYPES: readonly DataType[] = [
  STRING,
  LIST,
  HASH,
  SET,
  ZSET,
  STREAM,
  JSON_DOCUMENT,
  ARRAY,
  VECTOR_SET,
  BLOOM,
  SUGGESTIONS,
  TIME_SERIES,
];
