/** Reads the fields of hashes by name. */

import { FIELD_FOUND } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { FieldReader } from "../fields.ts";

/** The reader of the field with this name. */
export function compileHashField(name: string): FieldReader {
  return ({ core }, entry) => {
    const { x } = core;
    const namePtr = core.putText(name);
    if (namePtr === 0) throw new OutOfMemory();
    if (x.hashFind(entry, namePtr, name.length) !== FIELD_FOUND) return [];
    x.hashFoundView(entry);
    return [core.text(x.hashValuePtr(), x.hashValueLength())];
  };
}
