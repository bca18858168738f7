/** Finding the timeout among a blocking command's arguments. */

import { strict as assert } from "node:assert";
import { COMMAND_TABLE } from "../../../src/composition/mod.ts";

Deno.test("a blocking command's timeout is found wherever it stands", () => {
  const expected = {
    "blpop a b 0": Infinity,
    "blpop a b 1.5": 1500,
    "blpop a b never": 0,
    "blpop a b -1": 0,
    "bzmpop 2 2 a b MIN COUNT 9": 2000,
    "blmovem a b LEFT LEFT 3 COUNT 9 BULK": 3000,
    "bzmove a b MIN 4": 4000,
    "xread COUNT 9 BLOCK 50 STREAMS a b 0 0": 50,
    "xread STREAMS block b 0 0": 0,
    "del block 50 b": 0,
    "xreadgroup GROUP block 7 BLOCK 0 STREAMS a b > >": Infinity,
  };
  for (const [command, timeoutMs] of Object.entries(expected)) {
    const args = command.split(" ");
    const { traits } = COMMAND_TABLE.find(args[0])!;
    assert.equal(traits.timeoutMs?.(args) ?? 0, timeoutMs, command);
  }
});
