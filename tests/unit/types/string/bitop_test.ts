/** DIFF, DIFF1, ANDOR and ONE of BITOP: what Redis 8.8 replies. */

import { checkFacts } from "../../commands/reply_facts.ts";

checkFacts(
  "bitmaps are set against each other as in Redis 8.2",
  [
    ["BITFIELD a SET u24 0 16715690", "*1 :0"],
    ["BITFIELD b SET u16 0 4095", "*1 :0"],
    ["BITFIELD c SET u8 0 170", "*1 :0"],
    ["BITOP DIFF d a b c", ":3"],
    ["BITFIELD d GET u24 0", "*1 :5243050"],
    ["BITOP DIFF1 d a b c", ":3"],
    ["BITFIELD d GET u24 0", "*1 :61440"],
    ["BITOP DIFF1 d c a b", ":3"],
    ["BITFIELD d GET u24 0", "*1 :5636010"],
    ["BITOP ANDOR d a b c", ":3"],
    ["BITFIELD d GET u24 0", "*1 :11472640"],
    ["BITOP ONE d a b c", ":3"],
    ["BITFIELD d GET u24 0", "*1 :5304490"],
    ["BITOP one d a", ":3"],
    ["BITFIELD d GET u24 0", "*1 :16715690"],
    ["BITOP DIFF d none a", ":3"],
    ["BITFIELD d GET u24 0", "*1 :0"],
    ["BITOP DIFF1 d none a", ":3"],
    ["BITFIELD d GET u24 0", "*1 :16715690"],
    ["BITOP ANDOR d a none", ":3"],
    ["BITFIELD d GET u24 0", "*1 :0"],
    ["BITOP DIFF a a b", ":3"],
    ["BITFIELD a GET u24 0", "*1 :15728810"],
    ["BITOP DIFF d none none", ":0"],
    ["EXISTS d", ":0"],
    [
      "BITOP DIFF d a",
      "-ERR BITOP DIFF must be called with at least two source keys.",
    ],
    [
      "BITOP DIFF1 d a",
      "-ERR BITOP DIFF1 must be called with at least two source keys.",
    ],
    [
      "BITOP ANDOR d a",
      "-ERR BITOP ANDOR must be called with at least two source keys.",
    ],
    ["BITOP DIFF2 d a b", "-ERR syntax error"],
    ["RPUSH l 1", ":1"],
    [
      "BITOP DIFF d a l",
      "-WRONGTYPE Operation against a key holding the wrong kind of value",
    ],
    ["BITOP DIFF l a b", ":3"],
    ["TYPE l", "+string"],
  ],
  ["redis"],
);
