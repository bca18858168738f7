/**
 * `aikv-cluster`: administers a running cluster on any number of machines, and passes
 * the commands that start and stop a local one to `src/tools/local_cluster`.
 *
 * @module
 */

import { EXIT_ENVIRONMENT, EXIT_OK } from "../../base/exit_code.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { makeOpen } from "../follow/connecting.ts";
import { UsageError as PemError } from "../follow/options.ts";
import { Screen } from "../follow/screen.ts";
import { runLocalCluster } from "../local_cluster/main.ts";
import { UsageError } from "../local_cluster/options.ts";
import { apply } from "./apply.ts";
import { Connections } from "./connections.ts";
import { isCommand, Options } from "./options.ts";
import { AdminError } from "./reconcile.ts";

const encoder = new TextEncoder();

/** Runs `aikv-cluster` with these arguments, and exits. */
export async function runCluster(
  platform: ToolPlatform,
  args: readonly string[],
): Promise<void> {
  const [command, ...rest] = args;
  if (!isCommand(command) || args.includes("--help") || args.includes("-h")) {
    return await runLocalCluster(platform, args);
  }
  const { clock, environment, terminalColumns: columns } = platform;
  const write = (text: string) => {
    try {
      platform.writeStandardOutput(encoder.encode(text));
    } catch {
      // A closed pipe is no reason to leave a change half done.
    }
  };
  const screen = new Screen({ columns, write }, clock);
  try {
    const options = new Options(command, rest);
    const open = makeOpen(platform, options.tls);
    await apply({
      connections: new Connections(open, options.login(environment)),
      clock,
      screen,
      waitMs: options.waitMs,
      sleep: (durationMs) =>
        new Promise((resolve) => setTimeout(resolve, durationMs)),
    }, options);
  } catch (error) {
    const isUsage = error instanceof UsageError || error instanceof PemError;
    if (!isUsage && !(error instanceof AdminError)) throw error;
    const hint = isUsage ? "aikv-cluster --help lists all options.\n" : "";
    const start = columns() === undefined ? "" : "\r\x1b[K";
    write(start);
    platform.writeStandardError(encoder.encode(`${error.message}\n${hint}`));
    platform.exit(EXIT_ENVIRONMENT);
  }
  platform.exit(EXIT_OK);
}
