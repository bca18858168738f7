/**
 * Replies in which AiKv differs from Redis 8.8 on purpose. Each of these differences is
 * stated in docs/reference/differences.md.
 */

import { isDeepStrictEqual } from "node:util";
import {
  type Argument,
  bytesToLatin1,
  type RespValue,
} from "../_support/mod.ts";
import { argumentText } from "./_step.ts";

interface Fact {
  readonly name: string;
  /** Names of commands, with their subcommand where they have one. */
  readonly commands: RegExp;
  /** Whether these two replies are what Redis and AiKv answer. */
  readonly isIt: (
    theirs: RespValue,
    ours: RespValue,
    command: readonly Argument[],
  ) => boolean;
}

const FACTS: readonly Fact[] = [
  {
    name:
      "whether a string is kept with its key depends on both lengths; a hash has room for expiries once HGETEX might have set some",
    commands: /^OBJECT ENCODING$/,
    isIt: (theirs, ours) =>
      isEquivalentEncoding(`${textOf(theirs)}`, `${textOf(ours)}`),
  },
  {
    name: "of two mistakes, INCREX tells of that in the increment",
    commands: /^INCREX$/,
    isIt: (theirs, ours) =>
      theirs.kind === "error" &&
      /^ERR (Increment|BYFLOAT increment) /.test(theirs.text) &&
      ours.kind === "error" && ours.text === "ERR syntax error",
  },
  {
    name: "CLIENT LIST and CLIENT KILL have Valkey's filters",
    commands: /^CLIENT (LIST|KILL)$/,
    isIt: (theirs, ours) =>
      theirs.kind === "error" && /^ERR syntax error/.test(theirs.text) &&
      !(ours.kind === "error" && /^ERR syntax error/.test(ours.text)),
  },
  {
    name: "CLIENT LIST takes further filters, with their values, after the IDs",
    commands: /^CLIENT LIST$/,
    isIt: (theirs, _, command) =>
      theirs.kind === "error" && theirs.text === "ERR Invalid client ID" &&
      command.slice(4, -1).some((word) =>
        /^(NOT-)?(ID|TYPE|USER|L?ADDR|IP|NAME|LIB-\w+|FLAGS|CAPA|DB|MAXAGE|IDLE|SKIPME)\b/i
          .test(argumentText(word))
      ),
  },
  {
    name: "the replication offset stays 0 until there is a replica",
    commands: /^ROLE$/,
    isIt: (theirs, ours) =>
      "items" in theirs && "items" in ours &&
      isDeepStrictEqual(
        theirs.items?.with(1, { kind: "integer", value: 0n }),
        ours.items,
      ),
  },
  {
    name: "coordinates have 17 decimals",
    commands: /^GEO(POS|SEARCH|RADIUS)/,
    isIt: isSameButDecimals,
  },
  {
    name: "a client's name cannot contain a zero byte",
    commands: /^CLIENT SET(NAME|INFO)$/,
    isIt: (_, ours, command) =>
      argumentText(command.at(-1)!).includes("\0") &&
      ours.kind === "error" && ours.text.includes("cannot contain"),
  },
  {
    name: "BITCOUNT takes a start without an end",
    commands: /^BITCOUNT$/,
    isIt: (theirs, _, command) =>
      command.length === 3 && theirs.kind === "error",
  },
];

/** Whether two replies to a command differ only as intended. */
export function isIntended(
  command: readonly Argument[],
  theirs: RespValue,
  ours: RespValue,
): boolean {
  const [name, subcommand] = command.slice(0, 2).map((argument) =>
    argumentText(argument).toUpperCase()
  );
  return FACTS.some(({ commands, isIt }) =>
    (commands.test(name) || commands.test(`${name} ${subcommand}`)) &&
    isIt(theirs, ours, command)
  );
}

function isSameButDecimals(theirs: RespValue, ours: RespValue): boolean {
  if (isDeepStrictEqual(theirs, ours)) return true;
  if (theirs.kind !== ours.kind) return false;
  if (!("items" in theirs && "items" in ours)) {
    return Number(textOf(theirs)).toFixed(17).replace(/\.?0+$/, "") ===
      textOf(ours);
  }
  return theirs.items?.length === ours.items?.length &&
    theirs.items!.every((item, at) => isSameButDecimals(item, ours.items![at]));
}

/** Whether Redis and AiKv may name these two encodings for the same value. */
export function isEquivalentEncoding(theirs: string, ours: string): boolean {
  return [["embstr", "raw"], ["listpack", "listpackex"]].some((names) =>
    names.includes(theirs) && names.includes(ours)
  );
}

/** A score in one form, however many digits it was printed with. */
export function commonScore(text: string): string {
  const number = /^"?(-?\d+(?:\.\d+)?(?:e[+-]\d+)?)"?$/.exec(text)?.[1];
  return number === undefined ? text : `${Number(number)}`;
}

/** The text of a reply that is a string or a double. */
export function textOf(value: RespValue): string | undefined {
  if (value.kind === "double" || value.kind === "simple") return value.text;
  return value.kind === "bulk" && value.bytes !== null
    ? bytesToLatin1(value.bytes)
    : undefined;
}
