/** Clients of other nodes, as the node sees them that runs their commands. */

import { strict as assert } from "node:assert";
import { toBytes } from "../../../../../src/base/byte_string.ts";
import { COMMAND_FLOWS } from "../../../../../src/cluster/forwarding/session.ts";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { ForwardingCluster } from "./_cluster.ts";

const NOTES = [
  ["as", "default", "0", "2", "", "", ""],
  ["as", "default", "99999", "2", "", "", ""],
  ["as", "me", "0", "3", "name", "T", "~* -@all +nosuch +get (+set ~a)"],
  ["as"],
  ["as", "me", "x"],
  ["unblock", "timeout"],
  ["unblock"],
  ["refused", "no"],
  ["joined", "yes"],
  ["joined"],
  ["stop"],
  ["cut", "-1"],
  ["under", "nosuch", "x", "-5"],
  [],
];

const DATA = [
  ...["*1\r\n$4\r\nPING\r\n", "PING\r\n", "*2\r\n$3\r\nGET\r\n$1\r\na\r\n"],
  ...[
    "*1\r\n$7\r\nMONITOR\r\n",
    "*1\r\n$4\r\nQUIT\r\n",
    "*1\r\n$5\r\nMULTI\r\n",
  ],
  ...["*3\r\n$5\r\nBLPOP\r\n$1\r\na\r\n$1\r\n0\r\n", "*1\r\n$4\r\nEXEC\r\n"],
  ...["*2\r\n$9\r\nSUBSCRIBE\r\n$1\r\na\r\n", "*99", "\0", "$5\r\n"],
];

Deno.test("nonsense of another node costs its own clients, and nobody else", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const { random } = world;
    const { links } = cluster.servers[0].server!.cluster!;
    const target = cluster.ids[1];
    await cluster.servers[0].call("GET", cluster.key(1));
    for (let round = 0; round < 200; round++) {
      const flow = links.open(target, COMMAND_FLOWS, [], {
        onData: (bytes) => flow?.taken(bytes.length),
        onNote() {},
        onRoom() {},
        onEnd() {},
      });
      for (let i = random.integer(1, 12); i > 0; i--) {
        if (random.chance(0.3)) flow!.note(...random.pick(NOTES));
        else flow!.offer(toBytes(random.pick(DATA)));
        if (random.chance(0.3)) await world.run(1);
      }
      if (random.chance(0.8)) flow!.end();
    }
    await world.run(100);
    const key = cluster.key(1);
    assert.equal(await cluster.servers[0].call("SET", key, "sense"), "OK");
    assert.equal(await cluster.servers[1].call("GET", key), "sense");
  });
});

Deno.test("clients of other nodes are counted for no limit, and are never idle", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(
      world,
      2,
      "maxclients 3\ntimeout 1",
    );
    const [one, two] = cluster.servers;
    const key = cluster.key(1);
    const clients = [await one.connect(), await one.connect()];
    for (const client of clients) client.post("BLPOP", key, 0);
    await world.run(5000);
    const others = [await two.connect(), await two.connect()];
    for (const client of others) {
      assert.equal(await client.call("PING"), "PONG");
    }
    await others[0].call("RPUSH", key, "a", "b");
    for (const client of clients) {
      assert.ok(Array.isArray(await client.reply()));
    }
  });
});
