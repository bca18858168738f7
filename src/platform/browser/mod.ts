/** A dedicated worker of a browser as the platform of an embedded server. It has no sockets. */

import { ConnectError } from "../../base/connect_error.ts";
import type { Files } from "../../base/interfaces.ts";
import { ListenError } from "../../base/listen_error.ts";
import type { Platform } from "../../base/platform.ts";
import { SystemClock } from "../clock.ts";
import { SystemRandom } from "../random.ts";

const GIB = 2 ** 30;
/** Browsers tell neither. Below 4 GiB, only compression uses the second tier. */
const MEMORY_BYTES = 2 * GIB;
const HEAP_BYTES = GIB;
const NO_PORTS = "a browser cannot listen on a port";
const NO_CONNECTIONS = "a browser cannot open a TCP connection";
const NO_CPU_TIME = { user: 0, system: 0, childrenUser: 0, childrenSystem: 0 };

function refuse(what: string): never {
  throw new Error(`a browser has no ${what}`);
}

function refuseListening(): never {
  throw new ListenError(NO_PORTS, false);
}

/** The embedding replaces the streams, the timers and the exit. */
export function browserPlatform(
  files: Files,
  readProgramFile: Platform["readProgramFile"],
): Platform {
  const noPort = (): Promise<never> =>
    Promise.reject(new ListenError(NO_PORTS, false));
  return {
    clock: new SystemClock(),
    files,
    random: new SystemRandom(),
    network: {
      refusal: NO_CONNECTIONS,
      listen: refuseListening,
      probe: refuseListening,
      connect: () =>
        Promise.reject(
          new ConnectError(NO_CONNECTIONS),
        ),
      limitHandshakes(): void {},
    },
    http: {
      listen: noPort,
      serve: noPort,
      problemOf: () => NO_PORTS,
      upgrade: refuseListening,
    },
    process: {
      id: 1,
      homePath: "/",
      multiplexing: "none",
      operatingSystem: () => "browser",
      heapLimitBytes: () => HEAP_BYTES,
      heapUsedBytes: () => 0,
      collectGarbage(): void {},
      residentBytes: () => 0,
      cpuSeconds: () => NO_CPU_TIME,
      mainThreadCpuSeconds: () => NO_CPU_TIME,
      blocksRead: () => 0,
      coreCount: 1,
      totalSystemMemoryBytes: () => MEMORY_BYTES,
      memoryLimitBytes: () => MEMORY_BYTES,
    },
    openHttpClient: () => refuse("client for etcd"),
    openNotifySocket: () => refuse("Unix sockets"),
    startTablesThread: () => refuse("LSM engine"),
    startHeartbeatThread: () => refuse("cluster bus"),
    makeYield: () => Promise.resolve((callback) => void setTimeout(callback)),
    openFilesMax: () => Infinity,
    environment: () => undefined,
    readProgramFile,
    readStandardInput: () => new Uint8Array(0),
    writeStandardOutput(): void {},
    writeStandardError(): void {},
    onSignal: () => false,
    onUncaught(): void {},
    exit(): void {},
  };
}
