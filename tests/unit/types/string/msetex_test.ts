/** MSETEX; for errors, Redis and Valkey use other words. */

import assert from "node:assert/strict";
import { checkFacts } from "../../commands/reply_facts.ts";
import { NOW_MS } from "../_type_server.ts";
import { check, limitMemory, snapshot, startStrings } from "./_strings.ts";

const SYNTAX = "-ERR syntax error";
const NO_COUNT = "-ERR invalid numkeys value";
const TOO_FEW = "-ERR wrong number of key-value pairs";

checkFacts("MSETEX gives strings one expiry", [
  ["MSETEX 2 a 1 b 2 EX 100", ":1"],
  ["MGET a b", "*2 1 2"],
  ["TTL a", ":100"],
  ["TTL b", ":100"],
  ["MSETEX 2 a 3 c 4 KEEPTTL", ":1"],
  ["TTL a", ":100"],
  ["TTL c", ":-1"],
  ["MSETEX 2 a 5 b 6", ":1"],
  ["TTL a", ":-1"],
  ["MSETEX 1 a 7 PX 200000", ":1"],
  ["TTL a", ":200"],
  ["MSETEX 1 a 7 EXAT 33177117420", ":1"],
  ["EXPIRETIME a", ":33177117420"],
  ["MSETEX 1 a 7 pxat 33177117420000", ":1"],
  ["EXPIRETIME a", ":33177117420"],
  // The last value of a key counts, and a key may be called like an option.
  ["MSETEX 3 a x nx y a z", ":1"],
  ["MGET a nx", "*2 z y"],
]);

checkFacts("MSETEX stores all or nothing, by its condition", [
  ["MSETEX 2 a 1 b 2 NX", ":1"],
  ["MSETEX 2 c 3 a 4 NX EX 10", ":0"],
  ["MSETEX 2 a 5 c 6 EX 10 XX", ":0"],
  ["MGET a b c", "*3 1 2 $-1"],
  ["TTL a", ":-1"],
  ["MSETEX 2 b 5 a 6 EX 10 XX", ":1"],
  ["MGET a b", "*2 6 5"],
  ["MSETEX 2 new 1 new 2 NX", ":1"],
  ["GET new", "2"],
  // Whatever the key held.
  ["RPUSH list a", ":1"],
  ["MSETEX 1 list 1 XX", ":1"],
  ["TYPE list", "+string"],
  ["MSETEX 1 list 1 EXAT 1", ":1"],
  ["EXISTS list", ":0"],
]);

checkFacts("MSETEX refuses what it cannot mean", [
  ["MSETEX 1 a", "-ERR wrong number of arguments for 'msetex' command"],
  ["MSETEX 2 a b", TOO_FEW, ["redis"]],
  ["MSETEX 2 a b c", TOO_FEW, ["redis"]],
  ["MSETEX 2147483647 a b", TOO_FEW, ["redis"]],
  ["MSETEX 2147483648 a b", NO_COUNT, ["redis"]],
  ["MSETEX 0 a b", NO_COUNT, ["redis"]],
  ["MSETEX -1 a b", NO_COUNT, ["redis"]],
  ["MSETEX x a b", NO_COUNT, ["redis"]],
  ["MSETEX 1 a b c d", SYNTAX],
  ["MSETEX 1 a b NX XX", SYNTAX],
  ["MSETEX 1 a b EX", SYNTAX],
  ["MSETEX 1 a b EX 10 PX 10", SYNTAX],
  ["MSETEX 1 a b EX 10 KEEPTTL", SYNTAX],
  ["MSETEX 1 a b GET", SYNTAX],
  ["MSETEX 1 a b IFEQ b", SYNTAX],
  ["MSETEX 1 a b PERSIST", SYNTAX],
  ["MSETEX 1 a b EX 0", "-ERR invalid expire time in 'msetex' command"],
  ["MSETEX 1 a b NX EX x", "-ERR value is not an integer or out of range"],
  ["EXISTS a", ":0"],
  [
    "COMMAND GETKEYSANDFLAGS MSETEX 2 a b c d EX 1",
    "*2 *2 a *2 +OW +update *2 c *2 +OW +update",
  ],
]);

check("MSETEX propagates what it amounts to, key by key", [
  {
    given: [["SET", "b", "old"]],
    command: ["MSETEX", "2", "a", "1", "b", "2", "EX", "10"],
    reply: ":1\r\n",
    effects: [
      `SET a 1 PXAT ${NOW_MS + 10_000}`,
      `SET b 2 PXAT ${NOW_MS + 10_000}`,
    ],
    events: [
      ...["new new a", "generic expire a", "string set a"],
      ...["generic expire b", "string set b"],
    ],
  },
  {
    command: ["MSETEX", "1", "a", "1", "KEEPTTL", "NX"],
    reply: ":1\r\n",
    effects: ["SET a 1 KEEPTTL"],
    events: ["new new a", "string set a"],
  },
  {
    command: ["MSETEX", "1", "a", "1", "XX"],
    reply: ":0\r\n",
    effects: [],
    events: [],
  },
]);

Deno.test("MSETEX that runs out of memory changes nothing", async () => {
  const server = await startStrings();
  server.run("SET", "a", "1", "EX", "10");
  const before = snapshot(server, ["a", "b"]);
  const long = "y".repeat(1_000_000);
  limitMemory(server, 1_500_000);
  const outcome = server.run("MSETEX", "2", "a", "2", "b", long, "EX", "99");
  assert.deepEqual(outcome, {
    reply: "-OOM command not allowed when used memory > 'maxmemory'.\r\n",
    effects: [],
    events: [],
    dirty: 0,
  });
  assert.deepEqual(snapshot(server, ["a", "b"]), before);
});
