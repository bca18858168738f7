/** How many members intersections, unions and differences have. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import { roundedInteger } from "../../../framework/integers.ts";
import { boundedWork } from "../../../framework/bounded_work.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  type KeySpec,
  MULTIPLE,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { countedKeys } from "../../_arguments.ts";
import { gather, OF_ALL_MEMBERS, OF_THE_SMALLEST } from "./_operands.ts";

const COUNTED_KEYS: KeySpec = countedKeys(1, "RO", "access");
const LIMIT = integer("limit", { token: "LIMIT", optional: true });

/** `SINTERCARD` */
export const sintercard: CommandSpec = {
  name: "sintercard",
  summary: "Counts the members that all the sets share.",
  since: "7.0.0",
  group: "set",
  complexity: OF_THE_SMALLEST,
  arity: -3,
  flags: ["readonly"],
  keys: [COUNTED_KEYS],
  arguments: [integer("numkeys"), key("key", MULTIPLE), LIMIT],
  handler: sintercardHandler,
};

/** `SUNIONCARD` */
export const sunioncard: CommandSpec = {
  name: "sunioncard",
  summary: "Counts the members that are in any of the sets.",
  since: "8.10.0",
  group: "set",
  complexity: OF_ALL_MEMBERS,
  arity: -3,
  flags: ["readonly"],
  keys: [COUNTED_KEYS],
  arguments: [
    integer("numkeys"),
    key("key", MULTIPLE),
    token("approx", "APPROX", OPTIONAL),
    LIMIT,
  ],
  handler: sunioncardHandler,
};

/** `SDIFFCARD` */
export const sdiffcard: CommandSpec = {
  ...sunioncard,
  name: "sdiffcard",
  summary: "Counts the members that only the first set has.",
  arguments: [integer("numkeys"), key("key", MULTIPLE), LIMIT],
  handler: sdiffcardHandler,
};

/** Arguments of such a command. */
interface Request {
  /** The first argument behind the keys. */
  readonly end: number;
  /** Where counting may end; 0 is no limit. */
  readonly limit: number;
  readonly isApproximate: boolean;
}

/** Reads the arguments; replies with an error and returns undefined. */
function readRequest(call: Call, mayApproximate = false): Request | undefined {
  const keyCount = roundedInteger(call, 1);
  if (keyCount === undefined || keyCount < 1) {
    return call.refuse("ERR numkeys should be greater than 0");
  }
  if (keyCount > call.argc - 2) {
    return call.refuse(
      "ERR Number of keys can't be greater than number of args",
    );
  }
  const end = 2 + keyCount;
  let limit = 0;
  let isApproximate = false;
  for (let index = end; index < call.argc; index++) {
    if (mayApproximate && call.argIs(index, "approx")) {
      isApproximate = true;
      continue;
    }
    if (!call.argIs(index, "limit") || ++index === call.argc) {
      return call.refuse(errors.SYNTAX);
    }
    const value = roundedInteger(call, index);
    if (value === undefined || value < 0) {
      return call.refuse("ERR LIMIT can't be negative");
    }
    limit = value;
  }
  return { end, limit, isApproximate };
}

function replyCount(call: Call, count: () => number): void {
  boundedWork(call, () => {
    const members = count();
    if (members < 0) throw new OutOfMemory();
    call.reply.integer(members);
  });
}

function sintercardHandler(call: Call): void {
  const request = readRequest(call);
  if (request === undefined) return;
  const absent = gather(call, 2, request.end);
  if (absent === undefined) return;
  call.reply.integer(absent > 0 ? 0 : call.x.setInterCount(request.limit));
}

function sunioncardHandler(call: Call): void {
  const { x } = call;
  const request = readRequest(call, true);
  if (request === undefined) return;
  const { end, limit, isApproximate } = request;
  if (gather(call, 2, end) === undefined) return;
  replyCount(
    call,
    () => isApproximate ? x.setUnionEstimate(limit) : x.setUnionCount(limit),
  );
}

function sdiffcardHandler(call: Call): void {
  const request = readRequest(call);
  if (request === undefined) return;
  if (gather(call, 2, request.end) === undefined) return;
  replyCount(call, () => call.x.setDiffCount(request.limit));
}
