/**
 * How many keys each slot of a database has in the store: what a node of a cluster
 * must know without a look at them. Every checkpoint of such a node keeps the
 * figures beside the keys. A store whose last checkpoint is not one of those is
 * counted once.
 *
 *   u64 epoch of the batch that they came with
 *   for each database with keys: u32 database, u32 keys of each slot   big-endian
 */

import { type Core, SLOT_COUNT } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { LsmCorruption } from "./errors.ts";
import type { StoredDatabase } from "./mark.ts";
import { serverKey, slotOf, spaceRange } from "./spaces.ts";
import type { Batch, LsmStore } from "./store.ts";

const KEY = serverKey("slots");
const EPOCH_BYTES = 8;
const DATABASE_BYTES = 4 + 4 * SLOT_COUNT;

/** Keys of each slot, by database. */
type Counts = ReadonlyMap<number, Uint32Array<ArrayBuffer>>;

function encode(epoch: number, counts: Counts): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(EPOCH_BYTES + counts.size * DATABASE_BYTES);
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, BigInt(epoch));
  let at = EPOCH_BYTES;
  for (const [database, keys] of counts) {
    view.setUint32(at, database);
    keys.forEach((count, slot) => view.setUint32(at + 4 + 4 * slot, count));
    at += DATABASE_BYTES;
  }
  return bytes;
}

/** Undefined if they came with another batch. */
function decode(bytes: Uint8Array, epoch: number): Counts | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (Number(view.getBigUint64(0)) !== epoch) return undefined;
  const counts = new Map<number, Uint32Array<ArrayBuffer>>();
  for (let at = EPOCH_BYTES; at < bytes.length; at += DATABASE_BYTES) {
    counts.set(
      view.getUint32(at),
      Uint32Array.from(
        { length: SLOT_COUNT },
        (_, slot) => view.getUint32(at + 4 + 4 * slot),
      ),
    );
  }
  return counts;
}

/** Saves and restores the counts of stored keys by slot. Of use only in a cluster. */
export class SlotCounts {
  readonly #core: Core;
  readonly #store: LsmStore;

  constructor(core: Core, store: LsmStore) {
    this.#core = core;
    this.#store = store;
  }

  /** Adds the figures of now to the batch that is open. Throws `OutOfMemory`. */
  addTo(batch: Batch, databases: readonly number[]): void {
    const core = this.#core;
    const bytes = 4 * SLOT_COUNT;
    const counts = new Map<number, Uint32Array<ArrayBuffer>>();
    for (const database of databases) {
      const table = core.scratch(bytes);
      if (table === 0) throw new OutOfMemory();
      core.view(table, bytes).fill(0);
      core.x.slotKeysAddTo(database, table);
      const copy = core.bytes(table, bytes);
      counts.set(database, new Uint32Array(copy.buffer));
    }
    batch.put(KEY, encode(this.#store.epoch + 1, counts));
  }

  /** Adds the figures of the last checkpoint to the batch that is open. */
  carryOver(batch: Batch): void {
    const counts = this.#read();
    if (counts !== undefined) {
      batch.put(KEY, encode(this.#store.epoch + 1, counts));
    }
  }

  #read(): Counts | undefined {
    try {
      const bytes = this.#store.getNow(KEY);
      return bytes === null ? undefined : decode(bytes, this.#store.epoch);
    } catch (error) {
      // They can be counted again.
      this.#skip(error);
      return undefined;
    }
  }

  /** A corrupt block must not keep a node from serving all other keys. */
  #skip(error: unknown): void {
    if (!(error instanceof LsmCorruption)) throw error;
    this.#store.noteCorruption(error);
  }

  /** Whether {@linkcode count} has to come first. */
  get areUnknown(): boolean {
    return this.#read() === undefined;
  }

  /** Tells the core what databases have that are as the last checkpoint left them. */
  place(databases: readonly StoredDatabase[]): void {
    const counts = this.#read();
    for (const { database } of databases) {
      const keys = counts?.get(database);
      if (keys === undefined) continue;
      const table = this.#core.x.coldSlots(database);
      if (table === 0) throw new OutOfMemory();
      const view = this.#core.view(table, keys.byteLength);
      view.set(new Uint8Array(keys.buffer));
    }
  }

  /** Counts the keys by looking at all, and keeps the figures in the store. */
  async count(databases: readonly StoredDatabase[]): Promise<void> {
    const store = this.#store;
    const counts = new Map<number, Uint32Array<ArrayBuffer>>();
    using scan = store.scan(0);
    for (const { database, space } of databases) {
      const keys = new Uint32Array(SLOT_COUNT);
      const { from, to } = spaceRange(space);
      scan.seek(from, to);
      for (;;) {
        const entry = scan.nextReadable((error) => this.#skip(error));
        if (entry === null) break;
        keys[slotOf(entry.key)]++;
      }
      counts.set(database, keys);
    }
    const epoch = store.epoch + 1;
    const batch = store.beginBatch(epoch);
    batch.put(KEY, encode(epoch, counts));
    await batch.commit(store.mark);
  }
}
