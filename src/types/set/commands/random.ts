/** Members drawn at random. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import { writeDraws } from "../../../framework/long_reply.ts";
import { needRoundedNegatable } from "../../../framework/integers.ts";
import { boundedWork } from "../../../framework/bounded_work.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
} from "../../../framework/spec.ts";
import { TYPE_SET } from "../../../core/mod.ts";
import { readPopCount } from "../../_pops.ts";

/** `SPOP` */
export const spop: CommandSpec = {
  name: "spop",
  summary: "Takes random members out of a set.",
  since: "1.0.0",
  group: "set",
  complexity: "O(N) for N members picked",
  arity: -2,
  flags: ["write", "fast"],
  tips: ["nondeterministic_output"],
  history: [["3.2.0", "Takes a count."]],
  keys: [keyAt(1, "RW", "access", "delete")],
  arguments: [
    key("key"),
    integer("count", { since: "3.2.0", optional: true }),
  ],
  traits: { duration: "unbounded" },
  handler: spopHandler,
};

/** `SRANDMEMBER` */
export const srandmember: CommandSpec = {
  name: "srandmember",
  summary: "Picks set members at random.",
  since: "1.0.0",
  group: "set",
  complexity: "O(N) for N members picked",
  arity: -2,
  flags: ["readonly"],
  tips: ["nondeterministic_output"],
  history: [["2.6.0", "Takes a count."]],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    integer("count", { since: "2.6.0", optional: true }),
  ],
  traits: { drawsElements: true },
  handler: srandmemberHandler,
};

/**
 * The set at argument 1, 0 if there is none, or WRONG: without the members past
 * their time, if those may go, as any might be drawn.
 */
function lookup(call: Call, isWrite: boolean): number {
  const entry = isWrite
    ? call.lookupWriteOf(1, TYPE_SET)
    : call.lookupReadOf(1, TYPE_SET);
  if (entry === WRONG || entry === 0) return entry;
  return call.keyspace.expireFields(call.db, entry, Infinity) ? 0 : entry;
}

function spopHandler(call: Call): void {
  if (call.argc > 3) return call.reply.error(errors.SYNTAX);
  if (call.argc === 3) return spopSome(call);
  const { core, x } = call;
  const entry = lookup(call, true);
  if (entry === WRONG) return;
  if (entry === 0) return call.reply.null();
  x.setRandom(entry);
  const ptr = x.setMemberPtr();
  const length = x.setMemberLength();
  call.reply.bulk(ptr, length);
  if (call.services.effects.isRecording) {
    call.rewrite(["SREM", call.effectArg(1), core.text(ptr, length)]);
  }
  if (x.setRemove(call.db, entry, ptr, length) < 0) throw new OutOfMemory();
  call.notify("set", "spop", 1);
  call.removeIfEmpty(entry, 1, x.setCard(entry));
}

function spopSome(call: Call): void {
  const { db, x } = call;
  const count = readPopCount(call, 2);
  if (count === undefined) return;
  const entry = lookup(call, true);
  if (entry === WRONG) return;
  if (entry === 0 || count === 0) return call.reply.set(0);
  if (count >= x.setCard(entry) >>> 0) {
    x.setMembersReply(entry, 0);
    if (call.services.effects.isRecording) {
      const isLazy = call.services.config.values.lazyfreeLazyServerDel;
      call.rewrite([isLazy ? "UNLINK" : "DEL", call.effectArg(1)]);
    }
    call.notify("set", "spop", 1);
    call.removeIfEmpty(entry, 1, 0);
    return;
  }
  // The core records an SREM for each member that goes.
  call.suppressEffect();
  if (!x.setPopReply(db, entry, count)) throw new OutOfMemory();
  call.notify("set", "spop", 1);
}

function srandmemberHandler(call: Call): void {
  if (call.argc > 3) return call.reply.error(errors.SYNTAX);
  if (call.argc === 3) return srandmemberSome(call);
  const { x } = call;
  const entry = lookup(call, false);
  if (entry === WRONG) return;
  if (entry === 0) return call.reply.null();
  x.setRandom(entry);
  call.reply.bulk(x.setMemberPtr(), x.setMemberLength());
}

function srandmemberSome(call: Call): void {
  const { x } = call;
  const count = needRoundedNegatable(call, 2);
  if (count === undefined) return;
  const entry = lookup(call, false);
  if (entry === WRONG) return;
  if (entry === 0 || count === 0) return call.reply.array(0);
  if (count < 0) {
    writeDraws(call, -count, () => x.setRandomReply(entry, -count));
  } else if (count >= x.setCard(entry) >>> 0) x.setMembersReply(entry, 1);
  else {
    boundedWork(
      call,
      () => call.keyspace.need(x.setRandomDistinctReply(entry, count)),
    );
  }
}
