import { strict as assert } from "node:assert";
import type { Core } from "../../../src/core/mod.ts";
import { joinParts } from "../../../src/scripting/mod.ts";

Deno.test("a library's string with an unknown encoding is an error, not an exception", () => {
  // Only compressed strings need the core.
  const core = {} as Core;
  for (let encoding = 0xc4; encoding <= 0xff; encoding++) {
    assert.deepEqual(joinParts(core, Uint8Array.of(encoding, 0, 0)), {
      error: "Failed loading library name",
    });
  }
});
