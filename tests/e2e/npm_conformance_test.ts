/** Units of Redis's suite against the npm package, on Node.js. */

import { latestTest } from "../_support/latest.ts";
import { repositoryRoot } from "../_support/mod.ts";
import { buildPackage, outputOf } from "./_installed.ts";

for (const unit of ["unit/type/string", "unit/type/list", "unit/expire"]) {
  latestTest("redis", `the npm package passes ${unit}`, async () => {
    await buildPackage();
    const server = ["--server", `${repositoryRoot}dist/npm/cli.cjs`];
    await outputOf([Deno.execPath(), "task", "conformance", ...server, unit], {
      cwd: repositoryRoot,
    });
  });
}
