/**
 * Indexing, index memory and text queries: in process beside Lucene, or through a server
 * beside PostgreSQL. Where several sides count the matches, they must count the same.
 */

import { strict as assert } from "node:assert";
import { fileURLToPath } from "node:url";
import type { Figures, Measured, Side } from "../../runner/results.ts";
import { alternate } from "../../runner/rounds.ts";
import type { Run } from "../../runner/suite.ts";
import { MIB } from "../../servers/server.ts";
import type { Program } from "../../servers/programs.ts";
import { InProcessIndex } from "./in_process.ts";
import {
  buildsOf,
  cachedFile,
  type Command,
  type Comparison,
  Peer,
  type SearchServer,
  startPostgres,
  startWithData,
  workDirectory,
} from "./sides.ts";
import {
  dictionaryCorpus,
  productCorpus,
  type Query,
  type Result,
  type TextCorpus,
} from "./text_corpora.ts";

/** Both runtimes compile their code during these. */
const WARM_UP_ROUNDS = 3;
/** PostgreSQL ranks every match, which is slow. It gets the next of so many parts of the queries in each round. */
const POSTGRES_PARTS = 5;

/** The CPU time per query, and the sum of the queries' counts. */
interface Round {
  readonly us: number;
  readonly matches: number;
}

/** A search engine with its index. */
interface Engine extends Side {
  /** The cost of building the index, unless `--keep` had it. */
  readonly built?: Figures;
  readonly skipsCounts?: boolean;
  run(result: Result, queries: readonly Query[]): Round | Promise<Round>;
}

function* writes(corpus: TextCorpus): Generator<Command> {
  let id = 0;
  for (const fields of corpus.documents()) {
    yield ["HSET", `product:${id++}`, ...Object.entries(fields).flat()];
  }
}

async function build(
  server: SearchServer,
  corpus: TextCorpus,
): Promise<Figures> {
  const { client } = server;
  const usedBytes = async (): Promise<number> =>
    Number(/used_memory:(\d+)/.exec(await client.info("memory"))![1]);
  const plainUs = await server.timed(writes(corpus));
  const plainBytes = await usedBytes();
  await client.flushall();
  await client.call(
    "FT.CREATE",
    ...`index PREFIX 1 product: ${corpus.definition}`.split(" "),
  );
  return {
    "CPU per document, µs": await server.timedWithMerges(
      writes(corpus),
      corpus.count,
    ),
    "index, MiB": (await usedBytes() - plainBytes) / MIB,
    "`HSET` without an index, µs": plainUs,
  };
}

async function startServer(
  run: Run,
  program: Program,
  corpus: TextCorpus,
  directory: string,
): Promise<Engine> {
  const [server, built] = await startWithData(
    run,
    program,
    directory,
    (server) => build(server, corpus),
  );
  const search = async (
    result: Result,
    queries: readonly Query[],
  ): Promise<Round> => {
    let matches = 0;
    const us = await server.timed(
      queries.map(([query]) => [
        "FT.SEARCH",
        ...[
          "index",
          query,
          "NOCONTENT",
          "TIMEOUT",
          0,
          "DIALECT",
          2,
          ...corpus.options,
        ],
        ...result === "count" ? ["LIMIT", 0, 0] : [],
      ]),
      (reply) => matches += (reply as number[])[0],
    );
    return { us, matches };
  };
  return { ...program, built, run: search };
}

function openInProcess(
  { programs: [{ title }] }: Run,
  corpus: TextCorpus,
  directory: string,
): Engine {
  const index = new InProcessIndex(`index ${corpus.definition}`);
  const addUs = index.open(directory, writes(corpus));
  const verbatim = corpus.options.includes("VERBATIM");
  return {
    title,
    isPeer: false,
    built: addUs === undefined
      ? undefined
      : { "CPU per document, µs": addUs, "index, MiB": index.sizeMib },
    run(result, queries) {
      let matches = 0;
      const us = index.timed(
        queries.map(([query]) => index.parse(query, { verbatim })),
        result === "count"
          ? { scorer: undefined, limit: 0 }
          : { scorer: "BM25STD", limit: 10 },
        ({ total }) => matches += total,
      );
      return { us, matches };
    },
  };
}

/** Writes the documents as tab-separated values, and returns the path. */
function documentsFile(corpus: TextCorpus, directory: string): string {
  const path = `${directory}/products.tsv`;
  cachedFile(path, () => {
    const lines = Array.from(
      corpus.documents(),
      (product, id) => [`product:${id}`, ...Object.values(product)].join("\t"),
    );
    return new TextEncoder().encode(lines.join("\n"));
  });
  return path;
}

async function startTextSearch(
  run: Run,
  corpus: TextCorpus,
  directory: string,
): Promise<Engine> {
  const job = {
    count: corpus.count,
    textsPath: documentsFile(corpus, directory),
  };
  const peer = startPostgres(run, directory, job);
  const { title, addUs } = await peer.read<
    { title: string; addUs: number | null }
  >();
  const rounds = new Map<readonly Query[], number>();
  return {
    title,
    isPeer: true,
    built: addUs === null ? undefined : { "CPU per document, µs": addUs },
    skipsCounts: true,
    run(_, queries) {
      const round = rounds.get(queries) ?? 0;
      rounds.set(queries, round + 1);
      const part = queries.filter((_, at) =>
        (at - round) % POSTGRES_PARTS === 0
      );
      return peer.ask(JSON.stringify(part.map(([, query]) => query)));
    },
  };
}

async function startLucene(
  { options, stack }: Run,
  corpus: TextCorpus,
  directory: string,
): Promise<Engine> {
  const path = documentsFile(corpus, directory);
  const peer = stack.use(
    new Peer("java", [
      ...["-XX:+UseSerialGC", "-cp", options.lucene!],
      fileURLToPath(new URL("Lucene.java", import.meta.url)),
      ...[path, `${directory}/lucene`],
    ]),
  );
  const { addUs, bytes } = await peer.read<
    { addUs: number | null; bytes: number }
  >();
  return {
    title: "Lucene",
    isPeer: true,
    built: addUs === null
      ? undefined
      : { "CPU per document, µs": addUs, "index, MiB": bytes / MIB },
    run: (result, queries) =>
      peer.ask([result, ...queries.map(([, query]) => query)].join()),
  };
}

/** The rows of one case of the suite `search-text` or `search-servers`. */
export async function measureText(
  run: Run,
  name: "gcide" | "queries",
  comparison: Comparison,
): Promise<Measured[]> {
  const corpus = (name === "gcide" ? dictionaryCorpus : productCorpus)(run);
  const directory = await workDirectory(run, name);
  const engines: Engine[] = [];
  if (comparison === "libraries") {
    engines.push(openInProcess(run, corpus, directory));
    if (run.options.lucene) {
      engines.push(await startLucene(run, corpus, directory));
    }
  } else {
    for (const program of buildsOf(run)) {
      engines.push(await startServer(run, program, corpus, directory));
    }
    if (run.options.postgres && name === "gcide") {
      engines.push(await startTextSearch(run, corpus, directory));
    }
  }
  const counted = new Map<string, number>();
  const round = async (engine: Engine): Promise<Record<string, Figures>> => {
    const rows: Record<string, Figures> = {};
    for (const [label, [result, queries]] of Object.entries(corpus.rows)) {
      if (engine.skipsCounts && result !== "top") continue;
      const { us, matches } = await engine.run(result, queries);
      rows[label] = { cpuUs: us };
      if (result === "top") continue;
      assert.equal(
        matches,
        counted.get(label) ?? matches,
        `matches of ${label}`,
      );
      counted.set(label, matches);
      rows[label] = { cpuUs: us, matches: matches / queries.length };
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
