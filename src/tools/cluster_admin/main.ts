/**
 * `aikv-cluster`: administers a running cluster on any number of machines, and passes
 * the commands that start and stop a machine to `src/tools/machine`.
 *
 * @module
 */

import { fromText, toText } from "../../base/byte_string.ts";
import { EXIT_ENVIRONMENT, EXIT_OK } from "../../base/exit_code.ts";
import { FileError } from "../../base/file_error.ts";
import { sleep } from "../../base/sleep.ts";
import { UsageError } from "../../base/tool_options.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { absolutePath } from "../../config/mod.ts";
import { StoreError } from "../../cluster/metadata_store/store.ts";
import { makeOpen } from "../common/connecting.ts";
import { Screen, writerTo } from "../common/screen.ts";
import { ServerError } from "../common/server.ts";
import {
  ConfigurationError,
  FolderError,
  RemovedError,
} from "../machine/errors.ts";
import type { LocalCluster } from "../machine/local_cluster.ts";
import type { Access } from "../machine/parts.ts";
import { apply } from "./apply.ts";
import { compare } from "./compare.ts";
import { Connections } from "./connections.ts";
import { restoreMasters } from "./masters.ts";
import { isCommand, Options } from "./options.ts";
import { AdminError, type AdminParts } from "./parts.ts";
import { replace } from "./replace.ts";
import { addShard, rebalance, removeShard } from "./resharding.ts";
import { rotateSecret } from "./rotate_secret.ts";
import { status } from "./status.ts";

const CHANGES: Readonly<
  Record<string, (parts: AdminParts, options: Options) => Promise<void>>
> = {
  "apply": apply,
  "add-shard": addShard,
  "remove-shard": removeShard,
  "rebalance": rebalance,
  "replace": replace,
  "restore-masters": restoreMasters,
  "rotate-secret": rotateSecret,
};
const EXPECTED = [
  AdminError,
  ConfigurationError,
  FolderError,
  ServerError,
  StoreError,
];

/** Runs `aikv-cluster` with these arguments, and exits. */
export async function runCluster(
  platform: ToolPlatform,
  args: readonly string[],
): Promise<void> {
  const [command, ...rest] = args;
  const isLocal = !isCommand(command) || args.includes("--help") ||
    args.includes("-h");
  // A closed pipe is no reason to leave a change half done.
  const write = writerTo(platform.writeStandardOutput);
  const { clock, terminalColumns: columns } = platform;
  const screen = new Screen({ columns, write }, clock);
  let isSuccess = true;
  try {
    if (isLocal) await (await machine()).runMachine(platform, args);
    else isSuccess = await run(platform, screen, new Options(command, rest));
  } catch (error) {
    const message = messageOf(error);
    // A line of progress may be standing there.
    if (!isLocal && columns() !== undefined) write("\r\x1b[K");
    writerTo(platform.writeStandardError)(`${message}\n`);
    if (command === "serve" && error instanceof RemovedError) {
      platform.exit(RemovedError.EXIT_CODE);
    }
    isSuccess = false;
  }
  platform.exit(isSuccess ? EXIT_OK : EXIT_ENVIRONMENT);
}

/** The text for an error that is not a bug; throws any other. */
function messageOf(error: unknown): string {
  if (error instanceof UsageError) {
    return `${error.message}\naikv-cluster --help lists all options.`;
  }
  if (error instanceof FileError) return `${error.path}: ${error.message}`;
  if (!EXPECTED.some((kind) => error instanceof kind)) throw error;
  return (error as Error).message;
}

async function run(
  platform: ToolPlatform,
  screen: Screen,
  options: Options,
): Promise<boolean> {
  const { clock, environment, files } = platform;
  const { command, tls, waitMs } = options;
  const access = { ...platform, sleep };
  const local = options.isLocal ? await openLocal(access, options) : undefined;
  const parts: AdminParts = {
    connections: local?.connections ??
      new Connections(makeOpen(platform, tls), options.login(environment)),
    seeds: local?.addresses ??
      (command === "apply" ? [] : options.addressLists("node").flat()),
    local,
    clock,
    files,
    screen,
    waitMs,
    sleep,
  };
  if (command === "status") {
    const own = local && await (await machine()).machineStatus(local);
    return await status(parts, own);
  }
  if (command === "compare") return await compare(parts);
  const isDone = local &&
    await (await machine()).runSupervised(access, parts, local, options);
  if (!isDone) await CHANGES[command](parts, options);
  return true;
}

/** A machine's directory needs the whole server's options, so its modules load on demand. */
function machine(): Promise<typeof import("../machine/mod.ts")> {
  return import("../machine/mod.ts");
}

async function openLocal(
  access: Access,
  options: Options,
): Promise<LocalCluster> {
  const { DIRECTORY, LocalCluster, MachineFolder } = await machine();
  const { files } = access;
  const path = absolutePath(
    fromText(options.text("dir") ?? DIRECTORY),
    fromText(files.currentDirectory()),
  );
  const folder = new MachineFolder(files, toText(path));
  folder.requireMember();
  return new LocalCluster(access, folder);
}
