/** `VADD`: putting elements into vector sets. */

import {
  TYPE_VECTOR_SET,
  VECTOR_BIN,
  VECTOR_F32,
  VECTOR_M_MAX,
  VECTOR_M_MIN,
  VECTOR_Q8,
} from "../../../core/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import {
  INVALID_VECTOR,
  projectVector,
  readVector,
  replyMismatch,
} from "./_given.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";

/** `VADD` */
export const vadd: CommandSpec = {
  name: "vadd",
  summary: "Stores an element with its vector in a vector set.",
  since: "8.0.0",
  group: "vector_set",
  complexity: "About O(EF log N) vector comparisons for N elements",
  arity: -5,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    block("reduce", [integer("dim")], { token: "REDUCE", optional: true }),
    oneOf("format", [token("fp32", "FP32"), token("values", "VALUES")]),
    string("vector"),
    string("element"),
    token("cas", "CAS", OPTIONAL),
    oneOf("quant_type", [
      token("noquant", "NOQUANT"),
      token("bin", "BIN"),
      token("q8", "Q8"),
    ], OPTIONAL),
    integer("build-exploration-factor", { token: "EF", optional: true }),
    string("attributes", { token: "SETATTR", optional: true }),
    integer("numlinks", { token: "M", optional: true }),
  ],
  handler: vaddHandler,
};

/** Candidates among which the neighbours of a new element are chosen. */
const CANDIDATES_DEFAULT = 200;
const CANDIDATES_MAX = 1_000_000;
/** Neighbours that an element has on each level but the lowest, which has twice as many. */
const LINKS_DEFAULT = 16;

const QUANTISATIONS: ReadonlyMap<string, number> = new Map([
  ["noquant", VECTOR_F32],
  ["q8", VECTOR_Q8],
  ["bin", VECTOR_BIN],
]);

interface AddOptions {
  /** VECTOR_… */
  quantisation: number;
  candidates: number;
  links: number;
  /** The argument that has them, 0 if none has. */
  attributes: number;
}

function vaddHandler(call: Call): void {
  const { reply, x } = call;
  const isReduced = call.argIs(2, "reduce");
  const reduced = isReduced
    ? call.needIntegerIn(3, 1, Infinity, INVALID_VECTOR)
    : 0;
  if (reduced === undefined) return;
  const element = readVector(call, isReduced ? 4 : 2);
  if (element === undefined) return;
  if (reduced > x.vectorDimension()) return reply.error(INVALID_VECTOR);
  if (element === call.argc) {
    return reply.error(errors.wrongArityOf(call.entry));
  }
  const options = readOptions(call, element + 1);
  if (options === undefined) return;
  const found = call.lookupWriteOf(1, TYPE_VECTOR_SET);
  if (found === WRONG) return;
  if (found !== 0 && !suits(call, found, reduced, options)) return;
  const added = allOrNone(call, () => {
    const entry = found === 0 ? create(call, reduced, options) : found;
    if (entry === 0) return -1;
    const { candidates, attributes } = options;
    return x.vectorSetAdd(call.db, entry, element, candidates, attributes);
  });
  if (found === 0) call.notify("new", "new", 1);
  reply.boolean(added === 1);
}

/** The options behind the element; undefined if they are wrong, which has been replied. */
function readOptions(call: Call, first: number): AddOptions | undefined {
  const options: AddOptions = {
    quantisation: VECTOR_Q8,
    candidates: CANDIDATES_DEFAULT,
    links: LINKS_DEFAULT,
    attributes: 0,
  };
  for (let i = first; i < call.argc; i++) {
    const word = call.argWord(i);
    const quantisation = QUANTISATIONS.get(word);
    const hasValue = i + 1 < call.argc;
    if (quantisation !== undefined) options.quantisation = quantisation;
    else if (word === "ef" && hasValue) {
      const value = call.needIntegerIn(
        ++i,
        1,
        CANDIDATES_MAX,
        "ERR invalid EF",
      );
      if (value === undefined) return undefined;
      options.candidates = value;
    } else if (word === "m" && hasValue) {
      const value = call.needIntegerIn(
        ++i,
        VECTOR_M_MIN,
        VECTOR_M_MAX,
        "ERR invalid M",
      );
      if (value === undefined) return undefined;
      options.links = value;
    } else if (word === "setattr" && hasValue) options.attributes = ++i;
    // CAS has Redis look for neighbours in a thread; here a command does all at once.
    else if (word !== "cas") {
      return call.refuse("ERR invalid option after element");
    }
  }
  return options;
}

/**
 * Whether the vector and the options suit the set, whose vector it is then; if not,
 * replies so.
 */
function suits(
  call: Call,
  entry: number,
  reduced: number,
  { links, quantisation }: AddOptions,
): boolean {
  const { reply, x } = call;
  if (x.vectorSetQuantisation(entry) !== quantisation) {
    reply.error("ERR asked quantization mismatch with existing vector set");
  } else if (x.vectorSetM(entry) !== links) {
    reply.error("ERR asked M value mismatch with existing vector set");
  } else {
    const isProjected = x.vectorSetInputDimension(entry) !== 0;
    const dimension = isProjected ? reduced : x.vectorDimension();
    if (dimension !== x.vectorSetDimension(entry)) replyMismatch(call, entry);
    else if (isProjected) return projectVector(call, entry);
    else if (reduced === 0) return true;
    else {
      reply.error(
        "ERR cannot add projection to existing set without projection",
      );
    }
  }
  return false;
}

/** The key's entry, for a set of vectors such as the one given; 0 without memory. */
function create(
  call: Call,
  reduced: number,
  { links, quantisation }: AddOptions,
): number {
  const { x } = call;
  const given = x.vectorDimension();
  const entry = x.vectorSetCreate(
    call.db,
    call.argPtr(1),
    call.argLength(1),
    reduced === 0 ? given : reduced,
    quantisation,
    links,
    reduced === 0 ? 0 : given,
  );
  if (entry !== 0 && reduced !== 0) x.vectorProject(entry);
  return entry;
}
