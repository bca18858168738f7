/** The deprecated commands that write and read a hash through an index. */

import { upperCase } from "../../base/byte_string.ts";
import { allOrNone } from "../../framework/all_or_none.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  double,
  key,
  keyAt,
  keyRange,
  MULTIPLE,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import { HASH_TAG } from "../../types/hash/fields.ts";
import { addOptions } from "../catalog/changes.ts";
import {
  compileExpression,
  isTrue,
  MATCHED_TERMS,
  MissingValue,
} from "../expression/mod.ts";
import { excerpt, toNumber } from "../expression/value.ts";
import { SearchError } from "../model/errors.ts";
import { metadataFields } from "../model/schema.ts";
import type { LiveIndex } from "../node/live_index.ts";
import { Search } from "../node/search.ts";
import { isLanguage } from "../text/mod.ts";
import { withClientErrors } from "../../base/client_error.ts";

const KEY = 2;
const SCORE = 3;
const FLAGS = ["REPLACE", "PARTIAL", "NOCREATE"];
const OPTIONS = ["LANGUAGE", "PAYLOAD", "IF"];
/** The arguments that become fields, with the option by which an index reads each. */
const METADATA = [
  ["score", "SCORE_FIELD", "scoreField"],
  ["language", "LANGUAGE_FIELD", "languageField"],
  ["payload", "PAYLOAD_FIELD", "payloadField"],
] as const;

const TRAITS = {
  group: "search",
  since: "1.0.0",
  complexity: "O(N) for N fields",
  docFlags: ["deprecated"],
  deprecatedSince: "2.0.0",
  indexUse: () => "query" as const,
} as const;

const add: CommandSpec = {
  ...TRAITS,
  name: "ft.add",
  summary: "Writes a hash through an index.",
  replacedBy: "`HSET`",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(KEY, "RW", "access", "update")],
  arguments: [
    string("index"),
    key("key"),
    double("score"),
    ...FLAGS.map((name) => token(name.toLowerCase(), name, OPTIONAL)),
    ...OPTIONS.map((name) =>
      string(name.toLowerCase(), { ...OPTIONAL, token: name })
    ),
    block("data", [string("field"), string("value")], {
      ...MULTIPLE,
      token: "FIELDS",
    }),
  ],
  handler: withClientErrors(addHandler),
};

const get: CommandSpec = {
  ...TRAITS,
  name: "ft.get",
  summary: "Reads the fields of an indexed hash.",
  replacedBy: "`HGETALL`",
  arity: 3,
  flags: ["readonly"],
  tips: ["nondeterministic_output_order"],
  keys: [keyAt(KEY, "RO", "access")],
  arguments: [string("index"), key("key")],
  handler: withClientErrors((call: Call) =>
    replyDocument(call, readerOf(call)(KEY))
  ),
};

export const DOCUMENT_COMMANDS: readonly CommandSpec[] = [
  add,
  { ...add, name: "ft.safeadd" },
  get,
  {
    ...get,
    name: "ft.mget",
    summary: "Reads the fields of several indexed hashes.",
    arity: -3,
    keys: [keyRange(KEY, -1, 1, "RO", "access")],
    arguments: [string("index"), key("key", MULTIPLE)],
    handler: withClientErrors((call: Call) => {
      const read = readerOf(call);
      call.reply.array(call.argc - KEY);
      for (let at = KEY; at < call.argc; at++) replyDocument(call, read(at));
    }),
  },
  {
    ...TRAITS,
    name: "ft.del",
    summary: "Deletes a document's key through an index.",
    replacedBy: "`DEL`",
    arity: -3,
    flags: ["write"],
    keys: [keyAt(KEY, "RM", "delete")],
    arguments: [string("index"), key("key"), token("dd", "DD", OPTIONAL)],
    handler: withClientErrors((call: Call) => {
      if (call.argc > 4) {
        throw new SearchError(errors.wrongArity("ft.del"), null);
      }
      indexOf(call);
      const isDeleted = deleteKey(call);
      if (isDeleted) call.rewrite(["DEL", call.effectArg(KEY)]);
      call.reply.integer(Number(isDeleted));
    }),
  },
];

function indexOf(call: Call): LiveIndex {
  return call.services.get(Search).need(call, call.argText(1));
}

function deleteKey(call: Call): boolean {
  return call.keyspace.delete(call.db, call.argPtr(KEY), call.argLength(KEY));
}

/** Reads the fields of the key at an argument; undefined if the index lacks it. */
function readerOf(call: Call): (at: number) => [string, string][] | undefined {
  const index = indexOf(call);
  for (const _ of index.backfill(Infinity));
  const hidden = metadataFields(index.schema);
  return (at) => {
    const key = call.argText(at);
    if (!index.engine.has(key)) return undefined;
    const pairs = index.schema.on === "HASH" ? index.read(key)?.pairs() : [];
    return pairs?.filter(([name]) => !hidden.includes(name));
  };
}

function replyDocument(
  { reply }: Call,
  pairs: readonly [string, string][] | undefined,
): void {
  if (pairs === undefined) return reply.null();
  reply.array(2 * pairs.length);
  for (const [name, value] of pairs) {
    reply.text(name);
    if (value === "") reply.null();
    else reply.text(value);
  }
}

function badArgument(text: string): SearchError {
  return new SearchError(text, "ADD_ARGS");
}

/** By the name of each option in lower case, the position of its value, or of itself if it has none. */
function parseAdd(call: Call): Map<string, number> {
  const score = call.argDouble(SCORE);
  if (score === undefined) throw badArgument("Could not parse document score");
  if (score < 0 || score > 1) {
    throw badArgument("Score must be between 0 and 1");
  }
  const places = new Map<string, number>();
  for (let at = SCORE + 1; !places.has("fields"); at++) {
    if (at === call.argc) throw badArgument("No field list found");
    const word = call.argWord(at);
    const name = upperCase(word);
    if (![...FLAGS, ...OPTIONS, "FIELDS"].includes(name)) {
      throw badArgument(
        `Unknown keyword \`${excerpt(call.argText(at))}\` provided`,
      );
    }
    if (OPTIONS.includes(name) && ++at === call.argc) {
      throw badArgument(
        `Parsing error for document option ${name}: Expected an argument, but none provided`,
      );
    }
    places.set(word, at);
  }
  if ((call.argc - places.get("fields")!) % 2 === 0) {
    throw badArgument("Fields must be specified in FIELD VALUE pairs");
  }
  if (
    places.has("language") && !isLanguage(call.argWord(places.get("language")!))
  ) {
    throw badArgument("Unsupported language");
  }
  if (score !== 1 || places.has("partial")) places.set("score", SCORE);
  return places;
}

/** Whether the key as it is passes the `IF` of a replacement. */
function passes(index: LiveIndex, key: string, text: string): boolean {
  const expression = compileExpression(text);
  const document = index.read(key);
  const values = expression.properties.map((name) => {
    if (name === MATCHED_TERMS) return null;
    const field = index.schema.fields.find((one) => one.name === name);
    if (field === undefined) {
      throw new SearchError(
        `Property not loaded nor in pipeline: \`${excerpt(name)}\``,
        "PROP_NOT_FOUND",
      );
    }
    const value = document?.texts(field.selector)[0];
    return field.type === "NUMERIC" ? toNumber(value) ?? value : value;
  });
  try {
    return isTrue(expression.evaluate(values));
  } catch (error) {
    if (error instanceof MissingValue) {
      return false;
    }
    throw error;
  }
}

function addHandler(call: Call): void {
  const index = indexOf(call);
  const places = parseAdd(call);
  const entry = call.lookupWrite(KEY);
  if (entry !== 0 && call.x.entryType(entry) !== HASH_TAG) {
    throw new SearchError("Invalid Redis key", "REDIS_KEY_TYPE_BAD");
  }
  if (entry === 0 && places.has("nocreate")) {
    throw new SearchError("Document does not exist", "DOC_NOT_FOUND");
  }
  if (entry !== 0 && !places.has("replace")) {
    throw new SearchError("Document already exists", "DOCUMENT_EXISTS");
  }
  const condition = entry === 0 ? undefined : places.get("if");
  if (
    condition !== undefined &&
    !passes(index, call.argText(KEY), call.argText(condition))
  ) {
    return call.reply.simple("NOADD");
  }
  const metadata = METADATA.filter(([name]) => places.has(name));
  const pairs: [name: string, at: number][] = [];
  for (let at = places.get("fields")! + 1; at < call.argc; at += 2) {
    pairs.push([call.argText(at), at + 1]);
  }
  for (const [name] of metadata) pairs.push([`__${name}`, places.get(name)!]);
  const options = metadata.filter(([, , setting]) =>
    index.schema.on === "HASH" && index.schema[setting] === undefined
  )
    .flatMap(([name, option]) => [option, `__${name}`]);
  if (options.length > 0) {
    const search = call.services.get(Search);
    if (
      !call.isReplay &&
      !call.services.access.mayReadAllKeys(call.client, call.entry)
    ) {
      throw new SearchError(
        `NOPERM Only a user with access to all keys can add ${
          options.join(" ")
        } to an index`,
        null,
      );
    }
    search.amend(
      (catalog) => addOptions(catalog, [index.schema.name, ...options]),
      `In a cluster, create the index with ${options.join(" ")}`,
    );
  }
  const replaces = entry !== 0 && !places.has("partial");
  store(call, pairs, replaces);
  const key = call.effectArg(KEY);
  const effects = [
    ...replaces ? [["DEL", key]] : [],
    ...pairs.length > 0
      ? [[
        "HSET",
        key,
        ...pairs.flatMap(([name, at]) => [name, call.effectArg(at)]),
      ]]
      : [],
  ];
  if (options.length === 0) effects.forEach((effect) => call.rewrite(effect));
  else call.translate(() => effects.forEach((effect) => call.emit(effect)));
  call.reply.ok();
}

/** Sets the fields of the key to the arguments at their positions. */
function store(
  call: Call,
  pairs: readonly [string, number][],
  replaces: boolean,
): void {
  const { core, db, keyspace, x } = call;
  allOrNone(call, () => {
    if (replaces) deleteKey(call);
    for (const [name, at] of pairs) {
      const entry = call.lookupWrite(KEY);
      const namePtr = keyspace.need(core.putText(name));
      const result = x.hashSet(
        db,
        call.argPtr(KEY),
        call.argLength(KEY),
        entry,
        namePtr,
        name.length,
        call.argPtr(at),
        call.argLength(at),
        0,
      );
      if (result < 0) return result;
    }
    return 0;
  });
  if (pairs.length > 0) {
    call.notify(
      "hash",
      "hset",
      KEY,
      pairs.map(([name]) => name),
    );
  }
}
