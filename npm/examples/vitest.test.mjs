// vitest run: the same with ioredis, and a queue of BullMQ's.
import { start } from "aikv";
import { FlowProducer, Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

let server;
let redis;

beforeAll(async () => {
  server = await start();
  redis = new Redis(server.url, { maxRetriesPerRequest: null });
});
beforeEach(() => server.clear());
afterAll(async () => {
  redis.disconnect();
  await server.stop();
});

test("a limit of three requests a minute", async () => {
  const allow = async () => {
    const count = await redis.incr("requests");
    if (count === 1) await redis.expire("requests", 60);
    return count <= 3;
  };
  expect([await allow(), await allow(), await allow(), await allow()])
    .toEqual([true, true, true, false]);
  await server.advance(60_000);
  expect(await allow()).toBe(true);
});

test("a queue works off its jobs", async () => {
  const connection = { host: server.host, port: server.port };
  const queue = new Queue("mail", { connection });
  const done = new Promise((resolve) => {
    const worker = new Worker("mail", ({ data }) => Promise.resolve(data.to), {
      connection,
    });
    worker.on("completed", async (job) => {
      await worker.close();
      resolve(job.returnvalue);
    });
  });
  await queue.add("welcome", { to: "ada@example.org" });
  expect(await done).toBe("ada@example.org");
  await queue.close();
});

test("a producer of flows goes on after the server is cleared", async () => {
  const flows = new FlowProducer({
    connection: { host: server.host, port: server.port },
  });
  const flow = {
    name: "order",
    queueName: "orders",
    children: [{ name: "pay", queueName: "payments" }],
  };
  await flows.add(flow);
  await server.clear();
  const { job } = await flows.add(flow);
  expect(await redis.exists(`bull:orders:${job.id}`)).toBe(1);
  await flows.close();
});
