/** TS.READ. */

import assert from "node:assert/strict";
import { simulate } from "../../../_support/simulation/mod.ts";
import {
  ForwardingCluster,
  pipeline,
} from "../../cluster/forwarding/node/_cluster.ts";
import { checkFacts } from "../../commands/reply_facts.ts";

checkFacts(
  "TS.READ returns the oldest samples from a cursor on",
  [
    ["TS.READ k -", "*0"],
    ["TS.ADD k 100 1", ":100"],
    ["TS.ADD k 200 2", ":200"],
    ["TS.READ k -", "*2 *2 :100 +1 *2 :200 +2"],
    ["TS.READ k 0 max_count 1 BLOCK 0 1", "*1 *2 :100 +1"],
    ["TS.READ k 101", "*1 *2 :200 +2"],
    ["TS.READ k +", "*1 *2 :200 +2"],
    ["TS.READ k $", "*0"],
    ["TS.READ k -1", "-TSDB: invalid timestamp"],
    [
      "TS.READ k 0 BLOCK -1 1",
      "-TSDB: BLOCK milliseconds must be a non-negative integer",
    ],
    [
      "TS.READ k 0 BLOCK 1 0",
      "-TSDB: BLOCK min_count must be a positive integer",
    ],
    ["TS.READ k 0 MAX_COUNT 0", "-TSDB: MAX_COUNT must be a positive integer"],
    [
      "TS.READ k 0 BLOCK 1 3 MAX_COUNT 2",
      "-TSDB: BLOCK min_count must be <= MAX_COUNT",
    ],
    [
      "TS.READ k 0 BLOCK 1",
      "-ERR wrong number of arguments for 'ts.read' command",
    ],
    ["MULTI", "+OK"],
    ["TS.READ k $ BLOCK 0 1", "+QUEUED"],
    [
      "EXEC",
      "*1 -TSDB: blocking TS.READ (with BLOCK) is not allowed inside MULTI, EVAL, or a deny-blocking context",
    ],
    ["SET s 1", "+OK"],
    [
      "TS.READ s 0",
      "-WRONGTYPE Operation against a key holding the wrong kind of value",
    ],
  ],
  [],
);

for (const [shard, place] of ["its own node", "another shard"].entries()) {
  Deno.test(`a client waits for samples, a timeout or a deletion on ${place}`, () =>
    simulate(async (world) => {
      const cluster = await ForwardingCluster.start(world, 2);
      const reader = await cluster.servers[0].connect();
      const writer = await cluster.servers[shard].connect();
      const [key, sums] = [cluster.key(shard), cluster.key(shard, 1)];
      /** The reply to a read that begins before the writes. */
      const read = async (
        command: string,
        ...writes: string[]
      ): Promise<unknown> => {
        reader.post(...command.split(" "));
        for (const write of writes) {
          await world.run(50);
          await pipeline(writer, write);
        }
        return await reader.reply();
      };
      const add = (time: number): string => `TS.ADD ${key} ${time} 1`;
      const samples = (...times: number[]) => times.map((time) => [time, "1"]);
      assert.deepEqual(
        await read(`TS.READ ${key} $ BLOCK 0 1`, add(1)),
        samples(1),
      );
      assert.deepEqual(
        await read(`TS.READ ${key} $ BLOCK 0 2`, add(3), add(2)),
        samples(2, 3),
      );
      assert.deepEqual(
        await read(`TS.READ ${key} + BLOCK 500 9`, add(4)),
        samples(3, 4),
      );
      assert.deepEqual(await read(`TS.READ ${key} $ BLOCK 500 1`), []);
      await pipeline(
        writer,
        `TS.CREATE ${sums}`,
        `TS.CREATERULE ${key} ${sums} AGGREGATION sum 10`,
      );
      assert.deepEqual(
        await read(`TS.READ ${sums} - BLOCK 0 1`, add(10), add(20)),
        samples(10),
      );
      assert.deepEqual(
        await read(`TS.READ ${key} - BLOCK 0 99`, `DEL ${key}`),
        [],
      );
    }));
}
