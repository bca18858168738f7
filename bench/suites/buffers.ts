/** Whether copies of large values on their way in or out cost a cache its keys, and how much memory they take. */

import { sleep } from "../../src/base/sleep.ts";
import { fill, strings } from "../load/data.ts";
import { Load } from "../load/load.ts";
import { encode } from "../load/resp.ts";
import { Sockets } from "../load/sockets.ts";
import { withModules } from "../runner/lineup.ts";
import type { Figures } from "../runner/results.ts";
import { scenario } from "../runner/rounds.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { documentOf, JAVASCRIPT } from "./sweep/documents.ts";

const FILLER_BYTES = 4000;
/** The time for which clients leave their replies unread. */
const UNREAD_MS = 1000;
const LARGE = "large";

interface Workload {
  readonly label: string;
  readonly maxmemoryMb: number;
  /** The bytes of the small keys that must stay. */
  readonly fillerMb: number;
  readonly needsJson?: true;
  run(server: ServerProcess, sockets: Sockets, run: Run): Promise<void>;
}

/** Sends a command on a new connection, and never reads the reply. */
function sendUnread(
  server: ServerProcess,
  sockets: Sockets,
  command: string,
): void {
  sockets.send(sockets.connect(server.port), encode(command));
}

const WORKLOADS: Readonly<Record<string, Workload>> = {
  "slow-readers": {
    label: "10 slow readers of 6 MB",
    maxmemoryMb: 32,
    fillerMb: 10,
    async run(server, sockets): Promise<void> {
      await server.call("SETRANGE", LARGE, 6e6, "v");
      for (let i = 0; i < 10; i++) sendUnread(server, sockets, `GET ${LARGE}`);
      await sleep(UNREAD_MS);
    },
  },
  "busy-readers": {
    label: "50 readers of 2 MB, and a writer",
    maxmemoryMb: 32,
    fillerMb: 10,
    async run(server, _sockets, { scaled }): Promise<void> {
      await server.call("SETRANGE", LARGE, 2e6, "v");
      const operations = [{ send: `GET ${LARGE}` }, { send: "SET small v" }];
      using load = new Load(
        [server],
        { variables: {}, operations },
        { connections: 50, pipeline: 1 },
      );
      load.run({ operations: scaled(2000) });
    },
  },
  "slow-replica": {
    label: "reads during a stalled full sync",
    maxmemoryMb: 400,
    fillerMb: 300,
    async run(server, sockets): Promise<void> {
      await server.call("CONFIG", "SET", "repl-diskless-sync-delay", 0);
      sendUnread(server, sockets, "PSYNC ? -1");
      await sleep(UNREAD_MS);
      const count = Number(await server.call("DBSIZE"));
      fill(server.port, { ...strings(count), send: "TTL key:<key>" });
    },
  },
  "document": {
    label: "`JSON.SET` of 10.7 MB",
    maxmemoryMb: 64,
    fillerMb: 8,
    needsJson: true,
    async run(server, sockets): Promise<void> {
      const { text } = documentOf(10.7e6, JAVASCRIPT);
      const index = sockets.connect(server.port);
      sockets.send(index, encode(["JSON.SET", LARGE, "$", text]));
      sockets.receive(index, new Uint8Array(1000));
      await server.call("JSON.NUMINCRBY", LARGE, "$.records[0].n", 1);
    },
  },
};

async function measure(
  run: Run,
  program: Program,
  workload: Workload,
): Promise<Figures> {
  await using server = await ServerProcess.start(program, [
    ...["--maxmemory", `${workload.maxmemoryMb}mb`],
    ...["--maxmemory-policy", "allkeys-lru"],
  ]);
  using sockets = new Sockets(false);
  const count = run.scaled(workload.fillerMb * 1e6 / FILLER_BYTES);
  fill(server.port, strings(count, `<text:${FILLER_BYTES}>`));
  server.takePeakMib();
  await workload.run(server, sockets, run);
  await server.call("SET", "last", "v");
  return {
    "evicted keys": (await server.info()).evicted_keys,
    "peak RSS, MiB": server.takePeakMib(),
  };
}

export const BUFFERS: Suite = {
  name: "buffers",
  summary: "evictions and memory while large values are in transit",
  rounds: 1,
  takes: ["scale", "modules"],
  cases: (run) =>
    Object.entries(WORKLOADS).map(([name, workload]) =>
      scenario(
        name,
        workload.needsJson ? withModules(run) : run.programs,
        run.rounds,
        async (program) => ({
          [`${workload.label}, \`maxmemory ${workload.maxmemoryMb}mb\``]:
            await measure(run, program, workload),
        }),
      )
    ),
};
