/**
 * Takes one huge list and one huge sorted set through their life with the LSM engine:
 *
 *   deno run --allow-all bench/huge_values.ts [--server PATH] [--types list,zset]
 *     [--size-mib N] [--element-bytes N] [--maxmemory-mib N] [--read-seconds N]
 *     [--delete-seconds N] [--sync-seconds N]
 *
 * For each phase it prints the longest wait of a second client, the same without the
 * time that either process waited for a CPU, and the server's peak resident memory.
 * The restart follows a `kill -9`.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import {
  collectionKey,
  collectionTypes,
  fillCollections,
} from "./_collection_load.ts";
import { startLsm, untilIdle } from "./_disk_servers.ts";
import { startProbe } from "./_latency.ts";
import { type BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { formatMib, markdownRow, markdownTable } from "./_statistics.ts";
import { sendPipelines, Template } from "./_template_load.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    server: { ...text, default: DEFAULT_SERVER },
    types: { ...text, default: "list,zset" },
    "size-mib": { ...text, default: "5120" },
    "element-bytes": { ...text, default: "1000" },
    "maxmemory-mib": { ...text, default: "512" },
    "read-seconds": { ...text, default: "20" },
    "delete-seconds": { ...text, default: "15" },
    "sync-seconds": { ...text, default: "600" },
  },
});

const MIB = 1024 * 1024;
const MAXMEMORY_MIB = Number(values["maxmemory-mib"]);
const ELEMENT_BYTES = Number(values["element-bytes"]);
const ELEMENTS = Math.ceil(Number(values["size-mib"]) * MIB / ELEMENT_BYTES);
const KEY = collectionKey(0);
const RANGE_ELEMENTS = 100;
const PROBE_PAUSE_MS = 1;
const POLL_MS = 100;
const RANGE_COMMANDS: Record<string, string> = {
  list: "LRANGE",
  zset: "ZRANGE",
};

/** Runs a phase beside the probe, and prints its row. */
async function phase(
  name: string,
  server: BenchServer,
  run: () => Promise<unknown>,
): Promise<void> {
  await using probe = await startProbe(server, PROBE_PAUSE_MS);
  const startMs = performance.now();
  await run();
  const seconds = (performance.now() - startMs) / 1000;
  await untilIdle(server);
  const { maxMs, maxBeyondWaitsMs } = await probe.finish();
  printRow(name, server, seconds, [maxMs, maxBeyondWaitsMs]);
}

function printRow(
  name: string,
  server: BenchServer,
  seconds: number,
  waitsMs: readonly (number | null)[] = [null, null],
): void {
  console.log(markdownRow([
    name,
    seconds.toFixed(1),
    ...waitsMs.map((ms) => ms?.toFixed(1) ?? ""),
    formatMib(server.residentPeakBytes()),
  ]));
  server.resetResidentPeak();
}

/** Reads ranges from the first element on, until the last or the time limit. */
function readRanges(server: BenchServer, command: string): Promise<number> {
  const range = new Template(`${command} ${KEY}`);
  const endMs = performance.now() + Number(values["read-seconds"]) * 1000;
  let first = 0;
  return sendPipelines(server, 1, (pipeline) => {
    if (first >= ELEMENTS || performance.now() >= endMs) return;
    // An index must not have leading zeros.
    pipeline.add(range, 0, 0, 0, 2);
    pipeline.append(new Template(`${first} ${first + RANGE_ELEMENTS - 1}`), 0);
    first += RANGE_ELEMENTS;
  });
}

async function expectAll(server: BenchServer, command: string): Promise<void> {
  using client = await server.connect();
  const length = Number(await client.call(command, KEY));
  if (length === ELEMENTS) return;
  throw new Error(`${server.label} has ${length} of ${ELEMENTS} elements`);
}

async function replicate(
  master: BenchServer,
  replica: BenchServer,
): Promise<void> {
  using client = await replica.connect();
  await client.call("REPLICAOF", "127.0.0.1", master.port);
  const endMs = performance.now() + Number(values["sync-seconds"]) * 1000;
  while (performance.now() < endMs) {
    const info = await client.call("INFO", "replication");
    if (info.includes("master_link_status:up")) return;
    await sleep(POLL_MS);
  }
  throw new Error("the replica did not synchronize in time");
}

async function measureType(name: string): Promise<void> {
  const type = collectionTypes(ELEMENT_BYTES)[name];
  const shape = {
    collections: 1,
    elements: ELEMENTS,
    elementBytes: ELEMENT_BYTES,
  };
  await using server = await startLsm("master", values.server, MAXMEMORY_MIB);
  await phase(
    `${name}: write`,
    server,
    () => fillCollections(server, type, shape),
  );
  await phase(
    `${name}: read`,
    server,
    () => readRanges(server, RANGE_COMMANDS[name]),
  );
  printRow(`${name}: restart`, server, await server.restart() / 1000);
  await expectAll(server, type.length);
  {
    await using replica = await startLsm(
      "replica",
      values.server,
      MAXMEMORY_MIB,
    );
    const startMs = performance.now();
    await phase(`${name}: replicate`, server, () => replicate(server, replica));
    printRow(
      `${name}: the replica`,
      replica,
      (performance.now() - startMs) / 1000,
    );
    await expectAll(replica, type.length);
  }
  await phase(`${name}: delete`, server, async () => {
    using client = await server.connect();
    await client.call("DEL", KEY);
    // An idle server starts to reclaim the space after 10 seconds.
    await sleep(Number(values["delete-seconds"]) * 1000);
  });
}

console.log(JSON.stringify(machineFacts()));
console.log(markdownTable([[
  "phase",
  "seconds",
  "longest wait, ms",
  "without CPU waits, ms",
  "peak resident",
]]));
for (const name of values.types.split(",")) await measureType(name);
