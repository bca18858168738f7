/** The entry point of `aikv-cluster` on Deno. */

import { denoToolPlatform, hiddenArguments } from "../platform/deno/tools.ts";
import { runCluster } from "../tools/cluster_admin/main.ts";

await runCluster(denoToolPlatform, hiddenArguments("AIKV_CLUSTER_ARGUMENTS"));
