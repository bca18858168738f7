/**
 * Data that modules write beside values, which is skipped. A module writes a
 * sequence of parts, each behind an opcode (MODULE_* of layout.ts), up to MODULE_END.
 *
 *   key metadata   length classes, and for each: u32 class, parts
 *   class          name (4 characters of 6 bits) << 8 | version << 3 | flags
 */
import { passString, read32, readLength, readRaw } from "./input";
import {
  MODULE_DOUBLE,
  MODULE_END,
  MODULE_FLOAT,
  MODULE_SIGNED,
  MODULE_STRING,
  MODULE_UNSIGNED,
} from "./layout";
import { problem, PROBLEM_MODULE, problemNote } from "./problem";

/** Flag of a class: a server without the module may drop the metadata. */
const CLASS_IS_OPTIONAL: u32 = 1;
export const NO_CLASS: i64 = -1;

/** Skips one part; false if that was the end, or there is a problem. */
export function skipModulePart(): bool {
  const opcode = readLength();
  if (opcode == MODULE_END) return false;
  if (opcode == MODULE_SIGNED || opcode == MODULE_UNSIGNED) readLength();
  else if (opcode == MODULE_FLOAT) readRaw(4);
  else if (opcode == MODULE_DOUBLE) readRaw(8);
  else if (opcode == MODULE_STRING) passString();
  else problemNote(PROBLEM_MODULE);
  return problem == 0;
}

/** Skips what follows OPCODE_MODULE_AUX; returns the ID of the module's type. */
export function skipModuleAux(): u64 {
  const id = readLength();
  while (skipModulePart());
  return id;
}

/** Skips what follows OPCODE_KEY_META; returns a class that must not be dropped, or NO_CLASS. */
export function skipKeyMetadata(): i64 {
  let required = NO_CLASS;
  for (let left = readLength(); left > 0 && problem == 0; left--) {
    const spec = read32();
    if ((spec & CLASS_IS_OPTIONAL) == 0) required = <i64>spec;
    while (skipModulePart());
  }
  return required;
}
