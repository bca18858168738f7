/** Top-K sketches: the most frequent items of a stream, in fixed memory. */

import { TYPE_TOP_K } from "../../core/mod.ts";
import { BF_MODULE_TYPE } from "../_bf_module.ts";
import type { DataType } from "../data_type.ts";
import { topkAdd, topkIncrby } from "./commands/add.ts";
import { topkCount, topkInfo, topkList, topkQuery } from "./commands/read.ts";
import { topkReserve } from "./commands/reserve.ts";

export const TOP_K: DataType = {
  ...BF_MODULE_TYPE,
  tag: TYPE_TOP_K,
  name: "TopK-TYPE",
  nouns: ["Top-K sketch", "Top-K sketches"],
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.0",
    infoField: "top_k_sketches",
    count: (x) => x.topKTotal(),
  },
  commands: [
    topkAdd,
    topkCount,
    topkIncrby,
    topkInfo,
    topkList,
    topkQuery,
    topkReserve,
  ],
  groups: { topk: "Top-K sketches" },
  aclCategories: ["topk"],
  options: [],
};
