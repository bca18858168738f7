import { strict as assert } from "node:assert";
import { parseOptions } from "../../../../bench/ycsb/options.ts";
import { verdictsOf } from "../../../../bench/runner/targets.ts";

function verdicts(
  workload: string,
  figures: Record<string, number[]>,
): boolean[] {
  return verdictsOf([{
    ...{ suite: "ycsb", workload, label: "A", position: 0 },
    ...{ machine: "two cores", rounds: 1, deviations: [] },
    sides: [{ title: "AiKv", isPeer: false, figures }],
  }]).map(({ isMet }) => isMet);
}

Deno.test("a rate meets its target only if it is high enough", () => {
  assert.deepEqual(verdicts("memory", { perSecond: [220_000] }), [true]);
  assert.deepEqual(verdicts("memory", { perSecond: [219_999] }), [false]);
});

Deno.test("three nodes are projected from the CPU time of the busiest", () => {
  const of = (cpuUs: number) =>
    verdicts("cluster", {
      perSecond: [1],
      cpuUs: [cpuUs],
      busiestShare: [0.5],
    });
  assert.deepEqual(of(4.6), [false, true]);
  assert.deepEqual(of(4.8), [false, false]);
  assert.deepEqual(of(0), [false]);
});

Deno.test("times and sizes meet their targets only below them", () => {
  for (
    const [part, figure, met, missed] of [
      ["migration", "durationSeconds", [24.9], [25]],
      ["failover", "durationSeconds", [1, 1, 9.9], [1, 1, 10]],
      ["lag", "p999Ms", [49], [50]],
      ["capacity", "idleMib", [100], [1000]],
    ] as const
  ) {
    const of = (values: readonly number[]) =>
      verdicts(part, { bytesPerKey: [119], [figure]: [...values] });
    assert.deepEqual([of(met), of(missed)], [[true], [false]], part);
  }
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
  assert.deepEqual(options.deviations, ["--seconds 0.5"]);
});
