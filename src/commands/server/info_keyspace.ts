/** INFO: key space, and what a sample of the keys that expire tells. */

import type { Core } from "../../core/mod.ts";
import type { Services } from "../../framework/services.ts";

/** Keys of a database looked at; with fewer that expire, all of them. */
const SAMPLES = 64;

/** Estimate from a sample of a database's keys that expire. */
interface ExpirySample {
  readonly averageTtlMs: number;
  /** Share of the keys that are past their time and not removed yet. */
  readonly staleShare: number;
}

function sampleExpiry({ x }: Core, db: number): ExpirySample {
  const sumMs = x.expirySample(db, SAMPLES);
  const live = x.expirySampleLive();
  const stale = x.expirySampleStale();
  return {
    averageTtlMs: live === 0 ? 0 : Math.floor(sumMs / live),
    staleShare: stale === 0 ? 0 : stale / (live + stale),
  };
}

/** Of keys in memory and of those on disk, each as far as there are any. */
function averageTtlMs(services: Services, db: number): number {
  const { core, engine, clock, random } = services;
  const inMemoryMs = sampleExpiry(core, db).averageTtlMs;
  const cold = core.x.coldVolatileKeys(db);
  if (cold === 0) return inMemoryMs;
  const onDiskMs = engine.stored.averageTtlMs(
    db,
    clock.nowMs(),
    () => random.fraction(),
  );
  const resident = core.x.databaseVolatileKeys(db) >>> 0;
  return Math.floor(
    (inMemoryMs * resident + onDiskMs * cold) / (resident + cold),
  );
}

/** `# Keyspace`: the databases that have keys. */
export function keyspaceLines(services: Services): string[] {
  const { core, keyspace } = services;
  const { x } = core;
  const lines: string[] = [];
  for (const db of keyspace.databasesInUse()) {
    const keys = keyspace.size(db);
    if (keys === 0) continue;
    const expires = keyspace.volatileSize(db);
    const ttlMs = averageTtlMs(services, db);
    const hashes = (x.fieldExpiresCount(db) >>> 0) + x.tierTimedKeys(db);
    lines.push(
      `db${db}:keys=${keys},expires=${expires},avg_ttl=${ttlMs}` +
        // Hashes with fields that expire. redis_exporter reads no line with more than
        // these, so Valkey's name for the same is not there.
        `,subexpiry=${hashes}`,
    );
  }
  return lines;
}

/** Percentage of the keys that expire which are past their time and still there. */
export function expiredStalePercent({ core, keyspace }: Services): number {
  let stale = 0;
  let total = 0;
  for (const db of keyspace.databasesInUse()) {
    const expires = (core.x.databaseVolatileKeys(db) >>> 0) +
      core.x.tierVolatileKeys(db);
    if (expires === 0) continue;
    total += expires;
    stale += expires * sampleExpiry(core, db).staleShare;
  }
  return total === 0 ? 0 : stale * 100 / total;
}
