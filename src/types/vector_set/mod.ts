/** Vector sets. */

import { TYPE_VECTOR_SET } from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { copyAndSendValue } from "../_copy.ts";
import { VECTOR_SET_COMMANDS } from "./command_list.ts";

export const VECTOR_SET: DataType = {
  tag: TYPE_VECTOR_SET,
  name: "vectorset",
  nouns: ["vector set", "vector sets"],
  encodings: "raw",
  eventClass: "module",
  module: {
    name: "vectorset",
    version: 1,
    isOptional: false,
    valkeyName: undefined,
    typeNames: ["vectorset"],
  },
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.0",
    infoField: "vector_sets",
    count: (x) => x.vectorSetTotal(),
  },
  isReplicatedAsText: false,
  commands: VECTOR_SET_COMMANDS,
  groups: { vector_set: "Vector sets" },
  aclCategories: [],
  options: [],
  copy: copyAndSendValue,
};
