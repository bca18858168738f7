/** Time series against a model, their compression, and their kernels against their handlers. */

import assert from "node:assert/strict";
import { AGGREGATORS } from "../../../../src/types/time_series/aggregators.ts";
import { POLICIES } from "../../../../src/types/time_series/settings.ts";
import { scaledUp, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";
import {
  aggregate,
  buckets,
  ModelSeries,
  type Point,
  weightedAverage,
} from "./_model.ts";

function range(node: LocalNode, ...words: (string | number)[]): Point[] {
  const rows = node.run(...words.map(String)) as string[][];
  return rows.map(([time, value]) => [Number(time), Number(value)]);
}

function assertClose(actual: Point[], expected: Point[], what: string): void {
  assert.deepEqual(
    actual.map(([time]) => time),
    expected.map(([time]) => time),
    what,
  );
  actual.forEach(([time, value], i) => {
    const error = Math.abs(value - expected[i][1]);
    assert(
      error <= 1e-5 * (1 + Math.abs(value)),
      `${what}: ${value} at ${time}, not ${expected[i][1]}`,
    );
  });
}

/** Adds samples a thousand at a time. */
function fill(node: LocalNode, key: string, points: readonly Point[]): void {
  for (let i = 0; i < points.length; i += 1000) {
    const some = points.slice(i, i + 1000);
    node.run(
      "TS.MADD",
      ...some.flatMap(([time, value]) => [key, `${time}`, `${value}`]),
    );
  }
}

function randomValue(random: SeededRandom): number {
  return random.chance(0.05) ? NaN : random.integer(-500, 500) / 8;
}

/** One random write to the series `s` and to its model. */
function write(
  node: LocalNode,
  model: ModelSeries,
  random: SeededRandom,
): void {
  const last = model.points.at(-1)?.[0] ?? 0;
  if (random.chance(0.04)) {
    const from = random.integer(0, last);
    const to = from + random.pick([0, 30, 400]);
    assert.equal(
      node.run("TS.DEL", "s", `${from}`, `${to}`),
      `${model.delete(from, to)}`,
    );
    return;
  }
  const time = random.chance(0.3)
    ? random.integer(0, last)
    : last + random.pick([0, 1, 5, 5, 5, 90]);
  const [value, policy] = [randomValue(random), random.pick(POLICIES)];
  const reply = node.send([
    "TS.ADD",
    "s",
    `${time}`,
    `${value}`,
    "ON_DUPLICATE",
    policy,
  ]);
  assert.equal(reply === `${time}`, model.add(time, value, policy), `${reply}`);
}

function checkQuery(
  node: LocalNode,
  model: ModelSeries,
  random: SeededRandom,
): void {
  const from = random.integer(0, model.points.at(-1)?.[0] ?? 0);
  const to = from + random.pick([0, 50, 5000]);
  const isReverse = random.chance(0.5);
  const count = random.pick([3, 1e9]);
  const name = random.pick(AGGREGATORS);
  const isFiltered = name !== "twa" && random.chance(0.3);
  const query = [
    ...[isReverse ? "TS.REVRANGE" : "TS.RANGE", "s", from, to, "COUNT", count],
    ...isFiltered ? ["FILTER_BY_VALUE", -20, 30] : [],
  ];
  const points = model.between(from, to).filter(([, value]) =>
    !isFiltered || value >= -20 && value <= 30
  );
  if (isReverse) points.reverse();
  assert.deepEqual(
    range(node, ...query),
    points.slice(0, count),
    query.join(" "),
  );

  const [bucketMs, alignMs] = [random.pick([1, 7, 300]), random.integer(0, 9)];
  query.push("ALIGN", alignMs, "AGGREGATION", name, bucketMs);
  const expected = [...buckets(points, bucketMs, alignMs)].flatMap(
    ([start, values]): Point[] => {
      const value = name !== "twa"
        ? aggregate(name, values)
        : aggregate("count", values) &&
          weightedAverage(
            model.points,
            Math.max(start, from),
            Math.min(start + bucketMs, to),
          );
      return value === undefined ? [] : [[Math.max(start, 0), value]];
    },
  );
  assertClose(range(node, ...query), expected.slice(0, count), query.join(" "));
}

Deno.test("a series, its queries and its compaction agree with a model", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  for (let round = 0; round < scaledUp(8); round++) {
    const model = new ModelSeries();
    const name = random.pick(AGGREGATORS.filter((name) => name !== "twa"));
    const encoding = round % 4 === 3 ? "UNCOMPRESSED" : "COMPRESSED";
    node.run("FLUSHALL");
    node.run(
      "TS.CREATE",
      "s",
      "CHUNK_SIZE",
      round % 2 ? "48" : "4096",
      "ENCODING",
      encoding,
    );
    node.run("TS.CREATE", "d", "CHUNK_SIZE", "48");
    node.run("TS.CREATERULE", "s", "d", "AGGREGATION", name, "40", "3");
    for (let step = 1; step <= 900; step++) {
      write(node, model, random);
      if (step % 30 !== 0) continue;
      node.check(`seed ${random.seed}`);
      checkQuery(node, model, random);
      const closed = [...buckets(model.points, 40, 3)].slice(0, -1).flatMap(
        ([start, values]): Point[] => {
          const value = aggregate(name, values);
          return value === undefined ? [] : [[Math.max(start, 0), value]];
        },
      );
      assertClose(
        range(node, "TS.RANGE", "d", "-", "+"),
        closed,
        `${name}, seed ${random.seed}`,
      );
      if (step % 300 === 0) {
        node.run(
          "RESTORE",
          "s",
          "0",
          node.run("DUMP", "s") as string,
          "REPLACE",
        );
      }
    }
    assert.deepEqual(range(node, "TS.RANGE", "s", "-", "+"), model.points);
  }
});

Deno.test("any timestamps and any finite values come back exactly", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  let time = 0n;
  const samples = times(2000, (): [string, number] => {
    const value = new Float64Array(random.bytes(8).slice().buffer)[0];
    time += (1n << BigInt(random.integer(0, 52))) +
      BigInt(random.integer(0, 2));
    return [`${time}`, Number.isFinite(value) ? value : 0];
  });
  samples.push(["9223372036854775807", 5e-324]);
  node.run("TS.CREATE", "s");
  node.run(
    "TS.MADD",
    ...samples.flatMap(([time, value]) => ["s", time, `${value}`]),
  );
  const rows = node.run("TS.REVRANGE", "s", "-", "+") as string[][];
  assert.deepEqual(
    rows.map(([time, value]) => [time, Number(value)]).reverse(),
    samples,
  );
  const huge = [
    "ALIGN",
    "9223372036854775807",
    "AGGREGATION",
    "count",
    "9223372036854775807",
  ];
  assert.deepEqual(node.run("TS.RANGE", "s", "-", "+", ...huge), [
    ["0", "2000"],
    ["9223372036854775807", "1"],
  ]);
});

Deno.test("a chunk with more batches than checkpoints is read in reverse", async () => {
  const node = await LocalNode.start();
  const count = 140_000;
  node.run("TS.CREATE", "s", "CHUNK_SIZE", "1048576");
  fill(node, "s", times(count, (i) => [i, Math.floor(i / 1000)]));
  const expected = times(count / 1000, (i): Point => [i * 1000, i * 1000])
    .reverse();
  assert.deepEqual(
    range(node, "TS.REVRANGE", "s", "-", "+", "AGGREGATION", "sum", 1000),
    expected,
  );
});

Deno.test("a regular gauge takes at most 1.5 bytes per sample", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  const count = 50_000;
  let value = 500;
  node.run("TS.CREATE", "s");
  fill(
    node,
    "s",
    times(count, (i) => [1.7e12 + i * 1000, value += random.integer(-1, 1)]),
  );
  const bytes = Number(node.run("MEMORY", "USAGE", "s")) / count;
  assert(bytes <= 1.5, `${bytes} bytes`);
});

Deno.test("retention frees old chunks", async () => {
  const node = await LocalNode.start();
  node.run("TS.CREATE", "s", "RETENTION", "100", "CHUNK_SIZE", "128");
  fill(node, "s", times(5000, (i) => [i, Math.sin(i)]));
  assert.equal(range(node, "TS.RANGE", "s", "-", "+").length, 101);
  assert(Number(node.run("MEMORY", "USAGE", "s")) < 4000);
});

Deno.test("EMPTY is refused beyond its limit, unless COUNT bounds it", async () => {
  const node = await LocalNode.start();
  node.run("TS.ADD", "s", "0", "1");
  node.run("TS.ADD", "s", "9000000000000000000", "1");
  const query = ["TS.RANGE", "s", "-", "+", "AGGREGATION", "sum", "1", "EMPTY"];
  assert.match(
    String(node.send(query)),
    /EMPTY would report more than 4194304 values/,
  );
  assert.deepEqual(range(node, ...query, "COUNT", 3), [[0, 1], [1, 0], [2, 0]]);
});

Deno.test("the kernels reply, propagate and store as the handlers do", async () => {
  const random = new SeededRandom(testSeed());
  const setup = [
    "TS.CREATE a CHUNK_SIZE 128",
    "TS.CREATE d",
    "TS.CREATERULE a d AGGREGATION twa 50",
  ];
  setup.push("TS.CREATE b DUPLICATE_POLICY LAST IGNORE 9 30", "SET c text");
  const commands = [
    ...setup,
    ...times(1500, (i) => {
      const key = random.pick(["a", "a", "b", "c", "e"]);
      if (random.chance(0.2)) {
        return `TS.GET ${random.pick([key, "d", "none"])}`;
      }
      const time = key === "e"
        ? "*"
        : random.chance(0.02)
        ? "x"
        : i + random.integer(-3, 3);
      const value = random.chance(0.02) ? "inf" : randomValue(random);
      return `ts.add ${key} ${time} ${value}${
        random.pick(["", "", " LABELS x y", " ON_DUPLICATE max"])
      }`;
    }),
    "TS.GET d LATEST",
    "DEBUG DIGEST",
  ];
  const outcomes = [];
  for (const hasLane of [true, false]) {
    const server = await TestServer.start({ "enable-debug-command": "yes" });
    // A listener closes the fast lane.
    if (!hasLane) server.server.keyspace.addListener({ event: () => {} });
    server.server.updateAdmission();
    const client = server.connect();
    const replies = [];
    for (let i = 0; i < commands.length; i += 50) {
      replies.push(await client.send(...commands.slice(i, i + 50)));
    }
    outcomes.push([
      replies,
      server.takeBatches().flatMap(({ effects }) => effects),
    ]);
  }
  assert.deepEqual(outcomes[0], outcomes[1]);
});
