/** What becomes of changes of vector sets: effects, events, and what clients track. */

import assert from "node:assert/strict";
import { TestServer } from "../../commands/server_harness.ts";

/** Commands, each with whether it is propagated, and its events. */
const CHANGES: readonly [string, boolean, ...string[]][] = [
  ["VADD v VALUES 2 1 0 a", true, "new new"],
  ["VADD v VALUES 2 1 1 b SETATTR {}", true],
  // Redis keeps this to itself.
  ["VADD v VALUES 2 0 1 a", true],
  ["VSETATTR v a []", true],
  ["VSETATTR v none []", false],
  ["VSIM v ELE a", false],
  ["VREM v none", false],
  ["VREM none a", false],
  ["VREM v b", true],
  ["VREM v a", true],
  ["VADD v REDUCE 1 VALUES 2 1 0 a NOQUANT M 5", true, "new new"],
];

Deno.test("what changes a vector set is propagated as it came, with the events of Redis", async () => {
  const server = await TestServer.start();
  const seen: string[] = [];
  server.server.keyspace.addListener({
    event: (eventClass, event) => seen.push(`${eventClass} ${event}`),
  });
  server.server.updateLane();
  const client = server.connect();
  for (const [command, isPropagated, ...events] of CHANGES) {
    assert.ok(!(await client.send(command)).startsWith("-"), command);
    const effects = server.takeBatches().flatMap((batch) => batch.effects);
    assert.deepEqual(effects, isPropagated ? [`0 ${command}`] : [], command);
    assert.deepEqual(seen.splice(0), events, command);
  }
  assert.equal(await client.send("EXISTS v"), ":1\r\n");
});
