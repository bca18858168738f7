/**
 * Declares the tests of the files that the arguments name, so that one process runs them.
 * They share the loaded modules and the code that V8 has compiled.
 */

import { leaveStartDirectory } from "../_support/temporary.ts";

// Otherwise the working directory of a test would depend on the files before it.
await leaveStartDirectory();
for (const path of Deno.args) await import(`../../${path}`);
