/** Enumerating the key space. */

import { SCAN_NEW, SCAN_SHOWN, SCAN_SLOT, SLOT_COUNT } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import {
  readScanCursor,
  readScanOptions,
  SCAN_TYPE,
  type ScanOptions,
} from "../../framework/scan_options.ts";
import type { Call } from "../../framework/call.ts";
import type { Engine, KeyFilter } from "../../framework/services.ts";
import {
  type CommandSpec,
  integer,
  pattern,
  string,
} from "../../framework/spec.ts";
import { typeNamed } from "../../types/derived.ts";
import { everywhere } from "../../framework/forwarding_policy.ts";

/** `SCAN` */
export const scan: CommandSpec = {
  name: "scan",
  summary: "Pages through the database's keys with a cursor.",
  since: "2.8.0",
  group: "generic",
  complexity: "O(COUNT) per call",
  arity: -2,
  flags: ["readonly", "touches_arbitrary_keys"],
  acl: ["keyspace"],
  tips: [
    "nondeterministic_output",
    "request_policy:special",
    "response_policy:special",
  ],
  history: [["6.0.0", "Accepts `TYPE`."]],
  arguments: [
    integer("cursor"),
    pattern("pattern", { token: "MATCH", optional: true }),
    integer("count", { token: "COUNT", optional: true }),
    string("type", { token: "TYPE", since: "6.0.0", optional: true }),
  ],
  traits: { scope: "cluster", forwarding: { kind: "scan" }, usesAllKeys: true },
  handler: scanHandler,
};

/** `KEYS` */
export const keys: CommandSpec = {
  name: "keys",
  summary: "Lists every key that matches a glob pattern.",
  since: "1.0.0",
  group: "generic",
  complexity: "O(N) for N keys in the database",
  arity: 2,
  flags: ["readonly"],
  acl: ["keyspace", "dangerous"],
  tips: ["request_policy:all_shards", "nondeterministic_output_order"],
  arguments: [pattern("pattern")],
  traits: {
    scope: "cluster",
    forwarding: everywhere("elements"),
    usesAllKeys: true,
  },
  handler: keysHandler,
};

/** `RANDOMKEY` */
export const randomkey: CommandSpec = {
  name: "randomkey",
  summary: "Picks a key at random.",
  since: "1.0.0",
  group: "generic",
  complexity: "O(1)",
  arity: 1,
  flags: ["readonly", "touches_arbitrary_keys"],
  acl: ["keyspace"],
  tips: [
    "request_policy:all_shards",
    "response_policy:special",
    "nondeterministic_output",
  ],
  traits: {
    scope: "cluster",
    forwarding: { kind: "random" },
    usesAllKeys: true,
  },
  handler: randomkeyHandler,
};

/** Arguments of scanFilter: "any type", and a number that is no type. */
const ANY_TYPE = -1;
const ANY_SLOT = -1;
/** For a name that is no type's. A tag above 15 ends in 0xf. */
export const NO_TYPE = 0xfe;

/** Cursors from here on are places in the LSM store, which take 46 bits. */
const STORE_CURSOR = 2 ** 46;

/** Bits of a cursor where keys are kept by slot: 14 of them are the slot. */
const SLOT_CURSOR_BITS = 46;

/** From so many keys that are only on disk, KEYS lets other clients run. */
const YIELDING_KEYS_MIN = 10_000;

/** A SCAN that has found nothing takes further steps, up to so many in all and so many keys. */
const FRUITLESS_STEPS_MAX = 100;
const FRUITLESS_KEYS_MAX = 1000;

/** Keys past their time that RANDOMKEY puts up with while they may not be removed. */
const RANDOM_TRIES_MAX = 100;

/** By its name in any case, given in lower case. */
function typeNumber(name: string): number {
  return typeNamed(name)?.tag ?? NO_TYPE;
}

/** The slot that a pattern keeps to, as in Redis 7.4: others need not be looked at. */
function slotOfPattern(call: Call, index: number): number {
  return call.core.hasSlots
    ? call.x.patternSlot(call.argPtr(index), call.argLength(index))
    : ANY_SLOT;
}

function scanHandler(call: Call): void {
  const { engine } = call.services;
  const memoryBits = call.core.hasSlots ? SLOT_CURSOR_BITS : 32;
  const cursor = readScanCursor(
    call,
    1,
    engine.evictsToDisk ? 64 : memoryBits,
  );
  if (cursor === undefined) return;
  const options = readScanOptions(call, 2, SCAN_TYPE);
  if (options === undefined) return;
  const filter = filterOf(call, options);
  let found = stepThrough(call, cursor, options.count, filter);
  for (let left = spareSteps(options.count, filter); left > 0; left--) {
    if (found.next === 0 || found.kept + found.names.length > 0) break;
    found = stepThrough(call, found.next, options.count, filter);
  }
  const { next, kept, names } = found;
  const { reply } = call;
  reply.array(2);
  reply.text(String(next));
  reply.array(kept + names.length);
  call.x.scanReply(kept);
  for (const name of names) reply.bytes(name);
}

/**
 * How many more steps of `count` keys a SCAN may take while its filter has let no key
 * through. An empty reply would only cost the client another round trip.
 */
export function spareSteps(count: number, filter: KeyFilter): number {
  if (filter.patternLength < 0 && filter.type === ANY_TYPE) return 0;
  const steps = Math.floor(FRUITLESS_KEYS_MAX / count);
  return Math.max(0, Math.min(steps, FRUITLESS_STEPS_MAX) - 1);
}

/** Keys that the options of a scan ask for. */
export function filterOf(
  call: Call,
  { pattern, type }: ScanOptions,
): KeyFilter {
  return {
    patternPtr: pattern === 0 ? 0 : call.argPtr(pattern),
    patternLength: pattern === 0 ? -1 : call.argLength(pattern),
    type: type === 0 ? ANY_TYPE : typeNumber(call.argWord(type)),
    slot: pattern === 0 ? ANY_SLOT : slotOfPattern(call, pattern),
  };
}

/** Of the keys that a step of a scan has emitted, the first are wanted: how many. */
function filterEmitted(call: Call, filter: KeyFilter): number {
  const { x, keyspace, db } = call;
  // A key left out would break the promise of a complete scan.
  if (x.emittedWasLost() !== 0) throw new OutOfMemory();
  const { patternPtr, patternLength, type } = filter;
  const kept = x.scanFilter(patternPtr, patternLength, type) >>> 0;
  const total = x.emittedTotal();
  for (let i = kept; i < total; i++) {
    const entry = x.emittedAt(i);
    if (keyspace.mayExpire(entry)) keyspace.expireEntry(db, entry);
  }
  return kept;
}

/** A step over keys in memory. */
interface Step {
  /** The next cursor; 0 at the end. */
  readonly next: number;
  /** Keys looked at, and the first of those emitted that are wanted. */
  readonly looked: number;
  readonly kept: number;
}

function stepInMemory(
  call: Call,
  cursor: number,
  count: number,
  filter: KeyFilter,
  flags: number,
): Step {
  const { x, db } = call;
  const { slot } = filter;
  const reached = cursor % SLOT_COUNT;
  if (slot !== ANY_SLOT && reached > slot) {
    return { next: 0, looked: 0, kept: 0 };
  }
  const next = slot === ANY_SLOT
    ? x.scanRun(db, cursor, count, flags | SCAN_SHOWN)
    : x.scanRun(
      db,
      reached < slot ? slot : cursor,
      count,
      flags | SCAN_SHOWN | SCAN_SLOT,
    );
  const looked = x.emittedTotal() >>> 0;
  return { next, looked, kept: filterEmitted(call, filter) };
}

/** Keys that a step has found: the first of those emitted, and others by their names. */
interface Found extends Step {
  readonly names: readonly Uint8Array[];
}

/** Goes on with a scan from a cursor until about so many keys have been looked at. */
export function stepThrough(
  call: Call,
  cursor: number,
  count: number,
  filter: KeyFilter,
): Found {
  const { engine } = call.services;
  if (engine.evictsToDisk) {
    return stepWithStore(call, engine, cursor, count, filter);
  }
  const { next, looked, kept } = stepInMemory(call, cursor, count, filter, 0);
  return { next, looked, kept, names: [] };
}

/**
 * First come the keys in memory that the store may not have; then, from
 * STORE_CURSOR on, all that it has. Keys go from memory to the store and stay
 * there as long as they are, so none is missed; one that goes while a scan is
 * under way may come twice.
 */
function stepWithStore(
  call: Call,
  { stored }: Engine,
  cursor: number,
  count: number,
  filter: KeyFilter,
): Found {
  const { db } = call;
  let kept = 0;
  let next = cursor;
  let room = count;
  if (cursor < STORE_CURSOR) {
    const step = stepInMemory(call, cursor, count, filter, SCAN_NEW);
    ({ next, kept } = step);
    room -= step.looked;
    if (next === 0 && stored.has(db)) next = STORE_CURSOR;
  }
  let names: readonly Uint8Array[] = [];
  if (next >= STORE_CURSOR && room > 0) {
    const found = stored.from(db, next % STORE_CURSOR, room, filter);
    names = found.names;
    next = found.next === undefined ? 0 : STORE_CURSOR + found.next;
    room = 0;
  }
  return { next, kept, names, looked: count - room };
}

function keysHandler(call: Call): void {
  const { engine } = call.services;
  const mayYield = call.canBlock && !call.isReplay &&
    call.x.coldKeys(call.db) >= YIELDING_KEYS_MIN &&
    slotOfPattern(call, 1) === ANY_SLOT;
  if (mayYield) engine.listKeys(call, replyKeys);
  else replyKeys(call);
}

function replyKeys(call: Call): void {
  const { reply, db, services: { engine } } = call;
  const mark = reply.deferred();
  const patternPtr = call.argPtr(1);
  const patternLength = call.argLength(1);
  let found = call.x.keysReply(db, patternPtr, patternLength);
  if (found < 0) throw new OutOfMemory();
  // As in Redis, only the lone star matches the empty name.
  const filter = {
    patternPtr,
    patternLength: call.argIs(1, "*") ? -1 : patternLength,
    type: ANY_TYPE,
    slot: slotOfPattern(call, 1),
  };
  engine.stored.eachCold(db, filter, (name) => {
    reply.bytes(name);
    found++;
  });
  reply.deferredArray(mark, found);
}

/** A random entry that is not past its time; 0 if there is none. */
function randomEntry(call: Call): number {
  const { x, keyspace, db } = call;
  for (let tries = 1;; tries++) {
    const entry = x.databaseRandomShown(db);
    if (entry === 0 || x.isExpired(entry) === 0) return entry;
    if (keyspace.mayExpire(entry)) keyspace.expireEntry(db, entry);
    else if (tries === RANDOM_TRIES_MAX) return entry;
  }
}

/** One that is in the store only, if the lot falls on those. */
function randomColdKey(call: Call): Uint8Array | undefined {
  const { x, db, services: { engine, random } } = call;
  if (!engine.stored.has(db)) return undefined;
  const share = x.coldKeys(db) / call.keyspace.size(db);
  return random.fraction() < share
    ? engine.stored.random(db, () => random.fraction())
    : undefined;
}

function randomkeyHandler(call: Call): void {
  const cold = randomColdKey(call);
  if (cold !== undefined) {
    call.reply.bytes(cold);
    return;
  }
  const entry = randomEntry(call);
  if (entry === 0) {
    call.reply.null();
    return;
  }
  call.reply.bulk(call.x.entryKey(entry), call.x.entryKeyLength(entry));
}
