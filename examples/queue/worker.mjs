// It may start before or after the web process, and either may restart.
import { open } from "aikv";
import { Worker } from "bullmq";

const db = await open("./data");

new Worker(
  "shout",
  (job) => db.rpush("results", job.data.toUpperCase()),
  { connection: db.ioredis },
).on("error", (error) => console.error(error.message));
