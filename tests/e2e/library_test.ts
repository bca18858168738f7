/** `open()` and `start()` of the installed package, on each runtime. */

import assert from "node:assert/strict";
import { earlierRelease } from "../_support/earlier_release.ts";
import { findNode } from "../_support/node.ts";
import { sampled, testScale, wholeNumberIn } from "../_support/scale.ts";
import {
  installPackage,
  LIBRARY_CLIENTS,
  npmInstall,
  outputOf,
  runLibraryTests,
} from "./_installed.ts";

const node = await findNode();
const RUNTIMES = {
  "Node.js": node.path,
  "Deno": Deno.execPath(),
  "Bun": Deno.env.get("AIKV_TEST_BUN"),
};
/** Kills, each with ten opens and closes. The soak tier has 50. */
const ROUNDS = wholeNumberIn("AIKV_TEST_ROUNDS", 1) ??
  (testScale() > 1 ? 50 : sampled(4, 2));
/** The tests of start() that depend on the runtime's threads and processes. */
const OF_RUNTIME =
  "a server in a|clients may do|LSM engine|preloads|not start|whose end";
let project: Promise<string> | undefined;

for (const [name, runtime] of Object.entries(RUNTIMES)) {
  const reason = node.reason ||
    (runtime === undefined ? " (skipped: AIKV_TEST_BUN is not set)" : "");
  Deno.test({
    name: `the library on ${name}${reason}`,
    ignore: reason !== "",
    async fn(t) {
      const installed = await (project ??= installPackage(...LIBRARY_CLIENTS));
      const isNode = name === "Node.js";
      const env = {
        AIKV_TEST_ROUNDS: `${ROUNDS}`,
        // The soak tier's number would starve the other tests.
        AIKV_TEST_SCRIPTS: testScale() > 1 ? "200" : "24",
        // The LSM engine also has a log, and adds threads.
        AIKV_TEST_ENGINES: isNode ? "" : sampled("", "lsm"),
      };
      // Minutes of starts. Deno and Bun are left to the soak tier.
      const long = isNode || testScale() > 1
        ? ["sharing", "handover", "endurance"]
        : [];
      const short = isNode
        ? ["objects", "whole"]
        : sampled(["objects", "whole"], []);
      for (const file of ["database", ...short, ...long]) {
        await t.step(
          file,
          () => runLibraryTests(installed, runtime, file, env),
        );
      }
      // npm_programs_test.ts runs all tests of start() on Node.js.
      if (isNode) return;
      await t.step("library", async () => {
        // Deno skips the test of preloads.
        const [filter, passed] = name === "Bun"
          ? sampled([".", / 15 pass/], [OF_RUNTIME, / 7 pass/])
          : [OF_RUNTIME, / 6 passed/];
        assert.match(
          await runLibraryTests(installed, runtime, "library", env, filter),
          passed,
        );
      });
    },
  });
}

const release = earlierRelease();
const reason = node.reason ||
  (release === undefined
    ? " (skipped: AIKV_TEST_EARLIER_RELEASE is not set)"
    : "");

Deno.test({
  name: `the library shares a directory with that of the last release${reason}`,
  ignore: reason !== "",
  async fn() {
    const installed = await (project ??= installPackage(...LIBRARY_CLIENTS));
    await outputOf([Deno.execPath(), "task", "build-npm"], { cwd: release });
    await npmInstall(installed, `aikv-earlier@file:${release}/dist/npm`);
    assert.match(
      await runLibraryTests(installed, node.path, "upgrade"),
      /pass 2/,
    );
  },
});
