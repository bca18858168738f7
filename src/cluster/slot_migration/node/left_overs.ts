/**
 * Slots of which this shard may have keys that are worth nothing: a part of what another
 * shard was giving it, or what it has given away. The shard's journal remembers them, or
 * a key of the store beside nodes without journals, so that whoever leads the shard next
 * deletes these keys, and no others.
 */

import { StoreError } from "../../metadata_store/store.ts";
import { leftOversKey } from "../../topology/store_keys.ts";
import type { Swap } from "../../metadata_store/store_mirror.ts";
import { parseSlots, slotsText } from "./move_tasks.ts";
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
  #changing: Promise<void> = Promise.resolve();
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
    const { mirror } = this.#node.keeper;
    if (!mirror.isRead) return undefined;
    const stored = this.#stored;
    return stored.size === 0 ? leftOvers : new Set([...stored, ...leftOvers]);
  }

  /** The slots in the store's key. */
  get #stored(): ReadonlySet<number> {
    const { mirror } = this.#node.keeper;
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
    const { journal } = this.#node;
    return journal.isInUse
      ? journal.markLeftOvers(slots, true)
      : this.#change(() => this.withMore(slots));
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
      await new Promise((resolve) => setTimeout(resolve, COMMIT_MS));
      // Another leader deletes them again.
      if (shard.leadingEpoch !== leadingEpoch) return;
    }
    await this.remove(slots.filter((slot) => !this.#hasKeys(slot)));
  }

  /** The keys of these slots are gone, or the shard's own. */
  async remove(slots: readonly number[]): Promise<void> {
    const gone = new Set(slots);
    const unmarked = this.#node.journal.markLeftOvers(slots, false);
    await this.#change((known) => {
      const rest = [...known].filter((slot) => !gone.has(slot));
      return rest.length === known.size ? undefined : this.#swap(rest);
    });
    await unmarked;
  }

  /** The entry with more slots, for a transaction; undefined: it has them. */
  withMore(slots: readonly number[]): Swap | undefined {
    const known = this.#stored;
    const all = new Set([...known, ...slots]);
    return all.size === known.size ? undefined : this.#swap([...all]);
  }

  #swap(slots: readonly number[]): Swap {
    const { mirror } = this.#node.keeper;
    const key = leftOversKey(this.#node.view.myShard.id);
    const text = slotsText(slots);
    const revision = mirror.revisionOf(key);
    return { key, revision, value: text === "" ? null : text };
  }

  /** Changes come one after another, as each depends on what the store has then. */
  #change(
    next: (known: ReadonlySet<number>) => Swap | undefined,
  ): Promise<void> {
    return this.#changing = this.#changing.then(() => this.#make(next));
  }

  async #make(
    next: (known: ReadonlySet<number>) => Swap | undefined,
  ): Promise<void> {
    while (!this.#isClosed) {
      try {
        const swap = next(this.#stored);
        if (swap === undefined || await this.#node.keeper.mirror.swap([swap])) {
          return;
        }
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  close(): void {
    this.#isClosed = true;
  }
}
