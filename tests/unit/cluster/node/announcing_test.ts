/** Addresses by which nodes want to be known, and how the others tell of them. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import { addReplicas, lineOf, nodeIdOf, startCluster } from "./_nodes.ts";

/** `name ip …` of a node, as another one has them in CLUSTER SLOTS. */
async function endpointOf(
  asked: SimulatedServer,
  id: string,
): Promise<{ host: unknown; port: unknown; facts: string } | undefined> {
  type Endpoint = [unknown, unknown, string, unknown[]];
  const rows = await asked.call("CLUSTER", "SLOTS") as unknown[][];
  const found = rows.flatMap((row) => row.slice(2) as Endpoint[])
    .find(([, , node]) => node === id);
  if (found === undefined) return undefined;
  const [host, port, , facts] = found;
  return { host, port, facts: facts.join(" ") };
}

const untilTold = (
  world: World,
  nodes: readonly SimulatedServer[],
  id: string,
  facts: string,
) =>
  world.until(`everybody tells '${facts}'`, async () => {
    const told = await Promise.all(nodes.map((node) => endpointOf(node, id)));
    return told.every((each) => each?.facts === facts);
  });

const announce = (node: SimulatedServer, what: string, value: string) =>
  node.call("CONFIG", "SET", `cluster-announce-${what}`, value);

Deno.test("a host name reaches all nodes, changes, outlives a restart, and goes", async () => {
  await simulate(async (world) => {
    const masters = await startCluster(world, 2);
    const [replica] = await addReplicas(world, masters[0], 1);
    const nodes = [...masters, replica];
    const id = await nodeIdOf(replica);
    await announce(replica, "hostname", "first.example");
    await untilTold(world, nodes, id, "hostname first.example");
    await announce(replica, "hostname", "second.example");
    await untilTold(world, nodes, id, "hostname second.example");
    await replica.call("CONFIG", "REWRITE");
    replica.kill();
    await replica.start();
    await untilTold(world, nodes, id, "hostname second.example");
    await announce(replica, "hostname", "");
    await untilTold(world, nodes, id, "");
  });
});

Deno.test("clients are sent to the kind of address that a node prefers", async () => {
  await simulate(async (world) => {
    const nodes = await startCluster(world, 3);
    const [first, second, third] = nodes;
    const ids = await Promise.all(nodes.map(nodeIdOf));
    await announce(third, "hostname", "third.example");
    await untilTold(world, nodes, ids[2], "hostname third.example");
    const prefer = (type: string) =>
      first.call("CONFIG", "SET", "cluster-preferred-endpoint-type", type);
    const moved = (key: string) =>
      first.call("SET", key, 1).then(
        () => assert.fail(),
        ({ message }: Error) => /MOVED \d+ (.*)/.exec(message)![1],
      );
    const [ip2, ip3] = [second.host, third.host];
    assert.equal(await moved("foo"), `${ip3}:6379`);
    await prefer("hostname");
    assert.equal(await moved("foo"), "third.example:6379");
    assert.equal(await moved("barfoo"), "?:6379");
    assert.equal((await endpointOf(first, ids[2]))?.host, "third.example");
    await prefer("unknown-endpoint");
    assert.equal(await moved("foo"), ":6379");
    assert.deepEqual(await endpointOf(first, ids[2]), {
      host: null,
      port: 6379,
      facts: `ip ${ip3} hostname third.example`,
    });
    assert.deepEqual(await endpointOf(first, ids[1]), {
      host: null,
      port: 6379,
      facts: `ip ${ip2}`,
    });
  });
});

Deno.test("ports are announced while a node runs, and its own again without", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const id = await nodeIdOf(first);
    const isTold = (address: string) =>
      world.until(`${address} is told`, async () => {
        const lines = [await lineOf(first, id), await lineOf(second, id)];
        return lines.every((line) => line.includes(`${address} `));
      });
    await isTold(":6379@16379");
    await announce(first, "port", "7000");
    await isTold(":7000@16379");
    await announce(first, "bus-port", "7001");
    await isTold(":7000@7001");
    await announce(first, "port", "0");
    await announce(first, "bus-port", "0");
    await isTold(":6379@16379");
  });
});

Deno.test("a host name that is none is refused, with Redis's words", async () => {
  await simulate(async (world) => {
    const [node] = await startCluster(world, 1);
    await assert.rejects(
      announce(node, "hostname", "x".repeat(256)),
      /Hostnames must be less than 256 characters/,
    );
    await assert.rejects(
      announce(node, "hostname", "?.com"),
      /Hostnames may only contain alphanumeric characters, hyphens or dots/,
    );
    assert.equal(await announce(node, "hostname", "aZ09-."), "OK");
  });
});
