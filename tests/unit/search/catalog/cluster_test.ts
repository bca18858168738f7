import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  startNode,
  untilAgreed,
  untilLeads,
} from "../../cluster/node/_nodes.ts";
import { infoOf, keysOf, refuses, run } from "./_server.ts";
import { Search } from "../../../../src/search/node/search.ts";

const SETTINGS = 'save ""\ncluster-forward yes\n';
const CREATE = "FT.CREATE i SCHEMA t TEXT g TAG";
const KEYS = Array.from({ length: 20 }, (_, n) => `k${n}`).sort();

async function fill(node: SimulatedServer) {
  for (const [n, key] of KEYS.entries()) {
    await run(node, `HSET ${key} t hello g tag${n % 3}`);
  }
}

Deno.test("an index made at a replica is searched from every node, and after a failover", () =>
  simulate(async (world) => {
    const masters = await startCluster(world, 2, SETTINGS);
    const [replica] = await addReplicas(world, masters[0], 1, SETTINGS);
    assert.equal(await run(replica, CREATE), "OK");
    await refuses(masters[1], CREATE, "Index already exists");
    await fill(masters[0]);
    for (const node of world.servers) {
      assert.deepEqual(await keysOf(node, "i", "hello"), KEYS);
      assert.equal((await infoOf(node, "i")).num_docs, KEYS.length);
      assert.deepEqual(await run(node, "FT.TAGVALS i g"), [
        "tag0",
        "tag1",
        "tag2",
      ]);
    }
    masters[0].kill();
    await untilLeads(world, replica);
    assert.deepEqual(await keysOf(masters[1], "i", "hello"), KEYS);
    await run(masters[1], "FT.DROPINDEX i DD");
    assert.equal(await run(replica, "DBSIZE"), 0);
    await masters[0].start();
    await world.run(1000);
    assert.deepEqual(await run(masters[0], "FT._LIST"), []);
  }));

Deno.test("a shard that is added later has the indexes, and FLUSHALL drops them everywhere", () =>
  simulate(async (world) => {
    const [first] = await startCluster(world, 2, SETTINGS);
    await run(first, CREATE);
    await run(first, "FT.ALIASADD a i");
    assert.equal(await run(first, "FT.DICTADD d x y x"), 2);
    await fill(first);
    const added = await startNode(world, "added", SETTINGS);
    await added.call("CLUSTER", "MEET", first.host, first.port);
    await untilAgreed(world, world.servers);
    await run(added, "CLUSTER MIGRATION IMPORT 0 4000");
    await world.until(
      "the slots have moved",
      () => added.server!.cluster!.view.myShard.slotCount > 0,
    );
    assert(
      added.server!.get(Search).open({ db: 0 } as never, "i")!.engine
        .documentCount >
        0,
    );
    assert.deepEqual(await keysOf(added, "a"), KEYS);
    await run(first, "FLUSHALL");
    for (const node of world.servers) {
      assert.deepEqual(await run(node, "FT._DUMP"), []);
    }
  }));

Deno.test("of two nodes that create one index at once, one succeeds", () =>
  simulate(async (world) => {
    const nodes = await startCluster(world, 2, SETTINGS);
    const clients = [await nodes[0].connect(), await nodes[1].connect()];
    clients.forEach((one, n) =>
      one.post("FT.CREATE", "i", "SCHEMA", `f${n}`, "TAG")
    );
    const replies = [await clients[0].reply(), await clients[1].reply()];
    assert.equal(replies.filter((reply) => reply === "OK").length, 1);
    assert.deepEqual(
      await run(nodes[0], "FT._DUMP"),
      await run(nodes[1], "FT._DUMP"),
    );
  }));

Deno.test("queries work without forwarding and obey ACLs, but not in a script", () =>
  simulate(async (world) => {
    const nodes = await startCluster(world, 2, 'save ""\ncluster-forward no\n');
    await run(nodes[0], CREATE);
    await run(nodes[0], "HSET b t hello");
    await run(nodes[1], "HSET a t hello");
    assert.deepEqual(await keysOf(nodes[0], "i"), ["a", "b"]);
    await run(
      nodes[0],
      "ACL SETUSER u on nopass ~a +ft.search +ft.info +ft.dropindex",
    );
    const user = await nodes[0].connect();
    await run(user, "AUTH u any");
    assert.deepEqual(await keysOf(user, "i"), ["a"]);
    assert.equal((await infoOf(user, "i")).num_docs, 1);
    await refuses(user, "FT.DROPINDEX i DD", /^NOPERM/);
    assert.deepEqual(await keysOf(nodes[0], "i"), ["a", "b"]);
    await refuses(
      nodes[0],
      "FT._INSPECT 0-1 keys i",
      /for the nodes of a cluster/,
    );
    await assert.rejects(
      nodes[0].call("EVAL", "return redis.call('FT.DROPINDEX', 'i')", 0),
      /not allowed in a transaction or script/,
    );
  }));

function entriesUnder(world: World, prefix: string) {
  return [...world.store.database.table.read(prefix).entries.values()];
}

async function put(world: World, key: string, value: string | null) {
  world.store.database.commit({ conditions: [], changes: [{ key, value }] });
  await world.run(500);
}

Deno.test("a catalog that the store loses is written again, and an unreadable one is left alone", () =>
  simulate(async (world) => {
    const [node] = await startCluster(world, 1, SETTINGS);
    await run(node, CREATE);
    const [{ key, value }] = entriesUnder(world, "search/");
    await put(world, key, null);
    assert.equal(entriesUnder(world, key)[0].value, value);
    await put(world, key, '{"format":2}');
    await refuses(
      node,
      "FT.DROPINDEX i",
      /search catalog has format 2.*Upgrade/,
    );
    await put(world, key, '{"format":1,"commands":[[1]]}');
    await refuses(node, "FT.DROPINDEX i", /corrupt/);
    assert.deepEqual(await keysOf(node, "i"), []);
  }));
