/** The cost of the append-only file, of a snapshot, and of continuous backup. */

import { resolve } from "node:path";
import { beside, probe } from "../load/background.ts";
import { fill, KEY, keys, strings } from "../load/data.ts";
import { count } from "../runner/format.ts";
import type { Lineup } from "../runner/lineup.ts";
import type { Figures } from "../runner/results.ts";
import { scenario } from "../runner/rounds.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { type Workload, workloadSuite } from "../runner/workload.ts";
import { until } from "../servers/client.ts";
import { saveSnapshot } from "../servers/disk.ts";
import { ServerProcess, temporaryDirectory } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { MIB } from "../servers/server.ts";

const SET = { send: `SET ${KEY} <text:32>`, expect: "+OK" };
const BACKUP_START_SECONDS_MAX = 60;

function writes({ scaled }: Run, name: string, label: string): Workload {
  const variables = keys(scaled(100_000));
  return {
    name,
    label,
    pipelines: [16, 1],
    data: [],
    variables,
    operations: [SET],
  };
}

/** A probe's latency and the growth of memory, while another client sets and gets keys. */
async function measureSnapshot(
  program: Program,
  size: number,
): Promise<Figures> {
  await using server = await ServerProcess.start(program);
  fill(server.port, strings(size));
  let figures: Figures = {};
  await beside({
    port: server.port,
    traffic: {
      variables: keys(size),
      operations: [SET, { send: `GET ${KEY}` }],
    },
    clients: { connections: 1, pipeline: 100 },
  }, async () => {
    server.takePeakMib();
    const beforeMib = server.residentBytes() / MIB;
    const latency = await probe(server, () => saveSnapshot(server));
    // The pages that a forked child keeps are not in its parent's resident memory.
    const childMib = program.kind === "aikv"
      ? 0
      : (await server.info()).rdb_last_cow_size / MIB;
    const growth = (server.takePeakMib() + childMib) / beforeMib - 1;
    figures = { ...latency, "memory growth, %": 100 * growth };
  });
  return figures;
}

const LOGS: Suite = workloadSuite(
  "persistence",
  "SET with an append-only file; latency and memory during BGSAVE",
  ["save-keys"],
  (run) =>
    ["everysec", "always"].map((policy) => ({
      ...writes(run, policy, `\`SET\`, \`appendfsync ${policy}\``),
      profile: { config: { appendfsync: policy, appendonly: "yes" } },
    })),
);

export const PERSISTENCE: Suite = {
  ...LOGS,
  async cases(run) {
    const size = run.scaled(run.options["save-keys"] ?? 1_000_000);
    const label = `\`BGSAVE\` of ${count(size)} keys`;
    return [
      ...await LOGS.cases(run),
      scenario("snapshot", run.programs, run.rounds, async (program) => (
        { [label]: await measureSnapshot(program, size) }
      )),
    ];
  },
};

/** Two servers with this engine, of which `aikv-backup` archives the first. */
function withAndWithoutBackup(engine: string): Lineup {
  return async ({ programs: [program] }, stack) => {
    const options = ["--storage-engine", engine];
    const archived = stack.use(await ServerProcess.start(program, options));
    const plain = stack.use(await ServerProcess.start(program, options));
    const archive = await temporaryDirectory(stack);
    const backup = new Deno.Command(resolve(program.path, "../aikv-backup"), {
      args: [
        "run",
        "--archive",
        archive,
        "--from",
        `127.0.0.1:${archived.port}`,
      ],
      stdout: "null",
    });
    stack.use(backup.spawn());
    const age = async (): Promise<number> =>
      (await archived.info()).backup_age_seconds;
    await until(
      async () => await age() >= 0,
      "the backup did not start",
      BACKUP_START_SECONDS_MAX,
    );
    return [
      {
        title: `${program.title} with backup`,
        isPeer: false,
        servers: [archived],
        afterRound: async () => ({ "age of the backup, s": await age() }),
      },
      { title: "without", isPeer: true, servers: [plain] },
    ];
  };
}

export const BACKUP: Suite = workloadSuite(
  "backup",
  "SET with and without continuous backup",
  [],
  (run) =>
    ["memory", "lsm"].map((engine) => ({
      ...writes(run, engine, `\`SET\`, ${engine} engine`),
      lineup: withAndWithoutBackup(engine),
    })),
  "one build",
);
