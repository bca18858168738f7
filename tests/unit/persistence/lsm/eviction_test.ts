/** Which keys the LSM engine takes out of memory. */

import { strict as assert } from "node:assert";
import { COLD_EVICT_DONE, EVICT_LRU } from "../../../../src/core/mod.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { openEngine } from "../../commands/lsm_harness.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const KEYS = 2000;
const HOT_KEYS = 200;

for (const samples of [5, 64]) {
  Deno.test(`eviction with ${samples} samples spares recently read keys, and reaches every key`, async () => {
    const files = new MemoryFiles();
    const settings = { "storage-engine": "lsm", maxmemory: "1gb", save: "" };
    const test = await TestServer.start(settings, files);
    const engine = await openEngine(test, files);
    assert.ok(await test.server.get(Storage).appendOnly.loadAtStart());
    test.stopRecording();
    const client = test.connect();
    const keys = Array.from({ length: KEYS }, (_, i) => `key:${i}`);
    await client.send(`MSET ${keys.join(" value ")} value`, "LSM CHECKPOINT");
    for (let i = 0; engine.keys.store.epoch === 0; i++) {
      assert.ok(i < 1000, "the checkpoint does not end");
      await test.elapse(1);
    }
    await test.elapse(10_000);
    const readHot = `MGET ${keys.slice(0, HOT_KEYS).join(" ")}`;
    const values = await client.send(readHot);
    const evictOne = (): boolean =>
      test.server.core.x.coldEvict(EVICT_LRU, 0, samples, test.nowMs) ===
      COLD_EVICT_DONE;

    for (let i = 0; i < KEYS / 2; i++) assert.ok(evictOne());
    const { fetches } = engine.keys;
    assert.equal(await client.send(readHot), values);
    assert.equal(engine.keys.fetches, fetches);

    for (let i = 0; i < KEYS / 2; i++) assert.ok(evictOne());
    assert.equal(evictOne(), false);
    assert.equal(await client.send(readHot), values);
    assert.equal(engine.keys.fetches, fetches + HOT_KEYS);
  });
}

Deno.test("keys that are read once do not displace older ones, and keys that are read again do", async () => {
  const files = new MemoryFiles();
  const settings = { "storage-engine": "lsm", maxmemory: "1gb", save: "" };
  const test = await TestServer.start(settings, files);
  const engine = await openEngine(test, files);
  assert.ok(await test.server.get(Storage).appendOnly.loadAtStart());
  test.stopRecording();
  const client = test.connect();
  const keys = Array.from({ length: 4 * KEYS }, (_, i) => `key:${i}`);
  await client.send(`MSET ${keys.join(" value ")} value`, "LSM CHECKPOINT");
  for (let i = 0; engine.evictAll() === 0; i++) {
    assert.ok(i < 1000, "the checkpoint does not end");
    await test.elapse(1);
  }
  const { x } = test.server.core;
  /** Reads keys with room for KEYS of them; returns how many were fetched. */
  const read = async (first: number, count: number): Promise<number> => {
    const { fetches } = engine.keys;
    for (let at = first; at < first + count; at += 20) {
      await client.send(`MGET ${keys.slice(at, at + 20).join(" ")}`);
      while (x.databaseKeys(0) > KEYS) x.coldEvict(EVICT_LRU, 0, 5, test.nowMs);
    }
    await test.elapse(2000);
    return engine.keys.fetches - fetches;
  };
  await read(0, KEYS);
  await read(KEYS, 3 * KEYS);
  // Plain LRU would have evicted them all.
  assert.ok(await read(0, KEYS) < KEYS / 4);
  const fetched: number[] = [];
  for (let i = 0; i < 4; i++) fetched.push(await read(KEYS, 400));
  assert.ok(fetched[0] > 300 && fetched[3] < 10, `${fetched}`);
});
