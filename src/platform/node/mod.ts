/** Node.js as the platform of a server. */

import { readFileSync } from "node:fs";
import process from "node:process";
import type { Platform, WorkerLine } from "../../base/platform.ts";
import { NodeHttpClient } from "../_http_client.ts";
import { NodeProcess } from "../_process.ts";
import { SystemClock } from "../clock.ts";
import { SystemRandom } from "../random.ts";
import { NodeFiles } from "./files.ts";
import { NodeHttpServers } from "./http_server.ts";
import { NodeNetwork } from "./network.ts";
import { onSignal, onUncaught, openFilesMax } from "./process.ts";
import {
  readStandardInput,
  writeStandardError,
  writeStandardOutput,
} from "./standard_streams.ts";

/** Parts of the platform that depend on how the program is packed. */
export interface Packing {
  /** Directory of the program's files. */
  readonly root: URL;
  /** See {@linkcode Platform.startTablesThread}. */
  startTablesThread(beginning: unknown): Promise<WorkerLine>;
  /** See {@linkcode Platform.startIoThread}. */
  startIoThread(beginning: unknown): Promise<WorkerLine>;
  /** See {@linkcode Platform.startHeartbeatThread}. */
  startHeartbeatThread(beginning: unknown): Promise<WorkerLine>;
}

/** Node.js 23.1 and later let threads listen on the same port. */
function canSharePorts(): boolean {
  const [major, minor] = process.versions.node.split(".").map(Number);
  return major > 23 || (major === 23 && minor >= 1);
}

/** See {@linkcode Platform}. */
export function nodePlatform(packing: Packing): Platform {
  return {
    clock: new SystemClock(),
    files: new NodeFiles(),
    random: new SystemRandom(),
    network: new NodeNetwork(),
    http: new NodeHttpServers(),
    process: new NodeProcess(),
    openHttpClient: (trust) => new NodeHttpClient(trust),
    openNotifySocket: () => {
      throw new Error("Node.js does not support Unix datagram sockets");
    },
    startTablesThread: (beginning) => packing.startTablesThread(beginning),
    ...canSharePorts() && {
      startIoThread: (beginning) => packing.startIoThread(beginning),
    },
    startHeartbeatThread: (beginning) =>
      packing.startHeartbeatThread(beginning),
    // It comes after the poll for sockets, which get their turn.
    makeYield: () =>
      Promise.resolve((callback: () => void) => void setImmediate(callback)),
    openFilesMax,
    environment: (name) => process.env[name],
    readProgramFile: (path) =>
      new Uint8Array(readFileSync(new URL(path, packing.root))),
    readStandardInput,
    writeStandardOutput,
    writeStandardError,
    onSignal,
    onUncaught,
    exit: (code) => process.exit(code),
  };
}
