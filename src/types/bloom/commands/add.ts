/** `BF.ADD`, `BF.MADD` and `BF.INSERT`: adding items, to a new filter if there is none. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  MULTIPLE,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import {
  BLOOM_DONE,
  BLOOM_FULL,
  BLOOM_NO_MEMORY,
  BLOOM_PRESENT,
  BLOOM_TOO_LARGE,
  TYPE_BLOOM,
} from "../../../core/mod.ts";
import { createdEntry, NOT_FOUND } from "../../_bf_module.ts";
import { CAPACITY_MAX, EXPANSION_MAX, isErrorRate } from "../options.ts";
import {
  createFilter,
  defaultParameters,
  type Parameters,
  refuseCreation,
  sizeMax,
} from "./_filters.ts";

const ADDING = {
  since: "1.0.0",
  group: "bf",
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "insert")],
} as const;

/** `BF.ADD` */
export const bfAdd: CommandSpec = {
  ...ADDING,
  name: "bf.add",
  summary: "Records an item in a Bloom filter.",
  complexity: "O(F*H) per item, for F sub-filters and H hashes",
  arity: 3,
  arguments: [key("key"), string("item")],
  handler: addHandler,
};

/** `BF.MADD` */
export const bfMadd: CommandSpec = {
  ...ADDING,
  name: "bf.madd",
  summary: "Records several items in a Bloom filter.",
  complexity: "O(F*H) per item, for F sub-filters and H hashes",
  arity: -3,
  arguments: [key("key"), string("item", MULTIPLE)],
  handler: (call) => replyResults(call, addItems(call, 2, defaultParameters)),
};

/** `BF.INSERT` */
export const bfInsert: CommandSpec = {
  ...ADDING,
  name: "bf.insert",
  summary: "Records items in a Bloom filter, with settings for a new one.",
  complexity: bfMadd.complexity,
  arity: -4,
  arguments: [
    key("key"),
    integer("capacity", { token: "CAPACITY", optional: true }),
    double("error", { token: "ERROR", optional: true }),
    integer("expansion", { token: "EXPANSION", optional: true }),
    token("nocreate", "NOCREATE", OPTIONAL),
    token("nonscaling", "NONSCALING", OPTIONAL),
    token("items", "ITEMS"),
    string("item", MULTIPLE),
  ],
  handler: insertHandler,
};

/** The parameters of the filter to create for a missing key; undefined if none is to be. */
type Creation = (call: Call) => Parameters | undefined;

interface InsertOptions {
  /** The index of the first item. */
  readonly first: number;
  readonly creation: Creation;
}

function addHandler(call: Call): void {
  const results = addItems(call, 2, defaultParameters);
  if (results !== undefined) replyResult(call, results[0]);
}

function insertHandler(call: Call): void {
  const options = parseInsertOptions(call);
  if (typeof options === "string") return call.reply.error(options);
  replyResults(call, addItems(call, options.first, options.creation));
}

/** The options, or the error in them. Redis tells them apart by their first letters only. */
function parseInsertOptions(call: Call): InsertOptions | string {
  const parameters = defaultParameters(call);
  let mayCreate = true;
  for (let i = 2; i < call.argc; i++) {
    const word = call.argWord(i);
    if (word[0] === "i") {
      if (i + 1 === call.argc) break;
      return {
        first: i + 1,
        creation: () => mayCreate ? parameters : undefined,
      };
    }
    if (word[0] === "n") {
      if (word[2] === "c") mayCreate = false;
      else parameters.isScaling = false;
      continue;
    }
    if (word[0] !== "e" && word[0] !== "c") return "Unknown argument received";
    if (++i === call.argc) break;
    if (word.startsWith("er")) {
      parameters.errorRate = call.argDouble(i) ?? NaN;
      if (!isErrorRate(parameters.errorRate)) return "Bad error rate";
      continue;
    }
    const value = Number(call.argInteger(i) ?? -1);
    if (word[0] === "e") {
      if (value < 0 || value > EXPANSION_MAX) return "Bad expansion";
      parameters.expansion = value;
    } else {
      if (value < 1 || value > CAPACITY_MAX) return "Bad capacity";
      parameters.capacity = value;
    }
  }
  return errors.wrongArityOf(call.entry);
}

/**
 * Adds the arguments from `first` on: all of them or, when memory runs out, none. Returns
 * BLOOM_* for each item that was tried, or undefined after an error reply.
 */
function addItems(
  call: Call,
  first: number,
  creation: Creation,
): readonly number[] | undefined {
  const { x } = call;
  let entry = call.lookupWriteOf(1, TYPE_BLOOM);
  if (entry === WRONG) return undefined;
  const isNew = entry === 0;
  const results: number[] = [];
  if (isNew) {
    const parameters = creation(call);
    if (parameters === undefined) return call.refuse(NOT_FOUND);
    let created = BLOOM_DONE;
    allOrNone(call, () => {
      created = createFilter(call, parameters);
      if (created !== BLOOM_DONE) return 0;
      entry = createdEntry(call);
      return addEach(call, entry, first, results);
    });
    if (created !== BLOOM_DONE) {
      refuseCreation(call, created);
      return undefined;
    }
  } else if (x.undoIsOpen() || x.bloomMayGrow(entry, call.argc - first)) {
    allOrNone(call, () => addEach(call, entry, first, results));
  } else {
    // Nothing is allocated, so no undo log is needed.
    addEach(call, entry, first, results);
  }
  x.touched(call.db, entry, 1);
  if (isNew) call.notify("new", "new", 1);
  propagateItems(call, first, results, isNew);
  return results;
}

/** Adds items until a filter that does not scale is full; -1 when out of memory, else 0. */
function addEach(
  call: Call,
  entry: number,
  first: number,
  results: number[],
): number {
  const bytesMax = sizeMax(call, entry);
  for (let i = first; i < call.argc; i++) {
    const result = call.x.bloomAdd(entry, i, bytesMax);
    if (result === BLOOM_NO_MEMORY || result === BLOOM_TOO_LARGE) return -1;
    results.push(result);
    if (result === BLOOM_FULL) break;
  }
  return 0;
}

/** Propagates the items after the header of a new filter, and without those that were refused. */
function propagateItems(
  call: Call,
  first: number,
  results: readonly number[],
  isNew: boolean,
): void {
  if (!call.services.effects.isRecording) return;
  if (!isNew && results.every(isAccepted)) return;
  const items = call.effectArgs(first, results.length)
    .filter((_, i) => isAccepted(results[i]));
  if (items.length === 0) call.suppressEffect();
  else call.rewrite(["BF.MADD", call.effectArg(1), ...items]);
}

/** Whether the filter has the item after this result. */
function isAccepted(result: number): boolean {
  return result === BLOOM_DONE || result === BLOOM_PRESENT;
}

function replyResult({ isReplay, reply }: Call, result: number): void {
  // Redis propagates the items that it has refused, and an error would stop the replay.
  if (isAccepted(result) || isReplay) reply.boolean(result === BLOOM_DONE);
  else if (result === BLOOM_FULL) reply.error("ERR non scaling filter is full");
  else reply.error("ERR problem inserting into filter");
}

function replyResults(
  call: Call,
  results: readonly number[] | undefined,
): void {
  if (results === undefined) return;
  call.reply.array(results.length);
  for (const result of results) replyResult(call, result);
}
