/**
 * Indexing, index memory and text queries through a server, and beside it Lucene in its own
 * process. Each query counts all matches and returns the keys of the best ten, and both
 * sides must count the same.
 */

import { strict as assert } from "node:assert";
import { fileURLToPath } from "node:url";
import type { Figures, Measured, Side } from "../../runner/results.ts";
import { alternate } from "../../runner/rounds.ts";
import type { Run } from "../../runner/suite.ts";
import { MIB } from "../../servers/server.ts";
import { CATEGORY_COUNT, PRICE_MAX, products, wordOf } from "./products.ts";
import {
  cachedFile,
  type Command,
  Peer,
  SearchServer,
  workDirectory,
} from "./sides.ts";

/** Both runtimes compile their code during these. */
const WARM_UP_ROUNDS = 3;

/** A query in AiKv's syntax, and in that of `Lucene.java`. */
type Query = readonly [aikv: string, lucene: string];

function term(rank: number): Query {
  return [wordOf(rank), `term ${wordOf(rank)}`];
}

function pair(
  kind: "and" | "or" | "phrase",
  one: number,
  other: number,
): Query {
  const [a, b] = [wordOf(one), wordOf(other)];
  const texts = { and: `${a} ${b}`, or: `${a}|${b}`, phrase: `"${a} ${b}"` };
  return [texts[kind], `${kind} ${a} ${b}`];
}

/** A fifth of the prices, in one category or in all. */
function range(from: number, category?: string): Query {
  const bounds = `${from} ${from + PRICE_MAX / 5}`;
  return category === undefined ? [`@price:[${bounds}]`, `range ${bounds}`] : [
    `@category:{${category}} @price:[${bounds}]`,
    `tagRange ${category} ${bounds}`,
  ];
}

/** The number of queries in a round, and each by its number. Ranks are those of frequency. */
const KINDS: Record<string, [count: number, queryOf: (n: number) => Query]> = {
  "term, rank 1 to 10": [100, (n) => term(n % 10)],
  "term, rank 100 to 400": [900, (n) => term(100 + n % 300)],
  "term, rank 10,000": [3000, (n) => term(10_000 + n)],
  "two terms": [100, (n) => pair("and", n % 10, 100 + 3 * n)],
  "either term": [50, (n) => pair("or", 10 + n % 10, 100 + 6 * n)],
  "phrase, rank 1 to 10": [10, (n) => pair("phrase", n % 5, 5 + n % 5)],
  "phrase, rank 20 to 400": [
    100,
    (n) => pair("phrase", 20 + n % 10, 100 + 3 * n),
  ],
  "tag and range": [200, (n) => range(n, `c${n % CATEGORY_COUNT}`)],
  "range": [50, (n) => range(n)],
};

/** The CPU time per query, and the sum of the queries' counts. */
interface Round {
  readonly us: number;
  readonly matches: number;
}

/** A search engine with its index. */
interface Engine extends Side {
  /** The cost of building the index, unless `--keep` had it. */
  readonly built?: Figures;
  run(queries: readonly Query[]): Promise<Round>;
}

function* writes(count: number): Generator<Command> {
  let id = 0;
  for (const product of products(count)) {
    yield ["HSET", `product:${id++}`, ...Object.entries(product).flat()];
  }
}

async function build(server: SearchServer, count: number): Promise<Figures> {
  const { client } = server;
  const usedBytes = async (): Promise<number> =>
    Number(/used_memory:(\d+)/.exec(await client.info("memory"))![1]);
  const plainUs = await server.timed(writes(count));
  const plainBytes = await usedBytes();
  await client.flushall();
  await client.call(
    "FT.CREATE",
    ...["index", "PREFIX", 1, "product:", "SCHEMA", "title", "TEXT"],
    ...["body", "TEXT", "category", "TAG", "price", "NUMERIC"],
  );
  return {
    "CPU per document, µs": await server.timed(writes(count)),
    "index, MiB": (await usedBytes() - plainBytes) / MIB,
    "`HSET` without an index, µs": plainUs,
  };
}

async function startServer(
  run: Run,
  count: number,
  directory: string,
): Promise<Engine> {
  const [program] = run.programs;
  const server = run.stack.use(await SearchServer.start(program, directory));
  const isNew = await server.client.dbsize() === 0;
  const built = isNew ? await build(server, count) : undefined;
  if (isNew && run.options.keep !== undefined) await server.client.save();
  const search = async (queries: readonly Query[]): Promise<Round> => {
    let matches = 0;
    const us = await server.timed(
      queries.map(([query]) => [
        "FT.SEARCH",
        ...["index", query, "NOCONTENT", "TIMEOUT", 0, "DIALECT", 2],
      ]),
      (reply) => matches += (reply as number[])[0],
    );
    return { us, matches };
  };
  return { title: program.title, isPeer: false, built, run: search };
}

async function startLucene(
  { options, stack }: Run,
  count: number,
  directory: string,
): Promise<Engine> {
  const path = `${directory}/products.tsv`;
  cachedFile(path, () => {
    const lines = Array.from(
      products(count),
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
    run: (queries) => peer.ask(queries.map(([, query]) => query).join(",")),
  };
}

/** The rows of the suite `search-text`. */
export async function measureText(run: Run): Promise<Measured[]> {
  const count = run.scaled(1_000_000);
  const directory = await workDirectory(run);
  const engines = [await startServer(run, count, directory)];
  if (run.options.lucene) {
    engines.push(await startLucene(run, count, directory));
  }
  const counted = new Map<string, number>();
  const round = async (engine: Engine): Promise<Record<string, Figures>> => {
    const rows: Record<string, Figures> = {};
    for (const [label, [length, queryOf]] of Object.entries(KINDS)) {
      const queries = Array.from(
        { length: run.scaled(length) },
        (_, n) => queryOf(n),
      );
      const { us, matches } = await engine.run(queries);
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
    ...await alternate(builders, 1, ({ built }) => ({ indexing: built! })),
  ];
}
