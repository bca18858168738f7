/** Bloom filters: sets that answer "maybe" or "no", in a few bits per item. */

import { TYPE_BLOOM } from "../../core/mod.ts";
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
  tag: TYPE_BLOOM,
  name: "MBbloom--",
  nouns: ["Bloom filter", "Bloom filters"],
  encodings: "raw",
  eventClass: "module",
  module: {
    name: "bf",
    version: 80800,
    isOptional: true,
    valkeyName: undefined,
    typeNames: [
      "MBbloom--",
      "MBbloomCF",
      "CMSk-TYPE",
      "TopK-TYPE",
      "TDIS-TYPE",
    ],
  },
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.0",
    infoField: "bloom_filters",
    count: (x) => x.bloomTotal(),
  },
  isInEveryAikv: false,
  expiringElements: undefined,
  isReplicatedAsText: false,
  commands: [
    ...[bfAdd, bfCard, bfDebug, bfExists, bfInfo, bfInsert],
    ...[bfLoadchunk, bfMadd, bfMexists, bfReserve, bfScandump],
  ],
  groups: { bf: "Bloom filters" },
  aclCategories: ["bloom"],
  options: BLOOM_OPTIONS,
  followOptions: undefined,
  compileField: undefined,
  sortSource: undefined,
  copy: (call, _source, copyInCore) => {
    // Redis refuses to copy a filter, so its replicas are sent the new value.
    call.translate();
    return copyInCore();
  },
  emitNewerState: undefined,
  savedBytes: undefined,
  debugFields: undefined,
  digestBytes: undefined,
};
