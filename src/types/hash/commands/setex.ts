/** Storing fields of hashes on conditions, with the time they expire. */

import { type Call, WRONG } from "../../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { expiryArgument } from "../../_arguments.ts";
import { indexesOf } from "./_field_list.ts";
import {
  expiryChoice,
  type FieldOptionRules,
  type FieldOptions,
  readFieldOptions,
} from "./_field_options.ts";
import {
  changeFields,
  expireNamed,
  FIELD_FOUND,
  notifyHash,
} from "./_fields.ts";
import { propagateStored } from "./_stored.ts";
import { TimedFields } from "./_timed_fields.ts";
import { TYPE_HASH } from "../../../core/mod.ts";
import { FIELDS } from "./_kinds.ts";

/** `HSETEX` */
export const hsetex: CommandSpec = {
  name: "hsetex",
  summary: "Writes hash fields, with an optional condition and TTL.",
  since: "8.0.0",
  group: "hash",
  complexity: "O(log N) per field, for N fields with a TTL",
  arity: -6,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    oneOf("key-condition", [token("nx", "NX"), token("xx", "XX")], OPTIONAL),
    oneOf("condition", [token("fnx", "FNX"), token("fxx", "FXX")], OPTIONAL),
    expiryArgument("keepttl"),
    block("fields", [
      integer("numfields"),
      block("data", [string("field"), string("value")], MULTIPLE),
    ], { token: "FIELDS" }),
  ],
  traits: { inStream: { pxatFrom: () => 2 } },
  handler: hsetexHandler,
};

const HSETEX_RULES: FieldOptionRules = {
  kind: FIELDS,
  choices: [
    {
      words: ["nx", "xx"],
      error: "ERR Only one of XX or NX arguments can be specified",
    },
    {
      words: ["fnx", "fxx"],
      error: "ERR Only one of FXX or FNX arguments can be specified",
    },
    expiryChoice("keepttl"),
  ],
  step: 2,
};

function hsetexHandler(call: Call): void {
  const options = readFieldOptions(call, HSETEX_RULES);
  if (options === undefined) return;
  const found = call.lookupWriteOf(1, TYPE_HASH);
  if (found === WRONG) return;
  const entry = expire(call, found, options);
  if (!isAllowed(call, entry, options)) return call.reply.integer(0);
  store(call, entry, options);
  call.reply.integer(1);
}

/**
 * Removes fields past their time that would count for a condition: of the whole
 * hash if that must be there, or not. Returns the hash, 0 if it has gone with them.
 */
function expire(
  call: Call,
  entry: number,
  { fields, words }: FieldOptions,
): number {
  const isAboutKey = words.has("nx") || words.has("xx");
  if (entry === 0 || !isAboutKey) return expireNamed(call, entry, fields);
  const isGone = call.keyspace.expireFields(call.db, entry, Infinity);
  return isGone ? 0 : entry;
}

/** Whether the conditions are met by the hash (0: none), and by each field. */
function isAllowed(
  call: Call,
  entry: number,
  { fields, words }: FieldOptions,
): boolean {
  if (words.has(entry === 0 ? "xx" : "nx")) return false;
  if (!words.has("fnx") && !words.has("fxx")) return true;
  if (entry === 0) return words.has("fnx");
  const wanted = words.has("fxx");
  for (const index of indexesOf(fields)) {
    const ptr = call.argPtr(index);
    const result = call.x.hashFind(entry, ptr, call.argLength(index));
    if ((result === FIELD_FOUND) !== wanted) return false;
  }
  return true;
}

function store(call: Call, old: number, options: FieldOptions): void {
  const { db, x } = call;
  const { fields, whenMs, words } = options;
  const isKept = words.has("keepttl");
  const timed = whenMs === undefined
    ? undefined
    : new TimedFields(call, FIELDS, whenMs);
  let entry = old;
  changeFields(call, old, () => {
    const { first, count } = fields;
    if (x.hashSetPairs(db, old, first, count, isKept ? 1 : 0) < 0) return -1;
    entry = x.find(db, call.argPtr(1), call.argLength(1));
    if (timed === undefined) return 0;
    if (!x.hashAllowExpiry(entry)) return -1;
    for (const index of indexesOf(fields)) {
      if (!timed.add(entry, index)) return -1;
    }
    return 0;
  });
  if (!timed?.isOver) propagate(call, entry, options);
  notifyHash(call, old === 0, "hset", fields);
  timed?.finish(entry);
}

function propagate(call: Call, entry: number, options: FieldOptions): void {
  propagateStored(call, FIELDS, options);
  call.translate(() => {
    const { first, count } = options.fields;
    const pairs = call.effectArgs(first, 2 * count);
    const key = call.effectArg(1);
    call.emit(["HSET", key, ...pairs]);
    for (const index of indexesOf(options.fields)) {
      const ptr = call.argPtr(index);
      const whenMs = call.x.hashFieldExpiry(entry, ptr, call.argLength(index));
      if (whenMs < 0n) continue;
      const field = call.effectArg(index);
      call.emit(["HPEXPIREAT", key, whenMs, "FIELDS", "1", field]);
    }
  });
}
