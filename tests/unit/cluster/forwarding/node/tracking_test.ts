/** Client-side caching of keys that are read from other nodes. */

import { strict as assert } from "node:assert";
import { simulate, type World } from "../../../../_support/simulation/mod.ts";
import { ForwardingCluster } from "./_cluster.ts";

/** A tracking client of the first of two nodes; `own` is a key of that node. */
async function start(world: World, ...options: string[]) {
  const cluster = await ForwardingCluster.start(world, 2);
  const [server] = cluster.servers;
  const [own, far] = [cluster.key(0), cluster.key(1)];
  await server.call("MSET", own, "a", far, "b");
  const client = await server.connect();
  await client.call("HELLO", 3);
  await client.call("CLIENT", "TRACKING", "ON", ...options);
  /** Replies and messages in the order of their arrival. */
  const received = async (...lines: string[]) => {
    for (const line of lines) client.post(...line.split(" "));
    await world.run(100);
    client.post("ECHO", "end");
    const all: unknown[] = [];
    while (all.at(-1) !== "end") all.push(await client.reply());
    return all.slice(0, -1);
  };
  return { server, own, far, received };
}

const invalidate = (key: string) => ["invalidate", [key]];

Deno.test("keys read from another node are invalidated right behind the reply", async () => {
  await simulate(async (world) => {
    const { own, far, received } = await start(world);
    assert.deepEqual(
      await received(`MGET ${own} ${far}`),
      [["a", "b"], invalidate(own), invalidate(far)],
    );
    assert.deepEqual(
      await received(`GET ${far}`, `STRLEN ${far}`, `SET ${far} c`),
      ["b", invalidate(far), 1, invalidate(far), "OK"],
    );
    assert.deepEqual(
      await received("MULTI", `GET ${far}`, `SET ${far}2 d`, "EXEC"),
      ["OK", "QUEUED", "QUEUED", ["c", "OK"], invalidate(far)],
    );
    assert.deepEqual(
      await received(`EVAL return(redis.call('get',KEYS[1])) 1 ${far}`),
      ["c", invalidate(far)],
    );
  });
});

Deno.test("a key of the client's own node stays cached until it changes", async () => {
  await simulate(async (world) => {
    const { server, own, received } = await start(world);
    assert.deepEqual(await received(`GET ${own}`), ["a"]);
    await server.call("SET", own, "b");
    assert.deepEqual(await received(), [invalidate(own)]);
  });
});

Deno.test("only remote keys that the client would cache are invalidated", async () => {
  await simulate(async (world) => {
    const { far, received } = await start(world, "OPTIN");
    assert.deepEqual(
      await received(`GET ${far}`, "CLIENT CACHING yes", `GET ${far}`),
      ["b", "OK", "b", invalidate(far)],
    );
  });
  await simulate(async (world) => {
    const { far, received } = await start(world, "BCAST", "PREFIX", "x");
    assert.deepEqual(
      await received(`MGET ${far} x${far}`),
      [["b", null], invalidate(`x${far}`)],
    );
  });
});
