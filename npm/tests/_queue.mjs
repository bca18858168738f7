// Adds and processes jobs until it is killed, and prints each that is acknowledged.
import { writeSync } from "node:fs";
import process from "node:process";
import { open } from "aikv";
import { Queue, Worker } from "bullmq";

const [directory, config, round] = process.argv.slice(2);
const db = await open(directory, { config: JSON.parse(config) });
const connection = db.ioredis;
const queue = new Queue("jobs", { connection });
new Worker("jobs", () => Promise.resolve(), { connection, concurrency: 4 })
  .on("completed", ({ id }) => writeSync(1, `completed ${id}\n`));
for (let count = 0;; count++) {
  const id = `job-${round}-${count}`;
  await queue.add("job", { id }, { jobId: id });
  writeSync(1, `added ${id}\n`);
  // Some kills come during a rewrite of the log.
  if (count % 40 === 20) await db.call("BGREWRITEAOF").catch(() => {});
}
