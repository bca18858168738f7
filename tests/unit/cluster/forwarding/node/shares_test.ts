/** Clients whose commands travel in one share, and must not hold each other up. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { Share } from "../../../../../src/cluster/forwarding/share.ts";
import { Gathering } from "../../../../../src/cluster/transactions/gathering.ts";
import { encodeCommand } from "../../../../_support/mod.ts";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { ForwardingCluster } from "./_cluster.ts";

const CLIENTS = 6;

/** Replaces a method until the stack is disposed of. */
function wrap(stack, { prototype }, name, wrapper) {
  const method = prototype[name];
  prototype[name] = function (...all) {
    return wrapper(() => method.apply(this, all), this);
  };
  stack.defer(() => prototype[name] = method);
}

function test(name, run, settings = "") {
  Deno.test(name, async () => {
    using stack = new DisposableStack();
    const counts = { add: 0, onCut: 0 };
    for (const name of Object.keys(counts)) {
      wrap(stack, Share, name, (call) => (counts[name]++, call()));
    }
    let isHolding = false;
    const held = new Set();
    wrap(
      stack,
      Gathering,
      "holds",
      (call, gathering) => isHolding ? held.add(gathering) : call(),
    );
    await simulate(async (world) => {
      const cluster = await ForwardingCluster.start(world, 3, settings);
      const { servers, servers: [entry] } = cluster;
      const clients = [];
      while (clients.length < CLIENTS) clients.push(await entry.connect());
      const keys = clients.map((_, at) => cluster.key(1, at));
      for (const key of [...keys, cluster.key(2)]) {
        await entry.call("SET", key, key);
      }
      /** Has each client's commands begin in one batch, in the order of the clients. */
      const together = async (linesOf) => {
        for (const [at, client] of clients.entries()) {
          isHolding = at < CLIENTS - 1;
          const commands = linesOf(at).map((line) => line.split(" "));
          client.postBytes(Buffer.concat(commands.map(encodeCommand)));
          await world.run(1);
        }
        // The last commands may have come in pieces, and so joined another kind of batch.
        for (const gathering of held) gathering.onDue();
      };
      await run({ world, cluster, servers, clients, keys, together, counts });
      for (const client of clients.filter(({ isClosed }) => !isClosed)) {
        assert.equal(await client.call("ECHO", "no more"), "no more");
      }
    });
  });
}

const repliesOf = (clients) => Promise.all(clients.map((one) => one.reply()));

test("each client of a share gets its own replies", async ({ clients, keys, together, counts }) => {
  await together((at) => [`GET ${keys[at]}`, `LLEN ${keys[at]}`]);
  assert.deepEqual(await repliesOf(clients), keys);
  for (const error of await repliesOf(clients)) {
    assert.match(error.message, /^WRONGTYPE/);
  }
  assert.deepEqual(counts, { add: CLIENTS - 1, onCut: 0 });
});

test("clients with other databases or permissions do not take on each other's", async ({ servers, clients, keys, together }) => {
  const rules = `on nopass +@all ~${keys[2]}`.split(" ");
  await servers[0].call("ACL", "SETUSER", "narrow", ...rules);
  await clients[1].call("SELECT", 1);
  for (const at of [2, 3]) await clients[at].call("AUTH", "narrow", "any");
  await together((at) => [`GET ${keys[at]}`]);
  const replies = await repliesOf(clients);
  assert.match(replies.splice(3, 1)[0].message, /^NOPERM/);
  assert.deepEqual(replies, [keys[0], null, keys[2], keys[4], keys[5]]);
});

test("a command that waits holds up only its own client", async ({ world, servers, clients, keys, together, counts }) => {
  await servers[1].call("CLIENT", "PAUSE", 5000, "WRITE");
  await together((at) =>
    at === 2 ? [`APPEND ${keys[at]} !`, `GET ${keys[at]}`] : [`GET ${keys[at]}`]
  );
  const startMs = world.time.nowMs;
  assert.deepEqual(
    await repliesOf(clients.toSpliced(2, 1)),
    keys.toSpliced(2, 1),
  );
  assert.ok(world.time.nowMs - startMs < 1000);
  assert.equal(counts.onCut, 1);
  assert.deepEqual(await clients[2].takeReplies(2), [
    keys[2].length + 1,
    `${keys[2]}!`,
  ]);
});

test("a client that does not read holds up nobody", async ({ servers, clients, keys, together, counts }) => {
  const value = "x".repeat(3_000_000);
  await servers[1].call("SET", keys[1], value);
  clients[1].isReading = false;
  await together((at) =>
    at === 1 ? Array(8).fill(`GET ${keys[at]}`) : [`APPEND ${keys[at]} !`]
  );
  assert.deepEqual(
    await repliesOf(clients.toSpliced(1, 1)),
    keys.toSpliced(1, 1).map(({ length }) => length + 1),
  );
  assert.equal(counts.onCut, 1);
  clients[1].isReading = true;
  assert.ok((await clients[1].takeReplies(8)).every((one) => one === value));
});

test("the rest of a closed client's part is dropped, and the others run once", async ({ world, servers, clients, keys, together }) => {
  await servers[1].call("CLIENT", "PAUSE", 1000, "WRITE");
  await together((at) => Array(3).fill(`APPEND ${keys[at]} !`));
  await world.run(200);
  const id = /^id=(\d+).* cmd=append/m.exec(
    await servers[0].call("CLIENT", "LIST"),
  )[1];
  await servers[0].call("CLIENT", "KILL", "ID", id);
  for (const client of clients.slice(1)) await client.takeReplies(3);
  assert.deepEqual(
    await servers[1].call("MGET", ...keys),
    keys.map((key, at) => at === 0 ? key : `${key}!!!`),
  );
});

test("a permission that is lost while a part waits is lost for that part", async ({ world, servers, clients, keys, together }) => {
  await servers[0].call("ACL", "SETUSER", "app", "on", "nopass", "+@all", "~*");
  for (const client of clients) await client.call("AUTH", "app", "any");
  await servers[1].call("CLIENT", "PAUSE", 2000, "WRITE");
  await together((at) => [`DEL ${keys[at]}`]);
  await world.run(200);
  await servers[0].call("ACL", "SETUSER", "app", "-del");
  for (const error of await repliesOf(clients)) {
    assert.match(error.message, /^NOPERM/);
  }
  assert.deepEqual(await servers[1].call("MGET", ...keys), keys);
});

test("pipelines keep their order through a cut", async ({ world, cluster, servers, clients, keys, together, counts }) => {
  const value = "x".repeat(3_000_000);
  const [large, flag] = [cluster.key(1, 99), (at) => cluster.key(2, 10 + at)];
  await servers[1].call("SET", large, value);
  world.network.setQuality(servers[0].machine, servers[1].machine, {
    latencyMs: 10,
  });
  await together((at) => [
    `GET ${at === 1 ? large : keys[at]}`,
    `GET ${flag(at)}`,
    `SET ${keys[at]} new`,
    `SET ${flag(at)} set`,
  ]);
  const [owner, flags] = [servers[1], servers[2]];
  while (await flags.call("GET", flag(CLIENTS - 1)) === null) {
    await world.run(1);
  }
  assert.equal(await owner.call("GET", keys[CLIENTS - 1]), "new");
  for (const [at, client] of clients.entries()) {
    const [first, ...rest] = await client.takeReplies(4);
    assert.ok(first === (at === 1 ? value : keys[at]));
    assert.deepEqual(rest, [null, "OK", "OK"]);
  }
  assert.ok(counts.onCut > 0);
});

test("a lost share disconnects its writers, and is hidden from its readers", async ({ world, servers, clients, keys, together }) => {
  const [entry, owner] = servers.map(({ machine }) => machine);
  world.network.setQuality(entry, owner, { latencyMs: 200 });
  await together((at) => [`${at % 2 === 0 ? "GET" : "DEL"} ${keys[at]}`]);
  await world.run(150);
  world.network.breakConnections(entry, owner);
  for (const [at, client] of clients.entries()) {
    if (at % 2 === 0) assert.equal(await client.reply(), keys[at]);
    else await assert.rejects(client.reply(), /closed/);
  }
});

test("a share whose slot has moved follows it", async ({ world, cluster, servers, clients, keys, together, counts }) => {
  const slot = await servers[0].call("CLUSTER", "KEYSLOT", keys[0]);
  world.network.setQuality(servers[0].machine, servers[1].machine, {
    latencyMs: 400,
  });
  await together((at) => [`APPEND ${keys[at]} !`]);
  await world.run(150);
  assert.ok(counts.add > 0);
  await cluster.moveAtOnce(slot, 2);
  await repliesOf(clients);
  assert.deepEqual(
    await servers[2].call("MGET", ...keys),
    keys.map((key) => `${key}!`),
  );
});

test(
  "an output limit closes only the client that exceeds it",
  async ({ servers, clients, keys, together, counts }) => {
    await servers[1].call("SET", keys[1], "x".repeat(3_000_000));
    await together((at) => [`GET ${keys[at]}`]);
    await assert.rejects(clients[1].reply(), /closed/);
    assert.deepEqual(
      await repliesOf(clients.toSpliced(1, 1)),
      keys.toSpliced(1, 1),
    );
    assert.equal(counts.add, 0);
  },
  "client-output-buffer-limit normal 1mb 0 0",
);
