/**
 * KNN queries on an HNSW field through a server, and beside it hnswlib and FAISS, each in its
 * own process. Recall is the share of the true ten nearest.
 */

import { fileURLToPath } from "node:url";
import type { Figures, Measured, Side } from "../../runner/results.ts";
import { alternate } from "../../runner/rounds.ts";
import type { Run } from "../../runner/suite.ts";
import { fashionImages, PIXELS } from "./datasets.ts";
import { embeddings } from "./embeddings.ts";
import { type Command, Peer, SearchServer, workDirectory } from "./sides.ts";
import {
  Corpus,
  type Dataset,
  GROUP_COUNTS,
  type GroupCount,
  K,
} from "./vector_corpus.ts";

const M = 16;
const EF_CONSTRUCTION = 200;
/** The runtime compiles the server's code during these. */
const WARM_UP_ROUNDS = 2;

const DATASETS = {
  "fashion-mnist": {
    count: 60_000,
    queries: 1000,
    dimension: PIXELS,
    metric: "L2",
    vectors: fashionImages,
  },
  "knn": {
    count: 100_000,
    queries: 1000,
    dimension: 768,
    metric: "COSINE",
    vectors: (count, queries) => embeddings(count + queries, 768),
  },
} satisfies Record<string, Dataset>;

interface Search {
  readonly groupCount: GroupCount;
  readonly ef: number;
}

const SEARCHES: Readonly<Record<string, Search>> = Object.fromEntries([
  ...[10, 14, 20, 40, 80].map((ef) => [`ef ${ef}`, { groupCount: 1, ef }]),
  ...[10, 20, 40].map((ef) => [`50% filter, ef ${ef}`, { groupCount: 2, ef }]),
  ["1% filter", { groupCount: 100, ef: K }],
]);

/** A search engine with its index. */
interface Engine extends Side {
  /** The cost of building the index, unless `--keep` had it. */
  readonly built?: Figures;
  /** The CPU time per query, and the IDs that each has found. */
  run(search: Search): Promise<{ us: number; ids: number[][] }>;
}

function groupOf(number: number, groupCount: number): string {
  return `g${number % groupCount}of${groupCount}`;
}

async function build(server: SearchServer, corpus: Corpus): Promise<Figures> {
  const { count, dimension, metric } = corpus.dataset;
  await server.client.call(
    "FT.CREATE",
    ...["index", "SCHEMA", "group", "TAG", "vector", "VECTOR", "HNSW", 10],
    ...["TYPE", "FLOAT32", "DIM", dimension, "DISTANCE_METRIC", metric],
    ...["M", M, "EF_CONSTRUCTION", EF_CONSTRUCTION],
  );
  const write = (_: unknown, id: number): Command => {
    const groups = GROUP_COUNTS.slice(1).map((groups) => groupOf(id, groups));
    return ["HSET", id, "group", groups.join(), "vector", corpus.bytesOf(id)];
  };
  return {
    "CPU per vector, µs": await server.timedWithMerges(
      Array.from({ length: count }, write),
      count,
    ),
    "index, MiB": (await server.sizesMib("index")).vector_index_sz_mb,
  };
}

async function startServer(run: Run, corpus: Corpus): Promise<Engine> {
  const [program] = run.programs;
  const { count, queries } = corpus.dataset;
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
    async run({ groupCount, ef }) {
      const search = (_: unknown, query: number): Command => {
        const filter = groupCount === 1
          ? "*"
          : `@group:{${groupOf(query, groupCount)}}`;
        return [
          "FT.SEARCH",
          ...["index", `${filter}=>[KNN ${K} @vector $v EF_RUNTIME ${ef}]`],
          ...["PARAMS", 2, "v", corpus.bytesOf(count + query), "NOCONTENT"],
          ...["TIMEOUT", 0, "DIALECT", 2],
        ];
      };
      const ids: number[][] = [];
      const us = await server.timed(
        Array.from({ length: queries }, search),
        (reply) => ids.push((reply as string[]).slice(1).map(Number)),
      );
      return { us, ids };
    },
  };
}

async function startLibrary(
  { options, stack }: Run,
  corpus: Corpus,
  library: string,
): Promise<Engine> {
  const job = JSON.stringify({
    ...corpus.dataset,
    library,
    vectorsPath: corpus.path,
    indexPath: `${corpus.directory}/${library}.bin`,
    k: K,
    m: M,
    efConstruction: EF_CONSTRUCTION,
  });
  const script = fileURLToPath(new URL("vector_peer.py", import.meta.url));
  const peer = stack.use(new Peer(options.python!, [script, job]));
  const { addUs } = await peer.read<{ addUs: number | null }>();
  return {
    title: library,
    isPeer: true,
    built: addUs === null ? undefined : { "CPU per vector, µs": addUs },
    run: (search) => peer.ask(JSON.stringify(search)),
  };
}

/** The rows of one case of the suite `search-vectors`. */
export async function measureVectors(
  run: Run,
  name: keyof typeof DATASETS,
): Promise<Measured[]> {
  const { count, queries } = DATASETS[name];
  const corpus = new Corpus(await workDirectory(run, name), {
    ...DATASETS[name],
    count: run.scaled(count),
    queries: run.scaled(queries),
  });
  const engines = [await startServer(run, corpus)];
  for (const library of run.options.python ? ["hnswlib", "FAISS"] : []) {
    engines.push(await startLibrary(run, corpus, library));
  }
  const round = async (engine: Engine): Promise<Record<string, Figures>> => {
    const rows: Record<string, Figures> = {};
    for (const [label, search] of Object.entries(SEARCHES)) {
      const { us, ids } = await engine.run(search);
      rows[`${name}: ${label}`] = {
        cpuUs: us,
        recall: corpus.recallOf(ids, search.groupCount),
      };
    }
    return rows;
  };
  await alternate(engines, WARM_UP_ROUNDS, round);
  const builders = engines.filter(({ built }) => built !== undefined);
  return [
    ...await alternate(engines, run.rounds, round),
    ...await alternate(
      builders,
      1,
      ({ built }) => ({ [`${name}: indexing`]: built! }),
    ),
  ];
}
