/** Synchronous replication, and forwarding between the nodes of a cluster. */

import { KEY, keys } from "../load/data.ts";
import type { Target, Variable } from "../load/traffic.ts";
import type { Deployment, Lineup } from "../runner/lineup.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { type Workload, workloadSuite } from "../runner/workload.ts";
import {
  formCluster,
  formPair,
  formShard,
  nodeOfSlot,
  tags,
} from "../servers/topologies.ts";

const NODES = 3;
const TAGS_PER_NODE = 32;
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
          servers: await formPair(stack, program),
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

/** Sides that share one cluster. The last is the one that the others are compared with. */
function onOneCluster(
  targetsOf: (ports: number[]) => Record<string, Target[]>,
): Lineup {
  return async ({ programs: [program] }, stack) => {
    const servers = await formCluster(stack, program, NODES);
    for (const server of servers) {
      await server.call("CONFIG", "SET", "cluster-forward", "yes");
    }
    const sides = Object.entries(targetsOf(servers.map(({ port }) => port)));
    return sides.map(([title, targets], index) => (
      { title, isPeer: index === sides.length - 1, servers, targets }
    ));
  };
}

function forwardingWorkloads({ scaled }: Run): Workload[] {
  const tagsOf = Array.from(
    { length: NODES },
    (_, node) =>
      tags(TAGS_PER_NODE, (slot) => nodeOfSlot(slot, NODES) === node),
  );
  const anywhere: Variable = {
    ...tagsOf[0],
    count: NODES * TAGS_PER_NODE,
    among: tagsOf.flatMap(({ among = [] }) => among),
  };
  const variables = {
    tag: anywhere,
    other: tagsOf[1],
    n: { count: scaled(1000) },
  };
  const to = (port: number, tag: Variable): Target => ({
    port,
    variables: { tag },
  });
  const single = {
    variables,
    connections: 48,
    pipelines: [16, 1],
    data: [{ send: "SET {<tag>}:<n> 1", variables, each: ["tag", "n"] }],
    lineup: onOneCluster((ports) => ({
      "forwarded to all shards": [to(ports[0], anywhere)],
      "to one shard": [to(ports[0], tagsOf[1])],
      "direct": ports.map((port, node) => to(port, tagsOf[node])),
    })),
  };
  const transfer = {
    ...single,
    pipelines: [1],
    lineup: onOneCluster(([port]) => ({
      "forwarded to two shards": [to(port, tagsOf[2])],
      "to one shard": [to(port, tagsOf[1])],
    })),
  };
  const [first, second] = ["{<other>}:<n>", "{<tag>}:<n>"];
  const source = "redis.call('DECR',KEYS[1])return(redis.call('INCR',KEYS[2]))";
  return ([
    [single, "get", `GET ${second}`, "$1"],
    [single, "set", `SET ${second} 1`, "+OK"],
    [
      transfer,
      "transaction",
      `MULTI; DECR ${first}; INCR ${second}; EXEC`,
      "*2",
    ],
    [transfer, "script", `EVAL ${source} 2 ${first} ${second}`, ":"],
  ] as const).map(([common, name, send, expect]) => (
    { ...common, name, label: name, operations: [{ send, expect }] }
  ));
}

export const FORWARDING: Suite = workloadSuite(
  "forwarding",
  "commands, transactions and scripts that one of three nodes forwards",
  [],
  forwardingWorkloads,
  "one build",
);
