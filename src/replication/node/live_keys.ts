/** Counts a replica's keys without those that have expired, which only its master removes. */

import { Storage } from "../../persistence/node/storage.ts";
import type { Server } from "../../server/server.ts";

/** Keys in memory whose expiry is read, per database. */
const SAMPLES = 16_384;

/** How many of `keys` are live, by a sample. It errs low, by three standard deviations. */
function liveAmong(keys: number, live: number, stale: number): number {
  if (live === 0) return 0;
  if (stale === 0) return keys;
  const share = (live - 3 * Math.sqrt(live)) / (live + stale);
  return Math.max(live + stale === keys ? live : 1, Math.floor(keys * share));
}

/** The keys of a database that have not expired; an estimate if many have a TTL. */
export function liveKeys(server: Server, db: number): number {
  const { keyspace, clock, random, core: { x } } = server;
  const expiring = keyspace.volatileSize(db);
  if (expiring === 0) return keyspace.size(db);
  const cold = x.coldVolatileKeys(db);
  x.expirySample(db, SAMPLES);
  const inMemory = liveAmong(
    expiring - cold,
    x.expirySampleLive(),
    x.expirySampleStale(),
  );
  const ttlsMs = server.get(Storage).engine?.keys.stored
    .sampleTtlsMs(db, clock.nowMs(), () => random.fraction()) ?? [];
  const live = ttlsMs.filter((ms) => ms > 0).length;
  const onDisk = liveAmong(cold, live, ttlsMs.length - live);
  return keyspace.size(db) - expiring + inMemory + onDisk;
}
