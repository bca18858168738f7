/**
 * Measures replication beside that of Redis, in alternating rounds:
 *
 *   deno run --allow-all bench/replication.ts [--only sync,cost,lag] [--keys N]
 *     [--rounds N] [--bursts N] [--seconds N] [--reference PATH] [--server PATH]
 *
 * `sync`: how long a full synchronisation takes, the longest wait of a probing
 * client on the master meanwhile, and how its memory grows. `cost`: the CPU time
 * of SET at pipeline 16 on a master with a replica, of that without one. `lag`:
 * the time until a replica's client hears of what the master was told, while the
 * master is under half the load that it can take.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { infoField, type RawClient } from "./_client.ts";
import { lagUnderHalfLoad } from "./_lag.ts";
import { startProbe } from "./_latency.ts";
import { Load } from "./_load.ts";
import { loadKeys } from "./_loader.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { inTurn, Medians } from "./_rounds.ts";
import { percentile } from "./_statistics.ts";

const POLL_MS = 20;
const SYNC_MS_MAX = 180_000;
/** SET, as `redis-benchmark -P 16 -c 50` sends it. */
const SHAPE = { test: "set", pipeline: 16, clients: 50 };
const REQUESTS_A_TURN = SHAPE.pipeline * SHAPE.clients;
const TURNS_A_BURST = 20;
const WARM_UP_BURSTS = 5;

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    only: { ...text, default: "sync,cost,lag" },
    keys: { ...text, default: "5000000" },
    rounds: { ...text, default: "5" },
    bursts: { ...text, default: "60" },
    seconds: { ...text, default: "10" },
    reference: { ...text, default: "redis-server" },
    server: { ...text, default: DEFAULT_SERVER },
  },
});
const ROUNDS = Number(values.rounds);
const BINARIES = { Redis: values.reference, AiKv: values.server };

type Side = keyof typeof BINARIES;
const SIDES = ["Redis", "AiKv"] as const;

/** Makes a server the replica of another; how long until it has all data, in milliseconds. */
async function follow(
  replica: BenchServer,
  master: BenchServer,
): Promise<number> {
  using client = await replica.connect();
  const startMs = performance.now();
  await client.call("REPLICAOF", "127.0.0.1", master.port);
  while (!await isInSync(client)) {
    const ms = performance.now() - startMs;
    if (ms > SYNC_MS_MAX) throw new Error(`no link after ${ms} ms`);
    await sleep(POLL_MS);
  }
  return performance.now() - startMs;
}

async function isInSync(client: RawClient): Promise<boolean> {
  const text = await client.call("INFO", "replication");
  return text.includes("master_link_status:up");
}

async function measureSync(side: Side): Promise<Record<string, number>> {
  const keyCount = Number(values.keys);
  const binary = BINARIES[side];
  await using master = await BenchServer.start(`${side} master`, binary);
  using client = await master.connect();
  await loadKeys(client, { keyCount });
  await using replica = await BenchServer.start(`${side} replica`, binary);
  await using probe = await startProbe(master);
  const before = master.residentBytes();
  let most = before;
  const watch = setInterval(
    () => most = Math.max(most, master.residentBytes()),
    POLL_MS,
  );
  const syncMs = await follow(replica, master);
  clearInterval(watch);
  const report = await probe.finish();
  using there = await replica.connect();
  if (Number(await there.call("DBSIZE")) !== keyCount) {
    throw new Error("the replica lacks keys");
  }
  // A child has memory of its own.
  const copied = side === "Redis"
    ? await infoField(client, "persistence", "rdb_last_cow_size") ?? 0
    : 0;
  return {
    "seconds": syncMs / 1000,
    "longest wait (ms)": report.maxMs,
    "without waiting for a CPU (ms)": report.maxBeyondWaitsMs ?? NaN,
    "p99.9 (ms)": report.p999Ms,
    "memory (%)": (most - before + copied) / before * 100,
  };
}

async function sync(): Promise<void> {
  console.log(`Full synchronisation of ${values.keys} keys`);
  const medians = new Medians();
  for (let round = 0; round < ROUNDS; round++) {
    for (const side of inTurn(SIDES, round)) {
      medians.add(side, await measureSync(side));
    }
  }
  medians.print();
}

/** A master under load, and the CPU time that its bursts took a request. */
interface Loaded {
  readonly master: BenchServer;
  readonly load: Load;
  readonly cpuNs: number[];
}

async function burst({ master, load, cpuNs }: Loaded): Promise<void> {
  const before = master.cpuNs();
  await load.run(TURNS_A_BURST);
  // The replica's part of the stream may still be on its way.
  await sleep(2);
  cpuNs.push((master.cpuNs() - before) / (TURNS_A_BURST * REQUESTS_A_TURN));
}

/** One master alone and one with a replica, by turns. */
async function measureCost(side: Side): Promise<Record<string, number>> {
  const binary = BINARIES[side];
  await using alone = await BenchServer.start(`${side} alone`, binary);
  await using followed = await BenchServer.start(`${side} master`, binary);
  await using replica = await BenchServer.start(`${side} replica`, binary);
  await follow(replica, followed);
  using loadAlone = await Load.connect(alone.port, SHAPE);
  using loadFollowed = await Load.connect(followed.port, SHAPE);
  const both: Loaded[] = [
    { master: alone, load: loadAlone, cpuNs: [] },
    { master: followed, load: loadFollowed, cpuNs: [] },
  ];
  for (let index = 0; index < WARM_UP_BURSTS + Number(values.bursts); index++) {
    for (const one of index % 2 === 0 ? both : both.toReversed()) {
      await burst(one);
    }
  }
  const [aloneNs, followedNs] = both.map(({ cpuNs }) =>
    percentile(cpuNs.slice(WARM_UP_BURSTS).sort((a, b) => a - b), 0.25)
  );
  return {
    "alone (ns)": aloneNs,
    "with a replica (ns)": followedNs,
    "ratio": followedNs / aloneNs,
  };
}

async function cost(): Promise<void> {
  console.log("CPU time of SET on the master, 50 clients, 16 at a time");
  const medians = new Medians();
  for (let round = 0; round < ROUNDS; round++) {
    for (const side of inTurn(SIDES, round)) {
      medians.add(side, await measureCost(side));
    }
  }
  medians.print();
}

async function measureLag(side: Side): Promise<Record<string, number>> {
  const binary = BINARIES[side];
  await using master = await BenchServer.start(`${side} master`, binary);
  await using replica = await BenchServer.start(`${side} replica`, binary);
  await follow(replica, master);
  return await lagUnderHalfLoad(master, replica, Number(values.seconds));
}

async function lag(): Promise<void> {
  console.log("Lag of a replica under half the load that the master can take");
  const medians = new Medians();
  for (let round = 0; round < ROUNDS; round++) {
    for (const side of inTurn(SIDES, round)) {
      medians.add(side, await measureLag(side));
    }
  }
  medians.print();
}

const PARTS: Record<string, () => Promise<void>> = { sync, cost, lag };
for (const name of values.only.split(",")) {
  const part = PARTS[name];
  if (part === undefined) throw new Error(`no part named ${name}`);
  await part();
}
