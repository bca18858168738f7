import { strict as assert } from "node:assert";
import {
  ClientSweep,
  frequencyFor,
} from "../../../src/server/clients/client_sweep.ts";

const crowdOf = (length: number) =>
  new Map(Array.from({ length }, (_, id) => [id, { id }]));

Deno.test("a run checks each of a few connections once", () => {
  const checked = [];
  new ClientSweep(crowdOf(3)).run(10, ({ id }) => checked.push(id));
  assert.deepEqual(checked, [0, 1, 2]);
});

Deno.test("the runs of a second share a crowd, while connections come and go", () => {
  const connections = crowdOf(10_000);
  const sweep = new ClientSweep(connections);
  const checked = new Set();
  for (let run = 1; run <= 10; run++) {
    sweep.run(10, ({ id }) => {
      checked.add(id);
      if (id % 2 === 0) return;
      connections.delete(id);
      connections.set(id + 10_000, { id: id + 10_000 });
    });
    assert.equal(checked.size, 1000 * run);
  }
  assert([...checked].every((id) => id < 10_000));
});

Deno.test("the cron's frequency doubles with a crowd, up to 500", () => {
  assert.deepEqual(
    [0, 10_000, 10_001, 1e6].map((count) => frequencyFor(count, 10)),
    [10, 10, 20, 500],
  );
  assert.equal(frequencyFor(0, 600), 500);
});
