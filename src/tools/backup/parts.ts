/** The dependencies that all commands of `aikv-backup` share. */

import type { Stream } from "../../base/interfaces.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import type { Endpoint } from "../common/address.ts";
import { type Screen, writerTo } from "../common/screen.ts";
import type { Connect } from "../common/server.ts";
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

/** Prints a line on standard error, where it does not disturb `list --json`. */
export function warn(
  { platform, screen }: Pick<BackupParts, "platform" | "screen">,
  text: string,
): void {
  if (platform.terminalColumns() !== undefined) return screen.line(text);
  writerTo(platform.writeStandardError)(`${text}\n`);
}

/** Throws `Interrupted` after a signal. */
export function checkInterrupt(parts: BackupParts): void {
  if (parts.isInterrupted()) throw new Interrupted();
}
