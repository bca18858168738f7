/** The YCSB generator and `deno task ycsb` against real servers, at tiny sizes. */

import { strict as assert } from "node:assert";
import { latestTest } from "../_support/latest.ts";
import { findFreePorts } from "../_support/ports.ts";
import { repositoryRoot, startServer } from "../_support/server.ts";
import { Load } from "../../bench/load/load.ts";
import { Table } from "../../bench/ycsb/binding.ts";
import {
  LOADING,
  type Workload,
  WORKLOADS,
} from "../../bench/ycsb/workloads.ts";

const RECORDS = 300;
const SHAPE = { connections: 4, pipeline: 3 };

/** Runs so many operations, of which none may fail. */
function run(
  port: number,
  table: Table,
  workload: Workload,
  operations: number,
): void {
  using load = new Load([{ port }], table.trafficOf(workload), SHAPE);
  assert.equal(load.run({ operations }).operations, operations);
}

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
      const table = new Table(RECORDS);
      run(server.port, table, LOADING, RECORDS);
      assert.equal(await client.call("ZCARD", "_indices"), RECORDS);
      assert.equal(
        await client.call("HSTRLEN", "user6284781860667377211", "field9"),
        100,
      );
      const calls: Record<string, Record<string, number>> = {};
      for (const [name, workload] of Object.entries(WORKLOADS)) {
        await client.call("CONFIG", "RESETSTAT");
        run(server.port, table, workload, 500);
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
  "wrong records, misses and errors fail a run",
  async () => {
    await using server = await startServer();
    using client = await server.connect();
    const table = new Table(1);
    run(server.port, table, LOADING, 1);
    const key = "user6284781860667377211";
    for (
      const [outcome, ...damage] of [
        ["wrong", "HSET", key, "field3", "x".repeat(100)],
        ["miss", "DEL", key],
        ["error", "SET", key, "a string"],
      ]
    ) {
      await client.call(...damage);
      assert.throws(
        () => run(server.port, table, WORKLOADS.F, 50),
        new RegExp(`${outcome}: read.* of record 0 was answered`),
      );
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
      const clusterRows = () =>
        JSON.parse(read("ycsb/results.json")).filter(({ workload }) =>
          workload === "cluster"
        );
      const cluster = clusterRows();
      assert.equal(cluster.length, 9);
      for (const { label, sides } of cluster.slice(0, -1)) {
        assert.deepEqual(sides.map(({ figures }) => figures.perSecond[0] > 0), [
          true,
          true,
        ], label);
      }
      const chart = read("ycsb/cluster.svg");
      assert.match(chart, /^<svg.*Redis 8\.8.*<\/svg>\n$/s);

      const second = await runTask(
        "--only capacity --capacity-keys 100000",
        directory,
      );
      assert.equal(second.code, 0, second.text);
      assert.deepEqual(clusterRows(), cluster);
      assert.equal(read("ycsb/cluster.svg"), chart);
      const page = read("ycsb.md");
      assert.match(page, /ycsb\/cluster\.svg.*--records\s300.*\| 100,000 /s);
      assert.doesNotMatch(page, /NaN|undefined/);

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
