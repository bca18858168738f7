import assert from "node:assert/strict";
import { QUESTION } from "../../../../src/cluster/consistency/messages.ts";
import { SlotWalk } from "../../../../src/cluster/consistency/node/slot_walk.ts";
import {
  assertNoAlarm,
  compare,
  diverge,
} from "../../../_support/consistency.ts";
import { simulate } from "../../../_support/simulation/mod.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import { times } from "../../types/suite/_fixture.ts";
import { ENGINES, pipeline } from "../../types/suite/_simulated.ts";
import {
  addReplicas,
  shutDown,
  startCluster,
  untilInSync,
  untilLeads,
} from "../node/_nodes.ts";

async function startShard(
  world,
  settings = "",
  ofReplicas = settings,
  count = 1,
) {
  const [master] = await startCluster(world, 1, settings);
  return [master, ...await addReplicas(world, master, count, ofReplicas)];
}

async function run(node, ...lines: string[]) {
  const replies = await pipeline(node, lines.map((line) => line.split(" ")));
  assert.deepEqual(replies.filter((reply) => reply instanceof Error), []);
}

const slotOf = (node, key) => node.call("CLUSTER", "KEYSLOT", key);

async function assertDiffers(replica, ...keys: string[]) {
  const slots: number[] = [];
  for (const key of keys) slots.push(await slotOf(replica, key));
  assert.equal(
    await replica.info("cluster_compare_differing_slots"),
    slots.sort((a, b) => a - b).join(),
  );
}

/** Calls back before each request of the master, and holds that back meanwhile. */
function onRequest({ server: { cluster: { links } } }, callback) {
  const ask = links.ask.bind(links);
  links.ask = async (node, question, text) => {
    if (question !== QUESTION) return ask(node, question, text);
    return ask(node, await callback(JSON.parse(text)) ?? question, text);
  };
}

async function untilPass(world, { server: { cluster: { checker } } }) {
  const { passes } = checker;
  await world.until("a pass ends", () => checker.passes > passes);
}

Deno.test("the background rests when all slots agree, until a write or a replica's restart", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, "appendonly yes");
    await run(master, "SET a 1", "SET b 1");
    await untilPass(world, master);
    const requests = [];
    onRequest(master, (request) => void requests.push(request));
    const takeKeys = () =>
      requests.splice(0).flatMap(({ probes }) => probes).flatMap(({ key }) =>
        key ?? []
      ).sort();
    await world.run(20_000);
    assert.deepEqual(requests, []);

    await run(master, "CONFIG SET cluster-compare-replicas no", "SET a 2");
    await world.run(10_000);
    assert.deepEqual(requests, []);
    await run(master, "CONFIG SET cluster-compare-replicas yes");
    await untilPass(world, master);
    assert.deepEqual(takeKeys(), ["a"]);

    await shutDown(world, replica);
    await replica.start();
    await untilPass(world, master);
    assert.deepEqual(takeKeys(), ["a", "b"]);
    assertNoAlarm(world.servers);
  }));

Deno.test("missing keys, extra keys and other expiry times are found in every database", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, "cluster-databases 2");
    await master.call("SELECT", 1);
    for (const key of ["extra", "ttl", "same"]) {
      await master.call("SET", key, 1, "EX", 1000);
    }
    await diverge(master, "DEL", "extra");
    await diverge(master, "EXPIRE", "ttl", 2000);
    await diverge(master, "SET", "missing", 1);
    await compare(world, master);
    await assertDiffers(replica, "extra", "ttl", "missing");
  }));

const COUNT = 1500;
/** For each key, the command that adds an element, and one that changes a late element. */
const LONG_VALUES = {
  hash: [(i) => `HSET hash f${i} v`, "HSET hash f1400 w"],
  set: [(i) => `SADD set ${i}`, "SEXPIRE set 1000 MEMBERS 1 1400"],
  zset: [(i) => `ZADD zset ${i} m${i}`, "ZADD zset 1400.5 m1400"],
  list: [(i) => `RPUSH list ${i}`, "LSET list 1400 w"],
  stream: [(i) => `XADD stream 1-${i} f v`, "XDEL stream 1-1400"],
  array: [(i) => `ARSET array ${3 * i} v`, "ARSET array 4200 w"],
  series: [(i) => `TS.ADD series ${i} 1`, "TS.DEL series 1400 1400"],
  string: [() => `APPEND string ${"v".repeat(80)}`, "SETBIT string 900000 1"],
  words: [(i) => `FT.SUGADD words w${i} 1`, "FT.SUGDEL words w990"],
  json: [
    (i) => `JSON.SET json $.k${i} [1.0,{"a":"${i}"}]`,
    "JSON.SET json $.k1400[0] 1",
  ],
};

Deno.test("long values are compared in pieces, up to their end", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(
      world,
      "",
      `${ENGINES.lsm}lsm-paging-threshold 1kb`,
    );
    await run(master, "JSON.SET json $ {}");
    for (const [key, [add]] of Object.entries(LONG_VALUES)) {
      await run(master, ...times(COUNT, add));
      const { steps } = new SlotWalk(master.server, [
        await slotOf(master, key),
      ]);
      assert([...steps].filter((step) => step?.[0].key).length > 3, key);
    }
    await run(master, "JSON.DEL json $.k3");
    await compare(world, master);
    assertNoAlarm(world.servers);
    for (const [, change] of Object.values(LONG_VALUES)) {
      await diverge(master, ...change.split(" "));
    }
    await compare(world, master);
    await assertDiffers(replica, ...Object.keys(LONG_VALUES));
  }));

Deno.test("the walk over a stream ends although entries arrive faster than it reads", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    let id = 0;
    let steps = 0;
    const append = () => run(master, ...times(200, () => `XADD s ${++id} f v`));
    await append();
    for (
      const _ of new SlotWalk(master.server, [await slotOf(master, "s")]).steps
    ) {
      assert(++steps < 20);
      await append();
    }
  }));

Deno.test("keys that change during every request are compared at one offset", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world);
    await run(master, ...times(600, (i) => `RPUSH queue ${i}`));
    let count = 0;
    onRequest(
      master,
      () =>
        run(
          master,
          "INCR hot",
          "RPOPLPUSH queue queue",
          `SET \xff${count++} v`,
        ),
    );
    await compare(world, master);
    assertNoAlarm(world.servers);
    await diverge(master, "INCRBY", "hot", 100);
    await diverge(master, "LSET", "queue", 400, "other");
    await compare(world, master);
    await assertDiffers(replica, "hot", "queue");
  }));

Deno.test("what each node decides for itself is no difference", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await run(
      master,
      "DEBUG SET-ACTIVE-EXPIRE 0",
      ...["SET gone v PX 50", "HSET h a 1 b 2", "HPEXPIRE h 50 FIELDS 1 a"],
      ...[
        "HSETEX all PX 50 FIELDS 1 a 1",
        "SADD s a b",
        "SPEXPIRE s 50 MEMBERS 1 a",
      ],
      "TS.CREATE series RETENTION 100 CHUNK_SIZE 64",
      ...times(300, (i) => `TS.ADD series ${i} ${i * i}`),
    );
    await world.run(100);
    const [replica] = await addReplicas(
      world,
      master,
      1,
      `${ENGINES.lsm}hll-sparse-max-bytes 0\nzset-max-listpack-entries 0`,
    );
    await run(
      master,
      "PFADD hll a b c",
      "ZADD z -0 a",
      "XADD x 1 f v",
      "XGROUP CREATE x g 0",
      "XREADGROUP GROUP g c STREAMS x >",
      "SET soon v EX 1000",
    );
    replica.advance(2_000_000);
    await run(
      replica,
      "READONLY",
      "PFCOUNT hll",
      "HGETALL h",
      "SMEMBERS s",
      "GET soon",
    );
    await compare(world, master);
    await checkpoint(world, replica);
    await shutDown(world, replica);
    await replica.start();
    await untilInSync(world, master, 2);
    await compare(world, master);
    assertNoAlarm(world.servers);
  }));

Deno.test("a comparison brings no key into memory, and counts as no access", () =>
  simulate(async (world) => {
    const nodes = await startShard(world, ENGINES.lsm);
    const [master] = nodes;
    await run(
      master,
      "JSON.SET doc $ [1]",
      ...times(200, (i) => `SET {a}${i} v`),
    );
    for (const node of nodes) {
      await checkpoint(world, node);
      await node.call("LSM", "EVICT");
    }
    await run(master, "SET warm v");
    await world.run(3000);
    let keys = 0;
    onRequest(
      master,
      ({ probes }) => void (keys += probes.filter(({ key }) => key).length),
    );
    await compare(world, master);
    assert.equal(keys, 202);
    for (const { server } of nodes) {
      assert.equal(server.core.x.coldKeys(0), 201);
    }
    assert(await master.call("OBJECT", "IDLETIME", "warm") >= 2);
  }));

Deno.test("replicas that agree against their master say so, and one can take over", () =>
  simulate(async (world) => {
    const [master, first, second] = await startShard(
      world,
      "appendonly yes",
      undefined,
      2,
    );
    await run(master, "SET key right");
    await diverge(master, "SET", "key", "wrong");
    await compare(world, master);
    assert.equal(
      await master.info("cluster_compare_outvoted_slots"),
      String(await slotOf(master, "key")),
    );
    for (const node of [second, master]) await shutDown(world, node);
    await first.call("CLUSTER", "FAILOVER", "TAKEOVER");
    await untilLeads(world, first);
    for (const node of [master, second]) await node.start();
    await untilInSync(world, first, 3);
    await compare(world, first);
    assert.equal(await first.info("cluster_compare_replicas"), "2");
    assert.equal(await first.call("GET", "key"), "right");
    for (const node of world.servers) {
      assert.equal(await node.info("cluster_node_inconsistent"), "0");
    }
  }));

Deno.test("a replica that evicts by itself is asked only once", () =>
  simulate(async (world) => {
    const settings = "replica-ignore-maxmemory no\nmaxmemory 1gb";
    const [master] = await startShard(world, "", settings);
    let requests = 0;
    onRequest(master, () => (requests++, QUESTION));
    await diverge(master, "SET", "key", 1);
    await world.run(20_000);
    assert.equal(requests, 1);
    assertNoAlarm(world.servers);
  }));

Deno.test("cross-shard scripts, expiry and a slot migration during comparisons raise no alarm", () =>
  simulate(async (world) => {
    const settings = "cluster-forward yes";
    const masters = await startCluster(world, 2, settings);
    for (const master of masters) await addReplicas(world, master, 1, settings);
    const script = `for i = 1, 4 do redis.call("INCR", KEYS[i % 2 + 1]) end
      redis.call("SET", KEYS[3], "v", "PX", 20)
      if ARGV[1] == "0" then error("rolled back") end`;
    const slot = await slotOf(masters[0], "a");
    const client = await masters[0].connect();
    let markers = 0;
    let scripts = 0;
    for (const master of masters) {
      onRequest(master, ({ slots }) => {
        markers += slots.length;
        for (let i = 0; i < 3; i++) {
          client.post("EVAL", script, 3, "a", "b", `{a}${scripts++}`, i);
        }
        return new Promise((resolve) => setTimeout(resolve, 20));
      });
    }
    for (let round = 0; round < 3; round++) {
      if (round === 1) {
        await run(masters[0], `CLUSTER MIGRATION IMPORT ${slot} ${slot}`);
      }
      for (const master of masters) await compare(world, master);
    }
    for (let i = 0; i < scripts; i++) await client.reply();
    assert.equal(await client.call("GET", "a"), String(scripts / 3 * 4));
    assert(markers > 0, "no write came between two digests");
    assertNoAlarm(world.servers);
  }));
