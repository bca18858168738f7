/** The commands of `aikv-cluster` that start and stop the processes of this machine. */

import { EXIT_ENVIRONMENT, EXIT_OK } from "../../base/exit_code.ts";
import { sleep } from "../../base/sleep.ts";
import { UsageError } from "../../base/tool_options.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { checkPath } from "../../base/typed_path.ts";
import { writerTo } from "../common/screen.ts";
import { writeCertificates } from "./certificates.ts";
import { MachineFolder } from "./folder.ts";
import { parseOptions, USAGE } from "./options.ts";
import type { CommandParts } from "./parts.ts";
import { serve, start, stop } from "./running.ts";

const SIGINT_COPIES_MS = 500;

/** Runs a command for this machine. `runCluster` reports its errors. */
export async function runMachine(
  platform: ToolPlatform,
  args: readonly string[],
): Promise<void> {
  const { clock, files, onSignal } = platform;
  // The nodes keep running when nobody reads the output, which the log has too.
  const [log, warn] = [
    platform.writeStandardOutput,
    platform.writeStandardError,
  ].map((write) => (line: string) => writerTo(write)(`${line}\n`));
  if (args.length === 0 || args.includes("--help") || args.includes("-h")) {
    log(USAGE);
    platform.exit(args.length === 0 ? EXIT_ENVIRONMENT : EXIT_OK);
  }
  if (args[0] === "certificates") {
    return writeCertificates(files, args.slice(1));
  }
  const request = parseOptions(args, files.currentDirectory(), (path) => {
    const problem = checkPath(files, "--dir", path);
    if (problem?.isRefused) throw new UsageError(problem.text);
    if (problem !== undefined) warn(problem.text);
  });
  const parts: CommandParts = {
    ...platform,
    serverPath: platform.programPath("aikv-server"),
    ownPath: platform.programPath("aikv-cluster"),
    etcdPath: platform.environment("AIKV_ETCD") || "etcd",
    cores: platform.coreCount(),
    log,
    warn,
    sleep,
    onInterrupt: (listener) => {
      // The terminal and `deno task` each deliver one Ctrl-C; a second one skips saving.
      let lastMs = -Infinity;
      onSignal("SIGINT", () => {
        const nowMs = clock.monotonicMs();
        if (nowMs - lastMs < SIGINT_COPIES_MS) return;
        lastMs = nowMs;
        listener();
      });
      onSignal("SIGTERM", listener);
      // As other servers, it outlives its terminal.
      onSignal("SIGHUP", () => {});
    },
  };
  const folder = new MachineFolder(files, request.directory);
  if (request.command === "start") return await start(parts, folder, request);
  if (request.command === "serve") return await serve(parts, folder, request);
  const hasRun = await stop(parts, folder);
  log(hasRun ? "All nodes have stopped." : "No nodes are running.");
}
