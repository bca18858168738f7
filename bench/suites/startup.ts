/** The cost of the process itself: its start, and its memory beyond the data. */

import { fileURLToPath } from "node:url";
import { sleep } from "../../src/base/sleep.ts";
import { fill, KEY, keys, strings } from "../load/data.ts";
import { Load } from "../load/load.ts";
import type { Figures } from "../runner/results.ts";
import { scenario } from "../runner/rounds.ts";
import { ROUNDS, type Suite } from "../runner/suite.ts";
import { untilZero } from "../servers/disk.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { MIB, type Server } from "../servers/server.ts";

const SETTLE_MS = 1500;
const VALUE_BYTES = 400;
const LISTENER = {
  title: "Deno listener",
  path: Deno.execPath(),
  isPeer: true,
};

function startListener(): Promise<ServerProcess> {
  const url = new URL("../servers/listener.ts", import.meta.url);
  return ServerProcess.launch(LISTENER, (port) => [
    ...["run", "--quiet", "--no-config", "--allow-net=127.0.0.1"],
    ...[fileURLToPath(url), String(port)],
  ]);
}

async function restingMib(server: Server): Promise<number> {
  await sleep(SETTLE_MS);
  return server.residentBytes() / MIB;
}

async function measureStart(side: Program | typeof LISTENER): Promise<Figures> {
  await using server =
    await ("kind" in side ? ServerProcess.start(side) : startListener());
  return {
    startMs: server.startMs,
    "CPU to start, ms": server.cpuUs() / 1000,
    residentMib: await restingMib(server),
    "of it anonymous, MiB": server.residentBytes("RssAnon") / MIB,
  };
}

export const STARTUP: Suite = {
  name: "startup",
  summary:
    "start-up time and idle memory, beside a Deno program that only listens",
  rounds: ROUNDS,
  takes: [],
  cases: ({ programs, rounds }) => [
    scenario("idle", [...programs, LISTENER], rounds, async (side) => (
      { "an empty server": await measureStart(side) }
    )),
  ],
};

/** Sends a command of the fast lane, one with a handler, and a script. None adds a key. */
function serveRequests({ port }: Server, operations: number): void {
  const mix = [
    { send: `GET ${KEY}`, mayMiss: true },
    { send: "PUBLISH channel message" },
    { send: `EVAL return(redis.call('GET',KEYS[1])) 1 ${KEY}`, mayMiss: true },
  ];
  const traffic = { variables: keys(100_000), operations: mix };
  using load = new Load([{ port }], traffic, { connections: 50, pipeline: 16 });
  load.run({ operations });
}

async function measureFootprint(
  program: Program,
  engine: string,
  maxmemoryMib: number,
  requests: number,
): Promise<Figures> {
  await using server = await ServerProcess.start(program, [
    ...["--storage-engine", engine, "--maxmemory", `${maxmemoryMib}mb`],
    ...["--maxmemory-policy", "allkeys-lru"],
  ]);
  serveRequests(server, requests);
  const warmMib = await restingMib(server);
  const count = Math.ceil(2 * maxmemoryMib * MIB / VALUE_BYTES);
  fill(server.port, strings(count, `<text:${VALUE_BYTES}>`));
  await server.call("BGSAVE");
  serveRequests(server, requests);
  await untilZero(server, "rdb_bgsave_in_progress");
  return {
    "empty after a load, MiB": warmMib,
    "peak beyond `maxmemory`, MiB": server.takePeakMib() - maxmemoryMib,
  };
}

export const FOOTPRINT: Suite = {
  name: "footprint",
  summary: "AiKv's memory beyond its data under load, with each engine",
  rounds: 1,
  runs: "builds",
  takes: ["scale"],
  cases: ({ programs, rounds, scaled }) =>
    ["memory", "lsm"].flatMap((engine) =>
      [256, 1024].map((size) => {
        const sides = programs.filter(({ kind }) => kind === "aikv");
        const [mib, requests] = [scaled(size), scaled(720_000)];
        return scenario(`${engine}-${size}`, sides, rounds, async (side) => ({
          [`${engine} engine, \`maxmemory ${mib}mb\``]: await measureFootprint(
            side,
            engine,
            mib,
            requests,
          ),
        }));
      })
    ),
};
