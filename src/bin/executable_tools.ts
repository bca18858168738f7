/** The tools as subcommands of the single executable. */

import type { Programs } from "../base/interfaces.ts";
import type { ToolPlatform } from "../base/tool_platform.ts";
import { environment } from "../platform/deno/process.ts";
import { denoToolPlatform } from "../platform/deno/tools.ts";
import { runBackup } from "../tools/backup/main.ts";
import { runCheck } from "../tools/check/main.ts";
import { runCluster } from "../tools/cluster_admin/main.ts";
import { runFollow } from "../tools/follow/main.ts";

type Tool = (platform: ToolPlatform, args: readonly string[]) => unknown;

const TOOLS: Readonly<Record<string, Tool>> = {
  backup: (platform, args) =>
    runBackup(platform, args, () => import("../tools/backup/storage/s3.ts")),
  check: runCheck,
  cluster: runCluster,
  follow: runFollow,
};

/** Every program of AiKv is this executable, and a tool is a subcommand of it. */
const programs: Programs = {
  start: (name, settings) =>
    settings.isForeign
      ? denoToolPlatform.programs.start(name, settings)
      : denoToolPlatform.programs.start(
        environment("AIKV_EXECUTABLE") ?? Deno.execPath(),
        name === "aikv-server" ? settings : {
          ...settings,
          args: [name.replace("aikv-", ""), ...settings.args],
        },
      ),
};

export async function runTool(
  name: string,
  args: readonly string[],
): Promise<void> {
  await TOOLS[name]({
    ...denoToolPlatform,
    programs,
    programPath: (name) => name,
  }, args);
}
