/**
 * The server as a node of a cluster: answers for its view of it, has it changed for
 * clients, and has the other modules of the server follow.
 */

import type { Secrets } from "../bus/handshake.ts";
import type { Links } from "../bus/links.ts";
import { StoreCompactor } from "../metadata_store/compactor.ts";
import type { Store } from "../metadata_store/store.ts";
import type { ClusterRequest } from "../topology/changes.ts";
import { ReadyReplies, type ReadyReply } from "../topology/ready_replies.ts";
import { nodeText } from "../topology/texts.ts";
import type { ClusterView, ShardView } from "../topology/view.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import { type Answer, ClusterChanges } from "./changes.ts";
import { Forwarding } from "../forwarding/node/forwarding.ts";
import { receiveProxyClients } from "../forwarding/node/proxy_clients.ts";
import { ClusterEvents } from "../events/node/cluster_events.ts";
import { ConsistencyChecker } from "../consistency/node/consistency_checker.ts";
import { ReplicaCheck } from "../consistency/node/replica_check.ts";
import { forwardingMap } from "./forwarding_map.ts";
import { CopyOffsets } from "./copy_offsets.ts";
import { DeletedSlots } from "./deleted_slots.ts";
import { DeltaStore } from "./delta_store.ts";
import { Departure } from "./departure.ts";
import type { Identity } from "./identity.ts";
import { boundAddress } from "./own_address.ts";
import { Routing } from "./routing.ts";
import { ClusterBus } from "./cluster_bus.ts";
import { hasEnded } from "../slot_migration/node/move_tasks.ts";
import { NodeMoves } from "../slot_migration/node/node_moves.ts";
import { logChanges } from "./view_log.ts";
import { NodeHealth } from "./node_health.ts";
import { NodeShard } from "./node_shard.ts";
import { SlotJournal } from "../slot_migration/node/slot_journal.ts";
import { NodeSlotKeys } from "./slot_keys.ts";
import { SlotUsage } from "./slot_usage.ts";
import { Transactions } from "../transactions/node/transactions.ts";
import { StrayKeys } from "./stray_keys.ts";
import { ViewTracker } from "./view_tracker.ts";
import { VoluntaryMoves } from "./voluntary_moves.ts";
import { queuedRequests } from "./queued_requests.ts";
import { ShardQueries } from "./shard_queries.ts";
import { Scripting } from "../../scripting/node/scripting.ts";
import type { Server } from "../../server/server.ts";
import type { LocalNode } from "./local_node.ts";
import type { MeetingPlace } from "./meeting.ts";
import type { ProcessLocks } from "./process_locks.ts";
import { type SlotRange, slotsOf } from "../../base/slot_ranges.ts";
import type { Sharding, StandaloneLook } from "../../framework/services.ts";
import { CLUSTER_OPTIONS, optionsOf } from "../options.ts";
import { REPLICATION_OPTIONS } from "../../replication/options.ts";
import { Catalog } from "../catalog/node/catalog.ts";
import { SharedCode } from "../catalog/node/shared_code.ts";
import { SharedSettings } from "../catalog/node/shared_settings.ts";
import { SharedPort } from "./shared_port.ts";
import { SentinelPort } from "../sentinel/node/sentinel_port.ts";
import {
  hasAllKeys,
  standaloneLookOf,
} from "../sentinel/node/standalone_look.ts";
import { NodeLogin } from "../bus/node/node_login.ts";

/** Options that a view follows from, what this node publishes of itself, or its shard. */
const FOLLOWED_OPTIONS = [
  "cluster-acknowledge",
  "cluster-announce-ip",
  "cluster-announce-port",
  "cluster-announce-tls-port",
  "cluster-announce-bus-port",
  "cluster-announce-hostname",
  "cluster-announce-human-nodename",
  "cluster-sentinel-port",
  "cluster-failover-timeout",
  "cluster-min-in-sync",
  "cluster-node-timeout",
  "cluster-replica-no-failover",
  "replica-announced",
  "replica-priority",
  "cluster-require-full-coverage",
  "availability-zone",
] as const;

const ALONE =
  "ERR This cluster command is not allowed in a transaction or script";

/** Creates the components of a node, each from those before it, and passes them each new view. */
export class ClusterNode implements LocalNode, Sharding {
  readonly server: Server;
  readonly tracker: ViewTracker;
  readonly bus: ClusterBus;
  readonly keys: NodeSlotKeys;
  readonly health: NodeHealth;
  readonly routing: Routing;
  readonly transactions: Transactions;
  readonly forwarding: Forwarding;
  readonly events: ClusterEvents;
  readonly shard: NodeShard;
  readonly usage: SlotUsage;
  readonly journal: SlotJournal;
  readonly moves: NodeMoves;
  readonly strayKeys: StrayKeys;
  readonly queries: ShardQueries = new ShardQueries(this);
  readonly checker: ConsistencyChecker = new ConsistencyChecker(this);
  readonly replicaCheck: ReplicaCheck;
  readonly catalog: Catalog;
  readonly settings: SharedSettings;
  readonly sharedPort: SharedPort;
  readonly sentinel: SentinelPort;
  readonly code: SharedCode;
  readonly #login: NodeLogin;
  readonly #compactor: StoreCompactor;
  readonly #offsets: CopyOffsets;
  readonly #changes: ClusterChanges;
  readonly #voluntaryMoves: VoluntaryMoves;
  readonly #deleted: DeletedSlots;
  #departure: Departure | undefined = undefined;
  #replies: ReadyReplies;
  #hasData = false;
  /** Answers for the commands of the transaction that is being executed. */
  #prepared: Answer[] = [];

  /** @param processes tells whether a process has ended, where that can be known for certain */
  constructor(
    server: Server,
    identity: Identity,
    store: Store,
    secrets: Secrets,
    processes: ProcessLocks | undefined,
  ) {
    this.server = server;
    this.#deleted = new DeletedSlots(server.clock);
    const tracker = this.tracker = new ViewTracker(
      server,
      identity,
      new DeltaStore(store, server.clock),
      (view, before) => this.#follow(view, before),
      () => this.bus.duplicates,
    );
    this.#compactor = new StoreCompactor({
      store,
      log: server.log.cluster,
      policy: () => optionsOf(server).clusterStoreCompaction,
      // Of the nodes that run, the one with the lowest id compacts the store.
      isResponsible: () =>
        this.view.nodes.values().every(({ id, health }) =>
          health !== "online" || id >= this.view.me
        ),
    });
    this.bus = new ClusterBus(server, identity, store, secrets, {
      onChange: (node) => {
        this.#offsets.forget(node);
        this.#departure?.follow();
        this.sharedPort.noteLink(node);
        this.#replies = this.#newReplies(this.view);
        if (!this.links.isLinked(node)) this.shard.doubt(node);
        else this.catalog.peers.noteLinked(node);
      },
      onShardMessage: (channel, message) =>
        this.usage.noteMessage(channel, message),
      onBusy: (busy) => {
        this.health.noteBusy();
        this.shard.noteBusy(busy);
      },
    });
    const { links, view } = this;
    this.keys = new NodeSlotKeys(
      server.keyspace,
      (slot) => this.moves.hasLeftOvers(slot),
    );
    const health = this.health = new NodeHealth(
      server,
      tracker,
      store,
      () => this.shard,
      () => this.#noteFormatProblem(),
    );
    const routing = this.routing = new Routing(server, view);
    const transactions = this.transactions = new Transactions(
      server,
      links,
      routing,
      () => this.forwarding.map,
      () => this.moves.noteDrained(),
    );
    routing.guard = transactions.guard;
    const mayWrite = (): boolean =>
      this.shard.isLeading && server.pause.mode === undefined &&
      !server.state.isLoading && !server.state.isEnding;
    const isStoreWritable = (): boolean => health.storeState === "available";
    const scripting = server.get(Scripting);
    const catalog = this.catalog = new Catalog(
      server,
      scripting,
      tracker,
      links,
      { hasData: () => this.#hasData, mayWrite, isStoreWritable },
    );
    this.settings = new SharedSettings(server, catalog);
    this.code = new SharedCode(server, {
      scripting,
      catalog,
      links,
      mayWrite,
      isStoreWritable,
    });
    this.#login = new NodeLogin(server, secrets);
    this.sharedPort = new SharedPort(server, links, () => this.view.me);
    this.forwarding = new Forwarding(
      server,
      routing,
      transactions,
      () => catalog.document?.clear(),
      this.code,
    );
    this.events = new ClusterEvents(server, links, view);
    receiveProxyClients(transactions, () => this.#hasData);
    this.shard = new NodeShard(
      server,
      tracker,
      links,
      health,
      routing,
      store,
      processes,
      {
        onHeartbeat: () => this.bus.heartbeats.beat(),
        onLead: () => {
          transactions.lead(this.shard.leadingEpoch);
          catalog.applyAgain("functions");
          this.journal.follow();
          this.moves.noteLead();
        },
        onLedRecord: () => this.journal.follow(),
        onCommitted: () => this.moves.noteGrowth(),
      },
    );
    this.#offsets = new CopyOffsets(this);
    this.sentinel = new SentinelPort(this, this.#offsets);
    this.replicaCheck = new ReplicaCheck(this);
    this.usage = new SlotUsage(server, routing);
    this.#replies = this.#newReplies(view);
    this.journal = new SlotJournal(
      (message) => server.log.cluster.warning(message),
      tracker,
      this.shard,
      health,
      routing,
      () => this.moves.follow(this.view),
    );
    const moves = this.moves = new NodeMoves(this);
    const changes = this.#changes = new ClusterChanges(this, moves);
    this.strayKeys = new StrayKeys(this, changes, moves);
    this.#voluntaryMoves = new VoluntaryMoves(this, changes, moves);
  }

  /** Links to the other nodes. */
  get links(): Links {
    return this.bus.links;
  }

  /** Follows the store; resolves when it has been read. */
  start(): Promise<void> {
    const options = [...CLUSTER_OPTIONS, ...REPLICATION_OPTIONS];
    this.server.config.of(options).onChange(FOLLOWED_OPTIONS, () => {
      this.tracker.update();
      return null;
    });
    this.catalog.start();
    this.#reach(this.view);
    this.#compactor.start();
    return this.tracker.start();
  }

  /** The server has loaded its data: the node enters its shard, and hands over before it exits. */
  serve(): void {
    const { lifecycle } = this.server;
    lifecycle.replicas = this.#departure = new Departure(
      this,
      lifecycle.replicas!,
    );
    this.#hasData = true;
    this.catalog.resume();
    this.shard.start();
    this.strayKeys.adopt();
    this.#updateSharedPort();
  }

  cron(): void {
    this.shard.checkCondition();
    this.catalog.resume();
    this.code.cron();
    this.sentinel.cron();
    this.#updateSharedPort();
  }

  /** A node that has not joined, or has left, has no slots in its view. */
  #updateSharedPort(): void {
    this.sharedPort.update(
      this.#hasData && this.catalog.isCaughtUp && !this.server.state.isEnding &&
        this.view.shards.some(({ slotCount }) => slotCount > 0),
    );
  }

  get login(): Sharding["login"] {
    const hasUsers = this.catalog.isOn &&
      this.catalog.copy.of("users").size > 0;
    const { config, table } = this.server;
    const isSecure = Boolean(config.values.clusterCertificates);
    return isSecure || hasUsers || table.renamed.size > 0
      ? this.#login.credentials
      : undefined;
  }

  /** SHUTDOWN SAFE: false while slots would be left without a master, unless forced. */
  allowsSafeShutdown(isForced: boolean): boolean {
    if (!this.shard.isLeading || this.view.myShard.slotCount === 0) return true;
    this.server.log.cluster.warning(
      `This master serves slots, and no replica has taken over. ${
        isForced ? "Exit anyway." : "Can't exit."
      }`,
    );
    return isForced;
  }

  async close(): Promise<void> {
    this.catalog.close();
    this.transactions.close();
    this.journal.close();
    this.moves.close();
    this.strayKeys.close();
    this.#voluntaryMoves.close();
    this.#offsets.close();
    this.shard.close();
    this.health.close();
    this.#compactor.close();
    await this.tracker.close();
    this.forwarding.close();
    this.events.close();
    await Promise.all([
      this.bus.close(),
      this.sharedPort.close(),
      this.sentinel.close(),
    ]);
    this.tracker.identity.close();
  }

  get view(): ClusterView {
    return this.tracker.view;
  }

  get ownSlots(): readonly SlotRange[] {
    return this.view.myShard.slots;
  }

  hasNode(id: string): boolean {
    return this.view.nodes.has(id);
  }

  standaloneLookOf(client: Client): StandaloneLook | undefined {
    const { endpointType } = this.routing.approachOf(client);
    return standaloneLookOf(this.view, client, endpointType === "hostname");
  }

  // -------------------------------------------------------------- following

  #reach(view: ClusterView): void {
    this.bus.follow(view);
    this.forwarding.use(forwardingMap(view));
  }

  #follow(view: ClusterView, before: ClusterView): void {
    const { blocking, core, log, pubsub, changeLog, whenSettled } = this.server;
    this.routing.view = view;
    this.events.follow(view);
    this.health.noteEntries(this.tracker.formatProblem);
    this.#deleted.follow(view, before);
    this.#departure?.follow();
    this.shard.follow();
    this.journal.follow();
    this.moves.follow(view);
    this.#reach(view);
    this.transactions.follow(before);
    this.catalog.follow();
    this.code.follow(view, before);
    this.#updateSharedPort();
    this.#replies = this.#newReplies(view);
    logChanges(log, view, before);
    this.sentinel.follow();
    this.strayKeys.follow(view, before);
    this.#voluntaryMoves.follow(view, before);
    // The commands that have imported a slot are not its load.
    this.usage.forget((slot) =>
      view.ownerOf(slot) === view.myShard &&
      before.ownerOf(slot) === before.myShard
    );
    whenSettled(() => {
      if (changeLog.isActive) this.#tellOfLeavers(view, before);
      if (hasAllKeys(before) && !hasAllKeys(view)) this.#endPartialStreams();
      blocking.endWhere((client, key) =>
        this.routing.blockedRefusal(client, key)
      );
      pubsub.endShardChannels((name) =>
        this.view.ownerOf(core.slotOf(name)) !== this.view.myShard
      );
    });
  }

  /** A replica that takes this node for a standalone server would lose keys unawares. */
  #endPartialStreams(): void {
    for (const client of this.server.clients.accepted()) {
      if (client.isReplica && this.standaloneLookOf(client)) {
        client.port.close();
      }
    }
  }

  /** A node that cannot read the cluster's state refuses clients, and lets another lead. */
  #noteFormatProblem(): void {
    const { formatProblem } = this.health;
    this.routing.formatError = formatProblem && `CLUSTERDOWN ${formatProblem}`;
    this.shard.follow();
    if (formatProblem === undefined) return;
    this.shard.handOver();
    const { blocking, whenSettled } = this.server;
    whenSettled(() => blocking.endWhere(() => this.routing.formatError));
  }

  /** Tells those who hear of changed keys which ones have gone to another shard. */
  #tellOfLeavers(view: ClusterView, before: ClusterView): void {
    const left = new Set(
      slotsOf(before.myShard.slots).filter((slot) =>
        view.ownerOf(slot) !== view.myShard
      ),
    );
    if (left.size === 0) return;
    const { core, changeLog } = this.server;
    changeLog.keysLeft((key) => left.has(core.slotOf(key)));
  }

  // ---------------------------------------------------------------- replies

  #newReplies(view: ClusterView): ReadyReplies {
    return new ReadyReplies(view, {
      offsetOf: (node) =>
        node === view.me ? this.#offsets.own : this.#offsets.of(node),
      listedShards: () => this.#deleted.listedShards(view),
      links: () => this.bus.facts(),
      linkOverflows: () => this.bus.overflowCount,
      activeMigrations: () =>
        this.moves.tasks.filter((task) => !hasEnded(task)).length,
      trim: () => this.strayKeys.metrics,
      isShardDown: () => this.health.isShardDown,
      isLinked: (node) => this.links.isLinked(node),
      isReplaced: (node) => this.links.isReplaced(node),
      heardMs: (node) => this.links.heardMs(node),
    });
  }

  /** The lines of CLUSTER INFO. */
  infoLines(): string[] {
    return this.#replies.infoLines();
  }

  get linkCount(): number {
    return this.bus.facts().length;
  }

  get linkBytes(): number {
    return this.bus.facts()
      .reduce((sum, { waitingBytes }) => sum + waitingBytes, 0);
  }

  cutLinks(node: string, direction: "to" | "from"): void {
    this.links.cut(node, direction);
  }

  /** A whole reply for a client, in its protocol version. */
  reply(name: ReadyReply, client: Client): Uint8Array {
    const { clock, core } = this.server;
    return this.#replies.get(
      name,
      this.routing.approachOf(client),
      core.x.replyProtocol() === 3 ? 3 : 2,
      clock.monotonicMs(),
    );
  }

  /** A line of CLUSTER NODES for each replica of a shard. */
  replicaLines(shard: ShardView, client: Client): readonly string[] {
    const approach = this.routing.approachOf(client);
    return shard.replicas.map((node) =>
      nodeText(this.view, shard, node, approach, this.links)
    );
  }

  // ---------------------------------------------------------------- changes

  /** Changes the cluster, and replies when that is done. */
  change(call: Call, request: ClusterRequest): void {
    const prepared = call.client.isScript ? undefined : this.#prepared.shift();
    if (prepared !== undefined) answer(call, prepared);
    else this.#finishLater(call, () => this.#changes.applyOne(request));
  }

  /** The queued changes are one transaction of the store. Within `run`, `change` replies at once. */
  beginTransaction(call: Call, run: (call: Call) => void): void {
    const requests = queuedRequests(call);
    if (requests.length === 0) return run(call);
    UnfinishedCommand.replyAfter(call, async () => {
      const answers = await this.#changes.apply(requests);
      return (later) => {
        this.#prepared = [...answers];
        run(later);
        this.#prepared = [];
      };
    });
  }

  /** Joins the cluster of another node, and then replies. */
  meet(call: Call, place: MeetingPlace): void {
    this.#finishLater(call, async () => {
      const found = await this.bus.lookUp(place);
      if (typeof found === "string") return { error: found };
      const ip = boundAddress(found.ownIp, this.server.config.values.bind);
      const me = { node: this.view.me, ip };
      return await this.#changes.meet(me, found.other);
    });
  }

  #finishLater(call: Call, act: () => Promise<Answer>): void {
    if (!call.canBlock) return call.reply.error(ALONE);
    UnfinishedCommand.replyAfter(call, async () => {
      const result = await act();
      return (later) => answer(later, result);
    });
  }
}

function answer({ reply }: Call, result: Answer): void {
  if ("error" in result) reply.error(result.error);
  else reply.simple(result.reply);
}
