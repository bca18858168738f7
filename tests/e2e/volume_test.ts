/** Ordinary uses at a volume at which garbage and a script's copies would show. */

import { strict as assert } from "node:assert";
import { Queue } from "bullmq";
import { startServer } from "../_support/mod.ts";

const MIB = 2 ** 20;
const JOBS = 1_000_000;
const BATCH = 2000;
/** What the manual allows beyond `maxmemory`, and for each short string in a script's table. */
const RUNTIME_BYTES = 250e6;
const ELEMENT_BYTES = 100;
const SCRIPT_MS_MAX = 900_000;

const lsm = (mebibytes) => [
  ...["--storage-engine", "lsm", "--maxmemory", `${mebibytes}mb`],
];

function peakResidentBytes({ pid }) {
  const status = Deno.readTextFileSync(`/proc/${pid}/status`);
  return 1024 * Number(/VmHWM:\s+(\d+)/.exec(status)[1]);
}

/** Adds one job through BullMQ, and copies it, which is much faster. */
async function addJobs(queue, client) {
  await queue.add("job", { to: "someone@example.com" });
  const fields = await client.call("HGETALL", "bull:q:1");
  for (let first = 2; first <= JOBS; first += BATCH) {
    const length = Math.min(BATCH, JOBS + 1 - first);
    const ids = Array.from({ length }, (_, i) => first + i);
    await client.pipeline([
      ...ids.map((id) => ["HSET", `bull:q:${id}`, ...fields]),
      ["LPUSH", "bull:q:wait", ...ids],
    ]);
  }
  assert.equal(await queue.getWaitingCount(), JOBS);
}

for (
  const [call, mebibytes, options, remove] of [
    ["drain", 32, lsm(32), (queue) => queue.drain()],
    [
      "clean",
      256,
      ["--maxmemory", "256mb"],
      async (queue) =>
        assert.equal((await queue.clean(0, 0, "wait")).length, JOBS),
    ],
  ]
) {
  Deno.test({
    name:
      `BullMQ's ${call}() removes a million jobs within the manual's bound on memory`,
    ignore: Deno.build.os !== "linux",
    async fn() {
      await using server = await startServer({ options });
      using client = await server.connect({ timeoutMs: SCRIPT_MS_MAX });
      await using stack = new AsyncDisposableStack();
      const queue = stack.adopt(
        new Queue("q", {
          connection: { host: "127.0.0.1", port: server.port },
        }),
        (queue) => queue.close(),
      );
      await addJobs(queue, client);
      await remove(queue);
      assert.equal(await queue.getWaitingCount(), 0);
      assert.ok(await client.call("DBSIZE") < 10);
      const bytes = peakResidentBytes(server);
      console.log(`peak: ${Math.round(bytes / MIB)} MiB`);
      assert.ok(bytes < mebibytes * MIB + RUNTIME_BYTES + JOBS * ELEMENT_BYTES);
    },
  });
}

Deno.test("the LSM engine's expiry keeps up with 50 clients that pipeline short-lived keys", async () => {
  const [clients, depth, keys, lifeMs] = [50, 100, 2_000_000, 5000];
  await using server = await startServer({ options: lsm(32) });
  const value = "v".repeat(300);
  /** When the keys of each pipeline expire. */
  const endsMs = [];
  let deadMax = 0;
  await Promise.all(Array.from({ length: clients }, async (_, index) => {
    using client = await server.connect({ timeoutMs: SCRIPT_MS_MAX });
    while (endsMs.length * depth < keys) {
      const endMs = Date.now() + lifeMs;
      const id = endsMs.push(endMs);
      await client.pipeline(Array.from(
        { length: depth },
        (_, i) => ["SET", `k:${id}:${i}`, value, "PXAT", endMs],
      ));
      if (index > 0) continue;
      const nowMs = Date.now();
      const size = await client.call("DBSIZE");
      const alive = depth * endsMs.filter((ms) => ms > nowMs).length;
      deadMax = Math.max(deadMax, size - alive);
    }
  }));
  console.log(`at most ${deadMax} expired keys`);
  assert.ok(deadMax < keys / 8);
  assert.ok(peakResidentBytes(server) < 32 * MIB + RUNTIME_BYTES);
});
