/** Commands at a forwarding port that gave other results than on a single server. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";
import {
  ForwardingCluster,
  pipeline,
} from "../unit/cluster/forwarding/node/_cluster.ts";
import { addReplicas, untilAgreed } from "../unit/cluster/node/_nodes.ts";

/** The keys `a` and `b` are in different shards. */
const CASES = {
  "a malformed blocking write gets its error":
    "XREADGROUP GROUP g c BLOCK 0 STREAMS a; BLMPOP 0 5 a LEFT",
  "a pop without its direction is a syntax error":
    "ZMPOP 3 a a b; LMPOP 2 a b; BLMPOP 0 2 a b",
  "a malformed write is queued, and fails in EXEC":
    "MULTI; ZDIFFSTORE a 3 a b; LMPOP 5 a LEFT; SET b 1; EXEC",
  "a transaction with a refused command is not READONLY":
    "MULTI; SET a 1; GET; EXEC",
  "SORT accepts a GET pattern without a star": "RPUSH a 1; SORT a GET constant",
  "SORT with GET # needs the permission for all keys in a transaction too":
    "ACL SETUSER u on nopass +@all ~a ~b; AUTH u x; MULTI; SORT a GET #; SET b 1; EXEC",
  "ZMOVE from one end is notified as a pop":
    "ZADD a 1 x 2 y 3 z 4 w; ZMOVE a b MIN; ZMOVE a b MAX COUNT 2; ZRANGE a 0 -1",
  "COPY and RENAME carry the BLESS flag":
    "SET a 1; BLESS SET a NO-EVICT; COPY a b; BLESS GET b; BLESS CLEAR a NO-EVICT; RENAME a b; BLESS GET b",
};

for (const [name, commands] of Object.entries(CASES)) {
  Deno.test(`at a forwarding replica, ${name}`, () =>
    simulate(async (world) => {
      const { servers } = await ForwardingCluster.start(world, 2);
      const [replica] = await addReplicas(
        world,
        servers[0],
        1,
        "cluster-forward yes",
      );
      await untilAgreed(world, [...servers, replica]);
      const results = [];
      for (const node of [replica, await world.start("single")]) {
        await node.call("CONFIG", "SET", "notify-keyspace-events", "KA");
        const listener = await node.connect();
        await listener.call("SUBSCRIBE", "__keyspace@0__:a");
        const replies = await pipeline(
          await node.connect(),
          ...commands.split("; "),
        );
        await world.run(50);
        listener.post("PING");
        do replies.push(await listener.reply()); while (
          replies.at(-1)[0] !== "pong"
        );
        results.push(replies);
      }
      assert.deepEqual(...results);
    }));
}

Deno.test("SORT follows its patterns at the master of the only shard", () =>
  simulate(async (world) => {
    const { servers: [master] } = await ForwardingCluster.start(world, 1);
    const sort = "SORT a BY weight* GET name*";
    const replies = await pipeline(
      await master.connect(),
      ...["RPUSH a 1 2", "MSET weight1 9 weight2 3 name1 x name2 y", sort],
      ...["MULTI", sort, "EXEC"],
    );
    assert.deepEqual([replies[2], replies[5]], [["y", "x"], [["y", "x"]]]);
  }));

Deno.test("RENAMENX replaces an expired key of another shard", () =>
  simulate(async (world) => {
    const { servers } = await ForwardingCluster.start(world, 2);
    for (const node of servers) {
      await node.call("DEBUG", "SET-ACTIVE-EXPIRE", 0);
    }
    const client = await servers[0].connect();
    await pipeline(client, "SET a new", "SET b old PX 10");
    await world.run(20);
    assert.deepEqual(await pipeline(client, "RENAMENX a b", "GET b"), [
      1,
      "new",
    ]);
  }));
