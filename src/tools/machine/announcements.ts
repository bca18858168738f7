/** The lines with which a start ends. */

import { directPortOf } from "../../base/address.ts";
import { isLoopback } from "../common/address.ts";
import { PORT_OFFSETS } from "./addresses.ts";
import type { NodeSettings } from "./configuration.ts";
import type { MachineFolder } from "./folder.ts";
import type { LocalCluster } from "./local_cluster.ts";
import { basePortOf, type LocalNode } from "./node_files.ts";
import { LOCAL } from "./plan.ts";

export const PROTECTED_MODE =
  "protected mode refuses connections to the announced address. Stop the cluster, and start it with --requirepass PASSWORD";

/** Whether a node announces an address at which it refuses replicas and clients. */
export function refusesAnnouncedAddress(settings: NodeSettings): boolean {
  const { clusterAnnounceIp, masterauth, protectedMode } = settings;
  // Without `masterauth`, this program could not log in if a password were needed.
  return protectedMode && masterauth === null && clusterAnnounceIp !== null &&
    !isLoopback(clusterAnnounceIp) && settings.clusterCertificates === null;
}

/** Says how to connect, and which clients cannot. */
export function readyLines(folder: MachineFolder): string[] {
  const { nodes, facts } = folder;
  if (facts.own !== LOCAL) return servingLines(folder, nodes[0].settings);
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

function servingLines(
  { nodeFiles }: MachineFolder,
  settings: NodeSettings,
): string[] {
  const { clusterSentinelPort, clusterSentinelName, requirepass } = settings;
  const sentinel = clusterSentinelPort === 0
    ? ""
    : `, or ask port ${clusterSentinelPort} for ${clusterSentinelName} as they would ask Sentinel`;
  return [
    `Ready. Clients connect to port ${basePortOf(settings)}${sentinel}.`,
    ...requirepass === nodeFiles.defaultPassword
      ? [`Their password is in ${nodeFiles.defaultsPath}`]
      : [],
  ];
}

function directPortsLine(nodes: readonly LocalNode[]): string {
  const ports = nodes.map(({ settings }) =>
    directPortOf(settings.port, settings)
  );
  if (ports.includes(0)) {
    return `Warning: cluster-aware clients count and scan every key once per master. Start with --cluster-direct-port-offset ${PORT_OFFSETS.direct} to give them separate ports.`;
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
export function lostLine(local: LocalCluster, name: string): string {
  const { path } = local.folder;
  const cure = local.isOnOneMachine
    ? `If it has lost its files, run: aikv-cluster replace --dir ${path} --new ${name}`
    : `If its keys are not needed, stop this machine and delete ${path}/${name}`;
  return `The nodes are running, but ${name} is not in the cluster. ${cure}`;
}
