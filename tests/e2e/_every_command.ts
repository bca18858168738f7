/**
 * Runs every command of the command table with valid arguments. The fixtures of the data
 * types supply most of them. The servers' statistics show which have succeeded, including
 * those that nodes send each other.
 */

import assert from "node:assert/strict";
import { toBytes } from "../../src/base/byte_string.ts";
import { COMMAND_TABLE } from "../../src/composition/mod.ts";
import { nodeIdOf, TestCluster } from "../_support/cluster.ts";
import { infoField, until } from "../_support/contents.ts";
import {
  type RespClient,
  SeededRandom,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import {
  ConnectionClosedError,
  encodeCommand,
} from "../_support/resp_client.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import {
  creation,
  entryOf,
  otherTypes,
  randomWrites,
  readsOf,
  sampleKey,
  withoutBlocking,
} from "../unit/types/suite/_commands.ts";
import { times } from "../unit/types/suite/_fixture.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";

const ROUNDS_MAX = 200;

/** Queries that a cluster spreads over its shards. */
const QUERIES = `
  TS.ADD a 1 1 LABELS room x; TS.ADD b 1 2 LABELS room x; TS.MGET FILTER room=x
  TS.MRANGE - + FILTER room=x GROUPBY room REDUCE sum; TS.QUERYINDEX room=x
  TS.MREVRANGE - + AGGREGATION avg 10 FILTER room=x; TS.QUERYLABELS LABELS
  FT.CREATE i PREFIX 1 d: SCHEMA t TEXT g TAG v VECTOR HNSW 6 TYPE FLOAT16 DIM 2 DISTANCE_METRIC L2
  FT.ALTER i SCHEMA ADD n NUMERIC; HSET d:1 t running g x n 1 v AAAA; HSET d:2 t runs g y n 2 v BBBB
  FT.SEARCH i 'run @n:[1 2]' HIGHLIGHT SORTBY n; FT.SEARCH i laufen LANGUAGE german
  FT.AGGREGATE i * GROUPBY 1 @g REDUCE SUM 1 @n AS s APPLY @s*2 AS d SORTBY 1 @d
  FT.HYBRID i SEARCH run VSIM @v $v PARAMS 2 v AAAA; FT.PROFILE i SEARCH QUERY run
  FT.EXPLAIN i run; FT.EXPLAINCLI i run; FT.INFO i; FT.TAGVALS i g; FT._LIST; FT._DUMP
  FT.DICTADD w a b; FT.DICTDEL w a; FT.DICTDUMP w; FT.SPELLCHECK i runz
  FT.SYNUPDATE i 1 run jog; FT.SYNDUMP i
  FT.ADD i d:3 1 FIELDS t ran; FT.SAFEADD i d:3 1 REPLACE FIELDS t run
  FT.GET i d:3; FT.MGET i d:3; FT.DEL i d:3; FT.CURSOR GC i 0
  FT.ALIASADD x i; FT.ALIASUPDATE x i; FT.ALIASLIST i; FT.ALIASDEL x`;

const STANDALONE = `
  FT.CONFIG SET TIMEOUT 0; FT.CONFIG GET *; FT.CONFIG HELP *
  FT._CREATEIFNX j SCHEMA t TEXT; FT._ALTERIFNX j SCHEMA ADD u TEXT
  FT._ALIASADDIFNX y j; FT._ALIASDELIFX y; FT._DROPINDEXIFX j
  _FT._CREATEIFNX j SCHEMA t TEXT; _FT._ALTERIFNX j SCHEMA ADD u TEXT
  _FT._ALIASADDIFNX y j; _FT.ALIASUPDATE y j; _FT._ALIASDELIFX y
  _FT.DICTADD w c; _FT.DICTDEL w c; _FT.SYNUPDATE j 1 a b; _FT._DROPINDEXIFX j
  FT._DROPIFX j; _FT._DROPIFX j
  FT.CREATE k PREFIX 1 k: LANGUAGE chinese SCHEMA t TEXT PHONETIC dm:en s GEOSHAPE FLAT
  HSET k:1 t '你好世界 john' s 'POLYGON((0 0,0 2,2 2,0 0))'; FT.SEARCH k '世界 jon'
  FT.SEARCH k '@s:[CONTAINS $p]' PARAMS 2 p 'POINT(0.5 1)' DIALECT 3; FT.DROPINDEX k DD
  FT.CREATE j ON JSON SCHEMA $.t TEXT; FT.DROPINDEX j; FT.DROP i
  HIMPORT PREPARE p f; HIMPORT DISCARD p; HIMPORT DISCARDALL; PFSELFTEST

  HOTKEYS START METRICS 1 CPU; SET k v; HOTKEYS STOP; HOTKEYS GET; HOTKEYS RESET
  COPY k l; RENAME l m; RENAMENX m l; MOVE l 1; SWAPDB 1 2; SELECT 0; DEL l; UNLINK l
  EXISTS k; TOUCH k; TYPE k; KEYS *; SCAN 0; RANDOMKEY; DBSIZE; RPUSH l 2 1; SORT_RO l
  EXPIRE k 999; PEXPIRE k 999999; EXPIREAT k 33000000000; PEXPIREAT k 33000000000000
  TTL k; PTTL k; EXPIRETIME k; PEXPIRETIME k; PERSIST k; UNLINKMATCH l*
  OBJECT ENCODING k; OBJECT IDLETIME k; OBJECT REFCOUNT k
  CONFIG SET maxmemory-policy allkeys-lfu; OBJECT FREQ k; CONFIG GET *; CONFIG REWRITE
  BLESS SET k NO-EVICT; BLESS GET k; BLESS SCAN 0 NO-EVICT; BLESS CLEAR k NO-EVICT
  WATCH k; UNWATCH; MULTI; DISCARD

  EVAL 'return cjson.encode({redis.call("GET", KEYS[1])})' 1 k; EVAL_RO 'return 1' 0
  SCRIPT DEBUG NO; SCRIPT FLUSH; SCRIPT KILL -> NOTBUSY; FUNCTION KILL -> NOTBUSY
  FCALL f 0; FCALL_RO f 0; FUNCTION LIST; FUNCTION STATS; FUNCTION DELETE l; FUNCTION FLUSH

  ACL SETUSER u on >p ~* +@all; ACL GETUSER u; ACL DRYRUN u GET k; ACL SAVE; ACL LOAD
  AUTH u p; ACL WHOAMI; RESET; ACL DELUSER u; ACL CAT; ACL GENPASS; ACL LIST; ACL LOG; ACL USERS
  HELLO 2; PING; ECHO a; CLIENT ID; CLIENT INFO; CLIENT LIST; CLIENT CAPA redirect
  CLIENT SETNAME a; CLIENT GETNAME; CLIENT SETINFO LIB-NAME a; CLIENT IMPORT-SOURCE OFF
  CLIENT TRACKING ON OPTIN; CLIENT CACHING YES; CLIENT TRACKINGINFO; CLIENT GETREDIR
  CLIENT NO-EVICT ON; CLIENT NO-TOUCH ON; CLIENT REPLY ON; CLIENT PAUSE 1 WRITE; CLIENT UNPAUSE
  CLIENT KILL ID 999999; CLIENT UNBLOCK 999999; RESET
  SUBSCRIBE c; PSUBSCRIBE c*; SSUBSCRIBE c; UNSUBSCRIBE c; PUNSUBSCRIBE c*; SUNSUBSCRIBE c
  PUBLISH c m; SPUBLISH c m; PUBSUB CHANNELS; PUBSUB NUMPAT; PUBSUB NUMSUB c
  PUBSUB SHARDCHANNELS; PUBSUB SHARDNUMSUB c

  COMMAND; COMMAND COUNT; COMMAND DOCS; COMMAND INFO get; COMMAND LIST
  COMMAND GETKEYS GET k; COMMAND GETKEYSANDFLAGS GET k
  CONFIG SET latency-monitor-threshold 1; DEBUG SLEEP 0.02; LATENCY GRAPH command
  LATENCY DOCTOR; LATENCY HISTOGRAM; LATENCY HISTORY command; LATENCY LATEST; LATENCY RESET
  SLOWLOG GET; SLOWLOG LEN; SLOWLOG RESET; COMMANDLOG GET 1 SLOW; COMMANDLOG LEN SLOW; COMMANDLOG RESET SLOW
  MEMORY DOCTOR; MEMORY MALLOC-STATS; MEMORY PURGE; MEMORY STATS; MEMORY USAGE k
  MODULE LIST; MODULE LOAD m.so -> ERR; MODULE LOADEX m.so -> ERR; MODULE UNLOAD m -> ERR
  INFO everything; TIME; LOLWUT; ROLE; LASTSAVE; SAVE; BGSAVE; BGREWRITEAOF; FLUSHDB`;

/** Runs commands on servers of one binary, and keeps the names of those that have not run. */
class Tour {
  readonly missing = new Set(
    COMMAND_TABLE.entries.filter(({ hasHandler }) => hasHandler).map((
      { fullName },
    ) => fullName),
  );

  constructor(readonly binary: string) {}

  /** Each command must succeed, unless `-> TEXT` gives the start of its error. */
  async run(client: RespClient, script: string): Promise<void> {
    for (const line of script.trim().split(/\s*[;\n]\s*/)) {
      const [command, refusal] = line.split(" -> ");
      const words = command.match(/'[^']*'|\S+/g)!.map((word) =>
        word.replaceAll("'", "")
      );
      const error = await client.call(...words).then(
        () => undefined,
        ({ message }) => message,
      );
      assert.equal(
        error?.slice(0, refusal?.length),
        refusal,
        `${line}: ${error}`,
      );
      if (refusal) this.missing.delete(entryOf(words).fullName);
    }
  }

  /** Notes the commands that have succeeded on a server. */
  async count(server: TestServer): Promise<void> {
    using client = await server.connect();
    const text = String(await client.call("INFO", "commandstats"));
    const lines = text.matchAll(
      /^cmdstat_(.+):calls=(\d+).*failed_calls=(\d+)/gm,
    );
    for (const [, name, calls, failed] of lines) {
      if (Number(calls) > Number(failed)) this.missing.delete(name);
    }
    assert.doesNotMatch(server.logs, /TypeError|ReferenceError/);
  }
}

/** Random writes may be refused, so they are repeated until each has succeeded. */
async function runFixtures(tour: Tour, server: TestServer): Promise<void> {
  using client = await server.connect();
  const random = new SeededRandom(1);
  for (const fixture of FIXTURES) {
    const rounds = times(ROUNDS_MAX, () => randomWrites(random, fixture));
    for (const [round, writes] of rounds.entries()) {
      if (
        round > 0 &&
        !writes.some((write) => tour.missing.has(entryOf(write).fullName))
      ) continue;
      const commands = [
        ...fixture.setUp ?? [],
        ...otherTypes(),
        ...creation(fixture),
        ...fixture.samples.flatMap((_, index) =>
          readsOf(fixture, sampleKey(index))
        ),
        ...writes,
        ["DEBUG", "RELOAD"],
        ["FLUSHALL"],
      ];
      await client.pipeline(
        commands.flatMap(withoutBlocking).map((words) => words.map(toBytes)),
      );
      await tour.count(server);
    }
  }
}

async function runStandalone(tour: Tour): Promise<void> {
  const users = `${await temporaryDirectory()}/users.acl`;
  await Deno.writeTextFile(users, "");
  const config = `aclfile ${users}\nenable-module-command yes`;
  await using server = await startServer({ binary: tour.binary, config });
  using client = await server.connect();
  await client.call("CONFIG", "RESETSTAT");
  await runFixtures(tour, server);
  await tour.run(client, QUERIES);
  const [, cursor] = await client.call(
    ..."FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 1".split(" "),
  );
  const [, other] = await client.call(
    ..."FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 1".split(" "),
  );
  const sha = await client.call("SCRIPT", "LOAD", "return 1");
  await tour.run(
    client,
    `FT.CURSOR READ i ${cursor}; FT.CURSOR DEL i ${other}
    EVALSHA ${sha} 0; EVALSHA_RO ${sha} 0; SCRIPT EXISTS ${sha}; SCRIPT SHOW ${sha}`,
  );
  await client.call(
    "FUNCTION",
    "LOAD",
    `#!lua name=l
    redis.register_function{function_name='f', callback=function() return 1 end, flags={'no-writes'}}`,
  );
  const library = (await client.send("FUNCTION", "DUMP")).value.bytes;
  await client.call("FUNCTION", "RESTORE", library, "REPLACE");
  const payload = (await client.send("DUMP", "d:1")).value.bytes;
  for (const name of ["RESTORE", "RESTORE-ASKING"]) {
    await client.call(name, name, 0, payload);
  }
  await client.call("RPUSH", "chunks", payload);
  await client.call("RESTORE-CHUNKS", "chunks", 0, "chunks", "REPLACE");
  await tour.run(client, STANDALONE);
  for (const name of ["MONITOR", "QUIT", "SYNC"]) {
    using last = await server.connect();
    await last.write(encodeCommand([name]));
    await until(`${name} has run`, async () => {
      await tour.count(server);
      return !tour.missing.has(name.toLowerCase());
    });
  }
}

/** A master with the LSM engine, and its replica. */
async function runPair(tour: Tour): Promise<void> {
  const { binary } = tour;
  const config =
    "storage-engine lsm\nenable-protected-configs yes\nrepl-diskless-sync-delay 0";
  await using master = await startServer({ binary, config });
  await using replica = await startServer({ binary });
  using first = await master.connect();
  using second = await replica.connect();
  await first.pipeline(otherTypes().map((words) => words.map(toBytes)));
  const [id, offset, timeMs] = await first.call("ARCHIVE", "BEGIN", "a");
  await tour.run(
    first,
    `SET k v; MIGRATE 127.0.0.1 ${replica.port} k 0 60000 COPY
    LSM CHECKPOINT; LSM EVICT; LSM COMPACT; LSM SCRUB; LSM STATS; LSM BACKUP ${master.directory}/copy
    ARCHIVE READ ${id} ${offset} ${timeMs}; ARCHIVE HOLD a ${offset}; ARCHIVE STATUS
    ARCHIVE RECEIPT a r ${id}; ARCHIVE LINEAGE ${id} ${offset} none
    ARCHIVE REPORT ${timeMs} once; ARCHIVE RELEASE a`,
  );
  let checkpoint;
  await until(
    "there is a checkpoint",
    async () =>
      (checkpoint = await first.call("ARCHIVE", "CHECKPOINT")) !== null,
  );
  await first.call("ARCHIVE", "FILE", checkpoint[1][0][0], 0);
  await tour.run(second, `SLAVEOF NO ONE; REPLICAOF 127.0.0.1 ${master.port}`);
  await tour.run(first, "SET k w; WAIT 1 0; WAITAOF 0 0 0; FAILOVER");
  await until(
    "the roles are swapped",
    async () => (await second.call("ROLE"))[0] === "master",
  );
  await tour.count(master);
  await tour.count(replica);
  await assert.rejects(first.call("SHUTDOWN"), ConnectionClosedError);
  assert.equal((await master.waitForExit()).code, 0);
  tour.missing.delete("shutdown");
}

async function runCluster(tour: Tour): Promise<void> {
  await using cluster = await TestCluster.create(2, {
    binary: tour.binary,
    isAikv: true,
    options: ["--cluster-forward", "yes"],
  });
  using first = await cluster.nodes[0].connect();
  using second = await cluster.nodes[1].connect();
  const id = await nodeIdOf(first);
  await tour.run(first, QUERIES);
  for (const { fullName, arity } of COMMAND_TABLE.entries) {
    if (fullName.endsWith("|help") && arity === 2) {
      await tour.run(first, fullName.replace("|", " "));
    }
  }
  await tour.run(
    first,
    `MSET {a}1 1 {b}1 2; ASKING; READONLY; READWRITE; CLUSTERSCAN 0
    CLUSTER INFO; CLUSTER LINKS; CLUSTER MEMBERS; CLUSTER MYSHARDID; CLUSTER NODES
    CLUSTER SHARDS; CLUSTER SLOTS; CLUSTER REPLICAS ${id}; CLUSTER SLAVES ${id}
    CLUSTER KEYSLOT a; CLUSTER COUNTKEYSINSLOT 0; CLUSTER GETKEYSINSLOT 0 1; CLUSTER FLUSHSLOT 0
    CLUSTER SLOT-STATS SLOTSRANGE 0 1; CLUSTER COUNT-FAILURE-REPORTS ${id}
    CLUSTER COMPARE -> ERR You should send
    CLUSTER RESYNC -> ERR You should send
    CLUSTER HOTPREFIXES; CLUSTER SCANSTEP 0
    CLUSTER BUMPEPOCH; CLUSTER SAVECONFIG; CLUSTER PREFERRED YES; CLUSTER SETSLOT 0 STABLE
    TRIMSLOTS RANGES 1 16000 16000; CLUSTER SYNCSLOTS FINISH -> ERR CLUSTER SYNCSLOTS
    CLUSTER CANCELSLOTMIGRATIONS -> ERR No migrations
    CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE ${await nodeIdOf(second)}
    CLUSTER GETSLOTMIGRATIONS; CLUSTER MIGRATION STATUS ALL`,
  );
  await until(
    "the slot has migrated",
    async () =>
      String(await second.call("CLUSTER", "MIGRATION", "STATUS", "ALL"))
        .includes("completed"),
  );

  using third = await (await cluster.add()).connect();
  await tour.run(
    third,
    `CLUSTER ADDSLOTS 1 2 3; CLUSTER DELSLOTS 1; CLUSTER DELSLOTSRANGE 2 2
    CLUSTER FLUSHSLOTS; CLUSTER RESET SOFT; CLUSTER MEET 127.0.0.1 ${
      cluster.nodes[0].port
    }`,
  );
  await cluster.settle();
  await tour.run(third, `CLUSTER REPLICATE ${id}`);
  await until(
    "the replica is in sync",
    async () => await infoField(third, "cluster_shard_nodes_in_sync") === "2",
  );
  await tour.run(third, "CLUSTER FAILOVER");
  await until(
    "the roles are swapped",
    async () => await cluster.masterOf(0) === cluster.nodes[2],
  );
  await tour.run(third, `CLUSTER FORGET ${id}`);
  for (const node of cluster.nodes) await tour.count(node);
}

/** Fails if a command fails on this server, or if the table has one that is not run here. */
export async function checkEveryCommand(binary: string): Promise<void> {
  const tour = new Tour(binary);
  for (const run of [runStandalone, runPair, runCluster]) await run(tour);
  assert.deepEqual(
    [...tour.missing],
    [],
    `add a valid call of ${[...tour.missing]} to this file`,
  );
}
