/** Arrays of Redis 8.8, beside that. */

import { checkFacts } from "../../commands/reply_facts.ts";

const WRONG_TYPE =
  "-WRONGTYPE Operation against a key holding the wrong kind of value";
const INVALID = "-ERR invalid array index";
const SYNTAX = "-ERR syntax error";
/** The greatest index, and one more, which only a cursor may be at. */
const LAST = "18446744073709551614";
const END = "18446744073709551615";

checkFacts(
  "arrays have values by index, and holes between them",
  [
    ["ARSET events 0 login click purchase", ":3"],
    ["ARGET events 0", "login"],
    ["ARGET events 999", "$-1"],
    ["ARSET events 2 refund logout", ":1"],
    ["ARMSET metrics 0 10 5 20 100 30", ":3"],
    ["ARMSET metrics 0 11 6 21", ":1"],
    ["ARMGET metrics 0 5 100 999", "*4 11 20 30 $-1"],
    ["ARGETRANGE metrics 4 7", "*4 $-1 20 21 $-1"],
    ["ARGETRANGE metrics 7 4", "*4 $-1 21 20 $-1"],
    ["ARLEN metrics", ":101"],
    ["ARCOUNT metrics", ":4"],
    ["ARSCAN metrics 0 1000", "*4 *2 :0 11 *2 :5 20 *2 :6 21 *2 :100 30"],
    ["ARSCAN metrics 100 5 LIMIT 2", "*2 *2 :100 30 *2 :6 21"],
    ["TYPE metrics", "+array"],
    ["OBJECT ENCODING metrics", "sliced-array"],
  ],
  ["redis"],
);

checkFacts(
  "indexes go up to 2^64 - 2",
  [
    [`ARSET k ${LAST} last`, ":1"],
    [`ARGET k ${LAST}`, "last"],
    ["ARLEN k", END],
    [`ARSCAN k 0 ${LAST}`, `*1 *2 ${LAST} last`],
    [`ARSET k ${LAST} a b`, "-ERR array index overflow"],
    [`ARSET k ${END} a`, INVALID],
    ["ARSET k -1 a", INVALID],
    ["ARSET k x a", INVALID],
    ["ARMSET k 1 a x b", INVALID],
    ["ARGET k 1", "$-1"],
    ["ARGET none 1.5", INVALID],
    ["ARMGET none 1 x", INVALID],
    ["ARDEL none x", INVALID],
    // As C reads numbers.
    ["ARSET k 007 seven", ":1"],
    ["ARGET k +7", "seven"],
  ],
  ["redis"],
);

checkFacts(
  "texts of arrays are what they were",
  [
    ['ARSET k 0 "" 0 -0 00 1.0 -0.0 0.10 1e5 3.14159265358979', ":9"],
    ["ARSET k 9 2305843009213693951 2305843009213693952 12345678901234567890.0"],
    ["ARGETRANGE k 0 8", "*9  0 -0 00 1.0 -0.0 0.10 1e5 3.14159265358979"],
    [
      "ARGETRANGE k 9 11",
      "*3 2305843009213693951 2305843009213693952 12345678901234567890.0",
    ],
    ["AROP k 0 20 MATCH 0", ":1"],
    ["AROP k 0 20 MATCH 1.0", ":1"],
    ["AROP k 0 20 MATCH 1", ":0"],
  ].map(([command, reply]) => [command, reply ?? ":3"]),
  ["redis"],
);

checkFacts(
  "an array without values is gone",
  [
    ["ARSET k 0 a b c d e", ":5"],
    ["ARDEL k 1 1 7 3", ":2"],
    ["ARDELRANGE k 4 2 0 0", ":3"],
    ["EXISTS k", ":0"],
    ["ARDEL k 0", ":0"],
    ["ARDELRANGE k 0 5", ":0"],
    [
      "ARDELRANGE k 0 5 6",
      "-ERR wrong number of arguments for 'ardelrange' command",
    ],
    ["ARMSET k 0 a 1", "-ERR wrong number of arguments for 'armset' command"],
  ],
  ["redis"],
);

checkFacts(
  "ARINSERT puts values behind the ones it has put",
  [
    ["ARNEXT log", ":0"],
    ["ARINSERT log a", ":0"],
    ["ARINSERT log b c", ":2"],
    ["ARNEXT log", ":3"],
    ["ARSET log 50 x", ":1"],
    ["ARNEXT log", ":3"],
    ["ARSEEK log 10", ":1"],
    ["ARINSERT log d", ":10"],
    ["ARSEEK none 10", ":0"],
    ["EXISTS none", ":0"],
    [`ARSEEK log ${END}`, ":1"],
    ["ARNEXT log", "$-1"],
    ["ARINSERT log e", "-ERR insert index overflow"],
    [`ARSEEK log ${LAST}`, ":1"],
    ["ARINSERT log e f", "-ERR insert index overflow"],
    ["ARINSERT log e", LAST],
    ["ARSEEK log 18446744073709551616", INVALID],
  ],
  ["redis"],
);

checkFacts(
  "ARRING keeps the latest values",
  [
    ["ARRING r 3 a b c d", ":0"],
    ["ARGETRANGE r 0 2", "*3 d b c"],
    ["ARLASTITEMS r 3", "*3 b c d"],
    ["ARLASTITEMS r 2 REV", "*2 d c"],
    // Another size lays them out anew.
    ["ARRING r 5 e", ":3"],
    ["ARGETRANGE r 0 4", "*5 b c d e $-1"],
    ["ARRING r 2 f", ":0"],
    ["ARGETRANGE r 0 1", "*2 f e"],
    ["ARRING r 0 a", "-ERR size must be positive"],
    ["ARRING r x a", "-ERR invalid size"],
    ["ARLASTITEMS r 0", "*0"],
    ["ARLASTITEMS none 5", "*0"],
    ["ARLASTITEMS r x", "-ERR invalid COUNT"],
    ["ARLASTITEMS r 1 BACK", SYNTAX],
  ],
  ["redis"],
);

checkFacts(
  "AROP makes one number of the values that are some",
  [
    ["ARSET k 0 255 15.9 text -1 1e3 0x10 0.1", ":7"],
    ["AROP k 0 100 SUM", "1286"],
    ["AROP k 0 100 MIN", "-1"],
    ["AROP k 100 0 MAX", "1000"],
    ["AROP k 0 1 AND", ":15"],
    ["AROP k 0 1 XOR", ":240"],
    ["AROP k 0 3 OR", ":-1"],
    ["AROP k 0 100 USED", ":7"],
    ["AROP k 2 2 SUM", "$-1"],
    ["AROP k 2 2 OR", "$-1"],
    ["AROP none 0 1 SUM", "$-1"],
    ["AROP none 0 1 USED", ":0"],
    // 64 bits of mantissa, of which 17 digits are told.
    ["ARSET f 0 9007199254740993 0.3 0.1 0.2", ":4"],
    ["AROP f 1 3 SUM", "0.6"],
    ["AROP f 0 3 SUM", "9007199254740993.6"],
    ["ARSET i 0 inf 1 -inf", ":3"],
    ["AROP i 0 1 SUM", "inf"],
    ["AROP i 0 2 MIN", "-inf"],
    ["AROP k 0 1 AVG", "-ERR unknown operation"],
    ["AROP k 0 1 MATCH", "-ERR MATCH requires a value argument"],
    ["AROP k 0 1 SUM x", "-ERR wrong number of arguments for 'arop' command"],
  ],
  ["redis"],
);

checkFacts(
  "ARGREP finds values by their text",
  [
    ["ARSET k 0 RedisArray redis-match array-only plain 10.5", ":5"],
    ["ARGREP k - + MATCH redis", "*1 :1"],
    ["ARGREP k - + MATCH redis NOCASE", "*2 :0 :1"],
    ["ARGREP k + - MATCH redis NOCASE LIMIT 1", "*1 :1"],
    ["ARGREP k 0 9 MATCH redis GLOB *array* AND NOCASE", "*1 :0"],
    ["ARGREP k 0 9 MATCH redis GLOB *array*", "*2 :1 :2"],
    [
      "ARGREP k - + EXACT plain EXACT 10.5 WITHVALUES",
      "*2 *2 :3 plain *2 :4 10.5",
    ],
    ['ARGREP k - + MATCH ""', "*5 :0 :1 :2 :3 :4"],
    ["ARGREP none - + MATCH a", "*0"],
    ["ARGREP k - + LIMIT 1", SYNTAX],
    [
      "ARGREP k - + MATCH",
      "-ERR wrong number of arguments for 'argrep' command",
    ],
    ["ARGREP k - + NOCASE MATCH", SYNTAX],
    ["ARGREP k - + MATCH a LIMIT 0", "-ERR LIMIT must be positive"],
    ["ARGREP k x + MATCH a", INVALID],
  ],
  ["redis"],
);

const invalid = (reason: string) =>
  `-ERR invalid regular expression: ${reason}`;

checkFacts(
  "ARGREP takes extended regular expressions",
  [
    ["ARSET k 0 foo123 bar zoo999 Foo777 a.c tab\\there ]-x", ":7"],
    ["ARGREP k - + RE ^.*[0-9]{3}$", "*3 :0 :2 :3"],
    ["ARGREP k - + RE ^foo[0-9]+$ NOCASE", "*2 :0 :3"],
    ["ARGREP k - + RE ^(foo|bar)", "*2 :0 :1"],
    ["ARGREP k - + RE [[:upper:]]", "*1 :3"],
    ["ARGREP k - + RE a\\.c", "*1 :4"],
    ["ARGREP k - + RE \\Qa.c\\E$", "*1 :4"],
    ["ARGREP k - + RE ^[]-]+", "*1 :6"],
    ["ARGREP k - + RE ^\\w+$ MATCH 7 AND", "*1 :3"],
    ["ARGREP k - + RE bar RE zoo", "*2 :1 :2"],
    [
      "ARGREP k - + RE (a)\\1",
      "-ERR regular expression backreferences are not supported",
    ],
    ["ARGREP k - + RE \\1", invalid("Invalid back reference")],
    ['ARGREP k - + RE ""', "-ERR regular expression is empty"],
    ["ARGREP k - + RE (", invalid("Missing ')'")],
    ["ARGREP k - + RE [a", invalid("Missing ']'")],
    ["ARGREP k - + RE a{2", invalid("Missing '}'")],
    ["ARGREP k - + RE a{3,2}", invalid("Invalid contents of {}")],
    [
      "ARGREP k - + RE a{256}",
      invalid("Maximum repetition in {} larger than 255"),
    ],
    ["ARGREP k - + RE a**", invalid("Invalid use of repetition operators")],
    ["ARGREP k - + RE [b-a]", invalid("Invalid character range")],
    ["ARGREP k - + RE [[:letter:]]", invalid("Unknown character class name")],
    ["ARGREP k - + RE a\\", invalid("Trailing backslash")],
    ["ARGREP k - + RE \\x{6g}", invalid("Missing '}'")],
  ],
  ["redis"],
);

checkFacts(
  "expressions that take others 2^60 steps take ARGREP a moment",
  [
    [`ARSET k 0 ${"a".repeat(60)}!`, ":1"],
    ["ARGREP k - + RE ^(a+)+$", "*0"],
    ["ARGREP k - + RE ^(a|a)*b", "*0"],
    ["ARGREP k - + RE ^(a|aa)+!$", "*1 :0"],
  ],
  ["redis"],
);

checkFacts(
  "ARINFO tells how an array is kept",
  [
    ["ARMSET k 0 a 1 b 100 c", ":3"],
    [
      "ARINFO k",
      "*14 count :3 len :101 next-insert-index :0 slices :1 directory-size :1 super-dir-entries :0 slice-size :4096",
    ],
    ["ARSET k 5000 1 2 3 4 5 6 7 8 9 10 11 12", ":12"],
    ["ARSET k 99999999999 far", ":1"],
    [
      "ARINFO k FULL",
      "*24 count :16 len :100000000000 next-insert-index :0 slices :3 directory-size :4 super-dir-entries :2 slice-size :4096 dense-slices :1 sparse-slices :2 avg-dense-size 16 avg-dense-fill 0.75 avg-sparse-size 4",
    ],
    ["ARINFO none", "-ERR no such key"],
    ["ARINFO k ALL", SYNTAX],
  ],
  ["redis"],
);

checkFacts(
  "commands of arrays are for arrays, and others are not",
  [
    ["SET s x", "+OK"],
    ["ARSET s 0 a", WRONG_TYPE],
    ["ARGET s 0", WRONG_TYPE],
    ["ARMGET s 0", WRONG_TYPE],
    ["ARINSERT s a", WRONG_TYPE],
    ["ARSCAN s 0 1", WRONG_TYPE],
    ["ARINFO s", WRONG_TYPE],
    ["ARSET a 0 3 1 2", ":3"],
    ["GET a", WRONG_TYPE],
    ["LPUSH a x", WRONG_TYPE],
    ["SORT a", WRONG_TYPE],
    ["SCAN 0 TYPE array COUNT 100", "*2 0 *1 a"],
    ["COPY a b", ":1"],
    ["RENAME b c", "+OK"],
    ["ARGETRANGE c 0 2", "*3 3 1 2"],
    ["SET a x", "+OK"],
    ["SCAN 0 TYPE array COUNT 100", "*2 0 *1 c"],
  ],
  ["redis"],
);

// Redis's library takes as much time and memory as they want.
checkFacts(
  "regular expressions that few bytes make large are refused",
  [
    ["ARSET k 0 a", ":1"],
    [
      `ARGREP k - + ${`RE ${".{0,255}".repeat(20)} `.repeat(10)}`.trimEnd(),
      invalid("Out of memory"),
    ],
    [`ARGREP k - + RE ${".{0,255}".repeat(20)}`, "*1 :0"],
  ],
  [],
);
