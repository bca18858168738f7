/** The module of Redis that search stands in for. */

import type { RedisModule } from "../../keyspace/mod.ts";

export const SEARCH_MODULE: RedisModule = {
  name: "search",
  version: 80800,
  isOptional: true,
  valkeyName: undefined,
  // Suggestions. Its other types have had no keys since RediSearch 2.0.
  typeNames: ["trietype0"],
};
