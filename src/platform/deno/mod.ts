/** Deno as the platform of a server. */

import type { Platform } from "../../base/platform.ts";
import { PooledHttpClient } from "../_http_client.ts";
import { SystemClock } from "../clock.ts";
import { SystemRandom } from "../random.ts";
import { standardStreams } from "../standard_streams.ts";
import { DenoFiles } from "./files.ts";
import { DenoHttpServers } from "./http_server.ts";
import { DenoNetwork } from "./network.ts";
import { openNotifySocket } from "./notify_socket.ts";
import { DenoProcess, environment, onSignal, onUncaught } from "./process.ts";
import { ROOT, workerModule } from "./program_files.ts";
import { makeYield } from "./schedule.ts";
import { startWorker } from "./worker_line.ts";

/** The platform without libc's calls, which the server's entry point adds. */
export const denoPlatform: Platform = {
  clock: new SystemClock(),
  files: new DenoFiles(),
  random: new SystemRandom(),
  network: new DenoNetwork(),
  http: new DenoHttpServers(),
  process: new DenoProcess(),
  openHttpClient: (trust, network = denoPlatform.network) =>
    new PooledHttpClient(network, trust),
  openNotifySocket,
  startTablesThread: (beginning) =>
    startWorker(workerModule("lsm_worker"), beginning),
  // Only Linux spreads the clients of a shared port over its listeners.
  startIoThread: Deno.build.os === "linux"
    ? (beginning) => startWorker(workerModule("io_worker"), beginning)
    : undefined,
  startHeartbeatThread: (beginning) =>
    startWorker(workerModule("heartbeat_worker"), beginning),
  makeYield,
  // The launcher knows, the runtime does not.
  openFilesMax: () =>
    Number(environment("AIKV_OPEN_FILES_MAX") || NaN) || Infinity,
  environment,
  readProgramFile: (path) => Deno.readFileSync(new URL(path, ROOT)),
  ...standardStreams,
  onSignal,
  onUncaught,
  exit: (code) => Deno.exit(code),
};
