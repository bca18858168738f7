/**
 * Asynchronous reads for commands, so that other clients do not wait for the disk
 * (docs/internals/decisions/0064-reads-that-do-not-block.md). A fetch reads at once,
 * which takes microseconds from the page cache. While fetches need a device, the keys
 * that a command declares are prefetched before it runs.
 */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { databaseBehind } from "../../framework/database_positions.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys, hasKeys } from "../../framework/key_positions.ts";
import { someCommand } from "../../server/execution/queued_commands.ts";
import type { Server } from "../../server/server.ts";
import { FILLS_PAGE_CACHE } from "../lsm/lookups.ts";
import type { KeyStore } from "../mod.ts";
import { probeElements } from "./element_probes.ts";
import { hasOneKey, PipelineReads } from "./pipeline_reads.ts";

/** Slow reads since the last look, from which reading ahead is worth it. */
const SLOW_READS_MIN = 4;
/**
 * The share of slow reads that indicates a slow file system which reports no device
 * reads, such as FUSE. Preemption and garbage collection delay far fewer reads.
 */
const SLOW_SHARE_MIN = 1 / 32;
/** How long it goes on, before reading at once is tried again. */
const AHEAD_MS = 1000;
/** The results of more keys might not be kept until the command runs, so those go to the page cache. */
const KEPT_KEYS_MAX = 512;

/** Waits for the pages of a command's elements: one for each level of a few trees. */
const ROUNDS_MAX = 8;

/** Decides when keys are prefetched, and starts the reads. */
export class Prefetch {
  readonly pipelines: PipelineReads;
  readonly #server: Server;
  readonly #keys: KeyStore;
  /** Clients whose command has waited for its keys, and how often since then for pages. */
  readonly #rounds = new WeakMap<Client, number>();
  /** The counters at the last run of the cron. */
  #seen = { reads: 0, slow: 0, blocks: 0, misses: 0 };
  /** The count of fetched pages at the last two runs of the cron. */
  #pageFetches: readonly [earlier: number, later: number] = [0, 0];
  #untilMs = 0;
  #waits = 0;
  /** Whether kernels must not run, because their fetches would block unnoticed. The cron sets it. */
  closesLane = false;

  constructor(server: Server, keys: KeyStore) {
    this.#server = server;
    this.#keys = keys;
    this.pipelines = new PipelineReads(server, keys);
  }

  /** How often a client has been parked for reads. */
  get waits(): number {
    return this.#waits + this.pipelines.waits;
  }

  /** Whether fetches have lately waited for the disk. */
  get isOn(): boolean {
    return this.#untilMs !== 0 ||
      this.#keys.deferred.misses !== this.#seen.misses;
  }

  /**
   * Whether `before` has work. Elements are probed as soon as pages come from files,
   * because a first miss in the midst of a command's changes would block. So would
   * any miss in a transaction.
   */
  #isWanted(client: Client, { traits }: CommandEntry): boolean {
    const { pages, store } = this.#keys;
    if (this.isOn || pages.fetches !== this.#pageFetches[0]) return true;
    if (!traits.runsQueue || !store.detectsMisses) return false;
    const { x } = this.#server.core;
    return x.coldKeys(client.db) > 0 || x.pagedNextId() > 1;
  }

  /** To be called by the cron. */
  cron(nowMs: number): void {
    const closedLane = this.closesLane;
    this.#pageFetches = [this.#pageFetches[1], this.#keys.pages.fetches];
    if (this.#wasDiskSlow()) this.#untilMs = nowMs + AHEAD_MS;
    else if (nowMs > this.#untilMs) this.#untilMs = 0;
    this.#server.core.x.laneExpectMisses(this.#untilMs !== 0);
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
    if (!this.#isWanted(client, entry)) return undefined;
    const { deferred } = this.#keys;
    // Its kernel has missed, and so would its handler.
    if (deferred.hasReads && hasKeys(entry.spec)) {
      return this.afterMiss(client, entry);
    }
    // They are left over from a command that did not wait.
    if (deferred.hasReads) deferred.take();
    const round = this.#rounds.get(client);
    if (round !== undefined) return this.#nextRound(client, entry, round + 1);
    if (this.isOn || entry.traits.runsQueue) this.#readKeys(client, entry);
    return deferred.hasReads
      ? this.#wait(client, entry)
      : this.#nextRound(client, entry, 0);
  }

  /** Probes a command's elements, again after a wait: the pages that were read lead to others. */
  #nextRound(
    client: Client,
    entry: CommandEntry,
    round: number,
  ): Promise<unknown> | undefined {
    const { deferred } = this.#keys;
    this.#rounds.delete(client);
    if (round === ROUNDS_MAX) return undefined;
    this.#probe(client, entry);
    if (!deferred.hasReads) return undefined;
    this.#rounds.set(client, round);
    this.#waits++;
    return deferred.take();
  }

  /** The command in the current frame has missed: adds the reads for its other keys. Its elements are probed after the wait. */
  afterMiss(client: Client, entry: CommandEntry): Promise<unknown> {
    if (!hasOneKey(entry)) this.#readKeys(client, entry);
    return this.#wait(client, entry);
  }

  /** Adds the reads for the rest of the client's pipeline. */
  #wait(client: Client, entry: CommandEntry): Promise<unknown> {
    const { position, left } = this.#server.lane;
    this.pipelines.addFollowing(client, entry, position, left);
    this.#waits++;
    this.#rounds.set(client, 0);
    return this.#keys.deferred.take();
  }

  /** Visits the command in the current frame, or each that it runs from the client's queue. */
  #eachCommand(
    client: Client,
    outer: CommandEntry,
    visit: (entry: CommandEntry, db: number) => void,
  ): void {
    let { db } = client;
    someCommand(this.#server.core, client, outer, (entry) => {
      if (hasKeys(entry.spec)) visit(entry, db);
      else db = databaseBehind({ queueDb: db }, entry, this.#server)!;
      return false;
    });
  }

  /** Begins to read the keys that a command declares. */
  #readKeys(client: Client, outer: CommandEntry): void {
    const { core, core: { x } } = this.#server;
    let count = 0;
    this.#eachCommand(client, outer, ({ spec }, db) => {
      for (const { index } of getKeys(spec, new FrameArguments(core, 0))) {
        const flags = ++count > KEPT_KEYS_MAX ? FILLS_PAGE_CACHE : 0;
        this.#keys.warm(db, x.argPtr(index), x.argLength(index), flags);
      }
    });
  }

  /** Begins to read the pages of a command's elements. */
  #probe(client: Client, outer: CommandEntry): void {
    const keys = this.#keys;
    this.#eachCommand(client, outer, (entry, db) => {
      if (keys.deferred.latch.count >= KEPT_KEYS_MAX) return;
      probeElements(this.#server.core, keys, db, entry.spec, entry !== outer);
    });
  }
}
