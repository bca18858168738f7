/** `TS.ADD`, `TS.MADD`, `TS.INCRBY` and `TS.DECRBY`. Their effects name the timestamp. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import { wrongArityOf } from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  double,
  key,
  keyAt,
  keyRange,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { TS_POLICY_LAST, TS_POLICY_NONE } from "../../../core/mod.ts";
import type { EffectArgument } from "../../../effects/mod.ts";
import { doubleAt, findWord, integerAt } from "../arguments.ts";
import { INVALID_TIMESTAMP, NOT_A_SERIES, WRONG_TYPE } from "../errors.ts";
import { POLICIES, policyNumber, policyOfNumber } from "../settings.ts";
import { announce, create, planWithCompactions } from "./_creation.ts";
import {
  choice,
  ENCODING_ARGUMENT,
  parseDefinition,
  parsePolicy,
  SETTING_ARGUMENTS,
} from "./_definition.ts";
import { Insertion, type Target, targetOf } from "./_insertion.ts";
import { isSeries } from "./_series.ts";
import { inGroups } from "../../../framework/forwarding_policy.ts";

const ADDING = {
  since: "1.0.0",
  group: "timeseries",
  complexity: "O(R) for R compaction rules; an older sample rewrites its chunk",
  flags: ["write", "denyoom"],
} as const;

/** `TS.ADD` */
export const tsAdd: CommandSpec = {
  ...ADDING,
  name: "ts.add",
  summary: "Records a sample, creating the series if necessary.",
  arity: -4,
  keys: [keyAt(1, "RW", "insert")],
  arguments: [
    ...[key("key"), string("timestamp"), double("value")],
    ...[
      choice("ON_DUPLICATE", POLICIES),
      ENCODING_ARGUMENT,
      ...SETTING_ARGUMENTS,
    ],
  ],
  handler: addHandler,
};

/** `TS.MADD` */
export const tsMadd: CommandSpec = {
  ...ADDING,
  name: "ts.madd",
  summary: "Records samples in existing series.",
  complexity: "That of TS.ADD, per sample",
  arity: -4,
  keys: [keyRange(1, -1, 3, "RW", "insert")],
  arguments: [
    block(
      "sample",
      [key("key"), string("timestamp"), double("value")],
      MULTIPLE,
    ),
  ],
  // Each series must be written in its own shard, where its compactions are.
  traits: { forwarding: inGroups(3, "places") },
  handler: maddHandler,
};

const INCREMENTING = {
  ...ADDING,
  arity: -3,
  keys: [keyAt(1, "RW", "update")],
  traits: { inStream: { hasTimestamp: true } },
  arguments: [
    key("key"),
    double("amount"),
    string("timestamp", { token: "TIMESTAMP", optional: true }),
    ENCODING_ARGUMENT,
    ...SETTING_ARGUMENTS,
  ],
} as const;

/** `TS.INCRBY` */
export const tsIncrby: CommandSpec = {
  ...INCREMENTING,
  name: "ts.incrby",
  summary: "Records the newest value plus an amount as a sample.",
  handler: (call) => increment(call, 1),
};

/** `TS.DECRBY` */
export const tsDecrby: CommandSpec = {
  ...INCREMENTING,
  name: "ts.decrby",
  summary: "Records the newest value minus an amount as a sample.",
  handler: (call) => increment(call, -1),
};

/** One sample of `TS.MADD`, or the error that it gets. */
type Item = { readonly target: Target; readonly insertion: Insertion } | string;

function timestampAt(call: Call, index: number): bigint | undefined {
  const isNow = index < call.argc && call.argIs(index, "*");
  return isNow ? BigInt(Math.floor(call.nowMs)) : integerAt(call, index);
}

/** The timestamp and the value after the key at an index, or the error in them. */
function parseSample(call: Call, index: number): Insertion | string {
  const value = call.x.tsParseValue(
    call.argPtr(index + 2),
    call.argLength(index + 2),
  );
  if (value === Infinity) return "ERR TSDB: invalid value";
  const timestamp = timestampAt(call, index + 1);
  if (timestamp === undefined) return INVALID_TIMESTAMP;
  if (timestamp < 0n) {
    return `${INVALID_TIMESTAMP}, must be a nonnegative integer`;
  }
  return new Insertion(timestamp, value);
}

/**
 * Adds a sample to the series of an entry, or to a new one at argument 1 for 0, whose options
 * start at `first`. It replies, and returns whether there is a change to propagate.
 */
function insert(
  call: Call,
  entry: number,
  first: number,
  insertion: Insertion,
): boolean {
  let target!: Target;
  if (entry !== 0) {
    target = targetOf(call, entry);
    allOrNone(call, () => {
      insertion.apply(call, target);
      return 0;
    });
  } else {
    const definition = parseDefinition(call, first);
    if (typeof definition === "string") {
      call.reply.error(definition);
      return false;
    }
    const plan = planWithCompactions(call, definition);
    allOrNone(call, () => {
      target = { ...create(call, plan), isCompaction: false };
      insertion.apply(call, target);
      return 0;
    });
    announce(call, plan, target);
  }
  insertion.finish(call, target);
  if (insertion.isAccepted) call.notify("module", call.entry.fullName, 1);
  return insertion.hasChanged && call.services.effects.isRecording;
}

/** Propagates the sample after the key at an index as a `TS.ADD`. */
function propagateSample(
  call: Call,
  name: EffectArgument,
  index: number,
  { timestamp, policy }: Insertion,
): void {
  const effect = [
    name,
    call.effectArg(index),
    timestamp,
    call.effectArg(index + 2),
  ];
  if (policy !== TS_POLICY_NONE) {
    effect.push("ON_DUPLICATE", policyOfNumber(policy)!.toUpperCase());
  }
  call.rewrite(effect);
}

function addHandler(call: Call): void {
  const insertion = parseSample(call, 1);
  if (typeof insertion === "string") return call.reply.error(insertion);
  const entry = call.lookupWrite(1);
  if (entry !== 0 && !isSeries(call, entry)) {
    return call.reply.error(NOT_A_SERIES);
  }
  const override = entry === 0 ? -1 : findWord(call, "on_duplicate", 4);
  if (override >= 0) {
    const parsed = parsePolicy(call, override + 1);
    if (typeof parsed === "string") return call.reply.error(parsed);
    insertion.policy = policyNumber(parsed.policy);
  }
  if (insert(call, entry, 4, insertion)) {
    propagateSample(call, call.effectArg(0), 1, insertion);
  }
}

function increment(call: Call, sign: number): void {
  const { reply, x } = call;
  const entry = call.lookupWrite(1);
  if (entry !== 0 && !isSeries(call, entry)) return reply.error(WRONG_TYPE);
  const amount = doubleAt(call, 2);
  if (amount === undefined) {
    return reply.error("ERR TSDB: invalid increase/decrease value");
  }
  const index = findWord(call, "timestamp", 3);
  let timestamp = index < 0
    ? BigInt(Math.floor(call.nowMs))
    : timestampAt(call, index + 1);
  if (timestamp === undefined || timestamp < 0n) {
    return reply.error(INVALID_TIMESTAMP);
  }
  if (entry !== 0 && timestamp < x.tsLastTime(entry)) {
    if (!call.isReplay) {
      return reply.error(
        "TSDB: timestamp must be equal to or higher than the maximum existing timestamp",
      );
    }
    // Redis propagates the command without its time, and this clock may be behind.
    timestamp = x.tsLastTime(entry);
  }
  const last = entry === 0 ? 0 : x.tsLastValue(entry);
  if (Number.isNaN(last)) {
    return reply.error("ERR TSDB: cannot increment/decrement NaN value");
  }
  const insertion = new Insertion(
    timestamp,
    last + sign * amount,
    TS_POLICY_LAST,
  );
  if (insert(call, entry, 3, insertion)) {
    call.rewrite([...call.effectArgs(0, 3), "TIMESTAMP", timestamp]);
  }
}

function parseItem(call: Call, index: number): Item {
  const insertion = parseSample(call, index);
  if (typeof insertion === "string") return insertion;
  const entry = call.lookupWrite(index);
  if (!isSeries(call, entry)) return NOT_A_SERIES;
  return { target: targetOf(call, entry), insertion };
}

function maddHandler(call: Call): void {
  if (call.argc % 3 !== 1) return call.reply.error(wrongArityOf(call.entry));
  const items: Item[] = [];
  for (let i = 1; i < call.argc; i += 3) items.push(parseItem(call, i));
  allOrNone(call, () => {
    for (const item of items) {
      if (typeof item !== "string") item.insertion.apply(call, item.target);
    }
    return 0;
  });
  call.reply.array(items.length);
  for (const item of items) {
    if (typeof item === "string") call.reply.error(item);
    else item.insertion.finish(call, item.target);
  }
  // Sending each sample apart also suits a slot migration, which takes only some of the keys.
  const { isRecording, keepsSlotsApart } = call.services.effects;
  const isRewritten = isRecording &&
    (keepsSlotsApart ||
      !items.every((item, i) => isDeterministic(call, item, 1 + 3 * i)));
  items.forEach((item, i) => {
    if (typeof item === "string") return;
    const { insertion } = item;
    if (insertion.isAccepted) call.notify("module", "ts.add", 1 + 3 * i);
    if (isRewritten && insertion.hasChanged) {
      propagateSample(call, "TS.ADD", 1 + 3 * i, insertion);
    }
  });
}

/** Whether the arguments of an item, from its key's index on, can be propagated as they are. */
function isDeterministic(call: Call, item: Item, index: number): boolean {
  return typeof item !== "string" && item.insertion.hasChanged &&
    item.insertion.policy === TS_POLICY_NONE && !call.argIs(index + 1, "*");
}
