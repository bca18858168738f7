/** Forms of the commands on hashes, lists, sets, sorted sets, positions, streams and arrays. */

import {
  each,
  type Fixture,
  type Form,
  forms,
  large,
  REBUILDS,
  small,
} from "./form.ts";

const THOUSAND = "1,000 elements";

/** A small and a large fixture, made by a command with these arguments for each element. */
function bothSizes(command: string, element: string): [Fixture, Fixture] {
  return [
    small("", `${command} ${each(element, 16)}`),
    large(THOUSAND, `${command} ${each(element, 1000)}`),
  ];
}

/** A fixture with further commands for each key. */
function plus(fixture: Fixture, ...setup: string[]): Fixture {
  return { ...fixture, setup: [...fixture.setup, ...setup] };
}

const [HASHES, LARGE_HASHES] = bothSizes("HSET k:#", "f:@ 1@");
const EXPIRING_FIELDS = plus(
  HASHES,
  `HEXPIRE k:# 9000 FIELDS 16 ${each("f:@", 16)}`,
);
const HASH: readonly Form[] = [
  ...[HASHES, LARGE_HASHES].flatMap((fixture) => [
    ...forms(fixture, [
      "HGET k:# f:@",
      "HSET k:# f:@ value",
      "HSET k:# f:1 one f:5 two f:9 three f:@ four",
      "HMGET k:# f:1 f:5 f:9 f:@",
      "HINCRBY k:# f:@ 1",
      "HGETALL k:#",
      "HSCAN k:# 0",
    ]),
    ...forms(fixture, ["HSET k:# new:@ value", "HDEL k:# f:@"], REBUILDS),
  ]),
  ...forms(HASHES, [
    "HMSET k:# f:1 one f:@ two",
    "HIMPORT PREPARE u a b c d; HIMPORT SET d:# u 1 2 3 @",
    "HEXISTS k:# f:@",
    "HINCRBYFLOAT k:# f:@ 0.1",
    "HKEYS k:#",
    "HVALS k:#",
    "HLEN k:#",
    "HSTRLEN k:# f:@",
    "HRANDFIELD k:#",
    "HRANDFIELD k:# 4 WITHVALUES",
    "HEXPIRE k:# 9000 FIELDS 1 f:@",
    "HPEXPIRE k:# 9000000 FIELDS 1 f:@",
    "HEXPIREAT k:# 4000000000 FIELDS 1 f:@",
    "HPEXPIREAT k:# 4000000000000 FIELDS 1 f:@",
    "HGETEX k:# EX 9000 FIELDS 1 f:@",
    "HSETEX k:# EX 9000 FIELDS 1 f:@ value",
  ]),
  ...forms(HASHES, [
    "HSETNX k:# new:@ value",
    "HGETDEL k:# FIELDS 1 f:@",
  ], REBUILDS),
  ...forms(EXPIRING_FIELDS, [
    "HTTL k:# FIELDS 1 f:@",
    "HPTTL k:# FIELDS 1 f:@",
    "HEXPIRETIME k:# FIELDS 1 f:@",
    "HPEXPIRETIME k:# FIELDS 1 f:@",
  ]),
  ...forms(EXPIRING_FIELDS, ["HPERSIST k:# FIELDS 1 f:@"], REBUILDS),
];

const [LISTS, LARGE_LISTS] = bothSizes("RPUSH k:#", "item:@");
const LIST: readonly Form[] = [
  ...[LISTS, LARGE_LISTS].flatMap((fixture) => [
    ...forms(fixture, [
      "LINDEX k:# @",
      "LSET k:# @ other",
      "LRANGE k:# 0 99",
      "LPOS k:# item:@",
    ]),
    ...forms(fixture, [
      "LPUSH k:# item",
      "RPUSH k:# item",
      "LPOP k:#",
      "RPOP k:#",
      "LREM k:# 1 item:@",
    ], REBUILDS),
  ]),
  ...forms(LISTS, ["LLEN k:#", "LPUSH k:# item; LTRIM k:# 0 15"]),
  ...forms(LISTS, [
    "RPUSH k:# one two three four",
    "LPUSHX k:# item",
    "RPUSHX k:# item",
    "LINSERT k:# BEFORE item:@ other",
    "LPOP k:# 2",
    "LTRIM k:# 1 -1",
    "LMPOP 1 k:# LEFT",
    "LMOVE k:# d:# LEFT RIGHT",
    "LMOVEM k:# d:# LEFT RIGHT COUNT 2 BULK",
    "RPOPLPUSH k:# d:#",
    "BLPOP k:# 1",
    "BRPOP k:# 1",
    "BLMPOP 1 1 k:# LEFT",
    "BLMOVE k:# d:# LEFT RIGHT 1",
    "BLMOVEM k:# d:# LEFT RIGHT 1 COUNT 2 BULK",
    "BRPOPLPUSH k:# d:# 1",
  ], REBUILDS),
];

const [SETS, LARGE_SETS] = bothSizes("SADD k:#", "m:@");
const INTEGER_SETS = small("integers", `SADD k:# ${each("@", 16)}`);
const SET_PAIRS = plus(SETS, `SADD j:# ${each("m:@", 16, 8)}`);
const EXPIRING_MEMBERS = plus(
  SETS,
  `SEXPIRE k:# 9000 MEMBERS 16 ${each("m:@", 16)}`,
);
const SET: readonly Form[] = [
  ...[SETS, LARGE_SETS].flatMap((fixture) => [
    ...forms(fixture, [
      "SISMEMBER k:# m:@",
      "SMEMBERS k:#",
      "SRANDMEMBER k:#",
      "SSCAN k:# 0",
    ]),
    ...forms(fixture, ["SADD k:# new:@", "SREM k:# m:@", "SPOP k:#"], REBUILDS),
  ]),
  ...forms(INTEGER_SETS, ["SISMEMBER k:# @", "SMEMBERS k:#"]),
  ...forms(INTEGER_SETS, ["SADD k:# 10@"], REBUILDS),
  ...forms(SETS, [
    "SCARD k:#",
    "SMISMEMBER k:# m:1 m:5 other m:@",
    "SRANDMEMBER k:# 4",
    "SADDEX k:# EX 9000 MEMBERS 1 m:@",
    "SEXPIRE k:# 9000 MEMBERS 1 m:@",
    "SPEXPIRE k:# 9000000 MEMBERS 1 m:@",
    "SEXPIREAT k:# 4000000000 MEMBERS 1 m:@",
    "SPEXPIREAT k:# 4000000000000 MEMBERS 1 m:@",
  ]),
  ...forms(SETS, [
    "SADD k:# a:@ b:@ c:@ d:@",
    "SPOP k:# 2",
    "SMOVE k:# d:# m:@",
  ], REBUILDS),
  ...forms(SET_PAIRS, [
    "SINTER k:# j:#",
    "SUNION k:# j:#",
    "SDIFF k:# j:#",
    "SINTERCARD 2 k:# j:#",
    "SUNIONCARD 2 k:# j:#",
    "SDIFFCARD 2 k:# j:#",
    "SINTERSTORE d:# k:# j:#",
    "SUNIONSTORE d:# k:# j:#",
    "SDIFFSTORE d:# k:# j:#",
  ]),
  ...forms(EXPIRING_MEMBERS, [
    "STTL k:# MEMBERS 1 m:@",
    "SPTTL k:# MEMBERS 1 m:@",
    "SEXPIRETIME k:# MEMBERS 1 m:@",
    "SPEXPIRETIME k:# MEMBERS 1 m:@",
  ]),
  ...forms(EXPIRING_MEMBERS, ["SPERSIST k:# MEMBERS 1 m:@"], REBUILDS),
];

const [ZSETS, LARGE_ZSETS] = bothSizes("ZADD k:#", "@ m:@");
const FRACTIONS = small("fractions", `ZADD k:# ${each("@.37 m:@", 16)}`);
const EQUAL_SCORES = small("", `ZADD k:# ${each("0 m:@", 16)}`);
const ZSET_PAIRS = plus(ZSETS, `ZADD j:# ${each("@ m:@", 16, 8)}`);
const SORTED_SET: readonly Form[] = [
  ...[ZSETS, LARGE_ZSETS].flatMap((fixture) => [
    ...forms(fixture, [
      "ZSCORE k:# m:@",
      "ZINCRBY k:# 1.5 m:@",
      "ZRANK k:# m:@",
      "ZREVRANK k:# m:@",
      "ZCOUNT k:# 2 @",
      "ZRANGE k:# 0 9",
      "ZRANGE k:# 0 9 WITHSCORES",
      "ZRANGEBYSCORE k:# @ +inf LIMIT 0 10",
      "ZSCAN k:# 0",
    ]),
    ...forms(fixture, [
      "ZADD k:# @ new:@",
      "ZADD k:# % m:@",
      "ZREM k:# m:@",
      "ZPOPMIN k:#",
      "ZREMRANGEBYSCORE k:# @ @",
    ], REBUILDS),
  ]),
  ...forms(FRACTIONS, ["ZSCORE k:# m:@", "ZRANGE k:# 0 9 WITHSCORES"]),
  ...forms(ZSETS, [
    "ZCARD k:#",
    "ZMSCORE k:# m:1 m:5 m:9 m:@",
    "ZRANDMEMBER k:#",
    "ZRANGE k:# 12 2 BYSCORE REV",
    "ZREVRANGE k:# 0 9 WITHSCORES",
    "ZREVRANGEBYSCORE k:# 12 2",
    "ZRANGESTORE d:# k:# 0 9",
  ]),
  ...forms(ZSETS, [
    "ZADD k:# GT CH % m:@",
    "ZADD k:# 1 a:@ 5 b:@ 9 c:@ @ d:@",
    "ZPOPMAX k:#",
    "ZMPOP 1 k:# MIN",
    "ZREMRANGEBYRANK k:# 0 0",
    "ZMOVE k:# d:# MIN",
    "ZMOVEMEMBER k:# d:# MEMBERS 1 m:@",
    "BZPOPMIN k:# 1",
    "BZPOPMAX k:# 1",
    "BZMPOP 1 1 k:# MIN",
    "BZMOVE k:# d:# MIN 1",
  ], REBUILDS),
  ...forms(EQUAL_SCORES, [
    "ZRANGEBYLEX k:# [m:1 [m:5",
    "ZREVRANGEBYLEX k:# [m:5 [m:1",
    "ZLEXCOUNT k:# [m:1 [m:5",
  ]),
  ...forms(EQUAL_SCORES, ["ZREMRANGEBYLEX k:# [m:@ [m:@"], REBUILDS),
  ...forms(ZSET_PAIRS, [
    "ZINTER 2 k:# j:#",
    "ZUNION 2 k:# j:# WITHSCORES",
    "ZDIFF 2 k:# j:#",
    "ZINTERCARD 2 k:# j:#",
    "ZINTERSTORE d:# 2 k:# j:#",
    "ZUNIONSTORE d:# 2 k:# j:#",
    "ZDIFFSTORE d:# 2 k:# j:#",
  ]),
];

const [PLACES, LARGE_PLACES] = bothSizes("GEOADD k:#", "13.@1 52.@7 m:@");
const GEO: readonly Form[] = [
  ...forms(PLACES, ["GEOADD k:# 13.%3 52.%9 new:@"], REBUILDS),
  ...forms(LARGE_PLACES, ["GEOADD k:# 13.%3 52.%9 m:@"], REBUILDS),
  ...forms(PLACES, [
    "GEOPOS k:# m:@",
    "GEODIST k:# m:1 m:@ km",
    "GEOHASH k:# m:@",
    "GEORADIUS k:# 13.2 52.2 20 km",
    "GEORADIUS_RO k:# 13.2 52.2 20 km",
    "GEORADIUSBYMEMBER k:# m:@ 20 km",
    "GEORADIUSBYMEMBER_RO k:# m:@ 20 km",
    "GEOSEARCH k:# FROMMEMBER m:@ BYBOX 40 40 km WITHCOORD",
    "GEOSEARCHSTORE d:# k:# FROMMEMBER m:@ BYRADIUS 20 km",
  ]),
  ...forms(LARGE_PLACES, [
    "GEOSEARCH k:# FROMLONLAT 13.5 52.5 BYRADIUS 3 km ASC COUNT 10 WITHDIST",
  ]),
];

const STREAMS = small(
  "",
  ...Array.from({ length: 16 }, (_, at) => `XADD k:# 1-${at} field value`),
  "XGROUP CREATE k:# group 0",
);
const PENDING = plus(STREAMS, "XREADGROUP GROUP group reader STREAMS k:# >");
const STREAM: readonly Form[] = [
  ...forms(STREAMS, [
    "XADD k:# MAXLEN ~ 100 * field value",
    "XLEN k:#",
    "XRANGE k:# - + COUNT 10",
    "XREVRANGE k:# + - COUNT 10",
    "XREAD COUNT 10 STREAMS k:# 0",
    "XSETID k:# 2-0",
    "XINFO STREAM k:#",
    "XGROUP SETID k:# group 0",
    "XCFGSET k:# IDMP-MAXSIZE 100",
    "XIDMPRECORD k:# producer id:@ 1-@",
  ]),
  ...forms(STREAMS, [
    "XADD k:# * field value",
    "XADD k:# * a one b two c three d four",
    "XDEL k:# 1-@",
    "XDELEX k:# IDS 1 1-@",
    "XADD k:# * field value; XTRIM k:# MAXLEN 16",
    "XREADGROUP GROUP group reader COUNT 1 STREAMS k:# >",
  ], REBUILDS),
  ...forms(PENDING, [
    "XPENDING k:# group",
    "XPENDING k:# group - + 10",
    "XCLAIM k:# group other 0 1-@",
    "XAUTOCLAIM k:# group other 0 0 COUNT 2",
  ]),
  ...forms(PENDING, [
    "XACK k:# group 1-@",
    "XACKDEL k:# group IDS 1 1-@",
    "XNACK k:# group FAIL IDS 1 1-@",
  ], REBUILDS),
];

const ARRAYS = small("", `ARINSERT k:# ${each("10@", 16)}`);
const ARRAY: readonly Form[] = [
  ...forms(ARRAYS, [
    "ARGET k:# @",
    "ARSET k:# @ value",
    "ARMGET k:# 1 5 9 @",
    "ARMSET k:# 1 one @ two",
    "ARGETRANGE k:# 0 9",
    "ARSCAN k:# 0 9",
    "ARGREP k:# 0 15 MATCH 01",
    "AROP k:# 0 15 SUM",
    "ARLASTITEMS k:# 4",
    "ARRING k:# 16 value",
    "ARCOUNT k:#",
    "ARLEN k:#",
    "ARNEXT k:#",
    "ARSEEK k:# @",
    "ARINFO k:#",
  ]),
  ...forms(ARRAYS, [
    "ARINSERT k:# value",
    "ARDEL k:# @",
    "ARDELRANGE k:# @ @",
  ], REBUILDS),
];

/** The forms of this file. */
export const COLLECTION_FORMS: readonly Form[] = [
  ...HASH,
  ...LIST,
  ...SET,
  ...SORTED_SET,
  ...GEO,
  ...STREAM,
  ...ARRAY,
];
