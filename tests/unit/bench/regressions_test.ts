import assert from "node:assert/strict";
import { findRegressions } from "../../../bench/runner/regressions.ts";

function row(own: number[], baseline = own.map(() => 100), figure = "cpuUs") {
  return {
    ...{ suite: "suite", workload: "row", label: "row" },
    sides: Object.entries({ AiKv: own, Baseline: baseline })
      .map(([title, values]) => ({ title, figures: { [figure]: values } })),
  };
}

/** The findings for a first run, and for the runs that `next` gives by their number. */
function find(first, next, accepted = []) {
  let run = 0;
  return findRegressions([first], () => [next(run++) ?? []].flat(), accepted);
}

async function verdicts(...args) {
  return (await find(...args)).map(({ verdict }) => verdict).join();
}

const SLOW = row([120, 120]);

Deno.test("only a row that may be 5% worse is repeated, and the repeats alone decide", async () => {
  assert.equal(await verdicts(row([104, 104]), assert.fail), "");
  assert.equal(await verdicts(row([80, 100]), () => SLOW), "worse");
  assert.equal(await verdicts(row([900, 900]), () => row([104, 104])), "");
});

Deno.test("the interval is Student's, over the logarithms of whole runs", async () => {
  // The mean is 0.2, the standard error 0.1 / √5, and so the margin 0.115.
  const [{ lowPercent, percent, highPercent }] = await find(
    SLOW,
    (run) => row(Array(50).fill(100 * Math.exp(run % 2 ? 0.1 : 0.3))),
  );
  assert.deepEqual(
    [lowPercent, percent, highPercent].map((value) => value.toFixed(1)),
    ["8.9", "22.1", "37.0"],
  );
});

Deno.test("a drift of the machine hides no regression, and one slow process makes none", async () => {
  const drifting = (run) => row([107 * 2 ** run], [100 * 2 ** run]);
  assert.equal(await verdicts(SLOW, drifting), "worse");
  assert.equal(
    await verdicts(SLOW, (run) => row([run ? 106 : 300])),
    "unclear",
  );
});

Deno.test("two runs within the tolerance end the repeats", async () => {
  const upTo = (count) => (run) => run < count ? row([100]) : assert.fail();
  assert.equal(await verdicts(row([80, 120]), upTo(1)), "");
  assert.equal(await verdicts(SLOW, upTo(2)), "");
});

Deno.test("a failed repeat does not clear a row", async () => {
  const next = (run) => run === 1 ? row([100]) : undefined;
  assert.equal(await verdicts(SLOW, next), "unclear");
});

Deno.test("a lower rate and a higher cost are worse", async () => {
  for (
    const [figure, value, expected] of [
      ["perSecond", 80, "worse"],
      ["perSecond", 120, ""],
      ["residentMib", 120, "worse"],
      ["edit, µs", 120, "worse"],
      ["generatorUs", 120, ""],
    ]
  ) {
    const one = row([value], [100], figure);
    assert.equal(await verdicts(one, () => one), expected, figure);
  }
});

Deno.test("a reason covers its own row, up to its bound", async () => {
  const given = (row, percentMax) =>
    verdicts(SLOW, () => SLOW, [{ row, percentMax, reason: "checksums" }]);
  assert.equal(await given("suite: row", 25), "accepted");
  assert.equal(await given("suite: row", 15), "worse");
  assert.equal(await given("suite: other", 25), "worse");
});
