/** Deno as the platform of a server. */

import type { Platform } from "../../base/platform.ts";
import { SystemClock } from "../clock.ts";
import { SystemRandom } from "../random.ts";
import { DenoFiles } from "./files.ts";
import { DenoHttpClient } from "./http_client.ts";
import { DenoHttpServers } from "./http_server.ts";
import { DenoNetwork } from "./network.ts";
import { openNotifySocket } from "./notify_socket.ts";
import {
  DenoProcess,
  environment,
  exitProcess,
  onSignal,
  onUncaught,
  readProgramFile,
} from "./process.ts";
import { makeYield } from "./schedule.ts";
import {
  readStandardInput,
  writeStandardError,
  writeStandardOutput,
} from "./standard_streams.ts";
import { startWorker } from "./worker_line.ts";

/** The root of the repository, or of what was compiled of it. */
const ROOT = new URL("../../../", import.meta.url);

/** See {@linkcode Platform}. */
export const denoPlatform: Platform = {
  clock: new SystemClock(),
  files: new DenoFiles(),
  random: new SystemRandom(),
  network: new DenoNetwork(),
  http: new DenoHttpServers(),
  process: new DenoProcess(),
  openHttpClient: (trust) => new DenoHttpClient(trust),
  openNotifySocket,
  startTablesThread: (beginning) =>
    startWorker(new URL("src/lsm_worker.ts", ROOT), beginning),
  startIoThread: (beginning) =>
    startWorker(new URL("src/io_worker.ts", ROOT), beginning),
  startHeartbeatThread: (beginning) =>
    startWorker(new URL("src/heartbeat_worker.ts", ROOT), beginning),
  makeYield,
  // The launcher knows, the runtime does not.
  openFilesMax: () =>
    Number(environment("AIKV_OPEN_FILES_MAX") || NaN) || Infinity,
  environment,
  readProgramFile: (path) => readProgramFile(new URL(path, ROOT)),
  readStandardInput,
  writeStandardOutput,
  writeStandardError,
  onSignal,
  onUncaught,
  exit: exitProcess,
};
