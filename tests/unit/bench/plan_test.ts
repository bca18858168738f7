import assert from "node:assert/strict";
import { parseOptions } from "../../../bench/runner/options.ts";
import { chooseSuites, plansOf } from "../../../bench/runner/plan.ts";
import { alternate } from "../../../bench/runner/rounds.ts";
import { DEFAULT_SUITES, SUITES } from "../../../bench/suites/mod.ts";
import { listFiles, ROOT } from "../_sources.ts";

const PROGRAMS = [
  { title: "AiKv 1.0.0", kind: "aikv", isPeer: false, path: "" },
  { title: "Redis 8.8.0", kind: "redis", isPeer: true, path: "" },
  { title: "Valkey 9.1.0", kind: "valkey", isPeer: true, path: "" },
] as const;

async function plan(line: string, programs = PROGRAMS) {
  const words = line.match(/(?:[^\s"]|"[^"]*")+/g) ?? [];
  const { suites, options } = parseOptions(
    words.map((word) => word.replaceAll('"', "")),
  );
  const chosen = chooseSuites(SUITES, DEFAULT_SUITES, suites, options);
  return await plansOf(chosen, options, programs);
}

Deno.test("suites and workloads are chosen by name, or by an option of their own", async () => {
  for (
    const [line, expected] of [
      ["--workloads chat,acl", "applications: chat; settings: acl"],
      ["--only=latency --workloads idle", "latency: idle"],
      ["--tests GET,lpop --clients 500", "throughput: get,lpop"],
      ["--keys 1000", "memory: strings; members: collections"],
    ]
  ) {
    const chosen = (await plan(line)).map(({ suite, cases }) =>
      `${suite.name}: ${cases.map(({ name }) => name)}`
    );
    assert.equal(chosen.join("; "), expected);
  }
});

Deno.test("a command line that cannot be followed is refused", async () => {
  for (
    const [line, message] of [
      ["nothing", /no suite nothing/],
      ["settings --workloads chat", /no workload chat/],
      ["--rounds 1.5", /--rounds needs a positive whole number/],
      ["--pipelines 1,", /--pipelines needs/],
      ["startup --seconds 1", /--seconds does not apply to startup/],
      ["backup --peers redis", /--peers does not apply to backup/],
      ["--port 1 --baseline old", /cannot be combined/],
      ["aging --regressions", /--regressions does not apply to aging/],
      ["--flush", /--flush needs --port/],
    ] as const
  ) await assert.rejects(plan(line), message, line);
});

Deno.test("only long runs of unchanged workloads beside both peers can be published", async () => {
  const deviations = async (line: string, programs?) =>
    (await plan(`settings ${line}`, programs))[0].deviations.join();
  assert.equal(await deviations("--rounds 7 --workloads acl --save x"), "");
  assert.equal(await deviations("--rounds 4"), "fewer than 5 rounds");
  assert.equal(await deviations("--seconds 4.9"), "rounds shorter than 5 s");
  assert.equal(await deviations("--scale 0.5"), "--scale");
  assert.match(await deviations("", PROGRAMS.slice(0, 2)), /other peers/);
});

Deno.test("the side that goes first changes each round", async () => {
  const order: string[] = [];
  const [row] = await alternate(PROGRAMS, 3, ({ title }) => (
    { row: { position: order.push(title[0]) } }
  ));
  assert.equal(order.join(""), "ARVRVAVAR");
  assert.deepEqual(row.sides[0].figures, { position: [1, 6, 8] });
});

Deno.test("every benchmark command in the documentation can be followed", async () => {
  const pages = [...listFiles("docs"), "README.md", "CONTRIBUTING.md"];
  for (const page of pages.filter((path) => path.endsWith(".md"))) {
    const text = Deno.readTextFileSync(`${ROOT}/${page}`);
    for (const [, line] of text.matchAll(/deno task bench ([^`#\n]*)/g)) {
      if (/^(ycsb|SUITE|--(merge|report|stale|help))/.test(line)) continue;
      await assert.doesNotReject(plan(line), `${page}: ${line}`);
    }
  }
});
