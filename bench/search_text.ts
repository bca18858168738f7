/**
 * Measures indexing, index memory and text queries through a server:
 *
 *   deno run --allow-all bench/search_text.ts [--count N] [--server PATH]
 *
 * Times are the server's CPU time per operation, the network and parsing included. Each
 * query counts all matches and returns the keys of the best ten.
 */

import { parseArgs } from "node:util";
import { Redis } from "ioredis";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { CATEGORY_COUNT, PRICE_MAX, products, wordOf } from "./_products.ts";
import { formatMib, markdownTable } from "./_statistics.ts";

const { values } = parseArgs({
  options: {
    count: { type: "string", default: "1000000" },
    server: { type: "string", default: DEFAULT_SERVER },
  },
});

const COUNT = Number(values.count);
const PIPELINE = 100;
const QUERIES = 300;

type Command = [string, ...(string | number)[]];

/** Queries by their number. Words are chosen by their rank in frequency. */
const KINDS: Record<string, (n: number) => string> = {
  "term, rank 1 to 10": (n) => wordOf(n % 10),
  "term, rank 100 to 400": (n) => wordOf(100 + n),
  "term, rank 10,000": (n) => wordOf(10_000 + n),
  "two terms": (n) => `${wordOf(n % 10)} ${wordOf(100 + n)}`,
  "either term": (n) => `${wordOf(10 + n % 10)}|${wordOf(100 + n)}`,
  "phrase, rank 1 to 10": (n) => `"${wordOf(n % 5)} ${wordOf(5 + n % 5)}"`,
  "phrase, rank 20 to 400": (n) =>
    `"${wordOf(20 + n % 10)} ${wordOf(100 + n)}"`,
  "tag and range": (n) =>
    `@category:{c${n % CATEGORY_COUNT}} @price:[${n} ${n + PRICE_MAX / 5}]`,
  "range": (n) => `@price:[${n} ${n + PRICE_MAX / 5}]`,
  "prefix": (n) => `${wordOf(100 + n)}*`,
  "fuzzy": (n) => `%${wordOf(10_000 + n)}%`,
};

await using server = await BenchServer.start("AiKv", values.server);
const client = new Redis({ host: "127.0.0.1", port: server.port, protocol: 2 });

/** The server's CPU time per command in microseconds, and the mean of the replies' first numbers. */
async function timed(
  commands: Iterable<Command>,
): Promise<{ us: number; mean: number }> {
  const startNs = server.cpuNs();
  let [count, sum] = [0, 0];
  let sent: Promise<unknown>[] = [];
  const receive = async () => {
    for (const reply of await Promise.all(sent)) {
      sum += Number([reply].flat()[0]);
    }
    sent = [];
  };
  for (const [name, ...args] of commands) {
    sent.push(client.call(name, ...args));
    if (++count % PIPELINE === 0) await receive();
  }
  await receive();
  return { us: (server.cpuNs() - startNs) / count / 1000, mean: sum / count };
}

function* writes(): Generator<Command> {
  let id = 0;
  for (const product of products(COUNT)) {
    yield ["HSET", `product:${id++}`, ...Object.entries(product).flat()];
  }
}

async function usedBytes(): Promise<number> {
  return Number(/used_memory:(\d+)/.exec(await client.info("memory"))![1]);
}

try {
  const plain = await timed(writes());
  const plainBytes = await usedBytes();
  await client.flushall();
  await client.call(
    "FT.CREATE",
    ...["index", "PREFIX", 1, "product:", "SCHEMA", "title", "TEXT"],
    ...["body", "TEXT", "category", "TAG", "price", "NUMERIC"],
  );
  const indexed = await timed(writes());
  console.log(`HSET without an index: ${plain.us.toFixed(1)} µs`);
  console.log(`HSET with an index: ${indexed.us.toFixed(1)} µs`);
  console.log(`Index: ${formatMib(await usedBytes() - plainBytes)}`);

  const rows = [["Query", "Matches", "µs"]];
  for (const [kind, queryOf] of Object.entries(KINDS)) {
    const searches = Array.from({ length: QUERIES }, (_, n): Command => [
      "FT.SEARCH",
      ...["index", queryOf(n), "NOCONTENT", "TIMEOUT", 0, "DIALECT", 2],
    ]);
    // The first pass lets the runtime compile the path.
    await timed(searches);
    const { us, mean } = await timed(searches);
    rows.push([kind, mean.toFixed(0), us.toFixed(0)]);
  }
  console.log(markdownTable(rows));
  console.log(
    `HSET that replaces a document: ${
      (await timed(writes())).us.toFixed(1)
    } µs`,
  );
  console.log(`Index after that: ${formatMib(await usedBytes() - plainBytes)}`);
} finally {
  client.disconnect();
}
