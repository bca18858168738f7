import assert from "node:assert/strict";
import { Outbox } from "../../../../src/server/clients/outbox.ts";

/** An outbox with so many receivers, and the numbers of those that it has flushed. */
async function filled(count, isShort = true) {
  const later = [];
  const flushed = [];
  const outbox = new Outbox((callback) => later.push(callback));
  const add = (number) =>
    outbox.add({ flushPushes: () => (flushed.push(number), isShort) });
  for (let number = 0; number < count; number++) add(number);
  await Promise.resolve();
  const nextRound = () => later.splice(0).forEach((callback) => callback());
  return { outbox, flushed, add, later, nextRound };
}

Deno.test("a small fan-out, or one of long messages, is sent in its own round", async () => {
  for (const [count, isShort] of [[128, true], [5000, false]]) {
    const { flushed, later } = await filled(count, isShort);
    assert.deepEqual([flushed.length, later.length], [count, 0]);
  }
});

Deno.test("in a steady large fan-out, receivers are served in order within three rounds", async () => {
  const { flushed, add, nextRound } = await filled(3000);
  assert.equal(flushed.length, 1000);
  for (let round = 0; round < 2; round++) {
    for (const number of flushed.slice(-1000)) add(number);
    nextRound();
  }
  assert.deepEqual(flushed, Array.from({ length: 3000 }, (_, index) => index));
});

Deno.test("the rest of a fan-out is sent without further messages", async () => {
  const { flushed, later, nextRound } = await filled(100_000);
  for (let round = 0; round < 20; round++) nextRound();
  assert.deepEqual([flushed.length, later.length], [100_000, 0]);
});
