/** The dependencies of the commands that work on a machine's directory. */

import { FileError } from "../../base/file_error.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { EtcdError } from "../../cluster/metadata_store/etcd/error.ts";
import { StoreError } from "../../cluster/metadata_store/store.ts";
import { AdminError } from "../cluster_admin/parts.ts";
import { ServerError } from "../common/server.ts";
import { ConfigurationError, FolderError } from "./errors.ts";
import type { Plan } from "./plan.ts";

/** The means to reach the nodes and the plan. */
export interface Access extends
  Pick<
    ToolPlatform,
    "clock" | "files" | "network" | "openHttpClient" | "random"
  > {
  sleep(durationMs: number): Promise<void>;
}

/** Those, and the means to run processes. */
export interface Host extends Access, Pick<ToolPlatform, "programs"> {
  /** The path of `aikv-server`. */
  readonly serverPath: string;
  readonly etcdPath: string;
  /** Reports what has happened. */
  log(text: string): void;
}

/** Those of `start`, `serve` and `stop`. */
export interface CommandParts extends Host {
  /** The path of `aikv-cluster`. */
  readonly ownPath: string;
  /** The processors of the machine. */
  readonly cores: number;
  /** Writes a line that says what went wrong. */
  warn(line: string): void;
  /** Calls `listener` when the user wants the program to end. */
  onInterrupt(listener: () => void): void;
}

/** The right to work on a plan's change. Its methods throw once that has ended. */
export interface Lease {
  /** As of the latest edit. */
  readonly plan: Plan;
  check(): void;
  /** Tells the operator of progress. */
  say(line: string): void;
  update(edit: (plan: Plan) => Plan): Promise<void>;
}

/** A shorter wait is not worth a line. */
export const QUIET_MS = 3000;

const OBSTACLES = [
  ...[AdminError, ConfigurationError, EtcdError, FileError, FolderError],
  ...[ServerError, StoreError],
];

/** The line for an error after which a step is tried again. Throws any other error. */
export function waitingLine(error: unknown): string {
  if (!OBSTACLES.some((kind) => error instanceof kind)) throw error;
  const { message } = error as Error;
  return `Waiting: ${message.replace(/^No progress for \S+ s: |\.$/g, "")}.`;
}
