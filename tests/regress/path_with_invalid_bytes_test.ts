/** A path that is not UTF-8 would silently name another file. */

import assert from "node:assert/strict";
import { loadText, newConfig } from "../unit/config/_support.ts";

for (const name of ["dir", "include", "aclfile", "pidfile"]) {
  Deno.test(`${name} refuses a path that is not UTF-8`, () => {
    assert.throws(
      () => loadText(newConfig().config, `${name} caf\xe9`),
      /not valid UTF-8/,
    );
  });
}
