/** Hashes. */

import {
  ENCODING_HASHTABLE,
  ENCODING_LISTPACK,
  ENCODING_LISTPACK_EX,
  ENCODING_PAGED,
  TYPE_HASH,
} from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { HASH_COMMANDS } from "./command_list.ts";
import { hashSavedBytes } from "./debug_object.ts";
import { tellFieldExpiries } from "./newer_state.ts";
import { followHashOptions, HASH_OPTIONS } from "./options.ts";

export const HASH: DataType = {
  tag: TYPE_HASH,
  name: "hash",
  nouns: ["hash", "hashes"],
  encodings: {
    [ENCODING_LISTPACK]: "listpack",
    [ENCODING_LISTPACK_EX]: "listpackex",
    [ENCODING_HASHTABLE]: "hashtable",
    [ENCODING_PAGED]: "hashtable",
  },
  eventClass: "hash",
  expiringElements: {
    noun: "fields",
    removeCommand: "HDEL",
    persistCommand: "HPERSIST",
    event: "hexpired",
    form: "redis-7.4",
    servers: "Redis 7.4, Valkey 9 or AiKv",
    limitation: "Redis 7.0 does not support",
  },
  isReplicatedAsText: false,
  commands: HASH_COMMANDS,
  groups: { hash: "Hashes" },
  aclCategories: ["hash"],
  options: HASH_OPTIONS,
  followOptions: followHashOptions,
  emitNewerState: tellFieldExpiries,
  savedBytes: hashSavedBytes,
};
