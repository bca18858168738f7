/** The libraries and servers that answer the KNN queries of `vectors.ts`. */

import type { Figures, Side } from "../../runner/results.ts";
import type { Run } from "../../runner/suite.ts";
import type { Program } from "../../servers/programs.ts";
import { InProcessIndex } from "./in_process.ts";
import {
  buildsOf,
  type Command,
  type Peer,
  type SearchServer,
  startPostgres,
  startPython,
  startWithData,
} from "./sides.ts";
import {
  Corpus,
  type Dataset,
  GROUP_COUNTS,
  type GroupCount,
  K,
} from "./vector_corpus.ts";

const M = 16;
const EF_CONSTRUCTION = 200;
const ADD_US = "CPU per vector, µs";

export interface Search {
  readonly groupCount: GroupCount;
  readonly ef: number;
}

/** The CPU time per query, and the IDs that each has found. */
interface Round {
  readonly us: number;
  readonly ids: number[][];
}

/** A search engine with its index. */
export interface Engine extends Side {
  /** The cost of building the index, unless `--keep` had it. */
  readonly built?: Figures;
  /** It has the true neighbors by the engine's metric. */
  readonly corpus: Corpus;
  readonly skipsFilters?: boolean;
  run(search: Search): Round | Promise<Round>;
}

/** The arguments of `FT.CREATE`. */
export function definitionOf(
  { dimension, metric }: Pick<Dataset, "dimension" | "metric">,
): string {
  return `index SCHEMA group TAG n NUMERIC vector VECTOR HNSW 10 TYPE FLOAT32 DIM ${dimension} ` +
    `DISTANCE_METRIC ${metric} M ${M} EF_CONSTRUCTION ${EF_CONSTRUCTION}`;
}

function groupOf(number: number, groupCount: number): string {
  return `g${number % groupCount}of${groupCount}`;
}

function* writes(corpus: Corpus): Generator<Command> {
  for (let id = 0; id < corpus.dataset.count; id++) {
    const groups = GROUP_COUNTS.slice(1).map((groups) => groupOf(id, groups));
    yield ["HSET", id, "group", groups.join(), "vector", corpus.bytesOf(id)];
  }
}

function queryOf({ groupCount, ef }: Search, number: number): string {
  const filter = groupCount === 1
    ? "*"
    : `@group:{${groupOf(number, groupCount)}}`;
  return `${filter}=>[KNN ${K} @vector $v EF_RUNTIME ${ef}]`;
}

/** Sends queries whose replies have the IDs from an index on. */
async function ask(
  server: SearchServer,
  queries: readonly Command[],
  first: number,
): Promise<Round> {
  const ids: number[][] = [];
  const us = await server.timed(
    queries,
    (reply) => ids.push((reply as string[]).slice(first).map(Number)),
  );
  return { us, ids };
}

async function startAikv(
  run: Run,
  program: Program,
  corpus: Corpus,
): Promise<Engine> {
  const { dataset, directory } = corpus;
  const [server, built] = await startWithData(
    run,
    program,
    directory,
    async (server) => {
      await server.client.call(
        "FT.CREATE",
        ...definitionOf(dataset).split(" "),
      );
      return {
        [ADD_US]: await server.timedWithMerges(writes(corpus), dataset.count),
        "index, MiB": (await server.sizesMib("index")).vector_index_sz_mb,
      };
    },
  );
  const queriesOf = (search: Search): Command[] =>
    corpus.queries.map((vector, number) => [
      "FT.SEARCH",
      ...["index", queryOf(search, number), "PARAMS", 2, "v", vector],
      ...["NOCONTENT", "TIMEOUT", 0, "DIALECT", 2],
    ]);
  return {
    ...program,
    built,
    corpus,
    run: (search) => ask(server, queriesOf(search), 1),
  };
}

/** Vector sets know only the cosine. They have their default codes of 8 bits, and no threads, which would add CPU time. */
async function startVectorSet(
  run: Run,
  program: Program,
  { directory, dataset }: Corpus,
): Promise<Engine> {
  const corpus = new Corpus(directory, { ...dataset, metric: "COSINE" });
  const add = (_: unknown, id: number): Command => [
    "VADD",
    ...["set", "FP32", corpus.bytesOf(id), id, "EF", EF_CONSTRUCTION, "M", M],
  ];
  const [server, built] = await startWithData(
    run,
    program,
    directory,
    async (server) => ({
      [ADD_US]: await server.timed(Array.from({ length: dataset.count }, add)),
    }),
  );
  const queriesOf = ({ ef }: Search): Command[] =>
    corpus.queries.map((
      vector,
    ) => ["VSIM", ...[
      "set",
      "FP32",
      vector,
      "COUNT",
      K,
      "EF",
      ef,
      "NOTHREAD",
    ]]);
  return {
    ...program,
    built,
    corpus,
    skipsFilters: true,
    run: (search) => ask(server, queriesOf(search), 0),
  };
}

function openInProcess({ programs: [{ title }] }: Run, corpus: Corpus): Engine {
  const index = new InProcessIndex(
    definitionOf(corpus.dataset),
    (key) => [corpus.bytesOf(Number(key))],
  );
  const addUs = index.open(corpus.directory, writes(corpus));
  const sort = { by: "__vector_score", isAscending: true };
  return {
    title,
    isPeer: false,
    built: addUs === undefined
      ? undefined
      : { [ADD_US]: addUs, "index, MiB": index.sizeMib },
    corpus,
    run(search) {
      const queries = corpus.queries.map((vector, number) =>
        index.parse(queryOf(search, number), {
          params: new Map([["v", vector.toString("latin1")]]),
        })
      );
      const ids: number[][] = [];
      const us = index.timed(
        queries,
        { scorer: undefined, limit: K, sort },
        ({ hits }) => ids.push(hits.map(({ key }) => Number(key))),
      );
      return { us, ids };
    },
  };
}

function jobOf({ dataset, path }: Corpus): object {
  return {
    ...dataset,
    vectorsPath: path,
    k: K,
    m: M,
    efConstruction: EF_CONSTRUCTION,
  };
}

async function engineOf(peer: Peer, corpus: Corpus): Promise<Engine> {
  const { title, addUs } = await peer.read<
    { title: string; addUs: number | null }
  >();
  return {
    title,
    isPeer: true,
    built: addUs === null ? undefined : { [ADD_US]: addUs },
    corpus,
    run: (search) => peer.ask(JSON.stringify(search)),
  };
}

export async function startLibraries(
  run: Run,
  corpus: Corpus,
): Promise<Engine[]> {
  const engines = [openInProcess(run, corpus)];
  for (const library of run.options.python ? ["hnswlib", "FAISS"] : []) {
    const job = {
      ...jobOf(corpus),
      library,
      indexPath: `${corpus.directory}/${library}.bin`,
    };
    engines.push(
      await engineOf(startPython(run, "vector_peer.py", job), corpus),
    );
  }
  return engines;
}

export async function startServers(
  run: Run,
  corpus: Corpus,
): Promise<Engine[]> {
  const engines: Engine[] = [];
  for (const program of buildsOf(run)) {
    engines.push(await startAikv(run, program, corpus));
  }
  const redis = run.programs.find(({ title }) =>
    /^Redis (?![0-7]\.)/.test(title)
  );
  if (redis !== undefined) {
    engines.push(await startVectorSet(run, redis, corpus));
  }
  if (run.options.postgres) {
    const peer = startPostgres(run, corpus.directory, jobOf(corpus));
    engines.push({ ...await engineOf(peer, corpus), skipsFilters: true });
  }
  return engines;
}
