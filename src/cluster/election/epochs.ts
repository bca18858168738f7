/**
 * Where each epoch begins in a log. Effects of an epoch are those of one leader, so
 * an offset and the epoch of the effect that ends there stand for all data up to it.
 *
 *   epoch:   1            3       4
 *            |────────────|───────|──────▶ offset
 *            0            120     180          120 is the end of an effect of epoch 1
 *
 * An epoch without effects is remembered too: data files name the epoch in which they were
 * written, and a node may have nothing else by which to place them.
 */

import { assert } from "../../base/assert.ts";

/** Effects behind the offset are of the epoch. */
export interface EpochStart {
  readonly epoch: number;
  readonly offset: number;
}

/**
 * End of a log: its offset, and the epoch of its last effect. At offset 0 there are
 * no data at all. Elsewhere epoch 0 says that the epoch is not known: such data are
 * like no others.
 */
export interface Position {
  readonly offset: number;
  readonly epoch: number;
}

/** The position of a copy without data. */
export const NO_POSITION: Position = { offset: 0, epoch: 0 };

/** Positive if the first log is further, 0 if neither is. */
export function comparePositions(one: Position, other: Position): number {
  return one.epoch - other.epoch || one.offset - other.offset;
}

/** Epochs that are remembered where nobody needs more. */
const EPOCHS_MAX = 64;
/** Epochs in a row that are remembered although they have no effects. */
const EMPTY_EPOCHS_MAX = 16;

/** The offset at which each epoch of a log begins. */
export class EpochStarts {
  /** The oldest first. */
  #starts: readonly EpochStart[];

  constructor(starts: readonly EpochStart[]) {
    this.#starts = starts;
  }

  get all(): readonly EpochStart[] {
    return this.#starts;
  }

  /** Epoch of the effect that ends at an offset; 0 if that is not known. */
  epochAt(offset: number): number {
    return this.#starts.findLast((start) => start.offset < offset)?.epoch ?? 0;
  }

  /** The epochs whose logs begin with this one's effects up to an offset. */
  laterThan(offset: number): number[] {
    return this.#starts.filter((start) => start.offset >= offset).map((
      { epoch },
    ) => epoch);
  }

  /** Whether a log that ends there is the beginning of this one, if this is as long. */
  includes({ offset, epoch }: Position): boolean {
    if (this.laterThan(offset).includes(epoch)) return true;
    return offset === 0 || (epoch !== 0 && this.epochAt(offset) === epoch); // R5a
  }

  /** The log is the beginning of another, whose epochs these are. */
  replace(starts: readonly EpochStart[]): void {
    this.#starts = starts;
  }

  /** Effects behind the offset, which is the end of the log, will be of this epoch. */
  begin(epoch: number, offset: number): void {
    this.cut(offset);
    assert(epoch > (this.#starts.at(-1)?.epoch ?? 0), "an epoch went back");
    const dropped = this.laterThan(offset).at(-EMPTY_EPOCHS_MAX);
    const kept = this.#starts.filter((start) => start.epoch !== dropped);
    this.#starts = [...kept, { epoch, offset }];
  }

  /** Forgets epochs that begin behind an offset: the log never got there. */
  cut(offset: number): void {
    this.#starts = this.#starts.filter((start) => start.offset <= offset);
  }

  /** Forgets the oldest epochs, but none with effects behind the offset. */
  trim(neededOffset: number): void {
    while (
      this.#starts.length > EPOCHS_MAX && this.#starts[1].offset < neededOffset
    ) this.#starts = this.#starts.slice(1);
  }
}
