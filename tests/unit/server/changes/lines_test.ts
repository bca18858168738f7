import assert from "node:assert/strict";
import { Lines } from "../../../../src/server/changes/lines.ts";

Deno.test("the kept line of a short key does not keep the other keys of a wait that has ended", () => {
  const lines = new Lines({ countKey() {} });
  const [short, long] = ["s", "x".repeat(1000)].map((key) => lines.of(0, key));
  lines.leave(lines.join([short, long], "worker"));
  assert.equal(lines.of(0, "s"), short);
  assert.deepEqual(short.tickets.flatMap((ticket) => ticket.lines), []);
  assert.deepEqual(lines.all(), []);
});
