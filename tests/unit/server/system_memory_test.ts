/** The limit that the memory of the machine or container puts on data. */

import { strict as assert } from "node:assert";
import { systemBytesMax } from "../../../src/keyspace/mod.ts";
import { memoryLimitBytes } from "../../../src/platform/_memory_limit.ts";
import { simulate, type World } from "../../_support/simulation/mod.ts";
import {
  fill,
  isOom,
  MIB,
  restart,
} from "../../_support/simulation/small_heap.ts";

const GIB = 1024 * MIB;

async function startIn(
  world: World,
  bytes: number,
  settings = "",
  name = "node",
) {
  const node = await world.start(name, settings);
  node.memoryLimitBytes = bytes;
  await restart(node);
  return node;
}

Deno.test("the cgroup's limit counts if there is one and it can be read", () => {
  assert.equal(memoryLimitBytes(GIB, () => MIB), MIB);
  for (const unlimited of [undefined, 0, 2 ** 63, 2 ** 64]) {
    assert.equal(memoryLimitBytes(GIB, () => unlimited), GIB);
  }
  const denied = () => {
    throw new Error("Requires sys access");
  };
  assert.equal(memoryLimitBytes(GIB, denied), GIB);
  assert(memoryLimitBytes(GIB) > 0);
});

Deno.test("data leave a share of the memory, and less of it for a high maxmemory", () => {
  for (
    const [system, maxmemory, expected] of [
      [20_000, 0, 17_000],
      [20_000, 100, 17_000],
      [20_000, 18_000, 18_000],
      [20_000, 32_000, 19_000],
      [1024, 0, 864],
      [1024, 1024, 896],
      [200, 0, 100],
    ]
  ) {
    assert.equal(systemBytesMax(system * MIB, maxmemory * MIB), expected * MIB);
  }
});

Deno.test("the second tier follows the container and maxmemory", async () => {
  await simulate(async (world) => {
    const node = await startIn(world, 20 * GIB);
    const field = async (name: string) => Number(await node.info(name));
    assert.equal(await field("aikv_system_memory_limit"), 20 * GIB);
    assert.equal(await field("total_system_memory"), 8 * GIB);
    assert.equal(await field("aikv_maxmemory_effective"), 17 * GIB);
    assert.equal(await field("aikv_second_tier_max_bytes"), 14 * GIB);
    await node.call("CONFIG", "SET", "maxmemory", "18gb");
    assert.equal(await field("aikv_maxmemory_effective"), 18 * GIB);
    assert.doesNotMatch(node.log.join("\n"), /holds at most/);
    await node.call("CONFIG", "SET", "maxmemory", "32gb");
    assert.equal(await field("aikv_maxmemory_effective"), 19 * GIB);
    assert.match(node.log.join("\n"), /holds at most 19\.00G .* has 20\.00G/);
    await node.call("CONFIG", "SET", "second-tier-size", "0");
    assert.equal(await field("aikv_second_tier_max_bytes"), 0);
    assert(await field("aikv_maxmemory_effective") < 4 * GIB);
  });
});

Deno.test("without maxmemory a full container refuses writes, evicts nothing and says so", async () => {
  await simulate(async (world) => {
    const node = await startIn(world, 32 * MIB, "maxmemory-policy allkeys-lru");
    const count = await fill(node, MIB, 40);
    assert(count >= 14 && count <= 16, `${count} keys`);
    await assert.rejects(node.call("SET", "small", "1"), isOom);
    await assert.rejects(
      node.call("EVAL", "return redis.call('INCR', 'n')", 0),
      /OOM/,
    );
    assert.equal(await node.call("DBSIZE"), count);
    assert.equal(await node.call("STRLEN", "k0"), MIB);
    const full = /Memory is full: data may use 16\.00M of the 32\.00M/;
    assert.equal(node.log.filter((line) => full.test(line)).length, 1);
    assert.match(await node.call("MEMORY", "DOCTOR"), /Capacity: data use/);
    assert.equal(await node.call("DEL", "k0", "k1"), 2);
    assert.equal(await node.call("SET", "small", "1"), "OK");
    await fill(node, MIB, 40);
    const client = await node.connect();
    client.post("FLUSHALL", "ASYNC");
    client.post("SET", "small", "2");
    assert.deepEqual(
      [await client.reply(), await client.reply()],
      ["OK", "OK"],
    );
  });
});

Deno.test("with a maxmemory above the container its policy applies at the container's limit", async () => {
  await simulate(async (world) => {
    const node = await startIn(world, 32 * MIB, "maxmemory 1gb");
    assert(await fill(node, MIB, 40) <= 16);
    await node.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    assert.equal(await fill(node, MIB, 40), 40);
    assert(await node.call("DBSIZE") <= 16);
    assert.match(node.log.join("\n"), /holds at most 16\.00M/);
  });
});

Deno.test("data above the container's limit are loaded and replicated whole", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "appendonly yes");
    const replica = await startIn(world, 16 * MIB, "", "replica");
    await replica.call("REPLICAOF", master.host, master.port);
    await world.until(
      "the link is up",
      async () => await replica.info("master_link_status") === "up",
    );
    assert.equal(await fill(master, MIB, 12), 12);
    await world.until(
      "the replica has all keys",
      async () => await replica.call("DBSIZE") === 12,
    );
    master.memoryLimitBytes = 16 * MIB;
    await restart(master);
    assert.equal(await master.call("DBSIZE"), 12);
    await assert.rejects(master.call("SET", "small", "1"), isOom);
  });
});
