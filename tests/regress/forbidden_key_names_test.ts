/** Names can be secrets too, as those of sessions are. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import { run } from "../unit/search/catalog/_server.ts";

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
