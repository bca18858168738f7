/** `CF.ADD`, `CF.INSERT` and their `NX` forms: adding items, to a new filter if there is none. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import {
  CUCKOO_DONE,
  CUCKOO_FULL,
  CUCKOO_NO_MEMORY,
  CUCKOO_TOO_LARGE,
  TYPE_CUCKOO,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { createdEntry, NOT_FOUND, valueBytesMax } from "../../_bf_module.ts";
import { CAPACITY_MAX, CUCKOO_OPTIONS } from "../options.ts";
import {
  BAD_CAPACITY,
  createFilter,
  defaultParameters,
  finishCreation,
  hasValidCapacity,
  NOT_CREATED,
  type Parameters,
} from "./_filters.ts";

const ADDING = {
  since: "1.0.0",
  group: "cf",
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "insert")],
} as const;

/** `CF.ADD` */
export const cfAdd: CommandSpec = {
  ...ADDING,
  name: "cf.add",
  summary: "Records an item in a cuckoo filter, even if present.",
  complexity: "O(F+R) per item, for F sub-filters and R relocations",
  arity: 3,
  arguments: [key("key"), string("item")],
  handler: (call) => addHandler(call, false),
};

/** `CF.ADDNX` */
export const cfAddnx: CommandSpec = {
  ...cfAdd,
  name: "cf.addnx",
  summary: "Records an item in a cuckoo filter, unless it seems present.",
  handler: (call) => addHandler(call, true),
};

/** `CF.INSERT` */
export const cfInsert: CommandSpec = {
  ...ADDING,
  name: "cf.insert",
  summary: "Records items in a cuckoo filter, with settings for a new one.",
  complexity: "O(F+R) per item, for F sub-filters and R relocations",
  arity: -4,
  arguments: [
    key("key"),
    integer("capacity", { token: "CAPACITY", optional: true }),
    token("nocreate", "NOCREATE", OPTIONAL),
    token("items", "ITEMS"),
    string("item", MULTIPLE),
  ],
  handler: (call) => insertHandler(call, false),
};

/** `CF.INSERTNX` */
export const cfInsertnx: CommandSpec = {
  ...cfInsert,
  name: "cf.insertnx",
  summary:
    "Records items in a cuckoo filter, skipping those that seem present.",
  handler: (call) => insertHandler(call, true),
};

/** The items of a command, and how they are to be added. */
interface Insertion {
  /** The index of the first item. */
  readonly first: number;
  /** Whether an item that the filter has is skipped. */
  readonly isIfAbsent: boolean;
  /** The parameters of the filter to create for a missing key; undefined if none is to be. */
  readonly creation: Parameters | undefined;
}

/** The index of the first item of a `CF.INSERT` without options. */
const FIRST_PLAIN_ITEM = 3;

function addHandler(call: Call, isIfAbsent: boolean): void {
  const creation = defaultParameters(call);
  const results = addItems(call, { first: 2, isIfAbsent, creation });
  if (results === undefined) return;
  if (results[0] === CUCKOO_FULL) call.reply.error("Filter is full");
  else call.reply.boolean(results[0] === CUCKOO_DONE);
}

function insertHandler(call: Call, isIfAbsent: boolean): void {
  const { reply } = call;
  const insertion = parseInsertion(call, isIfAbsent);
  if (typeof insertion === "string") return reply.error(insertion);
  const results = addItems(call, insertion);
  if (results === undefined) return;
  const isBoolean = !isIfAbsent && call.x.replyProtocol() === 3;
  reply.array(results.length);
  for (const result of results) {
    if (isBoolean) reply.boolean(result === CUCKOO_DONE);
    else reply.integer(result === CUCKOO_FULL ? -1 : result);
  }
}

/** The arguments, or the error in them. Redis tells options apart by their first letters only. */
function parseInsertion(call: Call, isIfAbsent: boolean): Insertion | string {
  const parameters = defaultParameters(call);
  let mayCreate = true;
  for (let i = 2; i < call.argc; i++) {
    const letter = call.argWord(i)[0];
    if (letter === "n") {
      mayCreate = false;
      continue;
    }
    if (letter !== "i" && letter !== "c") return "Unknown argument received";
    if (++i === call.argc) break;
    if (letter === "i") {
      return {
        first: i,
        isIfAbsent,
        creation: mayCreate ? parameters : undefined,
      };
    }
    const capacity = call.argInteger(i);
    if (capacity === undefined) return BAD_CAPACITY;
    parameters.capacity = Number(capacity);
    if (!hasValidCapacity(call, parameters)) {
      return `Capacity must be in the range [cf-bucket-size * 2, ${CAPACITY_MAX}]`;
    }
  }
  return errors.wrongArityOf(call.entry);
}

/**
 * Adds the items: all that have a slot or, when memory runs out, none. Returns CUCKOO_* for
 * each, or undefined after an error reply.
 */
function addItems(
  call: Call,
  insertion: Insertion,
): readonly number[] | undefined {
  const { reply, x } = call;
  const { creation, first } = insertion;
  let entry = call.lookupWriteOf(1, TYPE_CUCKOO);
  if (entry === WRONG) return undefined;
  const isNew = entry === 0;
  if (isNew && creation === undefined) return void reply.error(NOT_FOUND);
  if (isAtExpansionLimit(call, isNew ? 1 : x.cuckooSubFilterCount(entry))) {
    if (!isNew) x.touched(call.db, entry, 0);
    return void reply.error("Maximum expansions reached");
  }
  const results: number[] = [];
  let created = CUCKOO_DONE;
  const add = (): number => {
    if (isNew) {
      created = createFilter(call, creation!);
      if (created !== CUCKOO_DONE) return 0;
      entry = createdEntry(call);
    }
    return addEach(call, entry, insertion, results);
  };
  // A single insertion that fails changes nothing, so it needs no undo log.
  if (isNew || first + 1 < call.argc) allOrNone(call, add);
  else if (add() < 0) throw new OutOfMemory();
  if (created !== CUCKOO_DONE) {
    return void finishCreation(call, created, NOT_CREATED);
  }

  const isChanged = results.includes(CUCKOO_DONE);
  x.touched(call.db, entry, isChanged ? 1 : 0);
  if (isNew) call.notify("new", "new", 1);
  // Another server would check CAPACITY against its own `cf-bucket-size`.
  if (isNew || isChanged && first > FIRST_PLAIN_ITEM) {
    propagateItems(call, insertion);
  }
  return results;
}

/** Whether `cf-max-expansions` refuses a command. Replayed ones have been accepted already. */
function isAtExpansionLimit(call: Call, subFilters: number): boolean {
  const { cfMaxExpansions } = call.services.config.valuesOf(CUCKOO_OPTIONS);
  return subFilters >= cfMaxExpansions && !call.isReplay;
}

/** Appends the result for each item; -1 when out of memory, else 0. */
function addEach(
  call: Call,
  entry: number,
  { first, isIfAbsent }: Insertion,
  results: number[],
): number {
  const { x } = call;
  const bytesMax = valueBytesMax(call, x.cuckooSize(entry));
  for (let i = first; i < call.argc; i++) {
    const result = x.cuckooAdd(entry, i, isIfAbsent ? 1 : 0, bytesMax);
    if (result === CUCKOO_NO_MEMORY || result === CUCKOO_TOO_LARGE) return -1;
    results.push(result);
  }
  return 0;
}

/** Propagates the items without options, after the header if the filter is new. */
function propagateItems(call: Call, { first, isIfAbsent }: Insertion): void {
  if (!call.services.effects.isRecording) return;
  const name = isIfAbsent ? "CF.INSERTNX" : "CF.INSERT";
  call.rewrite([name, call.effectArg(1), "ITEMS", ...call.effectArgs(first)]);
}
