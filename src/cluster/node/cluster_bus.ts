/** The other nodes of the cluster: links to them, and the messages of PUBLISH that they get. */

import { clientPortOf } from "../../base/address.ts";
import type { NodeAccess, NodePlace } from "../../framework/services.ts";
import type { Stream } from "../../base/interfaces.ts";
import type { Secrets } from "../bus/handshake.ts";
import type { Links } from "../bus/links.ts";
import type { Link } from "../bus/link.ts";
import type { Store } from "../metadata_store/store.ts";
import type { LinkFacts } from "../topology/replies.ts";
import type { ClusterView } from "../topology/view.ts";
import { type BusyNode, hearBusyNodes } from "../bus/node/busy_nodes.ts";
import {
  ClusterPort,
  type ClusterPortSettings,
} from "../bus/node/cluster_port.ts";
import type { NodeAddress } from "../bus/secure_connections.ts";
import { HeartbeatThread } from "../bus/node/heartbeat_thread.ts";
import { PortClients } from "../bus/node/port_clients.ts";
import { DuplicateCheck } from "./duplicate_check.ts";
import type { Identity } from "./identity.ts";
import {
  answerIdentityRequests,
  identify,
  type MeetingPlace,
  type MetNode,
} from "./meeting.ts";
import { OutdatedNodes } from "./outdated_nodes.ts";
import { isOutdated } from "../topology/formats.ts";
import { type NodeFacts, UNKNOWN_FACTS } from "../topology/node_facts.ts";
import { PeerCheck } from "./peer_check.ts";
import { type Audience, Broadcasts } from "../bus/broadcasts.ts";
import { ReachReports } from "./reach_reports.ts";
import type { Server } from "../../server/server.ts";
import { optionsOf } from "../options.ts";

/** A node is given at least so long to show a sign of life. */
const TIMEOUT_MS_MIN = 1000;

/** Nodes that have left are remembered, up to so many. */
const FORMER_MAX = 100;

/** Events of {@linkcode ClusterBus}. */
export interface ClusterBusEvents {
  /** Called when there is a link to a node, and when it is lost. */
  readonly onChange: (node: string) => void;
  readonly onBusy: (busy: BusyNode) => void;
  /** A client of this node has published to a shard channel. */
  readonly onShardMessage: (channel: Uint8Array, message: Uint8Array) => void;
}

/** Keeps the cluster bus connections to the nodes of the current view. */
export class ClusterBus implements NodeAccess {
  /** Tells the other nodes of the shard when this one is busy. */
  readonly heartbeats: HeartbeatThread;
  readonly peerCheck: PeerCheck;
  readonly duplicates: DuplicateCheck;
  readonly outdated: OutdatedNodes;
  readonly #port: ClusterPort;
  readonly #broadcasts: Broadcasts;
  /** The other nodes that get a message of PUBLISH, and those that get one of SPUBLISH. */
  #audiences: Record<Audience, readonly string[]> = { channel: [], shard: [] };
  readonly #reports: ReachReports;
  /** Name by which the others know this node. */
  #me: string;
  #nodes: ClusterView["nodes"] = new Map();
  /**
   * Nodes that are in the view, or were: those that leave have to be reached until
   * nobody needs their copies.
   */
  readonly #addresses = new Map<string, NodeAddress>();

  constructor(
    server: Server,
    identity: Identity,
    store: Store,
    secrets: Secrets,
    events: ClusterBusEvents,
  ) {
    this.#me = identity.ids.node;
    const settings: ClusterPortSettings = {
      self: {
        get node() {
          return identity.ids.node;
        },
        run: server.lifecycle.runId,
      },
      ...secrets,
      addressOf: (node) => this.#addresses.get(node),
      registeredRun: (node) => this.#nodes.get(node)?.facts.run,
      isOutdated: (node) =>
        isOutdated(this.#nodes.get(node)?.facts ?? UNKNOWN_FACTS),
      timeoutMs: () =>
        Math.max(optionsOf(server).clusterNodeTimeout, TIMEOUT_MS_MIN),
      onChange: (node) => {
        if (this.links.isLinked(node)) this.heartbeats.noteLinked(node);
        this.#reports.noteChange(node);
        events.onChange(node);
      },
    };
    const clients = new PortClients(server);
    const port = this.#port = new ClusterPort(server, settings, clients);
    this.heartbeats = new HeartbeatThread(server, port, settings);
    hearBusyNodes(server, this.links, events.onBusy);
    answerIdentityRequests(this.links);
    this.peerCheck = new PeerCheck(server, store, port);
    this.duplicates = new DuplicateCheck(server, identity, port);
    this.outdated = new OutdatedNodes(port, store, server.log.cluster);
    this.#reports = new ReachReports(this.links, server.log.cluster);
    this.#broadcasts = new Broadcasts(
      this.links,
      server.pubsub.receive,
      () => optionsOf(server).clusterLinkSendbufLimit,
    );
    server.pubsub.sendElsewhere = (audience, channel, message) => {
      if (audience === "shard") events.onShardMessage(channel, message);
      const nodes = this.#audiences[audience];
      this.#broadcasts.publish(nodes, audience, channel, message);
    };
  }

  get links(): Links {
    return this.#port.links;
  }

  /** For CLUSTER MEET: the node at an address, and this one's address towards it; or an error text. */
  async lookUp(
    { host, busPort: port }: MeetingPlace,
  ): Promise<{ other: MetNode; ownIp: string } | string> {
    try {
      const { node, ownIp } = await identify(this.#port, { host, port });
      return { other: { node, ip: host }, ownIp };
    } catch (error) {
      const reason = error instanceof Error ? error.message : error;
      return `ERR Cannot reach the node at ${host} on cluster bus port ${port}: ${reason}`;
    }
  }

  portAt({ host, port, busPort }: NodePlace, prefersTls: boolean): number {
    const node = this.#nodes.values()
      .find(({ facts }) => facts.ip === host && facts.busPort === busPort);
    return node === undefined ? port : clientPortOf(node.facts, prefersTls);
  }

  connect(
    { host, port, busPort }: NodePlace,
    timeoutMs: number,
  ): Promise<Stream> | undefined {
    busPort ??= this.#nodes.values().find(({ facts }) =>
      hasClientPort(facts, host, port)
    )?.facts.busPort;
    if (busPort === undefined) return undefined;
    return this.#port.secure?.connect(
      { host, port: busPort },
      "client",
      timeoutMs,
    );
  }

  /** Lets others in; false if the port cannot be had, and the log says why. */
  open(): Promise<boolean> {
    return this.#port.open();
  }

  close(): Promise<void> {
    this.heartbeats.close();
    this.peerCheck.close();
    this.#reports.close();
    return this.#port.close();
  }

  /** Keeps links to the nodes of a view, this one among them. */
  follow(view: ClusterView): void {
    const { me, myShard, nodes } = view;
    const before = this.#nodes;
    this.#nodes = nodes;
    const addresses = this.#addresses;
    for (const [node, { facts: { ip, busPort } }] of nodes) {
      addresses.delete(node);
      if (ip && busPort) addresses.set(node, { host: ip, port: busPort });
    }
    const [oldest] = addresses.keys();
    if (addresses.size > nodes.size + FORMER_MAX) addresses.delete(oldest);
    // Others know the links of a node by the name that it had when it made them.
    if (me !== this.#me) this.links.keep([]);
    this.#me = me;
    this.links.keep(nodes.keys());
    for (const { id, facts } of before.values()) {
      // It may have been refused a moment ago, before it registered with its new release.
      if (isOutdated(facts) && nodes.has(id)) this.links.hurry(id);
    }
    this.outdated.follow(view);
    const isOther = (node: string) => node !== me;
    const shard = [myShard.master, ...myShard.replicas].map(({ id }) => id)
      .filter(isOther);
    this.#audiences = { channel: [...nodes.keys()].filter(isOther), shard };
    this.#reports.follow(view);
    const peers = new Map<string, NodeAddress>();
    for (const id of shard) {
      const address = addresses.get(id);
      if (address !== undefined) peers.set(id, address);
    }
    this.heartbeats.follow(peers);
  }

  /**
   * The links as Redis has them, one to each node and one from each. Here each of them
   * is up to three, which count as one: it is as old as the newest that had to be made anew.
   */
  facts(): LinkFacts[] {
    const all = [...this.links.all()].filter(({ peer }) =>
      peer.node !== this.#me
    );
    return all.filter(({ purpose }) => purpose === "messages").map((link) => ({
      direction: link.isOutgoing ? "to" : "from",
      node: link.peer.node,
      createdMs: link.isOutgoing
        ? Math.max(link.createdMs, this.links.renewedMs(link.peer.node))
        : link.createdMs,
      waitingBytes: all.filter((other) => isSameWay(link, other)).reduce(
        (sum, { waitingBytes }) => sum + waitingBytes,
        link.isOutgoing ? this.#broadcasts.waitingBytes(link.peer.node) : 0,
      ),
    }));
  }

  /** How often a link was closed, because too much waited for the node. */
  get overflowCount(): number {
    return this.#broadcasts.overflowCount;
  }
}

function hasClientPort(facts: NodeFacts, host: string, port: number): boolean {
  const { forwardingPort, forwardingTlsPort, tlsPort } = facts;
  return [facts.ip || "127.0.0.1", facts.hostname].includes(host) &&
    [facts.port, tlsPort, forwardingPort, forwardingTlsPort].includes(port);
}

function isSameWay(one: Link, other: Link): boolean {
  return one.isOutgoing === other.isOutgoing &&
    one.peer.node === other.peer.node;
}
