/** Names can be secrets too, as those of sessions are. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import { pairs, run } from "../unit/search/catalog/_server.ts";

const keysOf = (prefix) =>
  Array.from({ length: 1200 }, (_, index) => `${prefix}:${index}`).sort();
const OWN = keysOf("a");

async function userWith(server, rules) {
  await run(server, `ACL SETUSER u reset on nopass +@all ${rules}`);
  const user = await server.connect();
  await run(user, "AUTH u x");
  return user;
}

async function scanned(user) {
  const names = new Set();
  let cursor = "0";
  do {
    const [next, found] = await run(user, `SCAN ${cursor} COUNT 500`);
    for (const name of found) names.add(name);
    cursor = next;
  } while (cursor !== "0");
  return [...names].sort();
}

for (const settings of ["", "storage-engine lsm", "cluster-forward yes"]) {
  Deno.test(`a user finds all of its keys, and no others: ${settings}`, () =>
    simulate(async (world) => {
      const [server] = settings.includes("cluster")
        ? await startCluster(world, 2, settings)
        : [await world.start("server", settings)];
      for (const keys of [OWN, keysOf("b")]) {
        await server.call("MSET", ...keys.flatMap((key) => [key, "v"]));
      }
      if (settings.includes("lsm")) {
        await run(server, "LSM CHECKPOINT");
        await run(server, "LSM EVICT");
        await run(server, "MGET a:1 b:1");
      }
      const user = await userWith(server, "%W~a:*");
      assert.deepEqual((await run(user, "KEYS *")).sort(), OWN);
      assert.deepEqual(await run(user, "KEYS *:77"), ["a:77"]);
      assert.deepEqual(await scanned(user), OWN);
      const script = "return(#redis.call('KEYS','*'))";
      assert.equal(await run(user, `EVAL ${script} 0`), OWN.length);
      for (const line of ["MULTI", "KEYS *:77", "SCAN 0 COUNT 500"]) {
        await run(user, line);
      }
      const [named, [, page]] = await run(user, "EXEC");
      assert.deepEqual(named, ["a:77"]);
      assert.match(page.join(" "), /^(a:\d+ ?)+$/);
      for (let round = 0; round < 20; round++) {
        assert.match(await run(user, "RANDOMKEY"), /^a:/);
      }
      const stranger = await userWith(server, "~c:*");
      await assert.rejects(run(stranger, "RANDOMKEY"), /NOPERM/);
      const lister = await userWith(server, "(%R~*)");
      assert.equal((await scanned(lister)).length, 2 * OWN.length);
      await assert.rejects(run(lister, "GET b:1"), /NOPERM/);
    }));
}

Deno.test("broadcast tracking names only the user's keys", () =>
  simulate(async (world) => {
    const server = await world.start("server");
    const user = await userWith(server, "~a:*");
    await run(user, "HELLO 3");
    await run(user, "CLIENT TRACKING ON BCAST");
    await run(server, "SET b:1 v");
    await run(server, "MSET a:1 v b:2 v");
    assert.deepEqual(await user.reply(), ["invalidate", ["a:1"]]);
  }));

for (const settings of ["", "cluster-forward yes"]) {
  Deno.test(`notifications name only the user's keys: ${settings}`, () =>
    simulate(async (world) => {
      const [server] = settings === ""
        ? [await world.start("server")]
        : await startCluster(world, 2, settings);
      await run(server, "CONFIG SET notify-keyspace-events KESTIVh");
      const user = await userWith(server, "~a:* &*");
      const admin = await server.connect();
      for (const client of [user, admin]) await run(client, "PSUBSCRIBE *");
      const script = "redis.call('HSET',KEYS[1],'a:f','v')";
      // They are on both shards, and some look like a separator and a permitted name.
      const forbidden = ["b:1", "b:2", "b:3", "b:4", "b|a:1", "b__:a:1"];
      const own = ["a:1", "a:2", "a:3", "a:4"];
      for (const key of [...forbidden, ...own]) {
        await server.call("HSET", key, "a:f", "v");
        await server.call("EVAL", script, 1, key);
      }
      await world.run(1000);
      const heardBy = async (client) => {
        client.post("PING");
        const heard = [];
        for (let reply; (reply = await client.reply())[0] === "pmessage";) {
          heard.push(reply.slice(2).join(" "));
        }
        return heard.sort();
      };
      const all = await heardBy(admin);
      assert.equal(all.length, 2 * 6 * (forbidden.length + own.length));
      assert.deepEqual(
        await heardBy(user),
        all.filter((text) => !forbidden.some((key) => text.includes(key))),
      );
    }));
}

Deno.test("TS.INFO and DUMP name only the user's series", () =>
  simulate(async (world) => {
    const server = await world.start("server");
    for (const key of ["a:raw", "a:1", "b:1", "b:raw", "a:2"]) {
      await run(server, `TS.CREATE ${key}`);
    }
    for (const link of ["a:raw a:1", "a:raw b:1", "b:raw a:2"]) {
      await run(server, `TS.CREATERULE ${link} AGGREGATION avg 10`);
    }
    const linksOf = (client) =>
      Promise.all(["a:raw", "a:1", "a:2"].map(async (key) => {
        const { sourceKey, rules } = pairs(await run(client, `TS.INFO ${key}`));
        return [sourceKey, ...rules.map(([name]) => name)];
      }));
    assert.deepEqual(await linksOf(server), [
      [null, "a:1", "b:1"],
      ["a:raw"],
      ["b:raw"],
    ]);
    const user = await userWith(server, "~a:*");
    assert.deepEqual(await linksOf(user), [[null, "a:1"], ["a:raw"], [null]]);
    // The payload of a broken link has the name too.
    await run(server, "DEL b:raw");
    for (const key of ["a:raw", "a:2"]) {
      await assert.rejects(run(user, `DUMP ${key}`), /NOPERM/);
    }
    assert.match(`${await run(user, "DUMP a:1")}`, /a:raw/);
  }));
