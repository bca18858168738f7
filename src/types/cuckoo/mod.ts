/** Cuckoo filters: multisets that answer "maybe" or "no", and from which items can be deleted. */

import { TYPE_CUCKOO } from "../../core/mod.ts";
import { BF_MODULE_TYPE } from "../_bf_module.ts";
import type { DataType } from "../data_type.ts";
import { cfAdd, cfAddnx, cfInsert, cfInsertnx } from "./commands/add.ts";
import { cfCompact, cfDel } from "./commands/delete.ts";
import { cfLoadchunk, cfScandump } from "./commands/dump.ts";
import {
  cfCount,
  cfDebug,
  cfExists,
  cfInfo,
  cfMexists,
} from "./commands/read.ts";
import { cfReserve } from "./commands/reserve.ts";
import { CUCKOO_OPTIONS, followCuckooOptions } from "./options.ts";

export const CUCKOO: DataType = {
  ...BF_MODULE_TYPE,
  tag: TYPE_CUCKOO,
  name: "MBbloomCF",
  nouns: ["cuckoo filter", "cuckoo filters"],
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.0",
    infoField: "cuckoo_filters",
    count: (x) => x.cuckooTotal(),
  },
  commands: [
    ...[cfAdd, cfAddnx, cfCompact, cfCount, cfDebug, cfDel, cfExists, cfInfo],
    ...[cfInsert, cfInsertnx, cfLoadchunk, cfMexists, cfReserve, cfScandump],
  ],
  groups: { cf: "Cuckoo filters" },
  aclCategories: ["cuckoo"],
  options: CUCKOO_OPTIONS,
  followOptions: followCuckooOptions,
};
