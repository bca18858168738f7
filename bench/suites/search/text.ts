/**
 * Indexing, index memory and text queries through a server, and beside it Lucene in its own
 * process. Where both sides count the matches, they must count the same.
 */

import { strict as assert } from "node:assert";
import { fileURLToPath } from "node:url";
import type { Figures, Measured, Side } from "../../runner/results.ts";
import { alternate } from "../../runner/rounds.ts";
import type { Run } from "../../runner/suite.ts";
import { MIB } from "../../servers/server.ts";
import {
  cachedFile,
  type Command,
  Peer,
  SearchServer,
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

/** The CPU time per query, and the sum of the queries' counts. */
interface Round {
  readonly us: number;
  readonly matches: number;
}

/** A search engine with its index. */
interface Engine extends Side {
  /** The cost of building the index, unless `--keep` had it. */
  readonly built?: Figures;
  run(result: Result, queries: readonly Query[]): Promise<Round>;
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
  corpus: TextCorpus,
  directory: string,
): Promise<Engine> {
  const [program] = run.programs;
  const server = run.stack.use(await SearchServer.start(program, directory));
  const isNew = await server.client.dbsize() === 0;
  const built = isNew ? await build(server, corpus) : undefined;
  if (isNew && run.options.keep !== undefined) await server.client.save();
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
  return { title: program.title, isPeer: false, built, run: search };
}

async function startLucene(
  { options, stack }: Run,
  corpus: TextCorpus,
  directory: string,
): Promise<Engine> {
  const path = `${directory}/products.tsv`;
  cachedFile(path, () => {
    const lines = Array.from(
      corpus.documents(),
      (product, id) => [`product:${id}`, ...Object.values(product)].join("\t"),
    );
    return new TextEncoder().encode(lines.join("\n"));
  });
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

/** The rows of one case of the suite `search-text`. */
export async function measureText(
  run: Run,
  name: "gcide" | "queries",
): Promise<Measured[]> {
  const corpus = (name === "gcide" ? dictionaryCorpus : productCorpus)(run);
  const directory = await workDirectory(run, name);
  const engines = [await startServer(run, corpus, directory)];
  if (run.options.lucene) {
    engines.push(await startLucene(run, corpus, directory));
  }
  const counted = new Map<string, number>();
  const round = async (engine: Engine): Promise<Record<string, Figures>> => {
    const rows: Record<string, Figures> = {};
    for (const [label, [result, queries]] of Object.entries(corpus.rows)) {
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
