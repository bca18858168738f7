/**
 * Watches the clocks of the shards, so that the times within an epoch are in their true
 * order. A clock that jumps begins a new epoch. One that disagrees with the other shards'
 * gets a _shift_, which is added to all its times in that epoch.
 */

import { SETBACK_MS_MAX } from "../../../replication/protocol/mod.ts";
import { duration } from "../../common/words.ts";
import { SKEW_MS_MAX } from "../archive/epochs.ts";
import { shardText } from "../words.ts";
import type { SourceNode } from "./source_node.ts";

/** A server's time, which was read between two times of the program. */
export interface Reading {
  readonly serverMs: number;
  readonly askedMs: number;
  readonly answeredMs: number;
}

/** The least amount by which the clock of one reading is ahead of that of another. */
function leadMs(one: Reading, other: Reading): number {
  return one.serverMs - other.serverMs - (one.answeredMs - other.askedMs);
}

/** The current epoch of a backup, and the last reading of each shard's clock. */
export class Clocks {
  epoch: number;
  /** Why the previous epoch ended, if this process has ended it. */
  reason: string | undefined = undefined;
  readonly #programMs: () => number;
  readonly #log: (text: string) => void;
  readonly #readings = new Map<string, Reading>();
  readonly #shifts = new Map<string, number>();
  /** By shard, the last time that it has in this epoch. */
  readonly #ends = new Map<string, number>();

  constructor(
    epoch: number,
    programMs: () => number,
    log: (text: string) => void,
  ) {
    this.epoch = epoch;
    this.#programMs = programMs;
    this.#log = log;
  }

  /** Ends the chains of all shards. */
  beginEpoch(reason: string): void {
    this.epoch++;
    this.reason = reason;
    this.#shifts.clear();
    this.#ends.clear();
    this.#log(`Epoch ${this.epoch} of the archive begins, because ${reason}`);
  }

  #noteSetback(shard: string, backMs: number): void {
    const amount = duration(backMs / 1000);
    this.beginEpoch(`the clock of ${shardText(shard)} went back by ${amount}`);
  }

  /** Reads the clock of a shard's master, and returns its time without the shift. */
  async read(shard: string, node: SourceNode): Promise<number> {
    const askedMs = this.#programMs();
    const serverMs = (await node.status()).nowMs;
    this.observe(shard, { serverMs, askedMs, answeredMs: this.#programMs() });
    return serverMs;
  }

  /**
   * Begins a new epoch if the clock has jumped since its last reading.
   *
   * @param isPresent false for the time of an earlier write, which is only a lower bound
   */
  observe(shard: string, reading: Reading, isPresent = true): void {
    const last = this.#readings.get(shard);
    if (isPresent) this.#readings.set(shard, reading);
    if (last === undefined) return;
    const backMs = last.serverMs - reading.serverMs;
    const isLater = isPresent && reading.askedMs >= last.answeredMs;
    if (isLater && backMs > SETBACK_MS_MAX) this.#noteSetback(shard, backMs);
    else if (leadMs(reading, last) > SKEW_MS_MAX) {
      const amount = duration(leadMs(reading, last) / 1000);
      this.beginEpoch(
        `the clock of ${shardText(shard)} jumped ahead by ${amount}`,
      );
    }
  }

  /** Records that a shard's log in this epoch reaches a time. */
  extend(shard: string, timeMs: number): void {
    this.#ends.set(shard, Math.max(timeMs, this.#ends.get(shard) ?? 0));
  }

  /** Begins a new epoch if a shard's clock is behind what this epoch has already. */
  checkOrder(shard: string, toleranceMs: number): void {
    const timeMs = this.#readings.get(shard)!.serverMs + this.shiftOf(shard);
    // Each of two shards may be off by the greatest skew.
    const othersMs = Math.max(...this.#ends.values()) - 2 * SKEW_MS_MAX;
    const backMs = (this.#ends.get(shard) ?? othersMs) - timeMs;
    if (backMs > toleranceMs) this.#noteSetback(shard, backMs);
  }

  /** The shift of a shard whose clock has been read. It is the same for a whole epoch. */
  shiftOf(shard: string): number {
    const known = this.#shifts.get(shard);
    if (known !== undefined) return known;
    const [own, common] = [this.#readings.get(shard)!, this.#commonReading()];
    const [aheadMs, behindMs] = [leadMs(own, common), leadMs(common, own)];
    const isOff = Math.max(aheadMs, behindMs) > SKEW_MS_MAX;
    const shiftMs = isOff ? Math.round((behindMs - aheadMs) / 2) : 0;
    this.#shifts.set(shard, shiftMs);
    if (isOff) {
      const amount = duration(Math.abs(shiftMs) / 1000);
      const way = shiftMs < 0 ? "ahead" : "behind";
      this.#log(
        `The clock of ${
          shardText(shard)
        } is ${amount} ${way}; its writes get the other shards' times`,
      );
    }
    return shiftMs;
  }

  /** A reading of the epoch's time. At first that is the median of the shards' clocks. */
  #commonReading(): Reading {
    const [freshest] = [...this.#shifts].map(([shard, shiftMs]) => {
      const reading = this.#readings.get(shard)!;
      return { ...reading, serverMs: reading.serverMs + shiftMs };
    }).sort((a, b) => b.askedMs - a.askedMs);
    if (freshest !== undefined) return freshest;
    const aheadMs = (one: Reading): number => one.serverMs - one.askedMs;
    const all = [...this.#readings.values()].sort((a, b) =>
      aheadMs(a) - aheadMs(b)
    );
    const [low, high] = [all[(all.length - 1) >> 1], all[all.length >> 1]];
    // The program's own clock breaks a tie.
    return Math.abs(aheadMs(low)) <= Math.abs(aheadMs(high)) ? low : high;
  }
}
