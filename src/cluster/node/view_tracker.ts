/** Keeps a node's view of its cluster up to date with the store. */

import { busPortOf, directPortOf } from "../../base/address.ts";
import { TIMER_MS_MAX } from "../../base/limits.ts";
import { AIKV_VERSION } from "../../base/version.ts";
import { parseRecord } from "../election/record.ts";
import type { Store } from "../metadata_store/store.ts";
import { FORMATS_TEXT } from "../topology/formats.ts";
import {
  type NodeFacts,
  parseFacts,
  UNKNOWN_FACTS,
} from "../topology/node_facts.ts";
import {
  ALIVE_PREFIX,
  aliveKey,
  CLUSTER_PREFIX,
  clusterKey,
  importsPrefix,
  nodeKey,
  searchKey,
  SHARD_PREFIX,
  shardKey,
} from "../topology/store_keys.ts";
import { ClusterView, type Leadership } from "../topology/view.ts";
import { LivenessTracker } from "./liveness.ts";
import { ClusterCopy, type Remembered } from "./cluster_copy.ts";
import type { DuplicateCheck } from "./duplicate_check.ts";
import type { Identity } from "./identity.ts";
import { Membership } from "./membership.ts";
import { NewerFormats } from "./newer_formats.ts";
import { correctedAddress } from "./own_address.ts";
import { Registration } from "./registration.ts";
import { StoreMirror } from "../metadata_store/store_mirror.ts";
import type { Server } from "../../server/server.ts";
import { optionsOf } from "../options.ts";
import { REPLICATION_OPTIONS } from "../../replication/options.ts";

type ViewHost = Pick<
  Server,
  "clock" | "config" | "files" | "lifecycle" | "log" | "random"
>;

/** Time for which a node that has left is remembered, as in Redis. */
const FORGOTTEN_MS = 60_000;
/**
 * Others may change the cluster by the thousand, as when slots move: between two looks
 * at that a node does something else for so many times longer than a look takes.
 */
const REST = 10;
const REST_MS_MAX = 100;

/** Mirrors the store, publishes this node in it, and derives each view from it. */
export class ViewTracker {
  readonly identity: Identity;
  readonly mirror: StoreMirror;
  readonly membership: Membership;
  /** Hears of all keys that change in the store, before any view does. */
  onKeys: (keys: readonly string[]) => void = () => {};
  readonly #server: ViewHost;
  /** The cluster bus keeps its port when the one for clients changes. */
  readonly #busPort: number;
  readonly #registration: Registration;
  readonly #liveness = new LivenessTracker();
  readonly #newerFormats = new NewerFormats();
  readonly #copy: ClusterCopy;
  /** Facts about nodes that the store no longer has, or not yet. */
  #remembered: Remembered["facts"];
  /** The record that each node of the view has published, and its text. */
  readonly #published = new Map<string, { text: string; facts: NodeFacts }>();
  /** When nodes have left the cluster, by their ids. */
  readonly #left = new Map<string, number>();
  readonly #onView: (view: ClusterView, before: ClusterView) => void;
  /** Leaders of shards, as far as the store has told, and the records that told it. */
  readonly #leaders = new Map<string, Leadership & { text: string }>();
  #view: ClusterView;
  /** Overrides the published `preferredIn` once `CLUSTER PREFERRED` has been called. */
  #preferredIn: string | undefined = undefined;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  /** Changes that others have made are looked at when it is time. */
  #nextLook: ReturnType<typeof setTimeout> | undefined = undefined;
  #restsUntilMs = -Infinity;

  /** @param onView is told of each view that takes the place of another */
  constructor(
    server: ViewHost,
    identity: Identity,
    store: Store,
    onView: (view: ClusterView, before: ClusterView) => void,
    duplicates: () => DuplicateCheck,
  ) {
    this.#server = server;
    const { files, log } = server;
    const values = optionsOf(server);
    this.identity = identity;
    this.#busPort = busPortOf(values);
    this.#onView = onView;
    this.mirror = new StoreMirror(
      store,
      log.cluster,
      (keys, isOthers) => this.#onChange(keys, isOthers),
    );
    this.#copy = new ClusterCopy(
      files,
      values.clusterConfigFile,
      log.cluster,
    );
    const remembered = this.#copy.read(identity.ids);
    this.#remembered = remembered?.facts ?? new Map();
    this.membership = new Membership(
      server,
      identity,
      this.mirror,
      remembered?.document,
      () => this.update(),
    );
    this.#registration = new Registration(
      store,
      this.mirror,
      identity,
      (known) => this.#facts(known),
      duplicates,
    );
    this.#view = this.#look();
  }

  get view(): ClusterView {
    return this.#view;
  }

  /** Why this release cannot read the state of its cluster; undefined if it can. */
  get formatProblem(): string | undefined {
    const { cluster } = this.identity.ids;
    const { shards } = this.#view.document;
    return this.#newerFormats.problemOf(cluster, shards.keys());
  }

  /** Whether the store, as last read, shows this node as running. Until then, others take it for failed. */
  get isRegistered(): boolean {
    return this.mirror.get(aliveKey(this.#view.me)) !== undefined;
  }

  /** Resolves to the facts of a process that already runs as this node. To be called before `start`. */
  findDuplicate(deadline: Promise<void>): Promise<NodeFacts | undefined> {
    const remembered = this.#remembered.get(this.identity.ids.node);
    return this.#registration.findDuplicate(remembered, deadline);
  }

  /** Follows the store; resolves when it has been read. */
  async start(): Promise<void> {
    await this.mirror.follow();
    this.membership.update();
    this.update();
  }

  async close(): Promise<void> {
    clearTimeout(this.#timer);
    clearTimeout(this.#nextLook);
    this.membership.close();
    this.mirror.close();
    await this.#registration.close();
    await this.#copy.close();
  }

  /** Resolves to true when the store has a document as new as this node's. */
  async verify(): Promise<boolean> {
    if (!await this.mirror.tryRefresh()) return false;
    await this.membership.moving;
    return this.membership.stored !== undefined;
  }

  /** Publishes whether this node is the preferred master of its present shard. */
  prefer(isPreferred: boolean): void {
    this.#preferredIn = isPreferred ? this.#view.myShard.id : "";
    this.update();
  }

  /** Whether a node was in the cluster a moment ago. */
  hasLeft(node: string): boolean {
    const leftMs = this.#left.get(node) ?? -Infinity;
    return this.#server.clock.monotonicMs() - leftMs < FORGOTTEN_MS;
  }

  #onChange(keys: readonly string[], isOthers: boolean): void {
    this.onKeys(keys);
    if (this.#newerFormats.note(this.mirror, keys)) return this.#take();
    const { cluster, node } = this.identity.ids;
    const { document: { shards }, myShard, shardsByNode } = this.#view;
    const isOurs = (key: string) => {
      if (key.startsWith(CLUSTER_PREFIX)) return key === clusterKey(cluster);
      if (key.startsWith(SHARD_PREFIX)) {
        const shard = key.slice(SHARD_PREFIX.length);
        return shards.has(shard) && this.#noteLeader(shard);
      }
      if (key.startsWith(importsPrefix(myShard.id))) return true;
      if (key === searchKey(cluster)) return true;
      const id = key.slice(key.indexOf("/") + 1);
      return id === node || shardsByNode.has(id);
    };
    if (!keys.map(isOurs).includes(true)) {
      if (!isOthers) this.catchUp();
      return;
    }
    const restMs = this.#restsUntilMs - this.#server.clock.monotonicMs();
    if (!isOthers || restMs <= 0) this.#take();
    else this.#nextLook ??= setTimeout(() => this.#take(), restMs);
  }

  /** Makes the view anew if others have changed the cluster since. */
  catchUp(): void {
    if (this.#nextLook !== undefined) this.#take();
  }

  #take(): void {
    const { clock } = this.#server;
    clearTimeout(this.#nextLook);
    this.#nextLook = undefined;
    const startMs = clock.monotonicMs();
    this.membership.update();
    this.update();
    const nowMs = clock.monotonicMs();
    this.#restsUntilMs = nowMs +
      Math.min(REST * (nowMs - startMs), REST_MS_MAX);
  }

  /** Notes who leads a shard; whether that has changed. */
  #noteLeader(shard: string): boolean {
    const entry = this.mirror.get(shardKey(shard));
    const known = this.#leaders.get(shard);
    if (entry === undefined || entry.value === known?.text) return false;
    const record = parseRecord(entry.value);
    if (record?.leader === undefined) return false;
    const { leader: { node }, epoch } = record;
    const inSync = record.inSync.map((one) => one.node);
    this.#leaders.set(shard, { node, epoch, inSync, text: entry.value });
    return known?.node !== node || known.epoch !== epoch ||
      String(known.inSync) !== String(inSync);
  }

  /** Makes the view anew: the store has changed, an option, or the time. */
  update(): void {
    const before = this.#view;
    this.#view = this.#look();
    const nowMs = this.#server.clock.monotonicMs();
    for (const [node, leftMs] of this.#left) {
      if (nowMs - leftMs >= FORGOTTEN_MS) this.#left.delete(node);
    }
    for (const node of before.nodes.keys()) {
      if (this.#view.nodes.has(node)) continue;
      this.#left.set(node, nowMs);
      this.#published.delete(node);
    }
    this.#remember(before);
    this.#onView(this.#view, before);
    this.#registration.update();
  }

  /** Keeps what a start without the store needs. */
  #remember(before: ClusterView): void {
    const { document, nodes } = this.#view;
    this.#remembered = new Map(
      [...nodes.values()].map(({ id, facts }) => [id, facts]),
    );
    const { cluster } = this.membership;
    const remembered = { cluster, document, facts: this.#remembered };
    if (outlineOf(this.#view) === outlineOf(before)) {
      this.#copy.keep(remembered);
    } else this.#copy.keepNow(remembered);
  }

  #look(): ClusterView {
    const values = optionsOf(this.#server);
    const { document } = this.membership;
    const { node } = this.identity.ids;
    const nodes = [...document.shards.values()].flatMap(({ nodes }) => nodes);
    this.#noteLiveness(nodes);
    for (const shard of document.shards.keys()) this.#noteLeader(shard);
    return new ClusterView({
      node,
      document,
      leaders: this.#leaders,
      facts: new Map(nodes.map((each) => [each, this.#factsOf(each)])),
      livenessOf: (each) => this.#liveness.of(each),
      needsAllSlots: values.clusterRequireFullCoverage,
    });
  }

  #noteLiveness(nodes: readonly string[]): void {
    // As long as nobody can say who runs, all do.
    if (!this.mirror.isRead) return;
    const { clock } = this.#server;
    const values = optionsOf(this.#server);
    const present = new Set([this.identity.ids.node]);
    for (const [node] of this.mirror.under(ALIVE_PREFIX)) present.add(node);
    const nextMs = this.#liveness.note(
      present,
      nodes,
      clock,
      values.clusterNodeTimeout,
    );
    clearTimeout(this.#timer);
    if (nextMs === undefined) return;
    this.#timer = setTimeout(
      () => this.update(),
      Math.min(nextMs, TIMER_MS_MAX),
    );
  }

  #factsOf(node: string): NodeFacts {
    const entry = this.mirror.get(nodeKey(node));
    const known = this.#remembered.get(node) ?? UNKNOWN_FACTS;
    const facts = entry === undefined ? known : this.#parsed(node, entry.value);
    if (node === this.identity.ids.node) return this.#facts(facts);
    if (facts.ip !== "" || known.ip === "") return facts;
    // The store has lost the address by which that node was met, before the node read it.
    this.#registration.restoreAddress(node, known.ip);
    return { ...facts, ip: known.ip };
  }

  #parsed(node: string, text: string): NodeFacts {
    const known = this.#published.get(node);
    if (known?.text === text) return known.facts;
    const facts = parseFacts(text);
    this.#published.set(node, { text, facts });
    return facts;
  }

  /** Facts about this node: an address that others have met it by stays, also in another store. */
  #facts(known: NodeFacts): NodeFacts {
    const met = this.#remembered.get(this.identity.ids.node);
    const run = this.#server.lifecycle.runId;
    // The entry of another process may have the address of a copy of this node.
    const isOwn = known.run === run || known.run === "";
    const ip = (isOwn && known.ip) || met?.ip || known.ip;
    const values = optionsOf(this.#server);
    const { replicaAnnounced, replicaPriority } = this.#server.config.valuesOf(
      REPLICATION_OPTIONS,
    );
    const [port, tlsPort] = [values.port, values.tlsPort]
      .map((port) => directPortOf(port, values) || port);
    // An announced port may be the only one that clients can reach.
    const forwarding = (own: number, announced: number): number =>
      announced === 0 && directPortOf(own, values) !== 0 ? own : 0;
    return {
      ip: values.clusterAnnounceIp ?? correctedAddress(ip, values.bind),
      port: values.clusterAnnouncePort || port,
      tlsPort: values.clusterAnnounceTlsPort || tlsPort,
      busPort: values.clusterAnnounceBusPort || this.#busPort,
      forwardingPort: forwarding(values.port, values.clusterAnnouncePort),
      forwardingTlsPort: forwarding(
        values.tlsPort,
        values.clusterAnnounceTlsPort,
      ),
      sentinelPort: values.clusterSentinelPort,
      hostname: values.clusterAnnounceHostname ?? "",
      nodename: values.clusterAnnounceHumanNodename ?? "",
      zone: values.availabilityZone,
      staysReplica: values.clusterReplicaNoFailover || replicaPriority === 0,
      priority: replicaPriority,
      isAnnounced: replicaAnnounced,
      // An entry without a run number is missing from the store.
      preferredIn: this.#preferredIn ??
        (known.run === "" ? met ?? known : known).preferredIn,
      run,
      fencedRun: isOwn ? known.fencedRun : "",
      release: AIKV_VERSION,
      formats: FORMATS_TEXT,
    };
  }
}

/**
 * The facts that no journal has, which must be on disk before a node acts on them (S9): the
 * nodes of each shard, and how many slots have an owner.
 */
function outlineOf({ document, shards }: ClusterView): string {
  const members = [...document.shards.values()]
    .map(({ id, nodes }) => `${id}:${nodes}`);
  return `${members} ${shards.reduce((sum, one) => sum + one.slotCount, 0)}`;
}
