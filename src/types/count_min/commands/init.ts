/** `CMS.INITBYDIM` and `CMS.INITBYPROB`: creating an empty sketch. */

import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
} from "../../../framework/spec.ts";
import {
  COUNT_MIN_COUNTER_BYTES,
  COUNT_MIN_COUNTERS_MAX,
  COUNT_MIN_DEPTH_MAX,
  COUNT_MIN_PAGED_COUNTERS_MAX,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { valueBytesMax } from "../../_bf_module.ts";
import { cellBytes, CMS } from "./_sketches.ts";

const CREATING = {
  ...CMS,
  complexity: "O(width*depth)",
  arity: -4,
  flags: ["write", "denyoom"],
  acl: ["fast"],
  keys: [keyAt(1, "RW", "insert")],
} as const;

const CELL_SIZE = integer("cell_size", {
  token: "CELL_SIZE",
  optional: true,
  since: "8.12.0",
});
const CELL_SIZES = [1, 2, 4, 8];

/** `CMS.INITBYDIM` */
export const cmsInitbydim: CommandSpec = {
  ...CREATING,
  name: "cms.initbydim",
  summary: "Allocates a Count-Min sketch by width and depth.",
  arguments: [key("key"), integer("width"), integer("depth"), CELL_SIZE],
  handler: (call) => initHandler(call, parseDimensions),
};

/** `CMS.INITBYPROB` */
export const cmsInitbyprob: CommandSpec = {
  ...CREATING,
  name: "cms.initbyprob",
  summary:
    "Allocates a Count-Min sketch for an error bound and the chance of exceeding it.",
  arguments: [key("key"), double("error"), double("probability"), CELL_SIZE],
  handler: (call) => initHandler(call, parseTolerances),
};

interface Dimensions {
  readonly width: bigint;
  readonly depth: bigint;
}

const INVALID_ARGUMENTS = "CMS: invalid init arguments";

function initHandler(
  call: Call,
  parse: (call: Call) => Dimensions | string,
): void {
  const { reply, x } = call;
  const hasCellSize = call.argc === 6 && call.argIs(4, "cell_size");
  if (call.argc !== 4 && !hasCellSize) {
    return reply.error(errors.wrongArityOf(call.entry));
  }
  if (call.lookupWrite(1) !== 0) return reply.error("CMS: key already exists");
  const dimensions = parse(call);
  if (typeof dimensions === "string") return reply.error(dimensions);
  const { depth, width } = dimensions;
  const counters = width * depth;
  if (counters >= 2n ** 64n) return reply.error(INVALID_ARGUMENTS);
  const cellSize = hasCellSize ? Number(call.argInteger(5)) : 0;
  if (hasCellSize && !CELL_SIZES.includes(cellSize)) {
    return reply.error("CMS: CELL_SIZE must be 1, 2, 4 or 8");
  }
  const bytes = Number(counters) * cellBytes(cellSize);
  if (
    bytes / COUNT_MIN_COUNTER_BYTES >
      (call.services.engine.evictsToDisk
        ? COUNT_MIN_PAGED_COUNTERS_MAX
        : COUNT_MIN_COUNTERS_MAX) ||
    depth > COUNT_MIN_DEPTH_MAX ||
    bytes > valueBytesMax(call, 0)
  ) {
    // A replay must not continue without the sketch.
    if (call.isReplay) throw new OutOfMemory();
    return reply.error("CMS: Insufficient memory to create the key");
  }
  const entry = x.countMinCreate(
    call.db,
    Number(width),
    Number(depth),
    cellSize,
  );
  if (entry === 0) throw new OutOfMemory();
  x.touched(call.db, entry, 1);
  call.notify("new", "new", 1);
  // Another server's logarithm may round differently.
  call.rewrite([
    "CMS.INITBYDIM",
    call.effectArg(1),
    width,
    depth,
    ...call.effectArgs(4),
  ]);
  reply.ok();
}

function parseDimensions(call: Call): Dimensions | string {
  const width = call.argInteger(2) ?? 0n;
  if (width < 1) return "CMS: invalid width";
  const depth = call.argInteger(3) ?? 0n;
  return depth < 1 ? "CMS: invalid depth" : { width, depth };
}

/**
 * A row of `2 / error` counters exceeds the error with a probability of at most 1/2, by
 * Markov's inequality. Redis computes the number of rows in single precision.
 */
function parseTolerances(call: Call): Dimensions | string {
  const error = call.argDouble(2) ?? 0;
  if (error <= 0 || error >= 1) return "CMS: invalid overestimation value";
  const probability = call.argDouble(3) ?? 0;
  if (probability <= 0 || probability >= 1) return "CMS: invalid prob value";
  const width = Math.ceil(2 / error);
  const depth = Math.ceil(
    Math.fround(log10Single(probability) / log10Single(0.5)),
  );
  return width < 2 ** 63 && depth >= 1 && depth !== Infinity
    ? { width: BigInt(width), depth: BigInt(depth) }
    : INVALID_ARGUMENTS;
}

function log10Single(value: number): number {
  return Math.fround(Math.log10(Math.fround(value)));
}
