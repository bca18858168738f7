/** Where the memory goes: for INFO and MEMORY. */

import type { Services } from "../../framework/services.ts";
import { Replication } from "../../replication/node/replication.ts";
import { Scripting } from "../../scripting/node/scripting.ts";

/** Tables of one database that has keys, or had some. Bytes. */
export interface DatabaseOverhead {
  readonly db: number;
  readonly main: number;
  readonly expires: number;
  /** About, if there are many. */
  readonly blessed: number;
}

/**
 * Memory by use, in bytes. `used_memory` is what the core handed out, exactly,
 * and the replication stream as far as it is kept; everything else outside the core (JavaScript objects, read buffers, the runtime)
 * shows only in the resident size of the process.
 */
export interface MemoryOverhead {
  readonly used: number;
  readonly peak: number;
  readonly startup: number;
  /** All that clients hold, as in CLIENT LIST, inside the core or not. */
  readonly clients: number;
  /** The replication stream as far as it is kept, or some replica needs it. */
  readonly stream: number;
  /** The part of it that `repl-backlog-size` asks for, and what replicas need besides. */
  readonly backlog: number;
  readonly replicas: number;
  /** Not counted for `maxmemory`: no key has to go for a slow replica, or for an index's garbage. */
  readonly uncounted: number;
  readonly databases: readonly DatabaseOverhead[];
  /** Tables of all databases. */
  readonly tables: number;
  /** Tables being left by resizing, and how many databases resize. */
  readonly rehashing: number;
  readonly rehashingCount: number;
  /** Start-up, clients' part in the core, the replication stream, tables, scripts. */
  readonly overhead: number;
  /** The rest: keys and values, and what working areas of the core grew by. */
  readonly dataset: number;
  readonly keys: number;
  readonly bytesPerKey: number;
  readonly datasetPercent: number;
  readonly peakPercent: number;
  /** Pages of both tiers in use, and the data that the core counts outside of them. */
  readonly active: number;
  /** The same, and the free pages that have not been released. */
  readonly reserved: number;
  readonly resident: number;
}

/** Computes it; O(clients that have changed + databases in use). */
export function memoryOverhead(services: Services): MemoryOverhead {
  const { core, keyspace, figures, clients, memoryRelease } = services;
  const { output: { backlog }, replicas } = services.get(Replication);
  const { x } = core;
  const stream = backlog?.heldBytes ?? 0;
  // Replicas share what is kept: beyond the backlog's size it is there for them.
  const uncounted = Math.max(0, stream - (backlog?.sizeBytes ?? 0));
  const replicaBytes = replicas.length === 0 ? 0 : uncounted;
  const { uncountedIndexBytes } = keyspace.capacity;
  const indexBytes = keyspace.indexBytes + uncountedIndexBytes;
  const used = x.memoryUsed() + stream + indexBytes;
  const peak = Math.max(x.memoryPeak(), used);
  const startup = figures.startupBytes;
  const { bytes: clientBytes, coreBytes: clientCoreBytes } = clients.census
    .memory();
  const databases: DatabaseOverhead[] = [];
  let keys = 0;
  let tables = 0;
  let rehashing = 0;
  let rehashingCount = 0;
  for (const db of keyspace.databasesInUse()) {
    const main = x.databaseOverhead(db);
    const expires = x.databaseExpiresOverhead(db);
    const grown = main + expires - figures.emptyDatabaseBytes;
    tables += grown;
    const leaving = x.databaseLeavingBytes(db);
    rehashing += leaving;
    if (leaving > 0) rehashingCount++;
    const count = x.keysInMemory(db);
    keys += count;
    if (count > 0 || grown > 0) {
      const blessed = x.databaseBlessedUsage(db);
      databases.push({ db, main, expires, blessed });
    }
  }
  const { scriptBytes, libraryBytes } = services.get(Scripting).figures;
  const overhead = startup + clientCoreBytes + stream + tables + scriptBytes +
    libraryBytes;
  const net = Math.max(1, used - startup);
  const dataset = Math.max(0, used - overhead);
  const active = x.memoryActive() - x.tieredBytes() + x.tierActiveBytes() +
    stream + indexBytes;
  return {
    used,
    peak,
    startup,
    clients: clientBytes,
    stream,
    backlog: stream - replicaBytes,
    replicas: replicaBytes,
    uncounted: uncounted + uncountedIndexBytes + x.memoryUsed() -
      x.memoryCounted(),
    databases,
    tables,
    rehashing,
    rehashingCount,
    overhead,
    dataset,
    keys,
    bytesPerKey: keys === 0 ? 0 : Math.floor(net / keys),
    datasetPercent: dataset * 100 / net,
    peakPercent: used * 100 / peak,
    active,
    reserved: active + x.memoryDirty() + x.tierDirtyBytes(),
    resident: memoryRelease.residentBytes(),
  };
}
