/** Fields of hashes and members of sets: they expire alike, and commands on that differ in words. */

import type { Call } from "../../../framework/call.ts";
import {
  type ArgumentSpec,
  block,
  integer,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { MEMBERS } from "../../set/members_kind.ts";
import { TYPE_HASH } from "../../../core/mod.ts";

/** Words of the commands on one kind of elements. */
export interface ElementKind {
  readonly type: number;
  readonly eventClass: "hash" | "set";
  /** The word before the elements, as errors have it too. */
  readonly word: "fields" | "members";
  readonly effects: {
    readonly expire: string;
    readonly persist: string;
    readonly remove: string;
  };
  readonly events: {
    readonly expire: string;
    readonly persist: string;
    readonly remove: string;
  };
}

const FIELDS: ElementKind = {
  type: TYPE_HASH,
  eventClass: "hash",
  word: "fields",
  effects: { expire: "HPEXPIREAT", persist: "HPERSIST", remove: "HDEL" },
  events: { expire: "hexpire", persist: "hpersist", remove: "hdel" },
};

/** How `COMMAND DOCS` describes members, as `FIELDS_ARGUMENT` fields. */
export const MEMBERS_ARGUMENT: ArgumentSpec = block("members", [
  integer("nummembers"),
  string("member", MULTIPLE),
], { token: "MEMBERS" });

/** The kind that a command is about. */
export function kindOf(call: Call): ElementKind {
  return call.entry.spec.group === "set" ? MEMBERS : FIELDS;
}
