/** The definitions that an operator makes. Each holds a value of the model somewhere in it. */

import type { Value } from "./model/register.ts";

export interface Definition {
  /** The commands that create it with a value, remove it, and show it. */
  create(value: string): string[];
  remove(value: string): string[];
  readonly show: string[];
  /** `create` also works while it exists. */
  readonly isReplaceable?: boolean;
}

const library = (name: string): Definition => ({
  create: (value) => [
    ...["FUNCTION", "LOAD", "REPLACE"],
    `#!lua name=${name}\nredis.register_function('${name}', function() return '${value}' end)`,
  ],
  remove: () => ["FUNCTION", "DELETE", name],
  show: ["FUNCTION", "LIST", "LIBRARYNAME", name, "WITHCODE"],
  isReplaceable: true,
});

const index = (name: string): Definition => ({
  create: (value) =>
    `FT.CREATE ${name} PREFIX 1 doc: SCHEMA field AS ${value} TAG`.split(" "),
  remove: () => ["FT.DROPINDEX", name],
  show: ["FT.INFO", name],
});

export const INDEXES = ["index1", "index2"];

export const DEFINITIONS: Readonly<Record<string, Definition>> = {
  library1: library("library1"),
  library2: library("library2"),
  ...Object.fromEntries(INDEXES.map((name) => [name, index(name)])),
  dictionary: {
    create: (value) => ["FT.DICTADD", "dictionary", value],
    remove: (value) => ["FT.DICTDEL", "dictionary", value],
    show: ["FT.DICTDUMP", "dictionary"],
  },
};

/** Returns the value in a reply to `show`. Throws an error that does not mean "missing". */
export function valueIn(reply: unknown): Value {
  if (!(reply instanceof Error)) {
    return [...new Set(JSON.stringify(reply).match(/\bv\d+\b/g))].join() ||
      null;
  }
  if (/no such index|not found|unknown index/i.test(reply.message)) return null;
  throw reply;
}
