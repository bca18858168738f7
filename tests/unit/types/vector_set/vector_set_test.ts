/** Vector sets, beside Redis 8.8. */

import { checkFacts } from "../../commands/reply_facts.ts";

const WRONG_TYPE =
  "-WRONGTYPE Operation against a key holding the wrong kind of value";
const INVALID = "-ERR invalid vector specification";
const arity = (name: string) =>
  `-ERR wrong number of arguments for '${name}' command`;

checkFacts(
  "vector sets find what is similar",
  [
    ["VADD pt VALUES 2 1.0 1.0 pt:A", ":1"],
    ["VADD pt VALUES 2 -1.0 -1.0 pt:B", ":1"],
    ["VADD pt VALUES 2 -1.0 0.9 pt:C", ":1"],
    ["VADD pt VALUES 2 1.0 -1.0 pt:D", ":1"],
    ["VADD pt VALUES 2 1.0 0 pt:E", ":1"],
    ["TYPE pt", "+vectorset"],
    ["OBJECT ENCODING pt", "raw"],
    ["VCARD pt", ":5"],
    ["VDIM pt", ":2"],
    ["VSIM pt VALUES 2 0.9 0.1", "*5 pt:E pt:A pt:D pt:C pt:B"],
    [
      "VSIM pt ELE pt:A WITHSCORES",
      "*10 pt:A 1 pt:E 0.8535534143447876 pt:D 0.5 pt:C 0.47309982776641846 pt:B 0",
    ],
    ["VSIM pt ELE pt:A COUNT 4", "*4 pt:A pt:E pt:D pt:C"],
    [
      "VSIM pt ELE pt:A WITHSCORES EPSILON 0.2",
      "*4 pt:A 1 pt:E 0.8535534143447876",
    ],
    ["VSIM pt ELE pt:A TRUTH NOTHREAD EF 500 COUNT 2", "*2 pt:A pt:E"],
    ['VSIM pt FP32 "\\x00\\x00\\x80?\\x00\\x00\\x00?" COUNT 2', "*2 pt:A pt:E"],
    ["VISMEMBER pt pt:E", ":1"],
    ["VREM pt pt:E", ":1"],
    ["VREM pt pt:E", ":0"],
    ["VISMEMBER pt pt:E", ":0"],
    ["VCARD pt", ":4"],
    ["VSIM pt VALUES 2 0.9 0.1 COUNT 2", "*2 pt:A pt:D"],
    ["VADD pt VALUES 2 -1 0.1 pt:A", ":0"],
    ["VSIM pt ELE pt:C COUNT 2", "*2 pt:C pt:A"],
  ],
  ["redis"],
);

checkFacts(
  "elements have attributes, by which VSIM filters",
  [
    ["VADD pt VALUES 2 1.0 1.0 pt:A", ":1"],
    ["VADD pt VALUES 2 -1.0 -1.0 pt:B", ":1"],
    ["VADD pt VALUES 2 -1.0 0.9 pt:C", ":1"],
    ["VADD pt VALUES 2 1.0 0 pt:E SETATTR 'not JSON'", ":1"],
    ["VADD pt VALUES 2 1 0.1 pt:F", ":1"],
    ["VGETATTR pt pt:A", "$-1"],
    ['VSETATTR pt pt:A \'{"size":"large","price":18.99}\'', ":1"],
    ['VSETATTR pt pt:B \'{"size":"large","price":35.99}\'', ":1"],
    ['VSETATTR pt pt:C \'{"size":"large","price":25.99}\'', ":1"],
    ["VGETATTR pt pt:A", '{"size":"large","price":18.99}'],
    ["VGETATTR pt pt:E", "not JSON"],
    ["VSIM pt ELE pt:A FILTER '.size == \"large\"'", "*3 pt:A pt:C pt:B"],
    [
      "VSIM pt ELE pt:A FILTER '.size == \"large\" && .price > 20.00'",
      "*2 pt:C pt:B",
    ],
    [
      "VSIM pt ELE pt:A FILTER '.size == \"large\"' COUNT 1 FILTER-EF 1000",
      "*1 pt:A",
    ],
    [
      "VSIM pt ELE pt:A FILTER .price<20 TRUTH WITHATTRIBS",
      '*2 pt:A {"size":"large","price":18.99}',
    ],
    ["VSIM pt ELE pt:A FILTER .none", "*0"],
    [
      "VSIM pt ELE pt:A WITHSCORES WITHATTRIBS COUNT 2",
      '*6 pt:A 1 {"size":"large","price":18.99} pt:F 0.887809693813324 $-1',
    ],
    ["VSIM pt ELE pt:E WITHATTRIBS COUNT 2", "*4 pt:E not JSON pt:F $-1"],
    ["VADD pt VALUES 2 1.0 1.0 pt:A", ":0"],
    ["VGETATTR pt pt:A", '{"size":"large","price":18.99}'],
    ["VADD pt VALUES 2 1.0 1.0 pt:A SETATTR ''", ":0"],
    ["VGETATTR pt pt:A", "$-1"],
    ["VSETATTR pt pt:B ''", ":1"],
    ["VGETATTR pt pt:B", "$-1"],
    ["VSETATTR pt pt:Z {}", ":0"],
  ],
  ["redis"],
);

checkFacts(
  "vectors are kept as numbers of 32 bits, 8 bits or 1 bit",
  [
    ["VADD q8 VALUES 2 1 0 v Q8", ":1"],
    ["VEMB q8 v", "*2 1 0"],
    ["VEMB q8 v RAW", "*4 +int8 \u007f\u0000 1 1"],
    ["VADD f32 VALUES 2 1.262185 1.958231 v NOQUANT", ":1"],
    ["VEMB f32 v", "*2 1.262184977531433 1.958230972290039"],
    ['VADD f32 FP32 "\\x00\\x00\\x80?\\x00\\x00\\x00?" w NOQUANT', ":1"],
    ["VEMB f32 w", "*2 1 0.5"],
    ["VADD f32 VALUES 2 2 0 x NOQUANT", ":1"],
    ["VEMB f32 x RAW", "*3 +f32 \u0000\u0000\u0080?\u0000\u0000\u0000\u0000 2"],
    ["VADD bin VALUES 3 1.262185 -1.958231 0 v BIN", ":1"],
    ["VEMB bin v", "*3 1 -1 -1"],
    [
      "VEMB bin v RAW",
      "*3 +bin \u0001\u0000\u0000\u0000\u0000\u0000\u0000\u0000 2.3297595977783203",
    ],
    ["VADD zero VALUES 2 0 0 v", ":1"],
    ["VEMB zero v", "*2 0 0"],
    ["VSIM zero VALUES 2 1 1 WITHSCORES", "*2 v 0.5"],
    ["VSIM zero VALUES 2 0 0 WITHSCORES", "*2 v 0.5"],
    ["VADD q VALUES 3 1 2 3 v", ":1"],
    ["VEMB q v", "*3 0.992125928401947 2.007874011993408 3"],
  ],
  ["redis"],
);

checkFacts(
  "REDUCE projects vectors onto fewer dimensions",
  [
    ["VADD r REDUCE 2 VALUES 4 1 2 3 4 e NOQUANT", ":1"],
    ["VDIM r", ":2"],
    ["VEMB r e", "*2 5 -1"],
    [
      "VADD r VALUES 4 4 3 2 1 f NOQUANT",
      "-ERR Vector dimension mismatch - got 4 but set has 2",
    ],
    [
      "VADD r VALUES 2 4 3 f NOQUANT",
      "-ERR Vector dimension mismatch - got 2 but set has 2",
    ],
    [
      "VADD r REDUCE 2 VALUES 3 4 3 2 f NOQUANT",
      "-ERR Input dimension mismatch for projection - got 3 but projection expects 4",
    ],
    [
      "VADD r REDUCE 3 VALUES 4 4 3 2 1 f NOQUANT",
      "-ERR Vector dimension mismatch - got 4 but set has 2",
    ],
    ["VADD r REDUCE 2 VALUES 4 4 3 2 1 f NOQUANT", ":1"],
    ["VSIM r VALUES 4 4 3 2 1 COUNT 1", "*1 f"],
    ["VSIM r VALUES 2 10 4 COUNT 1", "*1 f"],
    [
      "VSIM r VALUES 3 4 3 2",
      "-ERR Input dimension mismatch for projection - got 3 but projection expects 4",
    ],
    ["VSIM r ELE e COUNT 1", "*1 e"],
    ["VADD none VALUES 2 1 1 e", ":1"],
    [
      "VADD none REDUCE 2 VALUES 2 1 1 e",
      "-ERR cannot add projection to existing set without projection",
    ],
  ],
  ["redis"],
);

checkFacts(
  "VADD says what is wrong",
  [
    ["VADD k", arity("VADD")],
    ["VADD k VALUES 2 1 1", arity("VADD")],
    ["VADD k VALUES 2 1 e", INVALID],
    ["VADD k VALUES 0 1 e", INVALID],
    ["VADD k VALUES 65537 1 e", INVALID],
    ["VADD k VALUES x 1 e", INVALID],
    ["VADD k VALUES 2 1 x e", INVALID],
    ["VADD k VALUES 2 1 nan e", INVALID],
    ["VADD k FP32 abc e", INVALID],
    ['VADD k FP32 "" e', INVALID],
    ["VADD k FP64 abcd e", INVALID],
    ["VADD k REDUCE 0 VALUES 2 1 1 e", INVALID],
    ["VADD k REDUCE 3 VALUES 2 1 1 e", INVALID],
    ["VADD k REDUCE x VALUES 2 1 1 e", INVALID],
    ["VADD k REDUCE 1 FP32", INVALID],
    ["VADD k VALUES 2 1 1 e EF 0", "-ERR invalid EF"],
    ["VADD k VALUES 2 1 1 e EF 1000001", "-ERR invalid EF"],
    ["VADD k VALUES 2 1 1 e EF", "-ERR invalid option after element"],
    ["VADD k VALUES 2 1 1 e M 3", "-ERR invalid M"],
    ["VADD k VALUES 2 1 1 e M 4097", "-ERR invalid M"],
    ["VADD k VALUES 2 1 1 e SETATTR", "-ERR invalid option after element"],
    ["VADD k VALUES 2 1 1 e FAST", "-ERR invalid option after element"],
    ["EXISTS k", ":0"],
    ["VADD k VALUES 2 1 1 e CAS Q8 EF 10 M 8 SETATTR {}", ":1"],
    [
      "VADD k VALUES 2 1 1 e",
      "-ERR asked M value mismatch with existing vector set",
    ],
    [
      "VADD k VALUES 2 1 1 e M 8 NOQUANT",
      "-ERR asked quantization mismatch with existing vector set",
    ],
    [
      "VADD k VALUES 2 1 1 e M 8 BIN",
      "-ERR asked quantization mismatch with existing vector set",
    ],
    [
      "VADD k VALUES 3 1 1 1 e M 8",
      "-ERR Vector dimension mismatch - got 3 but set has 2",
    ],
    ["VADD k values 2 1 2 e m 8 cas", ":0"],
  ],
  ["redis"],
);

checkFacts(
  "VSIM says what is wrong",
  [
    ["VADD k VALUES 2 1 1 e", ":1"],
    ["VSIM none X Y", "*0"],
    ["VSIM k ELE f", "-ERR element not found in set"],
    ["VSIM k ELE", arity("VSIM")],
    ["VSIM k VALUES 2 1", INVALID],
    [
      "VSIM k VALUES 1 1",
      "-ERR Vector dimension mismatch - got 1 but set has 2",
    ],
    ["VSIM k REDUCE 1 VALUES 2 1 1", INVALID],
    ["VSIM k ANY e", INVALID],
    ["VSIM k ELE e COUNT 0", "-ERR invalid COUNT"],
    ["VSIM k ELE e COUNT x", "-ERR invalid COUNT"],
    ["VSIM k ELE e COUNT", "-ERR syntax error in VSIM command"],
    ["VSIM k ELE e EPSILON 0", "-ERR invalid EPSILON"],
    ["VSIM k ELE e EPSILON x", "-ERR invalid EPSILON"],
    ["VSIM k ELE e EF 0", "-ERR invalid EF"],
    ["VSIM k ELE e EF 1000001", "-ERR invalid EF"],
    ["VSIM k ELE e FILTER-EF 0", "-ERR invalid FILTER-EF"],
    [
      'VSIM k ELE e FILTER "1 +"',
      "-ERR syntax error in FILTER expression near: 1 +",
    ],
    [
      'VSIM k ELE e FILTER ".a ? 1"',
      "-ERR syntax error in FILTER expression near: ? 1",
    ],
    [
      'VSIM k ELE e FILTER "1 $\\r\\n"',
      "-ERR syntax error in FILTER expression near: $",
    ],
    ["VSIM k ELE e SORTED", "-ERR syntax error in VSIM command"],
    ["VSIM k ele e nothread truth ef 20 filter-ef 5 epsilon 1 count 7", "*1 e"],
  ],
  ["redis"],
);

checkFacts(
  "commands of vector sets know keys and elements that are not there",
  [
    ["VDIM k", "-ERR key does not exist"],
    ["VCARD k", ":0"],
    ["VINFO k", "*-1"],
    ["VLINKS k e", "$-1"],
    ["VEMB k e", "$-1"],
    ["VGETATTR k e", "$-1"],
    ["VISMEMBER k e", ":0"],
    ["VSETATTR k e {}", ":0"],
    ["VRANDMEMBER k", "$-1"],
    ["VRANDMEMBER k 5", "*0"],
    ["VRANGE k - +", "*0"],
    ["VREM k e", ":0"],
    ["VADD k VALUES 1 1 e", ":1"],
    ["VLINKS k f", "$-1"],
    ["VEMB k f", "$-1"],
    ["VGETATTR k f", "$-1"],
    ["VISMEMBER k f", ":0"],
    ["VSETATTR k f {}", ":0"],
    ["VREM k f", ":0"],
    ["VRANDMEMBER k", "e"],
    ["VRANDMEMBER k 5", "*1 e"],
    ["VRANDMEMBER k -3", "*3 e e e"],
    ["VREM k e", ":1"],
    ["EXISTS k", ":0"],
    ["VEMB k e X", "-ERR invalid option"],
    ["VLINKS k e SCORES", arity("VLINKS")],
    ["VLINKS k e WITHSCORES X", arity("VLINKS")],
    ["VRANDMEMBER k x", "-ERR COUNT value is not an integer"],
    ["VRANDMEMBER k 1 2", arity("VRANDMEMBER")],
    ["VRANDMEMBER k 0", "*0"],
  ],
  ["redis"],
);

checkFacts(
  "VRANGE goes through elements in order",
  [
    ["VADD k VALUES 1 1 b", ":1"],
    ["VADD k VALUES 1 1 a", ":1"],
    ["VADD k VALUES 1 1 ab", ":1"],
    ["VADD k VALUES 1 1 c", ":1"],
    ['VADD k VALUES 1 1 "\\xff"', ":1"],
    ["VRANGE k - +", "*5 a ab b c \u00ff"],
    ["VRANGE k - + 2", "*2 a ab"],
    ["VRANGE k (ab + 2", "*2 b c"],
    ["VRANGE k [ab [c", "*3 ab b c"],
    ["VRANGE k (a (c", "*2 ab b"],
    ["VRANGE k - + 0", "*0"],
    ["VRANGE k - + -1", "*5 a ab b c \u00ff"],
    ["VRANGE k [x +", "*1 \u00ff"],
    ["VRANGE k [c [a", "*0"],
    ["VRANGE k [aa [aaa", "*0"],
    ["VRANGE k a +", "-ERR invalid start range format"],
    ['VRANGE k "[" +', "-ERR invalid start range format"],
    ['VRANGE k "" +', "-ERR invalid start range format"],
    ["VRANGE k - a", "-ERR invalid end range format"],
    [
      "VRANGE k + -",
      "-ERR '-' can only be used as first argument, '+' only as second",
    ],
    [
      "VRANGE k - -",
      "-ERR '-' can only be used as first argument, '+' only as second",
    ],
    ["VRANGE k - + x", "-ERR invalid COUNT value"],
    ["VRANGE k - + 1 2", arity("VRANGE")],
  ],
  ["redis"],
);

checkFacts(
  "commands of vector sets are for vector sets, and others are not",
  [
    ["SET s x", "+OK"],
    ["VADD s VALUES 1 1 e", WRONG_TYPE],
    ["VADD s VALUES 1 x e", INVALID],
    ["VSIM s X Y", WRONG_TYPE],
    ["VREM s e", WRONG_TYPE],
    ["VDIM s", WRONG_TYPE],
    ["VCARD s", WRONG_TYPE],
    ["VEMB s e", WRONG_TYPE],
    ["VLINKS s e", WRONG_TYPE],
    ["VINFO s", WRONG_TYPE],
    ["VSETATTR s e {}", WRONG_TYPE],
    ["VGETATTR s e", WRONG_TYPE],
    ["VRANDMEMBER s", WRONG_TYPE],
    ["VRANDMEMBER s 0", "*0"],
    ["VISMEMBER s e", WRONG_TYPE],
    ["VRANGE s - +", WRONG_TYPE],
    ["VRANGE s a +", "-ERR invalid start range format"],
    ["VADD v VALUES 1 1 e", ":1"],
    ["GET v", WRONG_TYPE],
    ["SADD v x", WRONG_TYPE],
    ["SORT v", WRONG_TYPE],
    ["SCAN 0 TYPE vectorset COUNT 100", "*2 0 *1 v"],
    ["RENAME v w", "+OK"],
    ["VCARD w", ":1"],
    ["SET w x", "+OK"],
  ],
  ["redis"],
);

checkFacts(
  "replies in RESP3 are of its kinds",
  [
    ["CLIENT REPLY SKIP\r\nHELLO 3\r\nVADD k VALUES 2 1 0 a", "#t"],
    ["VADD k VALUES 2 1 0 a", "#f"],
    ["VADD k VALUES 2 0 1 b SETATTR {}", "#t"],
    ["VISMEMBER k a", "#t"],
    ["VSETATTR k c {}", "#f"],
    ["VREM k c", "#f"],
    ["VGETATTR k a", "_"],
    ["VGETATTR k b", "{}"],
    ["VEMB k a", "*2 ,1 ,0"],
    ["VSIM k ELE a", "*2 a b"],
    ["VSIM k ELE a WITHSCORES", "%2 a ,1 b ,0.5"],
    ["VSIM k ELE a WITHATTRIBS", "%2 a _ b {}"],
    ["VSIM k ELE a WITHSCORES WITHATTRIBS", "%2 a *2 ,1 _ b *2 ,0.5 {}"],
    ["VINFO none", "_"],
    ["VEMB none a", "_"],
    ["VRANDMEMBER none", "_"],
    ["VSIM none ELE a WITHSCORES", "*0"],
    ["VSIM k ELE a WITHSCORES FILTER 0", "%0"],
    ["VRANGE k - +", "*2 a b"],
    ["VCARD k", ":2"],
  ],
  ["redis"],
);

/** Orthogonal vectors are all equally far apart, so only a direct link leads to one. */
const AXES = Array.from({ length: 100 }, (_, axis) => axis);

checkFacts(
  "a search follows every link of a node that has very many",
  [
    ...AXES.map((axis) => {
      const values = AXES.map((other) => other === axis ? 1 : 0).join(" ");
      return [`VADD k VALUES 100 ${values} e${axis} M 100`, ":1"] as const;
    }),
    ...AXES.map((axis) =>
      [`VSIM k ELE e${axis} COUNT 1 EF 1`, `*1 e${axis}`] as const
    ),
  ],
  [],
);
