// Live queries, and what is done to a whole database.
import assert from "node:assert/strict";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { destroy, open } from "aikv";
import { ENGINES, temporary, until } from "./_support.mjs";

const LIMIT = { timeout: 120_000 };

test(
  "a live query follows the keys that it has read, through a change of owner",
  LIMIT,
  async () => {
    const directory = temporary();
    const [first, db] = [await open(directory), await open(directory)];
    const [names, counts] = [[], []];
    const query = await db.live(
      async (reader) => reader.get(await reader.get("pointer") ?? "none"),
      (name) => names.push(name),
    );
    await first.live(["DBSIZE"], (count) => counts.push(count), {
      prefixes: [""],
    });
    assert.deepEqual([names, counts], [[null], [0]]);
    await first.mset("pointer", "a", "a", "Ada", "b", "Bo");
    await until(() => names.at(-1) === "Ada" && counts.at(-1) === 3);
    await first.close();
    await db.set("pointer", "b");
    await until(() => names.at(-1) === "Bo");
    await db.pexpire("b", 1000);
    await db.advance(1001);
    await until(() => names.at(-1) === null);
    await db.set("b", "Bea");
    await until(() => names.at(-1) === "Bea");
    await db.flushall();
    await until(() => names.at(-1) === null);
    await query.close();
    const { length } = names;
    await db.mset("pointer", "a", "a", "Ada");
    await db.close();
    assert.equal(names.length, length);
  },
);

test("a live query reports its errors, and goes on", LIMIT, async () => {
  const db = await open();
  await assert.rejects(db.live(["NOSUCH"], () => {}), /unknown command/);
  await assert.rejects(db.live(["GET", "k"]), TypeError);
  const seen = [];
  const onError = (error) => seen.push(error.code);
  await db.live(["GET", "k"], (value) => seen.push(value), { onError });
  await db.rpush("k", 1);
  await until(() => seen.length === 2);
  await db.set("k", "v");
  await until(() => seen.length === 3);
  await db.swapdb(0, 1);
  await until(() => seen.length === 4);
  await db.client("KILL", "TYPE", "normal");
  await until(() => seen.length === 5);
  assert.deepEqual(seen, [null, "WRONGTYPE", "v", null, "AIKV_CLOSED"]);
  await db.close();
});

for (const [engine, config] of Object.entries(ENGINES)) {
  test(
    `${engine}: a database is exported, imported and deleted`,
    LIMIT,
    async () => {
      const source = await open();
      await source.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT");
      await source.hset("h", "t", "hello");
      await source.set("k", "v", "EX", 1000);
      const bytes = await source.export();
      assert.equal(new TextDecoder().decode(bytes.subarray(0, 5)), "REDIS");
      await source.close();

      const directory = `${temporary()}/data`;
      const first = await open(directory, { config });
      const db = await open(directory, { config });
      await db.set("old", "v");
      for (
        const bad of [
          new Uint8Array(),
          bytes.slice(0, -20),
          bytes.map((b, i) => i === 60 ? ~b : b),
        ]
      ) {
        await assert.rejects(db.import(bad));
        assert.equal(await db.get("old"), "v");
      }
      await assert.rejects(db.import("text"), TypeError);
      await db.import(bytes);
      await assert.rejects(destroy(directory), { code: "AIKV_LOCKED" });
      await Promise.all([first.close(), db.close()]);

      const again = await open(directory, { config });
      assert.deepEqual((await again.keys("*")).sort(), ["h", "k"]);
      assert.ok(await again.ttl("k") > 900);
      await until(async () =>
        (await again.call("FT.SEARCH", "i", "hello"))[0] === 1
      );
      await again.save();
      await again.close();
      await destroy(directory);
      assert.deepEqual(existsSync(directory) && readdirSync(directory), false);
      await destroy(directory);
    },
  );
}

test("destroy leaves the files of others", LIMIT, async () => {
  const [directory, foreign] = [temporary(), temporary()];
  await (await open(directory)).close();
  for (const path of [`${directory}/notes.txt`, `${foreign}/dump.rdb`]) {
    writeFileSync(path, "mine");
  }
  await Promise.all([destroy(directory), destroy(foreign)]);
  assert.deepEqual(readdirSync(directory), ["notes.txt"]);
  assert.deepEqual(readdirSync(foreign), ["dump.rdb"]);
});
