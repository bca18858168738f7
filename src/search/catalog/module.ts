/** The module of Redis that search stands in for. */

import type { RedisModule } from "../../keyspace/mod.ts";

export const SEARCH_MODULE: RedisModule = {
  name: "search",
  // RediSearch 2.10.20 has the error texts and replies that AiKv has.
  version: 21020,
  isOptional: true,
  valkeyName: undefined,
  typeNames: ["ft_index0", "ft_invidx", "numericdx", "ft_tagidx", "trietype0"],
};
