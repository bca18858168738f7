/** T-digests: accuracy, determinism, limits and payloads. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import {
  checkBitFlips,
  checkFollowers,
  checkKernels,
  dumpHex,
  restoreHex,
} from "../_sketch_checks.ts";
import { TypeServer } from "../_type_server.ts";
import { type Command, times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";

/** The fields of `DUMP` after `TDIGEST.CREATE k COMPRESSION 10` and `TDIGEST.ADD k 3 1 2`, as recorded from Redis 8.8. */
const RECORDED = {
  id: "07814c3212f9360f1000",
  compression: doubles(10),
  extremes: doubles(1, 3),
  capacity: "024046",
  counts: "02030200",
  compressions: "0201",
  totals: doubles(3, 0),
  means: doubles(1, 2, 3),
  weights: doubles(1, 1, 1),
  end: "00",
};

function doubles(...values: number[]): string {
  return values.map((value) =>
    `04${Buffer.from(Float64Array.of(value).buffer).toString("hex")}`
  ).join("");
}

function payload(changes: Partial<typeof RECORDED> = {}): string {
  return Object.values({ ...RECORDED, ...changes }).join("");
}

function uniform(random: SeededRandom): number {
  return (random.nextUint32() + 0.5) / 2 ** 32;
}

function estimates(
  node: LocalNode,
  name: string,
  values: readonly number[],
): number[] {
  return (node.run(`TDIGEST.${name}`, "k", ...values.map(String)) as string[])
    .map(Number);
}

const STREAMS: Readonly<
  Record<string, (random: SeededRandom, index: number) => number>
> = {
  "uniform": uniform,
  "heavy-tailed": (random) => uniform(random) ** -2,
  "ascending": (_, index) => index,
  "descending": (_, index) => -index,
  "repeated": (random) => random.integer(0, 200),
};

for (const [name, next] of Object.entries(STREAMS)) {
  Deno.test(`estimates for ${name} values are within the size of a centroid, also after a merge`, async () => {
    const random = new SeededRandom(testSeed());
    const node = await LocalNode.start();
    const [total, compression] = [20_000, 200];
    const values = times(total, (i) => next(random, i));
    const sorted = values.toSorted((a, b) => a - b);
    const parts = ["a", "b", "c", "d"];
    for (const key of ["k", ...parts]) {
      node.run("TDIGEST.CREATE", key, "COMPRESSION", `${compression}`);
    }
    node.run("TDIGEST.ADD", "k", ...values.map(String));
    for (const [part, key] of parts.entries()) {
      node.run(
        "TDIGEST.ADD",
        key,
        ...values.filter((_, i) => i % 4 === part).map(String),
      );
    }
    const check = (): void => {
      for (const q of [0, 0.0001, 0.001, 0.01, 0.1, 0.5, 0.9, 0.99, 0.999, 1]) {
        // The scale function lets a centroid hold this many observations.
        const bound = 1 +
          total * q * (1 - q) * 2 * Math.PI * Math.log(total) / compression;
        const at = (rank: number): number =>
          sorted[Math.min(Math.max(Math.round(rank), 0), total - 1)];
        const [value] = estimates(node, "QUANTILE", [q]);
        assert(
          value >= at(q * total - bound) && value <= at(q * total + bound),
          `quantile ${q} is ${value}`,
        );
        const exact = at(q * total);
        const rank = estimates(node, "CDF", [exact])[0] * total;
        assert(
          rank >= sorted.indexOf(exact) - bound &&
            rank <= sorted.lastIndexOf(exact) + bound,
          `the rank at ${q} is ${rank}`,
        );
      }
      const quantiles = estimates(
        node,
        "QUANTILE",
        times(1001, (i) => i / 1000),
      );
      assert.deepEqual(quantiles, quantiles.toSorted((a, b) => a - b));
      const mean = values.reduce((a, b) => a + b) / total;
      assert(
        Math.abs(
          Number(node.run("TDIGEST.TRIMMED_MEAN", "k", "0", "1")) / mean - 1,
        ) < 1e-9,
      );
    };
    check();
    node.run("TDIGEST.MERGE", "k", "4", ...parts, "OVERRIDE");
    check();
  });
}

Deno.test("reads and saves on the master do not make its followers diverge", async () => {
  const random = new SeededRandom(testSeed());
  const value = (): string =>
    `${random.chance(0.5) ? random.pick(["0", "-0", "1"]) : uniform(random)}`;
  const command = (): Command => {
    const key = random.pick(["k", "other"]);
    if (random.chance(0.7)) return ["TDIGEST.ADD", key, value(), value()];
    return random.pick([
      ["TDIGEST.QUANTILE", key, "0.5"],
      ["TDIGEST.RANK", key, value()],
      ["DUMP", key],
      ["TDIGEST.MERGE", "k", "1", "other"],
    ]);
  };
  await checkFollowers([
    ["k", "other"].map((key) => ["TDIGEST.CREATE", key, "COMPRESSION", "10"]),
    ...times(20, () => times(60, command)),
  ]);
});

Deno.test("a failed script is rolled back, although it has read between its writes", async () => {
  const node = await LocalNode.start();
  node.run("TDIGEST.CREATE", "k", "COMPRESSION", "5");
  node.run("TDIGEST.ADD", "k", "9", "5", "7");
  const before = dumpHex(node, "k");
  for (const [count, last] of [[2, "INFO"], [100, "INFO"], [2, "RESET"]]) {
    const script = `for i = 1, ${count} do
        redis.call('TDIGEST.ADD', 'k', i)
        redis.call('TDIGEST.CDF', 'k', i)
      end
      redis.call('TDIGEST.${last}', 'k')
      redis.call('TDIGEST.ADD', 'k', 1, 2)
      error('stop')`;
    assert.match(String(node.step(["EVAL", script, "1", "k"])), /stop/);
    assert.equal(dumpHex(node, "k"), before);
  }
});

Deno.test("the kernel does what the handler does", async () => {
  const random = new SeededRandom(testSeed());
  await checkKernels([
    ...[
      "SET text x",
      "TDIGEST.ADD text 1",
      "TDIGEST.ADD k 1",
      "TDIGEST.CREATE k COMPRESSION 5",
    ],
    ...["TDIGEST.ADD k", "TDIGEST.ADD k 1 x", "TDIGEST.ADD k inf"],
    ...times(
      1000,
      (i) =>
        `TDIGEST.ADD k ${times(1 + i % 3, () => uniform(random)).join(" ")}`,
    ),
  ]);
});

Deno.test("one observation has a rank, and RESP3 has doubles and a map", async () => {
  const server = await TypeServer.start();
  for (const line of ["HELLO 3", "TDIGEST.CREATE k", "TDIGEST.ADD k 5"]) {
    server.run(line);
  }
  assert.equal(server.reply("TDIGEST.CDF k 4 5 6"), "*3 ,0 ,0.5 ,1");
  assert.equal(server.reply("TDIGEST.RANK k 4 5 6"), "*3 :-1 :0 :1");
  assert.equal(server.reply("TDIGEST.BYRANK k 0 1"), "*2 ,5 ,inf");
  assert.match(server.reply("TDIGEST.INFO k"), /^%9 \+Compression :100 /);
});

Deno.test("the largest doubles give finite estimates", async () => {
  const node = await LocalNode.start();
  node.run("TDIGEST.CREATE", "k", "COMPRESSION", "3");
  node.step([
    "TDIGEST.ADD",
    "k",
    ...times(500, (i) => `${(-1) ** i * Number.MAX_VALUE}`),
  ]);
  const all = [
    ...estimates(node, "QUANTILE", times(11, (i) => i / 10)),
    ...estimates(node, "CDF", [-1e308, 0, 1e308]),
    Number(node.run("TDIGEST.TRIMMED_MEAN", "k", "0.1", "0.9")),
  ];
  assert(all.every(Number.isFinite), `${all}`);
});

Deno.test("a digest that doubles is refused at 2^53 observations, and stays intact", async () => {
  const node = await LocalNode.start();
  node.run("TDIGEST.CREATE", "k", "COMPRESSION", "1");
  node.run("TDIGEST.ADD", "k", "1", "2");
  const double = ["TDIGEST.MERGE", "k", "1", "k"];
  for (let i = 0; i < 51; i++) assert.equal(node.step(double), "OK");
  const before = dumpHex(node, "k");
  assert.match(String(node.step(double)), /overflow detected/);
  assert.equal(dumpHex(node, "k"), before);
  const last = {
    totals: doubles(2 ** 53 - 2, 0),
    weights: doubles(1, 2 ** 53 - 4, 1),
  };
  assert.equal(restoreHex(node, payload(last)), "OK");
  assert.match(
    String(node.step(["TDIGEST.ADD", "k", "1", "2"])),
    /overflow detected/,
  );
  assert.equal(node.step(["TDIGEST.ADD", "k", "1"]), "OK");
});

Deno.test("a digest beyond a limit is refused before it is allocated", async () => {
  const node = await LocalNode.start();
  const create = (compression: string): string =>
    String(node.send(["TDIGEST.CREATE", "k", "COMPRESSION", compression]));
  assert.match(create("100001"), /allocation failed/);
  node.run("CONFIG", "SET", "maxmemory", "8mb");
  assert.match(create("100000"), /allocation failed/);
  assert(node.server.core.x.memoryPeak() < 8 * 2 ** 20);
  node.run("CONFIG", "SET", "maxmemory", "0");
  assert.equal(create("100000"), "OK");
});

Deno.test("payloads of Redis load, and the same digest is dumped as the same bytes but for a counter", async () => {
  const node = await LocalNode.start();
  assert.equal(restoreHex(node, payload()), "OK");
  assert.equal(dumpHex(node, "k"), payload());
  node.run("TDIGEST.CREATE", "ours", "COMPRESSION", "10");
  node.run("TDIGEST.ADD", "ours", "3", "1", "2");
  assert.equal(dumpHex(node, "ours"), payload({ compressions: "0200" }));
  // Redis saves a sole observation without a centroid.
  const sole = {
    extremes: doubles(5, 5),
    counts: "02000201",
    totals: doubles(0, 1),
    means: "",
    weights: "",
  };
  assert.equal(restoreHex(node, payload(sole)), "OK");
  assert.deepEqual(estimates(node, "QUANTILE", [0.5]), [5]);
});

Deno.test("corrupt payloads are refused", async () => {
  const node = await LocalNode.start();
  const corruptions: Partial<typeof RECORDED>[] = [
    ...[0, 10.5, 1e12, NaN].map((value) => ({ compression: doubles(value) })),
    { extremes: doubles(3, 1) },
    { extremes: doubles(1, Infinity) },
    { capacity: "024047" },
    { counts: "0240470200" },
    { counts: "02030201" },
    { totals: doubles(4, 0) },
    { totals: doubles(3, 1) },
    { means: doubles(1, NaN, 3) },
    { weights: doubles(2, 0, 1) },
    { weights: doubles(1, 1) },
    { totals: doubles(4, 0), weights: doubles(1.5, 1.5, 1) },
    {
      totals: doubles(2 ** 60, 0),
      weights: doubles(2 ** 59, 2 ** 58, 2 ** 58),
    },
    { end: "020000" },
  ];
  node.assertNoLeak("refusing", () => {
    for (const changes of corruptions) {
      assert.match(
        restoreHex(node, payload(changes)),
        /Bad data format/,
        JSON.stringify(changes),
      );
    }
  });
  checkBitFlips(node, payload(), [
    ["TDIGEST.ADD", "k", ...times(80, String)],
    ["TDIGEST.QUANTILE", "k", "0.5"],
  ]);
});

Deno.test("many centroids are sorted, however their means are distributed", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  const streams = {
    ...STREAMS,
    "equal": () => 5,
    "of any magnitude": () =>
      random.pick([-1, 0, 1]) * 2 ** (uniform(random) * 2090 - 1070) + 0,
    "in narrow clusters": () =>
      random.pick([-1e300, 1, 1.7e12]) *
      (1 + random.integer(0, 3) * 2 ** -25 + random.integer(0, 300) * 2 ** -52),
  };
  for (const [name, next] of Object.entries(streams)) {
    for (const count of [127, 128, 5000]) {
      const values = times(count, (i) => next(random, i) + 0);
      const sorted = doubles(...values.toSorted((a, b) => a - b));
      node.assertNoLeak(name, () => {
        node.run("TDIGEST.CREATE", "k", "COMPRESSION", "1000");
        node.run("TDIGEST.ADD", "k", ...values.map(String));
        assert(dumpHex(node, "k").includes(sorted), `${count} ${name}`);
        node.run("DEL", "k");
      });
    }
  }
});
