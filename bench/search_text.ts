/**
 * Measures indexing, index memory and text queries through a server, and beside it Lucene:
 *
 *   deno run --allow-all bench/search_text.ts [--count N] [--rounds N]
 *     [--lucene CLASSPATH] [--keep DIRECTORY] [--server PATH]
 *
 * `--lucene` names the core and analyzers-common archives of Lucene 8, for the `java` on
 * the `PATH`. `--keep` saves the indexes for later runs with the same count. Times are CPU
 * time per operation: the server's includes the network and parsing, whereas Lucene is
 * called in its own process. Each query counts all matches and returns the keys of the best
 * ten, and both sides must count the same.
 */

import { strict as assert } from "node:assert";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { DEFAULT_SERVER } from "./_process.ts";
import { CATEGORY_COUNT, PRICE_MAX, products, wordOf } from "./_products.ts";
import { inTurn } from "./_rounds.ts";
import {
  cachedFile,
  type Command,
  Peer,
  SearchServer,
  workDirectory,
} from "./_search.ts";
import { formatMib, markdownTable, median } from "./_statistics.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    count: { ...text, default: "1000000" },
    rounds: { ...text, default: "5" },
    lucene: text,
    keep: text,
    server: { ...text, default: DEFAULT_SERVER },
  },
});

const COUNT = Number(values.count);
/** Both runtimes compile their code during these. */
const WARM_UP_ROUNDS = 3;

/** A query in AiKv's syntax, and in that of `_lucene.java`. */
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

type Side = (queries: readonly Query[]) => Promise<Round>;

function* writes(): Generator<Command> {
  let id = 0;
  for (const product of products(COUNT)) {
    yield ["HSET", `product:${id++}`, ...Object.entries(product).flat()];
  }
}

async function build(server: SearchServer): Promise<void> {
  const { client } = server;
  const usedBytes = async (): Promise<number> =>
    Number(/used_memory:(\d+)/.exec(await client.info("memory"))![1]);
  const plainUs = await server.timed(writes());
  const plainBytes = await usedBytes();
  await client.flushall();
  await client.call(
    "FT.CREATE",
    ...["index", "PREFIX", 1, "product:", "SCHEMA", "title", "TEXT"],
    ...["body", "TEXT", "category", "TAG", "price", "NUMERIC"],
  );
  const indexedUs = await server.timed(writes());
  console.log(`HSET without an index: ${plainUs.toFixed(1)} µs`);
  console.log(`HSET with an index: ${indexedUs.toFixed(1)} µs`);
  console.log(`Index: ${formatMib(await usedBytes() - plainBytes)}`);
  if (values.keep !== undefined) await client.save();
}

async function serverSide(server: SearchServer): Promise<Side> {
  if (await server.client.dbsize() === 0) await build(server);
  console.log(await server.sizesMib("index"));
  return async (queries) => {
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
}

function startLucene(classPath: string, directory: string): Peer {
  const path = `${directory}/products.tsv`;
  cachedFile(path, () => {
    const lines = Array.from(
      products(COUNT),
      (product, id) => [`product:${id}`, ...Object.values(product)].join("\t"),
    );
    return new TextEncoder().encode(lines.join("\n"));
  });
  return new Peer("java", [
    ...["-XX:+UseSerialGC", "-cp", classPath],
    fileURLToPath(new URL("_lucene.java", import.meta.url)),
    ...[path, `${directory}/lucene`],
  ]);
}

async function peerSide(peer: Peer): Promise<Side> {
  const built = await peer.read<{ addUs: number | null; bytes: number }>();
  if (built.addUs) console.log(`Lucene: ${built.addUs.toFixed(1)} µs to add`);
  console.log(`Lucene's files: ${formatMib(built.bytes)}`);
  return (queries) => peer.ask(queries.map(([, query]) => query).join(","));
}

await using directory = await workDirectory(values.keep);
await using server = await SearchServer.start(values.server, directory.path);
const sides = [await serverSide(server)];
await using peer = values.lucene
  ? startLucene(values.lucene, directory.path)
  : undefined;
if (peer) sides.push(await peerSide(peer));

const kinds = Object.entries(KINDS).map(([label, [length, queryOf]]) => ({
  label,
  queries: Array.from({ length }, (_, n) => queryOf(n)),
  rounds: new Map(sides.map((side) => [side, [] as Round[]])),
}));
for (let round = 0; round < WARM_UP_ROUNDS + Number(values.rounds); round++) {
  if (round === WARM_UP_ROUNDS) console.log("Warmed up");
  for (const { queries, rounds } of kinds) {
    for (const side of inTurn(sides, round)) {
      const measured = await side(queries);
      if (round >= WARM_UP_ROUNDS) rounds.get(side)!.push(measured);
    }
  }
}
console.log(markdownTable([
  ["Query", "Matches", "AiKv, µs", ...peer ? ["Lucene, µs"] : []],
  ...kinds.map(({ label, queries, rounds }) => {
    const all = [...rounds.values()];
    const [{ matches }] = all[0];
    for (const round of all.flat()) assert.equal(round.matches, matches, label);
    return [
      label,
      (matches / queries.length).toFixed(0),
      ...all.map((side) => median(side.map(({ us }) => us)).toFixed(0)),
    ];
  }),
]));
