/** `rest-port` and `rest-bind` spread from the shared port to all nodes of a cluster. */

import { strict as assert } from "node:assert";
import { OPTION_TABLE } from "../../src/composition/mod.ts";

Deno.test("no option of a listener or a file leaves its node", () => {
  const options = OPTION_TABLE.options.filter(({ name }) =>
    /(^|-)(port|bind|ip|hosts|tls|file|dir)$/.test(name)
  );
  assert.ok(options.some(({ name }) => name === "rest-port"));
  for (const option of options) {
    assert.equal(OPTION_TABLE.scopeOf(option), "node", option.name);
  }
});
