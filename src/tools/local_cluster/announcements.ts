/** The lines with which a start ends. */

import { directPortOf } from "../../base/address.ts";
import { DIRECT_PORT_OFFSET, type LocalNode } from "./folder.ts";
import { PROTECTED_MODE, refusesAnnouncedAddress } from "./replication.ts";

/** Says how to connect, and which clients cannot. */
export function readyLines(nodes: readonly LocalNode[]): string[] {
  const [{ settings }] = nodes;
  const { port, clusterForward, clusterSharedPort } = settings;
  const lines = clusterForward
    ? [
      `Ready. Connect to any node: redis-cli -p ${port}`,
      ...clusterSharedPort === 0 || nodes.length === 1 ? [] : [
        `To use all cores, give applications port ${clusterSharedPort}, which the nodes share.`,
      ],
      directPortsLine(nodes),
    ]
    : [`Ready. Connect with a cluster-aware client: redis-cli -c -p ${port}`];
  if (refusesAnnouncedAddress(settings)) {
    lines.push(`Warning: ${PROTECTED_MODE}.`);
  }
  return lines;
}

function directPortsLine(nodes: readonly LocalNode[]): string {
  const ports = nodes.map(({ settings }) =>
    directPortOf(settings.port, settings)
  );
  if (ports.includes(0)) {
    return `Warning: cluster-aware clients count and scan every key once per master. Start with --cluster-direct-port-offset ${DIRECT_PORT_OFFSET} to give them separate ports.`;
  }
  const range = ports.length === 1
    ? `port ${ports[0]}`
    : `ports ${ports[0]} to ${ports.at(-1)}`;
  return `Cluster-aware clients also need ${range}.`;
}

/** Says that the nodes serve without their replicas. */
export function notReadyLine(problem: string): string {
  return `The nodes are running, but replication is broken: ${problem}. aikv-cluster status says more.`;
}

/** Says that a node has started without its identity, and how to take it back. */
export function lostLine({ name }: LocalNode, directory: string): string {
  return `The nodes are running, but ${name} is not in the cluster. If it has lost its files, run: aikv-cluster replace --dir ${directory} --new ${name}`;
}
