/** Walks over a paged value have the device read the next leaves together. It counts reads, not time. */

import assert from "node:assert/strict";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { simulate } from "../../../_support/simulation/mod.ts";
import { evictAll } from "../../../property/_paged.ts";
import { ENGINES } from "../../types/suite/_simulated.ts";

const FILL =
  "for i=1,4000 do redis.call('ZADD','z',i*7919%4000,i..redis.sha1hex(i):rep(12)) end";

/** Calls `test` with a function that counts the reads and the waits of some work on a cold sorted set. */
function coldTest(name, test) {
  Deno.test(name, () =>
    simulate(async (world) => {
      const server = await world.start("server", ENGINES.lsm);
      // As in Linux, asking for a block that is not cached starts its read.
      let started;
      server.files.isCached = (path, offset) =>
        started === undefined ||
        started.size === started.add(path + offset).size;
      await server.call("EVAL", FILL, 0);
      const { engine, snapshots } = server.server.get(Storage);
      const { store } = engine.keys;
      let waits = 0;
      let hints = 0;
      const { hint, visitNow } = store;
      store.hint = (...args) => (hints++, hint.apply(store, args));
      store.visitNow = (key, visit, version, onMiss) =>
        visitNow.call(store, key, visit, version, (missed) => {
          waits++;
          return onMiss?.(missed);
        });
      await evictAll(world, server);
      await server.call("ZSCORE", "z", "x");
      assert(store.detectsMisses);
      await test(async (...command) => {
        await evictAll(world, server);
        [started, waits, hints] = [new Set(), 0, 0];
        await server.call(...command);
        await world.until("saved", () => !snapshots.isSavingInBackground);
        return { reads: started.size, waits, hints };
      });
    }));
}

for (const command of ["ZRANGE z 0 -1", "ZRANGE z 0 -1 REV", "BGSAVE"]) {
  coldTest(
    `${command} waits for few of the leaves that it reads`,
    async (count) => {
      const { reads, waits } = await count(...command.split(" "));
      assert(
        reads > 200 && waits < reads / 5,
        `${waits} waits, ${reads} reads`,
      );
    },
  );
}

coldTest("a short range reads nothing ahead", async (count) => {
  const { hints, waits } = await count("ZRANGE", "z", 2000, 2003);
  assert(waits > 0);
  assert.equal(hints, 0);
});
