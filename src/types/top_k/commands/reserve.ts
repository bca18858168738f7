/** `TOPK.RESERVE`: creating an empty sketch. */

import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  OPTIONAL,
} from "../../../framework/spec.ts";
import {
  TOP_K_BUCKETS_MAX,
  TOP_K_DEPTH_MAX,
  TOP_K_ITEMS_MAX,
  TOP_K_PAGED_BUCKETS_MAX,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { valueBytesMax } from "../../_bf_module.ts";
import { TOPK } from "./_sketches.ts";

/** `TOPK.RESERVE` */
export const topkReserve: CommandSpec = {
  ...TOPK,
  name: "topk.reserve",
  summary: "Allocates a Top-K sketch.",
  complexity: "O(width*depth+k)",
  arity: -3,
  flags: ["write", "denyoom"],
  acl: ["fast"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [
    key("key"),
    integer("topk"),
    block(
      "params",
      [integer("width"), integer("depth"), double("decay")],
      OPTIONAL,
    ),
  ],
  handler: reserveHandler,
};

interface Parameters {
  readonly k: number;
  readonly width: number;
  readonly depth: number;
  readonly decay: number;
}

const DEFAULTS = { width: 8, depth: 7, decay: 0.9 } as const;
/** Redis calls a dimension invalid if it does not fit 32 bits. */
const DIMENSION_MAX = 2 ** 32 - 1;

function reserveHandler(call: Call): void {
  const { argc, reply, x } = call;
  if (argc !== 3 && argc !== 6) {
    return reply.error(errors.wrongArityOf(call.entry));
  }
  if (call.lookupWrite(1) !== 0) return reply.error("TopK: key already exists");
  const parameters = parseParameters(call);
  if (typeof parameters === "string") return reply.error(parameters);
  const { decay, depth, k, width } = parameters;
  if (
    k > TOP_K_ITEMS_MAX || depth > TOP_K_DEPTH_MAX ||
    width * depth >
      (call.services.engine.evictsToDisk
        ? TOP_K_PAGED_BUCKETS_MAX
        : TOP_K_BUCKETS_MAX) ||
    x.topKBytes(k, width, depth) > valueBytesMax(call, 0)
  ) {
    // A replay must not continue without the sketch.
    if (call.isReplay) throw new OutOfMemory();
    return reply.error("ERR Insufficient memory to create topk data structure");
  }
  call.keyspace.need(x.topKCreate(call.db, k, width, depth, decay));
  call.notify("new", "new", 1);
  reply.ok();
}

/** The parameters that the arguments give, or the error in them. */
function parseParameters(call: Call): Parameters | string {
  const k = argDimension(call, 2);
  if (k === undefined) return "TopK: invalid k";
  if (call.argc === 3) return { k, ...DEFAULTS };
  const width = argDimension(call, 3);
  if (width === undefined) return "TopK: invalid width";
  const depth = argDimension(call, 4);
  if (depth === undefined) return "TopK: invalid depth";
  const decay = call.argDouble(5) ?? 0;
  return decay > 0 && decay <= 1
    ? { k, width, depth, decay }
    : "TopK: invalid decay value. must be '<= 1' & '> 0'";
}

function argDimension(call: Call, index: number): number | undefined {
  const value = call.argInteger(index) ?? 0n;
  return value >= 1 && value <= DIMENSION_MAX ? Number(value) : undefined;
}
