/** BullMQ in one database, beside a cache in another that is overwritten many times over. */

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { until } from "../_support/contents.ts";
import { startServer } from "../_support/mod.ts";
import { Bench, run } from "./_bullmq.ts";

const LIMIT_BYTES = 8 * 1024 * 1024;
const VALUE_BYTES = 8192;
const ROUND_KEYS = 32;
/** The cache gets ten times as much as the server holds. */
const ROUNDS = 10 * LIMIT_BYTES / VALUE_BYTES / ROUND_KEYS;
const QUEUE_DB = 2;

const SERVERS = {
  "the cache has its own policy":
    `--maxmemory ${LIMIT_BYTES} --maxmemory-db-policy 0=allkeys-lru`,
  "the queue has its own policy":
    `--maxmemory ${LIMIT_BYTES} --maxmemory-policy allkeys-lfu --maxmemory-db-policy ${QUEUE_DB}=noeviction`,
  "the LSM engine's disk is full":
    `--storage-engine lsm --lsm-max-disk ${LIMIT_BYTES} --maxmemory-db-policy 0=allkeys-lru`,
};

for (const [name, options] of Object.entries(SERVERS)) {
  Deno.test(`BullMQ loses no job beside a cache, and does not warn: ${name}`, async () => {
    await using server = await startServer({ options: options.split(" ") });
    using cache = await server.connect();
    const warnings: unknown[] = [];
    const { warn } = console;
    using restore = new DisposableStack();
    restore.defer(() => void (console.warn = warn));
    console.warn = (text) => void warnings.push(text);

    await using bench = new Bench(server.port, "bull", QUEUE_DB);
    const queue = bench.queue("jobs");
    // The jobs wait, so they are the keys that have been idle longest.
    for (let round = 0; round < ROUNDS; round++) {
      await queue.add("job", { round });
      const pairs = Array.from(
        { length: ROUND_KEYS },
        (_, at) => [`${round}:${at}`, randomBytes(VALUE_BYTES)],
      );
      await cache.call("MSET", ...pairs.flat());
    }
    await until("most of the cache is evicted", async () => {
      const stats = String(await cache.call("INFO", "stats"));
      const evicted = Number(/evicted_keys:(\d+)/.exec(stats)![1]);
      return evicted > ROUNDS * ROUND_KEYS * 0.8;
    });

    const worker = bench.worker("jobs", (job) => Promise.resolve(job.data));
    const ended = await run(worker, ROUNDS);
    assert.deepEqual(
      ended.map((job) => job.returnvalue),
      Array.from({ length: ROUNDS }, (_, round) => ({ round })),
    );
    assert.deepEqual(warnings, []);
  });
}
