/** Members of one set, and moving them between two. */

import { type Call, WRONG } from "../../../framework/call.ts";
import { areApart } from "../../../framework/effects_by_slot.ts";
import type { FieldList } from "../../hash/commands/_field_list.ts";
import { expireNamed } from "../../hash/commands/_fields.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { TYPE_SET } from "../../../core/mod.ts";
import { counting } from "../../_handlers.ts";

/** `SADD` */
export const sadd: CommandSpec = {
  name: "sadd",
  summary: "Puts members in a set, and counts the new ones.",
  since: "1.0.0",
  group: "set",
  complexity: "O(N) for N members given",
  arity: -3,
  flags: ["write", "denyoom", "fast"],
  history: [["2.4.0", "Takes several members."]],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [key("key"), string("member", MULTIPLE)],
  handler: saddHandler,
};

/** `SREM` */
export const srem: CommandSpec = {
  name: "srem",
  summary: "Takes members out of a set.",
  since: "1.0.0",
  group: "set",
  complexity: "O(N) for N members given",
  arity: -3,
  flags: ["write", "fast"],
  history: [["2.4.0", "Takes several members."]],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), string("member", MULTIPLE)],
  handler: sremHandler,
};

/** `SISMEMBER` */
export const sismember: CommandSpec = {
  name: "sismember",
  summary: "Checks whether a set has a member.",
  since: "1.0.0",
  group: "set",
  complexity: "O(1)",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key"), string("member")],
  handler: sismemberHandler,
};

/** `SMISMEMBER` */
export const smismember: CommandSpec = {
  name: "smismember",
  summary: "Checks which of the given members a set has.",
  since: "6.2.0",
  group: "set",
  complexity: "O(N) for N members given",
  arity: -3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("member", MULTIPLE)],
  handler: smismemberHandler,
};

/** `SMEMBERS` */
export const smembers: CommandSpec = {
  name: "smembers",
  summary: "Lists a whole set.",
  since: "1.0.0",
  group: "set",
  complexity: "O(N) for N members",
  arity: 2,
  flags: ["readonly"],
  tips: ["nondeterministic_output_order"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: smembersHandler,
};

/** `SCARD` */
export const scard: CommandSpec = {
  name: "scard",
  summary: "Counts a set's members.",
  since: "1.0.0",
  group: "set",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key")],
  handler: counting(TYPE_SET, (x, entry) => x.setCard(entry) >>> 0),
};

/** `SMOVE` */
export const smove: CommandSpec = {
  name: "smove",
  summary: "Transfers a member between sets.",
  since: "1.0.0",
  group: "set",
  complexity: "O(1)",
  arity: 4,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "access", "delete"), keyAt(2, "RW", "insert")],
  arguments: [
    key("source"),
    key("destination", { keySpecIndex: 1 }),
    string("member"),
  ],
  traits: { spanning: "set move" },
  handler: smoveHandler,
};

function saddHandler(call: Call): void {
  const found = call.lookupWriteOf(1, TYPE_SET);
  if (found === WRONG) return;
  const entry = expireNamed(call, found, membersFrom(call, 2));
  const added = addArguments(call, entry, 1, 2);
  if (added > 0) {
    if (entry === 0) call.notify("new", "new", 1);
    call.notify("set", "sadd", 1);
  }
  call.reply.integer(added);
}

/** The members that the arguments from `first` on name. */
function membersFrom(call: Call, first: number): FieldList {
  return { first, count: call.argc - first, step: 1 };
}

/** Adds the arguments from `first` on to the set of the key at an argument, and returns how many were new. */
function addArguments(
  call: Call,
  entry: number,
  keyIndex: number,
  first: number,
): number {
  const added = call.x.setAddArguments(
    call.db,
    entry,
    call.argPtr(keyIndex),
    call.argLength(keyIndex),
    first,
  );
  if (added < 0) call.keyspace.need(0);
  return added;
}

/** Removes the arguments from `first` on, and returns how many were there. */
function removeArguments(call: Call, entry: number, first: number): number {
  const removed = call.x.setRemoveArguments(call.db, entry, first);
  if (removed < 0) call.keyspace.need(0);
  return removed;
}

function sremHandler(call: Call): void {
  const found = call.lookupWriteOf(1, TYPE_SET);
  if (found === WRONG) return;
  const entry = expireNamed(call, found, membersFrom(call, 2));
  const removed = entry === 0 ? 0 : removeArguments(call, entry, 2);
  if (removed > 0) {
    call.notify("set", "srem", 1);
    call.removeIfEmpty(entry, 1, call.x.setCard(entry));
  }
  call.reply.integer(removed);
}

function sismemberHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_SET);
  if (entry === WRONG) return;
  call.reply.flag(entry !== 0 && has(call, entry, 2));
}

function has(call: Call, entry: number, index: number): boolean {
  return call.x.setHas(entry, call.argPtr(index), call.argLength(index)) !== 0;
}

function smismemberHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_SET);
  if (entry === WRONG) return;
  if (entry !== 0) {
    call.x.setHasReply(entry, 2);
    return;
  }
  call.reply.array(call.argc - 2);
  for (let index = 2; index < call.argc; index++) call.reply.integer(0);
}

function smembersHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_SET);
  if (entry === WRONG) return;
  if (entry === 0) call.reply.set(0);
  else call.x.setMembersReply(entry, 0);
}

function smoveHandler(call: Call): void {
  const source = call.lookupWrite(1);
  let destination = call.lookupWrite(2);
  if (source === 0) return call.reply.integer(0);
  if (!call.checkType(source, TYPE_SET)) return;
  if (destination !== 0 && !call.checkType(destination, TYPE_SET)) return;
  if (!has(call, source, 3)) return call.reply.integer(0);
  if (source === destination) return call.reply.integer(1);
  destination = expireNamed(call, destination, membersFrom(call, 3));
  // Steps that may lack memory come first.
  const added = addArguments(call, destination, 2, 3);
  removeArguments(call, source, 3);
  call.notify("set", "srem", 1);
  call.removeIfEmpty(source, 1, call.x.setCard(source));
  if (destination === 0) call.notify("new", "new", 2);
  if (added > 0) call.notify("set", "sadd", 2);
  if (areApart(call, 1, 2)) {
    call.rewrite(["SREM", call.effectArg(1), call.effectArg(3)]);
    call.rewrite(["SADD", call.effectArg(2), call.effectArg(3)]);
  }
  call.reply.integer(1);
}
