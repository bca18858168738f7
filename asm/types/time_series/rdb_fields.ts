/** The encoding versions of `TSDB-TYPE` (docs/internals/formats/rdb.md), and readers that validate its fields. */
import { readModuleDouble, readModuleString, readModuleUnsigned } from "../../rdb/module_value";
import { problem, PROBLEM_MEMORY, PROBLEM_MODULE_CORRUPT, problemNote } from "../../rdb/problem";

export const MODULE_TYPE: string = "TSDB-TYPE";
/** The version that is written. */
export const VERSION: u32 = 9;
const VERSION_OLDEST: u32 = 6;
/** One bit for each version that is read. */
export const VERSIONS_READ: u32 = (2 << VERSION) - (1 << VERSION_OLDEST);
/** The versions that changed a field. */
export const VERSION_WITH_PLAIN_VALUES: u32 = 7;
export const VERSION_WITH_IGNORE: u32 = 8;
export const VERSION_WITH_NAN: u32 = 9;

/** The bits of a series' options. */
export const OPTION_UNCOMPRESSED: u64 = 1;
export const OPTION_COMPRESSED: u64 = 2;

/** Notes corruption unless a condition holds; true if there is no problem so far. */
export function expect(condition: bool): bool {
  if (!condition) problemNote(PROBLEM_MODULE_CORRUPT);
  return problem == 0;
}

/** Notes a lack of memory unless an allocation has succeeded; true if there is no problem so far. */
export function expectMemory(hasSucceeded: bool): bool {
  if (!hasSucceeded) problemNote(PROBLEM_MEMORY);
  return problem == 0;
}

export function readUnsigned(): u64 {
  return readModuleUnsigned(PROBLEM_MODULE_CORRUPT);
}

/** An integer up to a limit; 0 if there is a problem. */
export function readAtMost(limit: u64): u64 {
  const value = readUnsigned();
  return expect(value <= limit) ? value : 0;
}

/** A timestamp or a duration. */
export function readTime(): i64 {
  return <i64>readAtMost(<u64>i64.MAX_VALUE);
}

export function readFlag(): bool {
  return readAtMost(1) != 0;
}

export function readDouble(): f64 {
  return readModuleDouble(PROBLEM_MODULE_CORRUPT);
}

/** Reads a string into `textPtr` and `textLength`; false if there is a problem. */
export function readText(): bool {
  return readModuleString(PROBLEM_MODULE_CORRUPT) && problem == 0;
}
