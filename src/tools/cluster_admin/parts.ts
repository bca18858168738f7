/** The dependencies of the commands, and their error. */

import type { Clock, Files } from "../../base/interfaces.ts";
import type { Address } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import type { Screen } from "../common/screen.ts";
import type { Connections } from "./connections.ts";

/** What the directory of one of its machines says about a cluster. */
export interface NamedCluster {
  /** Those of that machine's nodes, which have names. */
  readonly addresses: readonly Address[];
  /** Where to connect to a node, if the directory knows better than the node's line. */
  nodeOf(line: NodeLine): Address | undefined;
  /** Throws `FolderError` if the machine's first node is not among these. */
  checkFirstStays?(staying: readonly Address[]): void;
  /** Has the supervisor stop a node, and never start it again. */
  remove?(address: Address): Promise<void>;
}

/** The dependencies of every command. */
export interface AdminParts {
  readonly connections: Connections;
  /** Nodes from which the rest of the cluster is discovered. */
  readonly seeds: readonly Address[];
  /** Undefined unless the cluster was named by its directory. */
  readonly local: NamedCluster | undefined;
  readonly clock: Clock;
  readonly files: Files;
  readonly screen: Screen;
  /** How long to wait for progress. Time in which data are being copied does not count. */
  readonly waitMs: number;
  sleep(durationMs: number): Promise<void>;
  /** Throws once a supervisor has lost the right to change the cluster. */
  readonly checkLease?: () => void;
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
