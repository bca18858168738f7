/**
 * Measures commands on large collections with the LSM engine:
 *
 *   deno run --allow-all bench/collections.ts [--kvrocks PATH] [--server PATH]
 *     [--only disk|memory] [--types hash,set,zset,list,stream] [--maxmemory-mib N]
 *     [--ratio N] [--fitting-mib N] [--elements N] [--element-bytes N] [--clients N]
 *     [--pipelines N,N] [--seconds N] [--rounds N]
 *
 * `disk`: beside Kvrocks, with `ratio` times `maxmemory` of each type. `memory`: beside
 * the memory engine with an AOF, with `fitting-mib` of each type and ample memory.
 * Each type gets new servers. Loading is counted in elements. Rounds are as in
 * `kvrocks.ts`.
 */

import { parseArgs } from "node:util";
import {
  collectionTypes,
  fillCollections,
  randomOperations,
  type Shape,
} from "./_collection_load.ts";
import {
  measure,
  measureRounds,
  type Result,
  resultHeading,
  resultRow,
  startKvrocks,
  startLsm,
} from "./_disk_servers.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { markdownTable } from "./_statistics.ts";
import { sendPipelines } from "./_template_load.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    kvrocks: { ...text, default: "kvrocks" },
    server: { ...text, default: DEFAULT_SERVER },
    only: text,
    types: { ...text, default: "hash,set,zset,list,stream" },
    "maxmemory-mib": { ...text, default: "64" },
    ratio: { ...text, default: "10" },
    "fitting-mib": { ...text, default: "50" },
    elements: { ...text, default: "20000" },
    "element-bytes": { ...text, default: "400" },
    clients: { ...text, default: "16" },
    pipelines: { ...text, default: "1,16" },
    seconds: { ...text, default: "1" },
    rounds: { ...text, default: "3" },
  },
});

const MIB = 1024 * 1024;
const MAXMEMORY_MIB = Number(values["maxmemory-mib"]);
const AMPLE_MIB = 2048;
const ELEMENT_BYTES = Number(values["element-bytes"]);
const PIPELINES = values.pipelines.split(",").map(Number);
const TYPES = collectionTypes(ELEMENT_BYTES);

type Start = (label: string) => Promise<BenchServer>;

/** Prints a table for two servers with this much data of each type. */
async function compare(
  sides: Record<string, Start>,
  dataMib: number,
): Promise<void> {
  const elements = Number(values.elements);
  const shape: Shape = {
    collections: Math.ceil(dataMib * MIB / (elements * ELEMENT_BYTES)),
    elements,
    elementBytes: ELEMENT_BYTES,
  };
  console.log(`\n${JSON.stringify(shape)}`);
  console.log(markdownTable([resultHeading(Object.keys(sides))]));
  for (const name of values.types.split(",")) {
    await using stack = new AsyncDisposableStack();
    const servers: BenchServer[] = [];
    const loading: Result[][] = [];
    for (const [label, start] of Object.entries(sides)) {
      const server = stack.use(await start(label));
      servers.push(server);
      loading.push([
        await measure(
          server,
          () => fillCollections(server, TYPES[name], shape),
        ),
      ]);
    }
    console.log(resultRow(`loading, ${name}`, loading));
    const loads = TYPES[name].operations.flatMap((operation) =>
      PIPELINES.map((pipeline) => ({ operation, pipeline }))
    );
    for (const { operation, pipeline } of loads) {
      const results = await measureRounds(
        servers,
        (server, seconds) =>
          sendPipelines(
            server,
            Number(values.clients),
            randomOperations(
              operation,
              shape,
              pipeline,
              seconds,
            ),
          ),
        {
          rounds: Number(values.rounds),
          seconds: Number(values.seconds),
          isWriting: operation.isWriting,
        },
      );
      console.log(
        resultRow(`${operation.name}, pipeline ${pipeline}`, results),
      );
    }
  }
}

console.log(JSON.stringify(machineFacts()));
if (values.only !== "memory") {
  await compare({
    AiKv: (label) => startLsm(label, values.server, MAXMEMORY_MIB),
    Kvrocks: () => startKvrocks(values.kvrocks, MAXMEMORY_MIB),
  }, MAXMEMORY_MIB * Number(values.ratio));
}
if (values.only !== "disk") {
  await compare({
    LSM: (label) => startLsm(label, values.server, AMPLE_MIB),
    AOF: (label) =>
      BenchServer.start(label, values.server, ["--appendonly", "yes"]),
  }, Number(values["fitting-mib"]));
}
