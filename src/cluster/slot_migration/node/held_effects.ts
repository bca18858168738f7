/**
 * Effects on slots whose keys are being copied as they were a while ago, from the store on
 * disk or from views of paged values: they wait until the keys have been sent. Meanwhile
 * they stand outside of the core's memory.
 */

import { type Core, SLOT_COUNT } from "../../../core/mod.ts";
import {
  type EffectBatch,
  Feed,
  type SlotEffects,
} from "../../../effects/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import {
  type BacklogReader,
  ReplicationBacklog,
} from "../../../replication/protocol/mod.ts";

/** A set of slots, a byte each in the core's memory, as effects are chosen by. */
export class SlotTable {
  readonly ptr: number;
  readonly #core: Core;

  /** Throws `OutOfMemory`. */
  constructor(core: Core) {
    this.#core = core;
    this.ptr = core.x.alloc(SLOT_COUNT);
    if (this.ptr === 0) throw new OutOfMemory();
    this.clear();
  }

  get #bytes(): Uint8Array {
    return this.#core.view(this.ptr, SLOT_COUNT);
  }

  add(slots: readonly number[]): void {
    const bytes = this.#bytes;
    for (const slot of slots) bytes[slot] = 1;
  }

  remove(slots: readonly number[]): void {
    const bytes = this.#bytes;
    for (const slot of slots) bytes[slot] = 0;
  }

  /** Takes the slots of another set out of it. */
  takeFrom(other: SlotTable): void {
    const bytes = this.#bytes;
    for (const [slot, byte] of other.#bytes.entries()) bytes[slot] |= byte;
    other.clear();
  }

  clear(): void {
    this.#bytes.fill(0);
  }

  free(): void {
    this.#core.x.free(this.ptr);
  }
}

/** Buffers the writes to migrating slots until their snapshot has been sent. */
export class HeldEffects implements BacklogReader {
  readonly slots: SlotTable;
  /** Bytes that have been taken. */
  neededOffset = 0;
  readonly #feed: Feed;
  readonly #bytes = new ReplicationBacklog(0, 0);

  /** Throws `OutOfMemory`. */
  constructor(core: Core) {
    this.slots = new SlotTable(core);
    this.#feed = new Feed(core);
    this.#bytes.join(this);
  }

  /** Bytes that wait. */
  get length(): number {
    return this.#bytes.end - this.neededOffset;
  }

  add(batch: EffectBatch): SlotEffects {
    const feed = this.#feed;
    const result = batch.addSlotsTo(feed, this.slots.ptr);
    this.#bytes.append(feed.bytes);
    feed.drop(feed.length);
    return result;
  }

  /** Some of the bytes, the first first; none at the end. */
  take(): Uint8Array {
    const bytes = this.#bytes.read(this.neededOffset);
    this.neededOffset += bytes.length;
    this.#bytes.trim();
    return bytes;
  }

  free(): void {
    this.#feed.free();
    this.slots.free();
  }
}
