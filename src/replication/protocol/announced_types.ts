/**
 * Data types that some releases of AiKv lack. A replica announces those that it has with
 * `REPLCONF capa type:NAME`. One that does not would skip the commands of such a type and
 * still acknowledge them, so it is refused while there are values of it.
 */

import { lowerCase } from "../../base/byte_string.ts";
import type { TypeTraits } from "../../keyspace/mod.ts";

export type TypeCapability = `type:${string}`;

/** A data type, or the definitions of search, which are announced like one. */
export type Announced = Pick<TypeTraits, "name" | "nouns">;

export const SEARCH_DEFINITIONS: Announced = {
  name: "search",
  nouns: ["search index", "search indexes"],
};

export const REDIS_REPLICA_WARNING =
  "A Redis or Valkey replica receives the keys, but no search indexes, synonyms or dictionaries. FT._DUMP lists the commands that create them";

/** The capability of a replica that has a type. */
export function typeCapability({ name }: Announced): TypeCapability {
  return `type:${lowerCase(name)}`;
}

/** The capabilities of a server with these types. */
export function typeCapabilities(
  types: readonly TypeTraits[],
): TypeCapability[] {
  const newer = types.filter(({ isInEveryAikv }) => !isInEveryAikv);
  return [...newer, SEARCH_DEFINITIONS].map(typeCapability);
}

export function isTypeCapability(name: string): name is TypeCapability {
  return name.startsWith("type:");
}
