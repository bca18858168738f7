/** Sorted sets, which also hold geospatial indexes. */

import {
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  ENCODING_SKIPLIST,
  TYPE_ZSET,
} from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { ZSET_COMMANDS } from "./command_list.ts";
import { followZsetOptions, ZSET_OPTIONS } from "./options.ts";

export const ZSET: DataType = {
  tag: TYPE_ZSET,
  name: "zset",
  nouns: ["sorted set", "sorted sets"],
  encodings: {
    [ENCODING_LISTPACK]: "listpack",
    [ENCODING_SKIPLIST]: "skiplist",
    [ENCODING_PAGED]: "skiplist",
  },
  eventClass: "zset",
  isReplicatedAsText: false,
  commands: ZSET_COMMANDS,
  groups: { "sorted-set": "Sorted sets", geo: "Geospatial indexes" },
  aclCategories: ["sortedset", "geo"],
  options: ZSET_OPTIONS,
  followOptions: followZsetOptions,
  sortSource: "ordered",
};
