/** The server as a node of a cluster. */

import type { Config } from "../config/mod.ts";
import { writeLines } from "../framework/info_text.ts";
import type { Subsystem } from "../server/server.ts";
import { asking, readonly, readwrite } from "./commands/redirection.ts";
import { cluster } from "./commands/cluster.ts";
import { clusterscan } from "./commands/scan.ts";
import { trimslots } from "./commands/foreign_migration.ts";
import {
  addNodeMetrics,
  clusterLines,
  nodeUnreadiness,
} from "./commands/monitoring.ts";
import { CLUSTER_OPTIONS, optionsOf, SENTINEL_PORT_OPTION } from "./options.ts";
import { Cluster } from "./node/cluster.ts";

function sentinelProblem(server: { readonly config: Config }): string | null {
  const { clusterEnabled, clusterSentinelPort } = optionsOf(server);
  return clusterEnabled || clusterSentinelPort === 0
    ? null
    : "cluster-sentinel-port needs cluster-enabled yes";
}

export const CLUSTER: Subsystem = {
  commands: [asking, cluster, clusterscan, readonly, readwrite, trimslots],
  options: [{ title: "Cluster", options: CLUSTER_OPTIONS }],
  info: [{
    title: "Cluster",
    after: "Latencystats",
    isDefault: true,
    write: (out, services) =>
      writeLines(out, clusterLines(services.get(Cluster).node)),
  }, {
    // Valkey's section with the fields of CLUSTER INFO.
    title: "Cluster Info",
    otherNames: ["cluster_info"],
    after: "Cluster",
    isDefault: false,
    isPresent: (services) => services.cluster !== undefined,
    write: (out, services) =>
      writeLines(out, services.get(Cluster).node!.infoLines()),
  }],
  metrics(text, server): void {
    const { node } = server.get(Cluster);
    if (node !== undefined) addNodeMetrics(text, node);
  },
  unreadiness(server): string | undefined {
    const { node } = server.get(Cluster);
    return node && nodeUnreadiness(node);
  },
  attach(server): void {
    server.provide(new Cluster());
    server.config.of(CLUSTER_OPTIONS).onChange([
      "cluster-forward",
      "cluster-slot-stats-enabled",
    ], () => {
      server.updateAdmission();
      return null;
    });
    server.config.onChange(
      [SENTINEL_PORT_OPTION],
      () => sentinelProblem(server),
    );
  },
  async open(server, platform): Promise<boolean> {
    if (!server.config.values.clusterEnabled) {
      const problem = sentinelProblem(server);
      if (problem !== null) server.log.cluster.warning(problem);
      return problem === null;
    }
    // A standalone server does not load the code of a node.
    const { joinConfiguredCluster } = await import("./node/open_cluster.ts");
    return await joinConfiguredCluster(server, platform);
  },
  cron(server): void {
    server.get(Cluster).node?.cron();
  },
  chores: (server) => [{
    work(_isTimeUp, startMs): boolean {
      server.get(Cluster).node?.checker.poll(startMs);
      return false;
    },
  }],
  start(server): void {
    server.get(Cluster).node?.serve();
  },
};
