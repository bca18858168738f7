/** `maxmemory-policy` of the least recently modified. */
import assert from "node:assert/strict";
import { checkFacts } from "./reply_facts.ts";
import { TestServer } from "./server_harness.ts";

/** Keys of all kinds. */
const KEYS = [
  "SET s hello",
  "SET n 5",
  "SET p v EX 1000",
  "SET x v",
  "HSET h f 1",
  "RPUSH l a b c",
  "SADD t a",
  "ZADD z 1 a",
  "XADD st 1-1 a b",
  "XGROUP CREATE st g 0",
  "PFADD hll a",
];

/** Of Redis 8.8: the key that is asked for, and whether the command counts as its change. */
const FACTS: readonly (readonly [string, string, boolean])[] = [
  ["GET s", "s", false],
  ["TOUCH s", "s", false],
  ["DUMP s", "s", false],
  ["GETEX s", "s", false],
  ["SET s other NX", "s", false],
  ["SETBIT x 1 1", "x", false],
  ["HGET h f", "h", false],
  ["LRANGE l 0 -1", "l", false],
  ["SADD t a", "t", false],
  ["ZSCORE z a", "z", false],
  ["COPY s copy", "s", false],
  ["COPY s copy", "copy", true],
  ["RENAME s name", "name", true],
  ["SET s other", "s", true],
  ["APPEND s x", "s", true],
  ["INCR n", "n", true],
  ["EXPIRE s 100", "s", true],
  ["GETEX s EX 100", "s", true],
  ["PERSIST p", "p", true],
  ["HSET h f 2", "h", true],
  ["HEXPIRE h 100 FIELDS 1 f", "h", true],
  ["LSET l 0 x", "l", true],
  ["LPOP l", "l", true],
  ["SADD t b", "t", true],
  ["ZINCRBY z 1 a", "z", true],
  ["XREADGROUP GROUP g c STREAMS st >", "st", true],
  ["PFCOUNT hll", "hll", true],
  ["SORT l ALPHA STORE sorted", "sorted", true],
];

Deno.test("only a change sets an LRM policy's idle time back", async () => {
  for (const [command, key, isChange] of FACTS) {
    const server = await TestServer.start({
      "maxmemory-policy": "allkeys-lrm",
    });
    const client = server.connect();
    await client.send(...KEYS);
    await server.elapse(10_000);
    const replies = await client.send(command, `OBJECT IDLETIME ${key}`);
    const idle = replies.split("\r\n").at(-2);
    assert.equal(idle, isChange ? ":0" : ":10", `${command}: ${replies}`);
  }
});

Deno.test("the keys that were not changed for longest are evicted, read or not", async () => {
  const server = await TestServer.start({ "maxmemory-policy": "allkeys-lrm" });
  const client = server.connect();
  const value = "x".repeat(1000);
  const odd = Array.from({ length: 500 }, (_, i) => `odd:${i}`);
  const even = Array.from({ length: 500 }, (_, i) => `even:${i}`);
  await client.send(...[...odd, ...even].map((key) => `SET ${key} ${value}`));
  await server.elapse(1000);
  await client.send(...even.map((key) => `SETRANGE ${key} 0 y`));
  await server.elapse(1000);
  await client.send(...odd.map((key) => `GET ${key}`));
  const used = server.server.core.x.memoryCounted();
  await client.send(`CONFIG SET maxmemory ${used - 200_000}`);
  for (let i = 0; i < 50; i++) await client.send("SET k v");
  assert.ok(server.server.keyspace.stats.evictedKeys > 100);
  const left = await client.send(`EXISTS ${even.join(" ")}`);
  assert.equal(left, ":500\r\n");
});

checkFacts(
  "policies are named in the order of Redis 8.6",
  [[
    "CONFIG SET maxmemory-policy nosuch",
    "-ERR CONFIG SET failed (possibly related to argument 'maxmemory-policy') - argument(s) must be one of the following: volatile-lru, volatile-lfu, volatile-random, volatile-ttl, volatile-lrm, allkeys-lru, allkeys-lfu, allkeys-random, allkeys-lrm, noeviction",
  ]],
  ["redis"],
);
