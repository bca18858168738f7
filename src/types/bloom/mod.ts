/** Bloom filters: sets that answer "maybe" or "no", in a few bits per item. */

import { TYPE_BLOOM } from "../../core/mod.ts";
import { BF_MODULE_TYPE } from "../_bf_module.ts";
import type { DataType } from "../data_type.ts";
import { bfAdd, bfInsert, bfMadd } from "./commands/add.ts";
import { bfLoadchunk, bfScandump } from "./commands/dump.ts";
import {
  bfCard,
  bfDebug,
  bfExists,
  bfInfo,
  bfMexists,
} from "./commands/read.ts";
import { bfReserve } from "./commands/reserve.ts";
import { BLOOM_OPTIONS } from "./options.ts";

export const BLOOM: DataType = {
  ...BF_MODULE_TYPE,
  tag: TYPE_BLOOM,
  name: "MBbloom--",
  nouns: ["Bloom filter", "Bloom filters"],
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.0",
    infoField: "bloom_filters",
    count: (x) => x.bloomTotal(),
  },
  commands: [
    ...[bfAdd, bfCard, bfDebug, bfExists, bfInfo, bfInsert],
    ...[bfLoadchunk, bfMadd, bfMexists, bfReserve, bfScandump],
  ],
  groups: { bf: "Bloom filters" },
  aclCategories: ["bloom"],
  options: BLOOM_OPTIONS,
};
