/** Clients saw an element on its way through a chain of blocked moves over several shards. */

import { strict as assert } from "node:assert";
import { encodeCommand } from "../_support/resp_client.ts";
import { slotOfKey } from "../_support/slots.ts";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

/** Has workers wait to move from each key to the next. The nodes are far apart. */
async function chain({ world, servers }, keys: string[]) {
  servers.forEach(({ machine }, at) =>
    world.network.setQuality(machine, servers[(at + 1) % 3].machine, {
      latencyMs: 3,
    })
  );
  const workers = [];
  for (let at = 1; at < keys.length; at++) {
    const worker = await servers[world.random.integer(0, 2)].connect();
    worker.post("BLMOVE", keys[at - 1], keys[at], "LEFT", "RIGHT", 0);
    await world.run(200);
    workers.push(worker);
  }
  return workers;
}

/** The chains cross shards, stay in one for a step, and return to a slot. */
const chainsOf = ([a, b, c]: string[]) => [
  [a, b, c],
  [c, b, a, `{${c}}end`],
  [b, a, `{${a}}next`, c],
];

const PUSHES = {
  "a push": (client, key) => client.call("RPUSH", key, "x"),
  "a transaction": async (client, key, others) => {
    await client.call("MULTI");
    await client.call("RPUSH", key, "x");
    await client.call("EXISTS", ...others);
    await client.call("EXEC");
  },
};

for (const [name, push] of Object.entries(PUSHES)) {
  spanning(
    `${name} is answered after the last move of its chain`,
    async (test) => {
      for (const keys of chainsOf(test.keys)) {
        for (const server of test.servers) {
          await chain(test, keys);
          await push(await server.connect(), keys[0], test.keys);
          const owner =
            test.servers[test.cluster.owners[slotOfKey(keys.at(-1))]];
          assert.equal(await owner.call("LPOP", keys.at(-1)), "x", `${keys}`);
        }
      }
    },
  );
}

spanning(
  "a pipeline's next command sees the end of the chain",
  async (test) => {
    for (const keys of chainsOf(test.keys)) {
      await chain(test, keys);
      const others = test.keys.map((key) => ["GET", `{${key}}other`]);
      const commands = [
        ...others,
        ["RPUSH", keys[0], "x"],
        ["LPOP", keys.at(-1)],
        ...others,
      ];
      test.client.postBytes(Buffer.concat(commands.map(encodeCommand)));
      const replies = await test.client.takeReplies(commands.length);
      assert.equal(replies[others.length + 1], "x", `${keys}`);
    }
  },
);

spanning("no reader finds the element within a chain", async (test) => {
  const { world, servers, client } = test;
  for (const keys of chainsOf(test.keys)) {
    const workers = await chain(test, keys);
    const inner = keys.slice(0, -1);
    const reads = [["EXISTS", ...inner], ...inner.map((key) => ["LLEN", key])];
    let isOver = false;
    const readers = servers.flatMap((server) =>
      reads.map(async (read) => {
        const reader = await server.connect();
        const seen = new Set();
        while (!isOver) seen.add(await reader.call(...read));
        return [...seen];
      })
    );
    await world.run(20);
    await client.call("RPUSH", keys[0], "x");
    for (const worker of workers) assert.equal(await worker.reply(), "x");
    isOver = true;
    for (const seen of await Promise.all(readers)) assert.deepEqual(seen, [0]);
    assert.equal(await client.call("LPOP", keys.at(-1)), "x");
  }
});

spanning(
  "a push is answered after all the moves that share its elements",
  async (test) => {
    const { servers, keys: [a, b, c] } = test;
    await chain(test, [a, b]);
    await chain(test, [a, c]);
    await servers[0].call("RPUSH", a, "x", "y");
    assert.equal(await servers[2].call("LPOP", c), "y");
  },
);

spanning(
  "a transaction does not find what a woken client pops",
  async (test) => {
    const { world, servers, keys: [a, b] } = test;
    for (const { machine } of servers.slice(0, 2)) {
      world.network.setQuality(machine, servers[2].machine, { latencyMs: 15 });
    }
    (await servers[2].connect()).post("BLPOP", a, b, 0);
    await world.run(1000);
    await servers[0].call("RPUSH", a, "x");
    assert.equal(await servers[0].call("EXISTS", a, b), 0);
  },
);
