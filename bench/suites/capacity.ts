/** The memory engine with so much data that the servers run one after the other. */

import { sleep } from "../../src/base/sleep.ts";
import { beside, probe } from "../load/background.ts";
import { type Data, fill, KEY, keys, loadData, strings } from "../load/data.ts";
import { Load } from "../load/load.ts";
import { count } from "../runner/format.ts";
import type { Figures, Measured } from "../runner/results.ts";
import { alternate, type RowFigures, scenario } from "../runner/rounds.ts";
import { type Run, SECONDS, type Suite } from "../runner/suite.ts";
import { fillPageCache, saveSnapshot } from "../servers/disk.ts";
import { ServerProcess, temporaryDirectory } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { MIB, type Server } from "../servers/server.ts";

const PROBE_RATE = 1000;
const OVERWRITE_RATE = 16_000;
const AFTER_FLUSH_MS = 30_000;
const GET = { send: `GET ${KEY}`, expect: "$32" };
const SET = { send: `SET ${KEY} <text:32>`, expect: "+OK" };

/** Completes a peer's incremental rehashing, which each lookup advances by a step. */
async function finishRehashing(server: Server): Promise<void> {
  while ((await server.info()).mem_overhead_db_hashtable_rehashing > 0) {
    const send = `EXISTS${" none".repeat(1000)}`;
    fill(server.port, { send, variables: {}, times: 100 });
  }
}

/** Has `redis-cli` read a full sync and discard it. */
async function fullSync({ port }: Server): Promise<void> {
  const { success, stderr } = await new Deno.Command("redis-cli", {
    args: ["-h", "127.0.0.1", "-p", `${port}`, "--rdb", "-"],
    stdout: "null",
  }).output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
}

function measureRates(
  server: Server,
  size: number,
  seconds: number,
): RowFigures {
  const loads = [
    ["uniform `GET`", keys(size), GET],
    ["uniform `SET`", keys(size), SET],
    ["Zipf `GET`", keys(size, { zipf: 0.99 }), GET],
  ] as const;
  const rows: Record<string, Figures> = {};
  for (const pipeline of [16, 1]) {
    for (const [label, variables, operation] of loads) {
      const traffic = { variables, operations: [operation] };
      const clients = { connections: 32, pipeline };
      using load = new Load([{ port: server.port }], traffic, clients);
      load.run({ seconds: seconds / 2 });
      const startUs = server.cpuUs();
      const result = load.run({ seconds });
      rows[`${label}, pipeline ${pipeline}`] = {
        perSecond: result.operations / result.seconds,
        cpuUs: (server.cpuUs() - startUs) / result.operations,
      };
    }
  }
  return rows;
}

async function measureManyKeys(
  { scaled, seconds }: Run,
  program: Program,
): Promise<RowFigures> {
  const size = scaled(150_000_000);
  const options = ["--repl-diskless-sync-delay", "0"];
  await using server = await ServerProcess.start(program, options);
  const rows: Record<string, Figures> = {};
  const phase = async (label: string, work: () => unknown): Promise<void> => {
    const all = await probe(server, work, PROBE_RATE);
    rows[label] = {
      "duration, s": all["duration, s"],
      maxMs: all.maxMs,
      "peak RSS, MiB": server.takePeakMib(),
      "RSS per key, bytes": server.residentBytes() / size,
    };
  };
  await phase(`loading ${count(size)} keys`, async () => {
    fill(server.port, strings(size));
    if (program.kind !== "aikv") await finishRehashing(server);
  });
  await server.expectKeys(size);
  Object.assign(rows, measureRates(server, size, seconds));
  // A peer's fork would need more memory than the machine has.
  if (program.kind !== "aikv") return rows;
  await beside({
    port: server.port,
    traffic: { variables: keys(size), operations: [SET] },
    clients: { connections: 1, pipeline: 16 },
    perSecond: OVERWRITE_RATE,
  }, async () => {
    await phase("`BGSAVE`", () => saveSnapshot(server));
    await phase("a full sync", () => fullSync(server));
  });
  return rows;
}

/** One hash outgrows the first tier, so it is converted to pages while it is written. */
async function measureLargeHash(
  { scaled }: Run,
  program: Program,
): Promise<RowFigures> {
  const size = scaled(1_800_000);
  await using server = await ServerProcess.start(program);
  const send = "HSET hash <key> <text:2000>";
  const { "duration, s": seconds, stallMs } = await probe(
    server,
    () => fill(server.port, { send, variables: keys(size), each: ["key"] }),
    PROBE_RATE,
  );
  const found = Number(await server.call("HLEN", "hash"));
  if (found !== size) throw new Error(`${found} of ${size} fields`);
  return {
    [`one hash grows to ${count(size)} fields of 2,000 bytes`]: {
      "duration, s": seconds,
      stallMs,
      "peak RSS, MiB": server.takePeakMib(),
    },
  };
}

/** Six parts of strings of 200 to 4,000 bytes, a third with a TTL, and two of hashes. */
function snapshotData(part: number): Data {
  const fields = Array.from({ length: 10 }, (_, n) => `field${n} <noise:24>`);
  return [
    ...[200, 350, 650, 1100, 1900, 4000].map((bytes, index) => {
      const ttl = index % 3 === 0 ? " EX 31536000" : "";
      return strings(part, `<noise:${bytes}>${ttl}`, index * part);
    }),
    {
      send: `HSET hash:<key> ${fields.join(" ")}`,
      variables: keys(2 * part),
      each: ["key"],
    },
  ];
}

async function* measureSnapshotLoad(run: Run): AsyncIterable<Measured> {
  await using stack = new AsyncDisposableStack();
  const directory = await temporaryDirectory(stack);
  const options = ["--dir", directory, "--rdbcompression", "no"];
  const part = run.scaled(1_200_000);
  const redis = run.programs.find(({ kind }) => kind === "redis");
  if (redis === undefined) throw new Error("it needs Redis to write the file");
  {
    await using writer = await ServerProcess.start(redis, options);
    loadData(writer.port, snapshotData(part));
    await writer.call("SAVE");
  }
  const { size } = await Deno.stat(`${directory}/dump.rdb`);
  // Valkey does not read the files of Redis 8.
  const sides = run.programs.filter(({ kind }) => kind !== "valkey");
  yield* await alternate(sides, run.rounds, async (program) => {
    fillPageCache(directory);
    await using server = await ServerProcess.start(program, options);
    const residentMib = server.residentBytes() / MIB;
    await server.expectKeys(8 * part);
    const startMs = performance.now();
    await server.call("FLUSHALL");
    const flushSeconds = (performance.now() - startMs) / 1000;
    await sleep(run.scaled(AFTER_FLUSH_MS));
    return {
      [`an RDB file of ${count(size / MIB)} MiB`]: {
        "loading, s": server.startMs / 1000,
        residentMib,
        "`FLUSHALL`, s": flushSeconds,
        "RSS later, MiB": server.residentBytes() / MIB,
      },
    };
  });
}

/** Clients get keys from five times as many as fit, and set those that are missing. */
async function measureHitRatio(
  { scaled }: Run,
  program: Program,
): Promise<RowFigures> {
  const mib = scaled(12 * 1024);
  // With its key and header, such a value fills one of jemalloc's size classes.
  const bytes = 4000;
  const capacity = Math.floor(mib * MIB / bytes);
  await using server = await ServerProcess.start(program, [
    ...["--maxmemory", `${mib}mb`, "--maxmemory-policy", "allkeys-lru"],
  ]);
  const onMiss = { send: `SET ${KEY} <text:${bytes}>` };
  using load = new Load(
    [{ port: server.port }],
    {
      variables: keys(5 * capacity, { zipf: 0.8 }),
      operations: [{ send: `GET ${KEY}`, expect: `$${bytes}`, onMiss }],
    },
    { connections: 4, pipeline: 64 },
  );
  load.run({ operations: 3 * capacity });
  if (!(await server.info()).evicted_keys) {
    throw new Error("the cache is not full");
  }
  const { misses } = load.run({ operations: capacity });
  return {
    [`\`allkeys-lru\` in ${count(mib)} MiB`]: {
      "hits, %": 100 - 100 * misses / capacity,
      "peak RSS, MiB": server.takePeakMib(),
    },
  };
}

export const CAPACITY: Suite = {
  name: "capacity",
  summary:
    "150 million keys, a 10 GiB RDB file and a 12 GiB cache; needs 24 GB",
  rounds: 1,
  seconds: SECONDS,
  takes: ["scale", "seconds"],
  cases: (run) => [
    scenario(
      "many-keys",
      run.programs,
      run.rounds,
      (p) => measureManyKeys(run, p),
    ),
    { name: "rdb", measure: () => measureSnapshotLoad(run) },
    scenario(
      "hit-ratio",
      run.programs,
      run.rounds,
      (p) => measureHitRatio(run, p),
    ),
    scenario(
      "large-hash",
      run.programs.filter(({ kind }) => kind === "aikv"),
      run.rounds,
      (p) => measureLargeHash(run, p),
    ),
  ],
};
