/** Node.js as the platform of a server. */

import process from "node:process";
import type { Platform, WorkerLine } from "../../base/platform.ts";
import { PooledHttpClient } from "../_http_client.ts";
import { NodeProcess } from "../_process.ts";
import { SystemClock } from "../clock.ts";
import { SystemRandom } from "../random.ts";
import { standardStreams } from "../standard_streams.ts";
import { NodeFiles } from "./files.ts";
import { NodeHttpServers } from "./http_server.ts";
import { NodeNetwork } from "./network.ts";
import { onSignal, onUncaught, openFilesMax } from "./process.ts";
import { canSharePorts } from "./sockets.ts";

/** Parts of the platform that depend on how the program is packed. */
export interface Packing {
  /** See {@linkcode Platform.readProgramFile}. */
  readFile(path: string): Uint8Array;
  /** See {@linkcode Platform.startTablesThread}. */
  startTablesThread(beginning: unknown): Promise<WorkerLine>;
  /** See {@linkcode Platform.startIoThread}. */
  startIoThread(beginning: unknown): Promise<WorkerLine>;
  /** See {@linkcode Platform.startHeartbeatThread}. */
  startHeartbeatThread(beginning: unknown): Promise<WorkerLine>;
}

export function nodePlatform(packing: Packing): Platform {
  const network = new NodeNetwork();
  return {
    clock: new SystemClock(),
    files: new NodeFiles(),
    random: new SystemRandom(),
    network,
    http: new NodeHttpServers(),
    process: new NodeProcess(),
    openHttpClient: (trust, through = network) =>
      new PooledHttpClient(through, trust),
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
    readProgramFile: (path) => new Uint8Array(packing.readFile(path)),
    ...standardStreams,
    onSignal,
    onUncaught,
    exit: (code) => process.exit(code),
  };
}
