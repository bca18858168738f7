/** `CMS.INCRBY`, `CMS.QUERY` and `CMS.INFO`: counting items, and reading the counts. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { COUNT_MIN_NO_MEMORY } from "../../../core/mod.ts";
import { CMS, needSketch, needSketchToWrite } from "./_sketches.ts";

/** `CMS.INCRBY` */
export const cmsIncrby: CommandSpec = {
  ...CMS,
  name: "cms.incrby",
  summary: "Raises the counts of items in a Count-Min sketch.",
  complexity: "O(depth) per item",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [
    key("key"),
    block("items", [string("item"), integer("increment")], MULTIPLE),
  ],
  handler: incrbyHandler,
};

/** `CMS.QUERY` */
export const cmsQuery: CommandSpec = {
  ...CMS,
  name: "cms.query",
  summary: "Estimates how often items were counted, never too low.",
  complexity: cmsIncrby.complexity,
  arity: -3,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("item", MULTIPLE)],
  handler: queryHandler,
};

/** `CMS.INFO` */
export const cmsInfo: CommandSpec = {
  ...CMS,
  name: "cms.info",
  summary: "Reports a Count-Min sketch's dimensions and total.",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly"],
  acl: ["fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: infoHandler,
};

/** The estimate of an item whose counters are all saturated. */
const SATURATED = 2n ** 32n - 1n;
const NO_MEMORY = BigInt(COUNT_MIN_NO_MEMORY);
const INCREMENT_MIN = 1n - 2n ** 63n;

function incrbyHandler(call: Call): void {
  const { reply, x } = call;
  if (call.argc % 2 !== 0) return reply.error(errors.wrongArityOf(call.entry));
  const entry = needSketchToWrite(call);
  if (entry === undefined) return;
  const isPlain = x.countMinCellSize(entry) === 0;
  // Redis 8.12 also decrements the sketches that it has created without a cell size.
  const increments = parseIncrements(call, !isPlain || call.isPropagated);
  if (typeof increments === "string") return reply.error(increments);

  let estimates: bigint[] = [];
  const incrementAll = (): number => {
    estimates = increments.map((increment, i) =>
      x.countMinIncrement(entry, 2 + 2 * i, increment)
    );
    return estimates.includes(NO_MEMORY) ? -1 : 0;
  };
  // Only an open undo log takes memory.
  if (x.undoIsOpen()) allOrNone(call, incrementAll);
  else incrementAll();
  x.touched(call.db, entry, 1);
  reply.array(estimates.length);
  for (const [i, estimate] of estimates.entries()) {
    const isOutOfRange = estimate < 0 || isPlain && estimate === SATURATED;
    // The command is propagated even then, and an error would stop its replay.
    if (!isOutOfRange || call.isReplay) reply.bigInteger(estimate);
    else if (increments[i] < 0) reply.error("CMS: INCRBY underflow");
    else reply.error("CMS: INCRBY overflow");
  }
}

/** The increment of each item, or the error in the first bad one. */
function parseIncrements(
  call: Call,
  allowsNegative: boolean,
): readonly bigint[] | string {
  const increments: bigint[] = [];
  for (let i = 3; i < call.argc; i += 2) {
    const increment = call.argInteger(i);
    if (increment === undefined) return "CMS: Cannot parse number";
    if (increment < 0 && !allowsNegative) {
      return "CMS: Number cannot be negative";
    }
    if (increment < INCREMENT_MIN) return "CMS: invalid increment";
    increments.push(increment);
  }
  return increments;
}

function queryHandler(call: Call): void {
  const entry = needSketch(call, 1);
  if (entry === undefined) return;
  call.reply.array(call.argc - 2);
  for (let i = 2; i < call.argc; i++) {
    call.reply.bigInteger(call.x.countMinQuery(entry, i));
  }
}

function infoHandler(call: Call): void {
  const { reply, x } = call;
  const entry = needSketch(call, 1);
  if (entry === undefined) return;
  const cellSize = x.countMinCellSize(entry);
  reply.map(cellSize === 0 ? 3 : 4);
  reply.simple("width");
  reply.integer(x.countMinWidth(entry));
  reply.simple("depth");
  reply.integer(x.countMinDepth(entry));
  reply.simple("count");
  reply.bigInteger(x.countMinCount(entry));
  if (cellSize === 0) return;
  reply.simple("cell_size");
  reply.integer(cellSize);
}
