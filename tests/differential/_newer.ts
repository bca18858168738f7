/**
 * Where Redis 7.4, which AiKv follows, answers otherwise than the reference
 * server, 7.0.15: each difference as a fact with its name, the commands it is
 * about and both values. All else must be the same.
 *
 * With `AIKV_TEST_REDIS` naming a server of 7.4 none of them counts.
 */

import {
  type Argument,
  bytesToLatin1,
  isReferenceLatest,
  isReferenceNew,
  type RespValue,
} from "../_support/mod.ts";
import { printed17 } from "./_double_text.ts";
import { argumentText } from "./_step.ts";

interface Fact {
  readonly name: string;
  /** Names of commands, with their subcommand where they have one. */
  readonly commands: RegExp;
  /** Whether these two replies are what the versions answer. */
  readonly isIt: (
    older: RespValue,
    newer: RespValue,
    command: readonly Argument[],
  ) => boolean;
}

/**
 * Texts that 7.4 has in other words: each rule gives both the same form. Found in
 * either text, and what takes its place in both.
 */
const WORDS: readonly (readonly [found: RegExp, common: string])[] = [
  [
    /(?:this user|User \S*) has no permissions to (run|access) the/gi,
    "no permissions to $1 the",
  ],
  [
    /this user has no permissions to access one of the (key|channel)s used as arguments/g,
    "No permissions to access a $1",
  ],
  [
    /The user executing the script can't run this command or subcommand/g,
    "ACL failure in script",
  ],
  [
    /ACL failure in script: no permissions to run the '[^']*' command/g,
    "ACL failure in script",
  ],
  [
    /The user executing the script can't access at least one of the keys mentioned in the command arguments/g,
    "ACL failure in script: No permissions to access a key",
  ],
  [
    /The user executing the script can't publish to the channel mentioned in the command/g,
    "ACL failure in script: No permissions to access a channel",
  ],
  [
    /HELLO AUTH <user> <pass> option/g,
    "HELLO <proto> AUTH <user> <pass> option",
  ],
  // Redis 7.0 shows it only where a rule has said so.
  [/(?:; |, "| )sanitize-payload\b"?/g, ""],
  [/\bPrints this help\./g, "Print this help."],
  [/\bInvalid TCP (base|bus) port\b/g, "Invalid $1 port"],
  [
    /Command '[^']*' in script attempted to access keys that don't hash to the same slot/g,
    "Script attempted to access a non local key in a cluster node",
  ],
  [
    /Unable to execute command '[^']*' in script because undeclared keys were accessed during rehashing of the slot/g,
    "Script attempted to access a non local key in a cluster node",
  ],
];

/** Texts of which servers after 7.4 say more or less, whichever the reference is. */
const GROWING_WORDS: typeof WORDS = [
  [/(Invalid event class character)\. Use '[^']*'/g, "$1"],
  // Of MSETEX, as Valkey has it.
  [/(invalid numkeys value) or out of range/g, "$1"],
];

const SCRIPT_COMMANDS = /^(EVAL|EVALSHA|FCALL)(_RO)?$/;

const FACTS: readonly Fact[] = [
  {
    name: "CLIENT LIST and CLIENT KILL know more filters since",
    commands: /^CLIENT (LIST|KILL)$/,
    isIt: (older, newer) =>
      older.kind === "error" && /^ERR syntax error/.test(older.text) &&
      !(newer.kind === "error" && /^ERR syntax error/.test(newer.text)),
  },
  {
    name:
      "BITCOUNT and BITPOS read their arguments before they look for the key",
    commands: /^BIT(COUNT|POS)$/,
    isIt: (_, newer) =>
      newer.kind === "error" &&
      /^ERR (syntax error|value is not an integer)/.test(newer.text),
  },
  {
    name: "a consumer that has tried to read exists",
    commands: /^XGROUP CREATECONSUMER$/,
    isIt: (older, newer) =>
      older.kind === "integer" && older.value === 1n &&
      newer.kind === "integer" && newer.value === 0n,
  },
  {
    name:
      "a list of streams that is unbalanced is told with the command's name",
    commands: /^XREAD(GROUP)?$/,
    isIt: (older, newer) =>
      older.kind === "error" && newer.kind === "error" &&
      older.text.startsWith("ERR Unbalanced XREAD list") &&
      /^ERR Unbalanced 'xread(group)?' list/.test(newer.text),
  },
  {
    name: "XREADGROUP knows no +",
    commands: /^XREADGROUP$/,
    isIt: (_, newer) =>
      newer.kind === "error" &&
      newer.text.startsWith("ERR The + ID is meaningless"),
  },
  {
    name: "XSETID goes not below the greatest ID deleted",
    commands: /^XSETID$/,
    isIt: (_, newer) =>
      newer.kind === "error" &&
      newer.text ===
        "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id",
  },
  {
    name: "blanks may stand before a cursor",
    commands: /SCAN$/,
    isIt: (older, _, [name, ...args]) =>
      /^[\t-\r ]+\d+$/.test(
        argumentText(args[/^scan$/i.test(argumentText(name)) ? 0 : 1]),
      ) && older.kind === "error" && older.text === "ERR invalid cursor",
  },
  {
    name: "a cursor is no negative number, and not empty",
    commands: /SCAN$/,
    isIt: (_, newer) =>
      newer.kind === "error" && newer.text === "ERR invalid cursor",
  },
  {
    name:
      "doubles are printed by their shortest digits, not by 17; a sorted set that is made large at once keeps -0",
    commands: /^(Z|BZ|GEO)/,
    isIt: everyLeaf((older, newer) =>
      isShorterDouble(older, newer) || older === "0" && newer === "-0"
    ),
  },
  {
    name: "numbers that scripts give to commands are printed like scores",
    commands: SCRIPT_COMMANDS,
    isIt: everyLeaf(isShorterDouble),
  },
  {
    name: "the same value may have another encoding",
    commands: /^OBJECT ENCODING$/,
    isIt: (older, newer) =>
      ["list", "set", "zset"].some((type) =>
        isNewerEncoding(type, `${textOf(older)}`, `${textOf(newer)}`)
      ),
  },
  {
    name: "LREM and LPOS refuse the one count that cannot be negated",
    commands: /^(LREM|LPOS)/,
    isIt: (_, newer) =>
      newer.kind === "error" &&
      newer.text ===
        "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807",
  },
];

/** How the latest servers differ from 7.4, in what clients do not build upon. */
const FACTS_OF_LATEST: readonly Fact[] = [
  {
    name:
      "whether a string is kept with its key depends on both lengths; a hash has room for expiries once HGETEX might have set some",
    commands: /^OBJECT ENCODING$/,
    isIt: (theirs, ours) =>
      isLatestEncoding(`${textOf(theirs)}`, `${textOf(ours)}`),
  },
  {
    name: "of two mistakes, INCREX tells of that in the increment",
    commands: /^INCREX$/,
    isIt: (theirs, ours) =>
      theirs.kind === "error" &&
      /^ERR (Increment|BYFLOAT increment) /.test(theirs.text) &&
      ours.kind === "error" && ours.text === "ERR syntax error",
  },
];

/** What AiKv has from Valkey, whichever the reference is. */
const FACTS_OF_VALKEY: readonly Fact[] = [
  {
    name: "CLIENT LIST takes further filters, with their values, after the IDs",
    commands: /^CLIENT LIST$/,
    isIt: (older, _, command) =>
      older.kind === "error" && older.text === "ERR Invalid client ID" &&
      command.slice(4, -1).some((word) =>
        /^(NOT-)?(ID|TYPE|USER|L?ADDR|IP|NAME|LIB-\w+|FLAGS|CAPA|DB|MAXAGE|IDLE|SKIPME)\b/i
          .test(argumentText(word))
      ),
  },
  {
    name: "BITCOUNT takes a start without an end",
    commands: /^BITCOUNT$/,
    isIt: (older, _, command) => command.length === 3 && older.kind === "error",
  },
];

/**
 * Fields of XINFO that Redis has since 8, and those in which it counts since then what
 * groups have read where entries are gone; see stream_lag_test.ts.
 */
const FIELDS_SINCE_8 = [
  ...["nacked-count", "idmp-duration", "idmp-maxsize", "pids-tracked"],
  ...["iids-tracked", "iids-added", "iids-duplicates"],
  ...["entries-read", "lag"],
];

/** A reply of XINFO without what Redis says since 8. */
function withoutNewFields(value: RespValue): RespValue {
  if (!("items" in value) || value.items === null) return value;
  const { items } = value;
  const isNew = (item: RespValue | undefined) =>
    item !== undefined && FIELDS_SINCE_8.includes(`${textOf(item)}`);
  const left = items.filter((item, at) =>
    !isNew(item) && !isNew(items[at - 1])
  );
  return { ...value, items: left.map(withoutNewFields) } as RespValue;
}

/**
 * What both versions say of consumer groups. Those of 7.4 have a consumer from its
 * first attempt to read on, not from the first entry it is given, and tell when
 * that was: both are left out.
 */
export function commonReply(
  command: readonly Argument[],
  value: RespValue,
): RespValue {
  const isInfo = /^xinfo$/i.test(argumentText(command[0] ?? ""));
  if (!isInfo) return value;
  const older = withoutNewFields(value);
  return isReferenceNew() ? older : withoutIdlers(older);
}

function withoutIdlers(value: RespValue): RespValue {
  if (!("items" in value) || value.items === null) return value;
  const items: RespValue[] = [];
  for (let at = 0; at < value.items.length; at++) {
    const item = value.items[at];
    const name = textOf(item);
    if (name === "inactive" || name === "active-time") at++;
    else if (name === "consumers" && value.items[at + 1]?.kind === "integer") {
      at++;
    } else if (!isIdler(item)) items.push(withoutIdlers(item));
  }
  return { ...value, items } as RespValue;
}

/** Whether a reply describes a consumer for which nothing is pending. */
function isIdler(value: RespValue): boolean {
  if (!("items" in value) || value.items === null) return false;
  const names = value.items.map(textOf);
  const field = names.includes("idle")
    ? "pending"
    : names.includes("seen-time")
    ? "pel-count"
    : undefined;
  const count = field && value.items[names.indexOf(field) + 1];
  return count !== undefined && typeof count === "object" &&
    count.kind === "integer" && count.value === 0n;
}

/** Whether two replies to a command differ only as the versions do. */
export function isNewerAnswer(
  command: readonly Argument[],
  older: RespValue,
  newer: RespValue,
): boolean {
  const facts = [
    ...FACTS_OF_VALKEY,
    ...(isReferenceNew() ? [] : FACTS),
    ...(isReferenceLatest() ? FACTS_OF_LATEST : []),
  ];
  const [name, subcommand] = command.slice(0, 2).map((argument) =>
    argumentText(argument).toUpperCase()
  );
  return facts.some(({ commands, isIt }) =>
    (commands.test(name) || commands.test(`${name} ${subcommand}`)) &&
    isIt(older, newer, command)
  );
}

/** A text in words that are the same in all versions. */
export function inCommonWords(text: string): string {
  const rules = isReferenceNew() ? GROWING_WORDS : [...WORDS, ...GROWING_WORDS];
  return rules.reduce(
    (rest, [found, common]) => rest.replace(found, common),
    text,
  );
}

/** What both versions call the encoding of a value: small lists and sets are listpacks in 7.4. */
export function commonEncoding(type: string, encoding: string): string {
  if (isReferenceNew() || encoding !== "listpack") return encoding;
  if (type === "list") return "quicklist";
  return type === "set" ? "hashtable" : encoding;
}

/**
 * Whether the versions give a value these encodings. Besides what
 * `commonEncoding` knows, 7.4 makes a sorted set as large as the pairs given are
 * many, even if some of them are of one member.
 */
export function isNewerEncoding(
  type: string,
  older: string,
  newer: string,
): boolean {
  if (isReferenceLatest()) return isLatestEncoding(older, newer);
  if (isReferenceNew()) return false;
  return commonEncoding(type, newer) === older ||
    type === "zset" && older === "listpack" && newer === "skiplist";
}

function isLatestEncoding(theirs: string, ours: string): boolean {
  return [["embstr", "raw"], ["listpack", "listpackex"]].some((names) =>
    names.includes(theirs) && names.includes(ours)
  );
}

/** A score as both versions may print it, as one text. */
export function commonScore(text: string): string {
  const number = /^"?(-?\d+(?:\.\d+)?(?:e[+-]\d+)?)"?$/.exec(text)?.[1];
  return number === undefined ? text : `${Number(number)}`;
}

/** Applies a rule to the values in which two replies of one shape differ. */
function everyLeaf(
  rule: (older: string, newer: string) => boolean,
): Fact["isIt"] {
  const compare = (older: RespValue, newer: RespValue): boolean => {
    if (older.kind !== newer.kind) return false;
    if ("items" in older && "items" in newer) {
      const theirs = newer.items ?? [];
      return older.items?.length === theirs.length &&
        older.items.every((item, index) => compare(item, theirs[index]));
    }
    const [before, after] = [textOf(older), textOf(newer)];
    if (before === undefined || after === undefined) {
      return JSON.stringify(older, bigintText) ===
        JSON.stringify(newer, bigintText);
    }
    return before === after || rule(before, after);
  };
  return compare;
}

function bigintText(_: string, value: unknown): unknown {
  return typeof value === "bigint" ? `${value}` : value;
}

function isShorterDouble(older: string, newer: string): boolean {
  return /^-?\d/.test(newer) && older === printed17(Number(newer));
}

/** Whether a command may store numbers that a script has computed. */
export function runsScript(command: readonly Argument[]): boolean {
  return SCRIPT_COMMANDS.test(argumentText(command[0] ?? "").toUpperCase());
}

/** A number as `describe` shows one that is a whole string. */
const QUOTED_NUMBER = /"(-?\d+(?:\.\d+)?(?:e[+-]\d+)?)"/g;

/** Whether data that scripts have stored differ only in how numbers are printed. */
export function isNewerScriptData(older: string, newer: string): boolean {
  if (isReferenceNew()) return false;
  const numbersOf = (text: string) =>
    Array.from(text.matchAll(QUOTED_NUMBER), ([, number]) => number);
  const [before, after] = [older, newer].map(numbersOf);
  return older.replace(QUOTED_NUMBER, "#") ===
      newer.replace(QUOTED_NUMBER, "#") &&
    before.every((number, index) =>
      number === after[index] || isShorterDouble(number, after[index])
    );
}

function textOf(value: RespValue): string | undefined {
  if (value.kind === "double" || value.kind === "simple") return value.text;
  return value.kind === "bulk" && value.bytes !== null
    ? bytesToLatin1(value.bytes)
    : undefined;
}
