/** Replies of the `TOPK.*` commands, as recorded from Redis 8.8 with its `bf` module. */

import { checkRecorded } from "../_bf_module.ts";

checkRecorded("TOPK.RESERVE checks its arguments in order", [
  ["SET s x", "+OK"],
  ["TOPK.RESERVE s x", "-TopK: key already exists"],
  [
    "TOPK.RESERVE k 1 2",
    "-ERR wrong number of arguments for 'topk.reserve' command",
  ],
  ["TOPK.RESERVE k 0", "-TopK: invalid k"],
  ["TOPK.RESERVE k 4294967296", "-TopK: invalid k"],
  ["TOPK.RESERVE k 1 0 0 0", "-TopK: invalid width"],
  ["TOPK.RESERVE k 1 1 x 0", "-TopK: invalid depth"],
  [
    "TOPK.RESERVE k 1 1 1 0",
    "-TopK: invalid decay value. must be '<= 1' & '> 0'",
  ],
  [
    "TOPK.RESERVE k 1 1 1 1.1",
    "-TopK: invalid decay value. must be '<= 1' & '> 0'",
  ],
  [
    "TOPK.RESERVE k 1 4294967295 4294967295 1",
    "-ERR Insufficient memory to create topk data structure",
  ],
  ["TOPK.RESERVE k 3", "+OK"],
  ["TOPK.INFO k", "*8 +k :3 +width :8 +depth :7 +decay 0.9"],
  ["TYPE k", "+TopK-TYPE"],
  ["TOPK.LIST k", "*0"],
]);

checkRecorded("missing keys, other types and bad words are errors", [
  ["SET s x", "+OK"],
  ["TOPK.ADD n a", "-TopK: key does not exist"],
  [
    "TOPK.ADD s a",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "TOPK.INCRBY n a 1 b",
    "-ERR wrong number of arguments for 'topk.incrby' command",
  ],
  ["TOPK.INCRBY n a 1", "-TopK: key does not exist"],
  ["TOPK.QUERY n a", "-TopK: key does not exist"],
  [
    "TOPK.COUNT s a",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["TOPK.INFO n", "-TopK: key does not exist"],
  ["TOPK.LIST n x", "-WITHCOUNT keyword expected"],
  ["TOPK.LIST n with", "-TopK: key does not exist"],
  [
    "TOPK.LIST n withcount x",
    "-ERR wrong number of arguments for 'topk.list' command",
  ],
  ["TOPK.RESERVE k 1", "+OK"],
  [
    "TOPK.INCRBY k a 1 b 100001",
    "*2 $-1 -TopK: increment must be an integer greater or equal to 0                            and smaller or equal to 100,000",
  ],
  [
    "TOPK.INCRBY k a -1",
    "*1 -TopK: increment must be an integer greater or equal to 0                            and smaller or equal to 100,000",
  ],
  ["TOPK.LIST k WITHCOUNT", "*2 a :1"],
]);

checkRecorded("ties are expelled and listed in the order of Redis", [
  ["TOPK.RESERVE k 5 100 1 1", "+OK"],
  ["TOPK.ADD k a b c d e", "*5 $-1 $-1 $-1 $-1 $-1"],
  ["TOPK.LIST k", "*5 c e d a b"],
  ["TOPK.ADD k f g h", "*3 c e f"],
  ["TOPK.LIST k", "*5 g h d a b"],
  ["TOPK.INCRBY k x 0 y 5 z 5 w 5 v 5 u 5 t 5", "*7 $-1 g h a b d $-1"],
  ["TOPK.LIST k WITHCOUNT", "*10 w :5 u :5 v :5 y :5 z :5"],
  ["TOPK.QUERY k a y", "*2 :0 :1"],
  ["TOPK.COUNT k a y absent", "*3 :1 :5 :0"],
]);

checkRecorded("with a decay of 1, every collision lowers a count", [
  ["TOPK.RESERVE k 2 1 1 1", "+OK"],
  ["TOPK.INCRBY k a 10 b 3", "*2 $-1 $-1"],
  ["TOPK.COUNT k a b", "*2 :7 :0"],
  ["TOPK.INCRBY k b 7", "*1 $-1"],
  ["TOPK.COUNT k a b", "*2 :0 :1"],
  ["TOPK.INCRBY k c 100000", "*1 b"],
  ["TOPK.LIST k WITHCOUNT", "*4 c :100000 a :10"],
]);
