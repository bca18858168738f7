/** HIMPORT: creating many hashes whose field names are sent once. */

import { FIELDSETS_BYTES_MAX } from "../../../base/limits.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import { helpHandler } from "../../../framework/help.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { TYPE_HASH } from "../../../core/mod.ts";
import type { EffectArgument } from "../../../effects/mod.ts";
import {
  Fieldset,
  FIELDSET_ARGUMENT,
  fieldsetBytes,
  Fieldsets,
  FIELDSETS_TOO_LARGE,
} from "../fieldsets.ts";
import { changeFields } from "./_fields.ts";

const FIRST_VALUE = FIELDSET_ARGUMENT + 1;

const COMMON = {
  since: "8.10.0",
  group: "hash",
  flags: [],
} as const satisfies Partial<CommandSpec>;
const ON_ALL_SHARDS = ["request_policy:all_shards"];

/** `HIMPORT` */
export const himport: CommandSpec = {
  ...COMMON,
  name: "himport",
  summary: "Creates many hashes whose field names are sent once.",
  complexity: "Varies by subcommand",
  arity: -2,
  acl: ["hash"],
  traits: { scope: "node" },
  subcommands: [{
    ...COMMON,
    name: "discard",
    summary: "Drops one of this connection's fieldsets.",
    complexity: "O(1)",
    arity: 3,
    tips: ON_ALL_SHARDS,
    arguments: [string("fieldset-name")],
    traits: { fieldset: "discards", forwarding: { kind: "here" } },
    handler: (call) => {
      const isRemoved = call.argLength(2) <= FIELDSETS_BYTES_MAX &&
        call.client.attached(Fieldsets)?.discard(call.argText(2));
      call.reply.integer(isRemoved ? 1 : 0);
    },
  }, {
    ...COMMON,
    name: "discardall",
    summary: "Drops all of this connection's fieldsets.",
    complexity: "O(N) for N fieldsets",
    arity: 2,
    tips: ON_ALL_SHARDS,
    traits: { fieldset: "discards all", forwarding: { kind: "here" } },
    handler: ({ client, reply }) =>
      reply.integer(client.attached(Fieldsets)?.discardAll() ?? 0),
  }, {
    ...COMMON,
    name: "help",
    summary: "Lists the subcommands.",
    complexity: "O(1)",
    arity: 2,
    flags: ["loading", "stale"],
    handler: helpHandler,
  }, {
    ...COMMON,
    name: "prepare",
    summary: "Names a list of fields for HIMPORT SET on this connection.",
    complexity: "O(N) for N fields",
    arity: -4,
    flags: ["denyoom"],
    tips: ON_ALL_SHARDS,
    arguments: [string("fieldset-name"), string("field", MULTIPLE)],
    traits: {
      fieldset: "prepares",
      keeps: { what: "names", from: 2 },
      forwarding: { kind: "here" },
    },
    handler: prepareHandler,
  }, {
    ...COMMON,
    name: "set",
    summary: "Stores a new hash from a fieldset and its values.",
    complexity: "O(N) for N fields",
    arity: -5,
    flags: ["write", "denyoom"],
    keys: [keyAt(2, "OW", "update")],
    arguments: [key("key"), string("fieldset-name"), string("value", MULTIPLE)],
    traits: { fieldset: "uses" },
    handler: setHandler,
  }],
};

function prepareHandler(call: Call): void {
  const { argc, client, reply, services: { retained } } = call;
  // The rest of a closed client's transaction still runs; nobody would release the memory.
  if (client.isClosed) return reply.ok();
  let length = 0;
  for (let at = 2; at < argc; at++) length += call.argLength(at);
  if (fieldsetBytes(argc - 3, length) > FIELDSETS_BYTES_MAX) {
    return reply.error(FIELDSETS_TOO_LARGE);
  }
  const fields: string[] = [];
  for (let at = 3; at < argc; at++) fields.push(call.argText(at));
  const fieldsets = client.attached(Fieldsets) ??
    client.attach(new Fieldsets(retained.add));
  const error = fieldsets.prepare(call.argText(2), fields);
  if (error === undefined) reply.ok();
  else reply.error(error);
}

/** The fieldset of HIMPORT SET. Another node sends it in the place of its name. */
function fieldsetOf(call: Call): Fieldset | undefined {
  const { client } = call;
  if (call.argLength(FIELDSET_ARGUMENT) > FIELDSETS_BYTES_MAX) return undefined;
  const text = call.argText(FIELDSET_ARGUMENT);
  const isForwarded = client.origin !== undefined || client.trial !== undefined;
  return isForwarded
    ? Fieldset.decode(text)
    : client.attached(Fieldsets)?.get(text);
}

function setHandler(call: Call): void {
  const { db, keyspace, reply, x } = call;
  const old = call.lookupWriteOf(2, TYPE_HASH);
  if (old === WRONG) return;
  const fieldset = fieldsetOf(call);
  if (fieldset === undefined) return reply.error("ERR no such fieldset");
  const { fields } = fieldset;
  if (call.argc - FIRST_VALUE !== fields.length) {
    return reply.error("ERR value count does not match fieldset field count");
  }
  const oldType = keyspace.typeOf(old);
  const store = (): number => storeNew(call, fieldset);
  if (old === 0) store();
  else allOrNone(call, () => x.deleteEntry(db, old) === 0 ? -1 : store());
  if (call.services.effects.isRecording) propagate(call, fieldset, old !== 0);
  call.notifyPut(oldType, 2);
  call.notify("hash", "hset", 2, fields);
  reply.ok();
}

/** Creates the hash as HSET does, in a frame of its own. Throws `OutOfMemory`. */
function storeNew(call: Call, { fields, joined, positions }: Fieldset): number {
  const { core, db, keyspace, x } = call;
  const name = call.effectArgs(1, 2) as Span[];
  const values = call.effectArgs(FIRST_VALUE) as Span[];
  let ptr = keyspace.need(core.putText(joined));
  keyspace.need(x.framePush());
  try {
    x.frameClear();
    for (const { ptr, length } of name) {
      keyspace.need(x.frameAppend(ptr, length));
    }
    for (let at = 0; at < fields.length; at++) {
      const value = values[positions[at]];
      keyspace.need(x.frameAppend(ptr, fields[at].length));
      keyspace.need(x.frameAppend(value.ptr, value.length));
      ptr += fields[at].length;
    }
    return changeFields(call, 0, () => x.hashSetArguments(db, 0));
  } finally {
    x.framePop();
  }
}

/** Bytes in the core's memory. */
type Span = Extract<EffectArgument, { readonly ptr: number }>;

/** Propagates DEL and HSET, since a replica does not have the fieldset. */
function propagate(
  call: Call,
  { fields, positions }: Fieldset,
  isReplaced: boolean,
): void {
  const key = call.effectArg(2);
  const hset: EffectArgument[] = ["HSET", key];
  fields.forEach((field, at) =>
    hset.push(field, call.effectArg(FIRST_VALUE + positions[at]))
  );
  if (isReplaced) call.rewrite(["DEL", key]);
  call.rewrite(hset);
}
