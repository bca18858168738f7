/** Replies of the `TDIGEST.*` commands, as recorded from Redis 8.8 with its `bf` module. */

import { checkRecorded } from "../_bf_module.ts";

checkRecorded("TDIGEST.CREATE and TDIGEST.ADD check their arguments in order", [
  ["SET s x", "+OK"],
  [
    "TDIGEST.CREATE s",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "TDIGEST.CREATE t x",
    "-ERR wrong number of arguments for 'tdigest.create' command",
  ],
  ["TDIGEST.CREATE t x 1", "-ERR T-Digest: wrong keyword"],
  [
    "TDIGEST.CREATE t COMPRESSION 1.5",
    "-ERR T-Digest: error parsing compression parameter",
  ],
  [
    "TDIGEST.CREATE t COMPRESSION 0",
    "-ERR T-Digest: compression parameter needs to be a positive integer",
  ],
  [
    "TDIGEST.CREATE t COMPRESSION 1000000000000",
    "-ERR T-Digest: allocation failed",
  ],
  ["TDIGEST.ADD t x", "-ERR T-Digest: key does not exist"],
  ["TDIGEST.RESET t", "-ERR T-Digest: key does not exist"],
  ["TDIGEST.CREATE t", "+OK"],
  ["TDIGEST.CREATE t x y", "-ERR T-Digest: key already exists"],
  ["TDIGEST.ADD t 1 nan", "-ERR T-Digest: error parsing val parameter"],
  [
    "TDIGEST.ADD t 1 -inf",
    "-ERR T-Digest: val parameter needs to be a finite number",
  ],
  ["TDIGEST.ADD t 1e400", "-ERR T-Digest: error parsing val parameter"],
  [
    "TDIGEST.INFO t",
    "*18 +Compression :100 +Capacity :610 +Merged nodes :0 +Unmerged nodes :0 +Merged weight :0 +Unmerged weight :0 +Observations :0 +Total compressions :0 +Memory usage :9840",
  ],
  ["TYPE t", "+TDIS-TYPE"],
]);

checkRecorded("an empty digest has no estimates", [
  ["TDIGEST.CREATE t", "+OK"],
  ["TDIGEST.ADD t 1 2", "+OK"],
  ["TDIGEST.RESET t", "+OK"],
  ["TDIGEST.MIN t", "nan"],
  ["TDIGEST.MAX t", "nan"],
  ["TDIGEST.QUANTILE t 0 0.5", "*2 nan nan"],
  ["TDIGEST.CDF t 1", "*1 nan"],
  ["TDIGEST.RANK t 1", "*1 :-2"],
  ["TDIGEST.REVRANK t 1", "*1 :-2"],
  ["TDIGEST.BYRANK t 0", "*1 nan"],
  ["TDIGEST.BYREVRANK t 0", "*1 nan"],
  ["TDIGEST.TRIMMED_MEAN t 0 1", "nan"],
]);

checkRecorded("estimates check their arguments", [
  ["TDIGEST.QUANTILE t x", "-ERR T-Digest: key does not exist"],
  ["TDIGEST.CREATE t", "+OK"],
  ["TDIGEST.QUANTILE t x", "-ERR T-Digest: error parsing quantile"],
  ["TDIGEST.QUANTILE t 0 2", "-ERR T-Digest: quantile should be in [0,1]"],
  ["TDIGEST.CDF t nan", "-ERR T-Digest: error parsing cdf"],
  ["TDIGEST.RANK t x", "-ERR T-Digest: error parsing value"],
  ["TDIGEST.BYRANK t 1.5", "-ERR T-Digest: error parsing rank"],
  ["TDIGEST.BYREVRANK t -1", "-ERR T-Digest: rank needs to be non negative"],
  [
    "TDIGEST.TRIMMED_MEAN t x x",
    "-ERR T-Digest: error parsing low_cut_percentile",
  ],
  [
    "TDIGEST.TRIMMED_MEAN t 2 x",
    "-ERR T-Digest: error parsing high_cut_percentile",
  ],
  [
    "TDIGEST.TRIMMED_MEAN t 0 2",
    "-ERR T-Digest: low_cut_percentile and high_cut_percentile should be in [0,1]",
  ],
  [
    "TDIGEST.TRIMMED_MEAN t 0.5 0.5",
    "-ERR T-Digest: low_cut_percentile should be lower than high_cut_percentile",
  ],
]);

checkRecorded("few observations give exact answers", [
  ["TDIGEST.CREATE t", "+OK"],
  ["TDIGEST.ADD t 3 1 2 2 5 0.1", "+OK"],
  [
    "TDIGEST.INFO t",
    "*18 +Compression :100 +Capacity :610 +Merged nodes :0 +Unmerged nodes :6 +Merged weight :0 +Unmerged weight :6 +Observations :6 +Total compressions :0 +Memory usage :9840",
  ],
  ["TDIGEST.MIN t", "0.1"],
  ["TDIGEST.MAX t", "5"],
  ["TDIGEST.QUANTILE t 0 0.2 0.5 0.7 1 0.3", "*6 0.1 1 2 3 5 1"],
  [
    "TDIGEST.CDF t -inf 0.1 1 2 2.5 5 6",
    "*7 0 0.08333333333333333 0.25 0.5 0.6666666666666666 0.9166666666666666 1",
  ],
  ["TDIGEST.RANK t 0 0.1 1 2 2.5 5 6", "*7 :-1 :0 :1 :3 :4 :5 :6"],
  ["TDIGEST.REVRANK t 0 0.1 1 2 2.5 5 6", "*7 :6 :5 :4 :3 :2 :0 :-1"],
  ["TDIGEST.BYRANK t 0 1 4 5 6", "*5 0.1 1 3 5 inf"],
  ["TDIGEST.BYREVRANK t 0 1 4 5 6", "*5 5 3 1 0.1 -inf"],
  ["TDIGEST.TRIMMED_MEAN t 0.1 0.6", "1.275"],
]);

checkRecorded("a full digest is compressed, and estimates are interpolated", [
  ["TDIGEST.CREATE t COMPRESSION 1", "+OK"],
  ["TDIGEST.ADD t 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16", "+OK"],
  [
    "TDIGEST.INFO t",
    "*18 +Compression :1 +Capacity :16 +Merged nodes :3 +Unmerged nodes :1 +Merged weight :15 +Unmerged weight :1 +Observations :16 +Total compressions :1 +Memory usage :336",
  ],
  [
    "TDIGEST.QUANTILE t 0.01 0.1 0.5 0.9",
    "*4 1 1.6428571428571428 8.5 15.357142857142858",
  ],
  [
    "TDIGEST.CDF t 1 2 8 15 16",
    "*5 0.03125 0.12083333333333333 0.4708333333333333 0.8791666666666667 0.96875",
  ],
  ["TDIGEST.RANK t 1 2 8 15 16", "*5 :0 :2 :8 :14 :15"],
  ["TDIGEST.BYRANK t 1 8 14 15", "*4 1 8.5 14.928571428571429 16"],
]);

checkRecorded("TDIGEST.MERGE checks its arguments in order", [
  ["SET s x", "+OK"],
  [
    "TDIGEST.MERGE s x n",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["TDIGEST.MERGE d x n", "-ERR T-Digest: error parsing numkeys"],
  [
    "TDIGEST.MERGE d 0 n",
    "-ERR T-Digest: numkeys needs to be a positive integer",
  ],
  [
    "TDIGEST.MERGE d 2 n",
    "-ERR wrong number of arguments for 'tdigest.merge' command",
  ],
  ["TDIGEST.MERGE d 1 n x", "-ERR T-Digest: wrong keyword"],
  [
    "TDIGEST.MERGE d 1 n COMPRESSION",
    "-ERR wrong number of arguments for 'tdigest.merge' command",
  ],
  [
    "TDIGEST.MERGE d 1 n COMPRESSION 0",
    "-ERR T-Digest: compression parameter needs to be a positive integer",
  ],
  ["TDIGEST.MERGE d 1 d", "-ERR T-Digest: key does not exist"],
  [
    "TDIGEST.MERGE d 1 s",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["TDIGEST.CREATE t", "+OK"],
  [
    "TDIGEST.MERGE d 1 t COMPRESSION 1000000000000",
    "-ERR T-Digest: allocation of destination digest failed",
  ],
  ["TDIGEST.MERGE d 1 t x OVERRIDE", "+OK"],
]);

checkRecorded(
  "TDIGEST.MERGE keeps the destination and its compression unless it overrides them",
  [
    ["TDIGEST.CREATE a COMPRESSION 50", "+OK"],
    ["TDIGEST.CREATE b COMPRESSION 200", "+OK"],
    ["TDIGEST.ADD a 1 2 3", "+OK"],
    ["TDIGEST.ADD b 4 5", "+OK"],
    ["TDIGEST.MERGE d 2 a b", "+OK"],
    [
      "TDIGEST.INFO d",
      "*18 +Compression :200 +Capacity :1210 +Merged nodes :3 +Unmerged nodes :2 +Merged weight :3 +Unmerged weight :2 +Observations :5 +Total compressions :1 +Memory usage :19440",
    ],
    ["TDIGEST.MERGE a 2 a b", "+OK"],
    [
      "TDIGEST.INFO a",
      "*18 +Compression :50 +Capacity :310 +Merged nodes :6 +Unmerged nodes :2 +Merged weight :6 +Unmerged weight :2 +Observations :8 +Total compressions :2 +Memory usage :5040",
    ],
    ["EXPIRE a 100", ":1"],
    ["TDIGEST.MERGE a 1 b OVERRIDE", "+OK"],
    [
      "TDIGEST.INFO a",
      "*18 +Compression :200 +Capacity :1210 +Merged nodes :0 +Unmerged nodes :2 +Merged weight :0 +Unmerged weight :2 +Observations :2 +Total compressions :0 +Memory usage :19440",
    ],
    ["TTL a", ":-1"],
  ],
);
