/** Arrays: sparse sequences of strings with 64-bit indexes. */

import { TYPE_ARRAY } from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { ARRAY_COMMANDS } from "./command_list.ts";
import { ARRAY_OPTIONS, followArrayOptions } from "./options.ts";

export const ARRAY: DataType = {
  tag: TYPE_ARRAY,
  name: "array",
  nouns: ["array", "arrays"],
  encodings: "sliced-array",
  eventClass: "array",
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.8",
    infoField: "arrays",
    count: (x) => x.arrayTotal(),
  },
  isReplicatedAsText: false,
  commands: ARRAY_COMMANDS,
  groups: { array: "Arrays" },
  aclCategories: ["array"],
  options: ARRAY_OPTIONS,
  followOptions: followArrayOptions,
};
