/** A cluster with a replica answers as one of Redis 8.8, sharded pub/sub included. */

import { strict as assert } from "node:assert";
import { latestTest } from "../_support/latest.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { ClusterPair, CONNECTION_COUNT, REPLICA } from "./_cluster_pair.ts";
import { compare, formatStep, generate, stepOf } from "./_cluster_steps.ts";

/*
 * A line of a script begins with the nodes that get its command, one after another.
 * Node 3 is the replica of node 2, which has `{m}`, `{x}` and `foo`; node 0 has `b`.
 * With `s` behind them it goes to a subscriber's connection, where messages count too.
 * `until PATTERN` before that repeats it until both clusters answer so.
 */

const REPLICAS = `
until port3 0123 CLUSTER SLOTS
2 SET {m}1 a
2 RPUSH {m}l 3 1 2
until :3 3 EVAL return_redis.call('dbsize')+1 0
03 CLUSTER SLOTS
03 CLUSTER NODES
03 CLUSTER REPLICAS $id2
03 CLUSTER REPLICAS $id3
3 CLUSTER INFO
3 CLUSTER COUNTKEYSINSLOT 15627
3 CLUSTER ADDSLOTS 5
3 CLUSTER SETSLOT 5 STABLE
3 CLUSTER SETSLOT 5 NODE $id1
3 CLUSTER SETSLOT x STABLE
3 CLUSTER SETSLOT 5 x
3 CLUSTER FORGET $id2
03 CLUSTER REPLICATE $id3
0 CLUSTER SETSLOT 5 MIGRATING $id3
0 CLUSTER SETSLOT 5 NODE $id3
23 CLUSTER SLOT-STATS SLOTSRANGE 15627 15628
2 CLUSTER SLOT-STATS ORDERBY key-count LIMIT 1
2 CLUSTER SLOT-STATS ORDERBY cpu-usec
03 CLUSTER MIGRATION STATUS ALL
03 CLUSTER MIGRATION IMPORT 0 1
0 CLUSTER MIGRATION IMPORT 6000 16000
3 FLUSHALL
3 WAIT 0 0
3 GET {m}1
3 WATCH {m}1
3 EVAL_RO return_1 1 {m}1
3 EVAL return_redis.call('get','{m}1') 0
3 EVAL return_redis.call('set','{m}1',1) 0
3 EVAL return_redis.call('set','b',1) 0
3 READONLY
3 GET {m}1
3 GET b
3 GETEX {m}1
3 SORT {m}l
3 SORT_RO {m}l GET #
3 BLPOP {m}none 0.01
3 EVAL return_redis.call('get',KEYS[1]) 1 {m}1
3 EVAL return_redis.call('set',KEYS[1],1) 1 {m}1
3 MULTI
3 GET {m}1
3 SET {m}1 b
3 EXEC
3 READWRITE
`;

const SHARD_CHANNELS = `
0123s SSUBSCRIBE {m}c
23s SSUBSCRIBE {m}d {m}e
23s SSUBSCRIBE {m}c {x}c
23s SSUBSCRIBE {x}c
023 PUBSUB SHARDNUMSUB {m}c b
012 SPUBLISH {m}c one
until one 23s PING
3 SPUBLISH {m}c two
until two 23s PING
3 EVAL return_redis.call('spublish','{m}none',1) 0
23s SUNSUBSCRIBE {m}d {x}c
23s SUNSUBSCRIBE b
0s SUNSUBSCRIBE {m}e
23s SUNSUBSCRIBE {m}e
023 MULTI
023 SUNSUBSCRIBE b {m}1
023 DISCARD
23 MULTI
23 SPUBLISH {m}none a
23 SPUBLISH {x}none a
23 EXEC
`;

const OPEN_SLOT = `
0 CLUSTER SETSLOT 15627 IMPORTING $id2
2 CLUSTER SETSLOT 15627 MIGRATING $id0
2 DEL {m}l
until :2 3 EVAL return_redis.call('dbsize')+1 0
023 CLUSTER NODES
023 SPUBLISH {m}none a
0 ASKING
0 SPUBLISH {m}none a
`;

const CLUSTER_DOWN = `
2 CLUSTER DELSLOTS 12182
until state:fail 2 CLUSTER INFO
2 GET {x}1
2 GET foo
2 MGET foo {x}1
2 MGET {x}1 foo
2 SPUBLISH foo a
2 SPUBLISH {x}none a
2s SSUBSCRIBE foo
2s SUNSUBSCRIBE foo
2 CONFIG SET cluster-allow-pubsubshard-when-down no
2 SPUBLISH {x}none a
2s SSUBSCRIBE {x}c
2s SUNSUBSCRIBE {x}c
`;

/** Runs a script; returns its differences. */
async function differences(
  pair: ClusterPair,
  script: string,
): Promise<string[]> {
  const problems: string[] = [];
  for (const line of script.trim().split("\n")) {
    const [, pattern, nodes, mark, text] = /^(?:until (\S+) )?(\d+)(s?) (.*)$/
      .exec(line)!;
    const isSubscriber = mark !== "";
    for (const node of [...nodes].map(Number)) {
      const connection = isSubscriber ? CONNECTION_COUNT - 1 : 0;
      const { command } = stepOf(node, text);
      // The name of a command keeps its underscore.
      const [name] = text.split(" ");
      const step = {
        node,
        connection,
        command: command.with(0, name),
        isSubscriber,
      };
      if (pattern !== undefined) await pair.until(step, new RegExp(pattern));
      const problem = await pair.run(step);
      if (problem !== undefined) {
        problems.push(`${formatStep(step)}\n${problem}`);
      }
    }
  }
  return problems;
}

/** Generated commands for the masters, and by turns for the replica. */
async function compareGenerated(pair: ClusterPair, random: SeededRandom) {
  for (let round = 0; round < scaled(8); round++) {
    // The last connection is the subscriber's.
    const steps = generate(random, 150)
      .filter(({ connection }) => connection < CONNECTION_COUNT - 1);
    await compare(pair, steps.slice(0, 75));
    await pair.replicate();
    await compare(
      pair,
      steps.slice(75).map((step) => ({ ...step, node: REPLICA })),
    );
  }
  for (const node of [0, 1, 2, REPLICA]) {
    await compare(pair, [stepOf(node, "DISCARD")]);
  }
}

for (const protocol of [2, 3] as const) {
  latestTest(
    "redis",
    `a cluster with a replica replies as Redis 8.8's does in RESP${protocol}`,
    async () => {
      await using pair = await ClusterPair.start(protocol, true);
      const problems = await differences(pair, REPLICAS);
      problems.push(...await differences(pair, SHARD_CHANNELS));
      problems.push(...await differences(pair, OPEN_SLOT));
      assert.equal(problems.join("\n"), "");
      await compareGenerated(pair, new SeededRandom(testSeed() + protocol));
      assert.equal((await differences(pair, CLUSTER_DOWN)).join("\n"), "");
    },
  );
}
