/** Members of sorted sets in order: ZRANGE, its older forms, and ZRANGESTORE. */

import { RANGE_REVERSE, RANGE_SCORES, TYPE_ZSET } from "../../../core/mod.ts";
import { needRounded } from "../../../framework/integers.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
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
import {
  limited,
  type Range,
  type RangeKind,
  readRange,
  type Span,
  spanOf,
} from "./_ranges.ts";
import { storedNothing, storedSome } from "./_store.ts";

/** Options that a command's name stands for. */
interface RangeForm {
  readonly kind?: RangeKind;
  readonly isReverse?: boolean;
  readonly isStore?: boolean;
}

interface RangeOptions {
  kind: RangeKind | undefined;
  isReverse: boolean | undefined;
  withScores: boolean;
  offset: number;
  limit: number;
}

const LIMIT = block("limit", [integer("offset"), integer("count")], {
  token: "LIMIT",
  optional: true,
});

/** `ZRANGE` */
export const zrange: CommandSpec = {
  name: "zrange",
  summary: "Reads part of a sorted set by rank, score or name.",
  since: "1.2.0",
  group: "sorted-set",
  complexity: "O(log N + M) for M of N members",
  arity: -4,
  flags: ["readonly"],
  history: [["6.2.0", "Accepts `BYLEX`, `BYSCORE`, `LIMIT` and `REV`."]],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("start"),
    string("stop"),
    oneOf("sortby", [token("byscore", "BYSCORE"), token("bylex", "BYLEX")], {
      since: "6.2.0",
      optional: true,
    }),
    token("rev", "REV", { since: "6.2.0", optional: true }),
    block("limit", [integer("offset"), integer("count")], {
      token: "LIMIT",
      since: "6.2.0",
      optional: true,
    }),
    token("withscores", "WITHSCORES", OPTIONAL),
  ],
  handler: (call) => range(call, {}),
};

/** The metadata of the deprecated commands that take a range of scores or members. */
const BY_BOUNDS = {
  group: "sorted-set",
  complexity: "O(log N + M) for M of N members",
  arity: -4,
  flags: ["readonly"],
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  keys: [keyAt(1, "RO", "access")],
} as const satisfies Partial<CommandSpec>;

/** `ZRANGEBYLEX` */
export const zrangebylex: CommandSpec = {
  ...BY_BOUNDS,
  name: "zrangebylex",
  summary: "Reads the members between two names, in ascending byte order.",
  since: "2.8.9",
  replacedBy: "`ZRANGE` with `BYLEX`",
  arguments: [
    key("key"),
    string("min"),
    string("max"),
    LIMIT,
  ],
  handler: (call) => range(call, { kind: "lex", isReverse: false }),
};

/** `ZRANGEBYSCORE` */
export const zrangebyscore: CommandSpec = {
  ...BY_BOUNDS,
  name: "zrangebyscore",
  summary: "Reads the members between two scores, lowest first.",
  since: "1.0.5",
  replacedBy: "`ZRANGE` with `BYSCORE`",
  history: [["2.0.0", "Accepts `WITHSCORES`."]],
  arguments: [
    key("key"),
    double("min"),
    double("max"),
    token("withscores", "WITHSCORES", { since: "2.0.0", optional: true }),
    LIMIT,
  ],
  handler: (call) => range(call, { kind: "score", isReverse: false }),
};

/** `ZRANGESTORE` */
export const zrangestore: CommandSpec = {
  name: "zrangestore",
  summary: "Copies part of a sorted set to another key.",
  since: "6.2.0",
  group: "sorted-set",
  complexity: "O(M log N) for M of N members",
  arity: -5,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "OW", "update"), keyAt(2, "RO", "access")],
  arguments: [
    key("dst"),
    key("src", { keySpecIndex: 1 }),
    string("min"),
    string("max"),
    oneOf(
      "sortby",
      [token("byscore", "BYSCORE"), token("bylex", "BYLEX")],
      OPTIONAL,
    ),
    token("rev", "REV", OPTIONAL),
    LIMIT,
  ],
  handler: (call) => range(call, { isStore: true }),
};

/** `ZREVRANGE` */
export const zrevrange: CommandSpec = {
  name: "zrevrange",
  summary:
    "Reads the members between two ranks, counted from the highest score.",
  since: "1.2.0",
  group: "sorted-set",
  complexity: "O(log N + M) for M of N members",
  arity: -4,
  flags: ["readonly"],
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  replacedBy: "`ZRANGE` with `REV`",
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    integer("start"),
    integer("stop"),
    token("withscores", "WITHSCORES", OPTIONAL),
  ],
  handler: (call) => range(call, { kind: "rank", isReverse: true }),
};

/** `ZREVRANGEBYLEX` */
export const zrevrangebylex: CommandSpec = {
  ...BY_BOUNDS,
  name: "zrevrangebylex",
  summary: "Reads the members between two names, in descending byte order.",
  since: "2.8.9",
  replacedBy: "`ZRANGE` with `REV` and `BYLEX`",
  arguments: [
    key("key"),
    string("max"),
    string("min"),
    LIMIT,
  ],
  handler: (call) => range(call, { kind: "lex", isReverse: true }),
};

/** `ZREVRANGEBYSCORE` */
export const zrevrangebyscore: CommandSpec = {
  ...BY_BOUNDS,
  name: "zrevrangebyscore",
  summary: "Reads the members between two scores, highest first.",
  since: "2.2.0",
  replacedBy: "`ZRANGE` with `REV` and `BYSCORE`",
  history: [["2.1.6", "Accepts `(` before a bound."]],
  arguments: [
    key("key"),
    double("max"),
    double("min"),
    token("withscores", "WITHSCORES", OPTIONAL),
    LIMIT,
  ],
  handler: (call) => range(call, { kind: "score", isReverse: true }),
};

/** Reads the options from an argument on; replies an error and returns undefined. */
function readOptions(
  call: Call,
  form: RangeForm,
  start: number,
): RangeOptions | undefined {
  const options: RangeOptions = {
    kind: form.kind,
    isReverse: form.isReverse,
    withScores: false,
    offset: 0,
    limit: -1,
  };
  for (let i = start; i < call.argc; i++) {
    if (!form.isStore && call.argIs(i, "withscores")) options.withScores = true;
    else if (i + 2 < call.argc && call.argIs(i, "limit")) {
      const offset = needRounded(call, i + 1);
      if (offset === undefined) return undefined;
      const limit = needRounded(call, i + 2);
      if (limit === undefined) return undefined;
      options.offset = offset;
      options.limit = limit;
      i += 2;
    } else if (options.isReverse === undefined && call.argIs(i, "rev")) {
      options.isReverse = true;
    } else if (options.kind === undefined && call.argIs(i, "bylex")) {
      options.kind = "lex";
    } else if (options.kind === undefined && call.argIs(i, "byscore")) {
      options.kind = "score";
    } else return call.refuse(errors.SYNTAX);
  }
  return options;
}

function range(call: Call, form: RangeForm): void {
  const { reply, x } = call;
  const source = form.isStore ? 2 : 1;
  const options = readOptions(call, form, source + 3);
  if (options === undefined) return;
  const kind = options.kind ?? "rank";
  if (options.limit !== -1 && kind === "rank") {
    return reply.error(
      "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX",
    );
  }
  if (options.withScores && kind === "lex") {
    return reply.error(
      "ERR syntax error, WITHSCORES not supported in combination with BYLEX",
    );
  }
  const isReverse = options.isReverse ?? false;
  // From the highest down, the upper end comes first.
  const isTurned = isReverse && kind !== "rank";
  const minIndex = isTurned ? source + 2 : source + 1;
  const maxIndex = isTurned ? source + 1 : source + 2;
  const given = readRange(call, kind, minIndex, maxIndex);
  if (given === undefined) return;
  const entry = call.lookupReadOf(source, TYPE_ZSET);
  if (entry === WRONG) return;
  const span = spanIn(call, entry, given, isReverse, options);
  if (form.isStore) {
    // With different scores, a range of members depends on the encoding, which a replica may not share.
    const isAmbiguous = kind === "lex" && entry !== 0 &&
      x.zsetHasOneScore(entry) === 0;
    store(call, entry, span, isReverse, kind === "rank");
    if (isAmbiguous) propagateRanks(call, span);
    return;
  }
  if (span.count === 0) {
    reply.array(0);
    return;
  }
  const length = x.zsetCount(entry) >>> 0;
  x.zrangeReply(
    entry,
    isReverse ? length - span.start - span.count : span.start,
    span.count,
    (isReverse ? RANGE_REVERSE : 0) | (options.withScores ? RANGE_SCORES : 0),
  );
}

/** Members that the range and LIMIT select; none of a key that is not there. */
function spanIn(
  call: Call,
  entry: number,
  range: Range,
  isReverse: boolean,
  options: RangeOptions,
): Span {
  if (entry === 0) return { start: 0, count: 0 };
  const span = spanOf(call, entry, range, isReverse);
  if (range.kind === "rank") return span;
  return limited(span, isReverse, options.offset, options.limit);
}

function propagateRanks(call: Call, { start, count }: Span): void {
  const ranks = count === 0 ? [1, 0] : [start, start + count - 1];
  call.rewrite(["ZRANGESTORE", ...call.effectArgs(1, 2), ...ranks.map(String)]);
}

function store(
  call: Call,
  entry: number,
  { start, count }: Span,
  isReverse: boolean,
  isCounted: boolean,
): void {
  const { x } = call;
  if (count === 0) {
    storedNothing(call);
    return;
  }
  const { keyspace } = call;
  const old = keyspace.typeOf(
    keyspace.peek(call.db, x.argPtr(1), x.argLength(1)),
  );
  call.keyspace.need(
    x.zsetStoreRange(
      call.db,
      x.argPtr(1),
      x.argLength(1),
      entry,
      start,
      count,
      isReverse ? 1 : 0,
      isCounted ? 1 : 0,
    ),
  );
  storedSome(call, old, "zrangestore", count);
}
