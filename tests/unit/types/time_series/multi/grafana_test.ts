/** The queries of Grafana's Redis data source, with the reply types that it requires. */

import { strict as assert } from "node:assert";
import { run, serverTest } from "../../../search/catalog/_server.ts";

const START_MS = 1_700_000_040_000;
const RANGE = `${START_MS} ${START_MS + 60_000}`;
const LABELS = (host: string) => [["kind", "cpu"], ["host", host]];

/** Each aggregation of its menu, over the values 1, 2 and 6. */
const AGGREGATED = {
  avg: 3,
  count: 3,
  max: 6,
  min: 1,
  range: 5,
  sum: 9,
  first: 1,
  last: 6,
  "std.p": Math.sqrt(14 / 3),
  "std.s": Math.sqrt(7),
  "var.p": 14 / 3,
  "var.s": 7,
};

function assertNear(
  samples: [number, string][],
  expected: number,
  name: string,
): void {
  assert.deepEqual(samples.map(([time]) => time), [START_MS], name);
  assert(
    Math.abs(Number(samples[0][1]) - expected) < 1e-12,
    `${name}: ${samples}`,
  );
}

serverTest(
  "the queries of Grafana's Redis data source are answered",
  async (node) => {
    const hosts = { a: [1, 2, 6], b: [2], c: [6] };
    for (const [host, values] of Object.entries(hosts)) {
      await run(node, `TS.CREATE ${host} LABELS kind cpu host ${host}`);
      for (const [at, value] of values.entries()) {
        await run(node, `TS.ADD ${host} ${START_MS + at} ${value}`);
      }
    }
    assert.deepEqual(await run(node, "ts.get a"), [START_MS + 2, "6"]);
    assert.deepEqual((await run(node, "ts.info a")).slice(0, 2), [
      "totalSamples",
      3,
    ]);
    assert.deepEqual(await run(node, `ts.range b ${RANGE}`), [[START_MS, "2"]]);
    assert.deepEqual(await run(node, "ts.queryindex kind=cpu host!=b"), [
      "a",
      "c",
    ]);
    assert.deepEqual(await run(node, "ts.mget WITHLABELS FILTER host=b"), [[
      "b",
      LABELS("b"),
      [START_MS, "2"],
    ]]);
    // Without an aggregation, it sends the bucket's duration as a stray argument.
    assert.deepEqual(
      await run(node, `ts.mrange ${RANGE} 0 WITHLABELS FILTER host=c`),
      [["c", LABELS("c"), [[START_MS, "6"]]]],
    );

    for (const [name, expected] of Object.entries(AGGREGATED)) {
      const options = `${RANGE} AGGREGATION ${name} 5000`;
      assertNear(await run(node, `ts.range a ${options}`), expected, name);
      const [[, , samples]] = await run(
        node,
        `ts.mrange ${options} WITHLABELS FILTER host=a`,
      );
      assertNear(samples, expected, name);
      if (name === "first" || name === "last") continue;
      const [[key, labels, reduced]] = await run(
        node,
        `ts.mrange ${RANGE} AGGREGATION first 5000 WITHLABELS FILTER kind=cpu GROUPBY kind REDUCE ${name}`,
      );
      assert.equal(key, "kind=cpu");
      assert.deepEqual(labels, [
        ["kind", "cpu"],
        ["__reducer__", name],
        ["__source__", "a,b,c"],
      ]);
      assertNear(reduced, expected, name);
    }
  },
);
