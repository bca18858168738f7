/** ZMOVE, BZMOVE and ZMOVEMEMBER: what Redis's documentation and tests say, and maps of JavaScript. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { DirectClient } from "../../../property/_direct_client.ts";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";

const NIL = "*-1";

checkFacts(
  "members move from an end, or from a range of scores",
  [
    ["ZADD s 1 a 2 b 2 c 2 d 3 e 4 f 5 g", ":7"],
    ["ZADD d 9 c 100 kept", ":2"],
    ["ZMOVE s d MIN", "*1 *2 a 1"],
    ["ZMOVE s d max", "*1 *2 g 5"],
    ["ZMOVE s d MIN COUNT 2", "*2 *2 b 2 *2 c 2"],
    ["ZMOVE s d BYSCORE (2 (4", "*1 *2 e 3"],
    ["ZMOVE s d BYSCORE 9 +inf", NIL],
    ["ZMOVE s d BYSCORE 3 2", NIL],
    ["ZMOVE s d BYSCORE -inf +inf COUNT 1", "*1 *2 d 2"],
    ["BZMOVE s d MAX 0 COUNT 99", "*1 *2 f 4"],
    ["EXISTS s", ":0"],
    [
      "ZRANGE d 0 -1 WITHSCORES",
      "*16 a 1 b 2 c 2 d 2 e 3 f 4 g 5 kept 100",
    ],
    ["ZMOVE s d MIN", NIL],
    ["ZMOVE d d MIN", NIL],
    ["BZMOVE s s MIN 0", NIL],
    ["ZMOVE d new MAX COUNT 3", "*3 *2 kept 100 *2 g 5 *2 f 4"],
  ],
  [],
);

checkFacts(
  "members move by name, if the other set has them or has them not",
  [
    ["ZADD s 1 a 2 b 3 c 4 NX 5 XX 6 2", ":6"],
    ["ZADD d 9 b 100 kept", ":2"],
    ["ZMOVEMEMBER s d MEMBERS 4 none a a XX", "*2 *2 a 1 *2 XX 5"],
    ["ZMOVEMEMBER s d NX MEMBERS 2 b NX", "*1 *2 NX 4"],
    ["ZMOVEMEMBER s d MEMBERS 2 b c xx", "*1 *2 b 2"],
    ["ZMOVEMEMBER s d MEMBERS 1 b", NIL],
    ["ZMOVEMEMBER s s MEMBERS 1 c", NIL],
    ["ZMOVEMEMBER s other XX MEMBERS 1 c", NIL],
    ["EXISTS other", ":0"],
    ["ZMOVEMEMBER s d MEMBERS 2 c 2", "*2 *2 c 3 *2 2 6"],
    ["EXISTS s", ":0"],
    [
      "ZRANGE d 0 -1 WITHSCORES",
      "*14 a 1 b 2 c 3 NX 4 XX 5 2 6 kept 100",
    ],
    ["ZMOVEMEMBER s d MEMBERS 1 a", NIL],
  ],
  [],
);

const SYNTAX = "-ERR syntax error";
const COUNT = "-ERR count should be greater than 0";
const MEMBERS = "-ERR Number of members must be a positive integer";
const NUMBER =
  "-ERR The `num-members` parameter must match the number of arguments";
const BOTH = "-ERR XX and NX options at the same time are not compatible";
const FLOAT = "-ERR min or max is not a float";
const WRONG_TYPE =
  "-WRONGTYPE Operation against a key holding the wrong kind of value";

checkFacts(
  "ZMOVE, BZMOVE and ZMOVEMEMBER refuse what they cannot mean",
  [
    ["ZADD s 1 a 2 b", ":2"],
    ["SET text x", "+OK"],
    ["ZMOVE s d", "-ERR wrong number of arguments for 'zmove' command"],
    ["ZMOVE s d middle", SYNTAX],
    ["ZMOVE s d MIN extra", SYNTAX],
    ["ZMOVE s d MIN COUNT", SYNTAX],
    ["ZMOVE s d MIN COUNT 1 2", SYNTAX],
    ["ZMOVE s d BYSCORE 1", SYNTAX],
    ["ZMOVE s d BYSCORE 1 2 LIMIT 1", SYNTAX],
    ["ZMOVE s d BYSCORE nan 2", FLOAT],
    ["ZMOVE s d BYSCORE 1 (x", FLOAT],
    ["ZMOVE s d MIN COUNT 0", COUNT],
    ["ZMOVE s d BYSCORE 1 2 COUNT 1.5", COUNT],
    ["BZMOVE s d MIN 0 COUNT -1", COUNT],
    ["BZMOVE s d BYSCORE 1 2 0", SYNTAX],
    ["BZMOVE s d MIN 0 2", SYNTAX],
    ["BZMOVE s d MIN x", "-ERR timeout is not a float or out of range"],
    ["BZMOVE s d MIN -1", "-ERR timeout is negative"],
    ["ZMOVEMEMBER s d MEMBERS 0 a", MEMBERS],
    ["ZMOVEMEMBER s d MEMBERS 1.5 a", MEMBERS],
    ["ZMOVEMEMBER s d MEMBERS 2 a", NUMBER],
    ["ZMOVEMEMBER s d NX MEMBERS 1", NUMBER],
    ["ZMOVEMEMBER s d MEMBERS 1 a b", SYNTAX],
    ["ZMOVEMEMBER s d MEMBERS 1 a MEMBERS 1 b", SYNTAX],
    ["ZMOVEMEMBER s d NX XX a", SYNTAX],
    ["ZMOVEMEMBER s d NX MEMBERS 1 a NX", SYNTAX],
    ["ZMOVEMEMBER s d XX MEMBERS 1 a NX", BOTH],
    ["ZMOVE text d MIN", WRONG_TYPE],
    ["ZMOVE text text MIN", WRONG_TYPE],
    ["ZMOVE s text BYSCORE 9 +inf", WRONG_TYPE],
    ["BZMOVE s text MIN 0", WRONG_TYPE],
    ["ZMOVEMEMBER s text MEMBERS 1 a", WRONG_TYPE],
    ["ZMOVE none text MIN", NIL],
    ["ZRANGE s 0 -1 WITHSCORES", "*4 a 1 b 2"],
    ["EXISTS d", ":0"],
  ],
  [],
);

type Scores = Map<string, number>;

/** Pairs in the order of a sorted set. */
function ordered(scores: Scores): [string, number][] {
  return [...scores].sort(([a, x], [b, y]) => x - y || (a < b ? -1 : 1));
}

function pairs(members: readonly (readonly [string, number])[]): string {
  return `*${members.length}\r\n` +
    members.map(([member, score]) =>
      `*2\r\n$${member.length}\r\n${member}\r\n` +
      `$${`${score}`.length}\r\n${score}\r\n`
    ).join("");
}

Deno.test("members move as between maps, whatever the sets are kept in", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  for (const entries of ["0", "6", "128"]) {
    const client = new DirectClient(
      await TestServer.start({ "zset-max-listpack-entries": entries }),
    );
    const sets: Record<string, Scores> = { s: new Map(), d: new Map() };
    const name = () =>
      random.chance(0.3)
        ? String(random.integer(-20, 20))
        : "m".repeat(random.pick([1, 1, 70])) + random.integer(0, 40);
    for (let round = 0; round < 1000; round++) {
      const [from, to] = random.pick([["s", "d"], ["d", "s"]]);
      const [source, target] = [sets[from], sets[to]];
      while (random.chance(0.7)) {
        const [member, score] = [name(), random.integer(-5, 15)];
        client.run("ZADD", from, `${score}`, member);
        source.set(member, score);
      }
      const count = random.integer(1, 9);
      const least = random.integer(-5, 15);
      const members = Array.from({ length: count }, name);
      const condition = random.pick(["NX", "XX", undefined]);
      const selections: [string[], () => [string, number][]][] = [
        [["MIN", "COUNT", `${count}`], () => ordered(source).slice(0, count)],
        [
          ["MAX", "COUNT", `${count}`],
          () => ordered(source).reverse().slice(0, count),
        ],
        [
          ["BYSCORE", `(${least}`, "9", "COUNT", `${count}`],
          () =>
            ordered(source).filter(([, score]) => score > least && score <= 9)
              .slice(0, count),
        ],
        [
          ["MEMBERS", `${count}`, ...members, ...condition ? [condition] : []],
          () =>
            [...new Set(members)].filter((member) =>
              source.has(member) &&
              (condition === undefined ||
                target.has(member) === (condition === "XX"))
            ).map((member) => [member, source.get(member)!]),
        ],
      ];
      const [selection, select] = random.pick(selections);
      const command = selection[0] === "MEMBERS" ? "ZMOVEMEMBER" : "ZMOVE";
      const what = `seed ${seed}, round ${round}: ${command} ${
        selection.join(" ")
      }`;
      const moved = select();
      assert.equal(
        client.run(command, from, to, ...selection),
        moved.length === 0 ? "*-1\r\n" : pairs(moved),
        what,
      );
      for (const [member, score] of moved) {
        source.delete(member);
        target.set(member, score);
      }
      for (const key of [from, to]) {
        const all = ordered(sets[key]);
        const reply = client.run("ZRANGE", key, "0", "-1", "WITHSCORES");
        const flat = all.flatMap(([member, score]) => [member, `${score}`]);
        const lines = reply.split("\r\n").slice(1).filter((_, i) =>
          i % 2 === 1
        );
        assert.deepEqual(lines, flat, what);
        const exists = all.length > 0 ? ":1\r\n" : ":0\r\n";
        assert.equal(client.run("EXISTS", key), exists, what);
      }
    }
  }
});

Deno.test("BZMOVE waits for its source, and serves who waits for the other set", async () => {
  const server = await TestServer.start();
  const [client, next, other] = [1, 2, 3].map(() => server.connect());
  await client.send("BZMOVE s d MAX 0 COUNT 2");
  await next.send("BZPOPMIN d 0");
  server.takeBatches();
  await other.send("ZADD s 1 a 2 b 3 c");
  assert.equal(await client.receive(), pairs([["c", 3], ["b", 2]]));
  assert.equal(
    await next.receive(),
    "*3\r\n$1\r\nd\r\n$1\r\nb\r\n$1\r\n2\r\n",
  );
  assert.deepEqual(server.takeBatches().flatMap(({ effects }) => effects), [
    "0 ZADD s 1 a 2 b 3 c",
    "0 ZMOVE s d MAX COUNT 2",
    "0 ZPOPMIN d",
  ]);
  // Members of the destination do not wake it, and its type is looked at late.
  await client.send("BZMOVE t text MIN 0");
  await other.send("SET text x", "ZADD t 1 a");
  assert.equal(await client.receive(), `${WRONG_TYPE}\r\n`);
  assert.equal(await other.send("ZCARD t"), ":1\r\n");
});

Deno.test("BZMOVE ends without members: by its time, in transactions and scripts", async () => {
  const server = await TestServer.start({ save: "" });
  const [client, other] = [server.connect(), server.connect()];
  const command = "BZMOVE s d MIN 0";
  const replies = await client.send("MULTI", command, "EXEC");
  assert.equal(replies, "+OK\r\n+QUEUED\r\n*1\r\n*-1\r\n");
  const words = command.split(" ").map((word) => `'${word}'`).join();
  assert.equal(
    await client.send(`EVAL return(redis.call(${words})==false) 0`),
    ":1\r\n",
  );
  await client.send(command);
  const id =
    (await other.send("CLIENT LIST")).match(/id=(\d+)[^\n]*bzmove/)![1];
  assert.equal(await other.send(`CLIENT UNBLOCK ${id}`), ":1\r\n");
  assert.equal(await client.receive(), "*-1\r\n");
});

Deno.test("WATCH notices moves of members, and only in sets that they change", async () => {
  const server = await TestServer.start();
  const [client, other] = [server.connect(), server.connect()];
  const isAborted = async (watched: string, command: string) => {
    await client.send("FLUSHALL", "ZADD s 1 a 2 b", "ZADD d 1 a 9 b");
    await client.send(`WATCH ${watched}`);
    await other.send(command);
    const reply = await client.send("MULTI", "PING", "EXEC");
    return reply.endsWith("*-1\r\n");
  };
  assert.equal(await isAborted("s", "ZMOVE s d MIN"), true);
  assert.equal(await isAborted("d", "ZMOVE s d MIN"), false);
  assert.equal(await isAborted("d", "ZMOVE s d MAX"), true);
  assert.equal(await isAborted("s", "ZMOVEMEMBER s d NX MEMBERS 1 a"), false);
});
