/** Other clients took or saw elements that one server would have given to clients blocked across shards. */

import { strict as assert } from "node:assert";
import { encodeCommand } from "../_support/resp_client.ts";
import { slotOfKey } from "../_support/slots.ts";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

/** Puts the third node far from the others, so that its clients are slow to use their turns. */
function distance({ world, servers }, latencyMs = 15) {
  for (const { machine } of servers.slice(0, 2)) {
    world.network.setQuality(machine, servers[2].machine, { latencyMs });
  }
}

async function block({ world }, server, ...command) {
  const client = await server.connect();
  client.post(...command);
  await world.run(500);
  return client;
}

function send(client, ...commands) {
  client.postBytes(Buffer.concat(commands.map(encodeCommand)));
  return client.takeReplies(commands.length);
}

/** Each fills the first key for a blocked client, whose reply must name the element. */
const KINDS = {
  BLPOP: (a, b) => [["BLPOP", b, a, 0], ["RPUSH", a, "element"]],
  BLMPOP: (a, b) => [["BLMPOP", 0, 2, b, a, "LEFT"], ["RPUSH", a, "element"]],
  BZPOPMIN: (a, b) => [["BZPOPMIN", b, a, 0], ["ZADD", a, 1, "element"]],
  BRPOPLPUSH: (a, b) => [["BRPOPLPUSH", a, b, 0], ["RPUSH", a, "element"]],
  XREAD: (a, b) => [
    ["XREAD", "BLOCK", 0, "STREAMS", b, a, "$", "$"],
    ["XADD", a, "*", "element", 1],
  ],
};

spanning("no writer overtakes a woken client", async (test) => {
  const { world, servers, keys: [a, b], client } = test;
  const other = await servers[0].connect();
  distance(test);
  for (const [name, kind] of Object.entries(KINDS)) {
    const [wait, fill] = kind(a, b);
    for (
      const steal of [
        ["DEL", a],
        ["DEL", a, `{${b}}other`],
        ["EVAL", "redis.call('DEL', ARGV[1])", 0, a],
      ]
    ) {
      const waiter = await block(test, servers[2], ...wait);
      const filling = client.call(...fill);
      await world.run(5);
      await other.call(...steal);
      await filling;
      assert.match(String(await waiter.reply()), /element/, `${name} ${steal}`);
      await client.call("DEL", a, b);
    }
  }
});

spanning(
  "a new blocking command does not overtake a woken one",
  async (test) => {
    const { world, servers, keys: [a, b], client } = test;
    distance(test);
    const first = await block(test, servers[2], "BLPOP", a, b, 2);
    client.post("RPUSH", a, "x");
    await world.run(5);
    assert.equal(await servers[0].call("BLPOP", a, b, 0.5), null);
    assert.deepEqual(await first.reply(), [a, "x"]);
  },
);

spanning(
  "a woken client takes from the key that has woken it",
  async (test) => {
    const { world, servers, keys: [a, b, c], client } = test;
    distance(test);
    const first = await block(test, servers[2], "BLPOP", a, c, 2);
    const second = await block(test, servers[1], "BLPOP", a, b, 2);
    client.post("RPUSH", a, "x");
    await world.run(5);
    await servers[1].call("RPUSH", b, "y");
    assert.deepEqual(await first.reply(), [a, "x"]);
    assert.deepEqual(await second.reply(), [b, "y"]);
    await client.reply();

    const third = await block(test, servers[2], "BLPOP", a, b, 2);
    await client.call("RPUSH", b, "earlier");
    await client.call("RPUSH", a, "later");
    assert.deepEqual(await third.reply(), [b, "earlier"]);
  },
);

spanning(
  "a transaction's elements go to the clients of all nodes in their order",
  async (test) => {
    const { servers, keys, client } = test;
    for (const [owner, key] of keys.entries()) {
      const other = keys[(owner + 1) % 3];
      const waiters = [];
      for (const names of [[key], [other, key], [key], [key, other]]) {
        waiters.push(await block(test, servers[owner], "BLPOP", ...names, 0));
      }
      await send(
        client,
        ["MULTI"],
        ["RPUSH", key, 0, 1, 2, 3],
        ["MSET", ...keys.flatMap((one) => [`{${one}}flag`, 1])],
        ["EXEC"],
      );
      for (const [at, waiter] of waiters.entries()) {
        assert.deepEqual(await waiter.reply(), [key, String(at)]);
      }
    }
  },
);

spanning(
  "a client of the key's own node keeps its element while its other key is locked",
  async (test) => {
    const { world, servers, keys: [a, , c], client } = test;
    const locked = servers[0].server.cluster.transactions.guard.locks;
    const second = Array.from({ length: 99 }, (_, at) => `second${at}`)
      .find((key) => test.cluster.owners[slotOfKey(key)] === 0);
    distance(test, 50);
    const waiter = await block(test, servers[0], "BLPOP", a, second, 2);
    const deleting = servers[2].call("DEL", second, c, test.keys[1]);
    while (locked.held.isEmpty) await world.run(1);
    const replies = await send(client, ["RPUSH", a, "x"], ["LPOP", a]);
    assert.deepEqual(replies, [1, null]);
    assert.deepEqual(await waiter.reply(), [a, "x"]);
    await deleting;
  },
);

spanning("a batch does not take back what it has pushed", async (test) => {
  const { servers, keys: [a, b], client } = test;
  for (const names of [[b], [a, b]]) {
    const source = `{${a}}source`;
    await client.call("RPUSH", source, "x");
    const waiter = await block(test, servers[1], "BLPOP", ...names, 2);
    assert.deepEqual(
      await send(client, ["RPOPLPUSH", source, b], ["DEL", source, b]),
      ["x", 0],
    );
    assert.deepEqual(await waiter.reply(), [b, "x"]);
  }
});

spanning(
  "nobody sees only some of the moves that a push wakes",
  async (test) => {
    const { world, servers, keys: [a, b, c], client } = test;
    const [early, late] = [`{${b}}early`, `{${c}}late`];
    distance(test);
    for (const path of [[a, early], [a, c, early]]) {
      for (let at = 1; at < path.length; at++) {
        const move = ["BRPOPLPUSH", path[at - 1], path[at], 0];
        await block(test, servers[1], ...move);
      }
      await block(test, servers[2], "BRPOPLPUSH", a, late, 0);
      client.post("RPUSH", a, "x", "y");
      while (await servers[1].call("LLEN", early) === 0) await world.run(1);
      const { core } = servers[2].server;
      assert.notEqual(core.tryFind(0, late), 0, `${path}`);
      await client.reply();
      await client.call("DEL", early, late);
    }
  },
);

spanning(
  "a woken client is answered after the moves behind it",
  async (test) => {
    const { servers, keys: [a, b, c], client } = test;
    distance(test);
    const popper = await block(test, servers[1], "BLPOP", a, b, 0);
    await block(test, servers[2], "BRPOPLPUSH", a, c, 0);
    client.post("RPUSH", a, "x", "y");
    await popper.reply();
    assert.notEqual(servers[2].server.core.tryFind(0, c), 0);
  },
);

spanning(
  "the clients of a stalled node keep a key for one turn",
  async (test) => {
    const { world, servers, keys: [a, b], client } = test;
    for (let count = 0; count < 4; count++) {
      await block(test, servers[2], "BLPOP", a, b, 0);
    }
    const next = await block(test, servers[1], "BLPOP", a, b, 0);
    distance(test, 700);
    const startMs = world.time.nowMs;
    await client.call("RPUSH", a, "x");
    assert(world.time.nowMs - startMs < 1200, "in virtual time");
    assert.deepEqual(await next.reply(), [a, "x"]);
    distance(test, 0);
    await world.run(8000);
  },
);

spanning("pushes do not starve a transaction on their key", async (test) => {
  const { world, servers, keys: [a, b], client } = test;
  distance(test, 2);
  for (let count = 0; count < 60; count++) {
    (await servers[2].connect()).post("BLPOP", a, b, 3);
  }
  await world.run(500);
  let pushed = 0;
  const pushers = [0, 1].map(async () => {
    const pusher = await servers[0].connect();
    while (pushed++ < 50) await pusher.call("RPUSH", a, "x");
  });
  await world.run(10);
  assert.equal(await client.call("DEL", a, `{${b}}other`), 0);
  assert(pushed < 25, `${pushed}`);
  await Promise.all(pushers);
  await world.run(3000);
});

spanning("pushes, pops and moves end as on one server", async (test) => {
  const { world, servers, keys: [a, b, c] } = test;
  const random = world.random.fork();
  const single = await world.start("single");
  const keys = [a, b, c, `{${a}}next`];
  distance(test, 3);
  const replies = [[], []];
  for (let step = 0; step < 120; step++) {
    const [one, other] = random.shuffle(keys);
    const command = random.pick([
      ["BLPOP", one, other, 0],
      ["BLPOP", one, 0],
      ["BRPOPLPUSH", one, other, 0],
      ["RPUSH", one, step],
      ["RPUSH", one, step],
      ["LMPOP", 2, one, other, "LEFT"],
      ["EXISTS", ...keys],
    ]);
    for (const [at, server] of [single, random.pick(servers)].entries()) {
      const client = await server.connect();
      client.post(...command);
      // Some wait until their server ends.
      const reply = client.reply().then(
        (got) => replies[at][step] = got,
        () => {},
      );
      if (command[0].startsWith("B")) await world.run(100);
      else await reply;
    }
  }
  await world.run(100);
  assert.deepEqual(replies[1], replies[0]);
  single.kill();
});
