/** An index in a server that is at `maxmemory`. */
import { strict as assert } from "node:assert";
import { Search } from "../../../../src/search/node/search.ts";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { Node } from "../../types/suite/_node.ts";
import { serverTest } from "../catalog/_server.ts";

const MAXMEMORY = 8 * 2 ** 20;

class Cache {
  readonly search: Search;
  readonly random = new SeededRandom(testSeed());

  constructor(readonly node: Node) {
    this.search = node.server.get(Search);
    node.run("FT.CREATE", "i", "PREFIX", "1", "k", "SCHEMA", "t", "TEXT");
  }

  put(number: number) {
    const words = Array.from(
      { length: 12 },
      () => `w${this.random.integer(0, 9999)}`.repeat(6),
    );
    return this.node.send(["HSET", `k${number}`, "t", words.join(" ")]);
  }

  info(name: string): number {
    const text = String(this.node.run("INFO", "memory", "stats"));
    return Number(new RegExp(`^${name}:(\\d+)`, "m").exec(text)![1]);
  }

  settle(): void {
    while (this.search.work(() => true));
  }
}

function cacheTest(name: string, policy: string, test: (cache: Cache) => void) {
  serverTest(
    name,
    ({ server }) => Promise.resolve(test(new Cache(new Node(server!)))),
    `maxmemory ${MAXMEMORY}\nmaxmemory-policy ${policy}\n`,
  );
}

for (const hasCron of [true, false]) {
  cacheTest(
    `a full cache keeps its number of keys while ${
      hasCron ? "the cron merges" : "only writes merge"
    }`,
    "allkeys-random",
    (cache) => {
      let number = 0;
      while (cache.info("evicted_keys") === 0) {
        for (let i = 0; i < 100; i++) cache.put(number++);
      }
      const counts: number[] = [];
      let usedMax = 0;
      for (const end = 2.5 * number; number < end;) {
        for (let i = 0; i < 50; i++) assert.equal(cache.put(number++), "1");
        if (hasCron) cache.search.work(() => true);
        counts.push(Number(cache.node.run("DBSIZE")));
        usedMax = Math.max(usedMax, cache.info("used_memory"));
      }
      // The size of the index drifts, because each segment has a dictionary of its own.
      const mean = counts.reduce((sum, count) => sum + count) / counts.length;
      for (const [at, count] of counts.entries()) {
        assert(
          Math.abs(count - mean) < mean * 0.05,
          `${count} keys, mean ${mean}`,
        );
        assert(count > (counts[at - 1] ?? 0) * 0.98, `a drop to ${count} keys`);
      }
      assert(usedMax < MAXMEMORY * 1.15, `${usedMax} bytes`);
      assert.deepEqual(
        cache.node.run("FT.SEARCH", "i", "*", "LIMIT", "0", "0"),
        [cache.node.run("DBSIZE")],
      );
    },
  );
}

cacheTest(
  "no write is refused for the garbage of replaced documents",
  "noeviction",
  (cache) => {
    let count = 0;
    while (cache.put(count) === "1") count++;
    for (const end = count * 0.94; count > end;) {
      cache.node.run("DEL", `k${--count}`);
    }
    for (let i = 0; i < count; i++) {
      assert.equal(cache.put(cache.random.integer(0, count - 1)), "0");
    }
    assert(cache.info("mem_not_counted_for_evict") > 0);
    assert(cache.info("used_memory") < MAXMEMORY * 1.15);
    cache.node.run("FT.DROPINDEX", "i");
    assert.equal(cache.info("mem_not_counted_for_evict"), 0);
  },
);

cacheTest(
  "merges are a debt until they end, and an idle index costs no work",
  "noeviction",
  (cache) => {
    const { search } = cache;
    assert.equal(search.indexes.mergeDebt, 0);
    let count = 0;
    while (search.indexes.mergeDebt === 0) {
      assert.equal(cache.put(count++), "1");
    }
    assert(search.indexes.mergeDebt <= count);
    cache.settle();
    assert.equal(search.indexes.mergeDebt, 0);

    cache.node.run("FT.DROPINDEX", "i");
    cache.node.run(
      "FT.CREATE",
      "idle",
      "PREFIX",
      "1",
      "x",
      "SCHEMA",
      "t",
      "TAG",
    );
    cache.settle();
    search.indexes.all[0].engine.merge = () =>
      assert.fail("it looked for merges");
    assert.equal(search.work(() => false), false);
  },
);
