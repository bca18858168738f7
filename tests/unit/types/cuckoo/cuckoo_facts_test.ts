/** Replies of the `CF.*` commands, as recorded from Redis 8.8 with its `bf` module. */

import { checkRecorded } from "../_bf_module.ts";

checkRecorded("CF.RESERVE checks its arguments in order", [
  ["CF.RESERVE k x", "-Bad capacity"],
  [
    "CF.RESERVE k 3",
    "-Capacity must be in the range [2 * BUCKETSIZE, 1073741824]",
  ],
  [
    "CF.RESERVE k 1073741825",
    "-Capacity must be in the range [2 * BUCKETSIZE, 1073741824]",
  ],
  [
    "CF.RESERVE k 10 odd",
    "-ERR wrong number of arguments for 'cf.reserve' command",
  ],
  [
    "CF.RESERVE k 10 BUCKETSIZE 6",
    "-Capacity must be in the range [2 * BUCKETSIZE, 1073741824]",
  ],
  [
    "CF.RESERVE k 10 BUCKETSIZE 256",
    "-BUCKETSIZE: value must be in the range [1, 255]",
  ],
  [
    "CF.RESERVE k 10 MAXITERATIONS 0",
    "-MAXITERATIONS: value must be in the range [1, 65535]",
  ],
  [
    "CF.RESERVE k 10 EXPANSION 32769",
    "-EXPANSION: value must be in the range [0, 32768]",
  ],
  [
    "CF.RESERVE k 1 EXPANSION x BUCKETSIZE x MAXITERATIONS x",
    "-Couldn't parse MAXITERATIONS",
  ],
  ["CF.RESERVE k 1 EXPANSION x BUCKETSIZE x", "-Couldn't parse BUCKETSIZE"],
  ["CF.RESERVE k 1 EXPANSION x", "-Couldn't parse EXPANSION"],
  ["CF.RESERVE k 10 unknown option", "+OK"],
  ["CF.RESERVE k 10", "-ERR item exists"],
]);

checkRecorded("buckets and expansion are rounded up to powers of two", [
  ["CF.RESERVE k 100 BUCKETSIZE 3 EXPANSION 3 MAXITERATIONS 7", "+OK"],
  [
    "CF.INFO k",
    "*16 +Size :248 +Number of buckets :64 +Number of filters :1 +Number of items inserted :0 +Number of items deleted :0 +Bucket size :3 +Expansion rate :4 +Max iterations :7",
  ],
  ["CF.RESERVE expansion 10", "+OK"],
  [
    "CF.DEBUG expansion",
    "bktsize:2 buckets:8 items:0 deletes:0 filters:1 max_iterations:20 expansion:16",
  ],
  ["CF.ADD new a", ":1"],
  [
    "CF.DEBUG new",
    "bktsize:2 buckets:512 items:1 deletes:0 filters:1 max_iterations:20 expansion:1",
  ],
  ["TYPE new", "+MBbloomCF"],
  ["OBJECT ENCODING new", "raw"],
]);

checkRecorded("items are counted and deleted one by one", [
  ["CF.ADD k a", ":1"],
  ["CF.ADD k a", ":1"],
  ["CF.ADDNX k a", ":0"],
  ["CF.COUNT k a", ":2"],
  ["CF.DEL k a", ":1"],
  ["CF.DEL k b", ":0"],
  ["CF.MEXISTS k a b", "*2 :1 :0"],
  ["CF.DEL k a", ":1"],
  ["CF.EXISTS k a", ":0"],
  [
    "CF.DEBUG k",
    "bktsize:2 buckets:512 items:0 deletes:2 filters:1 max_iterations:20 expansion:1",
  ],
  ["CF.SCANDUMP k 0", "*2 :0 $-1"],
]);

checkRecorded("CF.INSERT checks its options", [
  [
    "CF.INSERT k NOCREATE ITEMS",
    "-ERR wrong number of arguments for 'cf.insert' command",
  ],
  [
    "CF.INSERT k NOCREATE CAPACITY",
    "-ERR wrong number of arguments for 'cf.insert' command",
  ],
  ["CF.INSERT k NOCREATE ITEMS a", "-ERR not found"],
  ["CF.INSERT k CAPACITY x ITEMS a", "-Bad capacity"],
  [
    "CF.INSERT k CAPACITY 3 ITEMS a",
    "-Capacity must be in the range [cf-bucket-size * 2, 1073741824]",
  ],
  ["CF.INSERT k x ITEMS a", "-Unknown argument received"],
  ["CF.INSERT k c 4 i a a", "*2 :1 :1"],
  ["CF.INSERTNX k n i a b", "*2 :0 :1"],
  [
    "CF.INFO k",
    "*16 +Size :80 +Number of buckets :2 +Number of filters :2 +Number of items inserted :3 +Number of items deleted :0 +Bucket size :2 +Expansion rate :1 +Max iterations :20",
  ],
]);

checkRecorded("a filter without expansion becomes full", [
  ["CF.RESERVE k 4 EXPANSION 0", "+OK"],
  ["CF.INSERT k ITEMS a b c d e f g", "*7 :1 :1 :1 :-1 :-1 :1 :-1"],
  ["CF.ADD k z", "-Filter is full"],
  ["CF.ADDNX k zz", "-Filter is full"],
  ["CF.INSERTNX k ITEMS a y", "*2 :0 :-1"],
]);

checkRecorded(
  "cf-max-expansions is checked before each command, and compaction frees sub-filters",
  [
    ["CONFIG SET cf-max-expansions 2", "+OK"],
    [
      "CF.INSERT k CAPACITY 4 ITEMS a b c d e f g h i j k",
      "*11 :1 :1 :1 :1 :1 :1 :1 :1 :1 :1 :1",
    ],
    ["CF.ADD k a", "-Maximum expansions reached"],
    ["CF.INSERTNX k ITEMS a", "-Maximum expansions reached"],
    [
      "CF.DEBUG k",
      "bktsize:2 buckets:2 items:11 deletes:0 filters:3 max_iterations:20 expansion:1",
    ],
    ["CF.DEL k a", ":1"],
    [
      "CF.DEBUG k",
      "bktsize:2 buckets:2 items:10 deletes:1 filters:3 max_iterations:20 expansion:1",
    ],
    ["CF.COMPACT k", "+OK"],
    [
      "CF.DEBUG k",
      "bktsize:2 buckets:2 items:10 deletes:0 filters:3 max_iterations:20 expansion:1",
    ],
    ["CF.DEL k b", ":1"],
    ["CF.DEL k c", ":1"],
    ["CF.DEL k d", ":1"],
    ["CF.DEL k e", ":1"],
    ["CF.DEL k f", ":1"],
    ["CF.DEL k g", ":1"],
    ["CF.DEL k h", ":1"],
    [
      "CF.DEBUG k",
      "bktsize:2 buckets:2 items:3 deletes:1 filters:1 max_iterations:20 expansion:1",
    ],
    ["CF.ADD k a", ":1"],
  ],
);

checkRecorded("a key that is missing or has another type", [
  ["SET s x", "+OK"],
  [
    "CF.ADD s a",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "CF.INFO s",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["CF.EXISTS s a", ":0"],
  ["CF.COUNT s a", ":0"],
  ["CF.DEL s a", "-Not found"],
  ["CF.COMPACT s", "-Cuckoo filter was not found"],
  ["CF.INFO k", "-ERR not found"],
  ["CF.DEBUG k", "-ERR not found"],
  ["CF.MEXISTS k a", "*1 :0"],
  ["CF.COUNT k a", ":0"],
  ["CF.DEL k a", "-Not found"],
  ["CF.COMPACT k", "-Cuckoo filter was not found"],
  ["CF.SCANDUMP k 0", "-ERR not found"],
  ["CF.LOADCHUNK k 2 a", "-ERR not found"],
]);

checkRecorded("iterators and chunks are checked", [
  ["CF.SCANDUMP k x", "-Invalid position"],
  ["CF.SCANDUMP k -1", "-Invalid position"],
  ["CF.LOADCHUNK k 0 a", "-Invalid position"],
  ["CF.LOADCHUNK k 1 short", "-Invalid header"],
  ["CF.INSERT k CAPACITY 4 ITEMS a", "*1 :1"],
  ["CF.LOADCHUNK k 1 a", "-ERR item exists"],
  ["CF.LOADCHUNK k -1 a", "-Couldn't load chunk!"],
  ["CF.LOADCHUNK k 3 abc", "-Couldn't load chunk!"],
  ["CF.LOADCHUNK k 6 abc", "-Couldn't load chunk!"],
  ["CF.LOADCHUNK k 5 abcd", "+OK"],
  ["CF.SCANDUMP k 1", "*2 :5 abcd"],
  ["CF.SCANDUMP k 5", "*2 :0 $-1"],
]);

checkRecorded("replies in RESP3", [
  ["CF.RESERVE k 4 EXPANSION 0", "+OK"],
  ["CF.ADD k a", "#t"],
  ["CF.ADDNX k a", "#f"],
  ["CF.INSERT k ITEMS b c d", "*3 #t #t #f"],
  ["CF.INSERTNX k ITEMS a f z", "*3 :0 :1 :-1"],
  ["CF.MEXISTS k a z", "*2 #t #f"],
  ["CF.COUNT k a", ":2"],
  ["CF.DEL k a", "#t"],
  [
    "CF.INFO k",
    "%8 +Size :60 +Number of buckets :2 +Number of filters :1 +Number of items inserted :3 +Number of items deleted :1 +Bucket size :2 +Expansion rate :0 +Max iterations :20",
  ],
  ["CF.SCANDUMP k 5", "*2 :0 _"],
], 3);
