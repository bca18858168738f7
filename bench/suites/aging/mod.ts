/**
 * Whether a server gets worse with use. An old server's last round is compared with the
 * third round of two others, which run at the same time. A young one has leaked nothing,
 * but may still be compiling. A warm one has run as long as the old one, and was emptied.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { fill, KEY, keys, strings } from "../../load/data.ts";
import type { Figures, Measured } from "../../runner/results.ts";
import { inTurn } from "../../runner/rounds.ts";
import { geometricMean } from "../../runner/statistics.ts";
import type { Case, Run, Suite } from "../../runner/suite.ts";
import { MIB, type Server } from "../../servers/server.ts";
import { Passes, prepare } from "../commands/passes.ts";
import { AgingServer, runRound } from "./aging_server.ts";
import { CHURN_GROUPS } from "./churn.ts";
import {
  AGING_ROUNDS,
  BASELINE_ROUND,
  type Engine,
  ENGINES,
} from "./schedule.ts";
import {
  agingApplications,
  agingChurn,
  type AgingWorkload,
} from "./workloads.ts";

/** The scales of churn: of a group, of one kind alone, and of all kinds together. */
const GROUP_SCALE = 8;
const KIND_SCALE = 32;
const ALL_SCALE = 2;
const ALL = "everything";
const MASS_DELETION_KEYS = 100_000;
const FORM_MS = 5;
/** V8 shrinks an idle heap within this time. During the mass deletion, only the others have been idle. */
const IDLE_MS = 25_000;

const ENGINE_LABELS: Readonly<Record<Engine, string>> = {
  memory: "memory engine",
  lsm: "LSM engine",
};

/** A row with the figures of the young, the warm and the old server, in this order. */
function rowOf(run: Run, label: string, all: readonly Figures[]): Measured {
  const titles = [
    `${run.programs[0].title} in its third round`,
    "warm, in its third",
    "in its last",
  ];
  return {
    label,
    sides: all.map((figures, side) => ({
      title: titles[side],
      isPeer: false,
      figures: Object.fromEntries(
        Object.entries(figures).map(([name, value]) => [name, [value]]),
      ),
    })),
  };
}

function deleteEnMasse({ scaled }: Run, { port }: Server): void {
  const count = scaled(MASS_DELETION_KEYS);
  fill(port, strings(count, "<text:100> EX 2592000"));
  fill(port, { send: `DEL ${KEY}`, variables: keys(count), each: ["key"] });
}

/** For each server, the geometric mean of the CPU times of all forms, and its memory after a pause. */
async function runEveryCommand(
  { scaled }: Run,
  servers: readonly Server[],
): Promise<Figures[]> {
  // The forms need the command table, which takes a second to load.
  const { FORMS } = await import("../commands/forms.ts");
  const times = new Map(servers.map((server) => [server, [] as number[]]));
  for (const [index, form] of FORMS.entries()) {
    const prepared = prepare(form);
    for (const server of inTurn(servers, index)) {
      using passes = new Passes(server, prepared);
      // FLUSHALL would also remove what the server's history has left behind.
      passes.setUp({ keepsData: true });
      times.get(server)!.push(passes.measure(FORM_MS).cpuUs);
      passes.deleteFixture();
    }
  }
  await sleep(Math.min(IDLE_MS, scaled(IDLE_MS)));
  return servers.map((server) => ({
    residentMib: server.residentBytes() / MIB,
    cpuUs: geometricMean(times.get(server)!),
  }));
}

async function* measure(
  run: Run,
  workload: AgingWorkload,
  engine: Engine,
): AsyncIterable<Measured> {
  await using stack = new AsyncDisposableStack();
  await using clients = new AsyncDisposableStack();
  await using warmUpClients = new AsyncDisposableStack();
  const start = (owner: AsyncDisposableStack): Promise<AgingServer> =>
    AgingServer.start(run.programs[0], engine, workload, stack, owner);
  const [warm, old] = [await start(warmUpClients), await start(clients)];
  for (let round = BASELINE_ROUND; round < run.rounds; round++) {
    await runRound([warm, old]);
  }
  await warmUpClients.disposeAsync();
  await warm.startOver(clients);
  const all = [await start(clients), warm, old];
  for (let round = 0; round < BASELINE_ROUND; round++) await runRound(all);
  const row = (label: string, figures: readonly Figures[]): Measured =>
    rowOf(run, `${label}, ${ENGINE_LABELS[engine]}`, figures);
  yield row(workload.label, all.map(({ figures }) => figures));
  if (workload.name !== ALL) return;
  await clients.disposeAsync();
  deleteEnMasse(run, old.server);
  yield row(
    "Every command after that and a mass deletion",
    await runEveryCommand(run, all.map(({ server }) => server)),
  );
}

function casesOf(run: Run): Case[] {
  const kinds = Object.values(CHURN_GROUPS).flat();
  const workloads: AgingWorkload[] = [
    ...agingApplications(run),
    ...Object.entries(CHURN_GROUPS).map(([name, some]) =>
      agingChurn(run, name, some, GROUP_SCALE)
    ),
    agingChurn(run, ALL, kinds, ALL_SCALE),
    ...kinds.map((kind) => ({
      ...agingChurn(run, kind.name, [kind], KIND_SCALE),
      isOptional: true,
    })),
  ];
  return workloads.flatMap((workload) =>
    ENGINES.map((engine) => ({
      name: `${workload.name}-${engine}`,
      aliases: workload.isOptional ? [workload.name] : [workload.name, engine],
      isOptional: workload.isOptional,
      measure: () => measure(run, workload, engine),
    }))
  );
}

export const AGING: Suite = {
  name: "aging",
  summary: "memory, disk and CPU time after twenty turnovers of the data",
  rounds: AGING_ROUNDS,
  takes: ["scale"],
  runs: "one build",
  cases: casesOf,
};
