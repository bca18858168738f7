/** Forms of the commands on strings and on keys, and of Pub/Sub, transactions and scripts. */

import {
  ALLOWS_NULL,
  each,
  type Form,
  forms,
  large,
  REBUILDS,
  small,
  values,
} from "./form.ts";

const SET = "SET k:# value-of-16-byte";
const NOTHING = values("");
const MISSING = values("missing");
const STRINGS = values("", SET);
const EXPIRING = values("with TTL", `${SET} EX 9000`);
const NUMBERS = values("", "SET k:# 1000");
const KILOBYTES = small("1 KB", `SET k:# ${"v".repeat(1024)}`);
const PHRASES = small("", "MSET k:# the-quick-brown-fox j:# a-quiet-brown-box");
const BITMAPS = small(
  "1 KB",
  `SET k:# ${"bits".repeat(256)}`,
  `SET j:# ${"more".repeat(256)}`,
);
const SPARSE = small(
  "sparse",
  `PFADD k:# ${each("m:@", 100)}`,
  `PFADD j:# ${each("n:@", 100)}`,
);
const DENSE = large(
  "dense",
  `PFADD k:# ${each("m:@", 3000)}`,
  `PFADD j:# ${each("n:@", 3000)}`,
);
const LISTS = small("list of 16", `RPUSH k:# ${each("@7", 16)}`);

const SCRIPT = "return(redis.call('GET',KEYS[1]))";
const SCRIPT_SHA = "bfef805d9dcd9d3857da9372933ef22c17736f58";
/** Tabs separate its words, because spaces separate arguments. */
const LIBRARY = "#!lua\tname=bench\nredis.register_function{" +
  "function_name='get',flags={'no-writes'}," +
  "callback=function(keys)return(redis.call('GET',keys[1]))end}";
const SCRIPTED = large(
  "",
  SET,
  `SCRIPT LOAD ${SCRIPT}`,
  `FUNCTION LOAD REPLACE ${LIBRARY}`,
);

const STRING: readonly Form[] = [
  ...forms(STRINGS, [
    "GET k:#",
    SET,
    `${SET} EX 9000`,
    `${SET} XX`,
    `${SET} GET`,
    `${SET} KEEPTTL`,
    `${SET} IFEQ value-of-16-byte`,
    "SETEX k:# 9000 value",
    "PSETEX k:# 9000000 value",
    "GETSET k:# value",
    "GETEX k:# EX 9000",
    "GETRANGE k:# 2 9",
    "SUBSTR k:# 2 9",
    "SETRANGE k:# 4 part",
    "STRLEN k:#",
    "DIGEST k:#",
    "MGET k:# k:@ k:1@ k:2@",
    "MSET k:# a k:@ b k:1@ c k:2@ d",
    "MSETEX 2 k:# a j:# b EX 9000",
  ]),
  ...forms(MISSING, ["GET k:#"], ALLOWS_NULL),
  ...forms(KILOBYTES, ["GET k:#"]),
  ...forms(MISSING, [
    SET,
    `${SET} NX`,
    `${SET} NX PX 9000000`,
    "SETNX k:# value",
    "MSETNX k:# a j:# b",
  ], REBUILDS),
  ...forms(STRINGS, [
    "APPEND k:# more",
    "GETDEL k:#",
    "DELEX k:# IFEQ value-of-16-byte",
    "DELIFEQ k:# value-of-16-byte",
  ], REBUILDS),
  ...forms(NUMBERS, [
    "INCR k:#",
    "DECR k:#",
    "INCRBY k:# 5",
    "DECRBY k:# 5",
    "INCRBYFLOAT k:# 0.1",
    "INCREX k:# BYINT 1 EX 9000",
  ]),
  ...forms(PHRASES, ["LCS k:# j:#"]),
];

const BITMAP_AND_HYPERLOGLOG: readonly Form[] = [
  ...forms(BITMAPS, [
    "GETBIT k:# %",
    "SETBIT k:# % 1",
    "BITCOUNT k:#",
    "BITCOUNT k:# 10 99",
    "BITPOS k:# 1",
    "BITOP AND d:# k:# j:#",
    "BITFIELD k:# INCRBY u8 % 1",
    "BITFIELD k:# SET u16 % 7 GET u8 0",
    "BITFIELD_RO k:# GET u8 %",
  ]),
  ...[SPARSE, DENSE].flatMap((fixture) => [
    ...forms(fixture, [
      "PFADD k:# m:@",
      "PFCOUNT k:#",
      "PFCOUNT k:# j:#",
      "PFMERGE d:# k:# j:#",
    ]),
    ...forms(fixture, ["PFADD k:# new:%"], REBUILDS),
  ]),
];

const GENERIC: readonly Form[] = [
  ...forms(STRINGS, [
    "EXISTS k:#",
    "TYPE k:#",
    "TOUCH k:#",
    "EXPIRE k:# 9000",
    "PEXPIRE k:# 9000000",
    "EXPIREAT k:# 4000000000",
    "PEXPIREAT k:# 4000000000000",
    "OBJECT ENCODING k:#",
    "COPY k:# d:# REPLACE",
    "DUMP k:#",
    "RESTORE k:# 0 <payload> REPLACE",
    "RANDOMKEY",
    "SCAN %",
    "SCAN % MATCH k:1* COUNT 100",
    "BLESS GET k:#",
    "MOVE k:# 1; SELECT 1; MOVE k:# 0; SELECT 0",
  ]),
  ...forms(small("256 keys", SET), ["KEYS k:1?", "UNLINKMATCH j:*"]),
  ...forms(EXPIRING, [
    "TTL k:#",
    "PTTL k:#",
    "EXPIRETIME k:#",
    "PEXPIRETIME k:#",
    "EXPIRE k:# 9000 NX",
  ]),
  ...forms(EXPIRING, ["PERSIST k:#"], REBUILDS),
  ...forms(STRINGS, [
    "DEL k:#",
    "UNLINK k:#",
    "RENAME k:# d:#",
    "RENAMENX k:# d:#",
  ], REBUILDS),
  ...forms(LISTS, ["SORT k:#", "SORT_RO k:# ALPHA LIMIT 0 5"]),
];

const MESSAGES_AND_SCRIPTS: readonly Form[] = [
  ...forms(NOTHING, [
    "PING",
    "PUBLISH channel:# message",
    "SPUBLISH channel:# message",
    "PUBSUB NUMSUB channel:#",
    "SUBSCRIBE channel:#; UNSUBSCRIBE channel:#",
    "PSUBSCRIBE channel:#*; PUNSUBSCRIBE channel:#*",
    "SSUBSCRIBE channel:#; SUNSUBSCRIBE channel:#",
  ]),
  ...forms(NUMBERS, [
    "MULTI; INCR k:#; EXPIRE k:# 9000; EXEC",
    "MULTI; SET k:# value; DISCARD",
    "WATCH k:#; MULTI; SET k:# value; EXEC",
    "WATCH k:#; UNWATCH",
  ]),
  ...forms(SCRIPTED, [
    `EVAL ${SCRIPT} 1 k:#`,
    `EVAL_RO ${SCRIPT} 1 k:#`,
    `EVALSHA ${SCRIPT_SHA} 1 k:#`,
    `EVALSHA_RO ${SCRIPT_SHA} 1 k:#`,
    "FCALL get 1 k:#",
    "FCALL_RO get 1 k:#",
  ]),
];

/** The forms of this file. */
export const STRING_FORMS: readonly Form[] = [
  ...STRING,
  ...BITMAP_AND_HYPERLOGLOG,
  ...GENERIC,
  ...MESSAGES_AND_SCRIPTS,
];
