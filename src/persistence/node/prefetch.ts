/**
 * Reading ahead of commands. A look-up reads from the disk at once, as that
 * takes microseconds while the system has the file in memory. Where it does not,
 * everybody would wait for one client's keys; then they are read before the
 * command runs, while others go on.
 */

import type { Client } from "../../commands/client.ts";
import type { CommandEntry } from "../../commands/entries.ts";
import { FrameArguments } from "../../commands/frame_arguments.ts";
import { getKeys, hasKeys } from "../../commands/key_positions.ts";
import type { Core } from "../../core/mod.ts";
import type { KeyStore } from "../mod.ts";

/** Slow reads since the last look, from which reading ahead is worth it. */
const SLOW_READS_MIN = 4;
/**
 * The share of slow reads that indicates a slow file system which reports no device
 * reads, such as FUSE. Preemption and garbage collection delay far fewer reads.
 */
const SLOW_SHARE_MIN = 1 / 32;
/** How long it goes on, before reading at once is tried again. */
const AHEAD_MS = 1000;

/** Parts of the server that reading ahead uses. */
export interface PrefetchParts {
  readonly core: Core;
  readonly process: { blocksRead(): number };
  /** Reading ahead closes the fast lane. */
  updateLane(): void;
}

/** See the top of the file. */
export class Prefetch {
  readonly #parts: PrefetchParts;
  readonly #keys: KeyStore;
  /** Clients whose command has been read for: it is run now, whatever is there. */
  readonly #served = new WeakSet<Client>();
  /** The counters at the last run of the cron. */
  #seen = { reads: 0, slow: 0, blocks: 0 };
  #untilMs = 0;
  waits = 0;

  constructor(parts: PrefetchParts, keys: KeyStore) {
    this.#parts = parts;
    this.#keys = keys;
  }

  /** Whether the disk is slow: then the fast lane is closed. */
  get isOn(): boolean {
    return this.#untilMs !== 0;
  }

  /** To be called by the cron. */
  cron(nowMs: number): void {
    const wasOn = this.isOn;
    if (this.#wasDiskSlow()) this.#untilMs = nowMs + AHEAD_MS;
    else if (nowMs > this.#untilMs) this.#untilMs = 0;
    if (this.isOn !== wasOn) this.#parts.updateLane();
  }

  /**
   * Whether fetches have waited for the disk since the last call. A read from the page
   * cache is slow too if the thread is preempted, and prefetching would only add to it.
   */
  #wasDiskSlow(): boolean {
    const before = this.#seen;
    const { fileFetches: reads, slowFetches: slow } = this.#keys;
    const blocks = this.#parts.process.blocksRead();
    this.#seen = { reads, slow, blocks };
    const slowReads = slow - before.slow;
    return slowReads >= SLOW_READS_MIN &&
      (blocks > before.blocks ||
        slowReads >= (reads - before.reads) * SLOW_SHARE_MIN);
  }

  /**
   * Reads what the command in the current frame needs. A promise if that takes
   * time: the command is to wait for it.
   */
  before(client: Client, entry: CommandEntry): Promise<unknown> | undefined {
    if (this.#served.delete(client)) return undefined;
    const reads = this.read(client, entry);
    if (reads.length === 0) return undefined;
    this.waits++;
    this.#served.add(client);
    return Promise.all(reads);
  }

  /** Begins to read what the command needs. */
  read(client: Client, entry: CommandEntry): Promise<void>[] {
    const { core } = this.#parts;
    if (!hasKeys(entry.spec)) return [];
    const { x } = core;
    const reads: Promise<void>[] = [];
    for (const { index } of getKeys(entry.spec, new FrameArguments(core, 0))) {
      const read = this.#keys.warm(
        client.db,
        x.argPtr(index),
        x.argLength(index),
      );
      if (read !== undefined) reads.push(read);
    }
    return reads;
  }
}
