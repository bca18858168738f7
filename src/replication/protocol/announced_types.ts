/**
 * An AiKv replica announces the data that it can hold beyond Redis's own types. One that
 * lacked a type would skip its commands and still acknowledge them, so it is refused.
 */

import type { ReplicaTraits } from "./replica.ts";

/** The capabilities of an AiKv replica. A new type adds `type:` and its name in lower case. */
export const AIKV_CAPABILITIES: readonly string[] = [
  "aikv",
  "type:mbbloom--",
  "type:trietype0",
  "type:mbbloomcf",
  "type:cmsk-type",
  "type:topk-type",
  "type:tdis-type",
  "type:tsdb-type",
  "type:search",
];

export const REDIS_REPLICA_WARNING =
  "A Redis or Valkey replica receives the keys, but no search indexes, synonyms or dictionaries. FT._DUMP lists the commands that create them";

export function isOutdatedAikv({ capabilities }: ReplicaTraits): boolean {
  return capabilities.has("aikv") &&
    !AIKV_CAPABILITIES.every((name) => capabilities.has(name));
}
