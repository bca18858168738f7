/**
 * Measures the LSM engine with a data set many times larger than `maxmemory`,
 * beside the engine in memory that has room for all of it:
 *
 *   deno run --allow-all bench/engine.ts [--maxmemory-mib=N] [--factor=N]
 *     [--value-bytes=N] [--seconds=N] [--rounds=N] [--soak-minutes=N]
 *
 * Loads the data, then runs half reads and half writes, uniform and Zipf (0.99),
 * by turns on both servers; then the uniform load goes on for the LSM engine
 * alone (`--soak-minutes`), while its resident memory is watched; last, it is
 * killed, and started again. `--rounds=0` leaves the engine in memory out.
 */

import { sleep } from "../src/base/sleep.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { type Choice, StringLoad, uniform, zipf } from "./_string_load.ts";

function option(name: string, otherwise: number): number {
  const prefix = `--${name}=`;
  const given = Deno.args.find((argument) => argument.startsWith(prefix));
  return given === undefined ? otherwise : Number(given.slice(prefix.length));
}

const MIB = 1024 * 1024;
const MAXMEMORY_MIB = option("maxmemory-mib", 256);
const FACTOR = option("factor", 10);
const VALUE_BYTES = option("value-bytes", 400);
const SECONDS = option("seconds", 10);
const SOAK_MINUTES = option("soak-minutes", 0);
const ROUNDS = option("rounds", 3);
const CLIENTS = 8;

/** What an entry takes in memory beside its value, about. */
const ENTRY_BYTES = 40;
const KEYS = Math.ceil(
  MAXMEMORY_MIB * MIB * FACTOR / (VALUE_BYTES + ENTRY_BYTES),
);

const strings = new StringLoad(KEYS, VALUE_BYTES, CLIENTS);

async function load(server: BenchServer): Promise<void> {
  const startMs = performance.now();
  await strings.fill(server);
  const seconds = (performance.now() - startMs) / 1000;
  console.log(
    `${server.label}: ${KEYS} keys in ${seconds.toFixed(0)} s, ` +
      `${Math.round(KEYS / seconds)}/s`,
  );
}

interface Run {
  readonly perSecond: number;
  readonly cpuUs: number;
}

async function measure(
  server: BenchServer,
  pipeline: number,
  choose: Choice,
): Promise<Run> {
  const mix = { pipeline, readShare: 0.5, choose };
  await strings.run(server, mix, SECONDS / 4);
  const before = await mainThreadSeconds(server);
  const commands = await strings.run(server, mix, SECONDS);
  const cpu = await mainThreadSeconds(server) - before;
  return { perSecond: commands / SECONDS, cpuUs: cpu * 1e6 / commands };
}

async function mainThreadSeconds(server: BenchServer): Promise<number> {
  using client = await server.connect();
  const info = await client.call("INFO", "cpu");
  const field = (name: string) =>
    Number(new RegExp(`^${name}:([0-9.]+)`, "m").exec(info)?.[1] ?? NaN);
  return field("used_cpu_sys_main_thread") +
    field("used_cpu_user_main_thread");
}

const median = (values: number[]) =>
  values.toSorted((a, b) => a - b)[values.length >> 1];

async function compare(
  lsm: BenchServer,
  memory: BenchServer,
  name: string,
  choose: Choice,
): Promise<void> {
  for (const pipeline of [1, 16]) {
    const runs: { lsm: Run; memory: Run }[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      runs.push({
        lsm: await measure(lsm, pipeline, choose),
        memory: await measure(memory, pipeline, choose),
      });
    }
    const speed = median(
      runs.map((run) => run.lsm.perSecond / run.memory.perSecond),
    );
    const cpu = median(runs.map((run) => run.memory.cpuUs / run.lsm.cpuUs));
    console.log(
      `${name}, pipeline ${pipeline}: ` +
        `${Math.round(median(runs.map((run) => run.lsm.perSecond)))}/s, ` +
        `${speed.toFixed(2)} of the engine in memory by the clock, ` +
        `${cpu.toFixed(2)} by CPU time of the main thread`,
    );
  }
}

async function soak(server: BenchServer, minutes: number): Promise<void> {
  let isOver = false;
  let peak = 0;
  const watching = (async () => {
    while (!isOver) {
      peak = Math.max(peak, server.residentBytes());
      await sleep(200);
    }
  })();
  const mix = { pipeline: 16, readShare: 0.5, choose: uniform(KEYS) };
  const commands = await strings.run(server, mix, minutes * 60);
  isOver = true;
  await watching;
  console.log(
    `${minutes} minutes of uniform load: ${
      Math.round(commands / minutes / 60)
    }/s, ` +
      `at most ${Math.round(peak / MIB)} MiB resident, ` +
      `${(peak / MIB / MAXMEMORY_MIB).toFixed(2)} of maxmemory`,
  );
}

async function tellOfStore(server: BenchServer): Promise<void> {
  using client = await server.connect();
  console.log((await client.call("INFO", "lsm")).trim());
}

/** After a kill, until PING is answered: the log since the last checkpoint is replayed. */
async function restart(server: BenchServer): Promise<void> {
  const ms = await server.restart();
  console.log(`killed, started again: ${(ms / 1000).toFixed(1)} s`);
}

async function main(): Promise<void> {
  console.log(JSON.stringify(machineFacts()));
  const options = [
    ...["--storage-engine", "lsm", "--maxmemory", `${MAXMEMORY_MIB}mb`],
  ];
  await using lsm = await BenchServer.start("LSM", DEFAULT_SERVER, options);
  await load(lsm);
  if (ROUNDS > 0) {
    await using memory = await BenchServer.start("memory", DEFAULT_SERVER);
    await load(memory);
    await compare(lsm, memory, "Zipf", zipf(KEYS, 0.99));
    await compare(lsm, memory, "uniform", uniform(KEYS));
  }
  if (SOAK_MINUTES > 0) await soak(lsm, SOAK_MINUTES);
  await tellOfStore(lsm);
  await restart(lsm);
}

if (import.meta.main) await main();
