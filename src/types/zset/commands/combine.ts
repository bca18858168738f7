/** Union, intersection and difference of sorted sets (and sets). */

import {
  AGGREGATE_SUM,
  COMBINE_DIFF,
  COMBINE_INTER,
  COMBINE_UNION,
  RANGE_SCORES,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { needRounded } from "../../../framework/integers.ts";
import { boundedWork } from "../../../framework/bounded_work.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  type HistoryEntry,
  integer,
  key,
  keyAt,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { countedKeys } from "../../_arguments.ts";
import { storedNothing, storedSome } from "./_store.ts";

/** In the order in which the core numbers them. */
const AGGREGATES: readonly string[] = ["sum", "min", "max", "count"];

const AGGREGATE = oneOf("aggregate", [
  token("sum", "SUM"),
  token("min", "MIN"),
  token("max", "MAX"),
  token("count", "COUNT", { since: "8.8.0" }),
], { token: "AGGREGATE", optional: true });

const COUNT_HISTORY: readonly HistoryEntry[] = [
  ["8.8.0", "Accepts `AGGREGATE COUNT`."],
];

/** Operation of a command on its inputs. */
interface CombineForm {
  readonly operation: number;
  /** The argument that holds the number of keys. */
  readonly countIndex: number;
  readonly isStore?: boolean;
  /** Only the number of members is asked for. */
  readonly isCard?: boolean;
}

interface CombineOptions {
  weights: number[] | undefined;
  aggregate: number;
  withScores: boolean;
  limit: number;
}

/** `ZDIFF` */
export const zdiff: CommandSpec = {
  name: "zdiff",
  summary: "Lists the members that only the first sorted set has.",
  since: "6.2.0",
  group: "sorted-set",
  complexity:
    "O(K*N + M log M) for K inputs, N members in the first and M results",
  arity: -3,
  flags: ["readonly"],
  keys: [countedKeys(1, "RO", "access")],
  arguments: [
    integer("numkeys"),
    key("key", MULTIPLE),
    token("withscores", "WITHSCORES", OPTIONAL),
  ],
  handler: (call) => combine(call, { operation: COMBINE_DIFF, countIndex: 1 }),
};

/** `ZDIFFSTORE` */
export const zdiffstore: CommandSpec = {
  name: "zdiffstore",
  summary: "Stores the members that only the first sorted set has.",
  since: "6.2.0",
  group: "sorted-set",
  complexity:
    "O(K*N + M log M) for K inputs, N members in the first and M results",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "OW", "update"), countedKeys(2, "RO", "access")],
  arguments: [
    key("destination"),
    integer("numkeys"),
    key("key", { keySpecIndex: 1, multiple: true }),
  ],
  handler: (call) =>
    combine(call, { operation: COMBINE_DIFF, countIndex: 2, isStore: true }),
};

/** `ZINTER` */
export const zinter: CommandSpec = {
  name: "zinter",
  summary:
    "Lists the members that all the sorted sets share, with combined scores.",
  since: "6.2.0",
  group: "sorted-set",
  complexity:
    "O(K*N + M log M) for K inputs, N members in the smallest and M results",
  arity: -3,
  flags: ["readonly"],
  history: COUNT_HISTORY,
  keys: [countedKeys(1, "RO", "access")],
  arguments: [
    integer("numkeys"),
    key("key", MULTIPLE),
    integer("weight", { token: "WEIGHTS", optional: true, multiple: true }),
    AGGREGATE,
    token("withscores", "WITHSCORES", OPTIONAL),
  ],
  handler: (call) => combine(call, { operation: COMBINE_INTER, countIndex: 1 }),
};

/** `ZINTERCARD` */
export const zintercard: CommandSpec = {
  name: "zintercard",
  summary: "Counts the members that all the sorted sets share.",
  since: "7.0.0",
  group: "sorted-set",
  complexity: "O(K*N) for K inputs, the smallest with N members",
  arity: -3,
  flags: ["readonly"],
  keys: [countedKeys(1, "RO", "access")],
  arguments: [
    integer("numkeys"),
    key("key", MULTIPLE),
    integer("limit", { token: "LIMIT", optional: true }),
  ],
  handler: (call) =>
    combine(call, { operation: COMBINE_INTER, countIndex: 1, isCard: true }),
};

const WEIGHTED_STORE = {
  group: "sorted-set",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "OW", "update"), countedKeys(2, "RO", "access")],
  arguments: [
    key("destination"),
    integer("numkeys"),
    key("key", { keySpecIndex: 1, multiple: true }),
    integer("weight", { token: "WEIGHTS", optional: true, multiple: true }),
    AGGREGATE,
  ],
} as const;

/** `ZINTERSTORE` */
export const zinterstore: CommandSpec = {
  name: "zinterstore",
  summary:
    "Stores the members that all the sorted sets share, with combined scores.",
  since: "2.0.0",
  ...WEIGHTED_STORE,
  complexity:
    "O(K*N + M log M) for K inputs, N members in the smallest and M results",
  history: COUNT_HISTORY,
  handler: (call) =>
    combine(call, { operation: COMBINE_INTER, countIndex: 2, isStore: true }),
};

/** `ZUNION` */
export const zunion: CommandSpec = {
  ...zinter,
  name: "zunion",
  summary:
    "Lists the members that are in any of the sorted sets, with combined scores.",
  complexity: "O(N log M) for N input members and M results",
  handler: (call) => combine(call, { operation: COMBINE_UNION, countIndex: 1 }),
};

/** `ZUNIONSTORE` */
export const zunionstore: CommandSpec = {
  name: "zunionstore",
  summary:
    "Stores the members that are in any of the sorted sets, with combined scores.",
  since: "2.0.0",
  ...WEIGHTED_STORE,
  complexity: "O(N log M) for N input members and M results",
  history: COUNT_HISTORY,
  handler: (call) =>
    combine(call, { operation: COMBINE_UNION, countIndex: 2, isStore: true }),
};

/** The number of keys; replies an error and returns undefined. */
function readKeyCount(call: Call, index: number): number | undefined {
  const count = needRounded(call, index);
  if (count === undefined) return undefined;
  if (count < 1) {
    return call.refuse(
      `ERR at least 1 input key is needed for '${call.entry.fullName}' command`,
    );
  }
  if (count > call.argc - index - 1) return call.refuse(errors.SYNTAX);
  return count;
}

/** The entries of the keys, 0 where there is none; replies and returns undefined. */
function readInputs(
  call: Call,
  first: number,
  count: number,
): number[] | undefined {
  const entries: number[] = [];
  for (let i = first; i < first + count; i++) {
    const entry = call.lookupRead(i);
    if (entry !== 0 && !call.x.inputAccepts(entry)) {
      return call.refuse(errors.WRONG_TYPE);
    }
    entries.push(entry);
  }
  return entries;
}

/** Weights from an argument on; replies an error and returns undefined. */
function readWeights(
  call: Call,
  first: number,
  count: number,
): number[] | undefined {
  const weights: number[] = [];
  for (let i = first; i < first + count; i++) {
    const weight = call.argDouble(i);
    if (weight === undefined) {
      return call.refuse("ERR weight value is not a float");
    }
    weights.push(weight);
  }
  return weights;
}

function readOptions(
  call: Call,
  form: CombineForm,
  start: number,
  count: number,
): CombineOptions | undefined {
  const options: CombineOptions = {
    weights: undefined,
    aggregate: AGGREGATE_SUM,
    withScores: false,
    limit: 0,
  };
  const mayWeigh = form.operation !== COMBINE_DIFF && !form.isCard;
  for (let i = start; i < call.argc;) {
    const left = call.argc - i;
    if (mayWeigh && left > count && call.argIs(i, "weights")) {
      options.weights = readWeights(call, i + 1, count);
      if (options.weights === undefined) return undefined;
      i += 1 + count;
    } else if (mayWeigh && left >= 2 && call.argIs(i, "aggregate")) {
      options.aggregate = AGGREGATES.indexOf(call.argWord(i + 1));
      if (options.aggregate < 0) return call.refuse(errors.SYNTAX);
      i += 2;
    } else if (!form.isStore && !form.isCard && call.argIs(i, "withscores")) {
      options.withScores = true;
      i++;
    } else if (form.isCard && left >= 2 && call.argIs(i, "limit")) {
      const limit = call.needIntegerIn(
        i + 1,
        0,
        Infinity,
        "ERR LIMIT can't be negative",
      );
      if (limit === undefined) return undefined;
      options.limit = limit;
      i += 2;
    } else return call.refuse(errors.SYNTAX);
  }
  return options;
}

function combine(call: Call, form: CombineForm): void {
  const { keyspace, x } = call;
  const first = form.countIndex + 1;
  const count = readKeyCount(call, form.countIndex);
  if (count === undefined) return;
  const entries = readInputs(call, first, count);
  if (entries === undefined) return;
  const options = readOptions(call, form, first + count, count);
  if (options === undefined) return;
  keyspace.need(x.combineReset());
  for (let i = 0; i < count; i++) {
    keyspace.need(x.combineAdd(entries[i], options.weights?.[i] ?? 1));
  }
  if (form.isCard) {
    const limit = Math.min(options.limit, 0xffffffff);
    call.reply.integer(x.combineCommon(limit) >>> 0);
    return;
  }
  const run = (): number =>
    keyspace.need(
      x.combineRun(form.operation, options.aggregate, form.isStore ? 1 : 0),
    );
  if (form.isStore) {
    // It builds nothing but the new value.
    run();
    if (AGGREGATES[options.aggregate] === "count") call.translate();
    store(call);
  } else {
    boundedWork(call, run);
    x.combineReply(options.withScores ? RANGE_SCORES : 0);
    x.combineFree();
  }
}

function store(call: Call): void {
  const { x } = call;
  const length = x.combineLength() >>> 0;
  if (length === 0) {
    x.combineFree();
    storedNothing(call);
    return;
  }
  const { keyspace } = call;
  let old: number;
  try {
    old = keyspace.typeOf(keyspace.peek(call.db, x.argPtr(1), x.argLength(1)));
  } catch (error) {
    // The destination cannot be fetched from the disk.
    x.combineFree();
    throw error;
  }
  if (!x.combineStore(call.db, x.argPtr(1), x.argLength(1))) {
    throw new OutOfMemory();
  }
  storedSome(call, old, call.entry.fullName, length);
}
