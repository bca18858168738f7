/** Adds jobs one by one to a BullMQ queue. A job counts when the worker has completed it. */

import { Queue, Worker } from "bullmq";
import { complete, fail, runAtRate, SERVER } from "./_protocol.ts";

const CONCURRENCY = 10;
const KEPT_JOBS = 1000;

const queue = new Queue("bench", { connection: SERVER });
const worker = new Worker("bench", (job) => Promise.resolve(job.data.index), {
  connection: SERVER,
  concurrency: CONCURRENCY,
  removeOnComplete: { count: KEPT_JOBS },
});
queue.on("error", fail);
worker.on("error", fail);
worker.on("failed", (_, error) => fail(error));
worker.on("completed", (job, index) => {
  if (Number(job.id) !== index + 1) fail(`job ${job.id} has the wrong data`);
  complete();
});
await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
await runAtRate((index) => queue.add("job", { index }));
