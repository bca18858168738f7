/**
 * `aikv-cluster`: administers a running cluster on any number of machines, and passes
 * the commands that start and stop a local one to `src/tools/local_cluster`.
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
import { makeOpen } from "../common/connecting.ts";
import { Screen, writerTo } from "../common/screen.ts";
import { ServerError } from "../common/server.ts";
import { ConfigurationError, FolderError } from "../local_cluster/errors.ts";
import { connectLocally } from "../local_cluster/host.ts";
import { NodeError } from "../local_cluster/node_client.ts";
import { apply } from "./apply.ts";
import { compare } from "./compare.ts";
import { Connections } from "./connections.ts";
import { LocalCluster } from "./local.ts";
import { restoreMasters } from "./masters.ts";
import { isCommand, Options } from "./options.ts";
import { AdminError, type AdminParts } from "./parts.ts";
import { replace } from "./replace.ts";
import { addShard, rebalance, removeShard } from "./resharding.ts";
import { rotateSecret } from "./rotate_secret.ts";
import { status } from "./status.ts";

const CHANGES = {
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
  NodeError,
  ServerError,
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
    if (isLocal) await runLocalCluster(platform, args);
    else isSuccess = await run(platform, screen, new Options(command, rest));
  } catch (error) {
    const message = messageOf(error);
    // A line of progress may be standing there.
    if (!isLocal && columns() !== undefined) write("\r\x1b[K");
    writerTo(platform.writeStandardError)(`${message}\n`);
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
  const local = options.isLocal
    ? await openLocal(platform, options)
    : undefined;
  const login = local?.login ?? options.login(environment);
  const parts: AdminParts = {
    connections: new Connections(makeOpen(platform, tls), login),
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
    return await status(parts, connectLocally(platform));
  }
  if (command === "compare") return await compare(parts);
  if (command === "add-shard" && local && options.text("shard") === undefined) {
    await startLocalShard(platform, local, options);
  } else await CHANGES[command](parts, options);
  return true;
}

/** A local cluster needs the whole server's options, so its modules load on demand. */
async function runLocalCluster(
  platform: ToolPlatform,
  args: readonly string[],
): Promise<void> {
  const local = await import("../local_cluster/main.ts");
  await local.runLocalCluster(platform, args);
}

async function openLocal(
  { files }: ToolPlatform,
  options: Options,
): Promise<LocalCluster> {
  const { ClusterFolder } = await import("../local_cluster/folder.ts");
  const { DIRECTORY } = await import("../local_cluster/options.ts");
  const path = absolutePath(
    fromText(options.text("dir") ?? DIRECTORY),
    fromText(files.currentDirectory()),
  );
  return new LocalCluster(new ClusterFolder(files, toText(path)));
}

/** Has the supervisor start the nodes of one more shard and move slots to them. */
async function startLocalShard(
  platform: ToolPlatform,
  local: LocalCluster,
  options: Options,
): Promise<void> {
  const { folder } = local;
  if (options.text("wait") !== undefined) {
    throw new UsageError("add-shard takes --wait only together with --shard");
  }
  if (!folder.isLocked()) {
    throw new FolderError(`The cluster in ${folder.path} is not running.`);
  }
  local.checkSettled();
  const { nodes, replicas } = folder.facts;
  const count = `${nodes + replicas + 1}`;
  await runLocalCluster(platform, [
    ...["start", "--dir", folder.path, "--nodes", count],
  ]);
}
