/**
 * The memory that a server process needs beyond its data, with each engine: when it is
 * idle and empty, when it is empty after a load, and at its peak while it is filled to
 * twice `maxmemory`, serves requests and writes a snapshot.
 *
 *   deno run -A bench/footprint.ts [--maxmemory-mib N] [--engines memory,lsm] [PATH]
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import type { RawClient } from "./_client.ts";
import { Load } from "./_load.ts";
import { loadKeys } from "./_loader.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { markdownTable } from "./_statistics.ts";

const MIB: number = 2 ** 20;
const VALUE_BYTES: number = 400;
const SETTLE_MS: number = 1500;
const POLL_MS: number = 50;
const CLIENTS: number = 50;
const PIPELINE: number = 16;
const TURNS: number = 300;
/** A command of the fast lane, one with a handler, and a script. None adds a key. */
const COMMANDS: readonly (readonly string[])[] = [
  ["GET", "key:__rand_int__"],
  ["PUBLISH", "channel", "message"],
  ["EVAL", "return redis.call('GET', KEYS[1])", "1", "key:__rand_int__"],
];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    "maxmemory-mib": { type: "string", default: "256" },
    engines: { type: "string", default: "memory,lsm" },
  },
});
const maxmemoryBytes: number = Number(values["maxmemory-mib"]) * MIB;

function mib(bytes: number): string {
  return (bytes / MIB).toFixed(0);
}

async function resting(server: BenchServer): Promise<string> {
  await sleep(SETTLE_MS);
  return `${mib(server.residentBytes())} (${mib(server.anonymousBytes())})`;
}

async function serveRequests(server: BenchServer): Promise<void> {
  for (const words of COMMANDS) {
    using load = await Load.connect(server.port, {
      test: words[0],
      words,
      pipeline: PIPELINE,
      clients: CLIENTS,
    });
    await load.run(TURNS);
  }
}

async function isSaving(client: RawClient): Promise<boolean> {
  const text = `${await client.call("INFO", "persistence")}`;
  return text.includes("rdb_bgsave_in_progress:1");
}

async function measure(engine: string): Promise<string[]> {
  await using server = await BenchServer.start(
    engine,
    positionals[0] ?? DEFAULT_SERVER,
    [
      ...["--storage-engine", engine, "--maxmemory", `${maxmemoryBytes}`],
      ...["--maxmemory-policy", "allkeys-lru"],
    ],
  );
  using client = await server.connect();
  const idle = await resting(server);
  await serveRequests(server);
  const warm = await resting(server);
  const keyCount = Math.ceil(2 * maxmemoryBytes / VALUE_BYTES);
  await loadKeys(client, { keyCount, valueBytes: VALUE_BYTES });
  await client.call("BGSAVE");
  await serveRequests(server);
  while (await isSaving(client)) await sleep(POLL_MS);
  return [engine, idle, warm, mib(server.residentPeakBytes() - maxmemoryBytes)];
}

const rows: string[][] = [
  ["engine", "idle", "after a load", "peak beyond maxmemory"],
];
for (const engine of values.engines.split(",")) {
  rows.push(await measure(engine));
}
console.log("Resident memory in MiB; the anonymous part is in parentheses.\n");
console.log(markdownTable(rows));
