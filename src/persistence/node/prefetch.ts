/**
 * Asynchronous reads for commands, so that other clients do not wait for the disk
 * (docs/internals/decisions/0064-reads-that-do-not-block.md). A fetch reads at once,
 * which takes microseconds from the page cache. While fetches need a device, the keys
 * that a command declares are prefetched before it runs.
 */

import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys, hasKeys } from "../../framework/key_positions.ts";
import type { Server } from "../../server/server.ts";
import type { KeyStore } from "../mod.ts";
import { probeElements } from "./element_probes.ts";
import { firstArguments } from "./pipeline_keys.ts";

/** Slow reads since the last look, from which reading ahead is worth it. */
const SLOW_READS_MIN = 4;
/**
 * The share of slow reads that indicates a slow file system which reports no device
 * reads, such as FUSE. Preemption and garbage collection delay far fewer reads.
 */
const SLOW_SHARE_MIN = 1 / 32;
/** How long it goes on, before reading at once is tried again. */
const AHEAD_MS = 1000;
/** Commands behind a waiting one whose keys are read together with its own. */
const PIPELINE_COMMANDS_MAX = 32;

/** Waits for the pages of a command's elements: one for each level of a few trees. */
const ROUNDS_MAX = 8;

function allOf(reads: readonly Promise<unknown>[]): Promise<unknown> {
  return reads.length === 1 ? reads[0] : Promise.all(reads);
}

/** Decides when keys are prefetched, and starts the reads. */
export class Prefetch {
  readonly #server: Server;
  readonly #keys: KeyStore;
  /** Clients whose command has waited for its keys, and how often since then for pages. */
  readonly #rounds = new WeakMap<Client, number>();
  /** The reads for the commands that a client has queued in a transaction. */
  readonly #queued = new WeakMap<Client, Promise<unknown>>();
  /** The counters at the last run of the cron. */
  #seen = { reads: 0, slow: 0, blocks: 0, misses: 0 };
  /** The count of fetched pages at the last two runs of the cron. */
  #pageFetches: readonly [earlier: number, later: number] = [0, 0];
  #untilMs = 0;
  waits = 0;
  /** Whether kernels must not run, because their fetches would block unnoticed. The cron sets it. */
  closesLane = false;

  constructor(server: Server, keys: KeyStore) {
    this.#server = server;
    this.#keys = keys;
  }

  /** Whether fetches have lately waited for the disk. */
  get isOn(): boolean {
    return this.#untilMs !== 0 ||
      this.#keys.deferred.misses !== this.#seen.misses;
  }

  /**
   * Whether `before` has work. Elements are probed as soon as pages come from files,
   * because a first miss in the midst of a command's changes would block.
   */
  get isWanted(): boolean {
    return this.isOn || this.#keys.pages.fetches !== this.#pageFetches[0];
  }

  /** To be called by the cron. */
  cron(nowMs: number): void {
    const closedLane = this.closesLane;
    this.#pageFetches = [this.#pageFetches[1], this.#keys.pages.fetches];
    if (this.#wasDiskSlow()) this.#untilMs = nowMs + AHEAD_MS;
    else if (nowMs > this.#untilMs) this.#untilMs = 0;
    this.closesLane = this.#untilMs !== 0 && !this.#keys.store.detectsMisses;
    if (this.closesLane || closedLane) this.#server.updateAdmission();
  }

  /**
   * Whether fetches have waited for the disk since the last call. A read from the page
   * cache is slow too if the thread is preempted, and prefetching would only add to it.
   */
  #wasDiskSlow(): boolean {
    const before = this.#seen;
    const { fileFetches: reads, slowFetches: slow } = this.#keys;
    const { misses } = this.#keys.deferred;
    const blocks = this.#server.process.blocksRead();
    this.#seen = { reads, slow, blocks, misses };
    if (misses !== before.misses) return true;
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
    const missed = this.#keys.deferred.take();
    // Its kernel has missed, and so would its handler.
    if (missed !== undefined && hasKeys(entry.spec)) {
      return this.#waitForMissed(client, entry, missed);
    }
    const round = this.#rounds.get(client);
    if (round !== undefined) return this.#nextRound(client, entry, round + 1);
    if (!this.isOn) return this.#nextRound(client, entry, 0);
    const reads: Promise<unknown>[] = this.#read(client, entry);
    const queued = this.#queued.get(client);
    if (queued !== undefined) reads.push(queued);
    this.#queued.delete(client);
    if (reads.length === 0) return undefined;
    return this.#waitFor(client, reads);
  }

  /** Probes a command's elements, again after a wait: the pages that were read lead to others. */
  #nextRound(
    client: Client,
    { spec }: CommandEntry,
    round: number,
  ): Promise<unknown> | undefined {
    this.#rounds.delete(client);
    if (round === ROUNDS_MAX) return undefined;
    const reads = probeElements(this.#server.core, this.#keys, client.db, spec);
    if (reads.length === 0) return undefined;
    this.#rounds.set(client, round);
    this.waits++;
    return allOf(reads);
  }

  /** Begins to read the keys of a command that is being queued in a transaction. */
  beforeQueuing(client: Client, entry: CommandEntry): void {
    const reads = this.#read(client, entry);
    if (reads.length === 0) return;
    this.#queued.set(client, Promise.all([this.#queued.get(client), ...reads]));
  }

  /** Reads what the command in the current frame missed when it threw `FetchWouldBlock`. */
  afterMiss(client: Client, entry: CommandEntry): Promise<unknown> {
    const missed = this.#keys.deferred.take() ?? Promise.resolve();
    return this.#waitForMissed(client, entry, missed);
  }

  /** Adds the reads for the command's other keys. Its elements are probed after the wait. */
  #waitForMissed(
    client: Client,
    entry: CommandEntry,
    missed: Promise<void>,
  ): Promise<unknown> {
    const hasOneKey = entry.firstKey === entry.lastKey &&
      (entry.flagBits & FLAG_BITS.movablekeys) === 0;
    const others = hasOneKey ? [] : this.#read(client, entry);
    return this.#waitFor(client, [missed, ...others]);
  }

  /** Adds the reads for the rest of the client's pipeline. */
  #waitFor(
    client: Client,
    reads: Promise<unknown>[],
  ): Promise<unknown> {
    const { core, lane: { position, left } } = this.#server;
    const query = core.view(position, left);
    for (const key of firstArguments(query, PIPELINE_COMMANDS_MAX)) {
      const read = this.#keys.warm(client.db, position + key.start, key.length);
      if (read !== undefined && read !== reads.at(-1)) reads.push(read);
    }
    this.waits++;
    this.#rounds.set(client, 0);
    return allOf(reads);
  }

  /** Begins to read the keys that a command declares, and the pages of its elements. */
  #read(client: Client, entry: CommandEntry): Promise<void>[] {
    const { core } = this.#server;
    if (!hasKeys(entry.spec)) return [];
    const { x } = core;
    const reads = probeElements(core, this.#keys, client.db, entry.spec);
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
