/** Adds what `deno compile` needs to the server's bundle: the tools, and a program that chooses. */

import { compileTools } from "./compile.ts";

Deno.writeTextFileSync("dist/server/tools.mjs", await compileTools());
Deno.writeTextFileSync(
  "dist/server/executable.mjs",
  Deno.readTextFileSync("bundle/runtime/executable.mjs"),
);
Deno.exit(0);
