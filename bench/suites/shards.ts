/** Shards behind their shared port, beside as many Redis servers behind twemproxy. */

import { keys, strings } from "../load/data.ts";
import type { Operation } from "../load/traffic.ts";
import type { Deployment, Lineup } from "../runner/lineup.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { tuned } from "../runner/tuning.ts";
import {
  TURN_SECONDS,
  type Workload,
  workloadSuite,
} from "../runner/workload.ts";
import { startTwemproxy } from "../servers/helpers.ts";
import { findFreePort } from "../servers/process.ts";
import {
  formCluster,
  FORWARDS,
  LOGGED,
  startServers,
  writeCertificates,
} from "../servers/topologies.ts";
import { MGET, MSET, ROUND_SECONDS, tenKeys } from "./cluster.ts";
import { GET, SET } from "./rates.ts";

/** What an operation costs on any machine. */
const COUNTS = {
  messages: "cluster_bus_writes",
  "socket calls": "cluster_socket_calls",
  "lock waits": "cluster_transactions_lock_waits",
  retries: "cluster_transactions_retried",
  syncs: "cluster_log_syncs",
};

/** twemproxy has no TLS, so only AiKv's nodes encrypt. */
const besideTwemproxy =
  (hasTls: boolean): Lineup => async ({ options, programs }, stack) => {
    const { shards = 3, twemproxy: path = "/usr/sbin/nutcracker" } = options;
    const sides: Deployment[] = [];
    for (const program of programs) {
      const { title, isPeer, kind } = program;
      if (kind === "aikv") {
        const port = findFreePort();
        const args = [...FORWARDS, "--cluster-shared-port", `${port}`];
        if (hasTls) {
          args.push("--cluster-certificates", await writeCertificates(stack));
        }
        const servers = await formCluster(stack, program, shards, args);
        sides.push({ title, isPeer, servers, targets: [{ port }] });
      } else if (kind === "redis") {
        const plain = { title: `${title} behind twemproxy`, path };
        for (const variant of [plain, tuned(plain, "mbuf-size 512")]) {
          const servers = await startServers(stack, program, shards, LOGGED);
          const proxy = stack.use(await startTwemproxy(variant, servers));
          sides.push({
            title: variant.title,
            isPeer,
            isNative: true,
            hasNoUsers: true,
            servers,
            helpers: [proxy],
            targets: [{ port: proxy.port }],
          });
        }
      }
    }
    return sides;
  };

/** A write and a read for each other core type that twemproxy supports. */
const TYPES: Readonly<Record<string, readonly Operation[]>> = {
  hash: [
    { send: "HSET hash:<key> field <text:32>", expect: ":" },
    { send: "HGET hash:<key> field", expect: "$32", mayMiss: true },
  ],
  list: [
    { send: "LPUSH list:<key> <text:32>", expect: ":" },
    { send: "RPOP list:<key>", expect: "$32", mayMiss: true },
  ],
  set: [
    { send: "SADD set:<key> member", expect: ":" },
    { send: "SISMEMBER set:<key> member", expect: ":" },
  ],
  zset: [
    { send: "ZADD zset:<key> <k0> member", expect: ":" },
    { send: "ZSCORE zset:<key> member", expect: "$", mayMiss: true },
  ],
};

function workloadsOf({ options: { shards = 3 }, scaled }: Run): Workload[] {
  const count = scaled(100_000);
  const common = {
    lineup: besideTwemproxy(false),
    counts: COUNTS,
    data: [strings(count)],
    variables: { ...keys(count), ...tenKeys(count) },
    connections: 48,
    pipelines: [16, 1],
    warmUpSeconds: 8,
    turnSeconds: TURN_SECONDS,
  };
  const mget = { pipelines: [1], operations: [{ send: MGET, expect: "*10" }] };
  const mset = { pipelines: [1], operations: [{ send: MSET, expect: "+OK" }] };
  return [
    ...Object.entries({ string: [GET, SET], ...TYPES }).map((
      [name, operations],
    ) => ({
      name,
      // The first workload meets cold servers.
      ...name === "string" && { warmUpSeconds: 16 },
      label: operations.map(({ send }) => `\`${send.split(" ")[0]}\``).join(
        " and ",
      ),
      operations,
    })),
    {
      name: "acl",
      label: "`GET` and `SET`, restricted user",
      profile: { user: "~key:* +@all -flushall" },
      operations: [GET, SET],
    },
    { ...mget, name: "mget", label: "`MGET` of 10 keys", warmUpSeconds: 12 },
    { ...mset, name: "mset", label: "`MSET` of 10 keys", warmUpSeconds: 30 },
    {
      ...mset,
      name: "one-client",
      label: "one client's `MSET`",
      connections: 1,
    },
    {
      name: "tls",
      label: "`GET` and `SET`, TLS between nodes",
      lineup: besideTwemproxy(true),
      operations: [GET, SET],
      warmUpSeconds: 16,
    },
  ].map((workload) => ({ ...common, ...workload })).map((workload) => ({
    ...workload,
    // Each node compiles its own code, and gets only its share of the load.
    warmUpSeconds: workload.warmUpSeconds * Math.sqrt(Math.max(1, shards / 3)),
  }));
}

export const SHARDS: Suite = {
  ...workloadSuite(
    "shards",
    "three shards beside three Redis servers behind twemproxy",
    ["twemproxy", "shards"],
    workloadsOf,
  ),
  seconds: ROUND_SECONDS,
};
