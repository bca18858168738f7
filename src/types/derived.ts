/** Tables and lookups that are derived from the registry. A type's own folder cannot import them. */

import type { Exports } from "../core/mod.ts";
import type { Call } from "../framework/call.ts";
import { type RedisModule, TypeTable } from "../keyspace/mod.ts";
import type { DataType } from "./data_type.ts";
import { DATA_TYPES } from "./registry.ts";

/** The data types by tag. */
export const TYPE_TABLE: TypeTable<DataType> = new TypeTable(DATA_TYPES);

/** The modules that are built in. The types of one module share its description. */
export const BUILT_IN_MODULES: readonly RedisModule[] = [
  ...new Set(DATA_TYPES.flatMap(({ module }) => module ?? [])),
];

/** The type of an entry's value. */
export function typeOfEntry(x: Exports, entry: number): DataType {
  return TYPE_TABLE.ofTag(x.entryType(entry));
}

/** Whether a key would lose a link if it left its place, together with some others. */
export function breaksLink(
  call: Call,
  entry: number,
  companions?: ReadonlySet<string>,
): boolean {
  if (call.isReplay) return false;
  const linked = typeOfEntry(call.x, entry).linkedKeys?.(call, entry);
  return linked?.some((key) => !companions?.has(key)) === true;
}

/** The type that `TYPE` calls so, by its name in lower case. */
export function typeNamed(name: string): DataType | undefined {
  return DATA_TYPES.find((type) => type.name.toLowerCase() === name);
}
