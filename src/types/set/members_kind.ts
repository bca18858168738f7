/** The words of the commands that sets share with hashes (src/types/hash/commands/_kinds.ts). */

import { TYPE_SET } from "../../core/mod.ts";

export const MEMBERS = {
  type: TYPE_SET,
  eventClass: "set",
  word: "members",
  effects: { expire: "SPEXPIREAT", persist: "SPERSIST", remove: "SREM" },
  events: { expire: "sexpire", persist: "spersist", remove: "srem" },
} as const;
