/**
 * `aikv-cluster start|stop`: runs a cluster of several nodes on this machine.
 *
 * @module
 */

import { EXIT_ENVIRONMENT, EXIT_OK } from "../../base/exit_code.ts";
import { FileError } from "../../base/file_error.ts";
import { sleep } from "../../base/sleep.ts";
import { UsageError } from "../../base/tool_options.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { checkPath } from "../../base/typed_path.ts";
import { writerTo } from "../common/screen.ts";
import { ConfigurationError, FolderError } from "./errors.ts";
import { connectLocally } from "./host.ts";
import { run } from "./mod.ts";
import { NodeError } from "./node_client.ts";
import { parseOptions, USAGE } from "./options.ts";

const SIGINT_COPIES_MS = 500;

/** Runs a command for the cluster on this machine, and exits. */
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
  try {
    const request = parseOptions(args, files.currentDirectory(), (path) => {
      const problem = checkPath(files, "--dir", path);
      if (problem?.isRefused) throw new UsageError(problem.text);
      if (problem !== undefined) printError(problem.text);
    });
    platform.exit(await run(parts, request));
  } catch (error) {
    const expected = [
      ...[ConfigurationError, FileError, FolderError, NodeError, UsageError],
    ];
    if (!expected.some((kind) => error instanceof kind)) throw error;
    const { message } = error as Error;
    printError(
      error instanceof FileError ? `${error.path}: ${message}` : message,
    );
    if (error instanceof UsageError) {
      printError("aikv-cluster --help lists all options.");
    }
    platform.exit(EXIT_ENVIRONMENT);
  }
}
