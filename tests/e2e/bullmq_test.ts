/** BullMQ, unmodified, against AiKv: how jobs run. */

import assert from "node:assert/strict";
import {
  type Job,
  UnrecoverableError,
  WaitingChildrenError,
  Worker,
} from "bullmq";
import { TestCluster } from "../_support/cluster.ts";
import { sleep } from "../_support/mod.ts";
import { claimPorts } from "../_support/ports.ts";
import { run, runSteps, runStepsOn, type Steps, within } from "./_bullmq.ts";

/** Expiry and timers have millisecond ticks, and the two ends round differently. */
const TICK_MS = 2;

const names = (jobs: Job[]) => jobs.map((job) => job.name);
const failures = (jobs: Job[]) =>
  jobs.flatMap(({ failedReason }) => failedReason ?? []);
const returned = (jobs: Job[]) => jobs.map((job) => job.returnvalue);

const STEPS: Steps = {
  "jobs run in the order they were added, last in first out if asked": async (
    bench,
  ) => {
    const queue = bench.queue("order");
    const added = await queue.addBulk(
      Array.from({ length: 20 }, (_, at) => ({ name: `j${at}`, data: { at } })),
    );
    assert.deepEqual(
      added.map((job) => job.id),
      Array.from({ length: 20 }, (_, at) => String(at + 1)),
    );
    await queue.add("first", { at: -1 }, { lifo: true });
    const worker = bench.worker(
      "order",
      (job) => Promise.resolve({ twice: job.data.at * 2, text: "é\u0000𝄞" }),
    );
    const ended = await run(worker, 21);
    assert.deepEqual(names(ended), [
      "first",
      ...Array.from({ length: 20 }, (_, at) => `j${at}`),
    ]);
    const stored = await queue.getJob(added[7].id!);
    assert.deepEqual(stored?.returnvalue, { twice: 14, text: "é\u0000𝄞" });
    assert.equal(await stored?.getState(), "completed");
    assert.deepEqual(await queue.getJobCounts(), {
      ...Object.fromEntries(
        Object.keys(await queue.getJobCounts()).map((state) => [state, 0]),
      ),
      completed: 21,
    });
  },

  "workers run as many jobs at a time as they may, each once": async (
    bench,
  ) => {
    const queue = bench.queue("parallel");
    const seen: string[] = [];
    let running = 0;
    let peak = 0;
    let full = Promise.withResolvers<void>();
    // Ends only when eight jobs run at once; a ninth would raise the peak.
    const processor = async (job: Job) => {
      seen.push(job.id!);
      peak = Math.max(peak, ++running);
      const round = full;
      if (running === 8) {
        full = Promise.withResolvers<void>();
        round.resolve();
      }
      await round.promise;
      running--;
    };
    const workers = [1, 2].map(() =>
      bench.worker("parallel", processor, { concurrency: 4 })
    );
    const jobs = await queue.addBulk(
      Array.from({ length: 64 }, (_, at) => ({ name: `j${at}`, data: {} })),
    );
    await Promise.all(workers.map((worker) => run(worker, 32)));
    assert.equal(peak, 8);
    assert.deepEqual(seen.toSorted(), jobs.map((job) => job.id!).toSorted());
  },

  "at most as many jobs run as the queue allows its workers together": async (
    bench,
  ) => {
    const queue = bench.queue("global");
    await queue.setGlobalConcurrency(2);
    assert.equal(await queue.getGlobalConcurrency(), 2);
    let running = 0;
    let peak = 0;
    const checked = Promise.withResolvers<boolean>();
    const worker = bench.worker("global", async () => {
      peak = Math.max(peak, ++running);
      // The first job goes on once the second has asked.
      if (running === 2) checked.resolve(await queue.isMaxed());
      const maxed = await checked.promise;
      await sleep(5);
      running--;
      return maxed;
    }, { concurrency: 6 });
    await queue.addBulk(
      Array.from({ length: 12 }, () => ({ name: "j", data: {} })),
    );
    const ended = await run(worker, 12);
    assert.deepEqual(returned(ended), Array(12).fill(true));
    assert.equal(peak, 2);
  },

  "delayed jobs run in the order of their times, and not before": async (
    bench,
  ) => {
    const queue = bench.queue("delayed");
    const c = await queue.add("c", {}, { delay: 1_800_000 });
    await queue.add("a", {}, { delay: 100 });
    const b = await queue.add("b", {}, { delay: 3_600_000 });
    const promoted = await queue.add("now", {}, { delay: 3_600_000 });
    assert.equal(await queue.getDelayedCount(), 4);
    assert.deepEqual(
      names(await queue.getDelayed()),
      ["a", "c", "b", "now"],
    );
    await promoted.promote();
    await b.changeDelay(250);
    await c.changeDelay(1000);
    const started: Record<string, number> = {};
    const worker = bench.worker("delayed", (job) => {
      started[job.name] = Date.now();
      return Promise.resolve();
    });
    const ended = await run(worker, 4);
    assert.deepEqual(names(ended), ["now", "a", "b", "c"]);
    for (const job of ended.slice(1)) {
      const waitedMs = started[job.name] - job.timestamp;
      const leastMs = { a: 100, b: 250, c: 1000 }[job.name]!;
      assert(waitedMs >= leastMs - TICK_MS, `${job.name} after ${waitedMs} ms`);
    }
  },

  "failed jobs are tried again, each time later": async (bench) => {
    const queue = bench.queue("retries");
    const attempts: Record<string, number[]> = {};
    const worker = bench.worker("retries", (job) => {
      const times = attempts[job.name] ??= [];
      times.push(Date.now());
      if (job.name === "fatal") throw new UnrecoverableError("no use");
      if (job.name === "never" || times.length < 3) {
        throw new Error(`attempt ${times.length}`);
      }
      return Promise.resolve(times.length);
    }, { concurrency: 4 });
    const backoff = { type: "exponential", delay: 60 };
    const third = await queue.add("third", {}, { attempts: 5, backoff });
    const never = await queue.add("never", {}, { attempts: 2, backoff: 30 });
    const fatal = await queue.add("fatal", {}, { attempts: 5 });
    await run(worker, 3);
    const [done, failed, refused] = await Promise.all(
      [third, never, fatal].map(async ({ id }) => (await queue.getJob(id!))!),
    );
    assert.equal(done.returnvalue, 3);
    assert.equal(done.attemptsMade, 3);
    assert.equal(done.stacktrace?.length, 2);
    assert.match(done.stacktrace![1], /^Error: attempt 2\n/);
    const [first, second, last] = attempts.third;
    assert(second - first >= 60 - TICK_MS, `${second - first} ms`);
    assert(last - second >= 120 - TICK_MS, `${last - second} ms`);
    assert.equal(failed.failedReason, "attempt 2");
    assert.equal(failed.attemptsMade, 2);
    assert.equal(await failed.getState(), "failed");
    assert.equal(refused.failedReason, "no use");
    assert.equal(attempts.fatal.length, 1);
    assert.deepEqual(
      names(await queue.getFailed()).toSorted(),
      ["fatal", "never"],
    );
    await worker.close();
    await failed.retry();
    assert.equal(await failed.getState(), "waiting");
    assert.equal((await queue.getJob(never.id!))!.failedReason, undefined);
    assert.equal(await queue.getFailedCount(), 1);
  },

  "prioritized jobs run by priority, equals in the order they came": async (
    bench,
  ) => {
    const queue = bench.queue("priorities");
    for (
      const [name, priority] of [
        ["c", 5],
        ["a1", 1],
        ["d", 2_097_151],
        ["a2", 1],
        ["b", 3],
        ["plain", 0],
        ["raised", 9],
      ] as const
    ) await queue.add(name, {}, { priority });
    assert.deepEqual(
      await queue.getCountsPerPriority([0, 1, 2, 3]),
      { 0: 1, 1: 2, 2: 0, 3: 1 },
    );
    const raised = (await queue.getPrioritized()).find((job) =>
      job.name === "raised"
    );
    await raised!.changePriority({ priority: 2 });
    const worker = bench.worker("priorities", () => Promise.resolve());
    assert.deepEqual(
      names(await run(worker, 7)),
      ["plain", "a1", "a2", "raised", "b", "c", "d"],
    );
  },

  "no more jobs start in a time than the rate limit allows": async (bench) => {
    const queue = bench.queue("limited");
    await queue.addBulk(
      Array.from({ length: 9 }, (_, at) => ({ name: `j${at}`, data: {} })),
    );
    const startedMs: number[] = [];
    const worker = bench.worker("limited", async () => {
      startedMs.push(Date.now());
      await Promise.resolve();
    }, { concurrency: 9, limiter: { max: 3, duration: 250 } });
    await worker.waitUntilReady();
    // The first window opens later than this, the next at least 250 ms after it.
    const fromMs = Date.now();
    await run(worker, 9);
    assert.equal(startedMs.length, 9);
    startedMs.forEach((atMs, at) => {
      const leastMs = Math.floor(at / 3) * 250 - TICK_MS;
      assert(atMs - fromMs >= leastMs, `job ${at} after ${atMs - fromMs} ms`);
    });
  },

  "a worker that is told to slow down gives its job back": async (bench) => {
    const queue = bench.queue("slow");
    await queue.add("j", {});
    const startedMs: number[] = [];
    const worker: Worker = bench.worker("slow", async () => {
      if (startedMs.push(Date.now()) === 1) {
        await worker.rateLimit(300);
        assert(await queue.getRateLimitTtl() > 0);
        throw Worker.RateLimitError();
      }
      return startedMs.length;
    });
    const [job] = await run(worker, 1);
    assert.equal(job.returnvalue, 2);
    assert.equal(job.attemptsMade, 1);
    assert.equal(job.attemptsStarted, 2);
    assert(startedMs[1] - startedMs[0] >= 300 - TICK_MS);
  },

  "a flow runs children before parents and hands up what they returned": async (
    bench,
  ) => {
    const flow = await bench.flows().add({
      name: "root",
      queueName: "parents",
      children: [
        { name: "leaf", queueName: "children", data: { value: 1 } },
        {
          name: "middle",
          queueName: "children",
          data: { value: 10 },
          children: [
            { name: "deep1", queueName: "children", data: { value: 100 } },
            { name: "deep2", queueName: "children", data: { value: 1000 } },
          ],
        },
      ],
    });
    assert.equal(await flow.job.getState(), "waiting-children");
    assert.deepEqual(
      await flow.job.getDependenciesCount(),
      { processed: 0, unprocessed: 2, ignored: 0, failed: 0 },
    );
    const order: string[] = [];
    const add = async (job: Job) => {
      order.push(job.name);
      const below = Object.values(await job.getChildrenValues<number>());
      return below.reduce((sum, value) => sum + value, job.data.value ?? 0);
    };
    const [children, [root]] = await Promise.all([
      run(bench.worker("children", add), 4),
      run(bench.worker("parents", add), 1),
    ]);
    assert.deepEqual(returned(children), [1, 100, 1000, 1110]);
    assert.equal(root.returnvalue, 1111);
    assert.deepEqual(order, ["leaf", "deep1", "deep2", "middle", "root"]);
    assert.deepEqual(
      await root.getDependenciesCount(),
      { processed: 2, unprocessed: 0, ignored: 0, failed: 0 },
    );
  },

  "a running job adds children and goes on after them": async (bench) => {
    const queue = bench.queue("growing");
    const order: string[] = [];
    const worker = bench.worker("growing", async (job, token) => {
      order.push(job.name);
      if (job.name !== "root") return job.data.value;
      if (job.data.asked) {
        return Object.values(await job.getChildrenValues()).toSorted();
      }
      const parent = { id: job.id!, queue: job.queueQualifiedName };
      for (const value of [1, 2]) {
        await queue.add("child", { value }, { parent });
      }
      await job.updateData({ asked: true });
      assert.equal(await job.moveToWaitingChildren(token!), true);
      throw new WaitingChildrenError();
    });
    await queue.add("root", {});
    const ended = await run(worker, 3);
    assert.deepEqual(order, ["root", "child", "child", "root"]);
    assert.deepEqual(returned(ended), [1, 2, [1, 2]]);
  },

  "a failed child fails its parent, or is ignored, as the flow says": async (
    bench,
  ) => {
    const flows = bench.flows();
    const child = { name: "bad", queueName: "failing" };
    const [strict, lenient] = await flows.addBulk([
      {
        name: "strict",
        queueName: "failing",
        children: [{ ...child, opts: { failParentOnFailure: true } }],
      },
      {
        name: "lenient",
        queueName: "failing",
        children: [{ ...child, opts: { ignoreDependencyOnFailure: true } }],
      },
    ]);
    const worker = bench.worker("failing", async (job) => {
      if (job.name === "bad") throw new Error("broken");
      return Object.values(await job.getIgnoredChildrenFailures());
    });
    await run(worker, 4);
    const queue = bench.queue("failing");
    const failed = await queue.getJob(strict.job.id!);
    assert.equal(await failed?.getState(), "failed");
    const { failedReason } = failed!;
    assert.match(failedReason, /^child \S+:failing:\S+ failed$/);
    const passed = await queue.getJob(lenient.job.id!);
    assert.equal(await passed?.getState(), "completed");
    assert.deepEqual(passed?.returnvalue, ["broken"]);
  },

  "a job that takes longer than its lock lasts is left to its worker": async (
    bench,
  ) => {
    const queue = bench.queue("long");
    await queue.add("j", {});
    const options = {
      lockDuration: 1500,
      lockRenewTime: 100,
      stalledInterval: 50,
    };
    const worker = bench.worker("long", () => sleep(1800), options);
    const watching = bench.worker("long", () => Promise.resolve("stolen"), {
      ...options,
      drainDelay: 0.1,
    });
    const stalled: string[] = [];
    watching.on("stalled", (id) => stalled.push(id));
    const taken = new Promise((resolve) => worker.once("active", resolve));
    const ended = run(worker, 1);
    await within("the job to be taken", taken);
    watching.run();
    const [job] = await ended;
    assert.deepEqual(failures([job]), []);
    assert.equal(job.returnvalue, undefined);
    assert.equal(job.attemptsStarted, 1);
    assert.deepEqual(stalled, []);
  },

  "a job whose worker went silent is given to another, and not for ever":
    async (bench) => {
      const queue = bench.queue("stalled");
      const job = await queue.add("j", {});
      const options = {
        lockDuration: 100,
        stalledInterval: 50,
        maxStalledCount: 1,
      };
      const hanging = Promise.withResolvers<void>();
      const taken = Promise.withResolvers<void>();
      const silent = bench.worker("stalled", () => {
        taken.resolve();
        return hanging.promise;
      }, { ...options, skipLockRenewal: true, skipStalledCheck: true });
      silent.run();
      await within("the job to be taken", taken.promise);
      const second = bench.worker("stalled", () => hanging.promise, {
        ...options,
        skipLockRenewal: true,
        concurrency: 2,
      });
      const stalled: string[] = [];
      second.on("stalled", (id) => stalled.push(id));
      const [failed] = await run(second, 1);
      assert.equal(failed.id, job.id);
      assert.deepEqual(stalled, [job.id, job.id]);
      assert.equal(
        failed.failedReason,
        "job stalled more than allowable limit",
      );
      assert.equal(await queue.getJobState(job.id!), "failed");
      await Promise.all([silent.close(true), second.close(true)]);
      hanging.resolve();
    },
};

claimPorts();

Deno.test({
  name: "BullMQ runs jobs on AiKv",
  sanitizeOps: true,
  sanitizeResources: true,
  fn: (context) => runSteps(context, STEPS),
});

Deno.test({
  name: "BullMQ runs jobs on any node of a cluster that forwards",
  sanitizeOps: true,
  sanitizeResources: true,
  fn: async (context) => {
    const options = ["--cluster-forward", "yes"];
    await using cluster = await TestCluster.create(3, { options });
    // One tag for all queues keeps their scripts in one shard.
    const prefix = "{bull}";
    using client = await cluster.nodes[0].connect();
    const slot = Number(await client.call("CLUSTER", "KEYSLOT", prefix));
    const slots = await client.call("CLUSTER", "SLOTS") as [number, number][];
    const owner = slots.findIndex(([first, last]) =>
      first <= slot && slot <= last
    );
    const other = cluster.nodes[(owner + 1) % cluster.nodes.length];
    await runStepsOn(other, context, STEPS, prefix);
  },
});
