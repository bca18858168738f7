/** Writing whole strings. */

import type { Call } from "../../../framework/call.ts";
import {
  type ArgumentView,
  type CommandSpec,
  integer,
  key,
  keyAt,
  type KeyFlag,
  type KeyReference,
  oneOf,
  OPTIONAL,
  string,
  token,
  unixTime,
} from "../../../framework/spec.ts";
import { compareString } from "./_comparisons.ts";
import {
  COMPARISON_WORDS,
  COMPARISONS,
  EX,
  GET,
  IFDNE,
  IFNE,
  KEEPTTL,
  NX,
  PX,
  readExpiry,
  readOptions,
  SET_WORDS,
  type StringOptions,
  XX,
} from "./_expiry_options.ts";
import {
  expireAtOnce,
  needAfterReply,
  notifySet,
  replyMark,
  replyString,
} from "./_values.ts";
import { TYPE_STRING } from "../../../core/mod.ts";

/** `SET` */
export const set: CommandSpec = {
  name: "set",
  summary:
    "Writes a string over any old value, with an optional condition and TTL.",
  since: "1.0.0",
  group: "string",
  complexity: "O(1); O(log N) to change one of N TTLs",
  arity: -3,
  flags: ["write", "denyoom"],
  history: [
    ["2.6.12", "Accepts `NX`, `XX`, `EX` and `PX`."],
    ["6.0.0", "Accepts `KEEPTTL`."],
    ["6.2.0", "Accepts `EXAT`, `PXAT` and `GET`."],
    ["7.0.0", "`GET` can be combined with `NX`."],
    ["8.4.0", "Accepts `IFEQ`, `IFNE`, `IFDEQ` and `IFDNE`."],
  ],
  keys: [{
    ...keyAt(1, "RW", "access", "update", "variable_flags"),
    notes: "With GET, the key is read too.",
  }],
  arguments: [
    key("key"),
    string("value"),
    oneOf("condition", [
      token("nx", "NX"),
      token("xx", "XX"),
      string("ifeq-value", { token: "IFEQ", since: "8.4.0" }),
      string("ifne-value", { token: "IFNE", since: "8.4.0" }),
      integer("ifdeq-digest", { token: "IFDEQ", since: "8.4.0" }),
      integer("ifdne-digest", { token: "IFDNE", since: "8.4.0" }),
    ], { since: "2.6.12", optional: true }),
    token("get", "GET", { since: "6.2.0", optional: true }),
    oneOf("expiration", [
      integer("seconds", { token: "EX", since: "2.6.12" }),
      integer("milliseconds", { token: "PX", since: "2.6.12" }),
      unixTime("unix-time-seconds", { token: "EXAT", since: "6.2.0" }),
      unixTime("unix-time-milliseconds", { token: "PXAT", since: "6.2.0" }),
      token("keepttl", "KEEPTTL", { since: "6.0.0" }),
    ], OPTIONAL),
  ],
  traits: {
    inStream: { pxatFrom: () => 3, isAbsolute: ({ length }) => length === 3 },
    duration: "bounded",
  },
  handler: setHandler,
  getKeys: setKeys,
};

/** `SETNX` */
export const setnx: CommandSpec = {
  name: "setnx",
  summary: "Writes a string unless the key is present.",
  since: "1.0.0",
  group: "string",
  complexity: "O(1)",
  arity: 3,
  flags: ["write", "denyoom", "fast"],
  replacedBy: "`SET` with `NX`",
  deprecatedSince: "2.6.12",
  docFlags: ["deprecated"],
  keys: [keyAt(1, "OW", "insert")],
  arguments: [key("key"), string("value")],
  handler: setnxHandler,
};

/** `SETEX` */
export const setex: CommandSpec = {
  name: "setex",
  summary: "Writes a string with a TTL in seconds.",
  since: "2.0.0",
  group: "string",
  complexity: "O(log N) for N keys with a TTL",
  arity: 4,
  flags: ["write", "denyoom"],
  replacedBy: "`SET` with `EX`",
  deprecatedSince: "2.6.12",
  docFlags: ["deprecated"],
  keys: [keyAt(1, "OW", "update")],
  arguments: [key("key"), integer("seconds"), string("value")],
  traits: { duration: "bounded" },
  handler: setexHandler,
};

/** `PSETEX` */
export const psetex: CommandSpec = {
  ...setex,
  name: "psetex",
  summary: "Writes a string with a TTL in milliseconds.",
  since: "2.6.0",
  replacedBy: "`SET` with `PX`",
  arguments: [key("key"), integer("milliseconds"), string("value")],
  handler: psetexHandler,
};

/** The key is read as well as written if an option returns or compares its value. */
function setKeys(args: ArgumentView): KeyReference[] {
  let flags: readonly KeyFlag[] = ["OW", "update"];
  for (let index = 3; index < args.length; index++) {
    if (args.equals(index, "get")) {
      return [{ index: 1, flags: ["RW", "access", "update"] }];
    }
    if (COMPARISON_WORDS.some((word) => args.equals(index, word))) {
      flags = ["RW", "update"];
    }
  }
  return [{ index: 1, flags }];
}

function setHandler(call: Call): void {
  if (call.argc === 3) {
    setPlainly(call);
    return;
  }
  const options = readOptions(call, 3, SET_WORDS);
  if (options === undefined) return;
  const result = setWith(call, 2, options);
  if (result === "failed" || (options.bits & GET) !== 0) return;
  if (result === "stored") call.reply.ok();
  else call.reply.null();
}

function setnxHandler(call: Call): void {
  const result = setWith(call, 2, optionsOf(NX));
  if (result !== "failed") call.reply.flag(result === "stored");
}

function setexHandler(call: Call): void {
  if (setWith(call, 3, optionsOf(EX, 2)) === "stored") call.reply.ok();
}

function psetexHandler(call: Call): void {
  if (setWith(call, 3, optionsOf(PX, 2)) === "stored") call.reply.ok();
}

/** Options that a command's name stands for. */
function optionsOf(bits: number, timeIndex = 0): StringOptions {
  return { bits, timeIndex, comparedIndex: 0 };
}

/** `SET key value` allocates nothing. */
function setPlainly(call: Call): void {
  const old = call.keyspace.typeOf(call.lookupOverwrite(1));
  call.keyspace.need(store(call, 2, false));
  notifySet(call, 1, old);
  call.reply.ok();
}

function store(call: Call, valueIndex: number, keepExpiry: boolean): number {
  const { x } = call;
  return x.stringSet(
    call.db,
    x.argPtr(1),
    x.argLength(1),
    x.argPtr(valueIndex),
    x.argLength(valueIndex),
    keepExpiry,
  );
}

function storeExpiring(
  call: Call,
  valueIndex: number,
  whenMs: bigint,
): number {
  const { x } = call;
  return x.stringSetExpiring(
    call.db,
    x.argPtr(1),
    x.argLength(1),
    x.argPtr(valueIndex),
    x.argLength(valueIndex),
    whenMs,
  );
}

/**
 * SET with options: what it did, and `failed` if it has replied with an error.
 * The reply of the option GET has been written, no other.
 */
function setWith(
  call: Call,
  valueIndex: number,
  options: StringOptions,
): "stored" | "refused" | "failed" {
  const { bits, timeIndex } = options;
  let whenMs: bigint | undefined;
  if (timeIndex !== 0) {
    whenMs = readExpiry(call, timeIndex, bits);
    if (whenMs === undefined) return "failed";
  }
  const mark = replyMark(call);
  const isRead = (bits & GET) !== 0;
  const entry = isRead
    ? call.lookupRead(1)
    : (bits & (NX | XX | KEEPTTL | COMPARISONS)) !== 0
    ? call.lookupWrite(1)
    : call.lookupOverwrite(1);
  const isMet = meetsCondition(call, entry, options);
  if (isMet === undefined) return "failed";
  if (isRead && !replyString(call, entry)) return "failed";
  if (!isMet) return "refused";
  // A log or a master may have said so in time, and PERSIST may follow.
  if (whenMs !== undefined && whenMs <= call.nowMs && !call.isReplay) {
    const isLazy = call.services.config.values.lazyfreeLazyServerDel;
    expireAtOnce(call, entry, isLazy, mark);
    return "stored";
  }

  const old = call.keyspace.typeOf(entry);
  const stored = whenMs === undefined
    ? store(call, valueIndex, entry !== 0 && (bits & KEEPTTL) !== 0)
    : storeExpiring(call, valueIndex, whenMs);
  needAfterReply(call, mark, stored);

  notifySet(call, 1, old);
  if (whenMs !== undefined) call.notify("generic", "expire", 1);
  if (call.services.effects.isRecording) {
    propagate(call, valueIndex, bits, whenMs);
  }
  return "stored";
}

/**
 * Whether the key, found as `entry` or not (0), is as the options want it;
 * undefined if it cannot be compared, and an error has been replied.
 */
function meetsCondition(
  call: Call,
  entry: number,
  { bits, comparedIndex }: StringOptions,
): boolean | undefined {
  if (comparedIndex === 0) return (bits & (entry !== 0 ? NX : XX)) === 0;
  if (entry === 0) return (bits & (IFNE | IFDNE)) !== 0;
  if (!call.checkType(entry, TYPE_STRING)) return undefined;
  return compareString(call, entry, bits, comparedIndex);
}

/**
 * A time goes out absolute; GET has no effect and does not. A comparison has been
 * made: not every server that listens knows it.
 */
function propagate(
  call: Call,
  valueIndex: number,
  bits: number,
  whenMs: bigint | undefined,
): void {
  if (whenMs !== undefined) {
    const key = call.effectArg(1);
    call.rewrite(["SET", key, call.effectArg(valueIndex), "PXAT", whenMs]);
  } else if ((bits & COMPARISONS) !== 0) {
    const words = (bits & KEEPTTL) !== 0 ? ["KEEPTTL"] : [];
    call.rewrite(["SET", call.effectArg(1), call.effectArg(2), ...words]);
  } else if ((bits & GET) !== 0) {
    call.rewrite(
      call.effectArgs().filter((_, index) =>
        index < 3 || !call.argIs(index, "get")
      ),
    );
  }
}
