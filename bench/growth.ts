/**
 * Measures how the LSM engine's costs grow with the number of small keys:
 *
 *   deno run --allow-all bench/growth.ts [--server PATH] [--sizes N,N,…]
 *     [--value-bytes N] [--maxmemory-mib N] [--seconds N]
 *
 * One server grows through the sizes. The CPU time per new key is that of the second
 * half of each size, with the compactions that it causes. Reads are uniform, in
 * pipelines of 16, with the files in the page cache and no key in memory at first.
 * One start follows a `kill -9` and replays the log; the other follows a checkpoint.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { infoField } from "./_client.ts";
import {
  fillPageCache,
  measure,
  startLsm,
  untilIdle,
} from "./_disk_servers.ts";
import { type BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { formatMib, markdownRow, markdownTable } from "./_statistics.ts";
import { StringLoad, uniform } from "./_string_load.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    server: { ...text, default: DEFAULT_SERVER },
    sizes: { ...text, default: "10000000,100000000" },
    "value-bytes": { ...text, default: "16" },
    "maxmemory-mib": { ...text, default: "512" },
    seconds: { ...text, default: "4" },
  },
});

const CLIENTS = 16;
const SECONDS = Number(values.seconds);
const POLL_MS = 50;

function loadOf(keys: number): StringLoad {
  return new StringLoad(keys, Number(values["value-bytes"]), CLIENTS);
}

async function checkpoint(server: BenchServer): Promise<void> {
  using client = await server.connect();
  const untilOver = async (): Promise<void> => {
    while (await infoField(client, "persistence", "aof_rewrite_in_progress")) {
      await sleep(POLL_MS);
    }
  };
  await untilOver();
  await client.call("LSM", "CHECKPOINT");
  await untilOver();
  await untilIdle(server);
}

/** The CPU time per read that went to the store, and the share of those. */
async function measureReads(
  server: BenchServer,
  keys: number,
): Promise<{ cpuUs: number; coldShare: number }> {
  using client = await server.connect();
  const fetches = async (): Promise<number> =>
    (await infoField(client, "lsm", "lsm_fetches"))!;
  const mix = { pipeline: 16, readShare: 1, choose: uniform(keys) };
  fillPageCache(server.directory);
  await loadOf(keys).run(server, mix, SECONDS / 2);
  await client.call("LSM", "EVICT");
  const before = await fetches();
  let reads = 0;
  const { cpuUs } = await measure(
    server,
    async () => reads = await loadOf(keys).run(server, mix, SECONDS),
  );
  const coldShare = (await fetches() - before) / reads;
  return { cpuUs: cpuUs / coldShare, coldShare };
}

console.log(JSON.stringify(machineFacts()));
console.log(markdownTable([[
  "keys",
  "CPU µs per new key",
  "CPU µs per cold read",
  "cold share",
  "start with log, s",
  "start, s",
  "peak resident",
]]));
await using server = await startLsm(
  "AiKv",
  values.server,
  Number(values["maxmemory-mib"]),
);
let written = 0;
for (const keys of values.sizes.split(",").map(Number)) {
  const half = Math.max(written, Math.floor(keys / 2));
  await loadOf(half).fill(server, written);
  await untilIdle(server);
  const writes = await measure(server, () => loadOf(keys).fill(server, half));
  written = keys;
  const peakBytes = server.residentPeakBytes();
  const replayMs = await server.restart();
  await checkpoint(server);
  const startMs = await server.restart();
  const reads = await measureReads(server, keys);
  console.log(markdownRow([
    keys.toLocaleString("en"),
    ...[
      writes.cpuUs,
      reads.cpuUs,
      reads.coldShare,
      replayMs / 1000,
      startMs / 1000,
    ]
      .map((figure) => figure.toFixed(2)),
    formatMib(peakBytes),
  ]));
}
