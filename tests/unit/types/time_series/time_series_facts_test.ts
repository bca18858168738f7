/** Replies of the `TS.*` commands, as recorded from Redis 8.8 with its time series module. */

import assert from "node:assert/strict";
import type { Fact } from "../../commands/reply_facts.ts";
import { checkRecorded } from "../_bf_module.ts";
import { TypeServer } from "../_type_server.ts";

checkRecorded("TS.CREATE and TS.ALTER check their options", [
  ["SET str x", "+OK"],
  ["TS.CREATE a", "+OK"],
  ["TS.CREATE a", "-ERR TSDB: key already exists"],
  ["TS.CREATE str", "-ERR TSDB: key already exists"],
  ["TS.CREATE", "-ERR wrong number of arguments for 'ts.create' command"],
  ["TS.CREATE e RETENTION", "-ERR TSDB: Couldn't parse RETENTION"],
  ["TS.CREATE e RETENTION x", "-ERR TSDB: Couldn't parse RETENTION"],
  ["TS.CREATE e RETENTION -1", "-TSDB: Couldn't parse RETENTION"],
  ["TS.CREATE e CHUNK_SIZE", "-ERR TSDB: Couldn't parse CHUNK_SIZE"],
  ["TS.CREATE e CHUNK_SIZE x", "-ERR TSDB: Couldn't parse CHUNK_SIZE"],
  [
    "TS.CREATE e CHUNK_SIZE 50",
    "-ERR TSDB: CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]",
  ],
  [
    "TS.CREATE e ENCODING",
    "-ERR wrong number of arguments for 'ts.create' command",
  ],
  ["TS.CREATE e ENCODING x", "-ERR TSDB: unknown ENCODING parameter"],
  [
    "TS.CREATE e DUPLICATE_POLICY",
    "-ERR TSDB: Couldn't parse DUPLICATE_POLICY",
  ],
  ["TS.CREATE e DUPLICATE_POLICY x", "-ERR TSDB: Unknown DUPLICATE_POLICY"],
  ["TS.CREATE e IGNORE", "-ERR TSDB: Couldn't parse IGNORE"],
  ["TS.CREATE e IGNORE 1", "-ERR TSDB: Couldn't parse IGNORE"],
  ["TS.CREATE e IGNORE x 1", "-ERR TSDB: Couldn't parse IGNORE"],
  ["TS.CREATE e IGNORE -1 1", "-ERR TSDB: IGNORE arguments cannot be negative"],
  ["TS.CREATE e IGNORE 1 -1", "-ERR TSDB: IGNORE arguments cannot be negative"],
  ["TS.CREATE e9 IGNORE 1 nan", "-ERR TSDB: Couldn't parse IGNORE"],
  ["TS.CREATE e0 IGNORE 1 inf", "+OK"],
  ['TS.CREATE e LABELS a ""', "-ERR TSDB: Couldn't parse LABELS"],
  ['TS.CREATE e LABELS "" a', "-ERR TSDB: Couldn't parse LABELS"],
  ['TS.CREATE e LABELS a "b,c"', "-ERR TSDB: Couldn't parse LABELS"],
  ['TS.CREATE e LABELS a "b("', "-ERR TSDB: Couldn't parse LABELS"],
  ['TS.CREATE e1 LABELS "a(,=" "b=c d" x', "+OK"],
  ["TS.CREATE e2 foo UNCOMPRESSED LABELS RETENTION 5 a 1 a 2", "+OK"],
  ["TS.CREATE a RETENTION x", "-ERR TSDB: Couldn't parse RETENTION"],
  [
    'TS.CREATE e RETENTION x CHUNK_SIZE x LABELS a ""',
    "-ERR TSDB: Couldn't parse LABELS",
  ],
  [
    "TS.CREATE e ENCODING x DUPLICATE_POLICY x CHUNK_SIZE x IGNORE x",
    "-ERR TSDB: Couldn't parse CHUNK_SIZE",
  ],
  [
    "TS.CREATE e ENCODING x DUPLICATE_POLICY x IGNORE x",
    "-ERR TSDB: unknown ENCODING parameter",
  ],
  ["TS.ALTER no", "-ERR TSDB: the key does not exist"],
  [
    "TS.ALTER str",
    "-ERR WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["TS.ALTER a", "+OK"],
  ["TS.ALTER no RETENTION x", "-ERR TSDB: Couldn't parse RETENTION"],
  ["TS.ALTER e2 ENCODING COMPRESSED CHUNK_SIZE 128 IGNORE 1 2 LABELS", "+OK"],
]);

checkRecorded(
  "values are parsed strictly, and written in their shortest form",
  [
    ["SET str x", "+OK"],
    ["TS.CREATE a", "+OK"],
    ["TS.CREATE e1", "+OK"],
    ["TS.ADD str 1 1", "-ERR TSDB: the key is not a TSDB key"],
    ["TS.ADD a x 1", "-ERR TSDB: invalid timestamp"],
    [
      "TS.ADD a -1 1",
      "-ERR TSDB: invalid timestamp, must be a nonnegative integer",
    ],
    ["TS.ADD a 1 x", "-ERR TSDB: invalid value"],
    ["TS.ADD a x x", "-ERR TSDB: invalid value"],
    ["TS.ADD a 1.5 1", "-ERR TSDB: invalid timestamp"],
    ["TS.ADD a 01 1", "-ERR TSDB: invalid timestamp"],
    ["TS.ADD a +1 1", "-ERR TSDB: invalid timestamp"],
    ["TS.ADD a 1", "-ERR wrong number of arguments for 'ts.add' command"],
    ["TS.ADD n x 1", "-ERR TSDB: invalid timestamp"],
    ["TS.ADD n 1 x", "-ERR TSDB: invalid value"],
    ["TS.ADD n 1 1 RETENTION x", "-ERR TSDB: Couldn't parse RETENTION"],
    ["EXISTS n", ":0"],
    ["TS.ADD str x 1", "-ERR TSDB: invalid timestamp"],
    ["TS.ADD a 1 inf", "-ERR TSDB: invalid value"],
    ["TS.ADD a 2 -inf", "-ERR TSDB: invalid value"],
    ["TS.ADD a 3 NaN", ":3"],
    ["TS.ADD a 4 -nan", ":4"],
    ["TS.ADD a 5 1e400", "-ERR TSDB: invalid value"],
    ["TS.ADD a 6 0x10", "-ERR TSDB: invalid value"],
    ["TS.ADD a 7 +5", "-ERR TSDB: invalid value"],
    ["TS.ADD a 8 .5", "-ERR TSDB: invalid value"],
    ["TS.ADD a 9 5.", "-ERR TSDB: invalid value"],
    ["TS.ADD a 10 01", "-ERR TSDB: invalid value"],
    ['TS.ADD a 11 " 1"', "-ERR TSDB: invalid value"],
    ["TS.ADD a 12 1e-400", ":12"],
    ["TS.ADD a 13 -0", ":13"],
    ['TS.ADD a 14 ""', "-ERR TSDB: invalid value"],
    ["TS.ADD a 15 1E+3", ":15"],
    ["TS.ADD a 16 1e", "-ERR TSDB: invalid value"],
    ["TS.ADD a 17 +nan", ":17"],
    ['TS.ADD a 18 "1 "', "-ERR TSDB: invalid value"],
    ["TS.ADD a 19 4e-320", ":19"],
    [
      "TS.RANGE a - +",
      "*7 *2 :3 +NaN *2 :4 +NaN *2 :12 +0 *2 :13 +-0 *2 :15 +1000 *2 :17 +NaN *2 :19 +4E-320",
    ],
    [
      "TS.MADD e1 1 1e21 e1 2 1e20 e1 3 123456789012345678 e1 4 0.1 e1 5 0.00001 e1 6 1.5e-7 e1 7 100 e1 8 1234.5678 e1 9 1e15 e1 10 -0.25 e1 11 1e6 e1 12 0.3333333333333333 e1 13 12345678.9 e1 14 1e16 e1 15 1e17 e1 16 0.001 e1 17 1200 e1 18 1e7 e1 19 0.012 e1 20 1.5e300 e1 21 0.0001 e1 22 0.000001 e1 23 1e-7",
      "*23 :1 :2 :3 :4 :5 :6 :7 :8 :9 :10 :11 :12 :13 :14 :15 :16 :17 :18 :19 :20 :21 :22 :23",
    ],
    [
      "TS.RANGE e1 - +",
      "*23 *2 :1 +1E21 *2 :2 +1E20 *2 :3 +1.2345678901234568E17 *2 :4 +1E-1 *2 :5 +1E-5 *2 :6 +1.5E-7 *2 :7 +100 *2 :8 +1234.5678 *2 :9 +1000000000000000 *2 :10 +-2.5E-1 *2 :11 +1000000 *2 :12 +3.333333333333333E-1 *2 :13 +12345678.9 *2 :14 +1E16 *2 :15 +1E17 *2 :16 +1E-3 *2 :17 +1200 *2 :18 +10000000 *2 :19 +1.2E-2 *2 :20 +1.5E300 *2 :21 +1E-4 *2 :22 +1E-6 *2 :23 +1E-7",
    ],
  ],
);

checkRecorded("duplicates, NaN, increments and retention", [
  ["SET str x", "+OK"],
  ["TS.ADD a 3 1", ":3"],
  [
    "TS.ADD a 3 1",
    "-ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM",
  ],
  ["TS.ADD a 3 1 ON_DUPLICATE x", "-ERR TSDB: Unknown DUPLICATE_POLICY"],
  ["TS.ADD a 3 1 ON_DUPLICATE", "-ERR TSDB: Couldn't parse DUPLICATE_POLICY"],
  ["TS.ADD a 30 1 RETENTION x", ":30"],
  [
    "TS.ADD a 3 1 DUPLICATE_POLICY last",
    "-ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM",
  ],
  ["TS.ADD n1 3 1 ON_DUPLICATE x", ":3"],
  ["TS.ADD n2 3 1 ON_DUPLICATE sum", ":3"],
  ["TS.ADD q 1 nan", ":1"],
  [
    "TS.ADD q 1 1 ON_DUPLICATE sum",
    "-ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM",
  ],
  [
    "TS.ADD q 1 1 ON_DUPLICATE min",
    "-ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM",
  ],
  ["TS.ADD q 1 nan ON_DUPLICATE max", ":1"],
  ["TS.ADD q 1 1 ON_DUPLICATE first", ":1"],
  ["TS.GET q", "*2 :1 +1"],
  ["TS.ADD q 1 2 ON_DUPLICATE last", ":1"],
  ["TS.GET q", "*2 :1 +2"],
  [
    "TS.ADD q 1 nan ON_DUPLICATE sum",
    "-ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM",
  ],
  ["TS.ADD q 1 nan ON_DUPLICATE first", ":1"],
  ["TS.GET q", "*2 :1 +2"],
  ["TS.ADD q 1 nan ON_DUPLICATE last", ":1"],
  ["TS.GET q", "*2 :1 +2"],
  ["TS.ADD q2 1 nan", ":1"],
  [
    "TS.INCRBY q2 1 TIMESTAMP 5",
    "-ERR TSDB: cannot increment/decrement NaN value",
  ],
  ["TS.INCRBY q3 nan", "-ERR TSDB: invalid increase/decrease value"],
  ["EXISTS q3", ":0"],
  ["TS.INCRBY q4 x", "-ERR TSDB: invalid increase/decrease value"],
  ["EXISTS q4", ":0"],
  ["TS.INCRBY q5 1 TIMESTAMP x", "-ERR TSDB: invalid timestamp"],
  ["TS.INCRBY q6 1 TIMESTAMP 10", ":10"],
  [
    "TS.INCRBY q6 1 TIMESTAMP 9",
    "-TSDB: timestamp must be equal to or higher than the maximum existing timestamp",
  ],
  ["TS.DECRBY q6 5 TIMESTAMP 10", ":10"],
  ["TS.GET q6", "*2 :10 +-4"],
  [
    "TS.INCRBY str 1",
    "-ERR WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["TS.INCRBY q7 1e308 TIMESTAMP 1", ":1"],
  ["TS.INCRBY q7 1e308 TIMESTAMP 2", ":2"],
  ["TS.GET q7", "*2 :2 +Infinity"],
  [
    "TS.MADD no 1 1 str 1 1 a x 1 a 100 x a -1 1 a 3 1 a 200 1 no x x",
    "*8 -ERR TSDB: the key is not a TSDB key -ERR TSDB: the key is not a TSDB key -ERR TSDB: invalid timestamp -ERR TSDB: invalid value -ERR TSDB: invalid timestamp, must be a nonnegative integer -ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM :200 -ERR TSDB: invalid value",
  ],
  ["TS.MADD a 1", "-ERR wrong number of arguments for 'ts.madd' command"],
  ["TS.MADD a 1 1 a", "-ERR wrong number of arguments for 'ts.madd' command"],
  ["TS.ADD r 100 1 RETENTION 10", ":100"],
  ["TS.ADD r 90 1", ":90"],
  ["TS.ADD r 89 1", "-ERR TSDB: Timestamp is older than retention"],
  ["TS.ADD r 105 1", ":105"],
  ["TS.RANGE r - +", "*2 *2 :100 +1 *2 :105 +1"],
  ["TS.DEL r 0 95", ":1"],
  ["TS.DEL r - +", ":2"],
  ["TS.GET r", "*0"],
  ["TS.ADD r 3 1", ":3"],
  ["TS.DEL no 1 2", "-ERR TSDB: the key does not exist"],
  [
    "TS.DEL str 1 2",
    "-ERR WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["TS.DEL a x 2", "-ERR TSDB: wrong fromTimestamp"],
  ["TS.DEL a 1 x", "-ERR TSDB: wrong toTimestamp"],
  ["TS.DEL a -1 2", "-ERR TSDB: wrong fromTimestamp"],
  ["TS.DEL a 5 2", ":0"],
  ["TS.DEL a 1 2 3", "-ERR wrong number of arguments for 'ts.del' command"],
  ["TS.DEL a + -", "-ERR TSDB: wrong fromTimestamp"],
  ["TS.DEL no x 1", "-ERR TSDB: wrong fromTimestamp"],
  ["TS.GET no", "-ERR TSDB: the key does not exist"],
  [
    "TS.GET str",
    "-ERR WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["TS.GET a x", "-ERR TSDB: wrong 3rd argument"],
  ["TS.GET a LATEST x", "-ERR wrong number of arguments for 'ts.get' command"],
  ["TS.GET no x", "-ERR TSDB: the key does not exist"],
  ["TS.RANGE no - +", "-ERR TSDB: the key does not exist"],
  [
    "TS.RANGE str - +",
    "-ERR WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["TS.RANGE no x +", "-ERR TSDB: the key does not exist"],
]);

checkRecorded("range queries check their options", [
  ["TS.ADD r 3 1", ":3"],
  ["TS.RANGE r x +", "-ERR TSDB: wrong fromTimestamp"],
  ["TS.RANGE r - x", "-ERR TSDB: wrong toTimestamp"],
  ["TS.RANGE r -1 +", "-ERR TSDB: wrong fromTimestamp"],
  ["TS.RANGE r - + x", "*1 *2 :3 +1"],
  ["TS.RANGE r - + COUNT", "-ERR TSDB: COUNT argument is missing"],
  ["TS.RANGE r - + COUNT x", "-ERR TSDB: Couldn't parse COUNT"],
  ["TS.RANGE r - + COUNT 0", "-ERR TSDB: Invalid COUNT value"],
  ["TS.RANGE r - + COUNT -1", "-ERR TSDB: Invalid COUNT value"],
  ["TS.RANGE r 5 1", "*0"],
  ["TS.RANGE r - + AGGREGATION", "-ERR TSDB: Couldn't parse AGGREGATION"],
  ["TS.RANGE r - + AGGREGATION avg", "-ERR TSDB: Couldn't parse AGGREGATION"],
  ["TS.RANGE r - + AGGREGATION x 1", "-ERR TSDB: Unknown aggregation type"],
  ["TS.RANGE r - + AGGREGATION avg x", "-ERR TSDB: Couldn't parse AGGREGATION"],
  [
    "TS.RANGE r - + AGGREGATION avg 0",
    "-ERR TSDB: bucketDuration must be greater than zero",
  ],
  ["TS.RANGE r - + AGGREGATION x x", "-ERR TSDB: Couldn't parse AGGREGATION"],
  ["TS.RANGE r - + AGGREGATION x 0", "-ERR TSDB: Unknown aggregation type"],
  [
    "TS.RANGE r - + AGGREGATION avg, 1",
    "-ERR TSDB: Empty aggregation type in list",
  ],
  ['TS.RANGE r - + AGGREGATION "" 1', "-ERR TSDB: Unknown aggregation type"],
  ["TS.RANGE r - + AGGREGATION count 10 COUNT 1", "*1 *2 :0 +1"],
  [
    "TS.RANGE r - + AGGREGATION avg,avg,avg,avg,avg,avg,avg,avg,avg,avg,avg,avg,avg,avg,avg,avg,avg 1",
    "-ERR TSDB: Too many aggregation types",
  ],
  ["TS.RANGE r - + EMPTY", "*1 *2 :3 +1"],
  [
    "TS.RANGE r - + EMPTY AGGREGATION avg 1",
    "-ERR TSDB: EMPTY flag should be the 3rd or 5th flag after AGGREGATION flag",
  ],
  ["TS.RANGE r - + AGGREGATION avg 1 COUNT 1 EMPTY", "*1 *2 :3 +1"],
  [
    "TS.RANGE r - + AGGREGATION avg 1 x EMPTY",
    "-ERR TSDB: EMPTY flag should be the 3rd or 5th flag after AGGREGATION flag",
  ],
  ["TS.RANGE r - + BUCKETTIMESTAMP +", "*1 *2 :3 +1"],
  [
    "TS.RANGE r - + AGGREGATION avg 1 BUCKETTIMESTAMP",
    "-ERR wrong number of arguments for 'ts.range' command",
  ],
  [
    "TS.RANGE r - + AGGREGATION avg 1 BUCKETTIMESTAMP x",
    "-ERR TSDB: unknown BUCKETTIMESTAMP parameter",
  ],
  [
    "TS.RANGE r - + AGGREGATION avg 1 COUNT 1 BUCKETTIMESTAMP +",
    "-ERR TSDB: BUCKETTIMESTAMP flag should be the 3rd or 4th flag after AGGREGATION flag",
  ],
  [
    "TS.RANGE r - + AGGREGATION avg 5 EMPTY BUCKETTIMESTAMP high",
    "-ERR TSDB: unknown BUCKETTIMESTAMP parameter",
  ],
  [
    "TS.RANGE r - + AGGREGATION avg 5 BUCKETTIMESTAMP low",
    "-ERR TSDB: unknown BUCKETTIMESTAMP parameter",
  ],
  ["TS.RANGE r - + AGGREGATION avg 5 BUCKETTIMESTAMP MID", "*1 *2 :2 +1"],
  [
    "TS.RANGE r - + ALIGN 1",
    "-ERR TSDB: ALIGN parameter can only be used with AGGREGATION",
  ],
  [
    "TS.RANGE r - + ALIGN",
    "-ERR wrong number of arguments for 'ts.range' command",
  ],
  [
    "TS.RANGE r - + ALIGN x AGGREGATION avg 5",
    "-ERR TSDB: unknown ALIGN parameter",
  ],
  [
    "TS.RANGE r - + ALIGN -1 AGGREGATION avg 5",
    "-ERR TSDB: unknown ALIGN parameter",
  ],
  [
    "TS.RANGE r - + ALIGN start AGGREGATION avg 5",
    "-ERR TSDB: start alignment can only be used with explicit start timestamp",
  ],
  [
    "TS.RANGE r - + ALIGN + AGGREGATION avg 5",
    "-ERR TSDB: end alignment can only be used with explicit end timestamp",
  ],
  ["TS.RANGE r - + ALIGN 4 AGGREGATION avg 10", "*1 *2 :0 +1"],
  [
    "TS.RANGE r - + ALIGN 4 AGGREGATION avg 10 BUCKETTIMESTAMP +",
    "*1 *2 :10 +1",
  ],
  [
    "TS.RANGE r - + FILTER_BY_TS",
    "-ERR TSDB: FILTER_BY_TS one or more arguments are missing",
  ],
  [
    "TS.RANGE r - + FILTER_BY_TS x",
    "-ERR TSDB: FILTER_BY_TS one or more arguments are missing",
  ],
  [
    "TS.RANGE r - + FILTER_BY_TS -1",
    "-ERR TSDB: FILTER_BY_TS one or more arguments are missing",
  ],
  ["TS.RANGE r - + FILTER_BY_TS 3 3 1 x", "*1 *2 :3 +1"],
  [
    "TS.RANGE r - + FILTER_BY_VALUE 1",
    "-ERR TSDB: FILTER_BY_VALUE one or more arguments are missing",
  ],
  ["TS.RANGE r - + FILTER_BY_VALUE x 1", "-ERR TSDB: Couldn't parse MIN"],
  ["TS.RANGE r - + FILTER_BY_VALUE 1 x", "-ERR TSDB: Couldn't parse MAX"],
  ["TS.RANGE r - + FILTER_BY_VALUE -inf +inf", "*1 *2 :3 +1"],
  ["TS.RANGE r - + FILTER_BY_VALUE nan 1", "-ERR TSDB: Couldn't parse MIN"],
  ["TS.RANGE r - + FILTER_BY_VALUE 2 1", "*0"],
]);

checkRecorded("rules check their keys, and follow deletions", [
  ["SET str x", "+OK"],
  ["TS.CREATE s", "+OK"],
  ["TS.CREATE d", "+OK"],
  ["TS.CREATE d2", "+OK"],
  [
    "TS.CREATERULE s s AGGREGATION avg 1",
    "-ERR TSDB: the source key and destination key should be different",
  ],
  ["TS.CREATERULE no d AGGREGATION avg 1", "-ERR TSDB: the key does not exist"],
  ["TS.CREATERULE s no AGGREGATION avg 1", "-ERR TSDB: the key does not exist"],
  [
    "TS.CREATERULE s str AGGREGATION avg 1",
    "-ERR WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "TS.CREATERULE s d x avg 1",
    "-ERR wrong number of arguments for 'ts.createrule' command",
  ],
  ["TS.CREATERULE s d AGGREGATION x 1", "-ERR TSDB: Unknown aggregation type"],
  [
    "TS.CREATERULE s d AGGREGATION avg 0",
    "-ERR TSDB: bucketDuration must be greater than zero",
  ],
  [
    "TS.CREATERULE s d AGGREGATION avg 1 x",
    "-ERR TSDB: Couldn't parse alignTimestamp",
  ],
  [
    "TS.CREATERULE s d AGGREGATION avg 1 -1",
    "-ERR TSDB: Couldn't parse alignTimestamp",
  ],
  [
    "TS.CREATERULE s d AGGREGATION avg,min 1",
    "-ERR TSDB: CREATERULE requires exactly one aggregation type",
  ],
  [
    "TS.CREATERULE s d AGGREGATION avg 1 1 1",
    "-ERR wrong number of arguments for 'ts.createrule' command",
  ],
  [
    "TS.CREATERULE s d AGGREGATION avg",
    "-ERR wrong number of arguments for 'ts.createrule' command",
  ],
  ["TS.CREATERULE s d AGGREGATION avg 10", "+OK"],
  [
    "TS.CREATERULE s d AGGREGATION avg 10",
    "-ERR TSDB: the destination key already has a src rule",
  ],
  [
    "TS.CREATERULE d2 d AGGREGATION avg 10",
    "-ERR TSDB: the destination key already has a src rule",
  ],
  [
    "TS.CREATERULE d d2 AGGREGATION avg 10",
    "-ERR TSDB: the source key already has a source rule",
  ],
  [
    "TS.CREATERULE d2 s AGGREGATION avg 10",
    "-ERR TSDB: the destination key already has a dst rule",
  ],
  [
    "TS.CREATERULE d s AGGREGATION avg 10",
    "-ERR TSDB: the source key already has a source rule",
  ],
  ["TS.DELETERULE s d2", "-ERR TSDB: compaction rule does not exist"],
  ["TS.DELETERULE s no", "-ERR TSDB: compaction rule does not exist"],
  ["TS.DELETERULE no d", "-ERR TSDB: the key does not exist"],
  [
    "TS.DELETERULE str d",
    "-ERR WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  [
    "TS.DELETERULE s d x",
    "-ERR wrong number of arguments for 'ts.deleterule' command",
  ],
  ["TS.ALTER s RETENTION 20", "+OK"],
  ["TS.MADD s 5 1 s 15 1 s 25 1 s 38 1", "*4 :5 :15 :25 :38"],
  [
    "TS.DEL s 5 30",
    "-ERR TSDB: When a series has compactions, deleting samples or compaction buckets beyond the series retention period is not possible",
  ],
  [
    "TS.DEL s 18 30",
    "-ERR TSDB: When a series has compactions, deleting samples or compaction buckets beyond the series retention period is not possible",
  ],
  ["TS.DEL s 20 30", ":1"],
  ["TS.RANGE d - +", "*2 *2 :0 +1 *2 :10 +1"],
]);

checkRecorded("buckets with NaN and without samples", [
  ["TS.CREATE a", "+OK"],
  [
    "TS.MADD a 12 1 a 15 4 a 33 nan a 52 7 a 55 nan a 81 3",
    "*6 :12 :15 :33 :52 :55 :81",
  ],
  [
    "TS.RANGE a - + AGGREGATION min,sum,last,countnan,countall 10",
    "*4 *6 :10 +1 +5 +4 +0 +2 *6 :30 +NaN +0 +4 +1 +1 *6 :50 +7 +7 +7 +1 +2 *6 :80 +3 +3 +3 +0 +1",
  ],
  ["TS.RANGE a - + AGGREGATION count 10", "*3 *2 :10 +2 *2 :50 +1 *2 :80 +1"],
  [
    "TS.RANGE a 0 120 AGGREGATION avg,last,sum 10 EMPTY",
    "*8 *4 :10 +2.5 +4 +5 *4 :20 +NaN +4 +0 *4 :30 +NaN +4 +0 *4 :40 +NaN +4 +0 *4 :50 +7 +7 +7 *4 :60 +NaN +7 +0 *4 :70 +NaN +7 +0 *4 :80 +3 +3 +3",
  ],
  [
    "TS.REVRANGE a 0 60 AGGREGATION first,last 10 EMPTY",
    "*5 *3 :50 +7 +7 *3 :40 +NaN +7 *3 :30 +NaN +7 *3 :20 +NaN +7 *3 :10 +4 +1",
  ],
  ["TS.RANGE a 60 75 AGGREGATION sum 10 EMPTY", "*0"],
  [
    "TS.RANGE a - + FILTER_BY_TS 81 15 16 33 FILTER_BY_VALUE 0 9",
    "*2 *2 :15 +4 *2 :81 +3",
  ],
  ["TS.CREATE b", "+OK"],
  ["TS.MADD b 12 2 b 16 4 b 48 20 b 80 4", "*4 :12 :16 :48 :80"],
  [
    "TS.RANGE b 0 120 AGGREGATION twa 16 EMPTY",
    "*6 *2 :0 +3 *2 :16 +8 *2 :32 +16 *2 :48 +16 *2 :64 +8 *2 :80 +4",
  ],
  [
    "TS.RANGE b 20 72 AGGREGATION twa 8 EMPTY",
    "*8 *2 :16 +7 *2 :24 +10 *2 :32 +14 *2 :40 +18 *2 :48 +18 *2 :56 +14 *2 :64 +10 *2 :72 +8",
  ],
  [
    "TS.REVRANGE b 14 56 ALIGN + AGGREGATION twa 8 BUCKETTIMESTAMP ~",
    "*2 *2 :52 +18 *2 :20 +6",
  ],
  ["TS.RANGE b 82 99 AGGREGATION twa 10 EMPTY", "*0"],
  ["TS.MADD b 101 1e308 b 102 1.5e308", "*2 :101 :102"],
  ["TS.RANGE b 100 + AGGREGATION avg,sum 10", "*1 *3 :100 +1.25E308 +Infinity"],
]);

checkRecorded("LATEST reports the open bucket", [
  ["TS.CREATE s", "+OK"],
  ["TS.CREATE d", "+OK"],
  ["TS.MADD s 1 1 s 12 2", "*2 :1 :12"],
  ["TS.CREATERULE s d AGGREGATION sum 10", "+OK"],
  ["TS.GET d LATEST", "*0"],
  ["TS.MADD s 2 4 s 15 8", "*2 :2 :15"],
  ["TS.RANGE d - + LATEST", "*2 *2 :0 +5 *2 :10 +8"],
  ["TS.ADD s 13 16", ":13"],
  ["TS.GET d LATEST", "*2 :10 +26"],
  ["TS.GET d", "*2 :0 +5"],
  ["TS.ADD s 45 1", ":45"],
  ["TS.REVRANGE d - + LATEST COUNT 2", "*2 *2 :40 +1 *2 :10 +26"],
  ["TS.RANGE d 0 39 LATEST AGGREGATION max 100", "*1 *2 :0 +26"],
  ["TS.DEL s 40 50", ":1"],
  ["TS.RANGE d - +", "*1 *2 :0 +5"],
  ["TS.GET d LATEST", "*2 :10 +26"],
]);

Deno.test("TS.INFO and samples have the shapes of each protocol", async () => {
  const server = await TypeServer.start();
  for (
    const command of [
      "TS.CREATE s RETENTION 99 CHUNK_SIZE 64 IGNORE 5 2.5 LABELS x y",
      "TS.CREATE d",
      "TS.CREATERULE s d AGGREGATION std.p 50 3",
      "TS.MADD s 100 0.5 s 110 nan",
    ]
  ) server.run(command);
  const check = (facts: readonly Fact[]): void => {
    for (const [command, expected] of facts) {
      assert.equal(
        server.reply(command).replace(/\+memoryUsage :\d+ /, ""),
        expected,
      );
    }
  };
  check([[
    "TS.INFO s DEBUG",
    "*32 +totalSamples :2 +firstTimestamp :100 +lastTimestamp :110 +retentionTime :99 +chunkCount :1 +chunkSize :64 +chunkType +compressed +duplicatePolicy +block +labels *1 *2 x y +sourceKey $-1 +rules *1 *4 d :50 +STD.P :3 +ignoreMaxTimeDiff :5 +ignoreMaxValDiff 2.5 +keySelfName s +Chunks *1 *10 +startTimestamp :100 +endTimestamp :110 +samples :2 +size :64 +bytesPerSample 32",
  ]]);
  server.run("HELLO 3");
  check([
    [
      "TS.INFO s DEBUG",
      "%16 +totalSamples :2 +firstTimestamp :100 +lastTimestamp :110 +retentionTime :99 +chunkCount :1 +chunkSize :64 +chunkType +compressed +duplicatePolicy +block +labels %1 x y +sourceKey _ +rules %1 d *3 :50 +STD.P :3 +ignoreMaxTimeDiff :5 +ignoreMaxValDiff ,2.5 +keySelfName s +Chunks *1 %5 +startTimestamp :100 +endTimestamp :110 +samples :2 +size :64 +bytesPerSample ,32",
    ],
    [
      "TS.INFO d",
      "%14 +totalSamples :1 +firstTimestamp :53 +lastTimestamp :53 +retentionTime :0 +chunkCount :1 +chunkSize :4096 +chunkType +compressed +duplicatePolicy +block +labels %0 +sourceKey s +rules %0 +ignoreMaxTimeDiff :0 +ignoreMaxValDiff ,0",
    ],
    ["TS.GET s", "*2 :110 ,nan"],
    [
      "TS.RANGE s - + AGGREGATION min,countnan 10",
      "*2 *3 :100 ,0.5 ,0 *3 :110 ,nan ,1",
    ],
  ]);
});
