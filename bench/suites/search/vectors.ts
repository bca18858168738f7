/**
 * KNN queries on an HNSW field through a server, and beside it hnswlib in its own process.
 * Recall is the share of the true ten nearest by cosine.
 */

import { Buffer } from "node:buffer";
import { fileURLToPath } from "node:url";
import type { Figures, Measured, Side } from "../../runner/results.ts";
import { alternate } from "../../runner/rounds.ts";
import type { Run } from "../../runner/suite.ts";
import { embeddings } from "./embeddings.ts";
import {
  cachedFile,
  type Command,
  Peer,
  SearchServer,
  workDirectory,
} from "./sides.ts";

const DIMENSION = 768;
const M = 16;
const EF_CONSTRUCTION = 200;
const K = 10;
/** The share of the queries whose results are compared with brute force. */
const CHECKED_SHARE = 0.2;
/** A filter passes one of so many groups: the remainder of the query's number. */
const GROUP_COUNT = 100;
/** The runtime compiles the server's code during these. */
const WARM_UP_ROUNDS = 2;

/** The method of hnswlib, and the effort. AiKv has one way to apply a filter. */
type Search = readonly [method: "graph" | "callback" | "flat", ef: number];

const SEARCHES: Readonly<Record<string, Search>> = {
  ...Object.fromEntries(
    [20, 25, 30, 50, 100].map((ef) => [`ef ${ef}`, ["graph", ef]]),
  ),
  "1 % filter; hnswlib calls a Python filter": ["callback", K],
  "1 % filter; hnswlib has a flat index per value": ["flat", K],
};

/** A search engine with its index. */
interface Engine extends Side {
  /** The cost of building the index, unless `--keep` had it. */
  readonly built?: Figures;
  /** The CPU time per query, and the IDs that each has found. */
  run(search: Search): Promise<{ us: number; ids: number[][] }>;
}

/** The vectors of the documents, and then those of the queries. */
class Corpus {
  readonly path: string;
  readonly checked: number;
  readonly #vectors: Float32Array;
  /** For each checked query, the true nearest of all documents and of those in its group. */
  readonly #truths: { all: number[]; filtered: number[] }[];

  constructor(
    readonly directory: string,
    readonly count: number,
    readonly queries: number,
  ) {
    this.path = `${directory}/vectors.f32`;
    this.checked = Math.ceil(queries * CHECKED_SHARE);
    const make = (): Uint8Array =>
      new Uint8Array(embeddings(count + queries, DIMENSION).buffer);
    this.#vectors = new Float32Array(cachedFile(this.path, make).buffer);
    const truths = cachedFile(
      `${directory}/nearest.json`,
      () => Buffer.from(JSON.stringify(this.#bruteForce())),
    );
    this.#truths = JSON.parse(new TextDecoder().decode(truths));
  }

  bytesOf(index: number): Buffer {
    return Buffer.from(
      this.#vectors.buffer,
      4 * index * DIMENSION,
      4 * DIMENSION,
    );
  }

  recallOf(ids: readonly number[][], isFiltered: boolean): number {
    const hits = this.#truths.flatMap(({ all, filtered }, query) =>
      ids[query].filter((id) => (isFiltered ? filtered : all).includes(id))
    );
    return hits.length / this.checked / K;
  }

  #product(one: number, other: number): number {
    const [a, b, vectors] = [one * DIMENSION, other * DIMENSION, this.#vectors];
    let sum = 0;
    for (let i = 0; i < DIMENSION; i++) sum += vectors[a + i] * vectors[b + i];
    return sum;
  }

  #bruteForce(): { all: number[]; filtered: number[] }[] {
    const ids = Array.from({ length: this.count }, (_, id) => id);
    const lengths = ids.map((id) => Math.sqrt(this.#product(id, id)));
    return Array.from({ length: this.checked }, (_, query) => {
      const cosines = ids.map((id) =>
        this.#product(this.count + query, id) / lengths[id]
      );
      const order = ids.toSorted((a, b) => cosines[b] - cosines[a]);
      const filtered = order.filter((id) => (id - query) % GROUP_COUNT === 0);
      return { all: order.slice(0, K), filtered: filtered.slice(0, K) };
    });
  }
}

async function build(server: SearchServer, corpus: Corpus): Promise<Figures> {
  await server.client.call(
    "FT.CREATE",
    ...["index", "SCHEMA", "group", "TAG", "vector", "VECTOR", "HNSW", 10],
    ...["TYPE", "FLOAT32", "DIM", DIMENSION, "DISTANCE_METRIC", "COSINE"],
    ...["M", M, "EF_CONSTRUCTION", EF_CONSTRUCTION],
  );
  const writes = Array.from(
    { length: corpus.count },
    (
      _,
      id,
    ): Command => [
      "HSET",
      id,
      "group",
      `g${id % GROUP_COUNT}`,
      "vector",
      corpus.bytesOf(id),
    ],
  );
  return {
    "CPU per vector, µs": await server.timed(writes),
    "index, MiB": (await server.sizesMib("index")).vector_index_sz_mb,
  };
}

async function startServer(run: Run, corpus: Corpus): Promise<Engine> {
  const [program] = run.programs;
  const server = run.stack.use(
    await SearchServer.start(program, corpus.directory),
  );
  const isNew = await server.client.dbsize() === 0;
  const built = isNew ? await build(server, corpus) : undefined;
  if (isNew && run.options.keep !== undefined) await server.client.save();
  return {
    title: program.title,
    isPeer: false,
    built,
    async run([method, ef]) {
      const search = (_: unknown, query: number): Command => {
        const filter = method === "graph"
          ? "*"
          : `@group:{g${query % GROUP_COUNT}}`;
        return [
          "FT.SEARCH",
          ...["index", `${filter}=>[KNN ${K} @vector $v EF_RUNTIME ${ef}]`],
          ...[
            "PARAMS",
            2,
            "v",
            corpus.bytesOf(corpus.count + query),
            "NOCONTENT",
          ],
          ...["TIMEOUT", 0, "DIALECT", 2],
        ];
      };
      const ids: number[][] = [];
      const us = await server.timed(
        Array.from({ length: corpus.queries }, search),
        (reply) => ids.push((reply as string[]).slice(1).map(Number)),
      );
      return { us, ids };
    },
  };
}

async function startHnswlib(
  { options, stack }: Run,
  corpus: Corpus,
): Promise<Engine> {
  const job = JSON.stringify({
    ...{
      vectorsPath: corpus.path,
      indexPath: `${corpus.directory}/hnswlib.bin`,
    },
    ...{ count: corpus.count, dimension: DIMENSION, groupCount: GROUP_COUNT },
    ...{ k: K, m: M, efConstruction: EF_CONSTRUCTION },
  });
  const script = fileURLToPath(new URL("hnswlib_peer.py", import.meta.url));
  const peer = stack.use(new Peer(options.python!, [script, job]));
  const { addUs } = await peer.read<{ addUs: number | null }>();
  return {
    title: "hnswlib",
    isPeer: true,
    built: addUs === null ? undefined : { "CPU per vector, µs": addUs },
    run([method, ef]) {
      // A filter is a call into Python for each candidate, and is slow.
      const count = method === "callback" ? corpus.checked : corpus.queries;
      return peer.ask(JSON.stringify({ method, ef, count }));
    },
  };
}

/** The rows of the suite `search-vectors`. */
export async function measureVectors(run: Run): Promise<Measured[]> {
  const corpus = new Corpus(
    await workDirectory(run),
    run.scaled(100_000),
    run.scaled(1000),
  );
  const engines = [await startServer(run, corpus)];
  if (run.options.python) engines.push(await startHnswlib(run, corpus));
  const round = async (engine: Engine): Promise<Record<string, Figures>> => {
    const rows: Record<string, Figures> = {};
    for (const [label, search] of Object.entries(SEARCHES)) {
      const { us, ids } = await engine.run(search);
      rows[label] = {
        cpuUs: us,
        recall: corpus.recallOf(ids, search[0] !== "graph"),
      };
    }
    return rows;
  };
  await alternate(engines, WARM_UP_ROUNDS, round);
  const builders = engines.filter(({ built }) => built !== undefined);
  return [
    ...await alternate(engines, run.rounds, round),
    ...await alternate(builders, 1, ({ built }) => ({ indexing: built! })),
  ];
}
