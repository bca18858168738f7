/** TS.QUERYLABELS. */

import assert from "node:assert/strict";
import { simulate } from "../../../_support/simulation/mod.ts";
import {
  ForwardingCluster,
  pipeline,
} from "../../cluster/forwarding/node/_cluster.ts";
import { checkFacts } from "../../commands/reply_facts.ts";

checkFacts(
  "TS.QUERYLABELS returns distinct names or values of readable series",
  [
    ["TS.QUERYLABELS LABELS", "*0"],
    ["TS.CREATE a LABELS room study type heat", "+OK"],
    ["TS.CREATE b LABELS room hall type heat floor 1", "+OK"],
    ["TS.QUERYLABELS LABELS", "*3 floor room type"],
    ["TS.QUERYLABELS labels FILTER room=study", "*2 room type"],
    ["TS.QUERYLABELS VALUES type", "*1 heat"],
    ["TS.QUERYLABELS VALUES room FILTER type=heat floor=", "*1 study"],
    ["TS.QUERYLABELS VALUES none", "*0"],
    [
      "TS.QUERYLABELS x",
      "-ERR TSDB: unknown subtype, must be one of LABELS|VALUES",
    ],
    [
      "TS.QUERYLABELS VALUES",
      "-ERR wrong number of arguments for 'ts.querylabels' command",
    ],
    ["TS.QUERYLABELS LABELS x", "-ERR TSDB: unknown argument, expected FILTER"],
    [
      "TS.QUERYLABELS LABELS FILTER",
      "-ERR TSDB: FILTER given with no filter expressions",
    ],
    ["ACL SETUSER u on nopass +@all ~a", "+OK"],
    ["AUTH u x", "+OK"],
    ["TS.QUERYLABELS VALUES room", "*1 study"],
  ],
  [],
);

Deno.test("TS.QUERYLABELS covers all shards", () =>
  simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const client = await cluster.servers[0].connect();
    const replies = await pipeline(
      client,
      ...[0, 1, 2].map((shard) =>
        `TS.CREATE ${cluster.key(shard)} LABELS all 1 own ${shard}`
      ),
      "TS.QUERYLABELS LABELS",
      "TS.QUERYLABELS VALUES own FILTER all=1 own!=1",
    );
    assert.deepEqual(replies.slice(3), [["all", "own"], ["0", "2"]]);
    const limited = await pipeline(
      client,
      `ACL SETUSER u on nopass +ts.querylabels ~${cluster.key(1)}`,
      "AUTH u x",
      "TS.QUERYLABELS VALUES own",
    );
    assert.deepEqual(limited[2], ["1"]);
  }));
