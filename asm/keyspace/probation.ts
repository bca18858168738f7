/**
 * Admission of fetched keys under LRU, after S3-FIFO (Yang et al., 2023). A key that is
 * fetched for the first time joins a FIFO queue, from which it is evicted before any other
 * key unless it is used again. A key that has been fetched recently skips the queue; a
 * doorkeeper (a Bloom filter with one probe) remembers those.
 *
 * Both are made by the first eviction, and sized by the number of resident keys. A queued
 * entry may have been freed, so it is followed only if its bucket still holds it.
 */
import { alloc, free } from "../base/memory";
import { accessNew } from "./clock";
import { databaseDict, databaseKeys, databasesCount } from "./database";
import { keysLocate } from "./database_keys";
import { entryLru } from "./entry";

@unmanaged
export class Queued {
  /** The hash of the key. */
  hash: u64;
  entry: u32;
  db: u32;
  /** The entry's access time after the command that fetched it. */
  access: u32;
}

const QUEUED_BYTES: u32 = 24;
/** The queue has a slot for so many resident keys, and the doorkeeper 64 bits per slot. */
const KEYS_PER_SLOT: u32 = 16;
const DOORKEEPER_BYTES_PER_SLOT: u32 = 8;
/** Fewer resident keys than this many slots serve get no queue. */
const SLOTS_MIN: u32 = 64;
/** The newest keys, up to the slots shifted right by this, stay for their second use. */
const KEPT_SHIFT: u32 = 2;
/** Evictions between two checks of the size. */
const RESIZE_INTERVAL: u32 = 1024;

/** The slots of the queue, followed by the doorkeeper; 0 if there is none. */
let queue: u32 = 0;
/** A power of two, or 0. */
let slots: u32 = 0;
/** Running positions of the oldest key and behind the newest. */
let head: u32 = 0;
let tail: u32 = 0;
/** Bits set in the doorkeeper. It is cleared when an eighth of them are. */
let remembered: u32 = 0;
let untilResize: u32 = 0;
/** The database of the entry that `probationTake` returned last. */
export let probationDb: u32 = 0;

function queuedAt(position: u32): Queued {
  return changetype<Queued>(queue + (position & slots - 1) * QUEUED_BYTES);
}

function clearDoorkeeper(): void {
  memory.fill(queue + slots * QUEUED_BYTES, 0, slots * DOORKEEPER_BYTES_PER_SLOT);
  remembered = 0;
}

/** Adds a hash to the doorkeeper; true if it was there. */
function remember(hash: u64): bool {
  const bytes = slots * DOORKEEPER_BYTES_PER_SLOT;
  const bit = <u32>(hash >> 24);
  const byte = queue + slots * QUEUED_BYTES + (bit >> 3 & bytes - 1);
  const mask: u32 = 1 << (bit & 7);
  if ((<u32>load<u8>(byte) & mask) != 0) return true;
  if (++remembered > bytes) clearDoorkeeper();
  store<u8>(byte, <u32>load<u8>(byte) | mask);
  return false;
}

/** Notes an entry that has just been fetched. If the queue is full, its oldest key is admitted. */
export function probationAdd(db: u32, entry: u32, hash: u64): void {
  if (slots == 0 || remember(hash)) return;
  if (tail - head == slots) head++;
  const queued = queuedAt(tail++);
  queued.hash = hash;
  queued.entry = entry;
  queued.db = db;
  queued.access = accessNew();
}

/** Makes both anew if the number of resident keys has changed by more than a factor of two. */
function resize(): void {
  let keys: u32 = 0;
  for (let db: u32 = 0; db < databasesCount(); db++) keys += databaseKeys(db);
  const wanted = keys / KEYS_PER_SLOT;
  if (wanted <= slots << 1 && wanted >= slots >> 1) return;
  free(queue);
  slots = wanted < SLOTS_MIN ? 0 : <u32>1 << 32 - clz<u32>(wanted - 1);
  queue = slots == 0 ? 0 : alloc(slots * (QUEUED_BYTES + DOORKEEPER_BYTES_PER_SLOT));
  if (queue == 0) slots = 0;
  head = 0;
  tail = 0;
  clearDoorkeeper();
}

/** The oldest queued entry that has not been used again; 0 if none is due. */
export function probationTake(): u32 {
  if (untilResize-- == 0) {
    untilResize = RESIZE_INTERVAL;
    resize();
  }
  while (tail - head > slots >> KEPT_SHIFT) {
    const queued = queuedAt(head++);
    if (!keysLocate(databaseDict(queued.db), queued.entry, queued.hash)) continue;
    if (entryLru(queued.entry) != queued.access) continue;
    probationDb = queued.db;
    return queued.entry;
  }
  return 0;
}
