/**
 * `aikv-cluster start|status|stop`: runs a cluster of several nodes on this machine.
 *
 * @module
 */

import { EXIT_ENVIRONMENT, EXIT_OK } from "./base/exit_code.ts";
import { FileError } from "./base/file_error.ts";
import {
  ConfigurationError,
  FolderError,
  NodeError,
  parseOptions,
  run,
  USAGE,
  UsageError,
} from "./local_cluster/mod.ts";
import { SystemClock } from "./platform/clock.ts";
import { DenoFiles } from "./platform/deno/files.ts";
import { DenoNetwork } from "./platform/deno/network.ts";
import {
  coreCount,
  exitProcess,
  onSignal,
  programPath,
  takeEnvironment,
} from "./platform/deno/process.ts";
import { DenoPrograms } from "./platform/deno/programs.ts";
import {
  writeStandardError,
  writeStandardOutput,
} from "./platform/deno/standard_streams.ts";

const SIGINT_COPIES_MS = 500;
const CONNECT_MS_MAX = 5000;
const encoder = new TextEncoder();

/** Nobody may be there to read any more; the nodes go on. */
function writerTo(write: (bytes: Uint8Array) => void): (line: string) => void {
  return (line) => {
    try {
      write(encoder.encode(`${line}\n`));
    } catch {
      // The log has it, too.
    }
  };
}

/** Where the launcher keeps the arguments, so that no list of processes shows passwords. */
function commandLine(): readonly string[] {
  const hidden = takeEnvironment("AIKV_CLUSTER_ARGUMENTS");
  return hidden === undefined ? Deno.args : hidden.split("\n").slice(0, -1);
}

async function main(): Promise<void> {
  const args = commandLine();
  const print = writerTo(writeStandardOutput);
  const printError = writerTo(writeStandardError);
  if (args.length === 0 || args.includes("--help") || args.includes("-h")) {
    print(USAGE);
    exitProcess(args.length === 0 ? EXIT_ENVIRONMENT : EXIT_OK);
  }
  const files = new DenoFiles();
  const clock = new SystemClock();
  const network = new DenoNetwork();
  const parts = {
    files,
    clock,
    programs: new DenoPrograms(),
    serverPath: programPath(new URL("../bin/aikv-server", import.meta.url)),
    ownPath: programPath(new URL("../bin/aikv-cluster", import.meta.url)),
    cores: coreCount(),
    print,
    printError,
    connect: (port: number) =>
      network.connect({ kind: "tcp", host: "127.0.0.1", port }, CONNECT_MS_MAX),
    sleep: (durationMs: number) =>
      new Promise<void>((resolve) => setTimeout(resolve, durationMs)),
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
    const request = parseOptions(args, files.currentDirectory());
    exitProcess(await run(parts, request));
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
    exitProcess(EXIT_ENVIRONMENT);
  }
}

if (import.meta.main) await main();
