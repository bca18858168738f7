/** A size that 32 bits do not hold is refused, and not taken modulo 2^32. */

import assert from "node:assert/strict";
import { LsmCore } from "../../../src/core/mod.ts";
import { TestServer } from "../commands/server_harness.ts";
import { lsmModule } from "../persistence/lsm/_store.ts";

const TOO_LARGE = 2 ** 32 + 16;

Deno.test("the scratch area of the core refuses 4 GiB", async () => {
  const { server: { core } } = await TestServer.start();
  assert.equal(core.scratch(TOO_LARGE), 0);
  assert.notEqual(core.scratch(16), 0);
});

Deno.test("the LSM store's module refuses 4 GiB", async () => {
  const core = await LsmCore.start(lsmModule(), 0);
  assert.throws(() => core.alloc(TOO_LARGE), RangeError);
});
