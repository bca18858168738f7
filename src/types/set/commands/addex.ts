/** Adding members to sets on conditions, with the time they expire. */

import { EXPIRE_OUT_OF_MEMORY, TYPE_SET } from "../../../core/mod.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import { indexesOf } from "../../hash/commands/_field_list.ts";
import {
  expiryChoice,
  type FieldOptionRules,
  type FieldOptions,
  readFieldOptions,
} from "../../hash/commands/_field_options.ts";
import { expireNamed, notifyFields } from "../../hash/commands/_fields.ts";
import { isLasting } from "../../hash/commands/_lasting.ts";
import { propagateStored } from "../../hash/commands/_stored.ts";
import { TimedFields } from "../../hash/commands/_timed_fields.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  oneOf,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { expiryArgument } from "../../_arguments.ts";
import { MEMBERS } from "../members_kind.ts";

/** `SADDEX` */
export const saddex: CommandSpec = {
  name: "saddex",
  summary: "Puts members in a set, with an optional condition and TTL.",
  since: "8.12.0",
  group: "set",
  complexity: "O(log N) per member, for N members with a TTL",
  arity: -5,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    oneOf("condition", [token("mnx", "MNX"), token("mxx", "MXX")], OPTIONAL),
    expiryArgument("keepttl"),
    MEMBERS.argument,
  ],
  traits: { inStream: { pxatFrom: () => 2 } },
  handler: saddexHandler,
};

const SADDEX_RULES: FieldOptionRules = {
  kind: MEMBERS,
  choices: [
    {
      words: ["mnx", "mxx"],
      error: "ERR Only one of MXX or MNX arguments can be specified",
    },
    expiryChoice("keepttl"),
  ],
  step: 1,
};

function saddexHandler(call: Call): void {
  const options = readFieldOptions(call, SADDEX_RULES);
  if (options === undefined) return;
  const found = call.lookupWriteOf(1, TYPE_SET);
  if (found === WRONG) return;
  const entry = expireNamed(call, found, options.fields);
  if (!isAllowed(call, entry, options)) return call.reply.integer(0);
  store(call, entry, options);
  call.reply.integer(1);
}

function isAllowed(
  call: Call,
  entry: number,
  { fields, words }: FieldOptions,
): boolean {
  if (!words.has("mnx") && !words.has("mxx")) return true;
  if (entry === 0) return words.has("mnx");
  for (const index of indexesOf(fields)) {
    const ptr = call.argPtr(index);
    const has = call.x.setHas(entry, ptr, call.argLength(index)) !== 0;
    if (has !== words.has("mxx")) return false;
  }
  return true;
}

function store(call: Call, old: number, options: FieldOptions): void {
  const { fields, whenMs, words } = options;
  const timed = whenMs === undefined
    ? undefined
    : new TimedFields(call, MEMBERS, whenMs);
  let entry = old;
  const added = allOrNone(call, () => {
    const result = add(call, old, options);
    if (result < 0) return result;
    entry = call.x.find(call.db, call.argPtr(1), call.argLength(1));
    if (timed === undefined) {
      return words.has("keepttl") || persist(call, entry, options)
        ? result
        : -1;
    }
    if (!call.x.setAllowExpiry(entry)) return -1;
    for (const index of indexesOf(fields)) {
      if (!timed.add(entry, index)) return -1;
    }
    return result;
  });
  if (!timed?.isOver) propagate(call, entry, options);
  if (old === 0) call.notify("new", "new", 1);
  if (added > 0) notifyFields(call, MEMBERS, "sadd", indexesOf(fields));
  timed?.finish(entry);
}

/** Where no member expires, it is what all servers know. */
function propagate(call: Call, entry: number, options: FieldOptions): void {
  if (!isLasting(call, entry)) return propagateStored(call, MEMBERS, options);
  const members = call.effectArgs(options.fields.first, options.fields.count);
  call.rewrite(["SADD", call.effectArg(1), ...members]);
}

/** How many of the members are new; negative when out of memory. */
function add(call: Call, entry: number, { fields }: FieldOptions): number {
  const { first, count } = fields;
  const ptr = call.argPtr(1);
  const length = call.argLength(1);
  return call.x.setAddSome(call.db, entry, ptr, length, first, first + count);
}

/** Members that are given no time have none; false when out of memory. */
function persist(
  call: Call,
  entry: number,
  { fields }: FieldOptions,
): boolean {
  if (isLasting(call, entry)) return true;
  for (const index of indexesOf(fields)) {
    const ptr = call.argPtr(index);
    const length = call.argLength(index);
    const result = call.x.hashPersistField(call.db, entry, ptr, length);
    if (result === EXPIRE_OUT_OF_MEMORY) return false;
    if (result === 1) call.addDirty(1);
  }
  return true;
}
