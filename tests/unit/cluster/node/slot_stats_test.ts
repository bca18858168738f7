/** CLUSTER SLOT-STATS: which slots have keys, and which make work. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import { addReplicas, startCluster } from "./_nodes.ts";

type Row = [slot: number, figures: (string | number)[]];

Deno.test("slots are told with their keys, by number or in order", async () => {
  await simulate(async (world) => {
    const [node] = await startCluster(world, 2);
    const stats = async (...args: (string | number)[]) =>
      await node.call("CLUSTER", "SLOT-STATS", ...args) as Row[];
    await node.call("MSET", "b", 1, "{b}2", 2);
    await node.call("SET", "{user}", 1);
    assert.deepEqual(await stats("SLOTSRANGE", 3299, 3300), [
      [3299, ["key-count", 0]],
      [3300, ["key-count", 2]],
    ]);
    assert.deepEqual(await stats("SLOTSRANGE", 8191, 9000), [
      [8191, ["key-count", 0]],
    ]);
    const most = await stats("ORDERBY", "key-count", "LIMIT", 3);
    assert.deepEqual(most.map(([slot]) => slot), [3300, 5474, 0]);
    const least = await stats("ORDERBY", "KEY-COUNT", "ASC");
    assert.equal(least.length, 8192);
    assert.deepEqual(least.at(-1), [3300, ["key-count", 2]]);
    const refused: [(string | number)[], RegExp][] = [
      [["SLOTSRANGE", 2, 1], /Start slot number 2 is greater than end slot/],
      [["SLOTSRANGE", 2, 16384], /Invalid or out of range slot/],
      [["SLOTSRANGE", 2], /unknown subcommand or wrong number of arguments/],
      [["ORDERBY", "cpu-usec"], /Unrecognized sort metric/],
      [["ORDERBY", "key-count", "LIMIT", 0], /Limit has to lie in between/],
      [["ORDERBY", "key-count", "LIMIT"], /syntax error/],
      [["ORDERBY", "key-count", "ASC", "DESC"], /Multiple filters/],
    ];
    for (const [args, problem] of refused) {
      await assert.rejects(stats(...args), problem);
    }
  });
});

Deno.test("work is counted by slot when that is wanted", async () => {
  await simulate(async (world) => {
    const setting = "cluster-slot-stats-enabled";
    const [node] = await startCluster(world, 2, `${setting} yes`);
    const usage = async () => {
      const [[, figures]] = await node.call(
        ...["CLUSTER", "SLOT-STATS", "SLOTSRANGE", 3300, 3300],
      ) as Row[];
      const [, keys, , microseconds, , memory, , bytesIn, , bytesOut] = figures;
      assert(Number(memory) > 10 && Number(memory) < 500, `${memory} bytes`);
      return { keys, isBusy: Number(microseconds) > 0, bytesIn, bytesOut };
    };
    await node.call("SET", "b", "12345");
    const afterSet = { keys: 1, isBusy: true, bytesIn: 31, bytesOut: 5 };
    assert.deepEqual(await usage(), afterSet);
    await node.call("PING");
    await node.call("SET", "{user}", "1");
    assert.deepEqual(await usage(), afterSet);
    await node.call("GET", "b");
    assert.deepEqual(await usage(), {
      ...afterSet,
      bytesIn: 31 + 20,
      bytesOut: 5 + 11,
    });
    await node.call("CONFIG", "RESETSTAT");
    const unused = { keys: 1, isBusy: false, bytesIn: 0, bytesOut: 0 };
    assert.deepEqual(await usage(), unused);
    for (const command of [["MULTI"], ["GET", "b"], ["EXEC"]]) {
      await node.call(...command);
    }
    assert.deepEqual(await usage(), {
      keys: 1,
      isBusy: true,
      bytesIn: 20 + 15 + 14,
      bytesOut: 9 + 4 + 11,
    });
    const client = await node.connect();
    client.post("BLPOP", "{b}list", 0);
    await world.run(10);
    await node.call("CONFIG", "RESETSTAT");
    await node.call("RPUSH", "{b}list", 1);
    const { bytesIn } = await usage();
    assert.equal(bytesIn, 35 + 35);
    await node.call("CONFIG", "SET", setting, "no");
    const [[, figures]] = await node.call(
      ...["CLUSTER", "SLOT-STATS", "SLOTSRANGE", 3300, 3300],
    ) as Row[];
    assert.deepEqual(figures, ["key-count", 1]);
  });
});

Deno.test("a replica counts its master's commands, but no replies and no import", async () => {
  await simulate(async (world) => {
    const setting = "cluster-slot-stats-enabled net";
    const [master, other] = await startCluster(world, 2, setting);
    const [replica] = await addReplicas(world, master, 1, setting);
    await master.call("SET", "b", "12345");
    await master.call("APPEND", "b", "6");
    await world.run(100);
    assert.deepEqual(
      await replica.call("CLUSTER", "SLOT-STATS", "SLOTSRANGE", 3300, 3300),
      [[3300, [
        "key-count",
        1,
        "network-bytes-in",
        31 + 30,
        "network-bytes-out",
        0,
      ]]],
    );
    await other.call("SET", "a", 1);
    await master.call("CLUSTER", "MIGRATION", "IMPORT", 15495, 15495);
    await world.run(2000);
    assert.deepEqual(
      await replica.call("CLUSTER", "SLOT-STATS", "SLOTSRANGE", 15495, 15495),
      [[15495, [
        "key-count",
        1,
        "network-bytes-in",
        0,
        "network-bytes-out",
        0,
      ]]],
    );
  });
});

Deno.test("a shard message counts once for each subscriber", async () => {
  await simulate(async (world) => {
    const [node] = await startCluster(
      world,
      1,
      "cluster-slot-stats-enabled net",
    );
    for (const client of [await node.connect(), await node.connect()]) {
      await client.call("SSUBSCRIBE", "b");
    }
    await node.call("CONFIG", "RESETSTAT");
    await node.call("SPUBLISH", "b", "hello");
    const [[, metrics]] = await node.call(
      "CLUSTER",
      "SLOT-STATS",
      "SLOTSRANGE",
      3300,
      3300,
    ) as Row[];
    const message = "*3\r\n$8\r\nsmessage\r\n$1\r\nb\r\n$5\r\nhello\r\n";
    assert.equal(metrics.at(-1), ":2\r\n".length + 2 * message.length);
  });
});
