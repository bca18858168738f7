/**
 * Measures the memory of a cache after its values have changed size:
 *
 *   deno run --allow-all bench/value_shift.ts [--server PATH] [--reference PATH]
 *     [--maxmemory-mib N] [--activedefrag no,yes] [--ignore-bytes SIZE]
 *
 * Under `allkeys-lru`, a server is filled beyond `maxmemory` with values of 100 bytes.
 * New keys with values of 2,000 bytes follow, as many as fit into `maxmemory`, so most
 * of the small ones are evicted. Memory is read when it has stopped falling. Each server
 * runs without and with `activedefrag`; `--ignore-bytes` sets `active-defrag-ignore-bytes`.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { encodeCommand, infoField, type RawClient } from "./_client.ts";
import { loadKeys } from "./_loader.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { formatMib, markdownRow, markdownTable } from "./_statistics.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    server: { ...text, default: DEFAULT_SERVER },
    reference: { ...text, default: "redis-server" },
    "maxmemory-mib": { ...text, default: "300" },
    activedefrag: { ...text, default: "no,yes" },
    "ignore-bytes": { ...text, default: "100mb" },
  },
});

const MAXMEMORY_BYTES = Number(values["maxmemory-mib"]) * 2 ** 20;
const SMALL_BYTES = 100;
const LARGE_BYTES = 2000;
const BATCH_KEYS = 500;
/** Both servers return free pages within ten seconds. */
const SETTLE_MS = 12_000;
const SETTLE_ROUNDS_MAX = 20;

/** Replies are off, because Redis refuses a write when it samples no key to evict. */
async function writeLarge(client: RawClient): Promise<void> {
  const value = "v".repeat(LARGE_BYTES);
  for (let key = 0; key < MAXMEMORY_BYTES / LARGE_BYTES;) {
    await client.write(encodeCommand("CLIENT", "REPLY", "OFF"));
    for (const end = key + BATCH_KEYS; key < end; key++) {
      await client.write(encodeCommand("SET", `large:${key}`, value));
    }
    await client.call("CLIENT", "REPLY", "ON");
  }
}

async function settle(server: BenchServer, client: RawClient): Promise<void> {
  for (let round = 0; round < SETTLE_ROUNDS_MAX; round++) {
    const before = server.residentBytes();
    await sleep(SETTLE_MS);
    const effort = await infoField(client, "memory", "active_defrag_running");
    if (effort === 0 && server.residentBytes() > before * 0.99) return;
  }
}

async function measure(
  title: string,
  path: string,
  activedefrag: string,
): Promise<string[]> {
  await using server = await BenchServer.start(title, path, [
    ...["--maxmemory", `${MAXMEMORY_BYTES}`],
    ...["--maxmemory-policy", "allkeys-lru"],
    ...["--activedefrag", activedefrag],
    ...["--active-defrag-ignore-bytes", values["ignore-bytes"]],
  ]);
  using client = await server.connect();
  const smallKeys = Math.floor(MAXMEMORY_BYTES / SMALL_BYTES);
  await loadKeys(client, { keyCount: smallKeys, valueBytes: SMALL_BYTES });
  // The LRU clock counts seconds.
  await sleep(2000);
  await writeLarge(client);
  await settle(server, client);
  const info = async (section: string, field: string): Promise<number> =>
    (await infoField(client, section, field))!;
  return [
    title,
    activedefrag,
    formatMib(await info("memory", "used_memory")),
    formatMib(await info("memory", "allocator_frag_bytes")),
    formatMib(server.residentBytes()),
    formatMib(server.residentPeakBytes()),
    `${await info("stats", "active_defrag_hits")}`,
    `${await info("stats", "total_error_replies")}`,
  ];
}

console.log(JSON.stringify(machineFacts()));
console.log(markdownTable([[
  "server",
  "activedefrag",
  "used",
  "fragmented",
  "resident",
  "peak resident",
  "blocks moved",
  "writes refused",
]]));
for (const activedefrag of values.activedefrag.split(",")) {
  console.log(markdownRow(await measure("AiKv", values.server, activedefrag)));
  console.log(
    markdownRow(await measure("Redis", values.reference, activedefrag)),
  );
}
