/** A node of a simulated shard: its clock, its disk, and its process, if one runs. */

import type { ShardEvent } from "../../src/cluster/election/events.ts";
import type { RecordMemory } from "../../src/cluster/election/record.ts";
import type { SeededRandom } from "../_support/random.ts";
import type { Data } from "./_shard_history.ts";
import type { Disk, ShardProcess } from "./_shard_process.ts";
import type { EventQueue } from "./_shard_queue.ts";

export class ShardNode {
  readonly name: string;
  process: ShardProcess | undefined = undefined;
  /** What is left on disk while no process runs. */
  disk: Disk | undefined = undefined;
  /** It lasts as long as the node's identity, whatever becomes of the data. */
  memory: RecordMemory | undefined = undefined;
  reachesStore = true;
  priority = 100;
  /** Whether it is to be in the shard. */
  isWanted = true;
  readonly #queue: EventQueue;
  readonly #clockRate: number;
  readonly #clockStartMs: number;
  /** Its process stands still, and this is what it will find to do. */
  #postponed: (() => void)[] | undefined = undefined;

  constructor(name: string, queue: EventQueue, random: SeededRandom) {
    this.name = name;
    this.#queue = queue;
    // Of two clocks in the course of T, one is ahead by less than the margin.
    this.#clockRate = 1 + random.integer(-20, 20) / 1000;
    this.#clockStartMs = random.integer(0, 1_000_000);
  }

  /** By its own clock. */
  get nowMs(): number {
    return this.#clockStartMs + this.#queue.nowMs * this.#clockRate;
  }

  get isPaused(): boolean {
    return this.#postponed !== undefined;
  }

  /** Number of the copy that it has, or would find. */
  get copy(): string {
    const { process, disk } = this;
    return process?.member.copy ?? (disk?.isWhole ? disk.saved.copy : "");
  }

  /** Its process ends. */
  stop(disk: Disk | undefined): void {
    this.process!.isAlive = false;
    this.process!.streams.closeAll();
    this.process = undefined;
    this.disk = disk;
    this.#postponed = undefined;
  }

  /** Its process stands still for so long; its clock does not. */
  pause(ms: number): void {
    const { process } = this;
    if (process === undefined || this.isPaused) return;
    this.#postponed = [];
    if (ms === Infinity) return;
    this.#queue.after(ms, () => {
      if (process.isAlive) this.resume();
    });
  }

  resume(): void {
    const postponed = this.#postponed ?? [];
    this.#postponed = undefined;
    for (const run of postponed) this.run(run);
  }

  /**
   * Runs something in its process: later if that stands still, never if it has ended.
   *
   * @param ms not before so much time has passed; undefined: at once
   */
  run(run: () => void, ms?: number): void {
    const { process } = this;
    const runNow = () => {
      if (process === undefined || !process.isAlive) return;
      if (this.#postponed === undefined) run();
      else this.#postponed.push(runNow);
    };
    if (ms === undefined) runNow();
    else this.#queue.after(ms, runNow);
  }

  /** Something that takes so long by its own clock. */
  after(ms: number, run: () => void): void {
    this.run(run, ms / this.#clockRate);
  }

  tell(event: ShardEvent): void {
    const { process } = this;
    this.run(() => process!.handle(event));
  }
}

/** What a disk keeps when its last writes are lost. */
export function withoutEnd(disk: Disk, lostCount: number): Disk {
  const cut = <T>(list: readonly T[], least: number) =>
    list.slice(0, Math.max(least, list.length - lostCount));
  const { entries, hashes } = disk.data;
  const data: Data = { entries: cut(entries, 0), hashes: cut(hashes, 1) };
  return { ...disk, data, isWhole: false };
}
