/**
 * The ports that Sentinel names look like those of a standalone server. A client that detects
 * a cluster there would refuse multi-key commands and databases by itself.
 */

import { hostOf } from "../../../base/address.ts";
import type { Client } from "../../../framework/client.ts";
import type { StandaloneLook } from "../../../framework/services.ts";
import { NODE_USER } from "../../bus/node_login.ts";
import type { ClusterView } from "../../topology/view.ts";
import { CLUSTER_VIEW_NAMES } from "../cluster_view_names.ts";
import { namedAddressOf } from "../monitored.ts";

/**
 * Undefined if the client sees the cluster. So do all clients of a node that has no separate
 * port for cluster-aware ones.
 */
export function standaloneLookOf(
  view: ClusterView,
  { localAddress, isTls, isConsole, name, user }: Client,
  namesHosts: boolean,
): StandaloneLook | undefined {
  const { facts } = view.nodes.get(view.me)!;
  const namedPort = isTls ? facts.forwardingTlsPort : facts.forwardingPort;
  const isNamed = namedPort !== 0 && localAddress.endsWith(`:${namedPort}`) &&
    view.nodes.values().some((node) => node.facts.sentinelPort !== 0);
  const isTool = isConsole || user.name === NODE_USER ||
    CLUSTER_VIEW_NAMES.includes(name);
  if (!isNamed || isTool) return undefined;
  return {
    master: namedAddressOf(view.myShard.master, {
      namesHosts,
      namesTlsPorts: isTls,
      localHost: hostOf(localAddress),
    }),
    directPort: isTls ? facts.tlsPort : facts.port,
    hasAllKeys: hasAllKeys(view),
  };
}

/** Whether no other shard has slots. */
export function hasAllKeys({ shards, myShard }: ClusterView): boolean {
  return shards.every((shard) => shard === myShard || shard.slotCount === 0);
}
