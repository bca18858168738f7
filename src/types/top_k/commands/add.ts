/** `TOPK.ADD` and `TOPK.INCRBY`: counting items. */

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
import { TOP_K_NO_MEMORY, TOP_K_NONE_EXPELLED } from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { needSketchToWrite, TOPK } from "./_sketches.ts";

const ADDING = {
  ...TOPK,
  complexity: "O(depth+k) per item, plus the decay of colliding counters",
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "access", "update")],
} as const;

/** `TOPK.ADD` */
export const topkAdd: CommandSpec = {
  ...ADDING,
  name: "topk.add",
  summary: "Counts items once in a Top-K sketch, and returns those displaced.",
  arity: -3,
  arguments: [key("key"), string("item", MULTIPLE)],
  handler: addHandler,
};

/** `TOPK.INCRBY` */
export const topkIncrby: CommandSpec = {
  ...ADDING,
  name: "topk.incrby",
  summary:
    "Counts items by given amounts in a Top-K sketch, and returns those displaced.",
  arity: -4,
  arguments: [
    key("key"),
    block("item_increment", [string("item"), integer("increment")], MULTIPLE),
  ],
  handler: incrbyHandler,
};

const FIRST_ITEM = 2;
const INCREMENT_MAX = 100_000;
/** The spaces are in Redis's text. */
const BAD_INCREMENT =
  "TopK: increment must be an integer greater or equal to 0" +
  " ".repeat(28) + "and smaller or equal to 100,000";

/** The item that an addition has expelled, if any. */
type Expelled = string | undefined;

function addHandler(call: Call): void {
  const entry = needSketchToWrite(call);
  if (entry === undefined || !checkSize(call, entry, 1)) return;
  const increments = new Array<number>(call.argc - FIRST_ITEM).fill(1);
  const results = addItems(call, entry, increments, 1);
  call.reply.array(results.length);
  replyExpelled(call, results);
}

/** As in Redis, the items before an invalid increment are counted, and an error takes its place in the reply. */
function incrbyHandler(call: Call): void {
  const { argc, reply } = call;
  if (argc % 2 !== 0) return reply.error(errors.wrongArityOf(call.entry));
  const entry = needSketchToWrite(call);
  if (entry === undefined || !checkSize(call, entry, 2)) return;
  const increments: number[] = [];
  for (let i = FIRST_ITEM + 1; i < argc; i += 2) {
    const increment = Number(call.argInteger(i) ?? -1);
    if (increment < 0 || increment > INCREMENT_MAX) break;
    increments.push(increment);
  }
  const results = addItems(call, entry, increments, 2);
  const end = FIRST_ITEM + 2 * results.length;
  // An error would stop a replay.
  const hasError = end < argc && !call.isReplay;
  if (end < argc && results.length > 0) call.rewrite(call.effectArgs(0, end));
  reply.array(results.length + Number(hasError));
  replyExpelled(call, results);
  if (hasError) reply.error(BAD_INCREMENT);
}

/** Whether the LSM engine, which stores a sketch's items together, could hold all of these too; if not, replies an error. */
function checkSize(call: Call, entry: number, step: number): boolean {
  if (!call.services.engine.evictsToDisk || call.isReplay) return true;
  const bytesMax = call.keyspace.capacity.wholeValueBytesMax;
  let bytes = call.x.topKSize(entry);
  for (let i = FIRST_ITEM; i < call.argc; i += step) bytes += call.argLength(i);
  if (bytes > bytesMax) call.reply.error(errors.WHOLE_VALUE_TOO_LARGE);
  return bytes <= bytesMax;
}

/** Counts an item, at every `step`th argument, for each increment: all or, when memory runs out, none. */
function addItems(
  call: Call,
  entry: number,
  increments: readonly number[],
  step: number,
): readonly Expelled[] {
  const { core, x } = call;
  const results: Expelled[] = [];
  const addEach = (): number => {
    for (let i = 0; i < increments.length; i++) {
      const item = x.topKAdd(entry, FIRST_ITEM + i * step, increments[i]);
      if (item === TOP_K_NO_MEMORY) return -1;
      if (item === TOP_K_NONE_EXPELLED) results.push(undefined);
      else {
        results.push(core.text(x.topKItemData(item), x.topKItemLength(item)));
        x.topKItemFree(item);
      }
    }
    return 0;
  };
  if (increments.length > 1) allOrNone(call, addEach);
  else if (addEach() < 0) throw new OutOfMemory();
  if (results.length > 0) x.touched(call.db, entry, 1);
  return results;
}

function replyExpelled({ reply }: Call, results: readonly Expelled[]): void {
  for (const item of results) {
    if (item === undefined) reply.null();
    else reply.text(item);
  }
}
