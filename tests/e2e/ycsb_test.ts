/** The YCSB generator and `deno task ycsb` against real servers, at tiny sizes. */

import { strict as assert } from "node:assert";
import { latestTest } from "../_support/latest.ts";
import { findFreePorts } from "../_support/ports.ts";
import { repositoryRoot, startServer } from "../_support/server.ts";
import { Driver } from "../../bench/ycsb/driver.ts";
import { WORKLOADS } from "../../bench/ycsb/workloads.ts";

const RECORDS = 300;
const SHAPE = { connections: 4, pipeline: 3 };
const NO_FAILURES = { error: 0, miss: 0, wrong: 0 };

// The generator needs epoll.
const isLinux = Deno.build.os === "linux";

function linuxTest(name: string, fn: () => Promise<void>): void {
  Deno.test({
    name: isLinux ? name : `${name} (ignored: only on Linux)`,
    ignore: !isLinux,
    fn,
  });
}

for (const engine of ["memory", "lsm"]) {
  linuxTest(
    `every workload sends the binding's commands and succeeds: ${engine}`,
    async () => {
      await using server = await startServer({
        options: ["--storage-engine", engine],
      });
      using client = await server.connect();
      const driver = new Driver([server.port], RECORDS);
      assert.deepEqual(driver.load(SHAPE).outcomes, {
        ok: RECORDS,
        ...NO_FAILURES,
      });
      assert.equal(await client.call("ZCARD", "_indices"), RECORDS);
      assert.equal(
        await client.call("HSTRLEN", "user6284781860667377211", "field9"),
        100,
      );
      const calls: Record<string, Record<string, number>> = {};
      for (const [name, workload] of Object.entries(WORKLOADS)) {
        await client.call("CONFIG", "RESETSTAT");
        const { outcomes, latencies } = driver.run(
          workload,
          SHAPE,
          Infinity,
          500,
        );
        assert.deepEqual(outcomes, { ok: 500, ...NO_FAILURES }, name);
        assert.equal(latencies.total, 500);
        const stats = `${await client.call("INFO", "commandstats")}`;
        calls[name] = Object.fromEntries(
          [...stats.matchAll(/cmdstat_([hz]\w+):calls=(\d+)/g)]
            .map(([, command, count]) => [command, Number(count)]),
        );
      }
      const { A, B, C, D, E, F } = calls;
      for (const { hgetall, hmset } of [A, B, D]) {
        assert.equal(hgetall + hmset, 500);
      }
      assert.deepEqual(C, { hgetall: 500 });
      assert.deepEqual([D.zadd, E.zadd], [D.hmset, E.hmset]);
      assert.equal(E.zrangebyscore + E.zadd, 500);
      assert(E.hgetall > 20 * E.zrangebyscore, JSON.stringify(E));
      assert(
        F.hgetall === 500 && F.hmset > 100 && F.hmset < 400,
        JSON.stringify(F),
      );
      assert.equal(await client.call("DBSIZE"), RECORDS + D.zadd + E.zadd + 1);
    },
  );
}

linuxTest(
  "wrong records, misses and errors are counted, and are not throughput",
  async () => {
    await using server = await startServer();
    using client = await server.connect();
    const driver = new Driver([server.port], 1);
    driver.load(SHAPE);
    const key = "user6284781860667377211";
    for (
      const [outcome, ...damage] of [
        ["wrong", "HSET", key, "field3", "x".repeat(100)],
        ["miss", "DEL", key],
        ["error", "SET", key, "a string"],
      ]
    ) {
      await client.call(...damage);
      const { outcomes, latencies } = driver.run(
        WORKLOADS.F,
        SHAPE,
        Infinity,
        50,
      );
      assert.deepEqual(outcomes, { ok: 0, ...NO_FAILURES, [outcome]: 50 });
      assert.equal(latencies.total, 0);
    }
  },
);

async function runTask(
  line: string,
  directory: string,
): Promise<{ code: number; text: string }> {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--allow-all",
      "bench/main.ts",
      "ycsb",
      "--out",
      directory,
      ...line.split(" "),
    ],
    cwd: repositoryRoot,
    env: { AIKV_BENCH_PORT: String(findFreePorts(16)) },
  }).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

if (isLinux) {
  latestTest(
    "redis",
    "the task compares clusters, and keeps them when it measures another part",
    async () => {
      await using stack = new AsyncDisposableStack();
      const directory = await Deno.makeTempDir({ prefix: "aikv-ycsb-" });
      stack.defer(() => Deno.remove(directory, { recursive: true }));
      const read = (name: string) =>
        Deno.readTextFileSync(`${directory}/${name}`);
      const first = await runTask(
        "--only cluster --records 300 --clients 4 --rounds 1 --seconds 0.05",
        directory,
      );
      assert.equal(first.code, 0, first.text);
      const { cluster } = JSON.parse(read("ycsb/results.json"));
      for (const [name, row] of Object.entries(cluster.rows)) {
        assert.deepEqual(row.map(({ perSecond }) => perSecond > 0), [
          true,
          true,
        ], name);
      }
      const chart = read("ycsb/cluster.svg");
      assert.match(chart, /^<svg.*Redis 8\.8.*<\/svg>\n$/s);

      const second = await runTask(
        "--only capacity --capacity-keys 100000",
        directory,
      );
      assert.equal(second.code, 0, second.text);
      assert.deepEqual(JSON.parse(read("ycsb/results.json")).cluster, cluster);
      assert.equal(read("ycsb/cluster.svg"), chart);
      const page = read("ycsb.md");
      assert.match(page, /ycsb\/cluster\.svg.*from 100,000 keys/s);

      const third = await runTask(
        `--only lsm --kvrocks ${directory}/none`,
        directory,
      );
      assert.equal(third.code, 1);
      assert.match(third.text, /none was not found; name it with --kvrocks/);
      assert.equal(read("ycsb.md"), page);
    },
  );
}
