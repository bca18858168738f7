/** The machine on which a local cluster runs. */

import type { Clock, Files, Programs, Stream } from "../../base/interfaces.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";

const CONNECT_MS_MAX = 5000;

/** Returns a function that connects to a port of this machine. */
export function connectLocally(
  { network }: ToolPlatform,
): (port: number) => Promise<Stream> {
  return (port) =>
    network.connect({ kind: "tcp", host: "127.0.0.1", port }, CONNECT_MS_MAX);
}

/** The means to reach a node. */
export interface NodeAccess {
  readonly files: Files;
  /** Connects to a port of this machine; rejects with `ConnectError`. */
  connect(port: number): Promise<Stream>;
}

/** Those, and the means to start nodes and to wait for them. */
export interface Host extends NodeAccess {
  readonly clock: Clock;
  readonly programs: Programs;
  /** The path of `aikv-server`. */
  readonly serverPath: string;
  sleep(durationMs: number): Promise<void>;
  /** Reports what has happened. */
  log(text: string): void;
}
