/** Dropping an index with many keys, which are deleted in slices. */

import { strict as assert } from "node:assert";
import { pipeline } from "../../../property/_damaged_store.ts";
import { run, serverTest } from "./_server.ts";

const KEYS = 5000;

async function fill(server) {
  await run(server, "FT.CREATE i PREFIX 1 d: SCHEMA t TAG");
  await run(server, "SET other 1");
  await pipeline(
    server,
    Array.from({ length: KEYS }, (_, i) => ["HSET", `d:${i}`, "t", "x"]),
  );
}

/** The numbers of keys between the server's rounds of events, until the command has replied. */
async function sizesDuring(server, command) {
  const { server: services } = server;
  const sizes = new Set();
  const settle = services.settleChanges;
  services.settleChanges = (...args) => {
    settle.apply(services, args);
    sizes.add(services.keyspace.size(0));
  };
  await run(server, command);
  services.settleChanges = settle;
  return [...sizes];
}

for (const engine of ["memory", "lsm"]) {
  serverTest(
    `${engine}: the keys of a dropped index go in slices, also on a replica`,
    async (server, world) => {
      const replica = await world.start(
        "replica",
        `save ""\nreplicaof ${server.host} ${server.port}`,
      );
      await fill(server);
      assert.equal(await run(server, "WAIT 1 60000"), 1);
      const sizes = await sizesDuring(server, "FT.DROPINDEX i DD");
      [KEYS + 1, ...sizes].reduce((before, after) => {
        assert(before - after <= 1000, `${sizes}`);
        return after;
      });
      assert.equal(sizes.at(-1), 1);
      assert.equal(await run(server, "WAIT 1 60000"), 1);
      for (const one of [server, replica]) {
        assert.deepEqual(await run(one, "KEYS *"), ["other"]);
        assert.deepEqual(await run(one, "FT._LIST"), []);
      }
    },
    `storage-engine ${engine}\nrepl-diskless-sync-delay 0`,
  );
}

serverTest(
  "a failed script brings the index and its keys back",
  async (server) => {
    await fill(server);
    const script = "redis.call('FT.DROPINDEX', 'i', 'DD'); error('on purpose')";
    await assert.rejects(server.call("EVAL", script, 0), /on purpose/);
    assert.equal(await run(server, "DBSIZE"), KEYS + 1);
    assert.deepEqual(await run(server, "FT.SEARCH i * LIMIT 0 0"), [KEYS]);
  },
);
