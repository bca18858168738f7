import { strict as assert } from "node:assert";
import { OutOfMemory } from "../../../../../src/keyspace/mod.ts";
import { parseFilter } from "../../../../../src/types/time_series/multi/filter.ts";
import { Index } from "../../../../../src/search/engine/mod.ts";
import { FILTER_VALUES_MAX } from "../../../../../src/types/time_series/multi/limits.ts";
import { shortenSlices } from "../../../../_support/simulation/slices.ts";
import { refuses, run, serverTest } from "../../../search/catalog/_server.ts";
import { pipeline } from "../../suite/_simulated.ts";

serverTest(
  "a filter may have more values than a search query has terms",
  async (node) => {
    await run(node, "TS.CREATE a LABELS x 1 x 1 x 2 y 1");
    await run(node, "TS.CREATE b LABELS x 70000 y 2");
    await run(node, "TS.CREATE c LABELS x 3 y 1 z 1");
    await run(node, "TS.CREATE d LABELS x none");
    const all = `(${Array.from({ length: 70_001 }, (_, n) => n)})`;
    for (
      const [filter, keys] of [
        [`x=${all}`, "abc"],
        [`y!=2 x=${all} z=`, "a"],
        [`x=(none,1) y!=${all}`, "d"],
        ["x=(1,2) x!=()", "a"],
      ]
    ) {
      assert.deepEqual(await run(node, `TS.QUERYINDEX ${filter}`), [...keys]);
    }
  },
);

serverTest("labels of any length and bytes are told apart", async (node) => {
  const long = "v".repeat(100_000);
  const labels = [
    ["ab", "c"],
    ["a", "bc"],
    ["1:a", "*"],
    ["a", `${long}1`],
    ["a", `${long}2`],
  ];
  for (const [n, label] of labels.entries()) {
    await run(node, `TS.CREATE ${n} LABELS`, ...label);
  }
  for (const [n, label] of labels.entries()) {
    assert.deepEqual(await run(node, "TS.QUERYINDEX", label.join("=")), [
      `${n}`,
    ]);
  }
});

serverTest(
  "with the LSM engine, labels take more than the memory for indexes",
  async (node, world) => {
    await run(node, "TS.QUERYINDEX x=y");
    const valueOf = (n: number) => `${n * 7919}`.repeat(200);
    for (let from = 0; from < 8000; from += 50) {
      const numbers = Array.from({ length: 50 }, (_, at) => from + at);
      const replies = await pipeline(
        node,
        numbers.map((
          n,
        ) => [
          "TS.CREATE",
          `s${n}`,
          "LABELS",
          "id",
          valueOf(n),
          "odd",
          `${n % 2}`,
        ]),
      );
      assert.deepEqual(new Set(replies), new Set(["OK"]));
    }
    await world.run(1000);
    assert.deepEqual(await run(node, `TS.QUERYINDEX id=${valueOf(77)}`), [
      "s77",
    ]);
    assert.equal((await run(node, "TS.QUERYINDEX odd=1")).length, 4000);
    const bytes = Number(await node.info("lsm_budget_search_indexes", "lsm"));
    assert(bytes > 0 && bytes < 5 * 2 ** 20, `${bytes}`);
  },
  "storage-engine lsm\nmaxmemory 16mb\n",
);

Deno.test("a filter with too many values is refused", () => {
  const list = `x=(${"a,".repeat(FILTER_VALUES_MAX)}a)`;
  assert.throws(() => parseFilter([list]), /limited to 1000000 values/);
});

serverTest(
  "a query fails while the index lacks memory, and is complete afterwards",
  async (node) => {
    await run(node, "TS.CREATE a LABELS x y");
    const { put } = Index.prototype;
    Index.prototype.put = () => {
      throw new OutOfMemory();
    };
    try {
      await refuses(node, "TS.QUERYINDEX x=y", /label index is incomplete/);
    } finally {
      Index.prototype.put = put;
    }
    assert.deepEqual(await run(node, "TS.QUERYINDEX x=y"), ["a"]);
  },
);

serverTest(
  "new samples do not make the index read a series again",
  async (node) => {
    await run(node, "TS.CREATE a LABELS x y");
    await run(node, "TS.CREATE b LABELS x y");
    await run(node, "TS.CREATERULE a b AGGREGATION max 1");
    await run(node, "TS.QUERYINDEX x=y");
    const { put } = Index.prototype;
    const read: string[] = [];
    Index.prototype.put = function (key, ...rest) {
      read.push(key);
      put.call(this, key, ...rest);
    };
    try {
      for (
        const write of [
          "ADD a 1 1",
          "ADD a 5 1",
          "MADD a 3 1 a 6 1",
          "INCRBY a 1",
        ]
      ) {
        await run(node, `TS.${write}`);
      }
      assert.deepEqual(read, []);
      await run(node, "TS.ALTER a LABELS x z");
      assert.deepEqual(read, ["a"]);
    } finally {
      Index.prototype.put = put;
    }
  },
);

serverTest(
  "an expired series is not found before it is removed",
  async (node) => {
    await run(node, "DEBUG SET-ACTIVE-EXPIRE 0");
    for (const query of ["TS.QUERYINDEX x=y", "TS.MGET FILTER x=y"]) {
      await run(node, "TS.CREATE a LABELS x y");
      assert.equal((await run(node, query)).length, 1);
      await run(node, "EXPIRE a 10");
      node.aheadMs += 11_000;
      assert.deepEqual(await run(node, query), []);
    }
  },
);

serverTest("a script gets the reply in its own protocol", async (node) => {
  await run(node, "TS.ADD a 1 2 LABELS x y");
  const query = "redis.call('TS.MGET', 'FILTER', 'x=y')";
  const client = await node.connect();
  await client.call("HELLO", 3);
  assert.equal(await client.call("EVAL", `return ${query}[1][1]`, 0), "a");
  const script = `redis.setresp(3) return ${query}.map.a[2][1]`;
  assert.equal(await node.call("EVAL", script, 0), 1);
});

serverTest("too many empty buckets refuse the whole query", async (node) => {
  await run(node, "TS.ADD a 1 1 LABELS x y");
  await run(node, "TS.ADD a 999999999999 1");
  await refuses(
    node,
    "TS.MRANGE - + AGGREGATION max 1 EMPTY FILTER x=y",
    /^ERR TSDB: EMPTY/,
  );
});

serverTest(
  "other clients are served while the first query waits for the index",
  async (node, world) => {
    await run(node, "DEBUG POPULATE 2000");
    await run(node, "TS.CREATE a LABELS x y");
    shortenSlices(node);
    const [waiting, other] = [await node.connect(), await node.connect()];
    waiting.post("TS.QUERYINDEX", "x=y");
    other.post("TS.CREATE", "b", "LABELS", "x", "y");
    await world.run(1);
    assert.deepEqual(await waiting.reply(), ["a", "b"]);
  },
);
