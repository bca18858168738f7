/** `VSIM`: the elements of a vector set that are most similar to a vector. */

import {
  SEARCH_ASK,
  SEARCH_OUT_OF_MEMORY,
  TYPE_VECTOR_SET,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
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
import { ExpressionError } from "./_expression.ts";
import { Filter } from "./_filter.ts";
import { projectVector, readVector, replyMismatch } from "./_given.ts";

/** `VSIM` */
export const vsim: CommandSpec = {
  name: "vsim",
  summary: "Finds the nearest neighbors of a vector or an element.",
  since: "8.0.0",
  group: "vector_set",
  complexity:
    "About O(EF log N) vector comparisons for N elements; O(N) with TRUTH or a selective FILTER",
  arity: -4,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    oneOf("format", [
      token("ele", "ELE"),
      token("fp32", "FP32"),
      token("values", "VALUES"),
    ]),
    string("vector_or_element"),
    token("withscores", "WITHSCORES", OPTIONAL),
    token("withattribs", "WITHATTRIBS", OPTIONAL),
    integer("count", { token: "COUNT", optional: true }),
    double("max_distance", { token: "EPSILON", optional: true }),
    integer("search-exploration-factor", { token: "EF", optional: true }),
    string("expression", { token: "FILTER", optional: true }),
    integer("max-filtering-effort", { token: "FILTER-EF", optional: true }),
    token("truth", "TRUTH", OPTIONAL),
    token("nothread", "NOTHREAD", OPTIONAL),
  ],
  handler: vsimHandler,
};

const CANDIDATES_MAX = 1_000_000;
/** Elements that a filter is asked about for each that is wanted. */
const ASKED_FOR_EACH = 100;

interface SearchOptions {
  withScores: boolean;
  withAttributes: boolean;
  count: number;
  /** Greatest distance, of which 0 is none and 1 the opposite direction. */
  distance: number;
  /** Candidates that are kept on the way; 0: as many as usual. */
  candidates: number;
  filter: Filter | undefined;
  /** Elements that the filter is asked about at most; 0: as many as usual. */
  asked: number;
  /** Whether all elements are looked at. */
  isExact: boolean;
}

const DEFAULTS: Readonly<SearchOptions> = {
  withScores: false,
  withAttributes: false,
  count: 10,
  distance: 2,
  candidates: 0,
  filter: undefined,
  asked: 0,
  isExact: false,
};

function vsimHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  if (entry === 0) return call.reply.array(0);
  const next = readQuery(call, entry);
  if (next === undefined) return;
  const options = readOptions(call, next);
  if (options !== undefined) search(call, entry, options);
}

/** Reads the vector; returns the argument behind it, or replies why there is none. */
function readQuery(call: Call, entry: number): number | undefined {
  const { x } = call;
  if (call.argIs(2, "ele")) {
    const found = x.vectorOfElement(entry, 3);
    if (found < 0) throw new OutOfMemory();
    if (found > 0) return 4;
    return call.refuse("ERR element not found in set");
  }
  const next = readVector(call, 2);
  if (next === undefined) return undefined;
  if (x.vectorDimension() === x.vectorSetDimension(entry)) return next;
  if (x.vectorSetInputDimension(entry) !== 0) {
    return projectVector(call, entry) ? next : undefined;
  }
  replyMismatch(call, entry);
  return undefined;
}

/** The options from an argument on; undefined if they are wrong, which has been replied. */
function readOptions(call: Call, first: number): SearchOptions | undefined {
  const options = { ...DEFAULTS };
  for (let i = first; i < call.argc; i++) {
    const word = call.argWord(i);
    if (word === "withscores") options.withScores = true;
    else if (word === "withattribs") options.withAttributes = true;
    else if (word === "truth") options.isExact = true;
    else if (word === "nothread") {
      // Every search is made by the thread that executes commands.
    } else {
      const read = i + 1 < call.argc ? VALUES.get(word) : undefined;
      const problem = read === undefined
        ? "ERR syntax error in VSIM command"
        : read(call, ++i, options);
      if (problem === undefined) continue;
      return call.refuse(problem);
    }
  }
  return options;
}

type ReadValue = (
  call: Call,
  index: number,
  options: SearchOptions,
) => string | undefined;

/** Options with a value: they read it, or return the error. */
const VALUES: ReadonlyMap<string, ReadValue> = new Map<string, ReadValue>([
  ["count", numberOption("count", "COUNT", Infinity)],
  ["ef", numberOption("candidates", "EF", CANDIDATES_MAX)],
  ["filter-ef", numberOption("asked", "FILTER-EF", Infinity)],
  ["epsilon", readDistance],
  ["filter", readFilter],
]);

/** A whole number above 0. */
function numberOption(
  name: "count" | "candidates" | "asked",
  token: string,
  max: number,
): ReadValue {
  return (call, index, options) => {
    const value = call.argInteger(index) ?? 0n;
    if (value <= 0n || value > max) return `ERR invalid ${token}`;
    options[name] = Number(value);
  };
}

function readDistance(
  call: Call,
  index: number,
  options: SearchOptions,
): string | undefined {
  const epsilon = call.argDouble(index);
  if (epsilon === undefined || epsilon <= 0) return "ERR invalid EPSILON";
  options.distance = epsilon;
}

function readFilter(
  call: Call,
  index: number,
  options: SearchOptions,
): string | undefined {
  try {
    options.filter = new Filter(call.argText(index));
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return error.message;
  }
}

/** Replies. With the usual effort, a filter that passes too few of the nearest elements is asked about all. */
function search(call: Call, entry: number, options: SearchOptions): void {
  const { core, keyspace, x } = call;
  const { asked, candidates, count, filter } = options;
  const askedMax = filter === undefined ? 0 : asked || count * ASKED_FOR_EACH;
  const isExact = options.isExact ? 1 : 0;
  const handle = keyspace.need(
    x.vectorSearchBegin(entry, count, candidates, askedMax, isExact),
  );
  let acceptedCount = 0;
  try {
    for (;;) {
      const state = x.vectorSearchRun(handle);
      if (state === SEARCH_OUT_OF_MEMORY) throw new OutOfMemory();
      if (state !== SEARCH_ASK || filter === undefined) break;
      const start = x.vectorSearchTextPtr(handle) >>> 0;
      const length = x.vectorSearchTextLength(handle) >>> 0;
      if (!filter.wants(core.u8, start, length)) continue;
      x.vectorSearchAccept(handle);
      acceptedCount++;
    }
    if (
      filter === undefined || asked > 0 || isExact || acceptedCount >= count
    ) {
      return x.vectorSearchReply(
        handle,
        count,
        options.distance,
        options.withScores ? 1 : 0,
        options.withAttributes ? 1 : 0,
      );
    }
  } finally {
    x.vectorSearchEnd(handle);
  }
  search(call, entry, { ...options, isExact: true });
}
