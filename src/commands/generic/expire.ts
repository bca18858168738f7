/** Setting and removing the time a key expires. */

import { INT64_MAX, INT64_MIN } from "../../base/int64.ts";
import { bigNowMs } from "../../framework/integers.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  oneOf,
  token,
  unixTime,
} from "../../framework/spec.ts";

const CONDITION = oneOf("condition", [
  token("nx", "NX"),
  token("xx", "XX"),
  token("gt", "GT"),
  token("lt", "LT"),
], { since: "7.0.0", optional: true });

const EXPIRE = {
  group: "generic",
  complexity: "O(log N) for N keys with a TTL",
  arity: -3,
  flags: ["write", "fast"],
  acl: ["keyspace"],
  keys: [keyAt(1, "RW", "update")],
} as const;

/** `EXPIRE` */
export const expire: CommandSpec = {
  name: "expire",
  summary: "Makes a key expire after some seconds.",
  since: "1.0.0",
  ...EXPIRE,
  history: [["7.0.0", "Accepts `NX`, `XX`, `GT` and `LT`."]],
  arguments: [key("key"), integer("seconds"), CONDITION],
  handler: (call) => expireGeneric(call, "now", 1000n),
};

/** `PEXPIRE` */
export const pexpire: CommandSpec = {
  name: "pexpire",
  summary: "Makes a key expire after some milliseconds.",
  since: "2.6.0",
  ...EXPIRE,
  history: [["7.0.0", "Accepts `NX`, `XX`, `GT` and `LT`."]],
  arguments: [key("key"), integer("milliseconds"), CONDITION],
  handler: (call) => expireGeneric(call, "now", 1n),
};

/** `EXPIREAT` */
export const expireat: CommandSpec = {
  name: "expireat",
  summary: "Makes a key expire at a Unix time in seconds.",
  since: "1.2.0",
  ...EXPIRE,
  history: [["7.0.0", "Accepts `NX`, `XX`, `GT` and `LT`."]],
  arguments: [key("key"), unixTime("unix-time-seconds"), CONDITION],
  handler: (call) => expireGeneric(call, "epoch", 1000n),
};

/** `PEXPIREAT` */
export const pexpireat: CommandSpec = {
  name: "pexpireat",
  summary: "Makes a key expire at a Unix time in milliseconds.",
  since: "2.6.0",
  ...EXPIRE,
  history: [["7.0.0", "Accepts `NX`, `XX`, `GT` and `LT`."]],
  arguments: [key("key"), unixTime("unix-time-milliseconds"), CONDITION],
  traits: { inStream: { expiryAt: 2 } },
  handler: (call) => expireGeneric(call, "epoch", 1n),
};

/** `PERSIST` */
export const persist: CommandSpec = {
  name: "persist",
  summary: "Clears a key's TTL.",
  since: "2.2.0",
  group: "generic",
  complexity: "O(log N) for N keys with a TTL",
  arity: 2,
  flags: ["write", "fast"],
  acl: ["keyspace"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key")],
  handler: persistHandler,
};

/** Conditions, as bits. */
const NX = 1;
const XX = 2;
const GT = 4;
const LT = 8;

/** The conditions behind the time; replies with an error and returns undefined if they are wrong. */
function conditionsOrReply(call: Call): number | undefined {
  let conditions = 0;
  for (let index = 3; index < call.argc; index++) {
    if (call.argIs(index, "nx")) conditions |= NX;
    else if (call.argIs(index, "xx")) conditions |= XX;
    else if (call.argIs(index, "gt")) conditions |= GT;
    else if (call.argIs(index, "lt")) conditions |= LT;
    else {
      // As C prints it: up to a zero byte, line ends cut off.
      const shown = call.argPrinted(index);
      const text = `ERR Unsupported option ${shown}`;
      return call.refuse(text.replace(/[\r\n]+$/, ""));
    }
  }
  if ((conditions & NX) !== 0 && conditions !== NX) {
    return call.refuse(
      "ERR NX and XX, GT or LT options at the same time are not compatible",
    );
  }
  if ((conditions & (GT | LT)) === (GT | LT)) {
    return call.refuse(
      "ERR GT and LT options at the same time are not compatible",
    );
  }
  return conditions;
}

/**
 * The time of argument 2 in milliseconds of Unix time; replies with an error
 * and returns undefined if it is none, or out of range.
 */
function whenOrReply(
  call: Call,
  baseMs: bigint,
  unitMs: bigint,
): bigint | undefined {
  const value = call.needInteger(2);
  if (value === undefined) return undefined;
  const offsetMs = value * unitMs;
  const whenMs = offsetMs + baseMs;
  if (offsetMs < INT64_MIN || whenMs > INT64_MAX) {
    return call.refuse(errors.invalidExpire(call.entry.fullName));
  }
  return whenMs;
}

/** Whether the conditions let an expiry (-1: none) become another. */
function allows(conditions: number, fromMs: bigint, toMs: bigint): boolean {
  if (conditions === 0) return true;
  const isForever = fromMs === -1n;
  if ((conditions & NX) !== 0 && !isForever) return false;
  if ((conditions & XX) !== 0 && isForever) return false;
  // A key that never expires counts as expiring at the end of time.
  if ((conditions & GT) !== 0 && (isForever || toMs <= fromMs)) return false;
  return (conditions & LT) === 0 || isForever || toMs < fromMs;
}

/** EXPIRE and its kind: argument 2 counts `unitMs` milliseconds each from now, or from 1970. */
function expireGeneric(
  call: Call,
  from: "now" | "epoch",
  unitMs: bigint,
): void {
  const conditions = conditionsOrReply(call);
  if (conditions === undefined) return;
  const whenMs = whenOrReply(
    call,
    from === "now" ? bigNowMs(call) : 0n,
    unitMs,
  );
  if (whenMs === undefined) return;
  const entry = call.lookupWrite(1);
  if (entry === 0 || !allows(conditions, call.x.expiryOf(entry), whenMs)) {
    call.reply.integer(0);
    return;
  }
  if (whenMs <= bigNowMs(call) && !call.isReplay) deleteNow(call, entry);
  else setExpiry(call, entry, whenMs, from === "epoch" && unitMs === 1n);
}

function deleteNow(call: Call, entry: number): void {
  const { keyspace } = call;
  keyspace.need(call.x.deleteEntry(call.db, entry));
  call.rewrite([keyspace.lazyExpire ? "UNLINK" : "DEL", call.effectArg(1)]);
  call.notify("generic", "del", 1);
  call.reply.integer(1);
}

/** @param isCanonical the argument is `whenMs` itself, so the command is propagated as it is */
function setExpiry(
  call: Call,
  entry: number,
  whenMs: bigint,
  isCanonical: boolean,
): void {
  call.keyspace.need(call.x.setExpiry(call.db, entry, whenMs));
  call.addDirty(1);
  if (call.services.effects.isRecording && !isCanonical) {
    const conditions = call.effectArgs(3);
    call.rewrite(["PEXPIREAT", call.effectArg(1), whenMs, ...conditions]);
  }
  // A client that hears of its own commands' events has the reply first here, as in Redis.
  call.reply.integer(1);
  call.notify("generic", "expire", 1);
}

function persistHandler(call: Call): void {
  const entry = call.lookupWrite(1);
  if (entry === 0 || call.x.expiryOf(entry) === -1n) {
    call.reply.integer(0);
    return;
  }
  call.keyspace.need(call.x.removeExpiry(call.db, entry));
  call.addDirty(1);
  call.notify("generic", "persist", 1);
  call.reply.integer(1);
}
