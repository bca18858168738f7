/** A master with two replicas beside Redis's, all with append-only files. */

import { keys, strings } from "../load/data.ts";
import type { Deployment, Lineup } from "../runner/lineup.ts";
import { pacedCase } from "../runner/paced.ts";
import type { Figures } from "../runner/results.ts";
import type { Case, Run, Suite } from "../runner/suite.ts";
import { type Workload, workloadSuite } from "../runner/workload.ts";
import { until } from "../servers/client.ts";
import { startEtcd } from "../servers/helpers.ts";
import type { Program } from "../servers/programs.ts";
import {
  formReplicated,
  formShard,
  FORWARDS,
  LOGGED,
  writeCertificates,
} from "../servers/topologies.ts";
import { LIBRARY_WORKLOADS } from "./libraries.ts";
import { GET, idleWorkload, requestsWorkload, SET } from "./rates.ts";

const REPLICAS = 2;
/** `tls` is what `aikv-cluster serve` sets up: etcd, and mutual TLS on all links between servers. */
const STORES = ["file", "etcd", "tls"] as const;
type Store = typeof STORES[number];

async function startAiKv(
  program: Program,
  stack: AsyncDisposableStack,
  store: Store,
): Promise<Deployment> {
  const { title, isPeer } = program;
  const tls = store === "tls" ? await writeCertificates(stack) : undefined;
  const etcd = store === "file" ? undefined : stack.use(await startEtcd(tls));
  const place = `127.0.0.1:${etcd?.port}/bench`;
  const url = tls === undefined
    ? `etcd://${place}`
    : `etcds://${place}?cacert=${tls}/authorities.crt&cert=${tls}/own.crt&key=${tls}/own.key`;
  const servers = await formShard(stack, program, REPLICAS, [
    ...FORWARDS,
    ...["--cluster-secret", crypto.randomUUID()],
    ...etcd ? ["--cluster-store", url] : [],
    ...tls ? ["--cluster-certificates", tls] : [],
  ]);
  if (etcd === undefined) return { title, isPeer, servers };
  let [startUs, startMs] = [0, 0];
  return {
    title,
    isPeer,
    servers,
    helpers: [etcd],
    beforeRound(): void {
      [startUs, startMs] = [etcd.cpuUs(), performance.now()];
    },
    afterRound(): Promise<Figures> {
      const cpuMs = (etcd.cpuUs() - startUs) / 1000;
      const etcdPercent = 100 * cpuMs / (performance.now() - startMs);
      return Promise.resolve({ etcdPercent });
    },
  };
}

async function startRedis(
  program: Program,
  stack: AsyncDisposableStack,
  store: Store,
): Promise<Deployment> {
  const tls = store === "tls" ? await writeCertificates(stack) : undefined;
  const servers = await formReplicated(stack, program, REPLICAS, LOGGED, tls);
  return {
    title: program.title,
    isPeer: true,
    isNative: true,
    servers,
    // The work of a replica that lags belongs to the round.
    async afterRound(): Promise<void> {
      const offset = (await servers[0].info()).master_repl_offset;
      for (const replica of servers.slice(1)) {
        await until(
          async () => (await replica.info()).master_repl_offset >= offset,
          "a replica does not catch up",
        );
      }
    },
  };
}

/** AiKv's replies always wait for its replicas. `adapt` changes the traffic of Redis. */
function lineupOf(store: Store, adapt?: Deployment["adapt"]): Lineup {
  return async ({ programs }, stack) => {
    const sides: Deployment[] = [];
    for (const program of programs) {
      if (program.kind === "aikv") {
        sides.push(await startAiKv(program, stack, store));
      } else if (program.kind === "redis") {
        sides.push({ ...await startRedis(program, stack, store), adapt });
      }
    }
    return sides;
  };
}

function withStore<T extends { name: string; label: string }>(
  store: Store,
  workload: T,
): T {
  const { name, label } = workload;
  return {
    lineup: lineupOf(store),
    ...workload,
    name: `${name}-${store}`,
    aliases: [name, store],
    label: `${label}, ${store === "tls" ? "TLS links, etcd" : store} store`,
  };
}

function pacedCasesOf(run: Run, store: Store): Case[] {
  return [
    idleWorkload("idle", "no connections", 0),
    requestsWorkload(run, {
      name: "get-set-1000",
      title: "`GET` and `SET`",
      perSecond: 1000,
      operations: [GET, SET],
    }),
    ...LIBRARY_WORKLOADS,
  ].map((workload) => pacedCase(run, withStore(store, workload)));
}

function closedLoopsOf({ scaled }: Run, store: Store): Workload[] {
  const count = scaled(100_000);
  const common = { data: [strings(count)], variables: keys(count) };
  const operations = [
    { send: `${SET.send}; WAIT ${REPLICAS} 0`, expect: `:${REPLICAS}` },
  ];
  return [{
    ...common,
    name: "one-client",
    label: `one client's \`SET\`, beside \`WAIT ${REPLICAS}\``,
    lineup: lineupOf(store, ({ variables }) => ({ variables, operations })),
    connections: 1,
    pipelines: [1],
    operations: [SET],
  }, {
    ...common,
    name: "saturated",
    label: "`GET` and `SET`",
    pipelines: [16, 1],
    operations: [GET, SET],
  }].map((workload) => withStore(store, workload));
}

const CLOSED_LOOPS: Suite = workloadSuite(
  "replicas",
  "a master with two replicas beside Redis's, from idle to saturated; needs etcd",
  [],
  (run) => STORES.flatMap((store) => closedLoopsOf(run, store)),
);

export const REPLICAS_SUITE: Suite = {
  ...CLOSED_LOOPS,
  // The closed loops come last, because their servers stay until the suite ends.
  cases: async (run) => [
    ...STORES.flatMap((store) => pacedCasesOf(run, store)),
    ...await CLOSED_LOOPS.cases(run),
  ],
};
