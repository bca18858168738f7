/** The LSM engine with more data than memory beside Kvrocks, and with less beside an AOF. */

import { type Data, KEY, keys, strings } from "../load/data.ts";
import type { Operation, Variables } from "../load/traffic.ts";
import type { Deployment, Lineup } from "../runner/lineup.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { tuned, withTuned } from "../runner/tuning.ts";
import {
  TURN_SECONDS,
  type Workload,
  workloadSuite,
} from "../runner/workload.ts";
import {
  deviceBytesOf,
  dropPageCache,
  fillPageCache,
  startKvrocks,
  startLsm,
} from "../servers/disk.ts";
import { ServerProcess } from "../servers/process.ts";
import { findProgram, requireProgram } from "../servers/programs.ts";
import { MIB } from "../servers/server.ts";
import type { Figures } from "../runner/results.ts";
import { type RowFigures, scenario } from "../runner/rounds.ts";

const CONNECTIONS = 16;
const DEVICE_CONNECTIONS = 50;
const MAXMEMORY_MIB_MIN = 32;
/** From the device: 300 collections, of about nine times this memory. */
const DEVICE_MAXMEMORY_MIB = 64;
const DEVICE_DATA_MIB = 572;
const ELEMENTS = 20_000;
const ELEMENT_BYTES = 100;
const AMPLE_MIB = 2048;
/** These workloads also run with a page cache that is dropped only every so many seconds. */
const PARTLY_WARM = ["get", "hget", "hset", "zrangebyscore", "zadd"];
const PARTLY_WARM_SECONDS = 3;
/** These also run after this share of the members has moved, by when most delta chains have been consolidated. */
const AGED = ["zrangebyscore", "zadd"];
const AGED_SHARE = 1 / 5;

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

/** With short turns, the page cache never holds more than a small part of the data. */
function onDevice(
  title: string,
  isPeer: boolean,
  server: ServerProcess,
): Deployment {
  let [startBytes, startCommands] = [0, 0];
  const commands = async (): Promise<number> =>
    (await server.info()).total_commands_processed;
  return {
    title,
    isPeer,
    servers: [server],
    async beforeRound(): Promise<void> {
      startCommands = await commands();
      startBytes = deviceBytesOf(server.pid);
    },
    beforeTurn: () => dropPageCache(server.directory),
    async afterRound(): Promise<Figures> {
      const bytes = deviceBytesOf(server.pid) - startBytes;
      const count = await commands() - startCommands;
      await server.untilIdle();
      return { "device bytes per command": bytes / count };
    },
  };
}

function besideKvrocks(
  maxmemoryMib: number,
  deploy: typeof onDisk = onDisk,
): Lineup {
  return async ({ options, programs }, stack) => {
    const kvrocks = options.kvrocks === undefined
      ? findProgram("kvrocks")
      : requireProgram("kvrocks", options.kvrocks);
    const sides: Deployment[] = [];
    for (const program of programs.filter(({ kind }) => kind === "aikv")) {
      const server = stack.use(await startLsm(program, maxmemoryMib));
      sides.push(deploy(program.title, program.isPeer, server));
    }
    // From a device, one worker always loses, and blocks of the default 16 KiB lose point reads.
    const variants = kvrocks === undefined
      ? []
      : deploy === onDevice
      ? [kvrocks, tuned(kvrocks, "rocksdb.block_size 4096")]
      : withTuned([kvrocks]);
    for (const program of variants) {
      const server = stack.use(await startKvrocks(program, maxmemoryMib));
      sides.push(deploy(program.title, true, server));
    }
    return sides;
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

function stringWorkloads({ scaled }: Run, deploy?: typeof onDisk): Workload[] {
  const count = scaled(4_000_000);
  const common = {
    connections: CONNECTIONS,
    pipelines: [16, 1],
    lineup: besideKvrocks(Math.max(MAXMEMORY_MIB_MIN, scaled(512)), deploy),
    data: [strings(count, halfNoise(400))],
  };
  const get = { send: `GET ${KEY}`, expect: "$400" };
  const set = { send: `SET ${KEY} ${halfNoise(400)}`, expect: "+OK" };
  return ([
    ["get", "`GET`, uniform", keys(count), [get]],
    ["get-zipf", "`GET`, Zipf", keys(count, { zipf: 0.99 }), [get]],
    ["get-set", "half `SET`, uniform", keys(count), [get, set]],
    ["set", "`SET` of existing keys", keys(count), [set]],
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
  (run) =>
    [
      ...stringWorkloads(run),
      ...collectionWorkloads(
        run.scaled(320),
        besideKvrocks(MAXMEMORY_MIB_MIN),
        "",
      ),
      ...collectionWorkloads(
        run.scaled(20),
        BESIDE_MEMORY_ENGINE,
        "-in-memory",
      ),
    ].map((workload) => ({ ...workload, turnSeconds: TURN_SECONDS })),
  "builds",
);

/** Documents of 2 MB, of which each command reads or changes one member. */
function jsonWorkloads(dataMib: number, lineup: Lineup): Workload[] {
  const variables: Variables = {
    c: { count: Math.ceil(dataMib / 2), digits: 6 },
    n: { count: ELEMENTS, digits: 10 },
  };
  const members = Array.from(
    { length: ELEMENTS },
    (_, n) =>
      `"m${String(n).padStart(10, "0")}":"${
        (n * 2654435761).toString(36).repeat(9)
      }"`,
  );
  const send = `JSON.SET c:<c> $ {${members.join()}}`;
  const data: Data = [{ send, variables, each: ["c"] }];
  return Object.entries({
    "json-get": { send: "JSON.GET c:<c> $.m<n>", expect: "$" },
    "json-set": { send: 'JSON.SET c:<c> $.m<n> "<n>"', expect: "+OK" },
  }).map(([name, operation]) => ({
    name,
    label: name,
    pipelines: [1],
    lineup,
    data,
    variables,
    operations: [operation],
  }));
}

/** The limit of the device: `fio`'s random reads of 4 KiB, past the page cache. */
async function measureDevice(seconds: number): Promise<RowFigures> {
  const directory = await Deno.makeTempDir({ prefix: "aikv-bench-" });
  const rows: Record<string, Figures> = {};
  try {
    for (const depth of [1, DEVICE_CONNECTIONS]) {
      const args = [
        ...["--name=reads", `--directory=${directory}`, "--size=1g"],
        ...["--rw=randread", "--bs=4k", "--direct=1", "--ioengine=libaio"],
        ...[`--iodepth=${depth}`, `--runtime=${Math.ceil(seconds)}`],
        ...["--time_based", "--output-format=json"],
      ];
      const { stdout } = await new Deno.Command("fio", { args }).output();
      const [job] = JSON.parse(new TextDecoder().decode(stdout)).jobs;
      rows[`random reads, ${depth} at a time`] = { "reads/s": job.read.iops };
    }
    return rows;
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

function withPartlyWarm(workload: Workload): Workload[] {
  if (!PARTLY_WARM.includes(workload.name)) return [workload];
  return [workload, {
    ...workload,
    name: `${workload.name}-warm`,
    label: `${workload.label}, partly warm`,
    pipelines: [1],
    beforeTurnSeconds: PARTLY_WARM_SECONDS,
  }];
}

function agedWorkloads(collections: readonly Workload[]): Workload[] {
  const fresh = collections.filter(({ name }) => AGED.includes(name));
  const variables = fresh[0].variables!;
  const times = Math.ceil(variables.c.count * ELEMENTS * AGED_SHARE);
  const data: Data = [...fresh[0].data, { send: ZADD, variables, times }];
  return fresh.map((workload) => ({
    ...workload,
    name: `${workload.name}-aged`,
    label: `${workload.label}, aged`,
    data,
    continues: workload.data,
  }));
}

const ON_DEVICE: Suite = workloadSuite(
  "lsm-device",
  "the LSM engine beside Kvrocks, with the files out of the page cache; needs fio",
  ["kvrocks"],
  (run) => {
    const lineup = besideKvrocks(DEVICE_MAXMEMORY_MIB, onDevice);
    const collections: Workload[] = collectionWorkloads(
      run.scaled(DEVICE_DATA_MIB),
      lineup,
      "",
    )
      .map((workload) => ({ ...workload, pipelines: [1] }));
    return [
      ...stringWorkloads(run, onDevice).filter(({ name }) =>
        name !== "get-zipf"
      ),
      ...collections.toSpliced(
        collections.findIndex(({ name }) => name === "zadd") + 1,
        0,
        ...agedWorkloads(collections),
      ),
      ...jsonWorkloads(run.scaled(DEVICE_DATA_MIB), lineup),
    ].flatMap(withPartlyWarm).map((workload) => ({
      ...workload,
      connections: DEVICE_CONNECTIONS,
      turnSeconds: TURN_SECONDS,
    }));
  },
  "builds",
);

export const LSM_DEVICE: Suite = {
  ...ON_DEVICE,
  cases: async (run) => [
    scenario(
      "fio",
      [{ title: "fio", isPeer: true }],
      1,
      () => measureDevice(run.seconds),
    ),
    ...await ON_DEVICE.cases(run),
  ],
};
