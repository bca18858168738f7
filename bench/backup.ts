/**
 * Measures what continuous backup costs, and how far behind it is:
 *
 *   deno run --allow-all bench/backup.ts [--engines memory,lsm] [--pipelines 1,16]
 *     [--rounds N] [--seconds N] [--compress] [--peer REDIS-SERVER]
 *
 * Two servers take SET from 50 clients in alternating rounds, and `aikv-backup run`
 * archives one of them to a temporary directory. The program shares this machine, so with
 * few cores its own work lowers the throughput too; the server's CPU time per request
 * shows the cost with the program elsewhere. The lag is the age of the latest stored write.
 * `--peer` also measures what Redis pays for a log of its writes, an append-only file.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { parseSegmentName } from "../src/tools/backup/archive/objects.ts";
import { infoField } from "./_client.ts";
import { Load } from "./_load.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { inTurn, Medians } from "./_rounds.ts";
import { median } from "./_statistics.ts";

const CLIENTS = 50;
const TURNS_A_BURST = 20;
const SAMPLE_MS = 100;
const START_MS_MAX = 60_000;
const SIDES = ["without", "with"] as const;

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    engines: { ...text, default: "memory,lsm" },
    pipelines: { ...text, default: "1,16" },
    rounds: { ...text, default: "5" },
    seconds: { ...text, default: "2" },
    peer: text,
    compress: { type: "boolean", default: false },
  },
});

/** The time up to which the only log of an archive is stored. */
function storedMs(archive: string): number {
  const [{ name: chain }] = Deno.readDirSync(`${archive}/chains/server`);
  const folder = `chains/server/${chain}/log`;
  const ends = [...Deno.readDirSync(`${archive}/${folder}`)]
    .map(({ name }) => parseSegmentName(`${folder}/${name}`)!.end.timeMs);
  return Math.max(...ends);
}

async function untilBackedUp(server: BenchServer): Promise<void> {
  using client = await server.connect();
  const endMs = performance.now() + START_MS_MAX;
  const age = () => infoField(client, "replication", "backup_age_seconds");
  while ((await age() ?? -1) < 0) {
    if (performance.now() > endMs) throw new Error("the backup did not start");
    await sleep(SAMPLE_MS);
  }
}

/** Runs the load for one round. */
async function runRound(server: BenchServer, load: Load, pipeline: number) {
  const [startMs, startNs] = [performance.now(), server.cpuNs()];
  let requests = 0;
  while (performance.now() - startMs < Number(values.seconds) * 1000) {
    await load.run(TURNS_A_BURST);
    requests += TURNS_A_BURST * CLIENTS * pipeline;
  }
  return {
    "k requests per second": requests / (performance.now() - startMs),
    "server CPU per request (µs)": (server.cpuNs() - startNs) / requests / 1000,
  };
}

async function compare(
  servers: Readonly<Record<typeof SIDES[number], BenchServer>>,
  pipeline: number,
): Promise<void> {
  const shape = { test: "set", pipeline, clients: CLIENTS };
  using plainLoad = await Load.connect(servers.without.port, shape);
  using archivedLoad = await Load.connect(servers.with.port, shape);
  const loads = { without: plainLoad, with: archivedLoad };
  const medians = new Medians();
  const ratios: number[] = [];
  // The first round warms both servers up.
  for (let round = 0; round <= Number(values.rounds); round++) {
    const rates = { without: 0, with: 0 };
    for (const side of inTurn(SIDES, round)) {
      const figures = await runRound(servers[side], loads[side], pipeline);
      rates[side] = figures["k requests per second"];
      if (round > 0) medians.add(`${side} backup`, figures);
    }
    if (round > 0) ratios.push(rates.with / rates.without);
  }
  medians.print();
  const cost = (100 * (1 - median(ratios))).toFixed(1);
  console.log(`Cost ${cost}% of throughput`);
}

/** Reports how far behind an archive is during some work. */
async function watchLag(archive: string, work: Promise<void>): Promise<void> {
  const lagsMs: number[] = [];
  const sampler = setInterval(
    () => lagsMs.push(Date.now() - storedMs(archive)),
    SAMPLE_MS,
  );
  await work.finally(() => clearInterval(sampler));
  const [usual, most] = [median(lagsMs), Math.max(...lagsMs)]
    .map((ms) => (ms / 1000).toFixed(2));
  console.log(`Lag ${usual} s, at most ${most} s\n`);
}

async function measurePeer(path: string, pipeline: number): Promise<void> {
  console.log(`Redis, SET, ${CLIENTS} clients, ${pipeline} at a time`);
  await using plain = await BenchServer.start("plain", path);
  await using logged = await BenchServer.start("logged", path, [
    ...["--appendonly", "yes", "--aof-timestamp-enabled", "yes"],
    ...["--auto-aof-rewrite-percentage", "0"],
  ]);
  await compare({ without: plain, with: logged }, pipeline);
}

async function measure(engine: string, pipeline: number): Promise<void> {
  console.log(
    `${engine} engine, SET, ${CLIENTS} clients, ${pipeline} at a time`,
  );
  const options = ["--storage-engine", engine];
  await using plain = await BenchServer.start("plain", DEFAULT_SERVER, options);
  await using archived = await BenchServer.start(
    "archived",
    DEFAULT_SERVER,
    options,
  );
  const archive = await Deno.makeTempDir({ prefix: "aikv-archive-" });
  const backup = new Deno.Command(
    new URL("../bin/aikv-backup", import.meta.url),
    {
      args: [
        ...[
          "run",
          "--archive",
          archive,
          "--from",
          `127.0.0.1:${archived.port}`,
        ],
        ...values.compress ? ["--compress"] : [],
      ],
      stdout: "piped",
    },
  ).spawn();
  const output = backup.output();
  try {
    await untilBackedUp(archived);
    await watchLag(
      archive,
      compare({ without: plain, with: archived }, pipeline),
    );
  } finally {
    backup.kill("SIGTERM");
    const { stdout } = await output;
    await Deno.remove(archive, { recursive: true });
    const problems = new TextDecoder().decode(stdout).match(
      /.*(gap|failed).*/g,
    );
    for (const problem of problems ?? []) {
      console.log(`Invalid run: ${problem}`);
    }
  }
}

for (const engine of values.engines.split(",")) {
  for (const pipeline of values.pipelines.split(",")) {
    await measure(engine, Number(pipeline));
  }
}
for (const pipeline of values.peer ? values.pipelines.split(",") : []) {
  await measurePeer(values.peer!, Number(pipeline));
}
