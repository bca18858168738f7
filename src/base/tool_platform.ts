/** The runtime as the command-line tools need it. */

import type { Programs } from "./interfaces.ts";
import type { Platform } from "./platform.ts";

/** Deno or Node.js, for the command-line tools. */
export interface ToolPlatform extends
  Pick<
    Platform,
    | "clock"
    | "files"
    | "random"
    | "network"
    | "openHttpClient"
    | "environment"
    | "readProgramFile"
    | "writeStandardOutput"
    | "writeStandardError"
    | "onSignal"
    | "exit"
  > {
  readonly programs: Programs;
  readonly lacksUnixSockets?: boolean;
  /** The path by which {@linkcode programs} starts another program of AiKv. */
  programPath(name: "aikv-server" | "aikv-cluster"): string;
  /** The number of processors that this process may use. */
  coreCount(): number;
  /** The width of the terminal; undefined if standard output is not a terminal. */
  terminalColumns(): number | undefined;
}
