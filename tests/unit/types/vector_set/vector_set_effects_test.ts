/** What becomes of changes of vector sets: effects, events, and what clients track. */

import assert from "node:assert/strict";
import { TypeServer } from "../_type_server.ts";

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
  const server = await TypeServer.start();
  for (const [command, isPropagated, ...events] of CHANGES) {
    const outcome = server.run(command);
    assert.doesNotMatch(outcome.reply, /^-/, command);
    assert.deepEqual(outcome.effects, isPropagated ? [command] : [], command);
    assert.deepEqual(
      outcome.events,
      events.map((event) => `${event} v`),
      command,
    );
  }
  assert.equal(server.run("EXISTS v").reply, ":1\r\n");
});
