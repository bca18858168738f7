/** Counters with bounds and an expiry. */

import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { expiryArgument } from "../../_arguments.ts";
import { EXAT, NX, PERSIST, PXAT, readExpiry, XX } from "./_expiry_options.ts";
import { type IncrexOptions, readIncrexOptions } from "./_increx_options.ts";
import { FLOATS, INTEGERS, type Numbers } from "./_numbers.ts";
import {
  expireAtOnce,
  KEEP_EXPIRY,
  NO_EXPIRY,
  notifyStored,
} from "./_values.ts";
import { TYPE_STRING } from "../../../core/mod.ts";

/** `INCREX` */
export const increx: CommandSpec = {
  name: "increx",
  summary: "Adds to a counter within bounds, and can set its TTL.",
  since: "8.8.0",
  group: "string",
  complexity: "O(1); O(log N) to change one of N TTLs",
  arity: -2,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [
    key("key"),
    oneOf("increment", [
      double("float", { token: "BYFLOAT" }),
      integer("integer", { token: "BYINT" }),
    ], OPTIONAL),
    token("saturate", "SATURATE", {
      summary:
        "Clamps the result to the bounds instead of leaving the counter unchanged.",
      optional: true,
    }),
    string("lowerbound", {
      token: "LBOUND",
      summary: "The lowest allowed result.",
      optional: true,
    }),
    string("upperbound", {
      token: "UBOUND",
      summary: "The highest allowed result.",
      optional: true,
    }),
    expiryArgument("persist"),
    token("enx", "ENX", {
      summary: "Keeps a TTL that the key already has.",
      optional: true,
    }),
  ],
  handler: increxHandler,
};

function increxHandler(call: Call): void {
  const options = readIncrexOptions(call);
  if (options === undefined) return;
  if (options.isFloat) count(call, options, FLOATS);
  else count(call, options, INTEGERS);
}

/** An increment with its bounds. */
interface Step<N> {
  readonly increment: N;
  readonly lower: N;
  readonly upper: N;
}

/** A counter after the increment. */
interface Sum<N> {
  readonly value: N;
  readonly applied: N;
  /** The options forbid the change: the counter is what it was. */
  readonly isRefused: boolean;
}

function count<N>(
  call: Call,
  options: IncrexOptions,
  numbers: Numbers<N>,
): void {
  const step = readStep(call, options, numbers);
  if (step === undefined) return;
  const whenMs = readWhen(call, options);
  if (whenMs === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_STRING);
  if (entry === WRONG) return;
  const current = readCounter(call, entry, numbers);
  if (current === undefined) return;
  const isMet = (options.conditionBits & (entry !== 0 ? NX : XX)) === 0;
  const sum = isMet
    ? add(current, step, numbers, options.saturates !== 0)
    : { value: current, applied: numbers.zero, isRefused: true };
  if (!numbers.isInRange(sum.applied)) {
    call.reply.error(`ERR applied increment ${numbers.isBeyond}`);
    return;
  }
  const text = numbers.textOf(sum.value);
  if (!sum.isRefused) change(call, entry, options, text, whenMs);
  call.reply.array(2);
  numbers.reply(call, text);
  numbers.reply(call, numbers.textOf(sum.applied));
}

/** The increment and its bounds; undefined if one is wrong, and an error has been replied. */
function readStep<N>(
  call: Call,
  options: IncrexOptions,
  numbers: Numbers<N>,
): Step<N> | undefined {
  const read = (index: number, otherwise: N, name: string) => {
    const value = index === 0 ? otherwise : numbers.at(call, index);
    if (value === null) call.reply.error(`ERR ${name} ${numbers.isNone}`);
    return value;
  };
  const increment = read(options.increment, numbers.one, "Increment");
  if (increment === null) return undefined;
  if (!numbers.isInRange(increment)) {
    return call.refuse("ERR BYFLOAT increment cannot be Infinity");
  }
  const lower = read(options.lower, numbers.least, "LBOUND");
  if (lower === null) return undefined;
  const upper = read(options.upper, numbers.greatest, "UBOUND");
  if (upper === null) return undefined;
  if (numbers.isLess(upper, lower)) {
    return call.refuse("ERR LBOUND can't be greater than UBOUND");
  }
  return { increment, lower, upper };
}

/** The expiry as `stringSetDigits` takes it; undefined if it is wrong, and an error has been replied. */
function readWhen(
  call: Call,
  { expiry, expiryBits, onlyIfNone }: IncrexOptions,
): bigint | undefined {
  if (expiryBits === 0) {
    if (onlyIfNone === 0) return KEEP_EXPIRY;
    return call.refuse("ERR ENX flag requires an expiration");
  }
  if (expiryBits === PERSIST) return NO_EXPIRY;
  return readExpiry(call, expiry, expiryBits);
}

/** The number that a string holds; undefined if it is none, and an error has been replied. */
function readCounter<N>(
  call: Call,
  entry: number,
  numbers: Numbers<N>,
): N | undefined {
  if (entry === 0) return numbers.zero;
  const value = numbers.in(call, entry);
  if (value !== null && numbers.isInRange(value)) return value;
  const reason = value === null ? numbers.isNone : "cannot be Infinity";
  return call.refuse(`ERR value ${reason}`);
}

function add<N>(
  current: N,
  { increment, lower, upper }: Step<N>,
  numbers: Numbers<N>,
  saturates: boolean,
): Sum<N> {
  const sum = numbers.plus(current, increment);
  const isBelow = numbers.isLess(sum, lower);
  const isAbove = numbers.isLess(upper, sum);
  const isRefused = !saturates &&
    (isBelow || isAbove || !numbers.isInRange(sum));
  const value = isRefused ? current : isBelow ? lower : isAbove ? upper : sum;
  // Not the increment: a large float may have swallowed a part of it.
  return { value, applied: numbers.minus(value, current), isRefused };
}

/** Stores the counter, with an expiry as the options want it. */
function change(
  call: Call,
  entry: number,
  { isFloat, expiryBits, onlyIfNone }: IncrexOptions,
  text: string,
  whenMs: bigint,
): void {
  const hasExpiry = entry !== 0 && call.x.expiryOf(entry) >= 0n;
  if (onlyIfNone !== 0 && hasExpiry) {
    store(call, entry, text, isFloat, KEEP_EXPIRY);
  } else if ((expiryBits & (EXAT | PXAT)) !== 0 && whenMs <= call.nowMs) {
    expireAtOnce(call, entry, call.keyspace.lazyExpire);
  } else {
    store(call, entry, text, isFloat, whenMs);
    if (whenMs > 0n) call.notify("generic", "expire", 1);
    else if (whenMs === NO_EXPIRY && hasExpiry) {
      call.notify("generic", "persist", 1);
    }
  }
}

function store(
  call: Call,
  entry: number,
  text: string,
  isFloat: boolean,
  whenMs: bigint,
): void {
  const { core, db, keyspace, x } = call;
  const textPtr = keyspace.need(core.putText(text));
  const [ptr, length] = [x.argPtr(1), x.argLength(1)];
  keyspace.need(
    x.stringSetDigits(db, ptr, length, textPtr, text.length, isFloat, whenMs),
  );
  if (call.services.effects.isRecording) {
    const expiry = whenMs === KEEP_EXPIRY
      ? ["KEEPTTL"]
      : whenMs === NO_EXPIRY
      ? []
      : ["PXAT", whenMs];
    call.rewrite(["SET", call.effectArg(1), text, ...expiry]);
  }
  notifyStored(call, 1, entry === 0, isFloat ? "incrbyfloat" : "incrby");
}
