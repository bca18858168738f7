/** Reads the fields of hashes by name. */

import { type Core, FIELD_FOUND, TYPE_HASH } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { FieldError, type FieldReader } from "../fields.ts";

/** The type of the keys that these functions read. */
export const HASH_TAG: number = TYPE_HASH;

/** The heap that a field takes in a result, besides its texts. */
const PAIR_BYTES = 100;

/** The reader of the field with this name. */
export function compileHashField(name: string): FieldReader {
  return ({ core }, entry) => {
    const { x } = core;
    if (!hasField(core, entry, name)) return [];
    x.hashFoundView(entry);
    return [core.text(x.hashValuePtr(), x.hashValueLength())];
  };
}

/** A field's value, valid until the core is called again. */
export function hashValueView(
  core: Core,
  entry: number,
  name: string,
): Uint8Array | undefined {
  if (!hasField(core, entry, name)) return undefined;
  core.x.hashFoundView(entry);
  return core.view(core.x.hashValuePtr(), core.x.hashValueLength());
}

/** The fields of a hash that have not expired, with their values. Throws `FieldError` above a size. */
export function hashPairs(
  core: Core,
  entry: number,
  bytesMax: number,
): [string, string][] {
  const { x } = core;
  const pairs: [string, string][] = [];
  const expiring = new Set<string>();
  let bytes = 0;
  x.hashEachBegin(entry);
  while (x.hashEachNext()) {
    x.hashEachName();
    const name = core.text(x.hashNamePtr(), x.hashNameLength());
    x.hashEachValue();
    bytes += PAIR_BYTES + name.length + (x.hashValueLength() >>> 0);
    if (bytes > bytesMax) {
      throw new FieldError("The hash is too large to return");
    }
    pairs.push([name, core.text(x.hashValuePtr(), x.hashValueLength())]);
    if (x.hashEachWhen() !== 0n) expiring.add(name);
  }
  if (expiring.size === 0) return pairs;
  return pairs.filter(([name]) =>
    !expiring.has(name) || hasField(core, entry, name)
  );
}

/** Looks a field up, after which the core can view its value. */
function hasField(core: Core, entry: number, name: string): boolean {
  const namePtr = core.putText(name);
  if (namePtr === 0) throw new OutOfMemory();
  return core.x.hashFind(entry, namePtr, name.length) === FIELD_FOUND;
}
