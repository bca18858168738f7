/** Pipelines whose commands run in all shards at once. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { encodeCommand } from "../../../../_support/mod.ts";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { ForwardingCluster } from "./_cluster.ts";

const LATENCY_MS = 10;

function test(name: string, run, settings = "") {
  Deno.test(name, async () => {
    await simulate(async (world) => {
      const cluster = await ForwardingCluster.start(world, 3, settings);
      const { servers } = cluster;
      const keys = [1, 2, 0].map((index) => cluster.key(index));
      const client = await servers[0].connect();
      for (const key of keys) await client.call("EXISTS", key);
      /** Sends the commands in one piece, and returns their replies. */
      const together = async (...lines: string[]) => {
        client.postBytes(
          Buffer.concat(lines.map((line) => encodeCommand(line.split(" ")))),
        );
        const replies = [];
        for (const _ of lines) {
          const reply = await client.reply();
          replies.push(reply instanceof Error ? `-${reply.message}` : reply);
        }
        return replies;
      };
      // The first pipeline opens the node's link to itself.
      await together(...[...keys, ...keys].map((key) => `EXISTS ${key}`));
      await run({ world, cluster, servers, keys, client, together });
    });
  });
}

for (const [option, tripsMin, tripsMax] of [["yes", 1, 2], ["no", 2, 6]]) {
  test(
    `with cluster-forward-parallel ${option}, a pipeline takes at most ${tripsMax} round trips`,
    async ({ world, servers, keys, together }) => {
      for (const { machine } of servers.slice(1)) {
        world.network.setQuality(servers[0].machine, machine, {
          latencyMs: LATENCY_MS,
        });
      }
      const lines = Array.from(
        { length: 150 },
        (_, at) => `INCR ${keys[at % 3]}`,
      );
      const startMs = world.time.nowMs;
      const replies = await together(...lines);
      const trips = Math.floor((world.time.nowMs - startMs) / (2 * LATENCY_MS));
      assert.deepEqual(replies, lines.map((_, at) => Math.floor(at / 3) + 1));
      assert.ok(
        trips >= tripsMin && trips <= tripsMax,
        `${trips} round trips`,
      );
    },
    `cluster-forward-parallel ${option}`,
  );
}

test("errors and other commands keep their places", async ({ keys: [a, b, c], client, together }) => {
  await client.call(
    "ACL",
    "SETUSER",
    "some",
    "on",
    "nopass",
    "+@all",
    `~${a}`,
    `~${b}`,
  );
  await client.call("AUTH", "some", "any");
  const replies = await together(
    ...[`SET ${a} 1`, `SET ${b} 2`, `SET ${c} 3`, `GET ${a}`, `GET ${b} x`],
    ...[
      `GET ${b}`,
      "SELECT 1",
      `GET ${a}`,
      `MSET ${a} 5 ${b} 6`,
      `GET ${b}`,
      "NOSUCH",
    ],
  );
  assert.deepEqual(
    replies.map((reply) => String(reply).split(" ")[0]),
    ["OK", "OK", "-NOPERM", "1", "-ERR", "2", "OK", "null", "OK", "6", "-ERR"],
  );
});

test("replies of many megabytes are merged in order", async ({ keys, client, together }) => {
  const values = keys.map((_, at) => String(at).repeat(700_000));
  for (const [at, key] of keys.entries()) {
    await client.call("SET", key, values[at]);
  }
  const replies = await together(
    ...Array.from({ length: 30 }, (_, at) => `GET ${keys[at % 3]}`),
  );
  assert.ok(replies.every((reply, at) => reply === values[at % 3]));
});

for (const [name, isLost] of [["GET", false], ["INCR", true]]) {
  test(`a lost link ${isLost ? "disconnects" : "is hidden from"} a pipeline of ${name}`, async ({ world, servers, keys, together }) => {
    const [entry, owner] = servers.map(({ machine }) => machine);
    world.network.setQuality(entry, owner, { latencyMs: LATENCY_MS });
    // The first round trip takes the locks.
    world.after(
      3 * LATENCY_MS,
      () => world.network.breakConnections(entry, owner),
    );
    const replies = together(
      ...[...keys, ...keys].map((key) => `${name} ${key}`),
    );
    if (isLost) await assert.rejects(replies);
    else assert.deepEqual(await replies, Array(6).fill(null));
  });
}

test("a damaged pipeline gets the answers that the parser gives", async ({ world, servers, keys }) => {
  const random = world.random.fork();
  const whole = [...keys, ...keys].map((key) =>
    `*2\r\n$3\r\nGET\r\n$${key.length}\r\n${key}\r\n`
  ).join("");
  const answer = async (text: string, isParallel: boolean) => {
    await servers[0].call(
      "CONFIG",
      "SET",
      "cluster-forward-parallel",
      isParallel ? "yes" : "no",
    );
    const client = await servers[0].connect();
    client.postBytes(text);
    await world.run(50);
    client.close();
    const replies = [];
    try {
      for (;;) replies.push(String(await client.reply()));
    } catch {
      return replies;
    }
  };
  for (let round = 0; round < 150; round++) {
    const at = random.integer(20, whole.length - 1);
    const put = random.pick([
      "",
      "0",
      "-",
      "9",
      "\r",
      "\n",
      "*",
      "$",
      "9999999",
    ]);
    const text = whole.slice(0, at) + put +
      whole.slice(at + random.integer(0, 2));
    assert.deepEqual(
      await answer(text, true),
      await answer(text, false),
      JSON.stringify(text),
    );
  }
});

test("by default, nobody sees a later write of a pipeline without an earlier one", async ({ world, servers, keys: [data, jobs], together }) => {
  world.network.setQuality(servers[0].machine, servers[1].machine, {
    bytesPerMs: 5000,
  });
  const worker = await servers[2].connect();
  for (let job = 0; job < 10; job++) {
    const value = `${job}`.repeat(job % 2 === 0 ? 200_000 : 5000);
    const taken = worker.call("BLPOP", jobs, 0).then(() =>
      worker.call("GET", data)
    );
    await together(`SET ${data} ${value}`, `LPUSH ${jobs} ${job}`);
    assert.ok(await taken === value, `job ${job} came before its data`);
  }
});
