/** The cluster subsystem's state in every server. Importing it loads none of a node's code. */

import type { ClusterNode } from "./cluster_node.ts";

/** Gives commands and higher subsystems access to the node. */
export class Cluster {
  /** Undefined on a standalone server. It is set before any data is loaded. */
  node: ClusterNode | undefined = undefined;
}
