// POST / queues its body as a job, and GET / lists the results.
import { createServer } from "node:http";
import { env } from "node:process";
import { text } from "node:stream/consumers";
import { open } from "aikv";
import { Queue } from "bullmq";

const db = await open("./data");
const queue = new Queue("shout", { connection: db.ioredis });

createServer(async (request, response) => {
  try {
    if (request.method === "POST") {
      await queue.add("shout", await text(request));
    }
    response.end(JSON.stringify(await db.lrange("results", 0, -1)));
  } catch (error) {
    response.writeHead(500).end(error.message);
  }
}).listen(env.PORT ?? 3000, "127.0.0.1");
