// Programs of this release and of the last one share a directory. The project has both packages.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { temporary, until } from "./_support.mjs";

for (const names of [["aikv", "aikv-earlier"], ["aikv-earlier", "aikv"]]) {
  test(
    `${names[1]} joins ${names[0]}, and takes over`,
    { timeout: 120_000 },
    async () => {
      const [first, second] = await Promise.all(
        names.map((name) => import(name)),
      );
      const [directory, config] = [temporary(), { databases: 32 }];
      const owner = await first.open(directory, { config });
      const db = await second.open(directory, { config });
      const heard = [];
      await db.subscribe("news", (message) => heard.push(message));
      const ioredis = new Redis(db.ioredis).on("error", () => {});
      const nodeRedis = await createClient({ socket: await db.socket() })
        .on("error", () => {}).connect();
      assert.deepEqual(
        [await ioredis.incr("n"), await nodeRedis.incr("n")],
        [1, 2],
      );
      await db.select(20);
      const popped = db.blpop("l", 0);
      assert.deepEqual(await db.transaction([["RPUSH", "l", "a"]]), [1]);
      assert.deepEqual(await popped, ["l", "a"]);
      await assert.rejects(db.call("NOSUCH"), { code: "ERR" });
      await db.set("k", "v");
      const snapshot = await db.snapshot();
      await db.del("k");
      await db.restore(snapshot);
      await owner.publish("news", "first");
      await until(() => heard.length === 1);

      const closing = owner.close();
      const counts = [];
      for (let count = 1; count <= 100; count++) {
        counts.push(await db.incr("m"));
      }
      assert.deepEqual(counts, counts.map((_, index) => index + 1));
      await closing;
      assert.equal(await db.get("k"), "v");
      await until(async () => await db.publish("news", "second") === 1);
      await until(() => heard.length === 2);
      assert.equal(await ioredis.incr("n"), 3);

      const again = await first.open(directory, { config });
      assert.equal(await again.get("n"), "3");
      ioredis.disconnect();
      nodeRedis.destroy();
      await Promise.all([again.close(), db.close()]);
    },
  );
}
