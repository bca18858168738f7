/** The round trips of cross-shard commands, and the prefixes that cause them. */

import { strict as assert } from "node:assert";
import { pipeline } from "../../forwarding/node/_cluster.ts";
import { spanning } from "./_spanning.ts";

const LATENCY_MS = 10;

/** The round trips from the first node to the others that an action takes. */
async function tripsOf({ world, servers, keys, client }, action) {
  // A read takes a second round if a slot has changed since the node last heard of its shard.
  for (const _ of ["link", "mark"]) await client.call("MGET", ...keys);
  for (const { machine } of servers.slice(1)) {
    world.network.setQuality(servers[0].machine, machine, {
      latencyMs: LATENCY_MS,
    });
  }
  await world.run(200);
  const startMs = world.time.nowMs;
  await action();
  return Math.floor((world.time.nowMs - startMs) / (2 * LATENCY_MS));
}

spanning(
  "MGET over the client's shard and another takes one round trip",
  async (test) => {
    const { client, keys } = test;
    assert.equal(
      await tripsOf(test, () => client.call("MGET", keys[0], keys[1])),
      1,
    );
  },
);

spanning("MGET over three shards takes one round trip", async (test) => {
  const { client, keys } = test;
  assert.equal(await tripsOf(test, () => client.call("MGET", ...keys)), 1);
});

spanning(
  "MSET over three shards takes two round trips",
  async (test) => {
    const pairs = test.keys.flatMap((key) => [key, 1]);
    assert.equal(
      await tripsOf(test, () => test.client.call("MSET", ...pairs)),
      2,
    );
  },
);

spanning(
  "the transactions of many clients share their round trips",
  async (test) => {
    const { servers, keys } = test;
    const clients = [];
    for (let at = 0; at < 50; at++) clients.push(await servers[0].connect());
    const trips = await tripsOf(
      test,
      () =>
        Promise.all(clients.map((client) =>
          pipeline(
            client,
            "MULTI",
            `INCR ${keys[1]}`,
            `DECR ${keys[2]}`,
            "EXEC",
          )
        )),
    );
    assert.ok(trips <= 8, `${trips} round trips`);
    assert.deepEqual(await test.client.call("MGET", keys[1], keys[2]), [
      "50",
      "-50",
    ]);
  },
);

spanning(
  "a script's work grows linearly with its calls",
  async ({ servers, keys, client }) => {
    const move =
      "for i = 1, ARGV[1] do redis.call('RPUSH', KEYS[2], redis.call('LPOP', KEYS[1])) end";
    await client.call("RPUSH", keys[1], ...Array(2000).fill("x"));
    const { executor } = servers[1].server;
    const replay = executor.replay.bind(executor);
    let replays = 0;
    executor.replay = (...all) => (replays++, replay(...all));
    await client.call("EVAL", move, 2, keys[1], keys[2], 2000);
    assert.equal(await client.call("LLEN", keys[2]), 2000);
    assert.ok(replays >= 2000 && replays <= 20 * 2000, `${replays} replays`);
  },
);

spanning(
  "HOTPREFIXES counts the cross-shard transactions of all nodes",
  async ({ servers }) => {
    const mset = (node, prefix) =>
      node.call(
        "MSET",
        ...[..."abcdefgh"].flatMap((end) => [`${prefix}:${end}`, 1]),
      );
    for (const node of servers) await mset(node, "bull:mail");
    await mset(servers[0], "session");
    await mset(servers[0], "{tagged}");
    const [first, second, ...rest] =
      (await servers[2].call("CLUSTER", "HOTPREFIXES"))
        .filter((one) => typeof one === "string");
    assert.match(first, /^bull:/);
    assert.match(second, /^session:/);
    assert.deepEqual(rest, []);
    await assert.rejects(
      servers[0].call("CLUSTER", "HOTPREFIXES", 0),
      /greater than 0/,
    );
  },
);

/** Runs scripts across shards at a rate on each of some nodes, for two windows. */
async function runScripts(world, nodes, prefix, perSecond) {
  const keys = [..."abcdefgh"].map((end) => `${prefix}${end}`);
  const script = "for _, key in ipairs(KEYS) do redis.call('INCR', key) end";
  for (let second = 0; second < 21; second++) {
    const endMs = world.time.nowMs + 1000;
    for (const node of nodes) {
      for (let count = 0; count < perSecond; count++) {
        await node.call("EVAL", script, keys.length, ...keys);
      }
    }
    await world.run(Math.max(0, endMs - world.time.nowMs));
  }
}

const adviceIn = ({ log }) => log.filter((line) => /same hash tag/.test(line));

spanning(
  "frequent scripts across shards get advice from every node, and one warning in the log",
  async ({ world, servers }) => {
    const advice = () => servers[2].call("CLUSTER", "HOTPREFIXES", "ADVICE");
    assert.deepEqual(await advice(), []);
    await runScripts(world, [servers[0]], 'bull:"ma\nil":', 25);
    const [text, ...others] = await advice();
    assert.match(text, /^2\d scripts per second .* "bull:\\"ma\\nil\\":" /);
    assert.match(text, /prefix: "\{bull\}"$/);
    assert.deepEqual(others, []);
    assert.deepEqual(servers.map((node) => adviceIn(node).length), [1, 0, 0]);
    await runScripts(world, [servers[0]], "shop:mail:", 25);
    assert.equal(adviceIn(servers[0]).length, 2);
    assert.match(adviceIn(servers[0])[1], /prefix: "\{shop\}"/);
    await world.run(30_000);
    assert.deepEqual(await advice(), []);
  },
);

spanning(
  "advice adds up the nodes, leaves out other commands, and keeps hidden keys out of the log",
  async ({ world, servers }) => {
    const advice = () => servers[2].call("CLUSTER", "HOTPREFIXES", "ADVICE");
    for (let count = 0; count < 500; count++) {
      await servers[0].call(
        "MGET",
        ...[..."abcdefgh"].map((end) => `u:${end}`),
      );
    }
    await runScripts(world, servers.slice(0, 2), "jobs:", 12);
    assert.match((await advice()).join("|"), /^2\d [^|]*"jobs:"[^|]*$/);
    assert.deepEqual(servers.flatMap(adviceIn), []);
    await servers[0].call("CONFIG", "SET", "hide-user-data-from-log", "yes");
    await runScripts(world, [servers[0]], "secret:", 25);
    assert.equal(adviceIn(servers[0]).length, 1);
    assert.doesNotMatch(adviceIn(servers[0])[0], /secret/);
  },
);

spanning(
  "a user without UNWATCH can watch keys of other shards",
  async ({ world, servers, keys, client }) => {
    await client.call(
      "ACL",
      "SETUSER",
      "app",
      "on",
      "nopass",
      "~*",
      "+@all",
      "-unwatch",
      "-discard",
    );
    await client.call("AUTH", "app", "any");
    const startMs = world.time.nowMs;
    for (const watched of [keys.slice(1, 2), keys]) {
      const replies = await pipeline(
        client,
        ...[
          `WATCH ${watched.join(" ")}`,
          "MULTI",
          `DEL ${keys[1]}`,
          `DEL ${keys[2]}`,
          "EXEC",
        ],
      );
      assert.deepEqual(replies.at(-1), [0, 0]);
      assert.equal(await servers[1].call("GET", keys[1]), null);
    }
    assert.ok(world.time.nowMs - startMs < 1000);
  },
);
