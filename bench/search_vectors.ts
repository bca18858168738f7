/**
 * Measures KNN queries on an HNSW field through a server, and beside it hnswlib:
 *
 *   deno run --allow-all bench/search_vectors.ts [--count N] [--dimension N]
 *     [--python PATH] [--server PATH]
 *
 * `--python` names an interpreter that has hnswlib and numpy. Times are CPU time per
 * operation: the server's includes the network and the parsing of queries, whereas hnswlib
 * is called in its own process. Recall is the share of the true ten nearest by cosine.
 */

import { Buffer } from "node:buffer";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { Redis } from "ioredis";
import { embeddings } from "./_embeddings.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    count: { ...text, default: "100000" },
    dimension: { ...text, default: "768" },
    python: text,
    server: { ...text, default: DEFAULT_SERVER },
  },
});

const COUNT = Number(values.count);
const DIMENSION = Number(values.dimension);
const M = 16;
const EF_CONSTRUCTION = 200;
const K = 10;
const QUERIES = 5000;
/** The queries whose results are compared with brute force. */
const CHECKED = 100;
/** The filter passes one document in so many. */
const FILTER_STEP = 100;
const PIPELINE = 50;
const SEARCHES = [
  ...[10, 20, 30, 50, 100].map((ef) => ({ ef, isFiltered: false })),
  { ef: 10, isFiltered: true },
];

interface Measured {
  readonly addUs: number;
  /** In the order of `SEARCHES`, with the results of the checked queries. */
  readonly searches: { us: number; ids: number[][] }[];
}

type Command = [string, ...(string | number | Buffer)[]];

/** The documents, and then the queries. */
const vectors = embeddings(COUNT + QUERIES, DIMENSION);

function bytesOf(index: number): Buffer {
  return Buffer.from(vectors.buffer, 4 * index * DIMENSION, 4 * DIMENSION);
}

function product(one: number, other: number): number {
  const [a, b] = [one * DIMENSION, other * DIMENSION];
  let sum = 0;
  for (let i = 0; i < DIMENSION; i++) sum += vectors[a + i] * vectors[b + i];
  return sum;
}

/** For each checked query, the true nearest of all documents and of those that pass the filter. */
function bruteForce(): { all: number[]; filtered: number[] }[] {
  const ids = Array.from({ length: COUNT }, (_, id) => id);
  const lengths = ids.map((id) => Math.sqrt(product(id, id)));
  return Array.from({ length: CHECKED }, (_, query) => {
    const cosines = ids.map((id) => product(COUNT + query, id) / lengths[id]);
    const order = ids.toSorted((a, b) => cosines[b] - cosines[a]);
    return {
      all: order.slice(0, K),
      filtered: order.filter((id) => id % FILTER_STEP === 0).slice(0, K),
    };
  });
}

async function timed(
  server: BenchServer,
  client: Redis,
  count: number,
  command: (index: number) => Command,
): Promise<{ us: number; replies: unknown[] }> {
  const usedUs = () => server.cpuTime().userUs + server.cpuTime().systemUs;
  const startUs = usedUs();
  const replies: unknown[] = [];
  for (let at = 0; at < count; at += PIPELINE) {
    const length = Math.min(PIPELINE, count - at);
    const sent = Array.from({ length }, (_, i) => {
      const [name, ...args] = command(at + i);
      return client.call(name, ...args);
    });
    replies.push(...await Promise.all(sent));
  }
  return { us: (usedUs() - startUs) / count, replies };
}

async function measureServer(): Promise<Measured> {
  await using server = await BenchServer.start("AiKv", values.server);
  const client = new Redis({
    host: "127.0.0.1",
    port: server.port,
    protocol: 2,
  });
  try {
    await client.call(
      "FT.CREATE",
      ...["index", "SCHEMA", "group", "TAG", "vector", "VECTOR", "HNSW", 10],
      ...["TYPE", "FLOAT32", "DIM", DIMENSION, "DISTANCE_METRIC", "COSINE"],
      ...["M", M, "EF_CONSTRUCTION", EF_CONSTRUCTION],
    );
    const added = await timed(server, client, COUNT, (id) => [
      "HSET",
      ...[id, "group", `g${id % FILTER_STEP}`, "vector", bytesOf(id)],
    ]);
    const searches = [];
    for (const { ef, isFiltered } of SEARCHES) {
      const filter = isFiltered ? "@group:{g0}" : "*";
      const search = (query: number): Command => [
        "FT.SEARCH",
        ...["index", `${filter}=>[KNN ${K} @vector $v EF_RUNTIME ${ef}]`],
        ...["PARAMS", 2, "v", bytesOf(COUNT + query), "NOCONTENT"],
        ...["DIALECT", 2],
      ];
      // The first pass lets the runtime compile the path.
      await timed(server, client, QUERIES, search);
      const { us, replies } = await timed(server, client, QUERIES, search);
      const ids = (replies.slice(0, CHECKED) as string[][])
        .map((reply) => reply.slice(1).map(Number));
      searches.push({ us, ids });
    }
    return { addUs: added.us, searches };
  } finally {
    client.disconnect();
  }
}

async function measureHnswlib(python: string): Promise<Measured> {
  const path = await Deno.makeTempFile({ prefix: "aikv-bench-" });
  try {
    await Deno.writeFile(path, new Uint8Array(vectors.buffer));
    const job = JSON.stringify({
      ...{ path, count: COUNT, dimension: DIMENSION, k: K, checked: CHECKED },
      ...{ m: M, efConstruction: EF_CONSTRUCTION },
      ...{ filterStep: FILTER_STEP, searches: SEARCHES },
    });
    const { stdout, success } = await new Deno.Command(python, {
      args: [fileURLToPath(new URL("_hnswlib.py", import.meta.url)), job],
      stderr: "inherit",
    }).output();
    if (!success) throw new Error(`${python} could not run hnswlib`);
    return JSON.parse(new TextDecoder().decode(stdout));
  } finally {
    await Deno.remove(path);
  }
}

const truths = bruteForce();

function print(label: string, { addUs, searches }: Measured): void {
  console.log(`${label}: ${addUs.toFixed(0)} µs per insertion`);
  SEARCHES.forEach(({ ef, isFiltered }, at) => {
    const { us, ids } = searches[at];
    const hits = truths.flatMap(({ all, filtered }, query) =>
      ids[query].filter((id) => (isFiltered ? filtered : all).includes(id))
    );
    console.log(
      `  ef ${ef}${isFiltered ? `, 1 in ${FILTER_STEP}` : ""}: ` +
        `recall ${(hits.length / CHECKED / K).toFixed(3)}, ` +
        `${us.toFixed(0)} µs, ${(1e6 / us).toFixed(0)} queries per second`,
    );
  });
}

print("AiKv", await measureServer());
if (values.python) print("hnswlib", await measureHnswlib(values.python));
