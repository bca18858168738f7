/** An operation's cost does not grow with the cluster. */

import { strict as assert } from "node:assert";
import { countsAt } from "./_growth.ts";

Deno.test("at 96 shards, an operation has at most twice the messages and lock waits of 12", async () => {
  const small = await countsAt(12);
  const large = await countsAt(96);
  for (const [name, counts] of Object.entries(large)) {
    for (const counter of ["messages", "lockWaits"]) {
      const [before, after] = [small[name][counter], counts[counter]];
      assert.ok(
        after <= 2 * before,
        `${name}: ${after} ${counter}, from ${before}`,
      );
    }
  }
});
