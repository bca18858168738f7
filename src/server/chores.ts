/** The background work of every server. Subsystems add their own. */

import { FREE_BATCH, RESIZE_BATCH } from "../base/limits.ts";
import type { Chore } from "../framework/chore.ts";
import { evict } from "../keyspace/mod.ts";
import type { Server } from "./server.ts";

/** Steps of demotion between two looks at the clock. */
const DEMOTION_STEPS = 8;
/** The bounds of expiry's debts, which `active-expire-effort` divides. */
const EXPIRY_BOUND_SECONDS = 0.1;
const DISK_EXPIRY_BOUND_KEYS = 10_000;
/** A command that replaces a large value leaves one object to free. */
const LAZY_FREE_BOUND_OBJECTS = 2;

/** In the order in which a slice runs them. */
export function coreChores(server: Server): Chore[] {
  const { core: { x }, memoryRelease, observers } = server;
  const expiry = new Expiry(server);
  return [
    lazyFreeing(server),
    expiry.inMemory,
    storage(server),
    expiry.onDisk,
    demotion(server),
    eviction(server),
    rehashing(server),
    { work: () => x.epochsRenew(RESIZE_BATCH) !== 0 },
    { work: (isTimeUp) => observers.work(isTimeUp) },
    { work: (isTimeUp, startMs) => memoryRelease.work(startMs, isTimeUp) },
    defragmentation(server),
  ];
}

function lazyFreeing(
  { core: { x }, keyspace }: Pick<Server, "core" | "keyspace">,
): Chore {
  return {
    work(isTimeUp): boolean {
      // Room that a command of very many arguments has left behind.
      x.frameTrim();
      while (keyspace.freeRetired(FREE_BATCH)) if (isTimeUp()) return true;
      return false;
    },
    debt: {
      name: "lazy_free_objects",
      help: "Deleted values and flushed keys whose memory is not free yet.",
      amount: () => x.retiredCount(),
      bound: () => LAZY_FREE_BOUND_OBJECTS,
    },
  };
}

type ExpiryParts = Pick<
  Server,
  | "clock"
  | "config"
  | "debug"
  | "engine"
  | "keyspace"
  | "latency"
  | "localExpiries"
  | "pause"
  | "stats"
  | "turns"
>;

/** Active expiry. Counting the keys that are due would take as long as removing them, so its debt is a time. */
class Expiry {
  readonly #parts: ExpiryParts;
  /** When nothing was left to remove, on the monotonic clock. */
  #caughtUpMs: number = Infinity;

  constructor(parts: ExpiryParts) {
    this.#parts = parts;
  }

  readonly inMemory: Chore = {
    work: (isTimeUp) => this.#expire(isTimeUp),
    debt: {
      name: "expiry_seconds",
      help: "Time since active expiry last left no expired key in memory.",
      amount: () =>
        Math.max(0, this.#parts.clock.monotonicMs() - this.#caughtUpMs) / 1000,
      bound: () => EXPIRY_BOUND_SECONDS / this.#effort,
    },
  };

  readonly onDisk: Chore = {
    work: (isTimeUp) => {
      const { engine } = this.#parts;
      return engine.overdueKeys > 0 && this.#isOn &&
        engine.fetchOverdue(isTimeUp);
    },
    debt: {
      name: "disk_expiry_keys",
      help: "Estimated number of expired keys that only the LSM store has.",
      amount: () => this.#parts.engine.overdueKeys,
      bound: () => DISK_EXPIRY_BOUND_KEYS / this.#effort,
    },
  };

  get #effort(): number {
    return this.#parts.config.values.activeExpireEffort;
  }

  get #isOn(): boolean {
    const { debug, pause } = this.#parts;
    return debug.activeExpire && pause.mode === undefined;
  }

  #expire(isTimeUp: () => boolean): boolean {
    const { clock, keyspace, latency, localExpiries, stats, turns } =
      this.#parts;
    const startMs = clock.monotonicMs();
    const isBehind = this.#isOn &&
      (keyspace.isExpiryPaused
        ? localExpiries.expireDue(turns.nowMs, isTimeUp)
        : keyspace.expireAllDue(isTimeUp));
    const endMs = clock.monotonicMs();
    stats.expireCycleMs += endMs - startMs;
    latency.note("expire-cycle", endMs - startMs, turns.nowMs);
    if (isBehind) stats.expireTimeCapReached++;
    this.#caughtUpMs = isBehind ? Math.min(this.#caughtUpMs, startMs) : endMs;
    return isBehind;
  }
}

/** A thread compacts the store, and the engine slows writers down if that falls behind. */
function storage(parts: Pick<Server, "engine">): Chore {
  return {
    work: (isTimeUp) => parts.engine.cron(isTimeUp),
    debt: {
      name: "compaction_bytes",
      help: "Estimated bytes that compaction of the LSM store has to rewrite.",
      amount: () => parts.engine.compactionDebtBytes,
    },
  };
}

/** Each command demotes as much as it has added, so writers always assist. */
function demotion(
  { conversion, core: { x }, keyspace }: Pick<
    Server,
    "conversion" | "core" | "keyspace"
  >,
): Chore {
  return {
    work(isTimeUp): boolean {
      x.tierSetOutside(keyspace.outsideBytes);
      let hasMore = x.tierWork(DEMOTION_STEPS) !== 0;
      while (hasMore && !isTimeUp()) hasMore = x.tierWork(DEMOTION_STEPS) !== 0;
      conversion.follow();
      return hasMore;
    },
    debt: {
      name: "compression_bytes",
      help: "Bytes of cold keys that are due to be compressed.",
      amount: () => x.tierCompressionDebt(),
    },
  };
}

function eviction(
  { clock, config, keyspace, memoryCheck, state }: Pick<
    Server,
    "clock" | "config" | "keyspace" | "memoryCheck" | "state"
  >,
): Chore {
  return {
    work(): boolean {
      if (!state.isEvictionBehind || !memoryCheck.isAllowed) return false;
      const startMs = clock.monotonicMs();
      const result = evict(keyspace, config.values, () => clock.monotonicMs());
      memoryCheck.noteEviction(result, startMs);
      return state.isEvictionBehind;
    },
  };
}

/** Each insertion into a table that is being resized moves some buckets, so writers always assist. */
function rehashing(
  { config, core: { x }, debug, keyspace }: Pick<
    Server,
    "config" | "core" | "debug" | "keyspace"
  >,
): Chore {
  return {
    work(isTimeUp): boolean {
      if (!debug.dictResizing || !config.values.activerehashing) return false;
      let isBehind = false;
      for (const db of keyspace.databasesInUse()) {
        let hasMore = x.databaseResizeStep(db, RESIZE_BATCH) !== 0;
        while (hasMore && !isTimeUp()) {
          hasMore = x.databaseResizeStep(db, RESIZE_BATCH) !== 0;
        }
        isBehind ||= hasMore;
      }
      return isBehind;
    },
    debt: {
      name: "rehash_bytes",
      help: "Bytes of old hash tables whose keys rehashing has yet to move.",
      amount: () =>
        keyspace.databasesInUse()
          .reduce((bytes, db) => bytes + x.databaseLeavingBytes(db), 0),
    },
  };
}

/** The `active-defrag-*` options pace it, by its debt (defragmenter.ts). */
function defragmentation(
  { core: { x }, stats }: Pick<Server, "core" | "stats">,
): Chore {
  return {
    debt: {
      name: "defrag_bytes",
      help: "Fragmented bytes while a pass of active defragmentation runs.",
      amount: () =>
        stats.defrag.percent === 0 ? 0 : x.memoryActive() - x.memoryUsed(),
    },
  };
}
