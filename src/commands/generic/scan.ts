/** Enumerating the key space. */

import { type ByteString, fromBytes, toBytes } from "../../base/byte_string.ts";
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

/** For a command that cannot leave out the keys that its user may not see. */
export const FORBIDDEN_KEY = "NOPERM No permissions to access a key";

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

/** KEYS looks at so many keys at once for a user who may see only some. */
const KEYS_PER_STEP = 1000;

/** RANDOMKEY puts up with so many keys that are expired and may not be removed, or forbidden. */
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

/** Whether a command may delete an expired key that it has come across. */
function mayDelete(
  { context, keyspace, services }: Call,
  entry: number,
): boolean {
  const isNested = context.kind === "transaction" || context.kind === "script";
  return keyspace.mayExpire(entry) &&
    (!isNested || services.config.values.lazyexpireNestedArbitraryKeys);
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
    if (mayDelete(call, entry)) keyspace.expireEntry(db, entry);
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

/** The names of the first keys that a step has emitted. */
function emittedNames({ core, x }: Call, count: number): ByteString[] {
  return Array.from({ length: count }, (_, index) => {
    const entry = x.emittedAt(index);
    return core.text(x.entryKey(entry), x.entryKeyLength(entry));
  });
}

/**
 * Goes on with a scan from a cursor until about so many keys have been looked at. It leaves
 * out the keys that the user may not see.
 */
export function stepThrough(
  call: Call,
  cursor: number,
  count: number,
  filter: KeyFilter,
): Found {
  const { engine } = call.services;
  let found: Found;
  if (engine.evictsToDisk) {
    found = stepWithStore(call, engine, cursor, count, filter);
  } else {
    const { next, looked, kept } = stepInMemory(call, cursor, count, filter, 0);
    found = { next, looked, kept, names: [] };
  }
  const isVisible = call.client.user.visibleKeys(call.db);
  if (isVisible === undefined) return found;
  const names = emittedNames(call, found.kept).concat(
    found.names.map(fromBytes),
  );
  return { ...found, kept: 0, names: names.filter(isVisible).map(toBytes) };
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
  // As in Redis, only the lone star matches the empty name.
  const filter = {
    patternPtr,
    patternLength: call.argIs(1, "*") ? -1 : patternLength,
    type: ANY_TYPE,
    slot: slotOfPattern(call, 1),
  };
  const isVisible = call.client.user.visibleKeys(db);
  let found = isVisible === undefined
    ? call.x.keysReply(db, patternPtr, patternLength)
    : replyVisibleKeys(call, filter, isVisible);
  if (found < 0) throw new OutOfMemory();
  engine.stored.eachCold(db, filter, (name) => {
    if (isVisible?.(fromBytes(name)) === false) return;
    reply.bytes(name);
    found++;
  });
  reply.deferredArray(mark, found);
}

/** Replies with the keys in memory that pass both tests, and returns their number. */
function replyVisibleKeys(
  call: Call,
  filter: KeyFilter,
  isVisible: (key: ByteString) => boolean,
): number {
  // A scan repeats keys if their table shrinks, which expiry can cause.
  const seen = new Set<ByteString>();
  let cursor = 0;
  do {
    const step = stepInMemory(call, cursor, KEYS_PER_STEP, filter, 0);
    for (const name of emittedNames(call, step.kept)) {
      if (isVisible(name)) seen.add(name);
    }
    cursor = step.next;
  } while (cursor !== 0);
  for (const name of seen) call.reply.text(name);
  return seen.size;
}

/** A random entry that is not past its time; 0 if there is none. */
function randomEntry(call: Call): number {
  const { x, keyspace, db } = call;
  for (let tries = 1;; tries++) {
    const entry = x.databaseRandomShown(db);
    if (entry === 0 || x.isExpired(entry) === 0) return entry;
    if (mayDelete(call, entry)) keyspace.expireEntry(db, entry);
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

function randomName(call: Call): ByteString | undefined {
  const cold = randomColdKey(call);
  if (cold !== undefined) return fromBytes(cold);
  const { core, x } = call;
  const entry = randomEntry(call);
  return entry === 0
    ? undefined
    : core.text(x.entryKey(entry), x.entryKeyLength(entry));
}

function randomkeyHandler(call: Call): void {
  const { client, db, reply } = call;
  const isVisible = client.user.visibleKeys(db);
  for (let tries = 0; tries < RANDOM_TRIES_MAX; tries++) {
    const name = randomName(call);
    if (name === undefined) return reply.null();
    if (isVisible?.(name) ?? true) return reply.text(name);
  }
  // A null would claim that the user has no key.
  reply.error(FORBIDDEN_KEY);
}
