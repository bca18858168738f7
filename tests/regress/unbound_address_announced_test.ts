/** A node announced the source address of its CLUSTER MEET, although it did not listen there. */

import { strict as assert } from "node:assert";
import {
  boundAddress,
  correctedAddress,
} from "../../src/cluster/node/own_address.ts";
import { simulate } from "../_support/simulation/mod.ts";
import {
  lineOf,
  nodeIdOf,
  startCluster,
  startNode,
} from "../unit/cluster/node/_nodes.ts";

Deno.test("a node that joins announces the address that it binds", () =>
  simulate(async (world) => {
    const [first] = await startCluster(world, 1);
    const second = await startNode(world, "second");
    const id = await nodeIdOf(second);
    await second.call("CONFIG", "SET", "bind", "127.0.0.1 10.0.1.12");
    await second.call("CLUSTER", "MEET", first.host, 6379);
    await world.run(500);
    assert.match(await lineOf(first, id), / 10\.0\.1\.12:6379@/);
  }));

Deno.test("a source address is replaced if it is not bound, and a recorded one only on loopback", () => {
  for (
    const [ip, bind, joined, recorded] of [
      ["127.0.0.1", "-::1 127.0.0.12", "127.0.0.12", "127.0.0.12"],
      ["127.0.0.1", "10.0.0.2", "10.0.0.2", "127.0.0.1"],
      ["127.0.0.1", "localhost", "127.0.0.1", "127.0.0.1"],
      ["10.0.0.1", "* -::*", "10.0.0.1", "10.0.0.1"],
      ["10.0.0.1", "10.0.0.2 10.0.0.1", "10.0.0.1", "10.0.0.1"],
      ["10.0.0.1", "127.0.0.1 10.0.0.2", "10.0.0.2", "10.0.0.1"],
    ]
  ) {
    assert.equal(boundAddress(ip, bind.split(" ")), joined, bind);
    assert.equal(correctedAddress(ip, bind.split(" ")), recorded, bind);
  }
});
