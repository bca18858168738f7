/** All churn of the aging suite on real servers, with ten times its data. */

import assert from "node:assert/strict";
import { UNSUPPORTED } from "../../bench/load/libc.ts";
import { readRows } from "../../bench/runner/results.ts";
import { verdictsOf } from "../../bench/runner/targets.ts";
import { findFreePorts } from "../_support/ports.ts";
import { aikvBinary, repositoryRoot } from "../_support/server.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

Deno.test({
  name: "memory and disk space do not grow with age, on either engine" +
    (UNSUPPORTED === undefined ? "" : ` (ignored: ${UNSUPPORTED})`),
  ignore: UNSUPPORTED !== undefined,
  async fn() {
    const results = `${await temporaryDirectory()}/results.json`;
    const line = "run -A bench/main.ts aging --workloads everything --scale 10";
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args: [...line.split(" "), "--server", aikvBinary(), "--save", results],
      cwd: repositoryRoot,
      env: { AIKV_BENCH_PORT: String(findFreePorts(6)) },
    }).output();
    assert.ok(success, new TextDecoder().decode(stderr));
    // Other tests share the machine, so CPU time is not judged.
    const sizes = verdictsOf(await readRows(results))
      .filter(({ target }) => !target.includes("CPU time"));
    assert.equal(sizes.length, 6);
    assert.deepEqual(sizes.filter(({ isMet }) => !isMet), []);
  },
});
