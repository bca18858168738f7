/**
 * Measures the hit ratio of `allkeys-lru` under a cache-aside load, against Redis:
 *
 *   deno run --allow-all bench/hit_ratio.ts [--servers PATH,PATH,…] [--size 12gb]
 *     [--keys N] [--value-bytes N] [--theta N] [--rounds N] [--seed N]
 *
 * The servers run one after the other, with `--size` as `maxmemory`, and get the same
 * sequence of keys from Zipf's distribution. Clients GET each key and SET those that
 * are missing. By default there are five times as many keys as values fit in
 * `maxmemory`. A round has half as many requests as values fit, and the result is that
 * of the last two rounds.
 *
 * Redis's LRU clock counts seconds, so a cache that turns over within a few seconds is
 * too small to compare.
 */

import { parseArgs } from "node:util";
import { SeededRandom } from "../tests/_support/random.ts";
import { parsePrograms, parseSize, secondsSince } from "./_capacity.ts";
import { infoField, type RawClient } from "./_client.ts";
import type { Program } from "./_comparison.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { formatMib } from "./_statistics.ts";
import { type Choice, zipf } from "./_string_load.ts";
import { Pipeline, Template } from "./_template_load.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    servers: { ...text, default: `${DEFAULT_SERVER},redis-server` },
    size: { ...text, default: "12gb" },
    keys: text,
    // With its key and header, such a value fills one of jemalloc's size classes.
    "value-bytes": { ...text, default: "4000" },
    theta: { ...text, default: "0.8" },
    rounds: { ...text, default: "8" },
    seed: { ...text, default: "1" },
  },
});

const VALUE_BYTES = Number(values["value-bytes"]);
const CAPACITY = Math.floor(parseSize(values.size) / VALUE_BYTES);
const KEYS = Number(values.keys ?? 5 * CAPACITY);
const ROUNDS = Number(values.rounds);
const MEASURED_ROUNDS = Math.min(2, ROUNDS);
const CLIENTS = 4;
const PIPELINE = 64;
const ROUND_PIPELINES = Math.ceil(CAPACITY / 2 / PIPELINE);

const KEY = `key:${"#".repeat(12)}`;
const GET = new Template(`GET ${KEY}`);
const SET = new Template(`SET ${KEY} ${"~".repeat(VALUE_BYTES)}`);
const MINUS = 0x2d;
const MISS_BYTES = "$-1\r\n".length;
const HIT_BYTES = `$${VALUE_BYTES}\r\n\r\n`.length + VALUE_BYTES;

/** Reads the replies to a GET of each key; returns the keys that were missing. */
async function readMisses(
  client: RawClient,
  keys: readonly number[],
): Promise<number[]> {
  const misses: number[] = [];
  let replies = 0;
  // The offset of the next reply from the chunk's start; its first two bytes tell its kind.
  // It is -1 when those two bytes are in different chunks.
  let start = 0;
  while (replies < keys.length || start > 0) {
    const chunk = await client.readChunk();
    if (chunk === null) throw new Error("the server closed the connection");
    while (start < chunk.length) {
      if (chunk[start] === MINUS) throw new Error("GET failed");
      if (start + 1 === chunk.length) break;
      const isMiss = chunk[start + 1] === MINUS;
      if (isMiss) misses.push(keys[replies]);
      replies++;
      start += isMiss ? MISS_BYTES : HIT_BYTES;
    }
    start -= chunk.length;
  }
  return misses;
}

/** Runs one round; returns its hit ratio in percent. */
async function runRound(server: BenchServer, choose: Choice): Promise<number> {
  let pipelines = 0;
  let missCount = 0;
  await Promise.all(Array.from({ length: CLIENTS }, async () => {
    using client = await server.connect();
    const pipeline = new Pipeline();
    while (pipelines++ < ROUND_PIPELINES) {
      const keys = Array.from({ length: PIPELINE }, choose);
      for (const key of keys) pipeline.add(GET, key);
      await client.write(pipeline.take());
      const misses = await readMisses(client, keys);
      missCount += misses.length;
      for (const key of misses) pipeline.add(SET, key);
      await client.write(pipeline.take());
      await client.readReplyBytes(misses.length * "+OK\r\n".length);
    }
  }));
  return 100 - 100 * missCount / (ROUND_PIPELINES * PIPELINE);
}

async function measureServer({ title, path }: Program): Promise<void> {
  const random = new SeededRandom(Number(values.seed));
  const choose = zipf(
    KEYS,
    Number(values.theta),
    () => random.nextUint32() / 2 ** 32,
  );
  await using server = await BenchServer.start(title, path, [
    ...["--maxmemory", values.size, "--maxmemory-policy", "allkeys-lru"],
  ]);
  using client = await server.connect();
  const startMs = performance.now();
  let sum = 0;
  let evicted = 0;
  let isSteady = true;
  for (let round = 1; round <= ROUNDS; round++) {
    const percent = await runRound(server, choose);
    if (round > ROUNDS - MEASURED_ROUNDS) {
      sum += percent;
      isSteady &&= evicted > 0;
    }
    evicted = (await infoField(client, "stats", "evicted_keys"))!;
    console.log(
      `  round ${round} after ${secondsSince(startMs)} s: ` +
        `${percent.toFixed(2)}% hits, ${await client.call("DBSIZE")} keys, ` +
        `${evicted} evicted`,
    );
  }
  console.log(
    `${title}: ${(sum / MEASURED_ROUNDS).toFixed(2)}% hits, ` +
      `peak ${formatMib(server.residentPeakBytes())} resident` +
      (isSteady ? "" : "; the cache was not full, so raise --rounds"),
  );
}

const programs = parsePrograms(values.servers);
console.log(JSON.stringify(machineFacts()));
for (const program of programs) await measureServer(program);
