/** The words of the commands that sets share with hashes (src/types/hash/commands/_kinds.ts). */

import { TYPE_SET } from "../../core/mod.ts";
import { block, integer, MULTIPLE, string } from "../../framework/spec.ts";
import type { ElementKind } from "../hash/commands/_kinds.ts";

export const MEMBERS: ElementKind = {
  type: TYPE_SET,
  eventClass: "set",
  word: "members",
  argument: block("members", [
    integer("nummembers"),
    string("member", MULTIPLE),
  ], { token: "MEMBERS" }),
  prefix: "s",
  since: "8.12.0",
  effects: { store: "SADDEX", expire: "SPEXPIREAT", remove: "SREM" },
  events: { expire: "sexpire", persist: "spersist", remove: "srem" },
};
