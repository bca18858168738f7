import { strict as assert } from "node:assert";
import { OutOfMemory } from "../../../../../src/keyspace/mod.ts";
import { parseFilter } from "../../../../../src/types/time_series/multi/filter.ts";
import { LabelIndex } from "../../../../../src/types/time_series/multi/label_index.ts";
import { FILTER_VALUES_MAX } from "../../../../../src/types/time_series/multi/limits.ts";
import { shortenSlices } from "../../../../_support/simulation/slices.ts";
import { refuses, run, serverTest } from "../../../search/catalog/_server.ts";
import { finish } from "../../../search/engine/_documents.ts";

Deno.test("an index without memory refuses a series, and keeps the others", () => {
  let hasRoom = true;
  const index = new LabelIndex(() => hasRoom);
  const keys = (filter = parseFilter(["x=(1,2)"])) =>
    finish(index.find(filter)).map(({ key }) => key);
  index.set("a", [["x", "1"], ["x", "1"], ["x", "2"]], false);
  hasRoom = false;
  assert.throws(() => index.set("b", [["x", "1"]], false), OutOfMemory);
  assert.deepEqual(keys(), ["a"]);
  assert.deepEqual(keys([]), ["a"]);
  index.delete("a");
  assert.deepEqual(keys(), []);
});

Deno.test("a filter with too many values is refused", () => {
  const list = `x=(${"a,".repeat(FILTER_VALUES_MAX)}a)`;
  assert.throws(() => parseFilter([list]), /limited to 1000000 values/);
});

serverTest(
  "a query fails while the index lacks memory, and is complete afterwards",
  async (node) => {
    await run(node, "TS.CREATE a LABELS x y");
    const { heapRoom } = node.server!;
    const { take } = heapRoom;
    heapRoom.take = () => false;
    await refuses(node, "TS.QUERYINDEX x=y", /label index is incomplete/);
    heapRoom.take = take;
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
    const { set } = LabelIndex.prototype;
    const read: string[] = [];
    LabelIndex.prototype.set = function (key, ...rest) {
      read.push(key);
      set.call(this, key, ...rest);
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
      LabelIndex.prototype.set = set;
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
