/**
 * Commands that look at all keys, the same whatever the storage engine: with
 * `lsm` most keys are on disk, some in memory, and some in both.
 */

import { strict as assert } from "node:assert";
import type { Argument, PlainValue, RespClient } from "../_support/mod.ts";
import { engineSuite, fill, fillAllTypes, goCold, sets } from "./_engines.ts";

const suite = engineSuite("commands see all keys");

async function scan(
  client: RespClient,
  options: readonly Argument[] = [],
  between: () => Promise<void> = async () => {},
): Promise<string[]> {
  const found: string[] = [];
  let cursor = "0";
  do {
    const reply = await client.call("SCAN", cursor, ...options);
    const [next, names] = reply as [string, string[]];
    assert.ok(Number(next) < 2 ** 53, next);
    found.push(...names);
    cursor = next;
    await between();
  } while (cursor !== "0");
  return found;
}

function distinct(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}

function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}${i}`).sort();
}

suite(
  "SCAN and KEYS find every key, by pattern and by type, too",
  async (subject) => {
    const { client, repeatedMax } = subject;
    await fill(client, sets("a:", 30_000));
    await goCold(subject);
    await fill(client, sets("b:", 500));
    await fill(
      client,
      names("h:", 300).map((name) => ["HSET", name, "field", "value"]),
    );
    await client.call("SET", "a:7", "changed");
    await client.call("DEL", "a:8", "a:9", "b:3");
    await client.call("SET", "a:9", "back");
    const expected = [
      ...names("a:", 30_000),
      ...names("b:", 500),
      ...names("h:", 300),
    ].filter((name) => name !== "a:8" && name !== "b:3").sort();
    assert.equal(await client.call("DBSIZE"), expected.length);
    const found = await scan(client, ["COUNT", 500]);
    assert.deepEqual(distinct(found), expected);
    // Twice may come what is written to the store meanwhile, and the one that was
    // deleted and is there again.
    const repeated = found.length - expected.length;
    assert.ok(repeated <= repeatedMax, `${repeated} came twice`);
    assert.deepEqual(
      (await client.call("KEYS", "*") as string[]).sort(),
      expected,
    );
    const hashes = names("h:", 300);
    assert.deepEqual(
      (await scan(client, ["COUNT", 700, "TYPE", "hash"])).sort(),
      hashes,
    );
    assert.deepEqual(
      (await scan(client, ["COUNT", 700, "MATCH", "h:*"])).sort(),
      hashes,
    );
    assert.deepEqual(
      (await client.call("KEYS", "a:1234?") as string[]).sort(),
      names("a:1234", 10),
    );
  },
);

suite(
  "SCAN misses no key that stays, and hardly repeats one, while everything moves",
  async (subject) => {
    const { client, server } = subject;
    const count = 20_000;
    await fill(client, sets("stay:", count));
    await goCold(subject);
    using writer = await server.connect({ timeoutMs: 60_000 });
    let round = 0;
    const found = await scan(client, ["COUNT", 400], async () => {
      round++;
      const changes: Argument[][] = [];
      for (let i = 0; i < 200; i++) {
        const name = `stay:${(round * 977 + i * 131) % count}`;
        changes.push(["SET", name, `round ${round}`.repeat(round % 7 + 1)]);
        changes.push(["APPEND", `stay:${(round * 31 + i * 17) % count}`, "x"]);
        changes.push(["SET", `passing:${round}:${i}`, "x"]);
        changes.push(["DEL", `passing:${round - 2}:${i}`]);
        changes.push(["GET", `stay:${(round * 577 + i * 7) % count}`]);
      }
      await fill(writer, changes);
      if (round % 9 === 0) await writer.send("BGREWRITEAOF");
    });
    const staying = found.filter((name) => name.startsWith("stay:"));
    const distinct = new Set(staying);
    assert.equal(distinct.size, count);
    const repeated = staying.length - distinct.size;
    assert.ok(repeated < count / 10, `${repeated} of ${count} came twice`);
  },
);

suite(
  "RANDOMKEY draws every key alike, also when all share a slot",
  async (subject) => {
    const { client } = subject;
    assert.equal(await client.call("RANDOMKEY"), null);
    const count = 400;
    await fill(client, names("{tag}", count).map((name) => ["SET", name, "v"]));
    await goCold(subject);
    await client.call("DEL", "{tag}0", "{tag}1");
    const draws = 8000;
    const seen = new Map<PlainValue, number>();
    const commands = Array.from({ length: draws }, () => ["RANDOMKEY"]);
    for (const { value } of await client.pipeline(commands)) {
      const name = JSON.stringify(value);
      seen.set(name, (seen.get(name) ?? 0) + 1);
    }
    const expected = draws / (count - 2);
    assert.ok(seen.size > (count - 2) * 0.97, `${seen.size} keys were drawn`);
    const most = Math.max(...seen.values());
    assert.ok(most < expected * 5, `one key was drawn ${most} times`);
  },
);

suite(
  "DBSIZE and INFO count what is there after every way to come and go",
  async (subject) => {
    const { client } = subject;
    const sizes = async () => {
      const text = String(await client.call("INFO", "keyspace"));
      return [...text.matchAll(/^db(\d+):keys=(\d+),expires=(\d+)/gm)]
        .map(([, db, keys, expires]) => [db, keys, expires].map(Number));
    };
    await fill(client, sets("k", 1000));
    await fill(client, names("k", 100).map((name) => ["EXPIRE", name, 1000]));
    await goCold(subject);
    assert.deepEqual(await sizes(), [[0, 1000, 100]]);
    const text = String(await client.call("INFO", "keyspace"));
    const averageMs = Number(text.match(/avg_ttl=(\d+)/)![1]);
    assert.ok(averageMs > 900_000 && averageMs <= 1_000_000, text);
    await client.call("SET", "k1", "overwritten, and so without an expiry");
    await client.call("PERSIST", "k2");
    await client.call("EXPIRE", "k500", 1000);
    await client.call("DEL", "k3", "k600");
    await client.call("RENAME", "k4", "k601");
    await client.call("MOVE", "k5", 3);
    await client.call("COPY", "k6", "k6", "DB", 3);
    await client.call("SETNX", "k602", "is there");
    await client.call("GETDEL", "k7");
    await client.call("PEXPIRE", "k8", 0);
    assert.deepEqual(await sizes(), [[0, 994, 95], [3, 2, 2]]);
    await goCold(subject);
    await client.call("SWAPDB", 0, 3);
    assert.deepEqual(await sizes(), [[0, 2, 2], [3, 994, 95]]);
    assert.equal(await client.call("DBSIZE"), 2);
    // A script that fails takes back what it did.
    const failing = "redis.call('flushall') redis.call('set', 'new', 1) " +
      "redis.call('select', 3) redis.call('del', 'k10') error('no')";
    await assert.rejects(client.call("EVAL", failing, 0));
    assert.deepEqual(await sizes(), [[0, 2, 2], [3, 994, 95]]);
    await client.call("SELECT", 3);
    assert.match(String(await client.call("GET", "k10")), /^value of 10/);
    await client.call("MULTI");
    await client.call("FLUSHDB");
    await client.call("SET", "k11", "again");
    await client.call("DBSIZE");
    await client.call("GET", "k12");
    assert.deepEqual(await client.call("EXEC"), ["OK", "OK", 1, null]);
    await goCold(subject);
    assert.deepEqual(await client.call("KEYS", "*"), ["k11"]);
    assert.deepEqual(await sizes(), [[0, 2, 2], [3, 1, 0]]);
    await client.call("FLUSHALL");
    assert.deepEqual(await sizes(), []);
    assert.deepEqual(await scan(client), []);
  },
);

let firstDigest: PlainValue | undefined;

suite("DEBUG DIGEST is the same with every storage engine", async (subject) => {
  await fillAllTypes(subject.client);
  await goCold(subject);
  const digest = await subject.client.call("DEBUG", "DIGEST");
  firstDigest ??= digest;
  assert.equal(digest, firstDigest);
});

suite("DEBUG RELOAD leaves all data as they are", async (subject) => {
  const { client } = subject;
  await fillAllTypes(client);
  await goCold(subject);
  await client.call("APPEND", "s1", "changed since");
  await client.call("JSON.SET", "json7", "$", '{"new":true}');
  await client.call("DEL", "s2", "json8");
  const digest = await client.call("DEBUG", "DIGEST");
  const size = await client.call("DBSIZE");
  for (let round = 0; round < 2; round++) {
    assert.equal(await client.call("DEBUG", "RELOAD"), "OK");
    assert.equal(await client.call("DEBUG", "DIGEST"), digest);
    assert.equal(await client.call("DBSIZE"), size);
  }
  assert.equal(await client.call("JSON.GET", "json7"), '{"new":true}');
});
