/**
 * Measures the latency of a client that needs no disk, beside one whose keys are neither
 * in memory nor in the page cache:
 *
 *   deno run --allow-all bench/disk_misses.ts [--server PATH] [--keys N] [--pipeline N]
 *     [--seconds N] [--rounds N]
 *
 * GNU `dd` drops the SSTables from the page cache before each round. Run it again with
 * `AIKV_ALLOW_FFI=no` for the portable fallback.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { startLsm, untilIdle } from "./_disk_servers.ts";
import { startProbe } from "./_latency.ts";
import { DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { Medians } from "./_rounds.ts";
import { StringLoad, uniform } from "./_string_load.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    server: { ...text, default: DEFAULT_SERVER },
    keys: { ...text, default: "2000000" },
    pipeline: { ...text, default: "64" },
    seconds: { ...text, default: "1" },
    rounds: { ...text, default: "5" },
  },
});

const KEYS = Number(values.keys);
const SECONDS = Number(values.seconds);
const VALUE_BYTES = 400;
const MAXMEMORY_MIB = 64;
const PROBE_PAUSE_MS = 1;
/** Prefetching has ended after this long without a miss. */
const REST_MS = 1500;

async function dropTables(directory: string): Promise<void> {
  for (const { name } of Deno.readDirSync(directory)) {
    if (!name.endsWith(".sst")) continue;
    const args = [`if=${directory}/${name}`, "iflag=nocache", "count=0"];
    await new Deno.Command("dd", { args }).output();
  }
}

console.log(JSON.stringify(machineFacts()));
await using server = await startLsm("AiKv", values.server, MAXMEMORY_MIB);
await new StringLoad(KEYS, VALUE_BYTES, 4).fill(server);
await untilIdle(server);
const reader = new StringLoad(KEYS, VALUE_BYTES, 1);
const mix = {
  pipeline: Number(values.pipeline),
  readShare: 1,
  choose: uniform(KEYS),
};
const medians = new Medians();
for (let round = 0; round < Number(values.rounds); round++) {
  await sleep(REST_MS);
  await dropTables(`${server.directory}/lsm`);
  await using probe = await startProbe(server, PROBE_PAUSE_MS);
  const beforeNs = server.cpuNs();
  const reads = await reader.run(server, mix, SECONDS);
  const cpuUs = (server.cpuNs() - beforeNs) / 1000 / reads;
  const { p99Ms, maxMs, maxBeyondWaitsMs } = await probe.finish();
  medians.add("AiKv", {
    "cold reads/s": reads / SECONDS,
    "CPU per read (µs)": cpuUs,
    "other client's p99 (ms)": p99Ms,
    "longest (ms)": maxMs,
    "longest without CPU waits (ms)": maxBeyondWaitsMs ?? NaN,
  });
}
medians.print();
