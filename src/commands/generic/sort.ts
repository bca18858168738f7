/** Sorting lists, sets and sorted sets. */

import {
  SORT_ALPHA,
  SORT_BINARY,
  SORT_BY,
  SORT_DESCENDING,
} from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { allOrNone } from "../../framework/all_or_none.ts";
import { needRounded } from "../../framework/integers.ts";
import { boundedWork } from "../../framework/bounded_work.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { optionPositions } from "../../framework/key_positions.ts";
import {
  type ArgumentSpec,
  type ArgumentView,
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  type KeyReference,
  type KeySpec,
  oneOf,
  OPTIONAL,
  pattern,
  token,
} from "../../framework/spec.ts";
import {
  findSortValue,
  readSortPattern,
  type SortPattern,
  sortValue,
} from "./_sort_patterns.ts";
import { typeOfEntry } from "../../types/derived.ts";

const COMPLEXITY = "O(N log N) for N elements";

const PATTERN_KEYS: KeySpec = {
  flags: ["RO", "access"],
  beginSearch: { type: "unknown" },
  findKeys: { type: "unknown" },
  notes: "The keys of BY and GET depend on the data.",
};

const STORE_KEY: KeySpec = {
  flags: ["OW", "update"],
  beginSearch: { type: "unknown" },
  findKeys: { type: "unknown" },
  notes: "STORE can be at any position.",
};

const ARGUMENTS: readonly ArgumentSpec[] = [
  key("key"),
  pattern("by-pattern", {
    displayText: "pattern",
    token: "BY",
    keySpecIndex: 1,
    optional: true,
  }),
  block("limit", [integer("offset"), integer("count")], {
    token: "LIMIT",
    optional: true,
  }),
  pattern("get-pattern", {
    displayText: "pattern",
    token: "GET",
    keySpecIndex: 1,
    optional: true,
    multiple: true,
    multipleToken: true,
  }),
  oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
  token("sorting", "ALPHA", OPTIONAL),
];

/** `SORT` */
export const sort: CommandSpec = {
  name: "sort",
  summary:
    "Orders a collection by its elements or by other keys, and returns or stores it.",
  since: "1.0.0",
  group: "generic",
  complexity: COMPLEXITY,
  arity: -2,
  flags: ["write", "denyoom"],
  acl: ["set", "sortedset", "list", "dangerous"],
  keys: [keyAt(1, "RO", "access"), PATTERN_KEYS, STORE_KEY],
  arguments: [
    ...ARGUMENTS,
    key("destination", { token: "STORE", keySpecIndex: 2, optional: true }),
  ],
  traits: { awaitsTransfers: true, followsPatterns: true },
  handler: (call) => sortHandler(call, true),
  getKeys: sortKeys,
};

/** `SORT_RO` */
export const sortRo: CommandSpec = {
  name: "sort_ro",
  summary: "Is the read-only form of SORT, without STORE.",
  since: "7.0.0",
  group: "generic",
  complexity: COMPLEXITY,
  arity: -2,
  flags: ["readonly"],
  acl: ["set", "sortedset", "list", "dangerous"],
  keys: [keyAt(1, "RO", "access"), PATTERN_KEYS],
  arguments: ARGUMENTS,
  traits: { awaitsTransfers: true, followsPatterns: true },
  handler: (call) => sortHandler(call, false),
  getKeys: () => [SORTED_KEY],
};

const SORTED_KEY: KeyReference = { index: 1, flags: ["RO", "access"] };

/** The key sorted, and where the result is stored: the last STORE counts. */
function sortKeys(args: ArgumentView): KeyReference[] {
  const store = [...optionPositions(args, 2, OPTION_ARGUMENTS, ["store"])]
    .findLast((index) => index + 1 < args.length);
  return store === undefined
    ? [SORTED_KEY]
    : [SORTED_KEY, { index: store + 1, flags: ["OW", "update"] }];
}

const OPTION_ARGUMENTS = { limit: 2, get: 1, by: 1, store: 1 };

interface SortOptions {
  isDescending: boolean;
  isAlpha: boolean;
  offset: number;
  count: number;
  by: SortPattern | undefined;
  /** BY gave a pattern that names no key. */
  isUnsorted: boolean;
  readonly gets: SortPattern[];
  /** Argument with the destination, 0 for none. */
  store: number;
}

function readOptions(call: Call, mayStore: boolean): SortOptions | undefined {
  const options: SortOptions = {
    isDescending: false,
    isAlpha: false,
    offset: 0,
    count: -1,
    by: undefined,
    isUnsorted: false,
    gets: [],
    store: 0,
  };
  for (let index = 2; index < call.argc; index++) {
    const left = call.argc - index - 1;
    if (call.argIs(index, "asc")) options.isDescending = false;
    else if (call.argIs(index, "desc")) options.isDescending = true;
    else if (call.argIs(index, "alpha")) options.isAlpha = true;
    else if (call.argIs(index, "limit") && left >= 2) {
      const offset = needRounded(call, index + 1);
      if (offset === undefined) return undefined;
      const count = needRounded(call, index + 2);
      if (count === undefined) return undefined;
      options.offset = offset;
      options.count = count;
      index += 2;
    } else if (mayStore && call.argIs(index, "store") && left >= 1) {
      options.store = ++index;
    } else if (call.argIs(index, "by") && left >= 1) {
      options.by = readSortPattern(call, ++index);
      if (options.by.isConstant) options.isUnsorted = true;
      else if (!mayFollow(call, "BY", index)) return undefined;
    } else if (call.argIs(index, "get") && left >= 1) {
      if (!mayFollow(call, "GET", ++index)) return undefined;
      options.gets.push(readSortPattern(call, index));
    } else return call.refuse(errors.SYNTAX);
  }
  return options;
}

/** Whether a pattern may lead to keys that are no arguments; if not, says so. */
function mayFollow(call: Call, option: "BY" | "GET", index: number): boolean {
  // A cross-shard transaction has brought the patterns' keys along.
  const isConfined = call.services.cluster !== undefined &&
    call.client.trial === undefined;
  if (isConfined && !staysInSlot(call, index)) {
    call.reply.error(
      `ERR ${option} option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.`,
    );
    return false;
  }
  if (call.services.access.mayReadAllKeys(call.client, call.entry)) return true;
  call.reply.error(
    `ERR ${option} option of SORT denied due to insufficient ACL permissions.`,
  );
  return false;
}

/** Whether all keys that a pattern may lead to are in the slot of the sorted one. */
function staysInSlot(call: Call, index: number): boolean {
  const { x } = call;
  const pattern = call.argText(index);
  // GET # gives the element itself.
  if (pattern === "#") return true;
  const hasTag = /^[^*?[\\{]*\{[^*?[\\}]+\}/.test(pattern);
  if (!hasTag && /[*?[\\]/.test(pattern)) return false;
  return x.keySlot(call.argPtr(index), call.argLength(index)) ===
    x.keySlot(call.argPtr(1), call.argLength(1));
}

function sortHandler(call: Call, mayStore: boolean): void {
  const options = readOptions(call, mayStore);
  if (options === undefined) return;
  const { x } = call;
  const entry = call.lookupRead(1);
  const source = entry === 0 ? "ordered" : typeOfEntry(x, entry).sortSource;
  if (source === undefined) return call.reply.error(errors.WRONG_TYPE);
  const isOrdered = source === "ordered";
  const isLasting = options.store !== 0 || call.client.isScript;
  if (options.isUnsorted && !isOrdered && isLasting) {
    // A set has no order of its own, but what is stored, or what a script does
    // with it, must not depend on luck.
    options.isUnsorted = false;
    options.isAlpha = true;
    options.by = undefined;
  }
  try {
    const isSorted = boundedWork(call, () => {
      if (entry !== 0 && !x.sortLoad(entry)) throw new OutOfMemory();
      return options.isUnsorted || arrange(call, options);
    });
    if (!isSorted) {
      return call.reply.error(
        "ERR One or more scores can't be converted into double",
      );
    }
    const places = chosenPlaces(x.sortCount(), options, isOrdered);
    if (options.store === 0) replyPlaces(call, options, places);
    else storePlaces(call, options, places);
  } finally {
    x.sortEnd();
  }
}

/** Brings the vector into order; false if a weight is no number. */
function arrange(call: Call, options: SortOptions): boolean {
  const { x } = call;
  const { by, isAlpha } = options;
  let isSortable = true;
  if (by !== undefined) isSortable = weigh(call, by, isAlpha);
  else if (!isAlpha) isSortable = x.sortScores() !== 0;
  if (!isSortable) return false;
  const flags = (isAlpha ? SORT_ALPHA : 0) | (by === undefined ? 0 : SORT_BY) |
    (options.isDescending ? SORT_DESCENDING : 0) |
    (options.store === 0 ? 0 : SORT_BINARY);
  if (!x.sortRun(flags)) throw new OutOfMemory();
  return true;
}

/** Gives each element what BY finds for it as weight; false if one is no number. */
function weigh(call: Call, by: SortPattern, isAlpha: boolean): boolean {
  const { x } = call;
  const count = x.sortCount();
  const isPlain = by.fieldPtr === 0 && !by.isElement && !by.isConstant;
  // Listeners want to hear of keys that are not there.
  const isForCore = isPlain && !call.keyspace.isHeard("keymiss");
  let isSortable = true;
  for (let place = 0; place < count; place++) {
    if (isForCore) {
      place = x.sortWeigh(
        call.db,
        place,
        by.ptr,
        by.prefixLength,
        by.restPtr,
        by.restLength,
        isAlpha ? 1 : 0,
      );
      if (place === count) break;
    }
    if (!findSortValue(call, by, place)) continue;
    const { ptr, length } = sortValue;
    if (isAlpha) {
      if (!x.sortWeight(place, ptr, length)) throw new OutOfMemory();
    } else if (!x.sortScore(place, ptr, length)) isSortable = false;
  }
  return isSortable && !(isForCore && x.sortWeighFailed());
}

/** Places of the vector to be returned, from `first` on before `end`. */
interface Places {
  readonly first: number;
  readonly end: number;
  /** The vector was left in ascending order, and is to be read backwards. */
  readonly total: number;
  readonly isReversed: boolean;
}

function chosenPlaces(
  total: number,
  options: SortOptions,
  isOrdered: boolean,
): Places {
  const clamp = (value: number) => Math.min(Math.max(value, 0), total);
  const first = clamp(options.offset);
  const end = options.count < 0
    ? total
    : Math.min(first + clamp(options.count), total);
  const isReversed = options.isUnsorted && options.isDescending &&
    isOrdered;
  return { first, end, total, isReversed };
}

/** The place in the vector of the `index`-th to be returned. */
function placeAt(places: Places, index: number): number {
  return places.isReversed ? places.total - 1 - index : index;
}

function replyPlaces(
  call: Call,
  { gets }: SortOptions,
  places: Places,
): void {
  const { reply, x } = call;
  reply.array((places.end - places.first) * Math.max(gets.length, 1));
  if (gets.length === 0) {
    const { first, end, isReversed } = places;
    return x.sortReply(placeAt(places, first), end - first, isReversed);
  }
  for (let index = places.first; index < places.end; index++) {
    const place = placeAt(places, index);
    for (const get of gets) {
      if (!findSortValue(call, get, place)) reply.null();
      else reply.bulk(sortValue.ptr, sortValue.length);
    }
  }
}

/** Stores what would have been returned as a list; nothing is the empty string there. */
function storePlaces(
  call: Call,
  options: SortOptions,
  places: Places,
): void {
  const { keyspace, x } = call;
  const { db } = call;
  const keyPtr = call.argPtr(options.store);
  const keyLength = call.argLength(options.store);
  const count = (places.end - places.first) * Math.max(options.gets.length, 1);
  if (count === 0) keyspace.delete(db, keyPtr, keyLength);
  else {
    const old = keyspace.typeOf(keyspace.lookupWrite(db, keyPtr, keyLength));
    if (!x.framePush()) throw new OutOfMemory();
    try {
      boundedWork(call, () => fillFrame(call, options, places));
      replaceByList(call, keyPtr, keyLength, count);
    } finally {
      x.framePop();
    }
    call.notifyPut(old, options.store);
    call.notify("list", "sortstore", options.store);
  }
  call.reply.integer(count);
}

/** Makes the elements of the list to be the arguments of a frame, from 1 on. */
function fillFrame(call: Call, options: SortOptions, places: Places): void {
  const { x } = call;
  const append = (ptr: number, length: number) => {
    if (!x.frameAppend(ptr, length)) throw new OutOfMemory();
  };
  append(0, 0);
  for (let index = places.first; index < places.end; index++) {
    const place = placeAt(places, index);
    if (options.gets.length === 0) {
      append(x.sortPtr(place), x.sortLength(place));
    }
    for (const get of options.gets) {
      if (!findSortValue(call, get, place)) append(0, 0);
      else {
        const { length } = sortValue;
        const kept = x.sortKeep(sortValue.ptr, length);
        if (kept === 0) throw new OutOfMemory();
        append(kept, length);
      }
    }
  }
}

/** The key holds the arguments of the frame as a list, or what it held if memory runs out. */
function replaceByList(
  call: Call,
  keyPtr: number,
  keyLength: number,
  count: number,
): void {
  const { db, x } = call;
  allOrNone(call, () => {
    const isBlessed = x.isBlessed(db, keyPtr, keyLength);
    const isStored = x.deleteKey(db, keyPtr, keyLength) >= 0 &&
      x.listStore(db, keyPtr, keyLength, 1, count) !== 0;
    x.blessAs(isBlessed, db, keyPtr, keyLength);
    return isStored ? 0 : -1;
  });
}
