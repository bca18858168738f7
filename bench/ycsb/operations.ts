/** Measures the targets that are not rates: migration, failover, lag and capacity. */

import { sleep } from "../../src/base/sleep.ts";
import { withTimeout } from "../_client.ts";
import type { Program } from "../_comparison.ts";
import { lagUnderHalfLoad } from "../_lag.ts";
import { VALUE_BYTES } from "../_loader.ts";
import { measureMemory } from "../_memory.ts";
import { BenchServer } from "../_process.ts";
import type { Figures } from "../_rounds.ts";
import { follows, Shard, until } from "../_shard.ts";
import { measureSlotMove } from "../_slot_move.ts";

export const MIGRATED_SLOTS = 1000;
const MIGRATION_RATE = 2000;
/** A node that has just started is still compiling, and starting its heartbeat thread. */
const SETTLE_MS = 1000;
const WRITE_MS_MAX = 30_000;

/** The time to move 1,000 slots with so many keys in all, under load. */
export async function measureMigration(
  aikv: Program,
  keys: number,
): Promise<Figures> {
  const keysPerSlot = Math.ceil(keys / MIGRATED_SLOTS);
  const figures = await measureSlotMove(aikv, {
    slots: MIGRATED_SLOTS,
    keysPerSlot,
    valueBytes: VALUE_BYTES,
    rate: MIGRATION_RATE,
  });
  return {
    keys: keysPerSlot * MIGRATED_SLOTS,
    rate: MIGRATION_RATE,
    seconds: figures.seconds,
    longestWaitMs: figures["longest wait (ms)"],
  };
}

/** The seconds from a signal to a new shard's master until its replica accepts a write. */
async function failoverSeconds(
  aikv: Program,
  signal: Deno.Signal,
): Promise<number> {
  await using shard = await Shard.start(aikv.path);
  using master = await shard.master.connect();
  using replica = await shard.replica.connect();
  await master.call("SET", "before", "acknowledged");
  await sleep(SETTLE_MS);
  const startMs = performance.now();
  Deno.kill(shard.master.pid, signal);
  try {
    const accepts = (): Promise<boolean> =>
      replica.call("SET", "after", 1).then(() => true, () => false);
    await until(
      () => withTimeout(accepts(), WRITE_MS_MAX, "a write"),
      `the replica did not take over after ${signal}`,
    );
    const seconds = (performance.now() - startMs) / 1000;
    if (await replica.call("GET", "before") !== "acknowledged") {
      throw new Error("the failover lost an acknowledged write");
    }
    return seconds;
  } finally {
    if (signal === "SIGSTOP") Deno.kill(shard.master.pid, "SIGKILL");
  }
}

/** The longest failovers, after a master has exited and after it has fallen silent. */
export async function measureFailover(
  aikv: Program,
  rounds: number,
): Promise<Figures> {
  let killedSeconds = 0;
  let frozenSeconds = 0;
  for (let round = 0; round < rounds; round++) {
    killedSeconds = Math.max(
      killedSeconds,
      await failoverSeconds(aikv, "SIGKILL"),
    );
    frozenSeconds = Math.max(
      frozenSeconds,
      await failoverSeconds(aikv, "SIGSTOP"),
    );
  }
  return { rounds, killedSeconds, frozenSeconds };
}

async function shardLag(aikv: Program, seconds: number): Promise<Figures> {
  await using shard = await Shard.start(aikv.path);
  return await lagUnderHalfLoad(shard.master, shard.replica, seconds);
}

async function asynchronousLag(
  aikv: Program,
  seconds: number,
): Promise<Figures> {
  await using master = await BenchServer.start("master", aikv.path);
  await using replica = await BenchServer.start("replica", aikv.path);
  using client = await replica.connect();
  await client.call("REPLICAOF", "127.0.0.1", master.port);
  await until(() => follows(client));
  return await lagUnderHalfLoad(master, replica, seconds);
}

/** The lag of a cluster's replica, and of an asynchronous one outside a cluster. */
export async function measureLag(
  aikv: Program,
  seconds: number,
): Promise<Figures> {
  const shard = await shardLag(aikv, seconds);
  const asynchronous = await asynchronousLag(aikv, seconds);
  return {
    seconds,
    shardMs: shard["p99.9 (ms)"],
    shardRate: shard["requests/s"],
    asynchronousMs: asynchronous["p99.9 (ms)"],
    asynchronousRate: asynchronous["requests/s"],
  };
}

/** The resident memory of a small string key, and of the process without keys. */
export async function measureCapacity(
  aikv: Program,
  keys: number,
): Promise<Figures> {
  const [{ figures: [figures] }] = await measureMemory([aikv], [keys]);
  return { keys, bytesPerKey: figures.residentBytes, idleMib: figures.idleMib };
}
