/** Commands that block on keys of several shards. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { encodeCommand } from "../../../../_support/resp_client.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { spanning } from "./_spanning.ts";

spanning(
  "blocked clients are served in order, before the next command",
  async ({ world, servers, keys: [a, b, c], client }) => {
    const waiting = [];
    for (const keys of [[a, b], [b], [c, b], [b]]) {
      const one = await servers[waiting.length % 3].connect();
      one.post("BLPOP", ...keys, 0);
      await world.run(20);
      waiting.push(one);
    }
    assert.equal(await servers[0].info("blocked_clients"), "2");
    await client.call("RPUSH", b, "0", "1", "2", "3", "4");
    assert.deepEqual(await client.call("LRANGE", b, 0, -1), ["4"]);
    for (const [at, one] of waiting.entries()) {
      assert.deepEqual(await one.reply(), [b, String(at)]);
    }
  },
);

spanning(
  "a blocked client is served within a pipeline that changes shards often",
  async ({ world, servers, keys: [a, b, c], client }) => {
    for (const next of ["LLEN", "DEL"]) {
      const waiter = await servers[2].connect();
      waiter.post("BLPOP", a, b, 0);
      await world.run(20);
      const others = [["GET", c], ["LLEN", a], ["GET", c]];
      const commands = [...others, ["RPUSH", b, "x"], [next, b], ...others];
      client.postBytes(Buffer.concat(commands.map(encodeCommand)));
      const replies = await client.takeReplies(commands.length);
      assert.deepEqual(replies.slice(3, 5), [1, 0]);
      assert.deepEqual(await waiter.reply(), [b, "x"]);
    }
  },
);

spanning(
  "a client takes one element, from the first key that has one",
  async ({ world, servers, keys, client }) => {
    client.post("BLPOP", ...keys, 0);
    await world.run(20);
    const script = "for i = 3, 2, -1 do redis.call('RPUSH', KEYS[i], i) end";
    await servers[1].call("EVAL", script, 3, ...keys);
    assert.deepEqual(await client.reply(), [keys[1], "2"]);
    assert.equal(await client.call("LLEN", keys[2]), 1);
  },
);

spanning(
  "a wait ends at its timeout, by CLIENT UNBLOCK, or with its client",
  async ({ world, servers, keys, client }) => {
    const startMs = world.time.nowMs;
    assert.equal(await client.call("BZPOPMIN", ...keys, 30), null);
    assert.ok(Math.abs(world.time.nowMs - startMs - 30_000) < 100);
    const id = await client.call("CLIENT", "ID");
    client.post("BLMOVE", keys[1], keys[2], "LEFT", "LEFT", 0);
    await world.run(20);
    await servers[0].call("CLIENT", "UNBLOCK", id, "ERROR");
    assert.match(String(await client.reply()), /UNBLOCKED/);
    client.post("BLPOP", ...keys, 0);
    await world.run(20);
    client.close();
    await world.run(20);
    await servers[1].call("RPUSH", keys[1], "x");
    await world.run(500);
    assert.equal(await servers[1].call("LLEN", keys[1]), 1);
    assert.equal(await servers[1].info("total_blocking_keys"), "0");
  },
);

spanning(
  "XREAD keeps the IDs that $ stood for, and XREADGROUP gives an entry once",
  async ({ world, servers, keys: [, b, c], client }) => {
    for (const key of [b, c]) {
      await client.call("XGROUP", "CREATE", key, "g", "$", "MKSTREAM");
    }
    const members = [await servers[1].connect(), await servers[2].connect()];
    client.post("XREAD", "BLOCK", 0, "STREAMS", b, c, "$", "$");
    for (const [at, member] of members.entries()) {
      member.post(
        "XREADGROUP",
        "GROUP",
        "g",
        at,
        "BLOCK",
        0,
        "STREAMS",
        b,
        c,
        ">",
        ">",
      );
      await world.run(20);
    }
    const entry = (id: string) => [[c, [[id, ["f", "v"]]]]];
    await servers[0].call("XADD", c, "1-1", "f", "v");
    assert.deepEqual(await client.reply(), entry("1-1"));
    assert.deepEqual(await members[0].reply(), entry("1-1"));
    await servers[0].call("XADD", c, "2-1", "f", "v");
    assert.deepEqual(await members[1].reply(), entry("2-1"));
  },
);

for (const way of ["moveAtOnce", "move"]) {
  spanning(
    `many consumers take each element once while slots move (${way})`,
    async ({ world, cluster, servers, keys, client }) => {
      const random = world.random.fork();
      const taken = [];
      const consumers = Array.from({ length: 20 }, async (_, at) => {
        const consumer = await servers[at % 3].connect();
        for (;;) {
          const reply = await consumer.call(
            "BRPOP",
            ...random.shuffle(keys),
            3,
          );
          if (reply === null) return;
          taken.push(Number(reply[1]));
        }
      });
      const moving = (async () => {
        for (let move = 0; move < 8; move++) {
          await cluster[way](
            slotOfKey(random.pick(keys)),
            random.integer(0, 2),
          );
          await world.run(50);
        }
      })();
      const pushed = Array.from({ length: 400 }, (_, at) => at);
      for (const at of pushed) {
        await client.call("LPUSH", random.pick(keys), at);
        await world.run(random.pick([0, 0, 10]));
      }
      await Promise.all([moving, ...consumers]);
      assert.deepEqual(taken.sort((a, b) => a - b), pushed);
    },
  );
}

spanning(
  "a push is answered after the blocked move that it has woken",
  async ({ world, servers, keys: [, b, c], client }) => {
    world.network.setQuality(servers[0].machine, servers[1].machine, {
      latencyMs: 10,
    });
    client.post("BLMOVE", b, c, "LEFT", "LEFT", 0);
    await world.run(500);
    await servers[1].call("RPUSH", b, "x");
    assert.deepEqual(await servers[2].call("LRANGE", c, 0, -1), ["x"]);
    assert.equal(await client.reply(), "x");
  },
);
