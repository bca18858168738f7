/** BullMQ, unmodified, against AiKv: what queues tell, keep and remove. */

import assert from "node:assert/strict";
import type { Job, QueueEvents, RelayMessage } from "bullmq";
import { Redis } from "ioredis";
import { sleep } from "../_support/mod.ts";
import { claimPorts } from "../_support/ports.ts";
import { run, runSteps, type Steps, within } from "./_bullmq.ts";

/** Timers have millisecond ticks, and the two ends round differently. */
const TICK_MS = 2;

/** A scheduled job's time is the last part of its id. */
const dueMs = (job: Job) => Number(job.id!.split(":").at(-1));
const names = (jobs: Job[]) => jobs.map((job) => job.name);

const EVENTS = [
  "active",
  "added",
  "cleaned",
  "completed",
  "deduplicated",
  "delayed",
  "drained",
  "duplicated",
  "failed",
  "paused",
  "progress",
  "removed",
  "resumed",
  "retries-exhausted",
  "waiting",
  "waiting-children",
] as const;

/** Every event until one named `last` has come, as "name jobId". */
function heard(events: QueueEvents, last: string): Promise<string[]> {
  const { promise, resolve } = Promise.withResolvers<string[]>();
  const lines: string[] = [];
  for (const name of EVENTS) {
    events.on(name, (event: unknown) => {
      const jobId = (event as { jobId?: string }).jobId;
      lines.push(jobId === undefined ? name : `${name} ${jobId}`);
      if (name === last) resolve(lines);
    });
  }
  events.run().catch((error) => events.emit("error", error));
  return within(`event ${last}`, promise);
}

const STEPS: Steps = {
  "listeners hear what happened to each job, in order": async (bench) => {
    const queue = bench.queue("events");
    await queue.add("good", {}, { jobId: "good" });
    await queue.add("good", {}, { jobId: "good" });
    await queue.add("bad", {}, { jobId: "bad", attempts: 2 });
    await queue.add("gone", {}, { jobId: "gone", delay: 3_600_000 });
    const worker = bench.worker("events", async (job) => {
      if (job.name === "bad") throw new Error("broken");
      await job.updateProgress({ done: 0.5 });
      return [1, "two"];
    });
    const events = bench.events("events");
    const details: unknown[] = [];
    events.on("progress", ({ data }) => details.push(data));
    events.on("completed", (event) => details.push(event.returnvalue));
    events.on("failed", (event) => details.push(event.failedReason));
    await run(worker, 2);
    await worker.close();
    await queue.pause();
    await queue.resume();
    assert.equal(await queue.remove("gone"), 1);
    assert.deepEqual(await heard(events, "removed"), [
      "added good",
      "waiting good",
      "duplicated good",
      "added bad",
      "waiting bad",
      "added gone",
      "delayed gone",
      "active good",
      "progress good",
      "completed good",
      "active bad",
      "waiting bad",
      "active bad",
      "failed bad",
      "retries-exhausted bad",
      "paused",
      "resumed",
      "removed gone",
    ]);
    assert.deepEqual(details, [{ done: 0.5 }, [1, "two"], "broken"]);
  },

  "a caller waits for what its job returns or fails with": async (bench) => {
    const queue = bench.queue("waited");
    const events = bench.events("waited");
    events.run().catch((error) => events.emit("error", error));
    await events.waitUntilReady();
    const worker = bench.worker("waited", (job) => {
      if (job.data.fail) throw new Error("no luck");
      return Promise.resolve({ sum: job.data.a + job.data.b });
    });
    const good = await queue.add("j", { a: 1, b: 2 });
    const bad = await queue.add("j", { fail: true });
    const results = Promise.allSettled(
      [good, bad].map((job) => job.waitUntilFinished(events, 10_000)),
    );
    await run(worker, 2);
    const [sum, failure] = await results;
    assert.deepEqual(sum, { status: "fulfilled", value: { sum: 3 } });
    assert.equal(failure.status, "rejected");
    assert.match(String(failure.reason), /no luck/);
  },

  "nothing of a paused queue runs until it is resumed": async (bench) => {
    const queue = bench.queue("paused");
    const worker = bench.worker("paused", () => Promise.resolve());
    await queue.add("before", {});
    await queue.pause();
    assert.equal(await queue.isPaused(), true);
    await queue.addBulk([{ name: "b", data: {} }, { name: "c", data: {} }]);
    await queue.add("urgent", {}, { priority: 1 });
    const ended = run(worker, 4);
    await sleep(100);
    assert.equal((await queue.getJobCounts("active")).active, 0);
    assert.equal(await queue.count(), 4);
    await queue.resume();
    assert.deepEqual(names(await ended), ["before", "b", "c", "urgent"]);
    assert.equal(await queue.isPaused(), false);
  },

  "scheduled jobs come as often as asked, until removed": async (bench) => {
    const queue = bench.queue("scheduled");
    await queue.upsertJobScheduler(
      "tick",
      { every: 60, limit: 3 },
      { name: "tick", data: { from: "template" }, opts: { attempts: 2 } },
    );
    const start = new Date(Date.now() + 3_600_000);
    const hourly = { pattern: "0 0 * * * *", startDate: start, tz: "UTC" };
    const far = await queue.upsertJobScheduler("far", hourly);
    assert.equal(dueMs(far) % 3_600_000, 0);
    await queue.upsertJobScheduler("far", { ...hourly, tz: "Europe/Paris" });
    assert.equal(await queue.getJobSchedulersCount(), 2);
    assert.equal((await queue.getJobScheduler("far"))?.tz, "Europe/Paris");
    const startedMs: number[] = [];
    const worker = bench.worker("scheduled", (job) => {
      startedMs.push(Date.now());
      return Promise.resolve([job.data, job.opts.attempts]);
    });
    const ended = await run(worker, 3);
    assert.deepEqual(names(ended), ["tick", "tick", "tick"]);
    assert.deepEqual(ended[2].returnvalue, [{ from: "template" }, 2]);
    const due = ended.map(dueMs);
    assert(due[1] - due[0] >= 60 && due[2] - due[1] >= 60, `${due}`);
    startedMs.forEach((atMs, at) => assert(atMs >= due[at] - TICK_MS));
    assert.equal(await queue.removeJobScheduler("far"), true);
    assert.equal(await queue.removeJobScheduler("far"), false);
    assert.equal(await queue.getDelayedCount(), 0);
  },

  "a job is not added again while its like is still there": async (bench) => {
    const queue = bench.queue("alike");
    const deduplication = { id: "same", ttl: 60_000 };
    const first = await queue.add("j", { n: 1 }, { deduplication });
    const second = await queue.add("j", { n: 2 }, { deduplication });
    assert.equal(second.id, first.id);
    assert.equal(await queue.getDeduplicationJobId("same"), first.id);
    assert.equal(await queue.getWaitingCount(), 1);
    assert.equal(await queue.removeDeduplicationKey("same"), 1);
    const third = await queue.add("j", { n: 3 }, { deduplication });
    assert.notEqual(third.id, first.id);
  },

  "jobs keep their data, logs and figures": async (bench) => {
    const queue = bench.queue("kept");
    const { id } = await queue.add("j", { text: "x".repeat(100_000) });
    const job = (await queue.getJob(id!))!;
    assert.equal(job.data.text.length, 100_000);
    await job.updateData({ text: "short" });
    for (const line of ["one", "two", "three"]) await job.log(line);
    assert.deepEqual(
      await queue.getJobLogs(id!),
      { logs: ["one", "two", "three"], count: 3 },
    );
    await job.clearLogs(1);
    assert.deepEqual((await queue.getJobLogs(id!)).logs, ["three"]);
    await queue.addBulk(
      Array.from({ length: 4 }, () => ({ name: "j", data: { text: "y" } })),
    );
    const worker = bench.worker(
      "kept",
      (job) => Promise.resolve(job.data.text),
      { metrics: { maxDataPoints: 10 }, removeOnComplete: { count: 2 } },
    );
    const ended = await run(worker, 5);
    assert.equal(ended[0].returnvalue, "short");
    assert.deepEqual(
      (await queue.getCompleted()).map((job) => job.id),
      [ended[4].id, ended[3].id],
    );
    assert.equal((await queue.getMetrics("completed")).meta.count, 5);
    assert.deepEqual(
      (await queue.getWorkers()).map((worker) => worker.name),
      ["kept"],
    );
  },

  "jobs are removed one by one, by state, and with the queue": async (
    bench,
  ) => {
    const queue = bench.queue("removed");
    const jobs = await queue.addBulk(
      Array.from({ length: 6 }, (_, at) => ({ name: `j${at}`, data: {} })),
    );
    await queue.add("later", {}, { delay: 3_600_000 });
    await jobs[1].remove();
    assert.equal(await queue.getJob(jobs[1].id!), undefined);
    assert.equal(await jobs[1].getState(), "unknown");
    assert.deepEqual(
      names(await queue.getWaiting()),
      ["j0", "j2", "j3", "j4", "j5"],
    );
    const held = Promise.withResolvers<void>();
    const worker = bench.worker("removed", async (job) => {
      if (job.name !== "j3") return;
      await assert.rejects(job.remove(), /locked/);
      await worker.pause(true);
      held.resolve();
    });
    await run(worker, 3);
    await held.promise;
    assert.deepEqual(
      (await queue.clean(0, 2, "completed")).toSorted(),
      [jobs[0].id, jobs[2].id],
    );
    assert.deepEqual(names(await queue.getCompleted()), ["j3"]);
    await queue.drain();
    assert.deepEqual(await queue.getJobCounts("wait", "delayed"), {
      wait: 0,
      delayed: 1,
    });
    await queue.obliterate();
    const client = await queue.getBackend().client as unknown as Redis;
    assert.deepEqual(await client.keys("bull:removed:*"), []);
  },

  "failed and delayed jobs are put back to wait together": async (bench) => {
    const queue = bench.queue("again");
    await queue.addBulk(
      ["a", "b", "c"].map((name) => ({ name, data: {} })),
    );
    const worker = bench.worker("again", () => {
      throw new Error("broken");
    });
    await run(worker, 3);
    await worker.pause();
    await queue.addBulk(
      ["d", "e"].map((name) => ({
        name,
        data: {},
        opts: { delay: 3_600_000 },
      })),
    );
    assert.deepEqual(
      await queue.getJobCounts("failed", "delayed", "wait"),
      { failed: 3, delayed: 2, wait: 0 },
    );
    await queue.promoteJobs();
    await queue.retryJobs({ state: "failed" });
    assert.deepEqual(
      await queue.getJobCounts("failed", "delayed", "wait"),
      { failed: 0, delayed: 0, wait: 5 },
    );
    const second = bench.worker("again", () => Promise.resolve());
    const ended = await run(second, 5);
    assert.deepEqual(names(ended).toSorted(), ["a", "b", "c", "d", "e"]);
    assert.equal(await queue.getCompletedCount(), 5);
  },

  "a held job's lock is prolonged, and lost jobs are found": async (bench) => {
    const queue = bench.queue("held");
    await queue.add("j", {}, { deduplication: { id: "same" } });
    const worker = bench.worker("held", null);
    const job = await worker.getNextJob("mine");
    const client = await queue.getBackend().client as unknown as Redis;
    const lock = `bull:held:${job.id}:lock`;
    assert.equal(await client.get(lock), "mine");
    assert.equal(await job.extendLock("mine", 90_000), 1);
    assert(await client.pttl(lock) > 60_000);
    assert.equal(await job.extendLock("other", 600_000), 0);
    assert(await client.pttl(lock) <= 90_000);
    await assert.rejects(job.moveToCompleted("no", "other", false), /Lock/);
    assert.equal(await job.removeDeduplicationKey(), true);
    await job.moveToCompleted("yes", "mine", false);
    assert.equal(await client.exists(lock), 0);
    assert.deepEqual(await queue.getRanges(["completed"], 0, -1), [job.id]);
    await client.hset("bull:held:lost", "name", "lost", "data", "{}");
    assert.equal(await queue.removeOrphanedJobs(), 1);
    assert.equal(await client.exists("bull:held:lost"), 0);
    assert.equal(await queue.getJobState(job.id!), "completed");
  },

  "nodes of a relay hear what was published for them": async (bench) => {
    const [first, second] = [bench.relay("first"), bench.relay("second")];
    await Promise.all([first.waitUntilReady(), second.waitUntilReady()]);
    await first.publish("jobs.1.state", "kept", { retain: 60_000 });
    const got: string[] = [];
    const some = Promise.withResolvers<void>();
    const all = Promise.withResolvers<void>();
    const listen = (name: string) => (message: RelayMessage) => {
      got.push(`${name} ${message.topic} ${message.data} ${message.retained}`);
      if (got.length === 3) some.resolve();
      if (got.length === 4) all.resolve();
    };
    const exact = await second.subscribe("jobs.1.state", listen("exact"));
    await second.subscribe("jobs.*.state", listen("any"));
    await first.publish("jobs.2.other", "unheard");
    await first.publish("jobs.1.state", "both");
    await within("the first messages", some.promise);
    await exact.unsubscribe();
    await first.publish("jobs.1.state", "last");
    await within("the last message", all.promise);
    assert.deepEqual(got.toSorted(), [
      "any jobs.1.state both false",
      "any jobs.1.state last false",
      "exact jobs.1.state both false",
      "exact jobs.1.state kept true",
    ]);
    assert.equal(await first.deleteRetained("jobs.1.state"), true);
    assert.equal(await first.deleteRetained("jobs.1.state"), false);
    assert.deepEqual(await first.getNamespaces(), ["default"]);
    await second.close();
    assert.deepEqual(
      (await first.getNodes()).map(({ id }) => id),
      ["first"],
    );
  },

  "a flow is read back as a tree, and leaves with its root": async (bench) => {
    const flows = bench.flows();
    const queue = bench.queue("tree");
    const { job } = await flows.add({
      name: "root",
      queueName: "tree",
      children: [1, 2, 3].map((at) => ({
        name: `child${at}`,
        queueName: "tree",
        data: { at },
      })),
    });
    const tree = await flows.getFlow({ queueName: "tree", id: job.id! });
    assert.equal(tree.job.name, "root");
    assert.deepEqual(
      tree.children?.map((child) => child.job.name).toSorted(),
      ["child1", "child2", "child3"],
    );
    const child = tree.children![0].job;
    assert.equal(await child.removeChildDependency(), true);
    assert.equal((await job.getDependencies()).unprocessed?.length, 2);
    const page = await queue.getDependencies(job.id!, "pending", 0, 9);
    assert.equal(page.total, 2);
    await tree.children![1].job.remove();
    await job.removeUnprocessedChildren();
    assert.equal((await job.getDependencies()).unprocessed?.length, 0);
    await job.remove({ removeChildren: true });
    assert.deepEqual(
      (await queue.getJobs()).map((left) => left.id),
      [child.id],
    );
  },
};

claimPorts();

Deno.test({
  name: "BullMQ keeps its queues on AiKv",
  sanitizeOps: true,
  sanitizeResources: true,
  fn: (context) => runSteps(context, STEPS),
});
