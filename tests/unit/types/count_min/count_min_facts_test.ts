/** Replies of the `CMS.*` commands, as recorded from Redis 8.8 with its `bf` module. */

import { checkRecorded } from "../_bf_module.ts";

checkRecorded("CMS.INITBYDIM checks the key, then the dimensions", [
  ["CMS.INITBYDIM k 0 0", "-CMS: invalid width"],
  ["CMS.INITBYDIM k 1 x", "-CMS: invalid depth"],
  ["CMS.INITBYDIM k 4294967296 4294967296", "-CMS: invalid init arguments"],
  [
    "CMS.INITBYDIM k 100000000000 100000",
    "-CMS: Insufficient memory to create the key",
  ],
  ["CMS.INITBYDIM k 3 2", "+OK"],
  ["CMS.INITBYDIM k x x", "-CMS: key already exists"],
  ["CMS.INFO k", "*6 +width :3 +depth :2 +count :0"],
  ["TYPE k", "+CMSk-TYPE"],
  ["SET s x", "+OK"],
  ["CMS.INITBYDIM s 3 2", "-CMS: key already exists"],
]);

checkRecorded("CMS.INITBYPROB computes the depth in single precision", [
  ["CMS.INITBYPROB k 1 1", "-CMS: invalid overestimation value"],
  ["CMS.INITBYPROB k 0.1 0", "-CMS: invalid prob value"],
  ["CMS.INITBYPROB k 1e-300 0.1", "-CMS: invalid init arguments"],
  ["CMS.INITBYPROB k 1e-15 0.1", "-CMS: Insufficient memory to create the key"],
  ["CMS.INITBYPROB k 0.1 1e-300", "-CMS: invalid init arguments"],
  ["CMS.INITBYPROB k 0.1 0.99999999999", "-CMS: invalid init arguments"],
  ["CMS.INITBYPROB a 0.001 0.01", "+OK"],
  ["CMS.INFO a", "*6 +width :2000 +depth :7 +count :0"],
  ["CMS.INITBYPROB b 0.3 0.125", "+OK"],
  ["CMS.INFO b", "*6 +width :7 +depth :3 +count :0"],
  ["CMS.INITBYPROB c 0.3 0.124999999999", "+OK"],
  ["CMS.INFO c", "*6 +width :7 +depth :3 +count :0"],
]);

checkRecorded("CMS.INCRBY checks all increments before it counts", [
  ["CMS.INCRBY k a x", "-CMS: key does not exist"],
  ["CMS.QUERY k a", "-CMS: key does not exist"],
  ["CMS.INFO k", "-CMS: key does not exist"],
  ["CMS.INITBYDIM k 3 2", "+OK"],
  [
    "CMS.INCRBY k a 1 b",
    "-ERR wrong number of arguments for 'cms.incrby' command",
  ],
  ["CMS.INCRBY k a 1 b x", "-CMS: Cannot parse number"],
  ["CMS.INCRBY k a -1 b x", "-CMS: Number cannot be negative"],
  ["CMS.INCRBY k a 5 b 7 a 0", "*3 :5 :7 :5"],
  ["CMS.QUERY k a b c d e f", "*6 :5 :7 :7 :7 :7 :0"],
  ["CMS.INFO k", "*6 +width :3 +depth :2 +count :12"],
]);

checkRecorded("counters saturate, and the total count wraps", [
  ["CMS.INITBYDIM k 3 2", "+OK"],
  ["CMS.INCRBY k a 4294967294", "*1 :4294967294"],
  ["CMS.INCRBY k a 1 b 1", "*2 -CMS: INCRBY overflow :1"],
  ["CMS.INCRBY k a 4294967297", "*1 -CMS: INCRBY overflow"],
  ["CMS.QUERY k a b", "*2 :4294967295 :1"],
  ["CMS.INFO k", "*6 +width :3 +depth :2 +count :8589934593"],
  ["CMS.INCRBY k a 9223372036854775807", "*1 -CMS: INCRBY overflow"],
  ["CMS.INFO k", "*6 +width :3 +depth :2 +count :-9223372028264841216"],
  ["CMS.MERGE k 1 k", "-CMS: MERGE overflow"],
]);

checkRecorded("CMS.MERGE checks its arguments in order", [
  ["CMS.MERGE k x a", "-CMS: key does not exist"],
  ["CMS.INITBYDIM k 3 2", "+OK"],
  ["CMS.INITBYDIM wide 4 2", "+OK"],
  ["SET s x", "+OK"],
  ["CMS.MERGE k x a", "-CMS: invalid numkeys"],
  ["CMS.MERGE k 0 a", "-CMS: Number of keys must be positive"],
  ["CMS.MERGE k 2 a", "-CMS: wrong number of keys"],
  ["CMS.MERGE k 1 a WEIGHTS", "-CMS: wrong number of keys/weights"],
  ["CMS.MERGE k 1 WEIGHTS 1", "-CMS: wrong number of keys/weights"],
  ["CMS.MERGE k 1 a WEIGHTS x", "-CMS: invalid weight value"],
  ["CMS.MERGE k 1 a", "-CMS: key does not exist"],
  [
    "CMS.MERGE k 1 s",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["CMS.MERGE k 2 wide a WEIGHTS 1 x", "-CMS: width/depth is not equal"],
  ["CMS.MERGE k 2 wide a", "-CMS: width/depth is not equal"],
]);

checkRecorded(
  "CMS.MERGE takes negative weights and its own destination, and refuses sums out of range",
  [
    ["CMS.INITBYDIM k 3 2", "+OK"],
    ["CMS.INITBYDIM a 3 2", "+OK"],
    ["CMS.INCRBY a a 5 b 7", "*2 :5 :7"],
    ["CMS.MERGE k 2 a a WEIGHTS -1 3", "+OK"],
    ["CMS.MERGE k 2 k a", "+OK"],
    ["CMS.QUERY k a b", "*2 :15 :21"],
    ["CMS.MERGE k 1 a WEIGHTS -1", "-CMS: MERGE overflow"],
    ["CMS.MERGE k 1 a WEIGHTS 400000000", "-CMS: MERGE overflow"],
    [
      "CMS.MERGE k 2 a a WEIGHTS 9223372036854775807 -9223372036854775807",
      "-CMS: MERGE overflow",
    ],
    ["CMS.INFO k", "*6 +width :3 +depth :2 +count :36"],
    ["CMS.MERGE k 2 a a WEIGHTS 1000000000000 -999999999999", "+OK"],
    ["CMS.INFO k", "*6 +width :3 +depth :2 +count :12"],
  ],
);

checkRecorded("replies in RESP3", [
  ["CMS.INITBYDIM k 3 2", "+OK"],
  ["CMS.INCRBY k a 5", "*1 :5"],
  ["CMS.QUERY k a", "*1 :5"],
  ["CMS.INFO k", "%3 +width :3 +depth :2 +count :5"],
], 3);
