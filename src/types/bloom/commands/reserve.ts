/** `BF.RESERVE`: creating an empty filter. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { BLOOM_DONE, TYPE_BLOOM } from "../../../core/mod.ts";
import { indexOfWord, ITEM_EXISTS } from "../../_bf_module.ts";
import { CAPACITY_MAX, EXPANSION_MAX, isErrorRate } from "../options.ts";
import {
  createFilter,
  defaultParameters,
  finishCreation,
  type Parameters,
  refuseCreation,
} from "./_filters.ts";

/** `BF.RESERVE` */
export const bfReserve: CommandSpec = {
  name: "bf.reserve",
  summary: "Allocates a Bloom filter for an error rate and a capacity.",
  since: "1.0.0",
  group: "bf",
  complexity: "O(N) for N bytes allocated",
  arity: -4,
  flags: ["write", "denyoom"],
  acl: ["fast"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [
    key("key"),
    double("error_rate"),
    integer("capacity"),
    integer("expansion", { token: "EXPANSION", optional: true }),
    token("nonscaling", "NONSCALING", OPTIONAL),
  ],
  handler: reserveHandler,
};

const ARGUMENTS_MAX = 7;

function reserveHandler(call: Call): void {
  const parameters = parseParameters(call);
  if (typeof parameters === "string") return call.reply.error(parameters);
  const entry = call.lookupWriteOf(1, TYPE_BLOOM);
  if (entry === WRONG) return;
  if (entry !== 0) {
    call.x.touched(call.db, entry, 0);
    return call.reply.error(ITEM_EXISTS);
  }
  const result = createFilter(call, parameters);
  if (result === BLOOM_DONE) finishCreation(call);
  else refuseCreation(call, result);
}

/** The parameters that the arguments give, or the error in them. */
function parseParameters(call: Call): Parameters | string {
  if (call.argc > ARGUMENTS_MAX) return errors.wrongArityOf(call.entry);
  const errorRate = call.argDouble(2);
  if (errorRate === undefined) return "ERR bad error rate";
  if (!isErrorRate(errorRate)) {
    return "ERR error rate must be in the range (0.000000, 1.000000)";
  }
  const capacity = call.argInteger(3);
  if (capacity === undefined) return "ERR bad capacity";
  if (capacity < 1 || capacity > CAPACITY_MAX) {
    return `ERR capacity must be in the range [1, ${CAPACITY_MAX}]`;
  }
  const parameters = defaultParameters(call);
  parameters.errorRate = errorRate;
  parameters.capacity = Number(capacity);
  parameters.isScaling &&= indexOfWord(call, "nonscaling") === undefined;

  const index = indexOfWord(call, "expansion");
  if (index === undefined) return parameters;
  if (index + 1 === call.argc) return "ERR no expansion";
  const expansion = call.argInteger(index + 1);
  if (expansion === undefined) return "ERR bad expansion";
  if (expansion !== 0n && !parameters.isScaling) {
    return "Nonscaling filters cannot expand";
  }
  if (expansion < 0 || expansion > EXPANSION_MAX) {
    return `ERR expansion must be in the range [0, ${EXPANSION_MAX}]`;
  }
  parameters.expansion = Number(expansion);
  return parameters;
}
