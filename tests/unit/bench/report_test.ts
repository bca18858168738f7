import { strict as assert } from "node:assert";
import { alternate } from "../../../bench/_comparison.ts";
import {
  headlineBlock,
  resultsSection,
  withGenerated,
} from "../../../bench/_report.ts";
import { caseName, DEFAULT_CASES } from "../../../bench/_throughput.ts";
import { repositoryRoot } from "../../_support/mod.ts";

/** A default run as `--report` reads it, in which NaN has become null. */
const RUN = JSON.parse(JSON.stringify({
  command: "deno task bench",
  hardware: "2 cores",
  software: "Linux",
  titles: ["AiKv 0.1.0", "Redis 8.8.0", "Valkey 9.1.0"],
  rounds: 5,
  latencyRounds: 3,
  throughput: DEFAULT_CASES.map((one) => ({
    name: caseName(one),
    pipeline: one.pipeline,
    figures: [
      { perSecond: 100_000 * one.pipeline, cpuUs: one.clients / 5 },
      { perSecond: 200_000, cpuUs: 8 },
      { perSecond: 400_000, cpuUs: 5 },
    ],
  })),
  memory: [{
    name: "strings",
    figures: [60, 120, 80].map((residentBytes) => (
      { residentBytes, usedBytes: NaN, idleMib: 1, totalMib: residentBytes + 1 }
    )),
  }],
}));

Deno.test("servers are measured in a rotating order, and each gets its own median", async () => {
  const order = [];
  const samples = { a: [1, 9, 2], b: [30, 10, 20] };
  const row = await alternate("test", ["a", "b"], 3, (side) => {
    order.push(side);
    return Promise.resolve({ value: samples[side].shift() });
  });
  assert.deepEqual(order, ["a", "b", "b", "a", "a", "b"]);
  assert.deepEqual(row.figures, [{ value: 2 }, { value: 20 }]);
});

Deno.test("the README's headline figures are AiKv's divided by each peer's", () => {
  assert.deepEqual(headlineBlock(RUN).split("\n").slice(2, -2), [
    "| Pipelined SET, requests per second | 8.00× | 4.00× | higher |",
    "| Pipelined GET, requests per second | 8.00× | 4.00× | higher |",
    "| GET without pipelining, 50 clients, CPU time per request | 1.25× | 2.00× | lower |",
    "| GET without pipelining, 500 clients, CPU time per request | 12.50× | 20.00× | lower |",
    "| Memory per additional small string key (RSS) | 0.50× | 0.75× | lower |",
    "",
    "With the base cost of the process, strings take 61 MiB in AiKv, 121 MiB in Redis, 81 MiB in Valkey.",
  ]);
});

Deno.test("the results put each figure under its server, and leave a missing one empty", () => {
  const lines = resultsSection(RUN).split("\n");
  for (
    const line of [
      "|  | AiKv requests/s | Redis requests/s | Valkey requests/s | AiKv CPU µs | Redis CPU µs | Valkey CPU µs |",
      "| GET, 500 clients | 100.0k | 200.0k | 400.0k | 100.00 | 8.00 | 5.00 |",
      "|  | Redis |  | 120.0 | 1.0 |",
    ]
  ) assert(lines.includes(line), `${line}\nis not in\n${lines.join("\n")}`);
});

Deno.test("the README and the performance page each have a block that a run replaces", () => {
  for (const name of ["README.md", "docs/reference/performance.md"]) {
    const page = Deno.readTextFileSync(`${repositoryRoot}${name}`);
    const twice = withGenerated(withGenerated(page, "one run"), "another");
    assert.equal(twice, withGenerated(page, "another"));
    assert.match(twice, /-->\n\nanother\n\n<!-- bench:end -->\n\n\S/);
  }
});
