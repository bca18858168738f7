/** A client whose command waited at another shard was served after its user had lost the permission. */

import { strict as assert } from "node:assert";
import { inCluster } from "../unit/cluster/catalog/_catalog.ts";

async function worker(node) {
  await node.call(..."ACL SETUSER worker on >pw ~* +@all".split(" "));
  const client = await node.connect();
  await client.call("AUTH", "worker", "pw");
  return client;
}

inCluster(
  "a blocked command is checked again when it wakes",
  async ({ world, servers, cluster }) => {
    const [key, other] = [cluster.key(1), cluster.key(2)];
    const commands = [
      ["BLPOP", key, 0],
      ["BLPOP", other, key, 0],
      ["BLMOVE", key, other, "LEFT", "LEFT", 0],
    ];
    for (const command of commands) {
      for (const rule of ["resetkeys", "-@list", "-get"]) {
        const client = await worker(servers[0]);
        client.post(...command);
        await world.run(50);
        await servers[2].call("ACL", "SETUSER", "worker", rule);
        await servers[1].call("RPUSH", key, "job");
        const isServed = rule === "-get";
        assert.match(String(await client.reply()), isServed ? /job/ : /NOPERM/);
        assert.equal(await servers[1].call("LLEN", key), isServed ? 0 : 1);
        await servers[1].call("DEL", key, other);
      }
    }
  },
);

inCluster(
  "a deleted user takes no element while its node is stalled",
  async ({ world, servers, cluster }) => {
    const client = await worker(servers[0]);
    client.post("BLPOP", cluster.key(1), 0);
    await world.run(50);
    servers[0].stall();
    (await servers[2].connect()).post("ACL", "DELUSER", "worker");
    await world.run(50);
    await servers[1].call("RPUSH", cluster.key(1), "job");
    assert.equal(await servers[1].call("LLEN", cluster.key(1)), 1);
    servers[0].goOn();
  },
);

inCluster(
  "a write that waits at a paused shard is checked again",
  async ({ world, servers, cluster }) => {
    const client = await worker(servers[0]);
    await servers[1].call("CLIENT", "PAUSE", 1000, "WRITE");
    client.post("SET", cluster.key(1), "late");
    await world.run(50);
    await servers[0].call("ACL", "SETUSER", "worker", "resetkeys");
    assert.match(String(await client.reply()), /NOPERM/);
  },
);
