/**
 * Shard channels, keyspace notifications and invalidations of all shards, for the clients
 * of a forwarding port (decision 0040). While such clients listen to anything, this node
 * keeps a feed from every other node. Replicas are included, so that the next owner of a
 * slot already knows the interests.
 */

import type { Call } from "../../../framework/call.ts";
import type { Client } from "../../../framework/client.ts";
import { type Obstacle, until } from "../../../framework/wait.ts";
import {
  Notifications,
  type PubSubRelay,
  type Subscriber,
  type SubscriptionKind,
} from "../../../pubsub/mod.ts";
import type { TrackingRelay } from "../../../server/changes/tracking.ts";
import { frameOf } from "../../../base/resp/encoder.ts";
import type { Links } from "../../bus/links.ts";
import { UNKNOWN_FACTS } from "../../topology/node_facts.ts";
import type { ClusterView } from "../../topology/view.ts";
import { Feed, type FeedParts } from "../feed.ts";
import { Inbox } from "../inbox.ts";
import {
  COUNTED,
  INTEREST_KINDS,
  type InterestKind,
  type InterestMaps,
  interestMaps,
  mayHearNotifications,
} from "../interests.ts";
import { ClusterKeyspace } from "./cluster_keyspace.ts";
import { LocalEvents, slotOfName } from "./local_events.ts";
import { RemoteKeys } from "./remote_keys.ts";
import type { Server } from "../../../server/server.ts";
import type {
  EventsControl,
  WholeKeyspace,
} from "../../../framework/services.ts";
import { isClusterTool } from "../../forwarding/node/cluster_tools.ts";

/** Collects the interests of this node's clients, and delivers what the feeds bring. */
export class ClusterEvents
  implements EventsControl<Call>, PubSubRelay, TrackingRelay {
  readonly #server: Server;
  readonly #links: Links;
  readonly #feeds = new Map<string, Feed>();
  readonly #local: LocalEvents;
  readonly #remoteKeys: RemoteKeys;
  readonly #keyspace: ClusterKeyspace;
  /** This node's own notifications, on their way to its covered subscribers. */
  readonly #notifications: Notifications;
  readonly #inbox = new Inbox();
  #interests: InterestMaps<Set<Subscriber>>;
  /** Changes of the interests that the feeds have not been given. */
  #unsent: Uint8Array[] = [];
  /** Resolves when the other nodes know the latest change; undefined when they do. */
  #confirming: Promise<void> | undefined = undefined;
  /** The pending confirmation of each client's latest change of subscriptions. */
  readonly #unconfirmed = new Map<Client, Promise<void>>();
  #isUpdateDue = false;
  /** The client that changed the interests last. */
  #lastChanger: Subscriber | undefined = undefined;
  #view: ClusterView;
  /** The other nodes that have published their facts. */
  #others: readonly string[] = [];
  /** The value of `cluster-forward` for which the interests were collected. */
  #isOn = false;
  #isClosed = false;

  constructor(server: Server, links: Links, view: ClusterView) {
    const { config, pubsub, tracking } = server;
    this.#server = server;
    this.#interests = interestMaps(server.core.hashSeed);
    this.#links = links;
    this.#view = view;
    this.#local = new LocalEvents(
      server,
      links,
      view,
      (node) => this.#inbox.fence(this.#feeds.get(node)?.drained()),
    );
    this.#remoteKeys = new RemoteKeys(tracking, this.#feeds, view);
    this.#keyspace = new ClusterKeyspace(server, links);
    const count = () =>
      this.#interests.channels.size + this.#interests.patterns.size;
    this.#notifications = new Notifications(this.#local, {
      get clientCount() {
        return count();
      },
      notify: (channel, text) =>
        this.#inbox.add(() => pubsub.deliverRelayed("channel", channel, text)),
    });
    this.#notifications.configure(config.values.notifyKeyspaceEvents);
    config.onChange(["notify-keyspace-events", "cluster-forward"], () => {
      this.#switch();
      this.#recollect();
      config.settle(this.#confirming);
      return null;
    });
    pubsub.relay = tracking.relay = this;
    this.follow(view);
  }

  follow(view: ClusterView): void {
    this.#view = view;
    this.#local.follow(view);
    this.#remoteKeys.follow(view);
    this.#switch();
    if (this.#feeds.size > 0 || this.#isWanted) this.#updateFeeds();
    for (const feed of this.#feeds.values()) {
      if (!this.#mayServe(feed.node)) feed.giveUp();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#updateFeeds();
  }

  /** Follows the other nodes, and `cluster-forward`. */
  #switch(): void {
    const { config, pubsub } = this.#server;
    const view = this.#view;
    const others = [...view.nodes.values()].filter(({ id, facts }) =>
      id !== view.me && facts !== UNKNOWN_FACTS
    );
    this.#others = others.map(({ id }) => id);
    if (config.values.clusterForward === this.#isOn) return;
    this.#isOn = !this.#isOn;
    this.#remoteKeys.flush();
    this.#recollect();
    if (this.#isOn) return;
    pubsub.endShardChannels((name) =>
      view.ownerOf(slotOfName(name)) !== view.myShard
    );
  }

  /** `aikv-follow` is not covered: it needs each node's events in order with its replies. */
  covers(subscriber: Subscriber): boolean {
    const client = subscriber as Client;
    return this.#isOn && !client.isDirect && !isClusterTool(client) &&
      client.origin === undefined &&
      !this.#server.replication.isRelay(client);
  }

  // ---------------------------------------------------------------- interests

  onSubscription(
    client: Subscriber,
    kind: SubscriptionKind,
    name: string,
    isAdded: boolean,
  ): void {
    const isLocal = isAdded && kind !== "shardChannels" &&
      !(this.#notifications.isConfigured && mayHearNotifications(kind, name));
    if (!isLocal) this.#setInterest(client, kind, name, isAdded);
    if (this.#isOn && kind !== "shardChannels") {
      this.#setInterest(client, COUNTED[kind], name, isAdded, true);
    }
  }

  onTracking(client: Client, isOn: boolean): void {
    for (const prefix of client.tracking!.prefixes) {
      this.#setInterest(client, "prefixes", prefix, isOn);
    }
    const { hasClients } = this.#remoteKeys;
    if (isOn && this.covers(client)) this.#remoteKeys.add(client);
    else this.#remoteKeys.remove(client);
    if (hasClients !== this.#remoteKeys.hasClients) this.#noteChange(client);
  }

  #setInterest(
    client: Subscriber,
    kind: InterestKind,
    name: string,
    isAdded: boolean,
    isForAnyClient = false,
  ): void {
    const byName = this.#interests[kind];
    let clients = byName.get(name);
    if (isAdded) {
      if (!isForAnyClient && !this.covers(client)) return;
      byName.set(
        name,
        clients = (clients ?? new Set<Subscriber>()).add(client),
      );
    } else if (!clients?.delete(client)) return;
    if (clients.size === 0) byName.delete(name);
    this.#unsent.push(frameOf([kind, name, String(clients.size)]));
    this.#notifications.update();
    this.#noteChange(client);
  }

  /** Collects the interests again, because other clients or channels count now. */
  #recollect(): void {
    const { clients, config } = this.#server;
    this.#notifications.configure(config.values.notifyKeyspaceEvents);
    for (const kind of INTEREST_KINDS) {
      for (const name of this.#interests[kind].keys()) {
        this.#unsent.push(frameOf([kind, name, "0"]));
      }
    }
    this.#unsent.push(this.#classesFrame());
    this.#interests = interestMaps(this.#server.core.hashSeed);
    for (const client of clients.all()) {
      if (client.tracking !== undefined) this.onTracking(client, true);
      for (const kind of ["channels", "patterns", "shardChannels"] as const) {
        for (const name of client.subscriptions?.[kind].keys() ?? []) {
          this.onSubscription(client, kind, name, true);
        }
      }
    }
    this.#notifications.update();
    this.#noteChange(undefined);
  }

  #classesFrame(): Uint8Array {
    const bits = this.#server.config.values.notifyKeyspaceEvents;
    return frameOf(["classes", String(bits)]);
  }

  get #isWanted(): boolean {
    return this.#remoteKeys.hasClients ||
      INTEREST_KINDS.some((kind) => this.#interests[kind].size > 0);
  }

  /** The changes of one turn are sent and confirmed together. */
  #noteChange(client: Subscriber | undefined): void {
    this.#lastChanger = client;
    const isUnheard = this.#feeds.size === 0 &&
      (this.#others.length === 0 || !this.#isWanted);
    if (isUnheard) this.#unsent = [];
    if (isUnheard || this.#isUpdateDue) return;
    this.#isUpdateDue = true;
    const confirming = Promise.resolve().then(() => this.#sendChanges())
      .then(() => {
        if (this.#confirming !== confirming) return;
        this.#confirming = undefined;
        this.#updateFeeds();
      });
    this.#confirming = confirming;
  }

  #sendChanges(): Promise<unknown> {
    const frames = this.#unsent;
    this.#unsent = [];
    this.#isUpdateDue = false;
    this.#updateFeeds();
    return Promise.all([...this.#feeds.values()].map((feed) => {
      feed.send(frames);
      return this.#mayServe(feed.node) ? feed.confirmed() : undefined;
    }));
  }

  /** Whether a node runs and is a master, or could become one at any moment. */
  #mayServe(node: string): boolean {
    const { nodes, shardsByNode } = this.#view;
    const shard = shardsByNode.get(node);
    return nodes.get(node)?.health === "online" &&
      (shard!.master.id === node || shard!.inSync.includes(node));
  }

  #updateFeeds(): void {
    const isNeeded = this.#isOn && !this.#isClosed &&
      (this.#isWanted || this.#confirming !== undefined);
    const nodes = new Set(isNeeded ? this.#others : []);
    for (const [node, feed] of this.#feeds) {
      if (nodes.delete(node)) continue;
      this.#feeds.delete(node);
      feed.close();
    }
    for (const node of nodes) {
      this.#feeds.set(node, new Feed(this.#feedParts(), node));
    }
  }

  #feedParts(): FeedParts {
    const { clients, pubsub, tracking } = this.#server;
    const remoteKeys = this.#remoteKeys;
    return {
      links: this.#links,
      interests: () => [
        this.#classesFrame(),
        ...INTEREST_KINDS.flatMap((kind) =>
          this.#interests[kind].entries().map(([name, { size }]) =>
            frameOf([kind, name, String(size)])
          )
        ),
      ],
      deliver: (...message) => pubsub.deliverRelayed(...message),
      onChanged: (key, id) => {
        remoteKeys.outdate(key, clients.get(id));
        tracking.changedElsewhere(key, clients.get(id));
      },
      onGone: (key) => {
        remoteKeys.outdate(key);
        tracking.invalidate(key);
      },
      onFlushed: () => remoteKeys.flush(),
      onGap: (node) => remoteKeys.noteGap(node),
      drained: (node) => this.#feeds.get(node)?.drained(),
    };
  }

  // ----------------------------------------------------------------- commands

  holdUntilConfirmed(client: Client): void {
    const confirming = this.#takeConfirmation(client);
    if (confirming !== undefined) client.port.holdReplies(confirming);
  }

  delayUntilConfirmed(client: Client, mark: number): void {
    const confirming = this.#takeConfirmation(client);
    const unconfirmed = this.#unconfirmed;
    if (confirming === undefined || unconfirmed.get(client) === confirming) {
      return;
    }
    unconfirmed.set(client, confirming);
    confirming.then(() => {
      if (unconfirmed.get(client) === confirming) unconfirmed.delete(client);
    });
    client.port.delayOutput(mark, confirming);
  }

  /** A command must not reach another node before its client's subscriptions do. */
  obstacleFor(client: Client): Obstacle | undefined {
    if (this.#unconfirmed.size === 0) return undefined;
    const confirming = this.#unconfirmed.get(client);
    return confirming && until("forwarding", confirming);
  }

  /** The confirmation of what the client's present command has changed, if it needs one. */
  #takeConfirmation(client: Client): Promise<void> | undefined {
    if (this.#lastChanger !== client) return undefined;
    this.#lastChanger = undefined;
    return this.covers(client) ? this.#confirming : undefined;
  }

  #counts(client: Client): boolean {
    return client.origin !== undefined || this.covers(client);
  }

  remoteSubscribers(
    client: Client,
    kind: SubscriptionKind,
    name: string,
  ): number {
    return this.#counts(client)
      ? this.#local.subscriberCount(COUNTED[kind], name)
      : 0;
  }

  remoteNames(client: Client, kind: SubscriptionKind): Iterable<string> {
    return this.#counts(client) ? this.#local.names(COUNTED[kind]) : [];
  }

  remoteReceivers(client: Client, channel: () => string): number {
    return this.#counts(client) ? this.#local.receiverCount(channel) : 0;
  }

  gatherKeyspace(
    call: Call,
    reply: (call: Call, whole: WholeKeyspace) => void,
  ): boolean {
    return call.canBlock && this.covers(call.client) &&
      !call.client.isConsole && this.#keyspace.gather(call, this.#view, reply);
  }

  publishShard(name: string, message: Uint8Array): void {
    this.#local.publish(name, message);
  }

  // ----------------------------------------------------------------- tracking

  track(client: Client, keys: readonly string[]): () => void {
    return this.#remoteKeys.track(client, keys);
  }

  authorOf(client: Client): Client | undefined {
    const author = client.origin?.author;
    return author?.node === this.#view.me
      ? this.#server.clients.get(author.id)
      : client;
  }

  hearsMaster(client: Client): boolean {
    return this.#server.state.followsMaster && !client.isReadOnly &&
      this.covers(client);
  }

  onKeyChanged(key: string, author: Client | undefined): void {
    this.#remoteKeys.outdate(key, author);
  }

  onFlushed(): void {
    this.#remoteKeys.outdateAll();
    this.#local.everythingChanged();
  }
}
