/** The LSM engine with more data than memory beside Kvrocks, and with less beside an AOF. */

import { type Data, KEY, keys, strings } from "../load/data.ts";
import type { Operation, Variables } from "../load/traffic.ts";
import type { Deployment, Lineup } from "../runner/lineup.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { type Workload, workloadSuite } from "../runner/workload.ts";
import { fillPageCache, startKvrocks, startLsm } from "../servers/disk.ts";
import { ServerProcess } from "../servers/process.ts";
import { findProgram, requireProgram } from "../servers/programs.ts";
import { MIB } from "../servers/server.ts";

const CONNECTIONS = 16;
const MAXMEMORY_MIB_MIN = 32;
const ELEMENTS = 20_000;
const ELEMENT_BYTES = 100;
const AMPLE_MIB = 2048;

/** Half of a value is noise: as compressible as those of RocksDB's `db_bench`. */
export function halfNoise(bytes: number): string {
  return `<noise:${bytes / 2}>${"v".repeat(bytes / 2)}`;
}

function onDisk(
  title: string,
  isPeer: boolean,
  server: ServerProcess,
): Deployment {
  return {
    title,
    isPeer,
    servers: [server],
    beforeRound: () => fillPageCache(server.directory),
    afterRound: () => server.untilIdle(),
  };
}

function besideKvrocks(maxmemoryMib: number): Lineup {
  return async ({ options, programs }, stack) => {
    const kvrocks = options.kvrocks === undefined
      ? findProgram("kvrocks")
      : requireProgram("kvrocks", options.kvrocks);
    const sides: Deployment[] = [];
    for (const program of programs.filter(({ kind }) => kind === "aikv")) {
      const server = stack.use(await startLsm(program, maxmemoryMib));
      sides.push(onDisk(program.title, program.isPeer, server));
    }
    if (kvrocks === undefined) return sides;
    const server = stack.use(await startKvrocks(kvrocks, maxmemoryMib));
    return [...sides, onDisk(kvrocks.title, true, server)];
  };
}

const BESIDE_MEMORY_ENGINE: Lineup = async ({ programs: [program] }, stack) => {
  const lsm = stack.use(await startLsm(program, AMPLE_MIB));
  const aof = stack.use(
    await ServerProcess.start(program, ["--appendonly", "yes"]),
  );
  return [
    onDisk(`${program.title}, LSM engine`, false, lsm),
    onDisk("memory engine with an AOF", true, aof),
  ];
};

function stringWorkloads({ scaled }: Run): Workload[] {
  const count = scaled(4_000_000);
  const common = {
    connections: CONNECTIONS,
    pipelines: [16, 1],
    lineup: besideKvrocks(Math.max(MAXMEMORY_MIB_MIN, scaled(512))),
    data: [strings(count, halfNoise(400))],
  };
  const get = { send: `GET ${KEY}`, expect: "$400" };
  const set = { send: `SET ${KEY} ${halfNoise(400)}`, expect: "+OK" };
  return ([
    ["get", "`GET`, uniform", keys(count), [get]],
    ["get-zipf", "`GET`, Zipf", keys(count, { zipf: 0.99 }), [get]],
    ["get-set", "half `SET`, uniform", keys(count), [get, set]],
  ] as const).map(([name, label, variables, operations]) => (
    { ...common, name, label, variables, operations }
  ));
}

const MEMBER = `<n><text:${ELEMENT_BYTES - 10}>`;
const VALUE = halfNoise(ELEMENT_BYTES);
const HSET = `HSET c:<c> <n> ${VALUE}`;
const ZADD = `ZADD c:<c> <score> ${MEMBER}`;
const XADD = `XADD c:<c> * f ${VALUE}`;

/** For each type, the command that adds an element, and the operations by name. */
const TYPES: readonly (readonly [string, Record<string, Operation>])[] = [
  [HSET, {
    hget: { send: "HGET c:<c> <n>", expect: `$${ELEMENT_BYTES}` },
    hset: { send: HSET, expect: ":0" },
  }],
  [`SADD c:<c> ${MEMBER}`, {
    sismember: { send: `SISMEMBER c:<c> ${MEMBER}`, expect: ":1" },
  }],
  [ZADD, {
    zrangebyscore: { send: "ZRANGEBYSCORE c:<c> <score> +inf LIMIT 0 10" },
    zrank: { send: `ZRANK c:<c> ${MEMBER}`, expect: ":" },
    zadd: { send: ZADD, expect: ":0" },
  }],
  [`RPUSH c:<c> ${VALUE}`, {
    "lpush-rpop": { send: `LPUSH c:<c> ${VALUE}; RPOP c:<c>` },
  }],
  [XADD, {
    "xadd-xreadgroup": {
      send: `${XADD}; XREADGROUP GROUP g c COUNT 1 STREAMS c:<c> >`,
    },
  }],
];

function collectionWorkloads(
  dataMib: number,
  lineup: Lineup,
  suffix: string,
): Workload[] {
  const variables: Variables = {
    c: {
      count: Math.ceil(dataMib * MIB / ELEMENTS / ELEMENT_BYTES),
      digits: 6,
    },
    n: { count: ELEMENTS, digits: 10 },
    score: { count: ELEMENTS },
  };
  const createGroups = {
    send: "XGROUP CREATE c:<c> g 0",
    variables,
    each: ["c"],
  };
  return TYPES.flatMap(([send, operations]) => {
    const data: Data = [
      { send, variables, each: ["c", "n"] },
      ...send === XADD ? [createGroups] : [],
    ];
    return Object.entries(operations).map(([name, operation]) => ({
      name: name + suffix,
      label: name,
      connections: CONNECTIONS,
      pipelines: [16, 1],
      lineup,
      data,
      variables,
      operations: [operation],
    }));
  });
}

export const LSM: Suite = workloadSuite(
  "lsm",
  "strings and collections in the LSM engine, beside Kvrocks",
  ["kvrocks"],
  (run) => [
    ...stringWorkloads(run),
    ...collectionWorkloads(
      run.scaled(320),
      besideKvrocks(MAXMEMORY_MIB_MIN),
      "",
    ),
    ...collectionWorkloads(run.scaled(20), BESIDE_MEMORY_ENGINE, "-in-memory"),
  ],
  "builds",
);
