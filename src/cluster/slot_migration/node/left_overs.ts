/**
 * Slots of which this shard may have keys that are worth nothing: a part of what another
 * shard was giving it, or what it has given away. The shard's journal remembers them, or
 * a key of the store beside nodes without journals, so that whoever leads the shard next
 * deletes these keys, and no others.
 */

import { StoreError } from "../../metadata_store/store.ts";
import { leftOversKey } from "../../topology/store_keys.ts";
import type { SlotJournal } from "./slot_journal.ts";
import type { StoreMirror, Swap } from "../../metadata_store/store_mirror.ts";
import { parseSlots, slotsText } from "./move_tasks.ts";

/** Dependencies of {@linkcode LeftOvers}. */
export interface LeftOversParts {
  readonly server: {
    readonly appendOnly: {
      /** Has the disk take what there is, if anything is kept there. */
      settle(): Promise<void>;
    };
  };
  readonly mirror: StoreMirror;
  readonly journal: Pick<
    SlotJournal,
    "isInUse" | "leftOvers" | "markLeftOvers"
  >;
  readonly lead: {
    readonly leadingEpoch: number | undefined;
    readonly offset: number;
    readonly committedOffset: number;
  };
  /** Id of this node's shard. */
  shard(): string;
  /** Whether there are keys of a slot that have to go, or may have to. */
  hasKeys(slot: number): boolean;
}

/** Pause before the store is asked again. */
const RETRY_MS = 200;
/** Pause before another look whether all copies know of a removal. */
const COMMIT_MS = 20;

/** See the top of the file. */
export class LeftOvers {
  readonly #parts: LeftOversParts;
  #changing: Promise<void> = Promise.resolve();
  #isClosed = false;
  /** The entry that was read last, as text and as slots. */
  #text = "";
  #slots: ReadonlySet<number> = new Set();

  constructor(parts: LeftOversParts) {
    this.#parts = parts;
  }

  /** As far as is known; undefined as long as the store has not been read. */
  get slots(): ReadonlySet<number> | undefined {
    const { journal: { leftOvers }, mirror } = this.#parts;
    if (!mirror.isRead) return undefined;
    const stored = this.#stored;
    return stored.size === 0 ? leftOvers : new Set([...stored, ...leftOvers]);
  }

  /** The slots in the store's key. */
  get #stored(): ReadonlySet<number> {
    const { mirror, shard } = this.#parts;
    const text = mirror.get(leftOversKey(shard()))?.value ?? "";
    if (text !== this.#text) {
      this.#text = text;
      this.#slots = new Set(parseSlots(text));
    }
    return this.#slots;
  }

  /** Remembers more slots; resolves when the store does. */
  add(slots: readonly number[]): Promise<void> {
    const { journal } = this.#parts;
    return journal.isInUse
      ? journal.markLeftOvers(slots, true)
      : this.#change(() => this.withMore(slots));
  }

  /**
   * Keys of these slots were deleted: forgets them when every copy in sync knows that, and
   * this node's disk. Else they would be back after a power cut, and seem to be wanted.
   */
  async forget(slots: readonly number[]): Promise<void> {
    const { hasKeys, lead, server: { appendOnly } } = this.#parts;
    const { leadingEpoch, offset } = lead;
    await appendOnly.settle();
    while (lead.committedOffset < offset && !this.#isClosed) {
      await new Promise((resolve) => setTimeout(resolve, COMMIT_MS));
      // Another leader deletes them again.
      if (lead.leadingEpoch !== leadingEpoch) return;
    }
    await this.remove(slots.filter((slot) => !hasKeys(slot)));
  }

  /** The keys of these slots are gone, or the shard's own. */
  async remove(slots: readonly number[]): Promise<void> {
    const gone = new Set(slots);
    const unmarked = this.#parts.journal.markLeftOvers(slots, false);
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
    const { mirror, shard } = this.#parts;
    const key = leftOversKey(shard());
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
        if (swap === undefined || await this.#parts.mirror.swap([swap])) return;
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
