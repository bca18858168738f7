/** TS.NRANGE and TS.NREVRANGE. */

import assert from "node:assert/strict";
import { simulate } from "../../../_support/simulation/mod.ts";
import {
  ForwardingCluster,
  pipeline,
} from "../../cluster/forwarding/node/_cluster.ts";
import { checkFacts } from "../../commands/reply_facts.ts";

const COUNT_ERROR =
  "-ERR TSDB: the number of AGGREGATION arguments must be equal to numkeys";

checkFacts(
  "series are joined on their timestamps, with NaN for missing values",
  [
    ["TS.ADD a 10 1", ":10"],
    ["TS.ADD b 10 5", ":10"],
    ["TS.MADD a 12 2 a 20 3 b 30 6", "*3 :12 :20 :30"],
    ["TS.NRANGE 2 a b 10 12", "*2 *2 :10 *2 +1 +5 *2 :12 *2 +2 +NaN"],
    [
      "TS.NREVRANGE 3 a b a - + COUNT 2",
      "*2 *2 :30 *3 +NaN +6 +NaN *2 :20 *3 +3 +NaN +3",
    ],
    [
      "TS.NRANGE 2 a b - + FILTER_BY_VALUE 3 5",
      "*2 *2 :10 *2 +NaN +5 *2 :20 *2 +3 +NaN",
    ],
    ["TS.NRANGE 2 a b 40 +", "*0"],
    [
      "TS.NRANGE 2 a b - + AGGREGATION avg,max count 20",
      "*2 *2 :0 *3 +1.5 +2 +1 *2 :20 *3 +3 +3 +1",
    ],
    [
      "TS.NRANGE 2 a b - + AGGREGATION count count 10 BUCKETTIMESTAMP + EMPTY COUNT 2",
      "*2 *2 :20 *2 +2 +1 *2 :30 *2 +1 +0",
    ],
    ["TS.NRANGE 2 a b - + AGGREGATION min 10", COUNT_ERROR],
    ["TS.NRANGE 2 a b - + AGGREGATION min", COUNT_ERROR],
    ["TS.NRANGE 2 a b - + AGGREGATION min max avg 10", COUNT_ERROR],
    [
      "TS.NRANGE 2 a b - + AGGREGATION min max",
      "-ERR TSDB: Couldn't parse AGGREGATION",
    ],
    [
      "TS.NRANGE 2 a b - + AGGREGATION min x 10",
      "-ERR TSDB: Unknown aggregation type",
    ],
    ["TS.NRANGE 0 a - +", "-ERR TSDB: numkeys must be a positive integer"],
    [
      "TS.NRANGE 9223372036854775807 a - +",
      "-ERR wrong number of arguments for 'ts.nrange' command",
    ],
    ["TS.NRANGE 2 a none - +", "-ERR TSDB: the key does not exist"],
    ["COMMAND GETKEYS TS.NRANGE 2 a b - +", "*2 a b"],
  ],
  [],
);

Deno.test("a forwarding port joins series of several shards", () =>
  simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const client = await cluster.servers[0].connect();
    const [a, b] = [cluster.key(1), cluster.key(2)];
    const replies = await pipeline(
      client,
      `TS.ADD ${a} 1 5`,
      `TS.ADD ${b} 2 6`,
      `TS.NRANGE 2 ${a} ${b} - +`,
    );
    assert.deepEqual(replies[2], [[1, ["5", "NaN"]], [2, ["NaN", "6"]]]);
    assert.deepEqual(
      await pipeline(client, `TS.NREVRANGE 2 ${a} ${b} - + LATEST`),
      ["-CROSSSLOT LATEST needs all series in one shard"],
    );
  }));
