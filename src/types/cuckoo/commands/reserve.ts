/** `CF.RESERVE`: creating an empty filter. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
} from "../../../framework/spec.ts";
import {
  CUCKOO_BUCKET_SIZE_MAX,
  CUCKOO_EXPANSION_MAX,
  CUCKOO_ITERATIONS_MAX,
  TYPE_CUCKOO,
} from "../../../core/mod.ts";
import { indexOfWord } from "../../_bf_module.ts";
import { CAPACITY_MAX } from "../options.ts";
import {
  BAD_CAPACITY,
  createFilter,
  defaultParameters,
  finishCreation,
  hasValidCapacity,
  NOT_CREATED,
  type Parameters,
  refuseExisting,
} from "./_filters.ts";

/** `CF.RESERVE` */
export const cfReserve: CommandSpec = {
  name: "cf.reserve",
  summary: "Allocates a cuckoo filter for a capacity.",
  since: "1.0.0",
  group: "cf",
  complexity: "O(N) for N bytes allocated",
  arity: -3,
  flags: ["write", "denyoom"],
  acl: ["fast"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [
    key("key"),
    integer("capacity"),
    integer("bucketsize", { token: "BUCKETSIZE", optional: true }),
    integer("maxiterations", { token: "MAXITERATIONS", optional: true }),
    integer("expansion", { token: "EXPANSION", optional: true }),
  ],
  handler: reserveHandler,
};

/** The options and their ranges, in the order in which they are checked. */
const OPTIONS = [
  ["MAXITERATIONS", "iterations", 1, CUCKOO_ITERATIONS_MAX],
  ["BUCKETSIZE", "bucketSize", 1, CUCKOO_BUCKET_SIZE_MAX],
  ["EXPANSION", "expansion", 0, CUCKOO_EXPANSION_MAX],
] as const;

function reserveHandler(call: Call): void {
  const parameters = parseParameters(call);
  if (typeof parameters === "string") return call.reply.error(parameters);
  const entry = call.lookupWriteOf(1, TYPE_CUCKOO);
  if (entry === WRONG) return;
  if (entry !== 0) return refuseExisting(call, entry);
  finishCreation(call, createFilter(call, parameters), NOT_CREATED);
}

/** The parameters that the arguments give, or the error in them. Redis skips unknown options. */
function parseParameters(call: Call): Parameters | string {
  if (call.argc % 2 === 0) return errors.wrongArityOf(call.entry);
  const capacity = call.argInteger(2);
  if (capacity === undefined) return BAD_CAPACITY;
  const parameters = defaultParameters(call);
  parameters.capacity = Number(capacity);
  for (const [word, name, min, max] of OPTIONS) {
    const index = indexOfWord(call, word.toLowerCase());
    if (index === undefined) continue;
    const value = index + 1 < call.argc
      ? call.argInteger(index + 1)
      : undefined;
    if (value === undefined) return `Couldn't parse ${word}`;
    if (value < min || value > max) {
      return `${word}: value must be in the range [${min}, ${max}]`;
    }
    parameters[name] = Number(value);
  }
  return hasValidCapacity(call, parameters)
    ? parameters
    : `Capacity must be in the range [2 * BUCKETSIZE, ${CAPACITY_MAX}]`;
}
