/** Fields of hashes and members of sets: they expire alike, and commands on that differ in words. */

import { TYPE_HASH } from "../../../core/mod.ts";
import {
  type ArgumentSpec,
  block,
  integer,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";

/** Words of the commands on one kind of elements. */
export interface ElementKind {
  readonly type: number;
  readonly eventClass: "hash" | "set";
  /** The word before the elements, as errors have it too. */
  readonly word: "fields" | "members";
  /** How `COMMAND DOCS` describes the elements that a command names. */
  readonly argument: ArgumentSpec;
  /** The first letter of the commands on expiries, and their first release. */
  readonly prefix: "h" | "s";
  readonly since: string;
  /** The commands that are propagated. */
  readonly effects: {
    readonly store: string;
    readonly expire: string;
    readonly remove: string;
  };
  readonly events: {
    readonly expire: string;
    readonly persist: string;
    readonly remove: string;
  };
}

export const FIELDS: ElementKind = {
  type: TYPE_HASH,
  eventClass: "hash",
  word: "fields",
  argument: block("fields", [integer("numfields"), string("field", MULTIPLE)], {
    token: "FIELDS",
  }),
  prefix: "h",
  since: "7.4.0",
  effects: { store: "HSETEX", expire: "HPEXPIREAT", remove: "HDEL" },
  events: { expire: "hexpire", persist: "hpersist", remove: "hdel" },
};
