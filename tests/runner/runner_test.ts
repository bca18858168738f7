import assert from "node:assert/strict";
import { until } from "../_support/contents.ts";
import { findFreePort, sleep } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { parseOptions } from "./options.ts";
import { outcomeOf } from "./outcome.ts";
import { runPool } from "./pool.ts";
import { execute } from "./process.ts";
import { TestRun } from "./test_run.ts";

/** Runs test files with the given sources. */
async function runFiles(sources, { args = [], needs = [] } = {}) {
  const directory = await temporaryDirectory();
  const jobs = Object.entries(sources).map(([name, source]) => {
    const path = `${directory}/${name}_test.js`;
    Deno.writeTextFileSync(path, source);
    return { name, args: ["test", "-A", "--no-config", path], needs };
  });
  const lines = [];
  const options = parseOptions(["full", "--jobs=1", ...args]);
  const env = { AIKV_TEST_SEED: "7" };
  const run = new TestRun(jobs, options, env, 1, (line) => lines.push(line));
  const hasPassed = await run.complete();
  return { hasPassed, text: lines.join("\n"), last: lines.at(-1) };
}

const PASSING =
  `Deno.test("passes", async (t) => { await t.step("a", () => {}); });
  Deno.test.ignore("waits (ignored: needs luck)", () => {});`;
const FAILING =
  `Deno.test("fails", () => { throw new Error("wrong value"); });`;

Deno.test("a run counts tests, and repeats skipped tests and failures with the seed", async () => {
  const { hasPassed, text, last } = await runFiles({ a: FAILING, b: PASSING });
  assert.equal(hasPassed, false);
  assert.match(last, /^full: 1 passed, 1 failed, 1 skipped in \d+ s$/);
  assert.match(text, /^skipped: 1 \(ignored: needs luck\)$/m);
  assert.match(text, /^Failures: AIKV_TEST_SEED=7\n {2}a\n[^]*wrong value/m);
});

Deno.test("a file that cannot be loaded or that is killed counts as failed", async () => {
  const { last } = await runFiles({
    broken: `import "./missing.js";`,
    killed: `Deno.test("dies", () => Deno.kill(Deno.pid, "SIGKILL"));`,
  });
  assert.match(last, /^full: 0 passed, 2 failed/);
});

Deno.test("a conformance unit below its baseline fails by its exit code", () => {
  const output = "conformance: 9 passed, 0 failed\n";
  assert.deepEqual(outcomeOf({ output, code: 1 }), {
    passed: 9,
    failed: 1,
    skipped: [],
  });
});

Deno.test("a run names what it leaves out after the budget or with --fail-fast", async () => {
  const late = await runFiles({ a: FAILING }, { args: ["--minutes", "0"] });
  assert.equal(late.hasPassed, true);
  assert.match(late.text, /^left out: a$/m);
  assert.match(late.last, /; 1 of 1 jobs left out$/);
  const args = ["--fail-fast"];
  const stopped = await runFiles({ a: FAILING, b: PASSING }, { args });
  assert.match(stopped.text, /^left out: b$/m);
});

Deno.test("a job whose program is missing is skipped with the reason", async () => {
  const needs = ["no-such-program"];
  const { text } = await runFiles({ a: FAILING }, { needs });
  assert.match(text, /^skipped: 1 .*needs no-such-program/m);
});

Deno.test("a job's CPU time includes its children, and stays out of its output", async () => {
  const child = "while (process.cpuUsage().user < 300_000);";
  const job = `new Deno.Command(Deno.execPath(), {
    args: ["eval", "${child}"] }).outputSync(); console.log("done"); Deno.exit(3);`;
  const { output, code, cpuSeconds } = await execute(
    ["eval", job],
    {},
    new AbortController().signal,
  );
  assert.deepEqual([output, code], ["done\n", 3]);
  assert(cpuSeconds >= 0.25, String(cpuSeconds));
});

Deno.test("aborting a job ends the servers that it started", async () => {
  const address = { hostname: "127.0.0.1", port: findFreePort() };
  const server = `const listener = Deno.listen(${JSON.stringify(address)});
    Deno.addSignalListener("SIGTERM", () => {});
    setTimeout(() => Deno.exit(), 120_000);
    for await (const connection of listener) connection.close();`;
  const job = `await new Deno.Command(Deno.execPath(), {
    args: ["eval", ${JSON.stringify(server)}] }).spawn().status;`;
  const isListening = () =>
    Deno.connect(address).then((each) => (each.close(), true), () => false);
  const abort = new AbortController();
  const execution = execute(["eval", job], {}, abort.signal);
  await until("the server listens", isListening);
  abort.abort();
  assert.notEqual((await execution).code, 0);
  await until("the server is gone", async () => !await isListening());
});

Deno.test("the pool uses all workers, and no more", async () => {
  const jobs = [..."abcdefg"];
  const running = new Set();
  const finished = [];
  let most = 0;
  const leftOut = await runPool(jobs, async (job) => {
    most = Math.max(most, running.add(job).size);
    await sleep(1);
    running.delete(job);
    finished.push(job);
  }, { workers: 3, isOver: () => false });
  assert.deepEqual([most, finished.length, leftOut], [3, jobs.length, []]);
});

Deno.test("the pool starts a spare job only while a core is idle", async () => {
  const mostWith = async (idleMsPerSample) => {
    let [samples, running, most] = [0, 0, 0];
    await runPool([1, 2, 3], async () => {
      most = Math.max(most, ++running);
      while (samples < 3) await sleep(20);
      running--;
    }, {
      workers: 1,
      spareWorkers: 1,
      isOver: () => false,
      idleMs: () => samples++ * idleMsPerSample,
    });
    return most;
  };
  assert.deepEqual(await Promise.all([0, 1000].map(mostWith)), [1, 2]);
});

Deno.test("the pool finishes running jobs when time is up", async () => {
  const jobs = [{ id: 1 }, { id: 2 }, { id: 3 }];
  let finished = 0;
  const leftOut = await runPool(jobs, async () => {
    await sleep(1);
    finished++;
  }, { workers: 2, isOver: () => finished > 0 });
  assert.deepEqual([finished, leftOut], [2, [{ id: 3 }]]);
});

Deno.test("unknown flags go to deno test, and bad numbers are errors", () => {
  const { flags, paths } = parseOptions(
    [
      "quick",
      "--filter",
      "a b",
      "./tests/unit/",
      "--ignore=x,y",
      "--jobs",
      "3",
    ],
  );
  assert.deepEqual(flags, ["--filter=a b", "--ignore=x,y"]);
  assert.deepEqual(paths, ["tests/unit"]);
  for (const bad of ["--jobs=0", "--minutes=soon", "--order"]) {
    assert.throws(() => parseOptions(["quick", bad]), RangeError);
  }
});
