/** The entry point of `aikv-check` on Deno. */

import { denoToolPlatform } from "../platform/deno/tools.ts";
import { runCheck } from "../tools/check/main.ts";

await runCheck(denoToolPlatform, Deno.args);
