/** Synchronous replication, and forwarding between the nodes of a cluster. */

import { KEY, keys, strings } from "../load/data.ts";
import type { Deployment, Lineup } from "../runner/lineup.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { type Workload, workloadSuite } from "../runner/workload.ts";
import {
  formCluster,
  formReplicated,
  formShard,
  FORWARDS,
  LOGGED,
  nodeOfSlot,
  tags,
} from "../servers/topologies.ts";
import { ServerProcess } from "../servers/process.ts";
import { measureJobs } from "./bullmq.ts";
import type { Variable, Variables } from "../load/traffic.ts";

/** Rounds are short, because the sides cannot take turns within one. */
export const ROUND_SECONDS = 2;
const NODES = 3;
const TAGS_PER_NODE = 1000;
const SET = `SET ${KEY} <text:32>`;

/** A shard of AiKv, whose replies wait for the replica, and peers whose clients send WAIT. */
const WITH_REPLICA: Lineup = async ({ programs }, stack) => {
  const operations = [{ send: `${SET}; WAIT 1 0`, expect: ":1" }];
  const sides: Deployment[] = [];
  for (const program of programs) {
    const { title, isPeer } = program;
    sides.push(
      program.kind === "aikv"
        ? { title, isPeer, servers: await formShard(stack, program) }
        : {
          title: `${title} with WAIT`,
          isPeer,
          isNative: true,
          servers: await formReplicated(stack, program),
          adapt: ({ variables }) => ({ variables, operations }),
        },
    );
  }
  return sides;
};

export const REPLICATION: Suite = workloadSuite(
  "replication",
  "SET with a synchronous replica, beside WAIT 1 after each SET",
  [],
  ({ scaled }) => [{
    name: "synchronous",
    label: "`SET` with one replica",
    pipelines: [1],
    lineup: WITH_REPLICA,
    data: [],
    variables: keys(scaled(1_000_000)),
    operations: [{ send: SET, expect: "+OK" }],
  }],
);

const TEN_NAMES = Array.from({ length: 10 }, (_, at) => `k${at}`);
const ten = (value: string): string =>
  TEN_NAMES.map((name) => `key:<${name}>${value}`).join(" ");
export const MGET: string = `MGET ${ten("")}`;
export const MSET: string = `MSET ${ten(" <text:32>")}`;

/** The variables of those two commands. */
export function tenKeys(count: number): Variables {
  return Object.fromEntries(TEN_NAMES.map((name) => [name, keys(count).key]));
}

/** A cluster that forwards, with its clients spread over the nodes, and one server. */
function besideOneServer(...options: string[]): Lineup {
  return async ({ programs }, stack) => {
    const all = [...FORWARDS, ...options];
    const sides: Deployment[] = [];
    for (const program of programs.filter(({ kind }) => kind === "aikv")) {
      const servers = await formCluster(stack, program, NODES, all);
      const targets = servers.map(({ port }) => ({ port }));
      const title = sides.length === 0 ? "three nodes" : program.title;
      sides.push({ title, isPeer: false, servers, targets });
    }
    const single = stack.use(await ServerProcess.start(programs[0], LOGGED));
    return [...sides, { title: "one server", isPeer: true, servers: [single] }];
  };
}

const FORWARDED = besideOneServer();

const tagsOf = (node: number): Variable =>
  tags(TAGS_PER_NODE, (slot) => nodeOfSlot(slot, NODES) === node);

/** Clusters of AiKv and Redis, whose clients send each key to its owner. */
const DIRECT: Lineup = async ({ programs }, stack) => {
  const sides: Deployment[] = [];
  for (const program of programs.filter(({ kind }) => kind !== "valkey")) {
    const { title, isPeer, kind } = program;
    const servers = await formCluster(stack, program, NODES);
    const targets = servers.map(({ port }, node) => (
      { port, variables: { tag: tagsOf(node) } }
    ));
    sides.push({ title, isPeer, isNative: kind !== "aikv", servers, targets });
  }
  return sides;
};

function forwardingWorkloads({ scaled }: Run): Workload[] {
  const count = scaled(100_000);
  const forwarded = {
    lineup: FORWARDED,
    data: [strings(count)],
    variables: { ...keys(count), ...tenKeys(count) },
    warmUpSeconds: 10,
  };
  const reordered = {
    ...forwarded,
    lineup: besideOneServer("--cluster-forward-parallel", "yes"),
  };
  const direct = {
    lineup: DIRECT,
    data: [],
    variables: { tag: tagsOf(0), n: { count: scaled(30) } },
  };
  const transfer = "MULTI; DECR sum:<k0>; INCR sum:<k1>; EXEC";
  const source = "redis.call('DECR',KEYS[1])return(redis.call('INCR',KEYS[2]))";
  const script = `EVAL ${source} 2 sum:<key> hot`;
  const [get, set] = ["GET {<tag>}:<n>", "SET {<tag>}:<n> <text:32>"];
  return ([
    [forwarded, "get", "`GET`", [1], `GET ${KEY}`, "$"],
    [forwarded, "set", "`SET`", [16], SET, "+OK"],
    [forwarded, "mget", "`MGET` of 10 keys", [1], MGET, "*10"],
    [forwarded, "mset", "`MSET` of 10 keys", [1], MSET, "+OK"],
    [forwarded, "transaction", "transfer in `MULTI`", [1], transfer, "*2"],
    [forwarded, "script", "script on a hot key", [1], script, ":"],
    [reordered, "set-parallel", "`SET` in any order", [16], SET, "+OK"],
    [direct, "direct-set", "direct `SET`", [16, 1], set, "+OK"],
    [direct, "direct-get", "direct `GET`", [16, 1], get, "$"],
  ] as const).map(([common, name, label, pipelines, send, expect]) => {
    // A direct `GET` that runs alone finds no keys, on either side.
    const operations = [{ send, expect, mayMiss: name === "direct-get" }];
    return { ...common, name, label, pipelines, operations, connections: 48 };
  });
}

const COMMANDS: Suite = workloadSuite(
  "forwarding",
  "three nodes that forward beside one server, and direct clients beside Redis Cluster",
  [],
  forwardingWorkloads,
);

export const FORWARDING: Suite = {
  ...COMMANDS,
  seconds: ROUND_SECONDS,
  cases: async (run) => [
    ...await COMMANDS.cases(run),
    { name: "bullmq", measure: () => measureJobs(run, FORWARDED, 3) },
  ],
};
