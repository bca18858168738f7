import { strict as assert } from "node:assert";
import { setImmediate } from "node:timers/promises";
import { RenewedTables } from "../../../../src/persistence/lsm/mod.ts";

const LARGE = 100 * 1024 * 1024;

/** Each job grows its instance to `job.bytes`, and ends with `job.end`. */
function thread() {
  const instances = [];
  const rests = [];
  const create = () => {
    const instance = { bytes: 0, isClosed: false };
    const run = async ({ bytes = 0, end }) => {
      instance.bytes = Math.max(instance.bytes, bytes);
      await end;
      assert(!instance.isClosed);
      return instances.indexOf(instance);
    };
    const close = () => instance.isClosed = true;
    instances.push(instance);
    return {
      tables: { build: run, compact: run, verify: run, measure: run, close },
      heapBytes: () => instance.bytes,
    };
  };
  const parts = {
    collections: 0,
    beforeStart: () => {},
    async start() {
      await parts.beforeStart();
      return create();
    },
    rest: () => new Promise((resolve) => rests.push(resolve)),
    collectGarbage: () => void parts.collections++,
  };
  const tables = new RenewedTables(create(), parts);
  const endRest = async () => {
    assert.equal(rests.length, 1);
    rests.pop()();
    await setImmediate();
  };
  return { tables, parts, instances, rests, endRest };
}

Deno.test("a small heap is kept, and a large one is replaced after a rest without writes", async () => {
  const { tables, parts, instances, rests, endRest } = thread();
  await tables.build({ bytes: 1000 });
  assert.equal(rests.length, 0);
  await tables.build({ bytes: LARGE });
  await tables.compact({});
  await endRest();
  assert.equal(await tables.verify({}), 0);
  await endRest();
  assert.equal(await tables.measure({}), 1);
  assert(instances[0].isClosed);
  assert.deepEqual([parts.collections, rests.length], [1, 0]);
});

Deno.test("an instance stays while it has a job, even one that comes during its replacement", async () => {
  const { tables, parts, endRest } = thread();
  await tables.build({ bytes: LARGE });
  const [first, second] = [Promise.withResolvers(), Promise.withResolvers()];
  let job = tables.verify({ end: first.promise });
  await endRest();
  first.resolve();
  assert.equal(await job, 0);
  parts.beforeStart = () => void (job = tables.build({ end: second.promise }));
  await endRest();
  second.resolve();
  assert.equal(await job, 0);
  assert.equal(parts.collections, 0);
});

Deno.test("an instance stays if no other can start, and closing ends the attempts", async () => {
  const { tables, parts, instances, rests, endRest } = thread();
  parts.beforeStart = () => Promise.reject(new RangeError("out of memory"));
  await tables.build({ bytes: LARGE });
  await endRest();
  assert.equal(await tables.verify({}), 0);
  tables.close();
  await endRest();
  assert.deepEqual([instances.length, rests.length], [1, 0]);
});
