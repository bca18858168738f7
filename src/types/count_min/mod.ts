/** Count-Min sketches: the frequencies of items in fixed memory, never underestimated. */

import { TYPE_COUNT_MIN } from "../../core/mod.ts";
import { BF_MODULE_TYPE } from "../_bf_module.ts";
import type { DataType } from "../data_type.ts";
import { cmsIncrby, cmsInfo, cmsQuery } from "./commands/count.ts";
import { cmsInitbydim, cmsInitbyprob } from "./commands/init.ts";
import { cmsMerge } from "./commands/merge.ts";

export const COUNT_MIN: DataType = {
  ...BF_MODULE_TYPE,
  tag: TYPE_COUNT_MIN,
  name: "CMSk-TYPE",
  nouns: ["Count-Min sketch", "Count-Min sketches"],
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.0",
    infoField: "count_min_sketches",
    count: (x) => x.countMinTotal(),
  },
  commands: [
    cmsIncrby,
    cmsInfo,
    cmsInitbydim,
    cmsInitbyprob,
    cmsMerge,
    cmsQuery,
  ],
  groups: { cms: "Count-Min sketches" },
  aclCategories: ["cms"],
  options: [],
};
