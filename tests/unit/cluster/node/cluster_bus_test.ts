/** Links between the nodes of a cluster, as CLUSTER LINKS and CLUSTER NODES tell of them. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
} from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  lineOf,
  nodeIdOf,
  shutDown,
  startCluster,
  startNode,
  untilAgreed,
  untilInSync,
} from "./_nodes.ts";

/** `to ID` and `from ID`, in order, with when each link was made. */
async function linksOf(
  node: SimulatedServer,
): Promise<ReadonlyMap<string, number>> {
  const rows = await node.call("CLUSTER", "LINKS") as unknown[][];
  const links = rows.map((row): [string, number] => {
    const fields = new Map<unknown, unknown>();
    for (let i = 0; i < row.length; i += 2) fields.set(row[i], row[i + 1]);
    const name = `${fields.get("direction")} ${fields.get("node")}`;
    return [name, Number(fields.get("create-time"))];
  });
  return new Map(links.sort());
}

const isLinkedTo = async (node: SimulatedServer, id: string) =>
  / connected/.test(await lineOf(node, id));

Deno.test("each node has a link to each other one, and one from it", async () => {
  await simulate(async (world) => {
    const nodes = await startCluster(world, 3);
    await world.run(100);
    const ids = await Promise.all(nodes.map(nodeIdOf));
    for (const [index, node] of nodes.entries()) {
      const others = ids.filter((id) => id !== ids[index]);
      const links = await linksOf(node);
      const expected = others.flatMap((id) => [`from ${id}`, `to ${id}`]);
      assert.deepEqual([...links.keys()], expected.sort());
      for (const madeMs of links.values()) {
        assert(Math.abs(node.nowMs() - madeMs) < 5_000, String(madeMs));
      }
      for (const id of ids) assert(await isLinkedTo(node, id));
    }
  });
});

Deno.test("CLUSTER NODES tells when a node was last heard", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const id = await nodeIdOf(second);
    const heardMs = async () => Number((await lineOf(first, id)).split(" ")[5]);
    await world.run(10_000);
    const before = await heardMs();
    await world.run(3000);
    const after = await heardMs();
    assert(after > before && after < before + 6000, `${before} ${after}`);
    second.stop();
    await world.run(3000);
    assert(await heardMs() < after + 2000);
  });
});

Deno.test("a node that is met may need a while to answer", async () => {
  await simulate(async (world) => {
    const first = await startNode(world, "first", "cluster-node-timeout 1000");
    const second = await startNode(world, "second");
    second.stop();
    const client = await first.connect();
    client.post("CLUSTER", "MEET", second.host, 6379);
    await world.run(10_000);
    second.goOn();
    assert.equal(await client.reply(), "OK");
  });
});

Deno.test("a node that dies is not connected, and is again when it has started", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const id = await nodeIdOf(second);
    await world.run(100);
    const before = await linksOf(first);
    second.kill();
    await world.run(100);
    assert(!await isLinkedTo(first, id));
    assert.equal((await linksOf(first)).size, 0);
    await second.start();
    await world.until("it is linked", () => isLinkedTo(first, id));
    const after = await linksOf(first);
    assert.deepEqual([...after.keys()], [...before.keys()]);
    assert(after.get(`to ${id}`)! > before.get(`to ${id}`)!);
  });
});

Deno.test("a node whose address another has now is shown without one", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const id = await nodeIdOf(second);
    second.kill();
    second.forget();
    await second.start();
    await world.until("it has no address", async () => {
      const line = await lineOf(first, id);
      return line.startsWith(`${id} :0@0 master`) && /noaddr/.test(line);
    });
    await first.call("CLUSTER", "FORGET", id);
    await second.call("CLUSTER", "MEET", first.host, 6379);
    assert.match(
      await lineOf(first, await nodeIdOf(second)),
      /10\.0\.0\.\d+:6379@16379 master /,
    );
  });
});

Deno.test("a node that leaves has no links, and others know it by its new name", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const third = await startNode(world, "third");
    await third.call("CLUSTER", "MEET", first.host, 6379);
    const id = await nodeIdOf(third);
    await world.until("it is linked", () => isLinkedTo(second, id));
    await third.call("CLUSTER", "RESET", "HARD");
    await world.run(100);
    assert.equal((await linksOf(third)).size, 0);
    assert.equal((await linksOf(second)).size, 2);
    const newId = await nodeIdOf(third);
    assert.notEqual(newId, id);
    await third.call("CLUSTER", "MEET", second.host, 6379);
    await untilAgreed(world, [first, second, third]);
    await world.until("it is linked", () => isLinkedTo(first, newId));
    const names = [...(await linksOf(first)).keys()];
    assert(names.includes(`from ${newId}`), names.join());
    assert(names.includes(`to ${newId}`), names.join());
  });
});

Deno.test("a node accepts its alternate secret from others, until it is dropped", async () => {
  await simulate(async (world) => {
    const [own, other] = ["the node's own secret", "the secret of the others"];
    const node = await startNode(world, "node", `cluster-secret "${own}"`);
    const peer = await startNode(world, "peer", `cluster-secret "${other}"`);
    const meet = () => peer.call("CLUSTER", "MEET", node.host, 6379);
    const set = (name: string, value: string) =>
      node.call("CONFIG", "SET", name, value);
    await assert.rejects(meet(), /different cluster secret/);
    await set("cluster-secret-alternate", other);
    assert.equal(await meet(), "OK");
    await set("cluster-secret-alternate", "");
    await assert.rejects(meet(), /different cluster secret/);
    await set("cluster-secret", other);
    assert.equal(await meet(), "OK");
    await assert.rejects(set("cluster-secret", ""), /only nodes with a file:/);
    await assert.rejects(set("cluster-secret-alternate", "short"), /16 char/);
    assert.equal(await meet(), "OK");
  });
});

Deno.test("a preferred master is known to all, outlasts a restart, and holds for one shard", async () => {
  await simulate(async (world) => {
    const [first] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, first, 1);
    const id = await nodeIdOf(replica);
    const isPreferred = async (asked: SimulatedServer) => {
      await world.run(2000);
      const rows = await asked.call("CLUSTER", "MEMBERS") as unknown[][];
      const row = rows.find((one) => one[1] === id)!;
      return row[row.indexOf("preferred") + 1] === 1;
    };
    assert(!await isPreferred(first));
    await assert.rejects(replica.call("CLUSTER", "PREFERRED", "1"), /syntax/);
    await replica.call("CLUSTER", "PREFERRED", "YES");
    assert(await isPreferred(first));
    await shutDown(world, replica);
    assert(await isPreferred(first));
    await replica.start();
    await untilInSync(world, first, 2);
    assert(await isPreferred(first));
    await replica.call("CLUSTER", "RESET", "SOFT");
    assert(!await isPreferred(replica));
  });
});

Deno.test("nodes that do not meet in a folder need a secret, and a port for each other", async () => {
  await simulate(async (world) => {
    await assert.rejects(
      startNode(world, "open", 'cluster-secret ""'),
      /cluster-secret is not set/,
    );
    await assert.rejects(
      startNode(world, "taken", "bind 127.0.0.1 127.0.0.1"),
      /listening on port 16379 \(cluster\), aborting/,
    );
  });
});

Deno.test("a node that meets another may stall during the handshake", async () => {
  await simulate(async (world) => {
    const one = await startNode(world, "one");
    const other = await startNode(world, "other");
    const client = await one.connect();
    other.stop();
    client.post("CLUSTER", "MEET", other.host, 6379);
    await world.run(100);
    one.stop();
    other.goOn();
    await world.run(8000);
    one.goOn();
    assert.equal(await client.reply(), "OK");
  });
});
