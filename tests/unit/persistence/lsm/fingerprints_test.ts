/** SET over a key that is only on disk, whose fingerprint spares the read. */

import { strict as assert } from "node:assert";
import { BULK, ColdServer, KEYS, VALUE } from "./_cold_server.ts";

const OK = "+OK\r\n";

async function countsOf(cold) {
  return /keys=\d+,expires=\d+/.exec(await cold.send(["INFO keyspace"]))[0];
}

Deno.test("all forms of SET replace a plain string without reading a data block", async () => {
  const cold = await ColdServer.start();
  const commands = [
    ...["SET key:1 a", "set key:2 b XX", "SET key:3 c KEEPTTL"],
    ...["SET key:4 d EX 1000", "SET key:5 e NX", "SET key:0 f"],
    ...["SETEX key:6 1000 g", "psetex key:7 1000000 h"],
  ];
  await cold.expectToWait(commands, `${OK.repeat(4)}$-1\r\n${OK.repeat(3)}`);
  // The partition of fingerprints, and the preload of the table's others.
  assert.equal(cold.reads, 2);
  for (let round = 0; round < 2; round++) {
    assert.equal(await countsOf(cold), `keys=${KEYS},expires=3`);
    const scanned = await cold.send(["SCAN 0 COUNT 1000"]);
    assert.equal(scanned.match(/key:/g).length, KEYS);
    assert.equal(await cold.send(["GET key:1"]), "$1\r\na\r\n");
    assert.equal(await cold.send(["GET key:5"]), BULK);
    await cold.evict();
  }
});

Deno.test("a key that was replaced unread and then deleted stays deleted", async () => {
  const cold = await ColdServer.start();
  await cold.expectToWait(["SET key:1 a", "DEL key:1"], `${OK}:1\r\n`);
  await cold.evict();
  assert.equal(await cold.send(["GET key:1"]), "$-1\r\n");
  // The older table still has its fingerprint.
  assert.equal(await cold.send(["SET key:1 b NX"]), OK);
  assert.equal(await countsOf(cold), `keys=${KEYS},expires=0`);
});

Deno.test("a newer value that has an expiry or another type hides the fingerprint", async () => {
  const cold = await ColdServer.start();
  await cold.send(
    ["EXPIRE key:1 1000", "DEL key:2", `HSET key:2 f ${VALUE}`],
    12,
  );
  await cold.evict();
  assert.equal(await countsOf(cold), `keys=${KEYS},expires=1`);
  assert.equal(await cold.send(["SET key:1 a KEEPTTL"]), OK);
  assert.match(await cold.send(["TTL key:1"]), /^:(999|1000)\r/);
  await cold.evict();
  assert.equal(await cold.send(["SET key:1 b", "SET key:2 c"], 10), OK + OK);
  assert.equal(await countsOf(cold), `keys=${KEYS},expires=0`);
});

Deno.test("a script that fails brings the old value back", async () => {
  const cold = await ColdServer.start();
  const script = "redis.call('set','key:1','a');redis.call('nothing')";
  assert.match(await cold.send([`EVAL ${script} 0`]), /^-/);
  assert.equal(await cold.send(["GET key:1"]), BULK);
  assert.equal(await countsOf(cold), `keys=${KEYS},expires=0`);
});

Deno.test("a partition ends with the seed of its fingerprints", async () => {
  const cold = await ColdServer.start();
  const { tables } = cold.engine.keys.store;
  const table = tables.find((each) => each.fingerprintPartitions > 0);
  const file = cold.files.readFile(
    `lsm/${String(table.number).padStart(6, "0")}.sst`,
  );
  const at = table.filterOffset + table.filterStored + 119 * 8;
  assert.equal(file.subarray(at, at + 8).toHex(), "4d00000000000000");
});

Deno.test("corrupt fingerprints are reported, and cost only the read", async () => {
  const cold = await ColdServer.start();
  const { store } = cold.engine.keys;
  const table = store.tables.find((each) => each.fingerprintPartitions > 0);
  const name = `${String(table.number).padStart(6, "0")}.sst`;
  cold.files.damage(`lsm/${name}`, (data) => {
    data[table.filterOffset + table.filterStored + 100] ^= 1;
  });
  assert.equal(await cold.send(["SET key:1 a"]), OK);
  assert.equal(await countsOf(cold), `keys=${KEYS},expires=0`);
  assert.deepEqual(store.corruptions.map(({ file }) => file), [name]);
  for (let i = 0; i < store.tables.length; i++) await store.scrubNext();
  assert.equal(store.corruptions.length, 1);
});
