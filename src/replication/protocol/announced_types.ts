/**
 * Data types that some releases of AiKv lack. A replica announces those that it has with
 * `REPLCONF capa type:NAME`. One that does not would skip the commands of such a type and
 * still acknowledge them, so it is refused while there are values of it.
 */

import { lowerCase } from "../../base/byte_string.ts";
import type { TypeTraits } from "../../keyspace/mod.ts";

export type TypeCapability = `type:${string}`;

/** The capability of a replica that has a type. */
export function typeCapability({ name }: TypeTraits): TypeCapability {
  return `type:${lowerCase(name)}`;
}

/** The capabilities of a server with these types. */
export function typeCapabilities(
  types: readonly TypeTraits[],
): TypeCapability[] {
  return types.filter(({ isInEveryAikv }) => !isInEveryAikv).map(
    typeCapability,
  );
}

export function isTypeCapability(name: string): name is TypeCapability {
  return name.startsWith("type:");
}
