/** HEXPIRE, HGETDEL, HGETEX and HSETEX, as Redis 8.8 and Valkey 9.1 answer them. */

import { check } from "./_hashes.ts";
import { checkFacts, type Fact } from "../../commands/reply_facts.ts";

const NOW = 1_700_000_000_000;
const TIME_MAX = 2 ** 46 - 1;
const GIVEN = ["HSET h a 1 b 2"];
const VOLATILE = [...GIVEN, `HPEXPIREAT h ${NOW + 10} FIELDS 1 a`];
const CREATED = ["new new h", "hash hset h"];
const EXPIRES = `HPEXPIREAT h ${NOW + 5000} FIELDS`;

const HASH_AND_TEXT: readonly Fact[] = [
  ["HSET h a 1 b 2 c 3", ":3"],
  ["SET text x", "+OK"],
];

const NO_HASH =
  "-WRONGTYPE Operation against a key holding the wrong kind of value";

const NO_FIELDS = "-ERR Parameter `numFields` should be greater than 0";
const NO_COUNT = "-ERR Number of fields must be a positive integer";
const MISMATCH =
  "-ERR The `numfields` parameter must match the number of arguments";

checkFacts(
  "HEXPIRE takes its condition before the fields, or behind them",
  [
    ...HASH_AND_TEXT,
    ["HEXPIRE h 100 FIELDS 1 a NX", "*1 :1"],
    ["HEXPIRE h 100 NX FIELDS 2 a b", "*2 :0 :1"],
    ["HEXPIRE h 50 GT FIELDS 1 a GT", "*1 :0"],
    ["HPEXPIREAT h 33177117420000 FIELDS 2 a c xx", "*2 :1 :0"],
    ["HEXPIRE h 100 FIELDS 2 a nx LT", "*2 :1 :-2"],
    ["HEXPIRE none 100 FIELDS 1 a XX", "*1 :-2"],
  ],
  ["redis"],
);

checkFacts(
  "HEXPIRE refuses what it cannot mean",
  [
    ...HASH_AND_TEXT,
    ["HEXPIRE text x FIELDS 1 a", NO_HASH],
    ["HEXPIRE h x X 1 a", "-ERR value is not an integer or out of range"],
    ["HEXPIRE h 9 FIELDS 1 a NX XX", "-ERR Multiple condition flags specified"],
    [
      "HEXPIRE h 9 FIELDS 1 a FIELDS 1 b",
      "-ERR FIELDS keyword specified multiple times",
    ],
    ["HEXPIRE h 9 FIELDS 2 a", "-ERR wrong number of arguments"],
    ["HEXPIRE h 9 FIELDS 1 a b", "-ERR unknown argument: b"],
    ["HEXPIRE h 9 X 1 a", "-ERR unknown argument: X"],
    ["HEXPIRE h 9 FIELDS 0 a", NO_FIELDS],
    ["HEXPIRE h 9 FIELDS x a", NO_FIELDS],
    ["HEXPIRE h 9 FIELDS 2147483648 a", NO_FIELDS],
    ["HEXPIRE h 9 NX NX NX", "-ERR missing FIELDS argument"],
    [
      "HEXPIRE h 9 NX FIELDS 1",
      "-ERR FIELDS requires at least numfields and one field argument",
    ],
    ["HTTL h FIELDS 1 a", "*1 :-1"],
  ],
  ["redis"],
);

checkFacts(
  "HGETDEL refuses what it cannot mean",
  [
    ...HASH_AND_TEXT,
    ["HGETDEL text FIELDS 2 a", NO_HASH],
    [
      "HGETDEL h X 1 a",
      "-ERR Mandatory argument FIELDS is missing or not at the right position",
    ],
    ["HGETDEL h FIELDS 0 a", NO_COUNT],
    ["HGETDEL h FIELDS x a", NO_COUNT],
    ["HGETDEL none FIELDS 2 a", MISMATCH],
    ["HGETDEL h FIELDS 1 a b", MISMATCH],
    ["HLEN h", ":3"],
  ],
  ["redis"],
);

const ONE_TIME =
  "-ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified";
const OUT_OF_RANGE = "-ERR invalid expire time in 'hgetex' command";

checkFacts(
  "HGETEX refuses what it cannot mean, and takes its options in any order",
  [
    ...HASH_AND_TEXT,
    ["HGETEX text FIELDS 2 a", NO_HASH],
    ["HGETEX h EX 10 PX 10 FIELDS 1 a", ONE_TIME],
    ["HGETEX h PERSIST EX 10 FIELDS 1 a", ONE_TIME],
    ["HGETEX h PERSIST PERSIST FIELDS 1 a", ONE_TIME],
    ["HGETEX h KEEPTTL FIELDS 1 a", "-ERR unknown argument: KEEPTTL"],
    ["HGETEX h FIELDS 1 a b", "-ERR unknown argument: b"],
    [
      "HGETEX h FIELDS 1 a FIELDS 1 b",
      "-ERR FIELDS keyword specified multiple times",
    ],
    ["HGETEX h FIELDS 0 a", "-ERR invalid number of fields"],
    ["HGETEX h FIELDS 2147483648 a", "-ERR invalid number of fields"],
    ["HGETEX h FIELDS 2 a", "-ERR wrong number of arguments"],
    [
      "HGETEX h EX 10 FIELDS",
      "-ERR wrong number of arguments for 'hgetex' command",
    ],
    ["HGETEX h FIELDS 1 a EX", "-ERR missing expire time"],
    [
      "HGETEX h EX x FIELDS 1 a",
      "-ERR value is not an integer or out of range",
    ],
    ["HGETEX none EX -1 FIELDS 1 a", "-ERR invalid expire time, must be >= 0"],
    ["HGETEX h EX 9223372036854775807 FIELDS 1 a", OUT_OF_RANGE],
    [`HGETEX h PXAT ${TIME_MAX + 1} FIELDS 1 a`, OUT_OF_RANGE],
    [`HGETEX h PXAT ${TIME_MAX} FIELDS 1 a`, "*1 1"],
    ["HPEXPIRETIME h FIELDS 3 a b c", `*3 :${TIME_MAX} :-1 :-1`],
    ["HGETEX h FIELDS 2 b x ex 5", "*2 2 $-1"],
    ["HTTL h FIELDS 1 b", "*1 :5"],
    ["HGETEX h FIELDS 1 FIELDS", "*1 $-1"],
  ],
  ["redis"],
);

const ONE_TIME_OF_HSETEX =
  "-ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified";

checkFacts(
  "HSETEX refuses what it cannot mean",
  [
    ...HASH_AND_TEXT,
    ["HSETEX text FIELDS 1 a 1", NO_HASH],
    // It reads its options before it looks for the key.
    ["HSETEX text FIELDS 2 a 1", "-ERR wrong number of arguments"],
    ["HSETEX h EX 10 KEEPTTL FIELDS 1 a 1", ONE_TIME_OF_HSETEX],
    [
      "HSETEX h FNX FXX FIELDS 1 a 1",
      "-ERR Only one of FXX or FNX arguments can be specified",
    ],
    [
      "HSETEX h NX XX FIELDS 1 a 1",
      "-ERR Only one of XX or NX arguments can be specified",
      [],
    ],
    ["HSETEX h NX FNX EX 10", "-ERR missing FIELDS argument", []],
    ["HSETEX h PERSIST FIELDS 1 a 1", "-ERR unknown argument: PERSIST"],
    ["HSETEX h FIELDS 1 a 1 b", "-ERR unknown argument: b"],
    ["HSETEX h FIELDS 2 a 1 b", "-ERR wrong number of arguments"],
    ["HGETALL h", "*6 a 1 b 2 c 3"],
  ],
  ["redis"],
);

const STORING = "HSETEX stores all fields, or none that does not meet";

checkFacts(`${STORING} the conditions`, [
  ...HASH_AND_TEXT,
  ["HSETEX h FNX FIELDS 2 d 4 a 5", ":0"],
  ["HSETEX h FXX FIELDS 2 d 4 a 5", ":0"],
  ["HSETEX none FXX FIELDS 1 a 1", ":0"],
  ["EXISTS none", ":0"],
  ["HVALS h", "*3 1 2 3"],
  ["HSETEX h FXX FIELDS 2 a 5 a 6", ":1"],
  ["HSETEX h FNX FIELDS 2 d 7 d 8", ":1"],
  ["HSETEX none FNX PX 1500000 FIELDS 1 a 1", ":1"],
  ["HTTL none FIELDS 1 a", "*1 :1500"],
  ["HSETEX none KEEPTTL FIELDS 2 a 2 b 3", ":1"],
  ["HTTL none FIELDS 2 a b", "*2 :1500 :-1"],
  ["HSETEX none FIELDS 1 a 3", ":1"],
  ["HTTL none FIELDS 1 a", "*1 :-1"],
  ["HGETALL h", "*8 a 6 b 2 c 3 d 8"],
]);

checkFacts(
  `${STORING} Valkey's conditions about the key`,
  [
    ...HASH_AND_TEXT,
    ["HSETEX h NX FIELDS 1 d 4", ":0"],
    ["HSETEX none XX FIELDS 1 a 1", ":0"],
    ["EXISTS none", ":0"],
    ["HSETEX h FXX XX FIELDS 1 a 6", ":1"],
    ["HSETEX none NX FNX FIELDS 1 a 1", ":1"],
    ["HGET h a", "6"],
    ["EXISTS none", ":1"],
  ],
  ["valkey"],
);

check("HGETDEL propagates that the fields are gone", [
  { command: "HGETDEL h FIELDS 2 a b", reply: "*2\r\n$-1\r\n$-1\r\n" },
  { given: GIVEN, command: "HGETDEL h FIELDS 1 x", reply: "*1\r\n$-1\r\n" },
  {
    given: GIVEN,
    command: "HGETDEL h FIELDS 3 a x a",
    reply: "*3\r\n$1\r\n1\r\n$-1\r\n$-1\r\n",
    effects: ["HDEL h a x a"],
    events: ["hash hdel h"],
    dirty: 1,
  },
  {
    given: GIVEN,
    command: "HGETDEL h FIELDS 2 b a",
    reply: "*2\r\n$1\r\n2\r\n$1\r\n1\r\n",
    effects: ["HDEL h b a"],
    events: ["hash hdel h", "generic del h"],
    dirty: 2,
  },
  {
    given: VOLATILE,
    afterMs: 11,
    command: "HGETDEL h FIELDS 2 a b",
    reply: "*2\r\n$-1\r\n$1\r\n2\r\n",
    effects: ["HDEL h a", "HDEL h a b"],
    events: ["hash hexpired h", "hash hdel h", "generic del h"],
    dirty: 1,
  },
  {
    given: ["HSET h a 1", "HPEXPIRE h 10 FIELDS 1 a"],
    afterMs: 11,
    command: "HGETDEL h FIELDS 1 a",
    reply: "*1\r\n$-1\r\n",
    effects: ["HDEL h a"],
    events: ["hash hexpired h", "generic del h"],
  },
]);

check("HGETEX propagates times absolute, for the fields that are there", [
  { command: "HGETEX h EX 5 FIELDS 1 a", reply: "*1\r\n$-1\r\n" },
  { given: GIVEN, command: "HGETEX h FIELDS 1 a", reply: "*1\r\n$1\r\n1\r\n" },
  {
    given: GIVEN,
    command: "HGETEX h EX 5 FIELDS 2 a x",
    reply: "*2\r\n$1\r\n1\r\n$-1\r\n",
    effects: [`${EXPIRES} 1 a`],
    events: ["hash hexpire h"],
    dirty: 1,
  },
  {
    given: VOLATILE,
    command: "HGETEX h PERSIST FIELDS 2 b a",
    reply: "*2\r\n$1\r\n2\r\n$1\r\n1\r\n",
    effects: ["HPERSIST h FIELDS 1 a"],
    events: ["hash hpersist h"],
    dirty: 1,
  },
  {
    given: GIVEN,
    command: "HGETEX h PERSIST FIELDS 1 a",
    reply: "*1\r\n$1\r\n1\r\n",
  },
  {
    given: GIVEN,
    command: "HGETEX h PXAT 1 FIELDS 3 a a b",
    reply: "*3\r\n$1\r\n1\r\n$-1\r\n$1\r\n2\r\n",
    effects: ["HDEL h a b"],
    events: ["hash hdel h", "generic del h"],
    dirty: 2,
  },
  {
    given: VOLATILE,
    afterMs: 11,
    command: "HGETEX h PERSIST FIELDS 1 a",
    reply: "*1\r\n$-1\r\n",
    effects: ["HDEL h a"],
    events: ["hash hexpired h"],
  },
]);

check("HSETEX propagates with an absolute time, as Redis does", [
  {
    command: "HSETEX h FNX FIELDS 1 a 1",
    reply: ":1\r\n",
    effects: ["HSETEX h FNX FIELDS 1 a 1"],
    events: CREATED,
    dirty: 1,
  },
  {
    command: "HSETEX h FIELDS 2 a 1 b 2 PX 5000",
    reply: ":1\r\n",
    effects: [`HSETEX h PXAT ${NOW + 5000} FIELDS 2 a 1 b 2`],
    events: [...CREATED, "hash hexpire h"],
    dirty: 4,
  },
  {
    given: VOLATILE,
    command: "HSETEX h KEEPTTL FIELDS 2 a 5 b 6",
    reply: ":1\r\n",
    effects: ["HSETEX h KEEPTTL FIELDS 2 a 5 b 6"],
    events: ["hash hset h"],
    dirty: 2,
  },
  {
    given: GIVEN,
    command: "HSETEX h xx fxx FIELDS 1 a 5",
    reply: ":1\r\n",
    effects: ["HSETEX h FXX FIELDS 1 a 5"],
    events: ["hash hset h"],
    dirty: 1,
  },
  {
    given: GIVEN,
    command: "HSETEX h EX 0 FIELDS 1 a 5",
    reply: ":1\r\n",
    effects: ["HDEL h a"],
    events: ["hash hset h", "hash hdel h"],
    dirty: 2,
  },
  {
    command: "HSETEX h PXAT 1 FIELDS 1 a 5",
    reply: ":1\r\n",
    effects: ["HDEL h a"],
    events: [...CREATED, "hash hdel h", "generic del h"],
    dirty: 2,
  },
  {
    given: VOLATILE,
    afterMs: 11,
    command: "HSETEX h FXX FIELDS 1 a 5",
    reply: ":0\r\n",
    effects: ["HDEL h a"],
    events: ["hash hexpired h"],
  },
]);
