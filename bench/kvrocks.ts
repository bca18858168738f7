/**
 * Measures the LSM engine beside Kvrocks, with more strings than fit in memory:
 *
 *   deno run --allow-all bench/kvrocks.ts [--kvrocks PATH] [--server PATH]
 *     [--reference PATH-OF-ANOTHER-AIKV] [--keys N] [--value-bytes N]
 *     [--maxmemory-mib N] [--clients N] [--seconds N] [--rounds N]
 *
 * Each server is loaded once, and is idle before the next is measured. The other loads
 * run in alternating rounds, each after a warm-up of half its length. CPU time is that
 * of all of a server's threads, per request. A server's files are read into the page
 * cache before each round; a note says so if it had to read from the device anyway.
 *
 * Kvrocks has one worker, a block cache of half of `maxmemory`, and otherwise its defaults.
 */

import { parseArgs } from "node:util";
import { sleep } from "./_client.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { inTurn } from "./_rounds.ts";
import { formatMib, formatRate, markdownTable, median } from "./_statistics.ts";
import { type Mix, StringLoad, uniform, zipf } from "./_string_load.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    kvrocks: { ...text, default: "kvrocks" },
    server: { ...text, default: DEFAULT_SERVER },
    reference: text,
    keys: { ...text, default: "4000000" },
    "value-bytes": { ...text, default: "400" },
    "maxmemory-mib": { ...text, default: "512" },
    clients: { ...text, default: "16" },
    seconds: { ...text, default: "5" },
    rounds: { ...text, default: "3" },
  },
});

const MIB = 1024 * 1024;
const KEYS = Number(values.keys);
const MAXMEMORY_MIB = Number(values["maxmemory-mib"]);
const SECONDS = Number(values.seconds);
/** A server is idle if it uses less than this share of a core for IDLE_MS. */
const IDLE_SHARE = 0.1;
const IDLE_MS = 200;
const IDLE_WAIT_MS_MAX = 60_000;

const load = new StringLoad(
  KEYS,
  Number(values["value-bytes"]),
  Number(values.clients),
);
const CHOICES = { uniform: uniform(KEYS), Zipf: zipf(KEYS, 0.99) };
const MIXES: readonly (readonly [name: string, mix: Mix])[] = [
  ...Object.entries(CHOICES).flatMap(([name, choose]) =>
    [1, 16].map((pipeline) =>
      [`GET, ${name}, pipeline ${pipeline}`, {
        pipeline,
        readShare: 1,
        choose,
      }] as const
    )
  ),
  ["half SET, uniform, pipeline 16", {
    pipeline: 16,
    readShare: 0.5,
    choose: CHOICES.uniform,
  }],
];

interface Result {
  readonly perSecond: number;
  readonly cpuUs: number;
}

function startAiKv(label: string, binary: string): Promise<BenchServer> {
  return BenchServer.start(label, binary, [
    ...["--storage-engine", "lsm", "--maxmemory", `${MAXMEMORY_MIB}mb`],
  ]);
}

function startKvrocks(): Promise<BenchServer> {
  return BenchServer.launch("Kvrocks", values.kvrocks, (directory) => [
    ...["--log-dir", directory, "--workers", "1"],
    ...["--rocksdb.block_cache_size", String(Math.ceil(MAXMEMORY_MIB / 2))],
  ]);
}

/** Waits until the server has finished its background work, such as compaction. */
async function untilIdle(server: BenchServer): Promise<void> {
  for (let waitedMs = 0; waitedMs < IDLE_WAIT_MS_MAX; waitedMs += IDLE_MS) {
    const beforeNs = server.cpuNs();
    await sleep(IDLE_MS);
    if (server.cpuNs() - beforeNs < IDLE_MS * 1e6 * IDLE_SHARE) return;
  }
}

/** Reads all files under a directory: the kernel may reclaim those of an idle server. */
function fillPageCache(directory: string): void {
  const buffer = new Uint8Array(MIB);
  for (const { name, isDirectory } of Deno.readDirSync(directory)) {
    if (isDirectory) {
      fillPageCache(`${directory}/${name}`);
      continue;
    }
    try {
      using file = Deno.openSync(`${directory}/${name}`);
      while (file.readSync(buffer) !== null);
    } catch (error) {
      // A compaction may have removed it.
      if (!(error instanceof Deno.errors.NotFound)) throw error;
    }
  }
}

/** The bytes that a server has read from devices; NaN where the kernel does not say. */
function deviceBytesOf(server: BenchServer): number {
  try {
    const text = Deno.readTextFileSync(`/proc/${server.pid}/io`);
    return Number(/^read_bytes: (\d+)/m.exec(text)?.[1]);
  } catch {
    return NaN;
  }
}

function cpuUsOf(server: BenchServer): number {
  const { userUs, systemUs } = server.cpuTime();
  return userUs + systemUs;
}

/** Measures `send`. The CPU time includes the background work that it leaves behind. */
async function measure(
  server: BenchServer,
  send: () => Promise<number>,
): Promise<Result> {
  const beforeUs = cpuUsOf(server);
  const beforeBytes = deviceBytesOf(server);
  const startMs = performance.now();
  const requests = await send();
  const perSecond = requests * 1000 / (performance.now() - startMs);
  await untilIdle(server);
  const deviceBytes = deviceBytesOf(server) - beforeBytes;
  if (deviceBytes >= MIB) {
    console.error(`${server.label} read ${formatMib(deviceBytes)} from disk.`);
  }
  return { perSecond, cpuUs: (cpuUsOf(server) - beforeUs) / requests };
}

/** The results of each server, in the order of `servers`. */
async function measureRounds(
  servers: readonly BenchServer[],
  mix: Mix,
): Promise<Result[][]> {
  const results = servers.map((): Result[] => []);
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const server of inTurn(servers, round)) {
      fillPageCache(server.directory);
      await load.run(server, mix, SECONDS / 2);
      if (mix.readShare < 1) await untilIdle(server);
      results[servers.indexOf(server)].push(
        await measure(server, () => load.run(server, mix, SECONDS)),
      );
    }
  }
  return results;
}

/** The medians of each server, and the first one's rate relative to the second's. */
function cells(results: readonly (readonly Result[])[]): string[] {
  const medians = (figure: keyof Result): number[] =>
    results.map((rounds) => median(rounds.map((round) => round[figure])));
  const rates = medians("perSecond");
  return [
    ...rates.map(formatRate),
    (rates[0] / rates[1]).toFixed(2),
    ...medians("cpuUs").map((cpuUs) => cpuUs.toFixed(1)),
  ];
}

console.log(JSON.stringify(machineFacts()));
await using stack = new AsyncDisposableStack();
const servers = [
  stack.use(await startAiKv("AiKv", values.server)),
  stack.use(await startKvrocks()),
];
if (values.reference !== undefined) {
  servers.push(stack.use(await startAiKv("reference", values.reference)));
}

const loading: Result[][] = [];
for (const server of servers) {
  loading.push([await measure(server, () => load.fill(server))]);
}
console.log(markdownTable([
  [
    "load",
    ...servers.map(({ label }) => `${label} requests/s`),
    "AiKv/Kvrocks",
    ...servers.map(({ label }) => `${label} CPU µs`),
  ],
  ["loading", ...cells(loading)],
]));
for (const [name, mix] of MIXES) {
  const row = [name, ...cells(await measureRounds(servers, mix))];
  console.log(`| ${row.join(" | ")} |`);
}
