/**
 * Measures the memory engine with very many small strings, against other servers:
 *
 *   deno run --allow-all bench/many_keys.ts [--servers PATH,PATH,…] [--keys N]
 *     [--parts speed,growth,bgsave,sync] [--clients N] [--seconds N] [--rounds N]
 *
 * The servers run one after the other. Each is loaded with 16-byte keys and 32-byte
 * values, and reports the resident memory of its whole process per key. The parts are:
 *
 * - `speed`: GET and SET, as medians of rounds after a warm-up. CPU time is that of all
 *   of the server's threads. A server that is far from 100% busy waited for the client.
 * - `growth`, `bgsave`, `sync`: the longest wait of a probing client during loading,
 *   BGSAVE and a full sync, for AiKv only. During the last two, another client
 *   overwrites some thousand keys per second. The replica discards what it reads.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { parsePrograms, secondsSince } from "./_capacity.ts";
import { infoField, type RawClient } from "./_client.ts";
import type { Program } from "./_comparison.ts";
import { discardFullSync } from "./_discarding_replica.ts";
import { startProbe } from "./_latency.ts";
import { VALUE_BYTES } from "./_loader.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { formatMib, formatRate, median } from "./_statistics.ts";
import { type Mix, StringLoad, uniform, zipf } from "./_string_load.ts";
import { Pipeline, sendPipelines, Template } from "./_template_load.ts";

const ALL_PARTS = ["speed", "growth", "bgsave", "sync"];
const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    servers: {
      ...text,
      default: `${DEFAULT_SERVER},valkey-server,redis-server`,
    },
    keys: { ...text, default: "150000000" },
    parts: { ...text, default: ALL_PARTS.join(",") },
    clients: { ...text, default: "32" },
    seconds: { ...text, default: "1.5" },
    rounds: { ...text, default: "3" },
  },
});

const KEYS = Number(values.keys);
const PARTS = values.parts.split(",").filter((part) => part !== "");
const SECONDS = Number(values.seconds);
const LOADING_CLIENTS = 3;
const LOADING_STEPS = 10;
const KEYS_PER_MSET = 50;
const MSETS_PER_PIPELINE = 10;
const OVERWRITES_PER_PAUSE = 16;
const LOOKUPS_PER_POLL = 100_000;
const PAUSE_MS = 1;
const POLL_MS = 100;

const MSET = new Template("MSET");
const PAIR = new Template(`key:${"#".repeat(12)} ${"~".repeat(VALUE_BYTES)}`);

async function load(server: BenchServer): Promise<void> {
  const startMs = performance.now();
  let next = 0;
  for (let step = 1; step <= LOADING_STEPS; step++) {
    const end = Math.round(KEYS * step / LOADING_STEPS);
    await sendPipelines(server, LOADING_CLIENTS, (pipeline) => {
      while (next < end && pipeline.commands < MSETS_PER_PIPELINE) {
        const count = Math.min(KEYS_PER_MSET, end - next);
        pipeline.add(MSET, 0, 0, 0, count * PAIR.argc);
        for (let i = 0; i < count; i++) pipeline.append(PAIR, next++);
      }
    });
    console.log(
      `  ${end.toLocaleString("en")} keys after ${secondsSince(startMs)} s, ` +
        `${formatMib(server.residentBytes())} resident`,
    );
  }
}

/** Completes a peer's incremental rehashing, which each lookup advances by a step. */
async function finishRehashing(client: RawClient): Promise<void> {
  const field = "mem_overhead_db_hashtable_rehashing";
  const pipeline = new Pipeline();
  const key = new Template("#########");
  pipeline.add(new Template("EXISTS"), 0, 0, 0, LOOKUPS_PER_POLL);
  for (let i = 0; i < LOOKUPS_PER_POLL; i++) pipeline.append(key, 0);
  const lookups = pipeline.take();
  while (await infoField(client, "memory", field)) {
    await client.write(lookups);
    await client.readReplyBytes(":0\r\n".length);
  }
}

/** The loads of the `speed` part. Deep pipelines come first, as they warm caches sooner. */
function makeMixes(): Map<string, Mix> {
  const mixes = new Map<string, Mix>();
  for (
    const [name, readShare, choose] of [
      ["GET, uniform", 1, uniform(KEYS)],
      ["SET, uniform", 0, uniform(KEYS)],
      ["GET, Zipf", 1, zipf(KEYS, 0.99)],
    ] as const
  ) {
    for (const pipeline of [16, 1]) {
      const mix = { pipeline, readShare, choose };
      mixes.set(`${name}, pipeline ${pipeline}`, mix);
    }
  }
  return mixes;
}

async function measureSpeed(server: BenchServer, mix: Mix): Promise<string> {
  const strings = new StringLoad(KEYS, VALUE_BYTES, Number(values.clients));
  await strings.run(server, mix, SECONDS);
  const rates: number[] = [];
  const cpuUs: number[] = [];
  for (let round = 0; round < Number(values.rounds); round++) {
    const beforeNs = server.cpuNs();
    const startMs = performance.now();
    const requests = await strings.run(server, mix, SECONDS);
    rates.push(requests * 1000 / (performance.now() - startMs));
    cpuUs.push((server.cpuNs() - beforeNs) / 1000 / requests);
  }
  const busyPercent = median(rates) * median(cpuUs) / 10_000;
  return `${formatRate(median(rates))} requests/s ` +
    `(${rates.map(formatRate).join(" ")}), ` +
    `${median(cpuUs).toFixed(2)} CPU µs each, ${busyPercent.toFixed(0)}% busy`;
}

/** Runs `work` beside a probing client, and prints that client's waits. */
async function probeDuring(
  server: BenchServer,
  name: string,
  work: () => Promise<void>,
): Promise<void> {
  await using probe = await startProbe(server, PAUSE_MS);
  server.resetResidentPeak();
  const startMs = performance.now();
  await work();
  const seconds = secondsSince(startMs);
  const report = await probe.finish();
  console.log(
    `${server.label}, ${name}: ${seconds} s, ` +
      `longest wait ${report.maxMs.toFixed(1)} ms ` +
      `at ${(report.slowestAtMs / 1000).toFixed(1)} s, ` +
      `${report.maxBeyondWaitsMs?.toFixed(1)} ms without waits for a CPU, ` +
      `${report.overLimit} of ${report.samples} over 10 ms, ` +
      `peak ${formatMib(server.residentPeakBytes())} resident`,
  );
}

/** Overwrites random keys at a low rate until `work` ends. */
async function overwriteDuring(
  server: BenchServer,
  work: Promise<void>,
): Promise<void> {
  let isOver = false;
  const overwrite = async (): Promise<void> => {
    using client = await server.connect();
    const pipeline = new Pipeline();
    const choose = uniform(KEYS);
    while (!isOver) {
      pipeline.add(MSET, 0, 0, 0, OVERWRITES_PER_PAUSE * PAIR.argc);
      for (let i = 0; i < OVERWRITES_PER_PAUSE; i++) {
        pipeline.append(PAIR, choose(), 1);
      }
      await client.write(pipeline.take());
      await client.readReplyBytes("+OK\r\n".length);
      await sleep(PAUSE_MS);
    }
  };
  await Promise.all([work.finally(() => isOver = true), overwrite()]);
}

async function save(server: BenchServer): Promise<void> {
  using client = await server.connect();
  await client.call("BGSAVE");
  while (await infoField(client, "persistence", "rdb_bgsave_in_progress")) {
    await sleep(POLL_MS);
  }
  const { size } = await Deno.stat(`${server.directory}/dump.rdb`);
  console.log(`  the snapshot has ${formatMib(size)}`);
}

async function sync(server: BenchServer): Promise<void> {
  console.log(`  the replica read ${formatMib(await discardFullSync(server))}`);
}

async function measureServer(
  { title, path, isAikv }: Program,
  mixes: ReadonlyMap<string, Mix>,
): Promise<void> {
  await using server = await BenchServer.start(title, path, [
    ...["--repl-diskless-sync-delay", "0"],
  ]);
  using client = await server.connect();
  if (isAikv && PARTS.includes("growth")) {
    await probeDuring(server, "growth", () => load(server));
  } else await load(server);
  if (!isAikv) await finishRehashing(client);
  const keys = Number(await client.call("DBSIZE"));
  if (keys !== KEYS) throw new Error(`${title} holds ${keys} keys`);
  const printMemory = async (when: string): Promise<void> => {
    const usedBytes = (await infoField(client, "memory", "used_memory"))!;
    console.log(
      `${title}, bytes per key ${when}: ` +
        `${(server.residentBytes() / KEYS).toFixed(1)} resident, ` +
        `${(usedBytes / KEYS).toFixed(1)} in used_memory`,
    );
  };
  await printMemory("after loading");
  for (const [name, mix] of mixes) {
    console.log(`${title}, ${name}: ${await measureSpeed(server, mix)}`);
  }
  for (const [part, work] of Object.entries({ bgsave: save, sync })) {
    if (!isAikv || !PARTS.includes(part)) continue;
    await probeDuring(
      server,
      part,
      () => overwriteDuring(server, work(server)),
    );
  }
  await printMemory("at the end");
}

for (const part of PARTS) {
  if (!ALL_PARTS.includes(part)) throw new Error(`there is no part ${part}`);
}
const programs = parsePrograms(values.servers);
console.log(JSON.stringify(machineFacts()));
const mixes = PARTS.includes("speed") ? makeMixes() : new Map<string, Mix>();
for (const program of programs) await measureServer(program, mixes);
