/** Makes a server a node of its cluster, before it loads its data. */

import { BUS_PORT_DISTANCE, PORT_MAX } from "../../base/address.ts";
import { sleep } from "../../base/sleep.ts";
import {
  parseStoreAddress,
  type StoreAddress,
} from "../metadata_store/address.ts";
import {
  type OpenStore,
  openStore,
  type StoreWorld,
} from "../metadata_store/open_store.ts";
import { StoreError } from "../metadata_store/store.ts";
import { clusterSecrets } from "../bus/node/cluster_secret.ts";
import { ClusterNode } from "./cluster_node.ts";
import { duplicateText } from "./duplicate_check.ts";
import { Identity, IdentityError } from "./identity.ts";
import { guardPorts } from "./port_guard.ts";
import { ProcessLocks } from "./process_locks.ts";
import { catalogRules, routingRules, waitingRules } from "./admission_rules.ts";
import type { Platform } from "../../base/platform.ts";
import type { StartHeartbeatThread } from "../bus/node/heartbeat_thread.ts";
import {
  TLS_RELOAD_OPTIONS,
  TLS_RELOAD_PROBLEM,
} from "../../server/clients/tls_files.ts";
import type { Server } from "../../server/server.ts";
import { CLUSTER_OPTIONS, optionsOf } from "../options.ts";
import { LabelIndexes } from "../../types/time_series/multi/node/label_indexes.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Cluster } from "./cluster.ts";

/** A store that takes longer to answer is followed while the server starts. */
const FIRST_READING_MS_MAX = 2000;

/** {@linkcode joinCluster} with the store that `cluster-store` names, and a real thread. */
export function joinConfiguredCluster(
  server: Server,
  platform: Platform,
): Promise<boolean> {
  const world: StoreWorld = {
    files: platform.files,
    random: platform.random,
    setTimer: server.setTimer,
    homePath: platform.process.homePath,
    openHttp: (trust) => platform.openHttpClient(trust, platform.network),
  };
  return joinCluster(
    server,
    () => openStore(parseStoreAddress(optionsOf(server).clusterStore), world),
    (plan) => platform.startHeartbeatThread(plan),
  );
}

/**
 * Makes the server a node. False if it cannot be one, and the log says why.
 * @param open may throw {@linkcode StoreError}
 */
export async function joinCluster(
  server: Server,
  open: () => OpenStore,
  startHeartbeatThread: StartHeartbeatThread,
): Promise<boolean> {
  const node = await openNode(server, open);
  if (node === undefined) return false;
  const { admission, clients, events, executor, lifecycle } = server;
  node.bus.heartbeats.open(startHeartbeatThread);
  server.cluster = server.get(Cluster).node = node;
  server.get(LabelIndexes).shards = node.queries;
  server.get(Storage).isElectedByPosition = () =>
    node.view.myShard.replicas.length > 0;
  admission.add(
    ...catalogRules(node),
    ...routingRules(node),
    ...waitingRules(node),
  );
  executor.accounting.meters.push(node.usage);
  clients.onClose((client) => node.forwarding.remove(client));
  events.on("portsChanged", () => node.tracker.update());
  events.on("statisticsReset", () => node.usage.forget(() => false));
  events.on(
    "statisticsReset",
    () => node.transactions.clients.prefixes.clear(),
  );
  events.on("replicaKilled", () => node.shard.noteKilledReplica());
  lifecycle.beforeExit((isForced, isSafe) =>
    !isSafe || node.allowsSafeShutdown(isForced)
  );
  lifecycle.onExit(node);
  return true;
}

/** Follows `cluster-store`, and renews the store's certificates together with the server's. */
function followStore(
  server: Pick<Server, "config" | "log">,
  reconfigure: (address: StoreAddress) => void,
): void {
  const apply = (): string | null => {
    try {
      reconfigure(parseStoreAddress(optionsOf(server).clusterStore));
      return null;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      return error.message;
    }
  };
  server.config.of(CLUSTER_OPTIONS).onChange("cluster-store", apply);
  server.config.onChange(TLS_RELOAD_OPTIONS, () => {
    const problem = apply();
    if (problem === null) return null;
    server.log.cluster.warning(
      `Failed to configure TLS for the cluster store: ${problem}`,
    );
    return TLS_RELOAD_PROBLEM;
  });
}

/** The node, which knows its cluster unless the store is out of reach. */
async function openNode(
  server: Server,
  open: () => OpenStore,
): Promise<ClusterNode | undefined> {
  const { files, log, random } = server;
  const values = optionsOf(server);
  const port = values.tlsCluster ? values.tlsPort : values.port;
  if (values.clusterPort === 0 && port > PORT_MAX - BUS_PORT_DISTANCE) {
    log.cluster.warning(
      "The port number is too high for a cluster node, whose bus listens 10000 above it. Choose a port up to 55535, or set cluster-port.",
    );
    return undefined;
  }
  try {
    const path = values.clusterConfigFile;
    const { identity, isNew } = Identity.open(files, path, random);
    const { node } = identity.ids;
    log.cluster.notice(
      isNew
        ? `No cluster configuration found, I'm ${node}`
        : `Node configuration loaded, I'm ${node}`,
    );
    const nodename = values.clusterAnnounceHumanNodename;
    if (nodename) log.cluster.notice(`This node is named ${nodename}`);
    const { store, name, folder, reconfigure } = open();
    if (reconfigure !== undefined) followStore(server, reconfigure);
    log.cluster.notice(`Using cluster store ${name}`);
    const secrets = clusterSecrets(server, folder);
    if (secrets === undefined) {
      log.cluster.warning(
        "cluster-secret is not set. Unless the nodes share a file: store on one machine, set the same secret on all of them so that they can authenticate each other.",
      );
      return undefined;
    }
    const processes = folder === undefined
      ? undefined
      : new ProcessLocks(files, folder, server.lifecycle.runId);
    if (processes?.takeNode(node) === false) {
      log.cluster.warning(duplicateText(server, node));
      return undefined;
    }
    const cluster = new ClusterNode(
      server,
      identity,
      store,
      secrets,
      processes,
    );
    const deadline = sleep(FIRST_READING_MS_MAX);
    const other = !isNew &&
      await cluster.tracker.findDuplicate(deadline);
    if (other) {
      log.cluster.warning(duplicateText(server, node, other));
      return undefined;
    }
    const { bus, view } = cluster;
    guardPorts(server.config, cluster.tracker, bus.links);
    if (!await bus.outdated.allowStart(view, deadline)) return undefined;
    if (!await bus.open()) return undefined;
    if (!await cluster.sentinel.open()) return undefined;
    bus.peerCheck.start();
    const reading = cluster.start().then(() => {
      processes?.take(log.cluster);
      // The folder may be there only now.
      processes?.takeNode(node);
    });
    await Promise.race([reading, deadline]);
    return cluster;
  } catch (error) {
    if (!(error instanceof IdentityError || error instanceof StoreError)) {
      throw error;
    }
    log.cluster.warning(error.message);
    return undefined;
  }
}
