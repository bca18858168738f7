/**
 * Databases: a table of keys (database_keys.ts) and an expiry index each.
 *
 *   database, 16 bytes, at `databases` + index * 16
 *   +0 u32 keys   +4 u32 expires   +8 u32 cold part (cold.ts), 0 without a store
 *   +12 u32 names of blessed keys (blessed.ts), 0 until there are any
 *
 * Behind them is room for as many spare ones, which nobody sees: data are loaded
 * into them that are to take the place of the others all at once. Then comes a byte for each
 * database number, with its eviction policy (evict.ts); it stays when databases are swapped.
 *
 * Entries get into them and out of them through attach.ts.
 */
import { alloc } from "../base/memory";
import { keysNew, keysRandom, keysResize, keysScan } from "./database_keys";
import { dictCount } from "../structures/dict/dict";
import { emittedAt, emittedCount, emittedLost, emittedReset } from "../structures/dict/dict_scan";
import {
  expiresCount,
  expiresNew,
  expiresOverhead,
  expiresTrim,
} from "./expires";
import { RESET_RESCAN, subscriptionsReset } from "./subscriptions";
import { UNDO_SWAPPED, undoOpen, undoRecord, undoReserve } from "./undo";

const DATABASE_BYTES: u32 = 16;

let databases: u32 = 0;
let databaseCount: u32 = 0;

/** Whether there are spare databases. */
let hasSpares: bool = false;

export function databasesInit(count: u32): bool {
  const bytes = 2 * count * DATABASE_BYTES + count;
  databases = alloc(bytes);
  if (databases == 0) return false;
  memory.fill(databases, 0, bytes);
  databaseCount = count;
  for (let db: u32 = 0; db < count; db++) {
    if (!databaseMake(db)) return false;
  }
  return true;
}

function databaseMake(db: u32): bool {
  const dict = keysNew();
  const expires = expiresNew();
  databaseSet(db, dict, expires);
  return dict != 0 && expires != 0;
}

export function sparesExist(): bool {
  return hasSpares;
}

/** Makes the spare databases; `sparesEnd` must follow, also if this is false: out of memory. */
export function sparesBegin(): bool {
  hasSpares = true;
  for (let db = databaseCount; db < 2 * databaseCount; db++) {
    if (!databaseMake(db)) return false;
  }
  return true;
}

/** Swaps all databases for the spare ones. Not while an undo log is open. */
export function sparesSwap(): void {
  for (let db: u32 = 0; db < databaseCount; db++) {
    databaseSwapRaw(db, databaseCount + db);
  }
}

/** Forgets the spare databases, whose contents are the caller's. */
export function sparesForget(): void {
  for (let db = databaseCount; db < 2 * databaseCount; db++) {
    databaseSet(db, 0, 0);
    databaseSetBlessed(db, 0);
  }
  hasSpares = false;
}

/** The number of databases, including the spare ones. */
export function databasesAll(): u32 {
  return hasSpares ? 2 * databaseCount : databaseCount;
}

export function databasesCount(): u32 {
  return databaseCount;
}

// @ts-ignore: decorator
@inline
export function databaseDict(db: u32): u32 {
  return load<u32>(databases + (db << 4));
}

// @ts-ignore: decorator
@inline
export function databaseExpires(db: u32): u32 {
  return load<u32>(databases + (db << 4), 4);
}

/** Grows whenever keys come to another database, or to none, all at once. */
export let databasesArranged: u32 = 0;

export function databaseSet(db: u32, dict: u32, expires: u32): void {
  databasesArranged++;
  store<u32>(databases + (db << 4), dict);
  store<u32>(databases + (db << 4), expires, 4);
}

// @ts-ignore: decorator
@inline
export function databaseCold(db: u32): u32 {
  return load<u32>(databases + (db << 4), 8);
}

export function databaseSetCold(db: u32, cold: u32): void {
  store<u32>(databases + (db << 4), cold, 8);
}

// @ts-ignore: decorator
@inline
export function databaseBlessed(db: u32): u32 {
  return load<u32>(databases + (db << 4), 12);
}

export function databaseSetBlessed(db: u32, names: u32): void {
  store<u32>(databases + (db << 4), names, 12);
}

/** The address of the byte with a database's eviction policy. Spare databases have none. */
// @ts-ignore: decorator
@inline
export function databasePolicyAt(db: u32): u32 {
  return databases + 2 * databaseCount * DATABASE_BYTES + db;
}

/** Keys in the core's heap. */
export function databaseKeys(db: u32): u32 {
  return dictCount(databaseDict(db));
}

/** A random entry, each as likely as any other; 0 if there is none. */
export function databaseRandom(db: u32): u32 {
  return keysRandom(databaseDict(db));
}

export function databaseVolatileKeys(db: u32): u32 {
  return expiresCount(databaseExpires(db));
}

export function databaseExpiresOverhead(db: u32): f64 {
  return <f64>expiresOverhead(databaseExpires(db));
}

export function databaseSwapRaw(a: u32, b: u32): void {
  if (a == b) return;
  const dict = databaseDict(a);
  const expires = databaseExpires(a);
  databaseSet(a, databaseDict(b), databaseExpires(b));
  databaseSet(b, dict, expires);
  const cold = databaseCold(a);
  databaseSetCold(a, databaseCold(b));
  databaseSetCold(b, cold);
  const blessed = databaseBlessed(a);
  databaseSetBlessed(a, databaseBlessed(b));
  databaseSetBlessed(b, blessed);
  subscriptionsReset(a, RESET_RESCAN);
  subscriptionsReset(b, RESET_RESCAN);
}

/** Swaps two databases; false when out of memory. */
export function databaseSwap(a: u32, b: u32): bool {
  if (!undoReserve(1)) return false;
  if (undoOpen) undoRecord(UNDO_SWAPPED, 0, a, b, 0);
  databaseSwapRaw(a, b);
  return true;
}

/** Moves on with resizing the table, `steps` buckets; true while more remains. */
export function databaseResizeStep(db: u32, steps: u32): bool {
  expiresTrim(databaseExpires(db));
  return keysResize(databaseDict(db), steps);
}

/**
 * Calls `visit`, which changes no dict, for the entries of all databases, spare
 * ones included, for some of them more than once. False, some not visited, when out of memory.
 */
export function databasesVisit(visit: (entry: u32) => void): bool {
  const count = databasesAll();
  for (let db: u32 = 0; db < count; db++) {
    let at: u64 = 0;
    do {
      emittedReset();
      at = keysScan(databaseDict(db), at);
      if (emittedLost) return false;
      for (let i: u32 = 0; i < emittedCount; i++) visit(emittedAt(i));
    } while (at != 0);
  }
  emittedReset();
  return true;
}
