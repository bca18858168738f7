/** LMOVEM and BLMOVEM: the examples of Redis's documentation and its tests, and arrays of JavaScript. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { DirectClient } from "../../../property/_direct_client.ts";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";

checkFacts(
  "several elements move to another list in one of two orders",
  [
    ["RPUSH mylist 1 2 3 4", ":4"],
    ["LMOVEM mylist myotherlist LEFT LEFT COUNT 2 OBO", "*2 2 1"],
    ["LRANGE mylist 0 -1", "*2 3 4"],
    ["LRANGE myotherlist 0 -1", "*2 2 1"],
    ["LMOVEM mylist myotherlist LEFT LEFT EXACTLY 5 BULK", "*-1"],
    ["RPUSH somelist a b c", ":3"],
    ["LMOVEM somelist somelist LEFT LEFT EXACTLY 2 OBO", "*2 b a"],
    ["LRANGE somelist 0 -1", "*3 b a c"],
    ["LMOVEM somelist somelist LEFT RIGHT COUNT 2 BULK", "*2 b a"],
    ["LRANGE somelist 0 -1", "*3 c b a"],
    ["LMOVEM somelist other LEFT RIGHT", "*1 c"],
    ["LMOVEM somelist other LEFT RIGHT COUNT 100 BULK", "*2 b a"],
    ["EXISTS somelist", ":0"],
    ["LRANGE other 0 -1", "*3 c b a"],
    ["LMOVEM none other LEFT RIGHT", "*-1"],
    ["LMOVEM none other LEFT RIGHT COUNT 5 BULK", "*-1"],
    ["BLMOVEM other o RIGHT RIGHT 0 COUNT 2 BULK", "*2 b a"],
    ["BLMOVEM other o RIGHT LEFT 0", "*1 c"],
    ["LRANGE o 0 -1", "*3 c b a"],
  ],
  [],
);

const SYNTAX = "-ERR syntax error";
const COUNT = "-ERR count should be greater than 0";
const WRONG_TYPE =
  "-WRONGTYPE Operation against a key holding the wrong kind of value";

checkFacts(
  "LMOVEM and BLMOVEM refuse what they cannot mean",
  [
    ["RPUSH src a b c", ":3"],
    ["SET text x", "+OK"],
    [
      "LMOVEM src dst LEFT",
      "-ERR wrong number of arguments for 'lmovem' command",
    ],
    ["LMOVEM src dst LEFT RIGHT COUNT 0 BULK", COUNT],
    ["LMOVEM src dst LEFT RIGHT EXACTLY 0 BULK", COUNT],
    ["LMOVEM src dst LEFT RIGHT COUNT -1 BULK", COUNT],
    ["LMOVEM src dst LEFT RIGHT COUNT a BULK", COUNT],
    ["LMOVEM src dst LEFT RIGHT COUNT 2", SYNTAX],
    ["LMOVEM src dst LEFT RIGHT COUNT 2 OBO extra", SYNTAX],
    ["LMOVEM src dst LEFT RIGHT bad 2 OBO", SYNTAX],
    ["LMOVEM src dst LEFT RIGHT COUNT 2 bad", SYNTAX],
    ["LMOVEM src dst bad RIGHT COUNT 2 OBO", SYNTAX],
    ["LMOVEM src dst LEFT bad COUNT 2 OBO", SYNTAX],
    ["BLMOVEM src dst LEFT RIGHT 0 COUNT 2", SYNTAX],
    [
      "BLMOVEM src dst LEFT RIGHT x COUNT 2 OBO",
      "-ERR timeout is not a float or out of range",
    ],
    ["LMOVEM text dst LEFT RIGHT", WRONG_TYPE],
    ["LMOVEM src text LEFT RIGHT COUNT 2 BULK", WRONG_TYPE],
    ["LMOVEM src text LEFT RIGHT EXACTLY 4 BULK", "*-1"],
    ["LRANGE src 0 -1", "*3 a b c"],
  ],
  [],
);

/** Moves as Redis defines them: all are taken before any is put down. */
function move(
  source: string[],
  target: string[],
  [from, to, order]: readonly string[],
  count: number,
): string[] {
  const taken = from === "LEFT"
    ? source.splice(0, count)
    : source.splice(source.length - count, count);
  const turns = order === "OBO" && from === to;
  const placed = turns ? taken.toReversed() : taken;
  if (to === "LEFT") target.unshift(...placed);
  else target.push(...placed);
  return placed;
}

function bulk(items: readonly string[]): string {
  return `*${items.length}\r\n` +
    items.map((item) => `$${item.length}\r\n${item}\r\n`).join("");
}

Deno.test("elements move as in arrays, whatever the lists are kept in", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  for (const size of ["-2", "3"]) {
    const client = new DirectClient(
      await TestServer.start({
        "list-max-listpack-size": size,
        "list-compress-depth": "1",
      }),
    );
    const lists = new Map<string, string[]>();
    const value = () =>
      random.chance(0.3)
        ? String(random.integer(-300, 300))
        : "v".repeat(random.pick([1, 30, 3000])) + random.integer(0, 99);
    for (let round = 0; round < 400; round++) {
      const [key, other] = [random.pick(["a", "b"]), random.pick(["a", "b"])];
      if ((lists.get(key)?.length ?? 0) > 60) {
        client.run("DEL", key);
        lists.delete(key);
      } else if (random.chance(0.4)) {
        const items = Array.from({ length: random.integer(1, 12) }, value);
        client.run("RPUSH", key, ...items);
        lists.set(key, [...lists.get(key) ?? [], ...items]);
      }
      const source = lists.get(key) ?? [];
      const target = key === other ? source : lists.get(other) ?? [];
      const ends = [
        random.pick(["LEFT", "RIGHT"]),
        random.pick(["LEFT", "RIGHT"]),
      ];
      const form = [...ends, random.pick(["OBO", "BULK"])];
      const asked = random.integer(1, 20);
      const selector = random.pick(["COUNT", "EXACTLY"]);
      const command = [
        "LMOVEM",
        key,
        other,
        ...ends,
        selector,
        `${asked}`,
        form[2],
      ];
      const what = `seed ${seed}, round ${round}: ${command.join(" ")}`;
      const count = selector === "EXACTLY" && source.length < asked
        ? 0
        : Math.min(asked, source.length);
      const reply = client.run(...command);
      if (count === 0) assert.equal(reply, "*-1\r\n", what);
      else {
        assert.equal(reply, bulk(move(source, target, form, count)), what);
        lists.set(other, target);
      }
      for (const name of [key, other]) {
        const left = lists.get(name) ?? [];
        assert.equal(client.run("LRANGE", name, "0", "-1"), bulk(left), what);
        assert.equal(client.run("EXISTS", name), `:${left.length && 1}\r\n`);
      }
    }
  }
});

Deno.test("BLMOVEM waits until there are as many as it needs", async () => {
  const server = await TestServer.start();
  const [client, other] = [server.connect(), server.connect()];
  await client.send("BLMOVEM s d LEFT RIGHT 0 EXACTLY 3 BULK");
  await other.send("RPUSH s 1", "LINSERT s AFTER 1 2", "RPUSH feed 9");
  assert.equal(await client.receive(), "");
  assert.equal(await other.send("LRANGE s 0 -1"), bulk(["1", "2"]));
  server.takeBatches();
  await other.send("LMOVE feed s LEFT RIGHT");
  assert.equal(await client.receive(), bulk(["1", "2", "9"]));
  assert.deepEqual(server.takeBatches().flatMap(({ effects }) => effects), [
    "0 LMOVE feed s LEFT RIGHT",
    "0 LMOVEM s d LEFT RIGHT EXACTLY 3 BULK",
  ]);
  // With COUNT, one is enough; what it pushes serves the next.
  await other.send("DEL d");
  await client.send("BLMOVEM s d LEFT RIGHT 0 COUNT 9 OBO");
  const last = server.connect();
  await last.send("BLPOP d 0");
  await other.send("RPUSH s a b");
  assert.equal(await client.receive(), bulk(["a", "b"]));
  assert.equal(await last.receive(), bulk(["d", "a"]));
});

Deno.test("BLMOVEM ends without elements: by its time, in transactions and scripts", async () => {
  const server = await TestServer.start({ save: "" });
  const [client, other] = [server.connect(), server.connect()];
  const command = "BLMOVEM s d LEFT RIGHT 0 EXACTLY 3 BULK";
  await other.send("RPUSH s 1 2");
  const replies = await client.send("MULTI", command, "EXEC");
  assert.equal(replies, "+OK\r\n+QUEUED\r\n*1\r\n*-1\r\n");
  const words = command.split(" ").map((word) => `'${word}'`).join();
  assert.equal(
    await client.send(`EVAL return(redis.call(${words})==false) 0`),
    ":1\r\n",
  );
  await client.send(command);
  const id =
    (await other.send("CLIENT LIST")).match(/id=(\d+)[^\n]*blmovem/)![1];
  assert.equal(await other.send(`CLIENT UNBLOCK ${id}`), ":1\r\n");
  assert.equal(await client.receive(), "*-1\r\n");
});
