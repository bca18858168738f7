// open() over many kills, and over many opens and closes. AIKV_TEST_ROUNDS scales both.
import assert from "node:assert/strict";
import process from "node:process";
import { test } from "node:test";
import { open } from "aikv";
import { Queue } from "bullmq";
import { ENGINES, run, temporary } from "./_support.mjs";

const KILLS = Number(process.env.AIKV_TEST_ROUNDS ?? 50);
const LIMIT = { timeout: 900_000 };

for (const [engine, config] of Object.entries(ENGINES)) {
  test(
    `${engine}: a queue loses no acknowledged job in ${KILLS} kills`,
    LIMIT,
    async () => {
      const directory = temporary();
      const added = [];
      const completed = new Set();
      for (let round = 0; round < KILLS; round++) {
        const child = run("_queue.mjs", [
          directory,
          JSON.stringify(config),
          `${round}`,
        ]);
        await child.printed(/^completed /m);
        await new Promise((resolve) => setTimeout(resolve, round * 37 % 150));
        const { output } = await child.kill();
        for (const [, what, id] of output.matchAll(/^(\w+) (\S+)\n/gm)) {
          if (what === "added") added.push(id);
          else completed.add(id);
        }
      }
      const db = await open(directory, { config });
      const queue = new Queue("jobs", { connection: db.ioredis });
      for (const id of added) {
        const job = await queue.getJob(id);
        assert.deepEqual(job?.data, { id });
        if (completed.has(id)) assert.equal(await job.getState(), "completed");
      }
      await queue.close();
      await db.close();
    },
  );
}

for (const kind of ["scratch", ...Object.keys(ENGINES)]) {
  // Each open of the LSM engine starts a thread, which takes most of a second.
  const opens = Math.max(KILLS, 4) * (kind === "lsm" ? 3 : 10);
  test(`${kind}: ${opens} opens and closes leak nothing`, LIMIT, async () => {
    const config = JSON.stringify(ENGINES[kind] ?? {});
    const directory = kind === "scratch" ? "" : temporary();
    // Node.js would let its young generation grow by more than the bound below.
    const env = { NODE_OPTIONS: "--max-semi-space-size=16" };
    const { ended } = run("_reopen.mjs", [directory, config, `${opens}`], env);
    const { code, output } = await ended;
    assert.equal(code, 0, output);
    const [early, late] = JSON.parse(output);
    assert.ok(late.descriptors <= early.descriptors, output);
    // A database that stayed would take more than 4 MiB.
    assert.ok(late.residentMiB - early.residentMiB < 64, output);
    assert.ok(late.heapMiB - early.heapMiB < 8, output);
  });
}
