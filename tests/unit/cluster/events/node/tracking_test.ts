/** Client-side caching of the keys of all shards. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { heard, listen, startShards } from "./_cluster.ts";

const invalidate = (key: string) => `invalidate ${key}`;
const ON = "CLIENT TRACKING ON";

Deno.test("a key of any shard stays cached until it changes or expires", async () => {
  await simulate(async (world) => {
    const { servers, replica, keys } = await startShards(world);
    for (const node of [servers[0], replica]) {
      const client = await listen(node, ON);
      for (const key of keys) {
        await servers[2].call("SET", key, "a");
        for (
          const lines of [
            [`GET ${key}`],
            [`MGET ${keys.join(" ")}`],
            ["MULTI", `GET ${key}`, "EXEC"],
            [`EVAL return(redis.call('get',KEYS[1])) 1 ${key}`],
          ]
        ) {
          await heard(world, client);
          assert.equal(
            (await heard(world, client, ...lines)).length,
            lines.length,
          );
          await servers[2].call("SET", key, "b");
          await servers[2].call("SET", key, "c");
          assert.deepEqual(await heard(world, client), [invalidate(key)]);
        }
        await servers[2].call("SET", key, "d", "PX", 2500);
        assert.deepEqual(await heard(world, client, `GET ${key}`), ["d"]);
        assert.deepEqual(await heard(world, client), [invalidate(key)]);
      }
    }
  });
});

Deno.test("OPTIN, OPTOUT, NOLOOP and REDIRECT apply to remote keys", async () => {
  await simulate(async (world) => {
    const { servers: [first, second], keys: [own, far, other] } =
      await startShards(world);
    const optIn = await listen(
      first,
      `${ON} OPTIN`,
      `GET ${other}`,
      "CLIENT CACHING yes",
      `GET ${far}`,
    );
    const optOut = await listen(
      first,
      `${ON} OPTOUT`,
      `GET ${other}`,
      "CLIENT CACHING no",
      `GET ${far}`,
    );
    const target = await listen(first);
    const id = await target.call("CLIENT", "ID");
    const source = await listen(first, `${ON} REDIRECT ${id}`, `GET ${far}`);
    const noLoop = await listen(
      first,
      `${ON} NOLOOP`,
      `GET ${far}`,
      `GET ${own}`,
    );
    assert.deepEqual(
      await heard(world, noLoop, `MSET ${own} 1 ${far} 1 ${other} 1`),
      ["OK"],
    );
    assert.deepEqual(await heard(world, optIn), [invalidate(far)]);
    assert.deepEqual(await heard(world, optOut), [invalidate(other)]);
    assert.deepEqual(await heard(world, target), [invalidate(far)]);
    assert.deepEqual(await heard(world, source), []);
    assert.deepEqual(await heard(world, noLoop, `SET ${far} 2`, `GET ${far}`), [
      "OK",
      "2",
    ]);
    await second.call("SET", far, 3);
    assert.deepEqual(await heard(world, noLoop), [invalidate(far)]);
  });
});

Deno.test("BCAST reports each shard's changes under a prefix once", async () => {
  await simulate(async (world) => {
    const { nodes, keys } = await startShards(world);
    for (const node of nodes) {
      const client = await listen(node, `${ON} BCAST PREFIX x NOLOOP`);
      for (const key of keys) {
        await nodes[2].call("MSET", key, 1, `x${key}`, 1);
        assert.deepEqual(await heard(world, client), [invalidate(`x${key}`)]);
        assert.deepEqual(await heard(world, client, `SET x${key} 2`), ["OK"]);
      }
    }
  });
});

Deno.test("a migration, a lost connection, a failover and FLUSHALL invalidate", async () => {
  await simulate(async (world) => {
    const {
      cluster,
      servers: [first, , third],
      keys: [, far, other],
      failOver,
    } = await startShards(world);
    const client = await listen(first, ON);
    const broadcast = await listen(first, `${ON} BCAST PREFIX x`);
    const invalidates = async (key: string, act: () => unknown) => {
      assert.deepEqual(await heard(world, client, `GET ${key}`), ["null"]);
      await act();
      assert.deepEqual(await heard(world, client), [invalidate(key)]);
    };
    await invalidates(other, () => cluster.moveAtOnce(slotOfKey(other), 1));
    await invalidates(other, () => cluster.move(slotOfKey(other), 2));
    assert.deepEqual(await heard(world, broadcast), []);
    await invalidates(
      other,
      () => first.server!.cluster!.cutLinks(cluster.ids[2], "to"),
    );
    assert.equal((await heard(world, broadcast))[0], "invalidate null");
    await invalidates(far, failOver);
    assert.equal((await heard(world, broadcast))[0], "invalidate null");
    await invalidates(far, () => third.call("SET", far, 1));
    await client.call("GET", other);
    const tool = await third.connect();
    await tool.call("CLUSTER", "NODES");
    await tool.call("FLUSHALL");
    assert.deepEqual(await heard(world, client), ["invalidate null"]);
  });
});

Deno.test("no cache keeps an outdated value when reads race with writes, migrations and lost links", async () => {
  for (const mode of ["", " BCAST"]) {
    await simulate(async (world) => {
      const { cluster, servers, keys } = await startShards(world);
      const { random } = world;
      const client = await listen(servers[0], ON + mode);
      const writer = await servers[2].connect();
      const cache = new Map<string, string>();
      for (const key of keys) await writer.call("SET", key, `${key}=0`);
      let hits = 0;
      for (let round = 1; round <= 60; round++) {
        const key = random.pick(keys);
        const steps = [
          () => client.post("GET", key),
          () => writer.post("SET", key, `${key}=${round}`),
        ];
        if (random.chance(0.5)) steps.reverse();
        steps[0]();
        await world.run(random.integer(0, 2));
        steps[1]();
        if (random.chance(0.1)) {
          servers[0].server!.cluster!.cutLinks(cluster.ids[1], "to");
        }
        await writer.reply();
        if (random.chance(0.2)) {
          await cluster.moveAtOnce(
            slotOfKey(random.pick(keys)),
            random.integer(0, 2),
          );
        }
        for (const line of await heard(world, client)) {
          const [word, ...names] = line.split(" ");
          if (word !== "invalidate") cache.set(word.split("=")[0], word);
          if (names[0] === "null") cache.clear();
          for (const name of names) cache.delete(name);
        }
        for (const [name, value] of cache) {
          assert.equal(await writer.call("GET", name), value);
          hits++;
        }
      }
      assert(hits > 0, "nothing was ever cached");
    });
  }
});

Deno.test("the keys that a cross-shard script reads are tracked, declared or not", async () => {
  await simulate(async (world) => {
    const { servers, keys } = await startShards(world);
    const client = await listen(servers[0], ON);
    const script = `EVAL return(redis.call('mget',unpack(ARGV)))`;
    for (
      const lines of [
        [`${script} 0 ${keys.join(" ")}`],
        [`${script} 1 ${keys[1]} ${keys.join(" ")}`],
        ["MULTI", `${script} 0 ${keys.join(" ")}`, "EXEC"],
      ]
    ) {
      assert.equal((await heard(world, client, ...lines)).length, lines.length);
      for (const key of keys) {
        await servers[2].call("SET", key, "a");
        assert.deepEqual(await heard(world, client), [invalidate(key)]);
      }
    }
  });
});
