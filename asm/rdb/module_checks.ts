/** Readers for a module's value (module_value.ts) that note any fault as PROBLEM_MODULE_CORRUPT. */
import { readModuleUnsigned } from "./module_value";
import { PROBLEM_MODULE_CORRUPT, problemNote } from "./problem";

/** Notes corruption unless a condition holds. */
export function expect(condition: bool): void {
  if (!condition) problemNote(PROBLEM_MODULE_CORRUPT);
}

export function readUnsigned(): u64 {
  return readModuleUnsigned(PROBLEM_MODULE_CORRUPT);
}

export function readUnsigned32(): u32 {
  const value = readUnsigned();
  expect(value <= <u64>u32.MAX_VALUE);
  return <u32>value;
}
