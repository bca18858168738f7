/** JSON documents, which the core keeps as texts. */

import { TYPE_JSON } from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { JSON_COMMANDS } from "./command_list.ts";
import { jsonSavedBytes } from "./debug_object.ts";
import { followJsonOptions, JSON_OPTIONS } from "./options.ts";

export const JSON_DOCUMENT: DataType = {
  tag: TYPE_JSON,
  name: "ReJSON-RL",
  nouns: ["JSON document", "JSON documents"],
  encodings: "raw",
  eventClass: "module",
  module: {
    name: "ReJSON",
    version: 80800,
    isOptional: true,
    valkeyName: "json",
    typeNames: ["ReJSON-RL"],
  },
  isReplicatedAsText: true,
  commands: JSON_COMMANDS,
  groups: { json: "JSON" },
  aclCategories: ["json"],
  options: JSON_OPTIONS,
  followOptions: followJsonOptions,
  savedBytes: jsonSavedBytes,
  // Keys of objects have no order. RedisJSON adds nothing but the type.
  digestBytes: ({ services: { json } }, entry) => json.digestText(entry),
};
