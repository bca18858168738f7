import { strict as assert } from "node:assert";
import { parseOptions } from "../../../../bench/ycsb/options.ts";
import { pageOf, ROW_NAMES } from "../../../../bench/ycsb/page.ts";
import type { Measurement, Results } from "../../../../bench/ycsb/results.ts";
import { type Conformance, targetsOf } from "../../../../bench/ycsb/targets.ts";

const PROVENANCE = { command: "deno task ycsb", machine: "two cores" };
const SUITE: Conformance = {
  baseline: {
    "cluster/00": { passed: 14 },
    "cluster/01": { passed: 6 },
    "unit/x": { passed: 9 },
  },
  waiting: { "unit/x": [{ tests: ["another suite's"], reason: "" }] },
};

function comparison(changes: Partial<Measurement>) {
  const measurement = {
    ...{
      perSecond: 100_000,
      p99Ms: 1,
      cpuUs: 9,
      busiestCpuUs: 4,
      generatorCpuUs: 2,
    },
    ...{ errors: 0, misses: 0, wrong: 0, ...changes },
  };
  return {
    ...PROVENANCE,
    plan: { records: 10, clients: 1, rounds: 1, seconds: 1 },
    titles: ["AiKv"],
    peakMib: [100],
    rows: Object.fromEntries(ROW_NAMES.map((name) => [name, [measurement]])),
  };
}

function verdicts(results: Results, goal: RegExp, suite = SUITE): boolean[] {
  return targetsOf(results, suite).find((target) => goal.test(target.goal))!
    .findings.map(({ isMet }) => isMet);
}

Deno.test("a rate meets its target only if it is high enough and no operation failed", () => {
  const ofNode = (changes: Partial<Measurement>) =>
    verdicts({ memory: comparison(changes) }, /one node/);
  assert.deepEqual(ofNode({ perSecond: 220_000 }), [true]);
  assert.deepEqual(ofNode({ perSecond: 219_999 }), [false]);
  for (const failure of ["errors", "misses", "wrong"]) {
    assert.deepEqual(ofNode({ perSecond: 1e6, [failure]: 1 }), [false]);
  }
});

Deno.test("three nodes are projected from the CPU time of the busiest", () => {
  const ofCluster = (busiestCpuUs: number) =>
    verdicts({ cluster: comparison({ busiestCpuUs }) }, /three nodes/);
  assert.deepEqual(ofCluster(2.3), [false, true, false, true]);
  assert.deepEqual(ofCluster(2.4), [false, false, false, false]);
  assert.deepEqual(ofCluster(0), [false, false, false, false]);
});

Deno.test("times and sizes meet their targets only below them", () => {
  const of = (part: string, goal: RegExp, figures: Record<string, number>) =>
    verdicts({ [part]: { ...PROVENANCE, figures } }, goal);
  assert.deepEqual(of("migration", /slots/, { seconds: 24.9 }), [true]);
  assert.deepEqual(of("migration", /slots/, { seconds: 25 }), [false]);
  assert.deepEqual(
    of("failover", /Failover/, { killedSeconds: 9.9, frozenSeconds: 10 }),
    [true, false],
  );
  assert.deepEqual(of("lag", /lag/, { shardMs: 49, asynchronousMs: 50 }), [
    true,
    false,
  ]);
  assert.deepEqual(
    of("capacity", /billion/, { bytesPerKey: 119, idleMib: 100 }),
    [true],
  );
  assert.deepEqual(
    of("capacity", /billion/, { bytesPerKey: 119, idleMib: 1000 }),
    [false],
  );
});

Deno.test("one skipped test of the cluster suite misses its target", () => {
  assert.deepEqual(verdicts({}, /suite/), [true]);
  const waiting = { "cluster/01": [{ tests: ["a test"], reason: "gossip" }] };
  assert.match(
    pageOf({}, { ...SUITE, waiting }),
    /passed: 20; skipped: 1;.*\*\*missed\*\*/,
  );
});

Deno.test("the page shows failures and what was not measured, and closes with the targets", () => {
  const page = pageOf({ memory: comparison({ misses: 3 }) }, SUITE).replace(
    / +/g,
    " ",
  );
  assert.match(
    page,
    /\| A \| AiKv \| 100k \| 1.00 \| 9.00 \| 2.00 \| \*\*0 errors, 3 misses/,
  );
  assert.match(page, /Not measured\. Run `deno task ycsb --only lsm`/);
  assert.match(page, /Failover in under 10 s \| +\| not measured/);
  assert.equal(page.match(/^## .*/gm)!.at(-1), "## Targets");
  assert.doesNotMatch(page, /NaN|undefined/);
});

Deno.test("bad options are refused by name, and paths stay out of the report", () => {
  for (
    const line of [
      "--records 0",
      "--records 1.5",
      "--seconds soon",
      "--clients 501",
      "--only disk",
      "--report --rounds 1",
      "--fast",
    ]
  ) {
    const args = line.split(" ");
    assert.throws(() => parseOptions(args), new RegExp(args[0]), line);
  }
  const options = parseOptions(
    "--kvrocks /opt/k --only lag,lsm --seconds 0.5".split(" "),
  );
  assert.deepEqual(options.parts, ["lsm", "lag"]);
  assert.equal(options.command, "deno task ycsb --only lag,lsm --seconds 0.5");
});
