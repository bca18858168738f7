/** T-digests: the quantiles of a stream of numbers, in fixed memory. */

import { TYPE_T_DIGEST } from "../../core/mod.ts";
import { BF_MODULE_TYPE } from "../_bf_module.ts";
import type { DataType } from "../data_type.ts";
import {
  tdigestByrank,
  tdigestByrevrank,
  tdigestCdf,
  tdigestQuantile,
  tdigestRank,
  tdigestRevrank,
  tdigestTrimmedMean,
} from "./commands/estimate.ts";
import { tdigestCreate, tdigestMerge } from "./commands/create.ts";
import { tdigestInfo, tdigestMax, tdigestMin } from "./commands/info.ts";
import { tdigestAdd, tdigestReset } from "./commands/update.ts";

export const T_DIGEST: DataType = {
  ...BF_MODULE_TYPE,
  tag: TYPE_T_DIGEST,
  name: "TDIS-TYPE",
  nouns: ["t-digest", "t-digests"],
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.0",
    infoField: "t_digests",
    count: (x) => x.tDigestTotal(),
  },
  commands: [
    ...[tdigestAdd, tdigestByrank, tdigestByrevrank, tdigestCdf],
    ...[tdigestCreate, tdigestInfo, tdigestMax, tdigestMerge, tdigestMin],
    ...[tdigestQuantile, tdigestRank, tdigestReset, tdigestRevrank],
    tdigestTrimmedMean,
  ],
  groups: { tdigest: "T-digests" },
  aclCategories: ["tdigest"],
  options: [],
};
