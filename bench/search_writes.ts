/**
 * Measures what an index costs the writes to keys that it does not cover:
 *
 *   deno run --allow-all bench/search_writes.ts [--rounds N] [--server PATH]
 *
 * One server alternates between having no index and having one, because two processes differ
 * by more than the cost. Times are its CPU time per command, in pipelines so long that the
 * network hides nothing. The cost is the median of the rounds' ratios.
 */

import { Buffer } from "node:buffer";
import { parseArgs } from "node:util";
import { encodeCommand } from "./_client.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { inTurn } from "./_rounds.ts";
import { markdownTable, median } from "./_statistics.ts";

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "100" },
    server: { type: "string", default: DEFAULT_SERVER },
  },
});

const PIPELINE = 1000;
const PIPELINES_PER_ROUND = 40;
/** These refill the caches after an index has been created or dropped. */
const SETTLING_PIPELINES = 5;
const WARM_UP_ROUNDS = 20;

/** The index covers the hashes whose names begin with `product:`. */
const WRITES: Record<string, (n: number) => (string | number)[]> = {
  "SET": (n) => ["SET", `string:${n}`, "value"],
  "HSET": (n) => ["HSET", `user:${n}`, "title", "value"],
  "HSET, a similar prefix": (n) => ["HSET", `products:${n}`, "title", "value"],
};

await using server = await BenchServer.start("AiKv", values.server);
using client = await server.connect();

async function timed(pipeline: Uint8Array): Promise<number> {
  const send = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) {
      await client.write(pipeline);
      await client.pingAfterOthers("end");
    }
  };
  await send(SETTLING_PIPELINES);
  const startNs = server.mainThreadCpuNs();
  await send(PIPELINES_PER_ROUND);
  return (server.mainThreadCpuNs() - startNs) / PIPELINES_PER_ROUND / PIPELINE;
}

async function timedWithIndex(pipeline: Uint8Array): Promise<number> {
  await client.call(
    "FT.CREATE",
    ...["index", "PREFIX", 1, "product:", "SKIPINITIALSCAN"],
    ...["SCHEMA", "title", "TEXT"],
  );
  const ns = await timed(pipeline);
  await client.call("FT.DROPINDEX", "index");
  return ns;
}

const rows = [["Write", "No index, ns", "An index, ns", "Cost"]];
for (const [label, commandOf] of Object.entries(WRITES)) {
  const pipeline = Buffer.concat(
    Array.from({ length: PIPELINE }, (_, n) => encodeCommand(...commandOf(n))),
  );
  const [plain, indexed]: number[][] = [[], []];
  const sides = [[timed, plain], [timedWithIndex, indexed]] as const;
  for (let round = 0; round < WARM_UP_ROUNDS + Number(values.rounds); round++) {
    for (const [measure, times] of inTurn(sides, round)) {
      const ns = await measure(pipeline);
      if (round >= WARM_UP_ROUNDS) times.push(ns);
    }
  }
  const ratio = median(indexed.map((ns, round) => ns / plain[round]));
  rows.push([
    label,
    ...[plain, indexed].map((times) => median(times).toFixed(0)),
    `${(100 * (ratio - 1)).toFixed(1)} %`,
  ]);
}
console.log(markdownTable(rows));
