/**
 * Slots of which this shard may have keys that are worth nothing: a part of what another
 * shard was giving it, or what it has given away. The shard's journal remembers them, so
 * that whoever leads the shard next deletes these keys, and no others. A store that release
 * 0.2.0 has written may name such slots in a key of their own.
 */

import { parseSlots, slotsText } from "../../../base/slot_ranges.ts";
import { sleep } from "../../../base/sleep.ts";
import { StoreError } from "../../metadata_store/store.ts";
import { leftOversKey } from "../../topology/store_keys.ts";
import type { LocalNode } from "../../node/local_node.ts";
import { Storage } from "../../../persistence/node/storage.ts";

/** Pause before the store is asked again. */
const RETRY_MS = 200;
/** Pause before another look whether all copies know of a removal. */
const COMMIT_MS = 20;

/** Records and forgets the slots that may have leftover keys. */
export class LeftOvers {
  readonly #node: LocalNode;
  readonly #hasKeys: (slot: number) => boolean;
  #isClosed = false;
  /** The entry that was read last, as text and as slots. */
  #text = "";
  #slots: ReadonlySet<number> = new Set();

  /** @param hasKeys whether a slot has keys that must go, or may have to */
  constructor(node: LocalNode, hasKeys: (slot: number) => boolean) {
    this.#node = node;
    this.#hasKeys = hasKeys;
  }

  /** As far as is known; undefined as long as the store has not been read. */
  get slots(): ReadonlySet<number> | undefined {
    const { journal: { leftOvers } } = this.#node;
    const { mirror } = this.#node.tracker;
    if (!mirror.isRead) return undefined;
    const stored = this.#stored;
    return stored.size === 0 ? leftOvers : new Set([...stored, ...leftOvers]);
  }

  /** The slots in the store's key. */
  get #stored(): ReadonlySet<number> {
    const { mirror } = this.#node.tracker;
    const text = mirror.get(leftOversKey(this.#node.view.myShard.id))?.value ??
      "";
    if (text !== this.#text) {
      this.#text = text;
      this.#slots = new Set(parseSlots(text));
    }
    return this.#slots;
  }

  /** Remembers more slots; resolves when the store does. */
  add(slots: readonly number[]): Promise<void> {
    return this.#node.journal.markLeftOvers(slots, true);
  }

  /**
   * Keys of these slots were deleted: forgets them when every copy in sync knows that, and
   * this node's disk. Else they would be back after a power cut, and seem to be wanted.
   */
  async forget(slots: readonly number[]): Promise<void> {
    if (slots.length === 0) return;
    const { shard } = this.#node;
    const { leadingEpoch, offset } = shard;
    const { watermark } = this.#node.server.get(Storage);
    await new Promise<void>((saved) => watermark.whenDurable("saved", saved));
    if (shard.leadingEpoch !== leadingEpoch) return;
    while (shard.committedOffset < offset && !this.#isClosed) {
      await sleep(COMMIT_MS);
      // Another leader deletes them again.
      if (shard.leadingEpoch !== leadingEpoch) return;
    }
    await this.remove(slots.filter((slot) => !this.#hasKeys(slot)));
  }

  /** The keys of these slots are gone, or the shard's own. */
  async remove(slots: readonly number[]): Promise<void> {
    const unmarked = this.#node.journal.markLeftOvers(slots, false);
    const { mirror } = this.#node.tracker;
    const gone = new Set(slots);
    while (!this.#isClosed && !this.#stored.isDisjointFrom(gone)) {
      const key = leftOversKey(this.#node.view.myShard.id);
      const value = slotsText(this.#stored.difference(gone)) || null;
      try {
        await mirror.swap([{ key, revision: mirror.revisionOf(key), value }]);
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        await sleep(RETRY_MS);
      }
    }
    await unmarked;
  }

  close(): void {
    this.#isClosed = true;
  }
}
