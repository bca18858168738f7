/**
 * The commands of `aikv-cluster` that start and stop the processes of this machine.
 *
 * @module
 */

import { EXIT_ENVIRONMENT, EXIT_OK } from "../../base/exit_code.ts";
import { sleep } from "../../base/sleep.ts";
import { UsageError } from "../../base/tool_options.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { checkPath } from "../../base/typed_path.ts";
import { writerTo } from "../common/screen.ts";
import { parseServe, parseTakeOver } from "../machine/options.ts";
import type { CommandParts } from "../machine/parts.ts";
import { ClusterFolder } from "./folder.ts";
import { connectLocally } from "./host.ts";
import { run } from "./mod.ts";
import { parseOptions, USAGE } from "./options.ts";

const SIGINT_COPIES_MS = 500;

/** Runs a command for the cluster on this machine. `runCluster` reports its errors. */
export async function runLocalCluster(
  platform: ToolPlatform,
  args: readonly string[],
): Promise<void> {
  const { clock, files, onSignal, programs } = platform;
  // The nodes keep running when nobody reads the output, which the log has too.
  const [print, printError] = [
    platform.writeStandardOutput,
    platform.writeStandardError,
  ].map((write) => (line: string) => writerTo(write)(`${line}\n`));
  if (args.length === 0 || args.includes("--help") || args.includes("-h")) {
    print(USAGE);
    platform.exit(args.length === 0 ? EXIT_ENVIRONMENT : EXIT_OK);
  }
  const parts = {
    files,
    clock,
    programs,
    serverPath: platform.programPath("aikv-server"),
    ownPath: platform.programPath("aikv-cluster"),
    etcdPath: platform.environment("AIKV_ETCD") || "etcd",
    network: platform.network,
    openHttpClient: platform.openHttpClient,
    cores: platform.coreCount(),
    print,
    printError,
    connect: connectLocally(platform),
    sleep,
    onInterrupt: (listener: () => void) => {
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
  await dispatch(parts, args);
}

async function dispatch(
  parts: CommandParts,
  args: readonly string[],
): Promise<void> {
  const { files, printError } = parts;
  const here = files.currentDirectory();
  const checkDirectory = (path: string): void => {
    const problem = checkPath(files, "--dir", path);
    if (problem?.isRefused) throw new UsageError(problem.text);
    if (problem !== undefined) printError(problem.text);
  };
  const [command, ...rest] = args;
  if (command === "serve") {
    const { serve } = await import("../machine/serve.ts");
    return await serve(parts, parseServe(rest, here, checkDirectory));
  }
  if (command === "certificates") {
    const { writeCertificates } = await import("../machine/certificates.ts");
    return writeCertificates(files, rest);
  }
  if (command === "take-over") {
    const { takeOver } = await import("../machine/take_over.ts");
    return await takeOver(parts, parseTakeOver(rest, here));
  }
  const request = parseOptions(args, here, checkDirectory);
  await run(parts, request);
  const { kind } = new ClusterFolder(files, request.directory);
  if (command === "stop" && kind === "serve") {
    const { stopEtcd } = await import("../machine/serve.ts");
    await stopEtcd(parts, request.directory);
  }
}
