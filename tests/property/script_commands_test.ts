/** That tests with random commands know all there are. */

import { strict as assert } from "node:assert";
import { commandSpecs } from "../../src/composition/mod.ts";
import { scaled, SeededRandom } from "../_support/mod.ts";
import { randomCommand } from "./_script_commands.ts";

const DRAWS = scaled(20_000);

/** Commands that write, but are not for any client, or need another server or a payload. */
const OTHERS = [
  "migrate",
  "pfdebug",
  "restore",
  "restore-asking",
  "restore-chunks",
  "trimslots",
  "unlinkmatch",
];

Deno.test("every command that writes is among the random ones, unless it may wait", () => {
  const random = new SeededRandom(1);
  const drawn = new Set<string>();
  for (let i = 0; i < DRAWS; i++) {
    drawn.add(randomCommand(random)[0].toLowerCase());
  }
  // search_indexes_test.ts has the commands that change definitions.
  const missing = commandSpecs().filter(({ name, flags, group }) =>
    group !== "search" && flags.includes("write") &&
    !flags.includes("blocking") &&
    !drawn.has(name) && !OTHERS.includes(name)
  ).map(({ name }) => name);
  assert.deepEqual(missing, []);
});
