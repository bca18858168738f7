/** Edge cases that generated commands rarely reach, with the replies of Redis 8.8. */

import assert from "node:assert/strict";
import {
  aikvBinary,
  redisBinary,
  redisTest,
  startServer,
} from "../_support/mod.ts";

/** By name: commands, each with its reply as JSON. Keys are deleted in between. */
const FACTS: Readonly<Record<string, readonly string[]>> = {
  "scores are printed by their shortest digits": [
    "ZADD z 1.1 a 1e17 b 1e19 c 0.0000001 d 38188.60641904156 e => 5",
    'ZSCORE z a => "1.1"',
    'ZRANGE z 0 -1 WITHSCORES => ["d","1e-7","a","1.1","e","3.8188606419041556e+4","b","100000000000000000","c","1e+19"]',
    'ZINCRBY z 0.2 a => "1.3"',
    'ZADD z INCR 0.1 a => "1.4000000000000001"',
    'DEBUG DIGEST-VALUE z => ["784277528b594ceffd00c1621febb3d3a259620a"]',
  ],
  "numbers that scripts give to commands are printed like scores": [
    'EVAL return(redis.call("ECHO",8.7)) 0 => "8.7"',
    'EVAL return(redis.call("ECHO",1e17)) 0 => "100000000000000000"',
    'EVAL return(redis.call("ECHO",1e20)) 0 => "1e+20"',
    'EVAL return(redis.call("ECHO",0.1+0.2)) 0 => "0.30000000000000004"',
  ],
  "cursors may have blanks before them, but no minus": [
    'SCAN \t1 => ["0",[]]',
    'HSCAN nosuch \v\f1 => ["0",[]]',
    'SCAN -1 => "ERR invalid cursor"',
    'SCAN +1 => ["0",[]]',
  ],
  "a small list is a listpack until it is full, and again once it is half empty":
    [
      'CONFIG SET list-max-listpack-size 4 => "OK"',
      "RPUSH l a b c d => 4",
      'OBJECT ENCODING l => "listpack"',
      "LINSERT l BEFORE nothing e => -1",
      'OBJECT ENCODING l => "quicklist"',
      'RPOP l => "d"',
      'OBJECT ENCODING l => "quicklist"',
      'RPOP l => "c"',
      'OBJECT ENCODING l => "listpack"',
      "RPUSH l c d e => 5",
      'OBJECT ENCODING l => "quicklist"',
      "COPY l m => 1",
      'OBJECT ENCODING m => "quicklist"',
      "SORT m LIMIT 0 4 ALPHA STORE n => 4",
      'OBJECT ENCODING n => "listpack"',
      'CONFIG SET list-max-listpack-size -2 => "OK"',
      'DEBUG RELOAD => "OK"',
      'OBJECT ENCODING l => "quicklist"',
    ],
  "a small set of strings is a listpack": [
    'CONFIG SET set-max-listpack-entries 3 set-max-intset-entries 4 => "OK"',
    "SADD s 1 a => 2",
    'OBJECT ENCODING s => "listpack"',
    "SADD s a a a a => 0",
    'OBJECT ENCODING s => "hashtable"',
    "SADD t 1 2 3 4 5 => 5",
    'OBJECT ENCODING t => "hashtable"',
    "SADD u 3 1 2 a => 4",
    'OBJECT ENCODING u => "hashtable"',
    "SADD v 3 1 x => 3",
    "SINTERSTORE w u v => 2",
    'OBJECT ENCODING w => "intset"',
    'CONFIG SET set-max-listpack-entries 128 set-max-intset-entries 512 => "OK"',
    'DEBUG RELOAD => "OK"',
    'OBJECT ENCODING s => "listpack"',
  ],
  "more pairs than a small sorted set may hold make it large at once": [
    'CONFIG SET zset-max-listpack-entries 2 => "OK"',
    "ZADD z 1 a 2 a 3 a => 1",
    'OBJECT ENCODING z => "skiplist"',
    "ZADD y 1 a 2 b => 2",
    'OBJECT ENCODING y => "listpack"',
    'CONFIG SET zset-max-listpack-entries 128 => "OK"',
  ],
  "more pairs than a small hash may hold make it large at once": [
    'CONFIG SET hash-max-listpack-entries 2 => "OK"',
    "HSET h a 1 a 2 a 3 => 1",
    'OBJECT ENCODING h => "hashtable"',
    "HSET i a 1 b 2 => 2",
    'OBJECT ENCODING i => "listpack"',
    "HSET i a 1 b 2 a 3 => 0",
    'OBJECT ENCODING i => "hashtable"',
    'CONFIG SET hash-max-listpack-entries 128 => "OK"',
  ],
  "of fields that expire at the same time, the latest comes first": [
    "HSET h a 1 b 2 c 3 => 3",
    "HPEXPIREAT h 33000000000000 FIELDS 2 a b => [1,1]",
    'HGETALL h => ["b","2","a","1","c","3"]',
    "HPEXPIREAT h 33000000000000 FIELDS 1 a => [1]",
    'HGETALL h => ["a","1","b","2","c","3"]',
  ],
  "only large sorted sets know -0, also those that are made large at once": [
    'CONFIG SET zset-max-listpack-entries 2 => "OK"',
    "ZADD z -0 a 1 b 2 c => 3",
    'ZSCORE z a => "-0"',
    'ZDIFF 1 z WITHSCORES => ["a","-0","b","1","c","2"]',
    "ZADD y -0 a 1 b => 2",
    "ZADD y -0 c => 1",
    'ZRANGE y 0 -1 WITHSCORES => ["a","0","c","-0","b","1"]',
    "ZADD z 0 a => 0",
    'ZSCORE z a => "-0"',
    "ZRANGESTORE x z 0 0 => 1",
    'ZSCORE x a => "0"',
    'CONFIG SET zset-max-listpack-entries 128 => "OK"',
  ],
  "a consumer exists from its first attempt to read": [
    'XGROUP CREATE s g 0 MKSTREAM => "OK"',
    "XREADGROUP GROUP g c STREAMS s > => null",
    "XGROUP CREATECONSUMER s g c => 0",
    "XCLAIM s g d 0 1-1 => []",
    'XAUTOCLAIM s g e 0 0 => ["0-0",[],[]]',
    'XINFO GROUPS s => [["name","g","consumers",3,"pending",0,"last-delivered-id","0-0","entries-read",null,"lag",0]]',
  ],
  "snapshots keep what producers have added, as in Redis 8.8": [
    'XADD s 9999999999999-5 f v => "9999999999999-5"',
    'XCFGSET s IDMP-MAXSIZE 7 => "OK"',
    'XIDMPRECORD s p i 9999999999999-5 => "OK"',
    'XADD s IDMP p i * f v => "9999999999999-5"',
    'DEBUG RELOAD => "OK"',
    'XADD s IDMP p i * f v => "9999999999999-5"',
    'XINFO STREAM s => ["length",1,"radix-tree-keys",1,"radix-tree-nodes",2,"last-generated-id","9999999999999-5","max-deleted-entry-id","0-0","entries-added",1,"recorded-first-entry-id","9999999999999-5","idmp-duration",100,"idmp-maxsize",7,"pids-tracked",1,"iids-tracked",1,"iids-added",1,"iids-duplicates",2,"groups",0,"first-entry",["9999999999999-5",["f","v"]],"last-entry",["9999999999999-5",["f","v"]]]',
  ],
  "snapshots keep that a consumer was never given anything": [
    'XGROUP CREATE s g 0 MKSTREAM => "OK"',
    "XGROUP CREATECONSUMER s g c => 1",
    'SET k v => "OK"',
    'DEBUG RELOAD => "OK"',
    'EVAL return(redis.call("XINFO","CONSUMERS","s","g")[1][8]) 0 => -1',
  ],
  "a client's own FLUSHALL counts as done in the background": [
    'MSET a 1 b 2 => "OK"',
    'CONFIG RESETSTAT => "OK"',
    'FLUSHALL => "OK"',
    'EVAL return(redis.call("INFO","memory"):match("lazyfreed_objects:(%d+)")) 0 => "2"',
  ],
  "a hash whose fields expire becomes small again when it is loaded": [
    'CONFIG SET hash-max-listpack-entries 0 => "OK"',
    "HSET h a 1 b 2 c 3 => 3",
    "HEXPIRE h 2000 FIELDS 1 c => [1]",
    "HEXPIRE h 1000 FIELDS 1 b => [1]",
    'OBJECT ENCODING h => "hashtable"',
    'CONFIG SET hash-max-listpack-entries 128 => "OK"',
    'DEBUG RELOAD => "OK"',
    'OBJECT ENCODING h => "listpackex"',
    'HGETALL h => ["b","2","c","3","a","1"]',
  ],
  "how streams are asked for wrongly": [
    'XADD s 5-1 f v => "5-1"',
    'XADD s 6-1 f v => "6-1"',
    "XDEL s 6-1 => 1",
    'XSETID s 5-2 => "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id"',
    "XREAD STREAMS s t 0 => \"ERR Unbalanced 'xread' list of streams: for each stream key an ID, '+', or '$' must be specified.\"",
    "XREADGROUP GROUP g c STREAMS s t 0 => \"ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified.\"",
  ],
  "BITCOUNT and BITPOS read their arguments first": [
    'BITCOUNT nosuch a b => "ERR value is not an integer or out of range"',
    'BITPOS nosuch 0 1 hello hello2 => "ERR syntax error"',
    'BITPOS nosuch 0 a b => "ERR value is not an integer or out of range"',
    "BITPOS nosuch 0 1 2 BIT => 0",
  ],
  "counts that cannot be negated are refused": [
    "RPUSH l a => 1",
    'LREM l -9223372036854775808 a => "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807"',
    'LPOS l a RANK -9223372036854775808 => "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807"',
  ],
};

async function checkReplies(
  context: Deno.TestContext,
  binary: string,
): Promise<void> {
  await using server = await startServer({ binary });
  using client = await server.connect();
  for (const [name, lines] of Object.entries(FACTS)) {
    await context.step(name, async () => {
      await client.call("FLUSHALL");
      for (const line of lines) {
        const [command, reply] = line.split(" => ");
        const got = await client.call(...command.split(" "))
          .catch((error: Error) => error.message);
        assert.deepEqual(got, JSON.parse(reply), command);
      }
    });
  }
}

Deno.test("AiKv gives the expected replies in edge cases", (context) =>
  checkReplies(context, aikvBinary()));

redisTest(
  "Redis gives the expected replies in edge cases",
  (context) => checkReplies(context, redisBinary()),
);
