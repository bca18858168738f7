/** The dependencies that all commands of `aikv-backup` share. */

import type { Stream } from "../../base/interfaces.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import type { Connect, Endpoint, Screen } from "../follow/mod.ts";
import { Interrupted } from "./errors.ts";

/** The runtime, the terminal and the ways to a server. */
export interface BackupParts {
  readonly platform: ToolPlatform;
  readonly screen: Screen;
  /** Rejects with `ConnectError`. */
  open(endpoint: Endpoint): Promise<Stream>;
  readonly connect: Connect;
  isInterrupted(): boolean;
}

/** Throws `Interrupted` after a signal. */
export function checkInterrupt(parts: BackupParts): void {
  if (parts.isInterrupted()) throw new Interrupted();
}
