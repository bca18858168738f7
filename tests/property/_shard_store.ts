/**
 * The store of a simulated shard: one record, which changes by compare-and-swap. A
 * request may be done long after its sender has given it up, or ended. The store
 * may be wiped, or rolled back.
 */

import {
  compareRecords,
  recordText,
  type ShardRecord,
  type ShardState,
} from "../../src/cluster/election/record.ts";

/** A request that is on its way. */
export interface Swap {
  /** Undefined: there has to be no record. */
  readonly base: ShardRecord | undefined;
  readonly next: ShardState;
}

/** The world as the store sees it. */
export interface StoreSurroundings {
  after(ms: number, run: () => void): void;
  delayMs(): number;
  /** The record has changed. */
  onChange(before: ShardRecord): void;
}

/** A request that gets no answer for so long is given up. */
const PATIENCE_MS = 300;

export class ShardStore {
  /** The newest that the store has had, unless that was lost before any node read it. */
  record: ShardRecord;
  /** The one that it has. */
  present: ShardRecord | undefined;
  lossCount = 0;
  #revision = 1;
  /** Requests that may still be done. */
  readonly swaps = new Set<Swap>();
  readonly #world: StoreSurroundings;

  constructor(first: ShardState, world: StoreSurroundings) {
    this.record = { ...first, revision: 1 };
    this.present = this.record;
    this.#world = world;
  }

  /**
   * Goes back to a snapshot, or to nothing. Requests and answers under way end.
   *
   * @param known the newest record that a node has read
   */
  lose(snapshot: ShardRecord | undefined, known: ShardState): void {
    this.lossCount++;
    this.swaps.clear();
    this.present = snapshot;
    this.#revision = snapshot?.revision ?? 0;
    const isNewer = snapshot && compareRecords(snapshot, known) >= 0;
    this.record = isNewer ? snapshot : { ...known, revision: -1 };
  }

  /** Runs something later, unless the store is lost by then. */
  #later(run: () => void): void {
    const { lossCount } = this;
    this.#world.after(this.#world.delayMs(), () => {
      if (lossCount === this.lossCount) run();
    });
  }

  /** @param tell hears of the record, maybe late, maybe never */
  read(tell: (record: ShardRecord | undefined) => void): void {
    this.#later(() => {
      const { present } = this;
      this.#later(() => tell(present));
    });
  }

  /** @param tell hears of the record if it was changed, or else how it ended */
  swap(
    swap: Swap,
    isReached: boolean,
    tell: (outcome: ShardRecord | "refused" | "unknown") => void,
  ): void {
    const { after, onChange } = this.#world;
    let isWaiting = true;
    const answer = (outcome: ShardRecord | "refused" | "unknown") => {
      if (isWaiting) tell(outcome);
      isWaiting = false;
    };
    after(PATIENCE_MS, () => answer("unknown"));
    if (!isReached) return;
    this.swaps.add(swap);
    this.#later(() => {
      this.swaps.delete(swap);
      const { base, next } = swap;
      const textOf = (one: ShardRecord | undefined) =>
        one && `${one.revision} ${recordText(one)}`;
      if (textOf(base) !== textOf(this.present)) {
        return this.#later(() => answer("refused"));
      }
      const before = this.record;
      const record = { ...next, revision: ++this.#revision };
      this.present = record;
      if (compareRecords(record, before) >= 0) this.record = record;
      onChange(before);
      this.#later(() => answer(record));
    });
  }
}
