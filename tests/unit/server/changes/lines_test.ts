import assert from "node:assert/strict";
import { Lines } from "../../../../src/server/changes/lines.ts";
import { SeededRandom, testSeed } from "../../../_support/random.ts";

Deno.test("the kept line of a short key does not keep the other keys of a wait that has ended", () => {
  const lines = new Lines({ countKey() {} });
  const [short, long] = ["s", "x".repeat(1000)].map((key) => lines.of(0, key));
  lines.leave(lines.join([short, long], "worker"));
  lines.trim();
  assert.equal(lines.of(0, "s"), short);
  assert.deepEqual(short.tickets.flatMap((ticket) => ticket.lines), []);
  assert.deepEqual(lines.all(), []);
});

Deno.test("every line keeps the order of arrival, whoever shares a ticket", () => {
  const random = new SeededRandom(testSeed());
  const interest = new Map();
  const lines = new Lines({
    countKey: (key, sign) => interest.set(key, (interest.get(key) ?? 0) + sign),
  });
  const keys = ["a", "b", "c"];
  const waiting = [];
  for (let waiter = 0; waiter < 5000; waiter++) {
    if (random.chance(0.1)) lines.trim();
    if (waiting.length > random.integer(0, 5)) {
      lines.leave(
        waiting.splice(random.integer(0, waiting.length - 1), 1)[0].place,
      );
    } else {
      const some = lines.newest.length > 0 && random.chance(0.7)
        ? lines.newest
        : keys.slice(random.integer(0, 2)).map((key) => lines.of(0, key));
      waiting.push({ waiter, some, place: lines.join(some, waiter) });
    }
    for (const key of keys) {
      const line = lines.of(0, key);
      const expected = waiting.filter(({ some }) => some.includes(line));
      assert.deepEqual(line.waiters, expected.map(({ waiter }) => waiter));
      if (expected.length === 0) continue;
      assert.equal(interest.get(key), 1);
      const start = line.tickets.indexOf(expected[0].place.ticket);
      assert.ok(line.skipLeft() <= start);
    }
  }
  for (const { place } of waiting) lines.leave(place);
  lines.trim();
  assert.deepEqual([lines.count, ...interest.values()], [0, 0, 0, 0]);
});
