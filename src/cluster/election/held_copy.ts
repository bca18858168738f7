/**
 * The copy that this node holds, as far as decisions rest on it: its number, where
 * its log ends, what of it is on disk, from where on the stream is kept.
 *
 *        streamOffset    committedOffset   durableOffset   offset
 *   ─ ─ ─ ─ ─ ─|───────────────|─────────────────|───────────|
 *   snapshot   └ others may go on from anywhere here ────────┘
 */

import { assert } from "../../base/assert.ts";
import { type EpochStart, EpochStarts, type Position } from "./epochs.ts";

/** Facts about a copy that are kept beside its log. */
export interface SavedCopy {
  readonly copy: string;
  readonly acceptedEpoch: number;
  readonly epochs: readonly EpochStart[];
}

/** Data that a process starts with. */
export interface FoundCopy {
  /** As last saved. */
  readonly saved: SavedCopy;
  /** End of the log. */
  readonly offset: number;
  /**
   * The log has all that the copy ever acknowledged, so this keeps its number (R2).
   * Else the data are those of a new copy, which others may find worth going on with.
   */
  readonly isWhole: boolean;
}

/** The number, offsets and epochs of this node's copy. */
export class HeldCopy {
  /** Its number. */
  copy: string;
  /** An earlier process has used the number, so this one may not add to its promises (R31). */
  isInherited = false;
  /** The highest epoch that it has accepted; it lives as long as the copy (R3). */
  acceptedEpoch = 0;
  offset = 0;
  durableOffset = 0;
  streamOffset = 0;
  /** Everything up to it is in every listed copy. */
  committedOffset = 0;
  readonly epochs = new EpochStarts([]);
  readonly #isDurable: boolean;
  /** Nothing of this copy is on disk yet: there may be the data of another. */
  #isNotOnDisk = false;
  /** The log from before an unfinished full sync, which memory or the disk may still have. */
  replaced: { position: Position; epochs: readonly EpochStart[] } | undefined;

  /** @param newCopy a number that no other copy has */
  constructor(
    found: FoundCopy | undefined,
    newCopy: string,
    isDurable: boolean,
  ) {
    this.#isDurable = isDurable;
    this.copy = newCopy;
    if (found === undefined) return;
    const { saved, offset, isWhole } = found;
    this.acceptedEpoch = saved.acceptedEpoch; // R3
    this.offset = offset;
    this.durableOffset = offset;
    this.streamOffset = offset;
    this.epochs.replace(saved.epochs);
    this.epochs.cut(offset);
    // Without the epoch, a leader could go on neither with this copy nor without it.
    const isKnown = offset === 0 || this.position.epoch !== 0;
    if (isWhole && isKnown) this.copy = saved.copy; // R2
    this.isInherited = this.copy === saved.copy;
  }

  /** The same data go on under another number, which nobody has listed yet. */
  renumber(newCopy: string): void {
    this.copy = newCopy;
    this.isInherited = false;
  }

  /** Facts to be kept: they always describe the log that is on disk. */
  get saved(): SavedCopy {
    const { copy, acceptedEpoch } = this;
    const epochs = this.#isNotOnDisk ? [] : this.epochs.all;
    return { copy, acceptedEpoch, epochs };
  }

  /** Another copy, which has nothing yet, takes the place of this one. */
  empty(newCopy: string): void {
    const { position } = this;
    if (position.epoch > 0) {
      this.replaced = { position, epochs: this.epochs.all };
    }
    this.renumber(newCopy);
    this.acceptedEpoch = 0;
    this.offset = 0;
    this.durableOffset = 0;
    this.streamOffset = 0;
    this.committedOffset = 0;
    this.epochs.replace([]);
    this.#isNotOnDisk = this.#isDurable;
  }

  /** The data that `empty` gave up are still there. */
  keep(offset: number): void {
    const { replaced } = this;
    this.load(
      offset,
      replaced?.position.offset === offset ? replaced.epochs : [],
    );
  }

  /** The data turn out to be those of no known history, and so of another copy. */
  disown(newCopy: string, offset: number): void {
    const { acceptedEpoch, replaced } = this;
    this.empty(newCopy);
    this.replaced = replaced;
    this.acceptedEpoch = acceptedEpoch;
    this.offset = offset;
    this.streamOffset = offset;
  }

  /** A snapshot has taken the place of the data. None of it is on disk yet. */
  load(offset: number, epochs: readonly EpochStart[]): void {
    assert(offset >= this.offset, "a copy lost what it had"); // R6
    this.offset = offset;
    this.durableOffset = 0;
    this.streamOffset = offset;
    this.epochs.replace(epochs);
    this.replaced = undefined;
  }

  /** Effects from here on are those of this epoch. */
  lead(epoch: number): void {
    const { offset } = this;
    // Data of no known epoch are of this one: nobody else has led in it.
    const isUnknown = offset > 0 && this.position.epoch === 0;
    this.acceptedEpoch = epoch;
    this.replaced = undefined;
    this.epochs.begin(epoch, isUnknown ? offset - 1 : offset);
    // More may have been committed, and is lost (R22).
    this.committedOffset = this.neededOffset;
  }

  /** Effects that this copy will not lose, as long as it is what it is. */
  get safeOffset(): number {
    return this.#isDurable ? this.durableOffset : this.offset; // R7b
  }

  get position(): Position {
    return { offset: this.offset, epoch: this.epochs.epochAt(this.offset) };
  }

  /**
   * The log has grown, or more of it is on disk, or less of the stream is kept.
   * Returns whether there is something to save.
   */
  grow(offset: number, durableOffset: number, streamOffset: number): boolean {
    assert(offset >= this.offset, "a log became shorter");
    assert(durableOffset <= offset, "more on disk than there is");
    assert(streamOffset <= offset, "the stream begins behind its end");
    this.offset = offset;
    this.streamOffset = streamOffset;
    this.durableOffset = Math.max(this.durableOffset, durableOffset);
    if (!this.#isNotOnDisk || this.durableOffset === 0) return false;
    this.#isNotOnDisk = false;
    return true;
  }

  /** Whether a log that ends there is the beginning of this one. */
  includes(position: Position): boolean {
    return position.offset <= this.offset && this.epochs.includes(position);
  }

  commit(offset: number): void {
    // R9: it never goes back.
    if (offset <= this.committedOffset) return;
    this.committedOffset = offset;
    this.epochs.trim(this.neededOffset);
  }

  /** From here on the stream should be kept, so that any member can go on with any other. */
  get neededOffset(): number {
    return Math.min(this.committedOffset, this.offset); // R5b
  }
}
