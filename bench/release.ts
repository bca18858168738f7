/**
 * Measures resident memory after deletions, against Redis:
 *
 *   deno run --allow-all bench/release.ts [--server PATH] [--reference PATH]
 *     [--keys N] [--value-bytes N] [--seconds N]
 *
 * Each row starts a server, loads the keys, removes some, and waits. The longest wait
 * is that of another client meanwhile, without the time that it or the server waited
 * for a CPU.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import type { RawClient } from "./_client.ts";
import { findProgram, type Program } from "./_comparison.ts";
import { startProbe } from "./_latency.ts";
import { loadKeys } from "./_loader.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { formatMib, markdownRow, markdownTable } from "./_statistics.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    server: { ...text, default: DEFAULT_SERVER },
    reference: { ...text, default: "redis-server" },
    keys: { ...text, default: "3000000" },
    "value-bytes": { ...text, default: "900" },
    seconds: { ...text, default: "30" },
  },
});

const KEYS = Number(values.keys);
const KEYS_PER_DELETE = 100;
const PROBE_PAUSE_MS = 1;

type Removal = (client: RawClient) => Promise<unknown>;

/** Deletes half of the keys: from the first on, every `step`-th. */
async function deleteHalf(client: RawClient, step: number): Promise<void> {
  const half = Math.floor(KEYS / 2);
  for (let done = 0; done < half; done += KEYS_PER_DELETE) {
    const keys = Array.from(
      { length: Math.min(KEYS_PER_DELETE, half - done) },
      (_, i) => `key:${String((done + i) * step).padStart(12, "0")}`,
    );
    const deleted = Number(await client.call("DEL", ...keys));
    if (deleted !== keys.length) throw new Error("keys are missing");
  }
}

const REMOVALS: Readonly<Record<string, Removal>> = {
  "`FLUSHALL ASYNC`": (client) => client.call("FLUSHALL", "ASYNC"),
  "the older half": (client) => deleteHalf(client, 1),
  "every other key": (client) => deleteHalf(client, 2),
};

async function measure(
  { title, path }: Program,
  remove: Removal,
): Promise<string[]> {
  await using server = await BenchServer.start(title, path);
  using client = await server.connect();
  const emptyBytes = server.residentBytes();
  const valueBytes = Number(values["value-bytes"]);
  await loadKeys(client, { keyCount: KEYS, valueBytes });
  const fullBytes = server.residentBytes();
  await using probe = await startProbe(server, PROBE_PAUSE_MS);
  await remove(client);
  await sleep(Number(values.seconds) * 1000);
  const leftBytes = server.residentBytes();
  const { maxBeyondWaitsMs, maxMs } = await probe.finish();
  return [
    title,
    ...[emptyBytes, fullBytes, leftBytes].map(formatMib),
    (maxBeyondWaitsMs ?? maxMs).toFixed(1),
  ];
}

const programs: Program[] = [values.server, values.reference]
  .flatMap((path) => findProgram(path) ?? []);
console.log(JSON.stringify(machineFacts()));
console.log(markdownTable([[
  "deleted",
  "server",
  "RSS when empty",
  "when full",
  `after ${values.seconds} s`,
  "longest wait, ms",
]]));
for (const [name, remove] of Object.entries(REMOVALS)) {
  for (const program of programs) {
    console.log(markdownRow([name, ...await measure(program, remove)]));
  }
}
