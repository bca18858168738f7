/** Sets. */

import {
  ENCODING_HASHTABLE,
  ENCODING_INTSET,
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  ENCODING_TABLE,
  TYPE_SET,
} from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { SET_COMMANDS } from "./command_list.ts";
import { setSavedBytes } from "./debug_object.ts";
import { followSetOptions, SET_OPTIONS } from "./options.ts";

export const SET: DataType = {
  tag: TYPE_SET,
  name: "set",
  nouns: ["set", "sets"],
  encodings: {
    [ENCODING_INTSET]: "intset",
    [ENCODING_LISTPACK]: "listpack",
    [ENCODING_HASHTABLE]: "hashtable",
    [ENCODING_TABLE]: "hashtable",
    [ENCODING_PAGED]: "hashtable",
  },
  eventClass: "set",
  expiringElements: {
    areRemovedBeforeWrites: true,
    noun: "members",
    removeCommand: "SREM",
    persistCommand: "SPERSIST",
    event: "sexpired",
    form: "aikv",
    servers: "AiKv",
    limitation: "Redis cannot load in AiKv's format",
  },
  isReplicatedAsText: false,
  commands: SET_COMMANDS,
  groups: { set: "Sets" },
  aclCategories: ["set"],
  options: SET_OPTIONS,
  followOptions: followSetOptions,
  sortSource: "unordered",
  savedBytes: setSavedBytes,
};
