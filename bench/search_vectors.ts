/**
 * Measures KNN queries on an HNSW field through a server, and beside it hnswlib:
 *
 *   deno run --allow-all bench/search_vectors.ts [--count N] [--dimension N]
 *     [--rounds N] [--python PATH] [--keep DIRECTORY] [--server PATH]
 *
 * `--python` names an interpreter that has hnswlib and numpy. `--keep` saves the indexes
 * for later runs with the same count and dimension. Times are CPU time per operation: the
 * server's includes the network and the parsing of queries, whereas hnswlib is called in
 * its own process. Recall is the share of the true ten nearest by cosine.
 */

import { Buffer } from "node:buffer";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { embeddings } from "./_embeddings.ts";
import { DEFAULT_SERVER } from "./_process.ts";
import { inTurn } from "./_rounds.ts";
import {
  cachedFile,
  type Command,
  Peer,
  SearchServer,
  workDirectory,
} from "./_search.ts";
import { markdownTable, median } from "./_statistics.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    count: { ...text, default: "100000" },
    dimension: { ...text, default: "768" },
    rounds: { ...text, default: "5" },
    python: text,
    keep: text,
    server: { ...text, default: DEFAULT_SERVER },
  },
});

const COUNT = Number(values.count);
const DIMENSION = Number(values.dimension);
const M = 16;
const EF_CONSTRUCTION = 200;
const K = 10;
const QUERIES = 1000;
/** The queries whose results are compared with brute force. */
const CHECKED = 200;
/** A filter passes one of so many groups: the remainder of the query's number. */
const GROUP_COUNT = 100;
const EFS = [20, 25, 30, 50, 100];
/** The runtime compiles the server's code during these. */
const WARM_UP_ROUNDS = 2;

/** The CPU time per query, and the IDs that each has found. */
interface Round {
  readonly us: number;
  readonly ids: number[][];
}

interface Side {
  readonly label: string;
  readonly isFiltered: boolean;
  readonly run: () => Promise<Round>;
}

await using directory = await workDirectory(values.keep);
const vectorsPath = `${directory.path}/vectors.f32`;
/** The documents, and then the queries. */
const vectors = new Float32Array(
  cachedFile(
    vectorsPath,
    () => new Uint8Array(embeddings(COUNT + QUERIES, DIMENSION).buffer),
  ).buffer,
);

function bytesOf(index: number): Buffer {
  return Buffer.from(vectors.buffer, 4 * index * DIMENSION, 4 * DIMENSION);
}

function product(one: number, other: number): number {
  const [a, b] = [one * DIMENSION, other * DIMENSION];
  let sum = 0;
  for (let i = 0; i < DIMENSION; i++) sum += vectors[a + i] * vectors[b + i];
  return sum;
}

/** For each checked query, the true nearest of all documents and of those in its group. */
function bruteForce(): { all: number[]; filtered: number[] }[] {
  const ids = Array.from({ length: COUNT }, (_, id) => id);
  const lengths = ids.map((id) => Math.sqrt(product(id, id)));
  return Array.from({ length: CHECKED }, (_, query) => {
    const cosines = ids.map((id) => product(COUNT + query, id) / lengths[id]);
    const order = ids.toSorted((a, b) => cosines[b] - cosines[a]);
    const filtered = order.filter((id) => (id - query) % GROUP_COUNT === 0);
    return { all: order.slice(0, K), filtered: filtered.slice(0, K) };
  });
}

const truths: ReturnType<typeof bruteForce> = JSON.parse(
  new TextDecoder().decode(cachedFile(
    `${directory.path}/nearest.json`,
    () => new TextEncoder().encode(JSON.stringify(bruteForce())),
  )),
);

function recallOf({ isFiltered }: Side, { ids }: Round): number {
  const hits = truths.flatMap(({ all, filtered }, query) =>
    ids[query].filter((id) => (isFiltered ? filtered : all).includes(id))
  );
  return hits.length / CHECKED / K;
}

function* writes(): Generator<Command> {
  for (let id = 0; id < COUNT; id++) {
    yield ["HSET", id, "group", `g${id % GROUP_COUNT}`, "vector", bytesOf(id)];
  }
}

async function serverSides(server: SearchServer): Promise<Side[]> {
  if (await server.client.dbsize() === 0) {
    await server.client.call(
      "FT.CREATE",
      ...["index", "SCHEMA", "group", "TAG", "vector", "VECTOR", "HNSW", 10],
      ...["TYPE", "FLOAT32", "DIM", DIMENSION, "DISTANCE_METRIC", "COSINE"],
      ...["M", M, "EF_CONSTRUCTION", EF_CONSTRUCTION],
    );
    const us = await server.timed(writes());
    console.log(`AiKv: ${us.toFixed(0)} µs per insertion`);
    if (values.keep !== undefined) await server.client.save();
  }
  const sizeMib = (await server.sizesMib("index")).vector_index_sz_mb;
  console.log(`AiKv: ${sizeMib.toFixed(0)} MiB besides the keys`);
  const side = (label: string, ef: number, isFiltered: boolean): Side => {
    const search = (_: unknown, query: number): Command => {
      const filter = isFiltered ? `@group:{g${query % GROUP_COUNT}}` : "*";
      return [
        "FT.SEARCH",
        ...["index", `${filter}=>[KNN ${K} @vector $v EF_RUNTIME ${ef}]`],
        ...["PARAMS", 2, "v", bytesOf(COUNT + query), "NOCONTENT"],
        ...["TIMEOUT", 0, "DIALECT", 2],
      ];
    };
    const run = async (): Promise<Round> => {
      const ids: number[][] = [];
      const us = await server.timed(
        Array.from({ length: QUERIES }, search),
        (reply) => ids.push((reply as string[]).slice(1).map(Number)),
      );
      return { us, ids };
    };
    return { label, isFiltered, run };
  };
  return [
    ...EFS.map((ef) => side(`AiKv, ef ${ef}`, ef, false)),
    side("AiKv, filtered", K, true),
  ];
}

function startHnswlib(python: string): Peer {
  const job = JSON.stringify({
    ...{ vectorsPath, indexPath: `${directory.path}/hnswlib.bin` },
    ...{ count: COUNT, dimension: DIMENSION, groupCount: GROUP_COUNT },
    ...{ k: K, m: M, efConstruction: EF_CONSTRUCTION },
  });
  const script = fileURLToPath(new URL("_hnswlib.py", import.meta.url));
  return new Peer(python, [script, job]);
}

async function peerSides(peer: Peer): Promise<Side[]> {
  const { addUs } = await peer.read<{ addUs: number | null }>();
  if (addUs) console.log(`hnswlib: ${addUs.toFixed(0)} µs per insertion`);
  const side = (label: string, method: string, ef: number): Side => {
    // A filter is a call into Python for each candidate, and is slow.
    const count = method === "callback" ? CHECKED : QUERIES;
    return {
      label: `hnswlib, ${label}`,
      isFiltered: method !== "graph",
      run: () => peer.ask(JSON.stringify({ method, ef, count })),
    };
  };
  return [
    ...EFS.map((ef) => side(`ef ${ef}`, "graph", ef)),
    side("filtered by a callback", "callback", K),
    side("a flat index per group", "flat", K),
  ];
}

await using server = await SearchServer.start(values.server, directory.path);
const sides = await serverSides(server);
await using peer = values.python ? startHnswlib(values.python) : undefined;
if (peer) sides.push(...await peerSides(peer));

const rounds = new Map(sides.map((side) => [side, [] as Round[]]));
for (let round = 0; round < WARM_UP_ROUNDS + Number(values.rounds); round++) {
  if (round === WARM_UP_ROUNDS) console.log("Warmed up");
  for (const side of inTurn(sides, round)) {
    const measured = await side.run();
    if (round >= WARM_UP_ROUNDS) rounds.get(side)!.push(measured);
  }
}
console.log(markdownTable([
  ["Search", "Recall", "µs", "Queries per second"],
  ...[...rounds].map(([side, measured]) => {
    const us = median(measured.map(({ us }) => us));
    const recall = recallOf(side, measured[0]).toFixed(3);
    return [side.label, recall, us.toFixed(0), (1e6 / us).toFixed(0)];
  }),
]));
