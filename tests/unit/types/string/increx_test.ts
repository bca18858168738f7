/** INCREX, with the options of Redis and those that only Valkey's documentation has. */

import assert from "node:assert/strict";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { NOW_MS } from "../_type_server.ts";
import { check } from "./_strings.ts";

const SYNTAX = "-ERR syntax error";
const NO_INTEGER = "is not an integer or out of range";
const NO_FLOAT = "is not a valid float";
const MAX = "9223372036854775807";
const MIN = "-9223372036854775808";

checkFacts(
  "INCREX counts, and tells by how much",
  [
    ["INCREX mykey", "*2 :1 :1"],
    ["INCREX mykey", "*2 :2 :1"],
    ["SET mykey 100", "+OK"],
    ["INCREX mykey BYINT 5", "*2 :105 :5"],
    ["INCREX mykey byint -10", "*2 :95 :-10"],
    ["INCREX mykey BYINT 0", "*2 :95 :0"],
    ["SET mykey 1.5", "+OK"],
    ["INCREX mykey BYFLOAT 0.25", "*2 1.75 0.25"],
    ["INCREX myfloat BYFLOAT 2.5", "*2 2.5 2.5"],
    ["INCREX myfloat BYFLOAT 0x10", "*2 18.5 16"],
    ["INCREX myfloat BYFLOAT 0.5", "*2 19 0.5"],
    ["OBJECT ENCODING myfloat", "embstr"],
    ["INCREX myfloat", "*2 :20 :1"],
    ["OBJECT ENCODING myfloat", "int"],
    // The sum has no digit for so little.
    ["SET myfloat 1e20", "+OK"],
    ["INCREX myfloat BYFLOAT 0.1", "*2 100000000000000000000 0"],
  ],
  ["redis"],
);

Deno.test("INCREX replies doubles in RESP3, with the digits that are stored", async () => {
  const client = (await TestServer.start({ save: "" })).connect();
  await client.send("HELLO 3");
  const counted = await client.send("INCREX k BYFLOAT 20.1", "INCREX other");
  assert.equal(counted, "*2\r\n,20.1\r\n,20.1\r\n*2\r\n:1\r\n:1\r\n");
});

checkFacts(
  "INCREX leaves a counter that would go beyond its bounds",
  [
    ["SET mykey 99 EX 100", "+OK"],
    ["INCREX mykey BYINT 5 UBOUND 100 EX 500", "*2 :99 :0"],
    ["INCREX mykey UBOUND 100", "*2 :100 :1"],
    ["INCREX mykey UBOUND 100 PERSIST", "*2 :100 :0"],
    ["TTL mykey", ":100"],
    ["INCREX mykey BYINT -1 LBOUND 100", "*2 :100 :0"],
    // The result counts, not the direction.
    ["SET mykey 50", "+OK"],
    ["INCREX mykey BYINT -1 UBOUND 20", "*2 :50 :0"],
    ["INCREX none UBOUND -5", "*2 :0 :0"],
    ["INCREX none BYFLOAT 1 UBOUND 0.5", "*2 0 0"],
    ["EXISTS none", ":0"],
    [`SET mykey ${MAX}`, "+OK"],
    ["INCREX mykey", `*2 :${MAX} :0`],
    [`INCREX mykey BYINT ${MIN}`, `*2 :-1 :${MIN}`],
    [`INCREX mykey BYINT ${MIN}`, "*2 :-1 :0"],
    ["SET mykey 1.10", "+OK"],
    ["INCREX mykey BYFLOAT 0.1 UBOUND 1.1", "*2 1.1 0"],
    ["GET mykey", "1.10"],
  ],
  ["redis"],
);

checkFacts(
  "INCREX goes as far as its bounds with SATURATE",
  [
    ["SET mykey 99", "+OK"],
    ["INCREX mykey BYINT 5 UBOUND 100 SATURATE", "*2 :100 :1"],
    ["INCREX mykey SATURATE UBOUND 20", "*2 :20 :-80"],
    ["SET stock:item42 2", "+OK"],
    ["INCREX stock:item42 BYINT -3 LBOUND 0 SATURATE", "*2 :0 :-2"],
    [`SET mykey ${MAX}`, "+OK"],
    ["INCREX mykey SATURATE", `*2 :${MAX} :0`],
    [
      "INCREX mykey UBOUND -5 SATURATE",
      "-ERR applied increment would overflow",
    ],
    ["SET mykey -1", "+OK"],
    [`INCREX mykey BYINT ${MIN} SATURATE`, `*2 :${MIN} :-9223372036854775807`],
    ["INCREX none BYFLOAT 1 UBOUND 0.5 SATURATE", "*2 0.5 0.5"],
    ["INCREX none BYFLOAT 0.1 UBOUND 0.5 SATURATE", "*2 0.5 0"],
    ["INCREX none BYFLOAT -2 LBOUND 0 SATURATE", "*2 0 -0.5"],
    [
      "INCREX none BYFLOAT 1 LBOUND inf SATURATE UBOUND inf",
      "-ERR applied increment would be Infinity",
    ],
  ],
  ["redis"],
);

checkFacts(
  "INCREX counts only what is there, or is not there, as in Valkey",
  [
    ["INCREX foo XX", "*2 :0 :0"],
    ["EXISTS foo", ":0"],
    ["INCREX foo NX EX 100 BYINT 3", "*2 :3 :3"],
    ["INCREX foo NX EX 500 BYINT 3", "*2 :3 :0"],
    ["TTL foo", ":100"],
    ["INCREX foo xx BYFLOAT 0.5", "*2 3.5 0.5"],
    ["INCREX foo NX BYFLOAT 0.5", "*2 3.5 0"],
    ["INCREX foo NX XX", SYNTAX],
  ],
  [],
);

checkFacts(
  "INCREX keeps, sets and removes the expiry",
  [
    ["INCREX mykey BYINT 1 EX 100", "*2 :1 :1"],
    ["TTL mykey", ":100"],
    ["INCREX mykey", "*2 :2 :1"],
    ["TTL mykey", ":100"],
    ["INCREX mykey EX 10 ENX", "*2 :3 :1"],
    ["TTL mykey", ":100"],
    ["INCREX mykey EXAT 1 ENX", "*2 :4 :1"],
    ["INCREX mykey PERSIST", "*2 :5 :1"],
    ["TTL mykey", ":-1"],
    ["INCREX mykey ENX PX 50000", "*2 :6 :1"],
    ["TTL mykey", ":50"],
    ["INCREX mykey BYFLOAT 1 PXAT 33177117420000", "*2 7 1"],
    ["EXPIRETIME mykey", ":33177117420"],
    ["OBJECT ENCODING mykey", "embstr"],
    ["INCREX mykey EXAT 1", "*2 :8 :1"],
    ["EXISTS mykey", ":0"],
    ["INCREX mykey PXAT 1 ENX", "*2 :1 :1"],
    ["EXISTS mykey", ":0"],
  ],
  ["redis"],
);

checkFacts(
  "INCREX refuses what it cannot mean, in the order of its checks",
  [
    ["SET k abc", "+OK"],
    ["RPUSH list 1", ":1"],
    ["INCREX k BYINT", SYNTAX],
    ["INCREX k 5", SYNTAX],
    ["INCREX k BYINT 1 BYFLOAT 2", SYNTAX],
    ["INCREX k LBOUND 1 LBOUND 0", SYNTAX],
    ["INCREX k EX 10 PX 10", SYNTAX],
    ["INCREX k PERSIST EX 10", SYNTAX],
    ["INCREX k SATURATE SATURATE", SYNTAX],
    ["INCREX k ENX PERSIST", SYNTAX],
    ["INCREX k KEEPTTL", SYNTAX],
    ["INCREX k constructor", SYNTAX],
    ["INCREX k EX x BYINT 1.5", `-ERR Increment ${NO_INTEGER}`],
    ["INCREX k BYFLOAT x", `-ERR Increment ${NO_FLOAT}`],
    ["INCREX k BYFLOAT -inf", "-ERR BYFLOAT increment cannot be Infinity"],
    ["INCREX k UBOUND y LBOUND x", `-ERR LBOUND ${NO_INTEGER}`],
    ["INCREX k UBOUND 1e3", `-ERR UBOUND ${NO_INTEGER}`],
    ["INCREX k UBOUND nan BYFLOAT 1", `-ERR UBOUND ${NO_FLOAT}`],
    ["INCREX k UBOUND 4 LBOUND 5", "-ERR LBOUND can't be greater than UBOUND"],
    ["INCREX k ENX LBOUND x", `-ERR LBOUND ${NO_INTEGER}`],
    ["INCREX list ENX", "-ERR ENX flag requires an expiration"],
    ["INCREX list EX 0", "-ERR invalid expire time in 'increx' command"],
    ["INCREX list EX x", `-ERR value ${NO_INTEGER}`],
    [
      "INCREX list",
      "-WRONGTYPE Operation against a key holding the wrong kind of value",
    ],
    ["INCREX k", `-ERR value ${NO_INTEGER}`],
    ["INCREX k BYFLOAT 1", `-ERR value ${NO_FLOAT}`],
    ["SET k inf", "+OK"],
    ["INCREX k BYFLOAT 1", "-ERR value cannot be Infinity"],
    ["INCREX", "-ERR wrong number of arguments for 'increx' command"],
  ],
  ["redis"],
);

const FIVE = [["SET", "k", "5"]];
const EXPIRING = [["SET", "k", "5", "EX", "100"]];

check("INCREX propagates the value and the expiry that it arrives at", [
  {
    command: ["INCREX", "k", "EX", "60", "ENX"],
    reply: "*2\r\n:1\r\n:1\r\n",
    effects: [`SET k 1 PXAT ${NOW_MS + 60_000}`],
    events: ["new new k", "string incrby k", "generic expire k"],
  },
  {
    given: EXPIRING,
    command: ["INCREX", "k", "EX", "60", "ENX"],
    reply: "*2\r\n:6\r\n:1\r\n",
    effects: ["SET k 6 KEEPTTL"],
    events: ["string incrby k"],
  },
  {
    given: EXPIRING,
    command: ["INCREX", "k", "PERSIST"],
    reply: "*2\r\n:6\r\n:1\r\n",
    effects: ["SET k 6"],
    events: ["string incrby k", "generic persist k"],
  },
  {
    given: FIVE,
    command: ["INCREX", "k", "PERSIST", "BYFLOAT", "0.5"],
    reply: "*2\r\n$3\r\n5.5\r\n$3\r\n0.5\r\n",
    effects: ["SET k 5.5"],
    events: ["string incrbyfloat k"],
  },
  {
    given: FIVE,
    command: ["INCREX", "k", "UBOUND", "5", "EX", "10"],
    reply: "*2\r\n:5\r\n:0\r\n",
    effects: [],
    events: [],
  },
  {
    given: FIVE,
    command: ["INCREX", "k", "PXAT", String(NOW_MS)],
    reply: "*2\r\n:6\r\n:1\r\n",
    effects: ["DEL k"],
    events: ["generic del k"],
  },
  {
    command: ["INCREX", "k", "EXAT", "1"],
    reply: "*2\r\n:1\r\n:1\r\n",
    effects: [],
    events: [],
  },
]);
