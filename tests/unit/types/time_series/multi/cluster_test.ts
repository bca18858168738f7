/** Queries by labels in a cluster have the replies of a single server with the same keys. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilLeads,
} from "../../../cluster/node/_nodes.ts";
import { refuses, run } from "../../../search/catalog/_server.ts";

const SETTINGS = 'save ""\ncluster-forward yes\n';
const QUERIES = [
  "TS.QUERYINDEX kind=cpu rack!=1",
  "TS.MGET WITHLABELS FILTER kind=cpu",
  "TS.MGET FILTER kind=none",
  "TS.MRANGE - + SELECTED_LABELS rack absent FILTER rack=(0,2)",
  "TS.MREVRANGE - + COUNT 2 AGGREGATION min,count 20 FILTER kind=cpu",
  "TS.MRANGE - + WITHLABELS FILTER kind=cpu GROUPBY rack REDUCE sum",
  "TS.MREVRANGE - + COUNT 3 FILTER kind=cpu GROUPBY kind REDUCE std.s",
];

async function fill(node: SimulatedServer): Promise<void> {
  for (let n = 0; n < 20; n++) {
    await run(
      node,
      `TS.CREATE é${n} LABELS kind cpu rack ${n % 3} note`,
      'a "b"\n',
    );
    for (let at = 0; at < n % 5; at++) {
      await run(
        node,
        `TS.ADD é${n} ${at * 10 + n % 2} ${n === 7 ? "nan" : n / 10 + at}`,
      );
    }
  }
}

async function repliesOf(
  node: SimulatedServer,
  protocol = 2,
): Promise<unknown[]> {
  const client = await node.connect();
  await client.call("HELLO", protocol);
  const replies: unknown[] = [];
  for (const query of QUERIES) replies.push(await run(client, query));
  return replies;
}

async function startSingle(world: World): Promise<SimulatedServer> {
  const single = await world.start("single", 'save ""\n');
  await fill(single);
  return single;
}

Deno.test("every node answers for all shards, also after a failover", () =>
  simulate(async (world) => {
    const masters = await startCluster(world, 3, SETTINGS);
    const [replica] = await addReplicas(world, masters[0], 1, SETTINGS);
    await fill(masters[0]);
    const single = await startSingle(world);
    for (const protocol of [2, 3]) {
      const expected = await repliesOf(single, protocol);
      for (const node of [...masters, replica]) {
        assert.deepEqual(await repliesOf(node, protocol), expected);
      }
    }
    masters[0].kill();
    await untilLeads(world, replica);
    assert.deepEqual(await repliesOf(masters[1]), await repliesOf(single));
  }));

for (const engine of ["memory", "lsm\nmaxmemory 1gb\nlsm-churn yes"]) {
  Deno.test(`each series is found once while slots migrate (${engine.split("\n")[0]})`, () =>
    simulate(async (world) => {
      const nodes = await startCluster(
        world,
        2,
        `${SETTINGS}storage-engine ${engine}\n`,
      );
      await fill(nodes[0]);
      const expected = await repliesOf(await startSingle(world));
      assert.deepEqual(await repliesOf(nodes[0]), expected);
      await run(nodes[1], "CLUSTER MIGRATION IMPORT 0 8191");
      await world.until("the keys have moved", async () => {
        for (const node of nodes) {
          assert.deepEqual(await repliesOf(node), expected);
        }
        return nodes[0].server!.keyspace.size(0) === 0;
      });
      for (const node of nodes) {
        assert.deepEqual(await repliesOf(node), expected);
      }
    }));
}

Deno.test("queries need no forwarding and obey ACLs, but cannot wait in a script", () =>
  simulate(async (world) => {
    const nodes = await startCluster(world, 2, 'save ""\ncluster-forward no\n');
    await run(nodes[0], "TS.CREATE b LABELS kind cpu id b");
    await run(nodes[1], "TS.CREATE a LABELS kind cpu id a");
    await run(nodes[0], "ACL SETUSER u on nopass ~b +ts.mget +ts.queryindex");
    const user = await nodes[0].connect();
    await run(user, "AUTH u any");
    assert.deepEqual(await run(user, "TS.QUERYINDEX kind=cpu"), ["b"]);
    assert.deepEqual(await run(user, "TS.MGET FILTER id=b"), [["b", [], []]]);
    assert.deepEqual(await run(user, "TS.MGET FILTER kind=cpu"), [[
      "b",
      [],
      [],
    ]]);
    await refuses(user, "TS._SHARD 0-8191 ts.mget FILTER id=b", /^NOPERM User/);
    await refuses(nodes[0], "TS._SHARD 0-8191 get x", /unknown kind of query/);
    await refuses(nodes[0], "TS._SHARD 0-8191 ts.mrange -", /wrong number/);
    await refuses(
      nodes[0],
      "TS._SHARD 0-1 ts.queryindex id=b",
      /slots have changed/,
    );
    await assert.rejects(
      nodes[0].call("EVAL", "return redis.call('TS.QUERYINDEX', 'id=a')", 0),
      /not allowed in a transaction or script/,
    );
  }));

Deno.test("TS.MADD over several shards writes the compactions", () =>
  simulate(async (world) => {
    const [node] = await startCluster(world, 2, SETTINGS);
    const client = await node.connect();
    for (const tag of ["{a}", "{b}"]) {
      await run(client, `TS.CREATE ${tag}raw`);
      await run(client, `TS.CREATE ${tag}sum`);
      await run(client, `TS.CREATERULE ${tag}raw ${tag}sum AGGREGATION sum 10`);
    }
    assert.deepEqual(
      await run(client, "TS.MADD {a}raw 1 1 {b}raw 2 2 {a}raw 3 3"),
      [1, 2, 3],
    );
    const replies = await run(client, "TS.MADD {b}raw 11 4 no 1 1 {a}raw 12 5");
    assert.match(String(replies), /^11,.*not a TSDB key,12$/);
    await run(client, "MULTI");
    await run(client, "TS.MADD {a}raw 21 1 {b}raw 22 1 {a}raw 23 1");
    assert.deepEqual(await run(client, "EXEC"), [[21, 22, 23]]);
    assert.deepEqual(await run(client, "TS.RANGE {a}sum - +"), [
      [0, "4"],
      [10, "5"],
    ]);
    assert.deepEqual(await run(client, "TS.RANGE {b}sum - +"), [
      [0, "2"],
      [10, "4"],
    ]);
    await refuses(client, "TS.MADD {a}raw 31 1 {b}raw 32", /wrong number/);
  }));

Deno.test("a compaction rule cannot span slots, even by RENAME", () =>
  simulate(async (world) => {
    const [node] = await startCluster(world, 2, SETTINGS);
    // The slot of c is in the shard of b, and that of a is not.
    for (const key of ["a", "b", "c", "{b}sum"]) {
      await run(node, `TS.CREATE ${key}`);
    }
    const rulesOf = async (key: string) => {
      const info = await run(node, `TS.INFO ${key}`) as unknown[];
      return info[info.indexOf("rules") + 1];
    };
    for (const key of ["a", "c"]) {
      const command = `TS.CREATERULE b ${key} AGGREGATION sum 10`;
      await refuses(node, command, /^CROSSSLOT/);
    }
    assert.deepEqual(await rulesOf("b"), []);
    await run(node, "TS.CREATERULE b {b}sum AGGREGATION sum 10");
    await run(node, "RENAME b {b}raw");
    assert.deepEqual(await rulesOf("{b}raw"), [["{b}sum", 10, "SUM", 0]]);
    await refuses(node, "RENAME {b}raw {a}raw", /^CROSSSLOT/);
    assert.deepEqual(await rulesOf("{b}raw"), [["{b}sum", 10, "SUM", 0]]);
  }));
