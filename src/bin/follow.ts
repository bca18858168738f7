/** The entry point of `aikv-follow` on Deno. */

import { denoToolPlatform, hiddenArguments } from "../platform/deno/tools.ts";
import { runFollow } from "../tools/follow/main.ts";

await runFollow(denoToolPlatform, hiddenArguments("AIKV_FOLLOW_ARGUMENTS"));
