/** The writers of `_writers.ts` that use JavaScript's libraries. */

import { Redis } from "ioredis";
import { createSentinel } from "redis";
import { sleep, within } from "../../../src/base/sleep.ts";

const { SENTINELS, PASSWORD: password, WRITERS } = Deno.env.toObject();
const sentinels = SENTINELS.split(",").map((host) => ({ host, port: 26379 }));
const name = "mymaster";
const timeouts = { connectTimeout: 1000, socketTimeout: 3000 };
const ignore = () => {};

const CLIENTS = {
  ioredis: () =>
    new Redis({
      sentinels,
      name,
      password,
      sentinelCommandTimeout: 1000,
      ...timeouts,
    }).on("error", ignore),
  "node-redis": () =>
    createSentinel({
      name,
      sentinelRootNodes: sentinels,
      nodeClientOptions: { password, socket: timeouts },
      sentinelClientOptions: { socket: timeouts, pingInterval: 1000 },
      // A scan during a scan repeats it, so one must outlast the wait for a lost sentinel.
      scanInterval: 5000,
    }).on("error", ignore).connect(),
  haproxy: () => new Redis({ password }).on("error", ignore),
};

await Promise.all(
  WRITERS.split(",").map(async (key) => {
    const client = await CLIENTS[key]();
    for (let n = 0;; n++) {
      const write = (client.sAdd ?? client.sadd).call(client, key, `${n}`)
        .then(() => console.log(`${key} ${n}`), ignore);
      await within(write, 3000, undefined);
      await sleep(50);
    }
  }),
);
