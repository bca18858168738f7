/** The dependencies of `serve` and `take-over`, and their connections to the machines. */

import { toBytes } from "../../base/byte_string.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { NODE_USER, nodePassword } from "../../cluster/bus/node_login.ts";
import { Connections } from "../cluster_admin/connections.ts";
import { makeOpen } from "../common/connecting.ts";
import type { LocalNode } from "../local_cluster/folder.ts";
import type { LocalClusterParts } from "../local_cluster/mod.ts";

export interface CommandParts
  extends LocalClusterParts, Pick<ToolPlatform, "network" | "openHttpClient"> {
  readonly etcdPath: string;
}

/** They log in as the nodes do among themselves, whatever the users are. */
export function connectionsOf(
  parts: CommandParts,
  { settings }: LocalNode,
): Connections {
  return new Connections(makeOpen(parts, {}), {
    isTls: false,
    user: NODE_USER,
    password: nodePassword(toBytes(settings.clusterSecret!)),
  });
}
