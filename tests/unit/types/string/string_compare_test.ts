/** Changes on the condition that a value is what one thinks. */

import { checkFacts } from "../../commands/reply_facts.ts";
import { NOW_MS } from "../_type_server.ts";
import { check } from "./_strings.ts";

const NULL = "$-1";
const SYNTAX = "-ERR syntax error";
const NO_DIGEST = "-ERR must be exactly 16 hexadecimal characters";
const NO_STRING =
  "-WRONGTYPE Operation against a key holding the wrong kind of value";

checkFacts(
  "DIGEST replies XXH3 of a string",
  [
    ['SET key1 "Hello world"', "+OK"],
    ["DIGEST key1", "b6acb9d84a38ff74"],
    ["DIGEST nosuch", NULL],
    ['SET key1 ""', "+OK"],
    ["DIGEST key1", "2d06800538d394c2"],
    // A number is hashed as its digits, and a digest has zeroes in front.
    ["SET number 91", "+OK"],
    ["DIGEST number", "004901d6d0084f13"],
    ["SET long x", "+OK"],
    ["SETRANGE long 5000 y", ":5001"],
    ["DIGEST long", "ea1e7688dcef414c"],
    ["RPUSH list a", ":1"],
    ["DIGEST list", NO_STRING],
    ["DIGEST", "-ERR wrong number of arguments for 'digest' command"],
  ],
  ["redis"],
);

checkFacts(
  "SET replaces a value only if it is as the option says",
  [
    ["SET k v", "+OK"],
    ["SET k w IFEQ v", "+OK"],
    ["SET k x IFEQ v", NULL],
    ["SET k x ifeq w GET", "w"],
    ["SET k y IFEQ w GET", "x"],
    ["SET k y IFNE x", NULL],
    ["SET k y IFNE w", "+OK"],
    ["SET k 7 IFNE x GET", "y"],
    ["SET k b IFEQ 07", NULL],
    ["SET k b IFDEQ 06eed105b82285fb", NULL],
    ["SET k b IFDNE 06eed105b82285fa", NULL],
    ["SET k b IFDEQ 06EED105B82285FA", "+OK"],
    ["SET k c IFDNE 06eed105b82285fa", "+OK"],
    ["GET k", "c"],
  ],
  ["redis"],
);

checkFacts(
  "a key that is not there is equal to nothing",
  [
    ["SET none y IFEQ w", NULL],
    ["SET none y IFEQ w GET", NULL],
    ["SET none y IFDEQ 2d06800538d394c2", NULL],
    ["EXISTS none", ":0"],
    ["SET none y IFNE w", "+OK"],
    ["DEL none", ":1"],
    // Nothing is compared, so the digest may be none.
    ["SET none y IFDNE xyz GET", NULL],
    ["GET none", "y"],
  ],
  ["redis"],
);

checkFacts("a comparison of SET takes the place of NX and XX, and any expiry", [
  ["SET k v", "+OK"],
  ["SET k w IFEQ", SYNTAX],
  ["SET k w NX IFEQ v", SYNTAX],
  // Redis lets it pass, behind the comparison only.
  ["SET k w IFEQ x XX", SYNTAX, ["valkey"]],
  ["SET k w IFEQ v IFNE v", SYNTAX],
  ["SET k w IFEQ v IFDEQ 06eed105b82285fa", SYNTAX],
  ["SET k w IFEQ v EX 0", "-ERR invalid expire time in 'set' command"],
  ["SET k w IFEQ x EX x", "-ERR value is not an integer or out of range"],
  ["SET k w IFEQ v EX 100", "+OK"],
  ["SET k v IFEQ w KEEPTTL", "+OK"],
  ["TTL k", ":100"],
  ["SET k w EX 200 IFEQ v", "+OK"],
  ["TTL k", ":200"],
  ["SET k v IFEQ w", "+OK"],
  ["TTL k", ":-1"],
]);

checkFacts(
  "SET replaces nothing that it cannot compare",
  [
    ["RPUSH list a", ":1"],
    ["SET list b IFEQ a", NO_STRING],
    ["SET list b IFNE a GET", NO_STRING],
    ["SET list b IFDNE xyz", NO_STRING],
    ["SET k v", "+OK"],
    ["SET k w IFDEQ xyz", NO_DIGEST],
    ["GET k", "v"],
  ],
  ["redis"],
);

// Redis gives the value, and then the error as well.
checkFacts(
  "SET with GET gives one reply when it cannot compare",
  [
    ["SET k v", "+OK"],
    ["SET k w IFDNE 00000000000000000 GET", NO_DIGEST],
    ["GET k", "v"],
  ],
  [],
);

checkFacts(
  "DELEX deletes a key of any type, or a string on a condition",
  [
    ["DELEX k", ":0"],
    ["DELEX k XX 7", ":0"],
    ["RPUSH k a", ":1"],
    [
      "DELEX k IFEQ a",
      "-ERR Key should be of string type if conditions are specified",
    ],
    ["DELEX k", ":1"],
    ["SET k v", "+OK"],
    ["DELEX k IFEQ w", ":0"],
    ["DELEX k IFNE v", ":0"],
    ["DELEX k IFEQ v", ":1"],
    ["SET k v", "+OK"],
    ["DELEX k ifne w", ":1"],
    ["SET k 7", "+OK"],
    ["DELEX k IFDNE 06eed105b82285fa", ":0"],
    ["DELEX k IFDEQ 06eed105b82285fa", ":1"],
    ["SET k 7", "+OK"],
    ["DELEX k IFDNE 0123456789abcdef", ":1"],
    ["DELEX k IFDNE x", ":0"],
    ["DELEX k IFNE v", ":0"],
    ["SET k 7", "+OK"],
    ["DELEX k IFDEQ x", NO_DIGEST],
    ["DELEX k IFEQ", "-ERR wrong number of arguments for 'delex' command"],
    ["DELEX k IFEQ 7 x", "-ERR wrong number of arguments for 'delex' command"],
    ["DELEX k XX 7", "-ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE"],
    ["EXISTS k", ":1"],
  ],
  ["redis"],
);

checkFacts(
  "DELIFEQ deletes a string that is equal",
  [
    ["SET mykey abc123", "+OK"],
    ["DELIFEQ mykey abc", ":0"],
    ["DELIFEQ mykey abc123", ":1"],
    ["DELIFEQ mykey abc123", ":0"],
    ["RPUSH list a", ":1"],
    ["DELIFEQ list a", NO_STRING],
  ],
  ["valkey"],
);

checkFacts("key rights follow from what the options do", [
  [
    "COMMAND GETKEYSANDFLAGS SET k v IFEQ x",
    "*1 *2 k *2 +RW +update",
    ["redis"],
  ],
  [
    "COMMAND GETKEYSANDFLAGS SET k v IFNE x GET",
    "*1 *2 k *3 +RW +access +update",
  ],
  ["COMMAND GETKEYSANDFLAGS SET k v EX 1", "*1 *2 k *2 +OW +update"],
  ["COMMAND GETKEYSANDFLAGS DELEX k", "*1 *2 k *2 +RM +delete", ["redis"]],
  [
    "COMMAND GETKEYSANDFLAGS DELEX k IFEQ v",
    "*1 *2 k *2 +RW +delete",
    ["redis"],
  ],
  [
    "COMMAND GETKEYSANDFLAGS DELIFEQ k v",
    "*1 *2 k *2 +RM +delete",
    ["valkey"],
  ],
]);

// Replicas and logs may be read by a server that knows none of these options.
check("conditional changes propagate as plain ones", [
  {
    given: [["SET", "k", "v"]],
    command: ["SET", "k", "w", "IFEQ", "v", "GET"],
    reply: "$1\r\nv\r\n",
    effects: ["SET k w"],
    events: ["string set k"],
  },
  {
    given: [["SET", "k", "v", "EX", "9"]],
    command: ["SET", "k", "w", "KEEPTTL", "IFNE", "x"],
    reply: "+OK\r\n",
    effects: ["SET k w KEEPTTL"],
    events: ["string set k"],
  },
  {
    command: ["SET", "k", "w", "IFNE", "x", "EX", "10"],
    reply: "+OK\r\n",
    effects: [`SET k w PXAT ${NOW_MS + 10_000}`],
    events: ["new new k", "string set k", "generic expire k"],
  },
  {
    given: [["SET", "k", "v"]],
    command: ["SET", "k", "w", "IFEQ", "x"],
    reply: "$-1\r\n",
    effects: [],
    events: [],
  },
  {
    given: [["SET", "k", "v"]],
    command: ["DELEX", "k", "IFEQ", "v"],
    reply: ":1\r\n",
    effects: ["DEL k"],
    events: ["generic del k"],
  },
  {
    given: [["SET", "k", "v"]],
    command: ["DELEX", "k"],
    reply: ":1\r\n",
    effects: ["DEL k"],
    events: ["generic del k"],
  },
  {
    given: [["SET", "k", "v"]],
    command: ["DELIFEQ", "k", "v"],
    reply: ":1\r\n",
    effects: ["DEL k"],
    events: ["generic del k"],
  },
  {
    given: [["SET", "k", "v"]],
    command: ["DELIFEQ", "k", "w"],
    reply: ":0\r\n",
    effects: [],
    events: [],
  },
]);
