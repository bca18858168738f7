/** One push serves clients that block across shards in the order of one server, and without a stall. */

import { strict as assert } from "node:assert";
import { RESERVATION_MS } from "../../../../../src/cluster/transactions/waiters.ts";
import { scaled } from "../../../../_support/scale.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { spanning } from "./_spanning.ts";

/** Blocks clients in order, runs the pushes together, and returns the replies and the lists. */
async function play(world, pickServer, keys, waits, pushes) {
  const clients = [];
  const replies = waits.map(() => "blocked");
  for (const [at, command] of waits.entries()) {
    const client = await pickServer().connect();
    clients.push(client);
    client.post(...command);
    client.reply().then((reply) => replies[at] = reply, () => {});
    await world.run(40);
  }
  const pushers = await Promise.all(pushes.map(() => pickServer().connect()));
  const [pusher] = pushers;
  const startMs = world.time.nowMs;
  const pushed = await Promise.all(
    pushes.map((push, at) => pushers[at].call(...push)),
  );
  const lists = [];
  for (const key of keys) lists.push(await pusher.call("LRANGE", key, 0, -1));
  await world.run(40);
  const tookMs = world.time.nowMs - startMs;
  const outcome = { pushed, lists, replies: [...replies] };
  for (const client of clients) client.close();
  await world.run(40);
  await pusher.call("DEL", ...keys);
  for (const client of pushers) client.close();
  return { outcome, tookMs };
}

/** Returns a function that plays a scenario on the cluster and on one server. */
async function comparison({ world, servers }, keys) {
  const random = world.random.fork();
  const single = await world.start("single");
  for (const [at, { machine }] of servers.entries()) {
    const { machine: next } = servers[(at + 1) % servers.length];
    world.network.setQuality(machine, next, { latencyMs: at });
  }
  const compare = async (waits, push) => {
    const text = textOf([...waits, push]);
    const expected = await play(world, () => single, keys, waits, [push]);
    const got = await play(
      world,
      () => random.pick(servers),
      keys,
      waits,
      [push],
    );
    assert.deepEqual({ text, ...got.outcome }, { text, ...expected.outcome });
    assert(got.tookMs < RESERVATION_MS, `a deadline has passed: ${text}`);
  };
  return Object.assign(compare, { [Symbol.dispose]: () => single.kill() });
}

function textOf(commands) {
  return commands.map((one) => one.join(" ")).join("; ");
}

function move(from, to) {
  return ["BLMOVE", from, to, "LEFT", "RIGHT", 0];
}

function popTwo(...keys) {
  return ["BLMPOP", 0, keys.length, ...keys, "LEFT", "COUNT", 2];
}

/** Two of them share a slot, and two others a shard. */
function fiveKeys({ cluster, keys }) {
  const neighbour = Array.from({ length: 99 }, (_, at) => `other${at}`)
    .find((key) => cluster.owners[slotOfKey(key)] === 1);
  return [...keys, `{${keys[0]}}next`, neighbour];
}

function randomWaits(random, keys) {
  return Array.from({ length: random.pick([3, 6, 9, 12]) }, () => {
    const [one, two, three] = random.shuffle([...keys]);
    return random.pick([
      move(one, two),
      move(one, two),
      ["BRPOPLPUSH", one, two, 0],
      ["BLPOP", one, 0],
      ["BLPOP", one, two, 0],
      popTwo(one, two, three),
    ]);
  });
}

spanning("a key's clients go before those of a destination", async (test) => {
  const [a, b, c] = test.keys;
  const [d, e] = [`{${a}}d`, `{${b}}e`];
  using compare = await comparison(test, [a, b, c, d, e]);
  for (
    const waits of [
      [move(b, c), ["BLPOP", b, c, 0]],
      [move(b, c), ["BLPOP", c, b, 0]],
      [move(b, c), popTwo(a, b, c), popTwo(d, a, c)],
      [move(b, a), move(b, c), move(a, e), move(e, d), move(c, d)],
      [move(b, c), move(c, b), move(b, a), ["BLPOP", c, a, 0]],
      [move(b, e), ["BLPOP", e, 0], move(b, a), ["BLPOP", b, e, 0]],
    ]
  ) {
    for (const count of [1, 2, 3]) {
      await compare(waits, ["RPUSH", b, ...[1, 2, 3].slice(0, count)]);
    }
  }
});

spanning("random blocked clients end as on one server", async (test) => {
  const random = test.world.random.fork();
  const keys = fiveKeys(test);
  using compare = await comparison(test, keys);
  for (let round = 0; round < scaled(100); round++) {
    const waits = randomWaits(random, keys);
    const source = waits.find(([name]) => name === "BLMOVE")?.[1] ?? keys[0];
    const elements = [1, 2, 3, 4].slice(0, random.pick([1, 2, 3, 4]));
    await compare(waits, ["RPUSH", source, ...elements]);
  }
});

spanning("concurrent pushes neither stall nor leave work", async (test) => {
  const { world, servers } = test;
  const random = world.random.fork();
  const keys = fiveKeys(test);
  const pickServer = () => random.pick(servers);
  for (let round = 0; round < scaled(40); round++) {
    const waits = randomWaits(random, keys);
    const pushes = random.shuffle([...keys]).slice(0, 3)
      .map((key, at) => ["RPUSH", key, `${at}a`, `${at}b`]);
    const text = textOf([...waits, ...pushes]);
    const { outcome: { lists, replies }, tookMs } = await play(
      world,
      pickServer,
      keys,
      waits,
      pushes,
    );
    assert(tookMs < RESERVATION_MS, `a deadline has passed: ${text}`);
    const popped = replies.filter(Array.isArray).flatMap(([, what]) => what);
    assert.deepEqual(
      [...lists.flat(), ...popped].sort(),
      pushes.flatMap((push) => push.slice(2)),
      text,
    );
    for (const [at, wait] of waits.entries()) {
      if (replies[at] !== "blocked") continue;
      const sources = wait[0].endsWith("POP") ? wait : [wait[1]];
      const isOwed = keys.some((key, index) =>
        sources.includes(key) && lists[index].length > 0
      );
      assert(!isOwed, `${wait} is still blocked: ${text}`);
    }
  }
});
