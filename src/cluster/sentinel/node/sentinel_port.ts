/** `cluster-sentinel-port`: a node tells clients that are configured for Sentinel where the master is. */

import { hostOf } from "../../../base/address.ts";
import type { Stream } from "../../../base/interfaces.ts";
import { ServicePort } from "../../../server/clients/service_port.ts";
import type { CopyOffsets } from "../../node/copy_offsets.ts";
import type { LocalNode } from "../../node/local_node.ts";
import { optionsOf, SENTINEL_PORT_OPTION } from "../../options.ts";
import { SentinelConnection } from "../connection.ts";
import { eventsBetween, type Monitored, monitoredOf } from "../monitored.ts";
import type { SentinelNode } from "../queries.ts";
import { Session } from "../session.ts";
import { FormerClients } from "./former_clients.ts";
import { type MasterState, MasterWatch } from "./master_watch.ts";
import { SentinelAccess } from "./sentinel_access.ts";

/** The request with which any node has the master hand over. */
const HAND_OVER = "hand-over";
/** Stands in events for a node that has no address because nobody has met it. */
const LOOPBACK = "127.0.0.1";
/** The state is polled so often while replies wait for an election. */
const ELECTION_POLL_MS = 20;
/** The port is tried again after so long, if another process has taken it. */
const RETRY_MS = 5000;

/**
 * Listens on the Sentinel port, and tells its subscribers of changes. A node that does not know
 * the master closes the port: no reply makes every library ask its next sentinel, and a refused
 * connection does.
 */
export class SentinelPort {
  readonly #node: LocalNode;
  readonly #offsets: CopyOffsets;
  readonly #port: ServicePort;
  readonly #access: SentinelAccess;
  readonly #watch: MasterWatch;
  readonly #connections = new Set<SentinelConnection>();
  readonly #formerClients: FormerClients;
  /** The state that events have reported; undefined while nobody is connected. */
  #published: Monitored | undefined = undefined;
  #clientCount = 0;
  /** The port is first opened in any case, so that a conflict stops the start. */
  #state: MasterState = "recorded";
  #election: PromiseWithResolvers<void> | undefined = undefined;
  #cancelPoll: (() => void) | undefined = undefined;
  #retryMs = Infinity;
  #isClosed = false;

  constructor(node: LocalNode, offsets: CopyOffsets) {
    const { server, links } = node;
    const values = optionsOf(server);
    this.#node = node;
    this.#offsets = offsets;
    this.#access = new SentinelAccess(server);
    this.#watch = new MasterWatch(node);
    this.#formerClients = new FormerClients(server);
    this.#port = new ServicePort(server, {
      name: "Sentinel",
      port: () => this.#state === "unknown" ? 0 : values.clusterSentinelPort,
      log: server.log.cluster,
      isTls: () => values.clusterSentinelTls,
      onStream: (stream) => this.#accept(stream),
    });
    server.events.on("usersChanged", () => {
      for (const connection of this.#connections) {
        if (this.#access.isDeleted(connection.session.user)) connection.close();
      }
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
    const access = this.#access;
    if (this.#state === "unknown") return stream.close();
    const leave = server.clients.admitGuest(stream, access.hasPassword);
    if (leave === undefined) return;
    const session = new Session({
      clientId: ++this.#clientCount,
      hasPassword: () => access.hasPassword,
      accepts: (user, password) => access.accepts(stream, user, password),
      mayQuery: (user) => access.mayQuery(user),
      node: (user) => this.#nodeFor(stream, user),
    });
    const connection = new SentinelConnection(stream, session);
    this.#connections.add(connection);
    this.#published ??= this.#monitoredAt(LOOPBACK);
    connection.serve(server.afterWaitingEvents).finally(() => {
      this.#connections.delete(connection);
      leave();
    });
  }

  #nodeFor(stream: Stream, user: string | undefined): SentinelNode {
    const { server, view, health, links } = this.#node;
    this.#followMaster();
    return {
      id: view.me,
      mayFailOver: this.#access.mayFailOver(user),
      isStoreAvailable: health.storeState === "available",
      monitored: this.#monitoredAt(hostOf(stream.localAddress)),
      downAfterMs: optionsOf(server).clusterFailoverTimeout,
      electionMsMax: this.#watch.electionMsMax,
      isMasterUnknown: this.#state === "unknown",
      election: this.#election?.promise,
      handOver: async (master) => void await links.ask(master, HAND_OVER, ""),
    };
  }

  #monitoredAt(localHost: string): Monitored {
    const { server, view, links } = this.#node;
    const values = optionsOf(server);
    const master = view.ownerOf(0)?.master;
    const mayServe = this.#state === "recorded" &&
      master?.health === "online" && master.id !== view.me;
    return monitoredOf(view, {
      name: values.clusterSentinelName,
      namesHosts: values.clusterPreferredEndpointType === "hostname",
      // A client that asks over TLS connects to the master in the same way.
      namesTlsPorts: values.tlsReplication ||
        values.clusterSentinelTls && values.tlsPort !== 0,
      localHost,
      isMasterDown: this.#state !== "serving" && !mayServe,
      nowMs: server.clock.nowMs(),
      heardMs: (id) => links.heardMs(id),
      offsetOf: (id) =>
        id === view.me ? this.#offsets.own : this.#offsets.of(id),
    });
  }

  /** Opens and closes the port, and holds and releases replies. */
  #followMaster(): void {
    if (this.#isClosed) return;
    const { server } = this.#node;
    const wasUnknown = this.#state === "unknown";
    this.#state = this.#watch.poll();
    const isUnknown = this.#state === "unknown";
    if (isUnknown !== wasUnknown) {
      server.log.cluster.notice(
        isUnknown
          ? "This node does not know the master, and closes its Sentinel port so that clients ask another node"
          : "This node knows the master, and opens its Sentinel port",
      );
    }
    const nowMs = server.clock.monotonicMs();
    if (isUnknown !== wasUnknown || nowMs >= this.#retryMs) {
      this.#retryMs = this.#port.reopen() ? Infinity : nowMs + RETRY_MS;
    }
    if (isUnknown) {
      for (const connection of this.#connections) connection.closeAfterReply();
    }
    if (this.#state !== "electing") return this.#releaseReplies();
    this.#election ??= Promise.withResolvers();
    this.#cancelPoll ??= server.setTimer(() => {
      this.#cancelPoll = undefined;
      this.#followMaster();
    }, ELECTION_POLL_MS);
  }

  #releaseReplies(): void {
    this.#election?.resolve();
    this.#election = undefined;
  }

  /** To be called with each view, and by the cron for what no view shows. */
  follow(): void {
    const isOn = optionsOf(this.#node.server).clusterSentinelPort !== 0;
    if (!isOn && this.#connections.size === 0) return;
    this.#followMaster();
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
    this.#isClosed = true;
    this.#cancelPoll?.();
    for (const connection of this.#connections) connection.close();
    this.#releaseReplies();
    await this.#port.close();
  }
}
