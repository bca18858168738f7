/** The words of the commands that sets share with hashes (src/types/hash/commands/_kinds.ts). */

import { TYPE_SET } from "../../core/mod.ts";
import {
  type ArgumentSpec,
  block,
  integer,
  MULTIPLE,
  string,
} from "../../framework/spec.ts";
import type { ElementKind } from "../hash/commands/_kinds.ts";

export const MEMBERS: ElementKind = {
  type: TYPE_SET,
  eventClass: "set",
  word: "members",
  effects: { store: "SADDEX", expire: "SPEXPIREAT", remove: "SREM" },
  events: { expire: "sexpire", persist: "spersist", remove: "srem" },
};

/** The members that a command names, as `COMMAND DOCS` describes them. */
export const MEMBERS_ARGUMENT: ArgumentSpec = block("members", [
  integer("nummembers"),
  string("member", MULTIPLE),
], { token: "MEMBERS" });
