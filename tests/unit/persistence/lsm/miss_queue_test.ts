/** Polling for the reads of a device. */

import { strict as assert } from "node:assert";
import { MissQueue } from "../../../../src/persistence/lsm/mod.ts";

function setUp() {
  const callbacks = [];
  const clock = { ms: 0 };
  const queue = new MissQueue((one) => callbacks.push(one), () => clock.ms);
  const pass = (ms = 0) => {
    clock.ms += ms;
    assert.equal(callbacks.length, 1, "one pass is scheduled");
    callbacks.shift()();
  };
  return { queue, pass, callbacks };
}

/** A miss whose read ends at the given poll. */
function missOf(pollsNeeded) {
  const miss = {
    polls: 0,
    handOvers: 0,
    advance: () => ++miss.polls >= pollsNeeded,
    handOver: () => Promise.resolve(void miss.handOvers++),
  };
  return miss;
}

Deno.test("the misses of a round share a promise and need no thread", async () => {
  const { queue, pass, callbacks } = setUp();
  const misses = [missOf(1), missOf(3), missOf(1)];
  const first = queue.add(misses[0]);
  assert.equal(queue.add(misses[1]), first);
  pass();
  const second = queue.add(misses[2]);
  assert.notEqual(second, first);
  pass();
  await second;
  pass();
  await first;
  assert.deepEqual(misses.map(({ polls }) => polls), [1, 3, 1]);
  assert(misses.every(({ handOvers }) => handOvers === 0));
  assert.deepEqual(callbacks, []);
});

Deno.test("a slow read goes to a thread, and so do all for a while on a slow device", async () => {
  const { queue, pass } = setUp();
  for (let round = 0; round < 8; round++) {
    const miss = missOf(Infinity);
    const done = queue.add(miss);
    pass(5);
    await done;
    assert.deepEqual([miss.polls, miss.handOvers], [1, 1]);
  }
  const unpolled = missOf(1);
  for (let i = 0; i < 10_000; i++) queue.add(unpolled);
  assert.deepEqual([unpolled.polls, unpolled.handOvers], [0, 10_000]);
  const polled = missOf(1);
  const done = queue.add(polled);
  pass();
  await done;
  assert.equal(polled.handOvers, 0);
});

Deno.test("a long round of events hands no miss over while others end", async () => {
  const { queue, pass } = setUp();
  const late = missOf(2);
  queue.add(missOf(1));
  const done = queue.add(late);
  pass(5);
  pass(5);
  await done;
  assert.equal(late.handOvers, 0);
});

Deno.test("closing hands every miss over once", async () => {
  const { queue, pass, callbacks } = setUp();
  const miss = missOf(Infinity);
  const done = queue.add(miss);
  queue.handOverAll();
  await done;
  pass();
  assert.deepEqual([miss.polls, miss.handOvers, callbacks], [0, 1, []]);
});
