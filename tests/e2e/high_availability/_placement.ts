/** Where a cluster of `serve` must keep its nodes. */

import assert from "node:assert/strict";

/** The lines of `CLUSTER NODES`. A shard is known by the ID of its master. */
export function parseNodes(text) {
  return text.trim().split("\n").map((line) => {
    const [id, address, flags, master, , , , , ...slots] = line.split(" ");
    const [host, port] = address.split(/[:@]/);
    const isMaster = flags.includes("master");
    const shard = isMaster ? id : master;
    return { id, host, port: Number(port), flags, isMaster, shard, slots };
  });
}

export function shardsOf(nodes) {
  return [...Map.groupBy(nodes, ({ shard }) => shard).values()];
}

function slotCount({ slots }) {
  return slots.map((range) => range.split("-").map(Number))
    .reduce((sum, [first, last = first]) => sum + last - first + 1, 0);
}

function assertEven(what, counts) {
  assert(Math.max(...counts) - Math.min(...counts) <= 1, `${what}: ${counts}`);
}

/** Checks the nodes against the machines' addresses and the wanted size. */
export function checkPlacement(nodes, hosts, wanted) {
  const { shardCount, replicaCount, hasFailedOver } = wanted;
  const perMachine = (some) =>
    hosts.map((host) => some.filter((one) => one.host === host).length);
  for (const { host, flags } of nodes) {
    assert(hosts.includes(host), `${host} is not a machine of the cluster`);
    assert.match(flags, /^(myself,)?(master|slave)$/);
  }
  const shards = shardsOf(nodes);
  assert.equal(shards.length, shardCount, "the number of shards");
  const copyCount = Math.min(1 + replicaCount, hosts.length);
  for (const shard of shards) {
    assert(shard.length >= copyCount, "a shard has too few copies");
    assert(Math.max(...perMachine(shard)) === 1, "copies share a machine");
  }
  const nodeCount = Math.max(hosts.length, shardCount * copyCount);
  assert.equal(nodes.length, nodeCount, "the number of nodes");
  const masters = nodes.filter(({ isMaster }) => isMaster);
  assertEven("nodes per machine", perMachine(nodes));
  if (!hasFailedOver) assertEven("masters per machine", perMachine(masters));
  assertEven("slots per shard", masters.map(slotCount));
}
