/** Readers for a module's value (module_value.ts) that note any fault as PROBLEM_MODULE_CORRUPT. */
import { readModuleDouble, readModuleString, readModuleUnsigned } from "./module_value";
import { problem, PROBLEM_MEMORY, PROBLEM_MODULE_CORRUPT, problemNote } from "./problem";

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

export function readUnsigned32(): u32 {
  return <u32>readAtMost(u32.MAX_VALUE);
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
