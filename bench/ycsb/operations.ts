/** Measures the targets that are not rates: migration, failover, lag and capacity. */

import { sleep, within } from "../../src/base/sleep.ts";
import { beside } from "../load/background.ts";
import { fill } from "../load/data.ts";
import type { Figures } from "../runner/results.ts";
import type { RowFigures } from "../runner/rounds.ts";
import { until } from "../servers/client.ts";
import type { Program } from "../servers/programs.ts";
import {
  formCluster,
  formReplicated,
  formShard,
  tags,
} from "../servers/topologies.ts";
import { measureStrings } from "../suites/memory.ts";
import { lagUnderHalfLoad } from "./lag.ts";

const MIGRATED_SLOTS = 1000;
const MIGRATION_RATE = 2000;
const MIGRATION_SECONDS_MAX = 600;
/** A node that has just started is still compiling, and starting its heartbeat thread. */
const SETTLE_MS = 1000;
const WRITE_MS_MAX = 30_000;

/** The time to move 1,000 slots with so many keys in all, under load. */
export async function measureMigration(
  aikv: Program,
  keysMin: number,
): Promise<RowFigures> {
  await using stack = new AsyncDisposableStack();
  const [source, target] = await formCluster(stack, aikv, 2);
  const variables = {
    tag: tags(MIGRATED_SLOTS, (slot) => slot < MIGRATED_SLOTS),
    n: { count: Math.ceil(keysMin / MIGRATED_SLOTS) },
  };
  const send = "SET {<tag>}:<n> <text:32>";
  const keys =
    fill(source.port, { send, variables, each: ["tag", "n"] }).operations;
  const isComplete = async (): Promise<boolean> => {
    const status = await target.call("CLUSTER", "MIGRATION", "STATUS", "ALL");
    if (/failed|canceled/.test(status)) throw new Error(status);
    return status.includes("completed");
  };
  let seconds = 0;
  const { maxMs } = await beside({
    port: source.port,
    traffic: { variables, operations: [{ send }, { send: "GET {<tag>}:<n>" }] },
    clients: { connections: 16, pipeline: 1, followsRedirects: true },
    perSecond: MIGRATION_RATE,
  }, async () => {
    await sleep(SETTLE_MS);
    const startMs = performance.now();
    await target.call("CLUSTER", "MIGRATION", "IMPORT", 0, MIGRATED_SLOTS - 1);
    await until(isComplete, "the slots did not move", MIGRATION_SECONDS_MAX);
    seconds = (performance.now() - startMs) / 1000;
    await sleep(SETTLE_MS);
  });
  await target.expectKeys(keys);
  return { "Slot migration": { keys, durationSeconds: seconds, maxMs } };
}

/** The seconds from a signal to a new shard's master until its replica accepts a write. */
async function failoverSeconds(
  aikv: Program,
  signal: Deno.Signal,
): Promise<number> {
  await using stack = new AsyncDisposableStack();
  const [master, replica] = await formShard(stack, aikv);
  using client = await replica.connect();
  await master.call("SET", "before", "acknowledged");
  await sleep(SETTLE_MS);
  const startMs = performance.now();
  master.signal(signal);
  stack.defer(() => master.signal("SIGKILL"));
  const accepts = (): Promise<boolean> =>
    client.call("SET", "after", 1).then(() => true, () => false);
  await until(
    () => within(accepts(), WRITE_MS_MAX, false),
    `the replica did not take over after ${signal}`,
  );
  const seconds = (performance.now() - startMs) / 1000;
  if (await client.call("GET", "before") !== "acknowledged") {
    throw new Error("the failover lost an acknowledged write");
  }
  return seconds;
}

/** The failovers, after a master has exited and after it has fallen silent. */
export async function measureFailover(
  aikv: Program,
): Promise<RowFigures> {
  const after = async (signal: Deno.Signal): Promise<Figures> => ({
    durationSeconds: await failoverSeconds(aikv, signal),
  });
  return {
    "Failover after `SIGKILL`": await after("SIGKILL"),
    "Failover after `SIGSTOP`": await after("SIGSTOP"),
  };
}

/** The lag of a cluster's replica, and of an asynchronous one outside a cluster. */
export async function measureLag(
  aikv: Program,
  seconds: number,
): Promise<RowFigures> {
  const lagOf = async (form: typeof formReplicated): Promise<Figures> => {
    await using stack = new AsyncDisposableStack();
    const [master, replica] = await form(stack, aikv);
    const [p999Ms, perSecond] = await lagUnderHalfLoad(
      master,
      replica,
      seconds,
    );
    return { p999Ms, perSecond };
  };
  return {
    "Replica lag in a cluster": await lagOf(formShard),
    "Replica lag with `REPLICAOF`": await lagOf(formReplicated),
  };
}

/** The resident memory of a small string key, and of the process without keys. */
export async function measureCapacity(
  aikv: Program,
  keys: number,
): Promise<RowFigures> {
  const { residentBytes, idleMib } = await measureStrings(aikv, keys);
  return { "Small strings": { bytesPerKey: residentBytes, idleMib, keys } };
}
