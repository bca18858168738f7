/** AiKv on Node.js: the server, as a program or in a thread, and the tools. */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { isatty } from "node:tty";
import { isMainThread, parentPort, workerData } from "node:worker_threads";
import type { Platform } from "../src/base/platform.ts";
import type { ToolPlatform } from "../src/base/tool_platform.ts";
import type { S3Module } from "../src/tools/backup/storage/storage.ts";
import {
  type HeartbeatPlan,
  HeartbeatSender,
} from "../src/cluster/bus/heartbeat_sender.ts";
import { type Beginning, serveTablesOn } from "../src/bin/lsm_thread.ts";
import {
  type Beginning as IoBeginning,
  SocketThread,
} from "../src/io_threads/mod.ts";
import { NodeFiles } from "../src/platform/node/files.ts";
import { nodePlatform } from "../src/platform/node/mod.ts";
import { NodePrograms } from "../src/platform/node/programs.ts";
import { startWorker } from "../src/platform/node/worker_line.ts";
import { serve } from "../src/bin/serve.ts";
import { obey } from "./control.ts";
import type { OwnerPort } from "./database/link.ts";
import {
  CONTROLLED,
  type MessageEnd,
  READY,
  type ThreadRole,
} from "./messages.ts";
import type { OwnRequest } from "./node/own.ts";
import { Revocable } from "./owner/revocable.ts";
import { newThread, type Packed } from "./threads.ts";

/** The file that this is bundled into; all others of the package are beside it. */
declare const __filename: string, __dirname: string;

const TABLES: ThreadRole = { aikv: "tables" };
const SOCKETS: ThreadRole = { aikv: "io" };
const HEARTBEATS: ThreadRole = { aikv: "heartbeats" };

/** The tools are loaded on demand, so that they cost a server nothing. */
const TOOLS = {
  "aikv-backup": async () => {
    const { runBackup } = await import("../src/tools/backup/main.ts");
    // The S3 client is a file of its own, so that a server does not even parse it.
    const loadS3 = () => {
      // The warning is about future versions of the client, and this one is bundled.
      process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED = "true";
      return Promise.resolve(createRequire(__filename)("./s3.cjs") as S3Module);
    };
    return (platform: ToolPlatform, args: readonly string[]) =>
      runBackup(platform, args, loadS3);
  },
  "aikv-check": async () =>
    (await import("../src/tools/check/main.ts")).runCheck,
  "aikv-cluster": async () =>
    (await import("../src/tools/cluster_admin/main.ts")).runCluster,
  "aikv-follow": async () =>
    (await import("../src/tools/follow/main.ts")).runFollow,
};

function platform(packed?: Packed, isEmbedded: boolean = false): Platform {
  const thread = (role: ThreadRole) => (beginning: unknown) =>
    startWorker(newThread(role, packed, isEmbedded), beginning, isEmbedded);
  return nodePlatform({
    readFile: (path) =>
      packed ? packed[path] : readFileSync(join(__dirname, path)),
    startTablesThread: thread(TABLES),
    startIoThread: thread(SOCKETS),
    startHeartbeatThread: thread(HEARTBEATS),
  });
}

/** Starts the server of a database in this thread. */
export async function own(
  request: OwnRequest,
  packed?: Packed,
): Promise<OwnerPort> {
  const { ownDatabase } = await import("./node/own.ts");
  return await ownDatabase(platform(packed, true), request);
}

/** Runs a command-line tool, and exits. */
export async function runTool(
  name: keyof typeof TOOLS,
  args: readonly string[],
): Promise<void> {
  // The title replaces the arguments, which may hold passwords, in process listings.
  process.title = name;
  const run = await TOOLS[name]();
  await run({
    ...platform(),
    programs: new NodePrograms(),
    lacksUnixSockets: process.platform === "win32",
    programPath: (name) =>
      join(
        __filename,
        "..",
        name === "aikv-server" ? "cli.cjs" : `${name}.cjs`,
      ),
    coreCount: availableParallelism,
    terminalColumns: () => isatty(1) ? process.stdout.columns : undefined,
  }, args);
}

/**
 * Does what this program or thread was started for: with the arguments of a command line
 * it is the server.
 */
export async function run(args: readonly string[]): Promise<void> {
  if (!isMainThread) return await runThread(workerData.role, workerData.packed);
  const server = await serve(platform(), args);
  if (process.env[CONTROLLED] === undefined) return;
  // Whoever has started it is gone.
  process.on("disconnect", () => process.exit());
  const line: MessageEnd = {
    send: (message) => void process.send?.(message),
    listen: (hear) => void process.on("message", hear),
  };
  obey(server, line);
  line.send(READY);
}

/** Node.js and Deno close the files of a thread that exits. On Bun, it must do so itself. */
function filesOfThread(): Partial<Platform> {
  if (!("bun" in process.versions)) return {};
  const files = new Revocable();
  return {
    files: files.wrap(new NodeFiles()),
    exit(code): void {
      files.closeAll();
      process.exit(code);
    },
  };
}

async function runThread(role: ThreadRole, packed?: Packed): Promise<void> {
  const port = parentPort!;
  const line = {
    send: (message: unknown) => port.postMessage(message),
    listen: (hear: (message: unknown) => void) => void port.on("message", hear),
    close: () => {},
  };
  if (role.aikv === "tables") {
    port.once(
      "message",
      (beginning) =>
        serveTablesOn(line, beginning as Beginning, new NodeFiles()),
    );
    return;
  }
  if (role.aikv === "io") {
    port.once("message", async (beginning) => {
      const { memory } = beginning as IoBeginning;
      const { network, clock, makeYield } = platform();
      const afterWaitingEvents = await makeYield();
      new SocketThread(memory, { network, clock, afterWaitingEvents, line });
      line.send("ready");
    });
    return;
  }
  if (role.aikv === "heartbeats") {
    port.once("message", (plan) => {
      new HeartbeatSender(plan as HeartbeatPlan, { ...platform(), line });
      line.send("ready");
    });
    return;
  }
  const write = (output: Uint8Array) => line.send({ output });
  const streams = { writeStandardOutput: write, writeStandardError: write };
  const server = await serve(
    { ...platform(packed), ...streams, ...filesOfThread() },
    role.args,
  );
  obey(server, line);
  line.send(READY);
}
