import assert from "node:assert/strict";
import { isLoss, staleBlocks } from "../../../bench/pages/page.ts";
import { PERFORMANCE_PAGE } from "../../../bench/pages/performance.ts";
import { plansOf } from "../../../bench/runner/plan.ts";
import { tablesOf } from "../../../bench/runner/tables.ts";
import { publish, publishedRows } from "../../../bench/runner/publish.ts";
import {
  merge,
  multipleOf,
  ratioOf,
  type Row,
} from "../../../bench/runner/results.ts";
import { verdictsOf, verdictTable } from "../../../bench/runner/targets.ts";
import {
  outrunIn,
  withBetterSettings,
  withTuned,
} from "../../../bench/runner/tuning.ts";
import { SUITES } from "../../../bench/suites/mod.ts";
import { ROOT } from "../_sources.ts";

const PAGE = "docs/reference/performance.md";

/** Five rounds in which Valkey is the faster peer, and AiKv has `ratio` times its median. */
function row(
  suite: string,
  workload: string,
  ratio: number,
  pipeline = 16,
): Row {
  const side = (title: string, rates: number[]) => ({
    title,
    isPeer: title !== "AiKv",
    figures: { perSecond: rates, p999Ms: rates.map((rate) => 1000 / rate) },
  });
  return {
    ...{ suite, workload, label: workload, pipeline, position: 0 },
    ...{ machine: "two cores", rounds: 5, seconds: 5, deviations: [] },
    sides: [
      side("AiKv", [900, 1000, 1000, 1000, 1100].map((rate) => rate * ratio)),
      side("Redis", [500, 500, 500, 500, 5000]),
      side("Valkey", [1000, 1000, 1000, 1000, 1000]),
    ],
  };
}

/** A row at a fixed rate, in which AiKv takes `multiple` times the CPU time of the better peer. */
function pacedRow(
  suite: string,
  workload: string,
  fixedRate: number,
  multiple: number,
): Row {
  const sides = Object.entries({ AiKv: 10 * multiple, Redis: 20, Valkey: 10 })
    .map(([title, us]) => ({
      title,
      isPeer: title !== "AiKv",
      figures: { cpuUs: [us], p99Ms: [us / 100] },
    }));
  return { ...row(suite, workload, 1), pipeline: undefined, fixedRate, sides };
}

Deno.test("a ratio is relative to the peer with the higher median", () => {
  assert.deepEqual(ratioOf(row("settings", "plain", 2)), {
    value: 2,
    low: 1.8,
    high: 2.2,
  });
});

Deno.test("targets are checked as far as they have been measured", () => {
  const verdicts = verdictsOf([
    row("settings", "plain", 2),
    row("settings", "acl", 1.5),
    row("applications", "chat", 0.96),
    row("applications", "chat", 0.96, 1),
  ]).filter(({ isRequired }) => isRequired);
  assert.deepEqual(verdicts.map(({ target, isMet }) => [target, isMet]), [
    ["settings, plain ≥ 1.3", true],
    ["settings, acl ≥ 1.3", true],
    ["settings, acl, relative to plain ≥ 0.85", false],
    ["chat, pipeline 16 ≥ 1", false],
    ["chat, pipeline 1 ≥ 0.95", true],
  ]);
});

Deno.test("growth of more than a fifth misses a target of the aging suite", () => {
  const sides = [
    { residentMib: [100], diskMib: [0.01], cpuUs: [2], maxMs: [1] },
    { residentMib: [121], diskMib: [0.1], cpuUs: [2.3], maxMs: [9] },
  ].map((figures) => ({ title: "AiKv", isPeer: false, figures }));
  const verdicts = verdictsOf([{ ...row("aging", "keys", 1), sides }]);
  assert.deepEqual(verdicts.map(({ target, isMet }) => [target, isMet]), [
    ["keys, RSS relative to the third round ≤ 1.2", false],
    ["keys, disk relative to the third round ≤ 1.2", true],
    ["keys, CPU time relative to the third round ≤ 1.2", true],
  ]);
});

Deno.test("partial runs are merged into the documents, and short ones are refused", async () => {
  await using stack = new AsyncDisposableStack();
  const root = await Deno.makeTempDir({ prefix: "aikv-publish-" });
  stack.defer(() => Deno.remove(root, { recursive: true }));
  await Deno.mkdir(`${root}/docs/reference`, { recursive: true });
  for (const name of [PAGE, "README.md"]) {
    await Deno.copyFile(`${ROOT}/${name}`, `${root}/${name}`);
  }
  const read = (name: string) => Deno.readTextFileSync(`${root}/${name}`);
  await publish(root, SUITES, [
    row("applications", "cache", 3),
    row("applications", "chat", 4),
    row("scripts", "without a block", 1),
  ]);
  await publish(root, SUITES, [row("applications", "cache", 1)]);
  const page = read(PAGE);
  assert.match(
    page,
    /\| cache +\| 16 +\| 1\.00 \(0\.90–1\.10\) +\| 1\.00 \/ 2\.00 \/ 1\.00 /,
  );
  assert.match(page, /\| chat .*machine has two cores/s);
  assert.match(
    page,
    /begin json -->\s+Not measured: `small`, `medium`, `large`/,
  );
  assert.doesNotMatch(page, /without a block/);
  assert.match(
    read("docs/reference/performance/results.json"),
    /without a block/,
  );
  assert.match(read("README.md"), /2\.00× with pipelines of 16/);
  assert.match(
    read("docs/reference/performance/applications.svg"),
    /^<svg.*4\.00k/s,
  );
  for (
    const change of [{ rounds: 4 }, { seconds: 1 }, { deviations: ["--scale"] }]
  ) {
    await assert.rejects(
      publish(root, SUITES, [{
        ...row("applications", "cache", 9),
        ...change,
      }]),
      /applications cannot be published/,
    );
  }
  assert.equal(read(PAGE), page);
  assert.doesNotMatch(read("README.md"), /CPU time at fixed rates, relative/);
  await publish(root, SUITES, [
    pacedRow("rates", "get-set-200", 200, 1.5),
    pacedRow("rates", "get-set-1000", 1000, 0.8),
    pacedRow("libraries", "php", 50, 2),
  ]);
  assert.match(read(PAGE), /relative CPU time.*\n.*\n\| php +\| 2\.00 /);
  assert.match(
    verdictTable(verdictsOf(await publishedRows(root))),
    /get-set-200, relative CPU time ≤ 1\.4 +\| 1\.50 +\| MISS/,
  );
  assert.match(
    read("README.md"),
    /1\.50× at 200 and 0\.80× at 1,000 .*\n- 2\.00× under real/s,
  );
  assert.match(read("docs/reference/performance/rates.svg"), /^<svg.*p99/s);
});

Deno.test("a run of another commit replaces all rows of its workload and depth", () => {
  const at = (commit, workload, label, pipeline = 16) => (
    { ...row("s", workload, 1, pipeline), commit, label }
  );
  const others = [at("a", "other", "x"), at("a", "w", "x", 1)];
  const [first, second] = [at("b", "w", "y"), at("b", "w", "z")];
  const rows = merge(merge([at("a", "w", "x"), ...others], [first]), [second]);
  assert.deepEqual(new Set(rows), new Set([...others, first, second]));
});

Deno.test("a table names its build, its machine and the spread of a rate", () => {
  const text = tablesOf([{
    ...row("settings", "all", 1),
    build: "AiKv 2.0.0",
    commit: "abc-dirty",
  }]);
  assert.match(text, /Commit abc-dirty\./);
  assert.match(text, /^AiKv 2\.0\.0: .* of 5 s on two cores\..*1\.00k ±10%/s);
});

Deno.test("a workload is stale if its results are missing or from another version", () => {
  const blocks = { one: { suite: "s", workloads: ["new", "old", "missing"] } };
  const rows = [
    { ...row("s", "new", 1), build: "AiKv 1.0.1" },
    { ...row("s", "old", 1), build: "AiKv 1.0.10" },
    { ...row("s", "not shown", 1), build: "AiKv 1.0.0" },
  ];
  assert.deepEqual(staleBlocks({ name: "page", blocks }, rows, "AiKv 1.0.1"), [{
    suite: "s",
    workloads: ["old", "missing"],
  }]);
});

Deno.test("the performance page shows only workloads that exist", async () => {
  for (const { suite, workloads } of Object.values(PERFORMANCE_PAGE.blocks)) {
    const suites = SUITES.filter(({ name }) => name === suite);
    assert.equal(suites.length, 1, suite);
    if (workloads) await plansOf(suites, { workloads }, []);
  }
});

Deno.test("a workload is stale if it lacks one of its pipeline depths", () => {
  const blocks = { one: { suite: "s", workloads: ["w"], atBothDepths: ["w"] } };
  const stale = (...depths) =>
    staleBlocks({ blocks }, depths.map((n) => row("s", "w", 1, n)), "AiKv");
  assert.deepEqual([stale(16).length, stale(16, 1).length], [1, 0]);
});

Deno.test("the performance page shows every published row that loses", async () => {
  const page = await Deno.readTextFile(`${ROOT}/${PAGE}`);
  const losses = (await publishedRows(ROOT)).filter(isLoss);
  assert.notEqual(losses.length, 0);
  for (const row of losses) {
    const [, block = ""] = page.split(`bench:begin ${row.suite} `);
    const { value } = (row.fixedRate === undefined ? ratioOf : multipleOf)(row);
    const lines = block.split("bench:end")[0].split("\n");
    assert(
      lines.some((line) =>
        line.includes(row.label) && line.includes(value.toFixed(2))
      ),
      `${row.suite}: ${row.label}`,
    );
  }
});

Deno.test("a table has the better setting of a peer, with its CPU time and p99", () => {
  const programs = withTuned([
    { title: "AiKv", kind: "aikv", isPeer: false },
    { title: "Kvrocks", kind: "kvrocks", isPeer: true },
  ]);
  assert.deepEqual(programs.map(({ args }) => args?.join(" ")), [
    undefined,
    undefined,
    "--workers 1",
  ]);
  const lineOf = (...rates) => {
    const sides = programs.map((side, at) => ({
      ...side,
      figures: { perSecond: [rates[at]], cpuUs: [100 + at], p99Ms: [200 + at] },
    }));
    const best = withBetterSettings({ ...row("s", "w", 1), sides });
    return tablesOf([best], "", []).split("\n").at(-1).replaceAll(" ", "");
  };
  assert.equal(lineOf(4, 8, 2), "|w|16|0.50|100/101|200/201|");
  assert.equal(lineOf(4, 1, 2), "|w|16|2.00|100/102|200/202|-/workers1|");
});

Deno.test("only a setting that the same peer has clearly outrun gets no more rounds", () => {
  const round = Object.entries({
    AiKv: 10,
    Baseline: 100,
    Redis: 50,
    "Redis [io-threads 2]": 60,
    Valkey: 40,
    "Valkey [io-threads 2]": 37,
  }).map(([title, perSecond]) => [{ title }, { perSecond }]);
  assert.deepEqual(outrunIn(round), [{ title: "Redis" }]);
});

Deno.test("an old server cannot hide behind one that compiles, or one that has leaked", () => {
  const sides = [[100, 4], [130, 2], [130, 3]].map(([mib, us]) => (
    { title: "AiKv", figures: { residentMib: [mib], cpuUs: [us] } }
  ));
  const verdicts = verdictsOf([{ ...row("aging", "keys", 1), sides }]);
  assert.deepEqual(verdicts.map(({ value }) => value), [1.3, 1.5]);
});
