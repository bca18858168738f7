/** `open()` and `start()` of the installed package, on each runtime. */

import { findNode } from "../_support/node.ts";
import { sampled, testScale, wholeNumberIn } from "../_support/scale.ts";
import {
  installPackage,
  LIBRARY_CLIENTS,
  runLibraryTests,
} from "./_installed.ts";

const node = await findNode();
const RUNTIMES = {
  "Node.js": Deno.env.get("AIKV_TEST_OLDEST_NODE") ?? node.path,
  "Deno": Deno.execPath(),
  "Bun": Deno.env.get("AIKV_TEST_BUN"),
};
/** Kills, each with ten opens and closes. The soak tier has 50. */
const ROUNDS = wholeNumberIn("AIKV_TEST_ROUNDS", 1) ??
  (testScale() > 1 ? 50 : sampled(4, 2));
let project: Promise<string> | undefined;

for (const [name, runtime] of Object.entries(RUNTIMES)) {
  const reason = node.reason ||
    (runtime === undefined ? " (skipped: AIKV_TEST_BUN is not set)" : "");
  Deno.test({
    name: `the library on ${name}${reason}`,
    ignore: reason !== "",
    async fn(t) {
      const installed = await (project ??= installPackage(...LIBRARY_CLIENTS));
      const files = [
        "database",
        ...name === "Node.js" || testScale() > 1 ? ["sharing"] : [],
        // Minutes of starts. Deno and Bun are left to the soak tier.
        ...name === "Node.js" || testScale() > 1 ? ["endurance"] : [],
        // npm_test.ts and oldest_node_test.ts run start() on the other two.
        ...name === "Bun" ? ["library"] : [],
      ];
      for (const file of files) {
        const env = { AIKV_TEST_ROUNDS: `${ROUNDS}` };
        await t.step(
          file,
          () => runLibraryTests(installed, runtime, file, env),
        );
      }
    },
  });
}
