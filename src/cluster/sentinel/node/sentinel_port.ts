/** `cluster-sentinel-port`: a node tells clients that are configured for Sentinel where the master is. */

import { hostOf } from "../../../base/address.ts";
import { toBytes } from "../../../base/byte_string.ts";
import type { Stream } from "../../../base/interfaces.ts";
import { equalsDigest, sha256Hex } from "../../../base/sha256.ts";
import { Replication } from "../../../replication/node/replication.ts";
import { ServicePort } from "../../../server/clients/service_port.ts";
import type { LocalNode } from "../../node/local_node.ts";
import { optionsOf, SENTINEL_PORT_OPTION } from "../../options.ts";
import type { ShardView } from "../../topology/view.ts";
import { SentinelConnection } from "../connection.ts";
import { eventsBetween, type Monitored, monitoredOf } from "../monitored.ts";
import type { SentinelNode } from "../queries.ts";
import { Session } from "../session.ts";
import { FormerClients } from "./former_clients.ts";

/** The request with which any node has the master hand over. */
const HAND_OVER = "hand-over";
/** Stands in events for a node that has no address because nobody has met it. */
const LOOPBACK = "127.0.0.1";

/** Listens on the Sentinel port, and tells its subscribers of changes. */
export class SentinelPort {
  readonly #node: LocalNode;
  readonly #port: ServicePort;
  readonly #connections = new Set<SentinelConnection>();
  readonly #formerClients: FormerClients;
  /** The state that events have reported; undefined while nobody is connected. */
  #published: Monitored | undefined = undefined;
  #clientCount = 0;

  constructor(node: LocalNode) {
    const { server, links } = node;
    const values = optionsOf(server);
    this.#node = node;
    this.#formerClients = new FormerClients(server);
    this.#port = new ServicePort(server, {
      name: "Sentinel",
      port: () => values.clusterSentinelPort,
      log: server.log.cluster,
      isTls: () => values.clusterSentinelTls,
      onStream: (stream) => this.#accept(stream),
    });
    links.answer(HAND_OVER, async (_, { node: from }) => {
      if (!node.view.nodes.has(from)) throw new Error("unknown node");
      if (!node.shard.isLeading) throw new Error("it has lost its role");
      node.shard.handOver();
      if (await node.shard.failoverOutcome()) {
        throw new Error("no replica has taken over");
      }
      return "";
    });
  }

  get #isOn(): boolean {
    return optionsOf(this.#node.server).clusterSentinelPort !== 0;
  }

  /** False if it cannot listen, and the log says why. */
  async open(): Promise<boolean> {
    if (await this.#port.open([SENTINEL_PORT_OPTION])) return true;
    const { server } = this.#node;
    const port = optionsOf(server).clusterSentinelPort;
    server.log.cluster.warning(
      `Failed listening on port ${port} (Sentinel), aborting.`,
    );
    return false;
  }

  #accept(stream: Stream): void {
    const { server } = this.#node;
    const values = optionsOf(server);
    const hasPassword = (): boolean => Boolean(values.clusterSentinelPassword);
    const leave = server.clients.admitGuest(stream, hasPassword());
    if (leave === undefined) return;
    const session = new Session({
      clientId: ++this.#clientCount,
      hasPassword,
      accepts: (password) =>
        equalsDigest(
          sha256Hex(toBytes(password)),
          sha256Hex(toBytes(values.clusterSentinelPassword!)),
        ),
      node: (isAuthenticated) => this.#nodeFor(stream, isAuthenticated),
    });
    const connection = new SentinelConnection(stream, session);
    this.#connections.add(connection);
    this.#published ??= this.#monitoredAt(LOOPBACK);
    connection.serve(server.afterWaitingEvents).finally(() => {
      this.#connections.delete(connection);
      leave();
    });
  }

  #nodeFor(stream: Stream, isAuthenticated: boolean): SentinelNode {
    const { server, view, health, links } = this.#node;
    const { isEnabled, isPasswordFree, runsEverything } =
      server.access.users.default;
    return {
      id: view.me,
      // The port allows unauthenticated clients no more than the server does.
      mayFailOver: isAuthenticated ||
        isEnabled && isPasswordFree && runsEverything,
      isStoreAvailable: health.storeState === "available",
      monitored: this.#monitoredAt(hostOf(stream.localAddress)),
      handOver: async (master) => void await links.ask(master, HAND_OVER, ""),
    };
  }

  #monitoredAt(localHost: string): Monitored {
    const values = optionsOf(this.#node.server);
    return monitoredOf(this.#node.view, {
      name: values.clusterSentinelName,
      namesHosts: values.clusterPreferredEndpointType === "hostname",
      // A client that asks over TLS connects to the master in the same way.
      namesTlsPorts: values.tlsReplication ||
        values.clusterSentinelTls && values.tlsPort !== 0,
      localHost,
      isLed: this.#isLed,
    });
  }

  /** A node that is cut off keeps its last view, and must not send clients to that master. */
  readonly #isLed = (monitored: ShardView): boolean => {
    const { view, shard, health, server } = this.#node;
    if (monitored !== view.myShard) {
      return health.storeState === "available" &&
        monitored.master.health === "online";
    }
    if (view.isMaster) return shard.holdsLease;
    const state = server.get(Replication).master?.state;
    return state === "connected" || state === "sync";
  };

  /** To be called with each view, and by the cron for what no view shows. */
  follow(): void {
    if (!this.#isOn) return;
    const { view, health } = this.#node;
    this.#formerClients.follow(
      view.ownerOf(0)?.master.id === view.me && !health.isOutage,
    );
    const before = this.#published;
    const after = this.#connections.size === 0
      ? undefined
      : this.#monitoredAt(LOOPBACK);
    this.#published = after;
    if (before === undefined || after === undefined) return;
    for (const [channel, message] of eventsBetween(before, after)) {
      for (const connection of this.#connections) {
        connection.send(connection.session.messagesOf(channel, message));
      }
    }
  }

  cron(): void {
    this.follow();
    if (this.#node.server.isSettled) this.#formerClients.closeIdle();
  }

  async close(): Promise<void> {
    for (const connection of this.#connections) connection.close();
    await this.#port.close();
  }
}
