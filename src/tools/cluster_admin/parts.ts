/** The dependencies of the commands, and their error. */

import type { Clock, Files } from "../../base/interfaces.ts";
import type { Address } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import type { Screen } from "../common/screen.ts";
import type { Connections } from "./connections.ts";
import type { LocalCluster } from "./local.ts";

/** The dependencies of every command. */
export interface AdminParts {
  readonly connections: Connections;
  /** Nodes from which the rest of the cluster is discovered. */
  readonly seeds: readonly Address[];
  /** Undefined unless the cluster was named by its directory. */
  readonly local: LocalCluster | undefined;
  readonly clock: Clock;
  readonly files: Files;
  readonly screen: Screen;
  /** How long to wait for progress. Time in which data are being copied does not count. */
  readonly waitMs: number;
  sleep(durationMs: number): Promise<void>;
}

/** A command cannot reach its goal; the message says why. */
export class AdminError extends Error {
  override readonly name = "AdminError";
}

/** Where to connect to a node that another one has named. */
export function addressOf(
  { connections, local }: AdminParts,
  line: NodeLine,
): Address {
  return local?.nodeOf(line) ?? connections.advertised(line);
}
