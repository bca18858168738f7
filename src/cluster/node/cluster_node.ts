/**
 * The server as a node of a cluster: answers for its view of it, has it changed for
 * clients, and has the other modules of the server follow.
 */

import { fromBytes } from "../../base/byte_string.ts";
import type { Clock, Files, Network, Random } from "../../base/interfaces.ts";
import { FrameError } from "../bus/frame_reader.ts";
import type { Secrets } from "../bus/greeting.ts";
import type { Links } from "../bus/links.ts";
import { parseMessage } from "../election/messages.ts";
import type { StoreCompactor } from "../metadata_store/compactor.ts";
import type { Store } from "../metadata_store/store.ts";
import type { ClusterRequest } from "../topology/changes.ts";
import type { Standing } from "../topology/standing.ts";
import type { Approach } from "../topology/endpoints.ts";
import { ReadyReplies, type ReadyReply } from "../topology/ready_replies.ts";
import { nodeText } from "../topology/texts.ts";
import type { ClusterView, ShardView } from "../topology/view.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandTable } from "../../framework/entries.ts";
import type {
  ClusterControl,
  LsmControl,
  MeetingPlace,
} from "../../framework/services.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { Keyspace } from "../../keyspace/mod.ts";
import type { Trace } from "../../monitoring/stats/trace.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import {
  UnfinishedCommand,
  type UnfinishedParts,
} from "../../server/clients/unfinished_command.ts";
import { type Answer, ClusterChanges } from "./changes.ts";
import {
  Forwarding,
  type ForwardingParts,
} from "../forwarding/node/forwarding.ts";
import {
  receiveStandIns,
  type StandInParts,
} from "../forwarding/node/stand_ins.ts";
import * as events from "../events/node/cluster_events.ts";
import { forwardingMap } from "./forwarding_map.ts";
import { CopyOffsets } from "./copy_offsets.ts";
import { DeletedSlots } from "./deleted_slots.ts";
import { DeltaStore } from "./delta_store.ts";
import { Departure, type LateReplicas } from "./departure.ts";
import type { Identity } from "./identity.ts";
import { DOWN, Routing, type RoutingParts } from "./routing.ts";
import { Neighbours, type NeighboursParts } from "./neighbours.ts";
import { hasEnded } from "../slot_migration/node/move_tasks.ts";
import { NodeMoves } from "../slot_migration/node/node_moves.ts";
import type { MovingParts } from "../slot_migration/node/slot_mover.ts";
import { logChanges } from "./view_log.ts";
import { NodeHealth, type NodeHealthParts } from "./node_health.ts";
import { NodeShard, type NodeShardParts } from "./node_shard.ts";
import { SlotJournal } from "../slot_migration/node/slot_journal.ts";
import { NodeSlotKeys } from "./slot_keys.ts";
import { SlotUsage } from "./slot_usage.ts";
import { newCompactor } from "./store_compaction.ts";
import { standingOf } from "./standing_of.ts";
import {
  Transactions,
  type TransactionsServer,
} from "../transactions/node/transactions.ts";
import type { Search } from "../../search/node/search.ts";
import type { LabelIndexes } from "../../types/time_series/multi/node/label_indexes.ts";
import { StrayKeys } from "./stray_keys.ts";
import { ViewKeeper } from "./view_keeper.ts";
import { VoluntaryMoves } from "./voluntary_moves.ts";

/** Parts of the server that belong to its being a node. */
export type ClusterNodeParts =
  & OwnParts
  & MovingParts
  & events.EventsParts
  & ForwardingParts
  & TransactionsServer;

interface OwnParts extends UnfinishedParts {
  readonly refusals: RoutingParts["refusals"] & NodeShardParts["refusals"];
  readonly scripting: NodeShardParts["scripting"];
  readonly ledger: NodeShardParts["ledger"];
  readonly search: Search;
  readonly seriesFinder: LabelIndexes;
  readonly access: ForwardingParts["access"] & StandInParts["access"];
  readonly clients: StandInParts["clients"];
  readonly executor: UnfinishedParts["executor"] & ForwardingParts["executor"];
  readonly dispatcher: ForwardingParts["dispatcher"];
  readonly lane: ForwardingParts["lane"];
  readonly stats: ForwardingParts["stats"];
  readonly tracking: ForwardingParts["tracking"];
  afterWaitingEvents(callback: () => void): void;
  readonly core: Core;
  readonly config: Config;
  readonly table: CommandTable;
  readonly log: Logs;
  readonly trace: Trace;
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
  readonly network: Network;
  readonly keyspace: Keyspace;
  readonly lsm: LsmControl | undefined;
  readonly lifecycle: { readonly runId: string };
  readonly effects: NodeShardParts["effects"] & {
    close(isTransaction: boolean): void;
  };
  readonly replication: NodeShardParts["replication"] & {
    readonly stream: { readonly offset: number };
    readonly replicas: readonly { readonly state: string }[];
    readonly committed: NodeShardParts["replies"];
    readonly master?: NodeHealthParts["replication"]["master"];
  };
  readonly pause: NodeShardParts["pause"];
  readonly blocking: {
    endWhere(
      reasonOf: (client: Client, key: string) => string | undefined,
    ): void;
    endPause(): void;
  };
  readonly pubsub: NeighboursParts["pubsub"] & {
    endShardChannels(isGone: (name: string) => boolean): void;
  };
  readonly touched: {
    readonly isActive: boolean;
    keysLeft(hasLeft: (key: string) => boolean): void;
  };
  readonly whenSettled: (callback: () => void) => void;
}

/** Options that a view follows from, what this node publishes of itself, or its shard. */
const FOLLOWED_OPTIONS = [
  "cluster-announce-ip",
  "cluster-announce-port",
  "cluster-announce-tls-port",
  "cluster-announce-bus-port",
  "cluster-announce-hostname",
  "cluster-announce-human-nodename",
  "cluster-failover-timeout",
  "cluster-min-in-sync",
  "cluster-node-timeout",
  "cluster-replica-no-failover",
  "replica-priority",
  "cluster-require-full-coverage",
  "availability-zone",
] as const;

/** Messages between the members of a shard. */
const SHARD_CHANNEL = "shard";

const ALONE =
  "ERR This cluster command is not allowed in a transaction or script";

/** See the top of the file. */
export class ClusterNode implements ClusterControl {
  readonly routing: Routing;
  readonly keys: NodeSlotKeys;
  readonly usage: SlotUsage;
  readonly neighbours: Neighbours;
  /** The way of clients' commands to other nodes. */
  readonly forwarding: Forwarding;
  readonly events: events.ClusterEvents;
  readonly transactions: Transactions;
  readonly moves: NodeMoves;
  readonly health: NodeHealth;
  readonly #documents: DeltaStore;
  readonly #compactor: StoreCompactor;
  readonly #shard: NodeShard;
  readonly #offsets: CopyOffsets;
  readonly #parts: ClusterNodeParts;
  readonly #identity: Identity;
  readonly #keeper: ViewKeeper;
  readonly #changes: ClusterChanges;
  readonly #journal: SlotJournal;
  readonly #strayKeys: StrayKeys;
  readonly #voluntaryMoves: VoluntaryMoves;
  readonly #deleted: DeletedSlots;
  #departure: Departure | undefined = undefined;
  #replies: ReadyReplies;
  #hasData = false;
  /** Answers for the commands of the transaction that is being executed. */
  #prepared: Answer[] = [];

  /**
   * @param secrets those of the cluster's nodes
   * @param processes tells if a process has ended, where that can be known for certain
   */
  constructor(
    parts: ClusterNodeParts,
    identity: Identity,
    store: Store,
    secrets: Secrets,
    processes: { hasEnded(run: string): boolean } | undefined,
  ) {
    this.#parts = parts;
    this.#identity = identity;
    this.#deleted = new DeletedSlots(parts.clock);
    this.neighbours = new Neighbours({
      ...parts,
      identity,
      store,
      secrets,
      onChange: (node) => {
        this.#offsets.forget(node);
        this.#replies = this.#newReplies(this.view);
        if (!this.links.isLinked(node)) this.#shard.doubt(node);
      },
      onBusy: (busy) => {
        this.health.noteBusy();
        this.#shard.noteBusy(busy);
      },
    });
    this.keys = new NodeSlotKeys(parts, (slot) => this.#hasLeftOvers(slot));
    this.health = new NodeHealth({
      ...parts,
      store,
      view: () => this.view,
      isObstructed: () => this.#shard.isObstructed,
      isRegistered: () => this.#keeper.isRegistered,
      onFormatProblem: () => this.#noteFormatProblem(),
    });
    this.#documents = new DeltaStore(store, parts.clock);
    this.#compactor = newCompactor(parts, store, () => this.view);
    this.#keeper = new ViewKeeper(
      {
        ...parts,
        store: this.#documents,
        identity,
        run: parts.lifecycle.runId,
        busPort: this.neighbours.port,
      },
      (view, before) => this.#follow(view, before),
    );
    const { membership, mirror, view } = this.#keeper;
    this.routing = new Routing(parts, view);
    const transactions = this.transactions = new Transactions(parts, {
      links: this.links,
      routing: this.routing,
      map: () => this.forwarding.map,
      onDrained: () => this.moves.noteDrained(),
    });
    this.routing.guard = transactions.guard;
    this.forwarding = new Forwarding(
      parts,
      this.routing,
      this.links,
      transactions,
    );
    this.events = new events.ClusterEvents(parts, this.links, view);
    receiveStandIns(parts, this.links, () => this.#hasData);
    this.#shard = new NodeShard({
      ...parts,
      store,
      processes,
      run: parts.lifecycle.runId,
      view: () => this.view,
      catchUp: () => this.#keeper.catchUp(),
      verifyDocument: () => this.#keeper.verify(),
      send: (node, message) =>
        this.links.send(node, SHARD_CHANNEL, JSON.stringify(message)),
      onRecord: (entry) => mirror.note(entry),
      replies: parts.replication.committed,
      health: this.health,
      onOutage: (isDown) => this.routing.isDown = isDown,
      onLead: () => {
        transactions.lead(this.#shard.leadingEpoch);
        this.#journal.follow();
        this.moves.noteLead();
      },
      onLedRecord: () => this.#journal.follow(),
      onCommitted: () => this.moves.noteGrowth(),
    });
    this.links.receive(SHARD_CHANNEL, (payload, { node }) => {
      const message = parseMessage(fromBytes(payload));
      if (message === undefined) throw new FrameError("invalid shard message");
      this.#shard.receive(node, message);
    });
    this.#offsets = new CopyOffsets({
      links: this.links,
      own: () => this.#shownOffset,
      others: () =>
        [...this.view.nodes.keys()].filter((node) => node !== this.view.me),
    });
    this.usage = new SlotUsage({
      ...parts,
      slotOf: (client, entry) => this.routing.slotOf(client, entry),
    });
    this.#replies = this.#newReplies(view);
    const journal = this.#journal = new SlotJournal({
      log: parts.log,
      mirror,
      membership,
      view: () => this.view,
      // A journal of a newer format must not be overwritten.
      led: () => this.health.formatProblem ? undefined : this.#shard.led,
      hold: (slots) => this.#hold(slots),
      journalText: () => this.#shard.journalText,
      onSettled: () => this.moves.follow(this.view),
    });
    this.#changes = new ClusterChanges({
      transactions,
      journal,
      leads: () => this.#shard.leadingEpoch !== undefined,
      identity,
      membership,
      mirror,
      random: parts.random,
      health: this.health,
      standing: () => this.#standing(),
      catchUp: () => this.#keeper.catchUp(),
      epochs: () => ({
        cluster: this.view.epoch,
        shard: this.view.isMaster ? this.view.myShard.epoch : 0,
      }),
      settled: () => this.#shard.settled(),
      hold: (slots) => this.#hold(slots),
    });
    const own = {
      ...parts,
      view: () => this.view,
      change: async (request: ClusterRequest) =>
        (await this.#changes.apply([request]))[0],
    };
    this.#strayKeys = new StrayKeys({
      ...own,
      keys: this.keys,
      settleTouched: () => parts.settleTouched(undefined),
      leads: () => this.#shard.leadingEpoch !== undefined,
      leftOvers: () => journal.isSettled ? this.moves.leftOvers : undefined,
      removeIfPermitted: (slots) => this.moves.permits.remove(slots),
      isArriving: (slot) => this.moves.isArriving(slot),
      onRemoved: (slots) => this.moves.noteRemoved(slots),
    });
    const shard = this.#shard;
    this.moves = new NodeMoves({
      server: parts,
      transactions,
      log: parts.log,
      random: parts.random,
      links: this.links,
      routing: this.routing,
      mirror,
      membership,
      journal,
      lead: {
        get holdsLease() {
          return shard.holdsLease;
        },
        get leadingEpoch() {
          return shard.leadingEpoch;
        },
        get offset() {
          return parts.replication.stream.offset;
        },
        get committedOffset() {
          return shard.committedOffset;
        },
      },
      view: () => this.view,
      isStoreAvailable: () => this.health.storeState === "available",
      removeKeys: (slots) => this.#strayKeys.remove(slots),
      removeStrayKeys: () => this.#strayKeys.removeAll(),
    });
    this.#voluntaryMoves = new VoluntaryMoves({
      ...own,
      isMigrating: () => !this.moves.tasks.every(hasEnded),
    });
    parts.search.joinCluster(this.#keeper, this, shard);
    parts.seriesFinder.joinCluster(() => this.view, this.forwarding, shard);
  }

  /** In an outage of the shard: the error for commands that would be held up. */
  get outage(): string | undefined {
    return this.health.isOutage ? this.routing.formatError ?? DOWN : undefined;
  }

  /** Links to the other nodes. */
  get links(): Links {
    return this.neighbours.links;
  }

  /** Follows the store; resolves when it has been read. */
  start(): Promise<void> {
    const { config } = this.#parts;
    config.onChange(FOLLOWED_OPTIONS, () => {
      this.notePorts();
      return null;
    });
    this.#reach(this.view);
    this.#compactor.start();
    return this.#keeper.start();
  }

  /** To be called when the server has loaded its data. */
  adoptKeys(): Promise<void> {
    this.#hasData = true;
    this.#shard.start();
    return this.#strayKeys.adopt();
  }

  /** How the node ends, given what every master does with its replicas. */
  departure(catchUp: LateReplicas): LateReplicas {
    return this.#departure = new Departure({
      shard: this.#shard,
      view: () => this.view,
      onlineCount: () =>
        this.#parts.replication.replicas.filter(({ state }) =>
          state === "online"
        ).length,
      catchUp,
      heartbeats: this.neighbours.heartbeats,
      forwarding: this.forwarding,
      clock: this.#parts.clock,
    });
  }

  /** SHUTDOWN SAFE: false while slots would be left without a master, unless forced. */
  allowsSafeShutdown(isForced: boolean): boolean {
    const isLeading = this.#shard.leadingEpoch !== undefined;
    if (!isLeading || this.view.myShard.slotCount === 0) return true;
    this.#parts.log.cluster.warning(
      `This master serves slots, and no replica has taken over. ${
        isForced ? "Exit anyway." : "Can't exit."
      }`,
    );
    return isForced;
  }

  /** To be called when the server listens on other ports. */
  notePorts(): void {
    this.#keeper.update();
  }

  async close(): Promise<void> {
    this.transactions.close();
    this.#journal.close();
    this.moves.close();
    this.#strayKeys.close();
    this.#voluntaryMoves.close();
    this.#offsets.close();
    this.#shard.close();
    this.health.close();
    this.#compactor.close();
    await Promise.all([this.#keeper.close(), this.#documents.close()]);
    this.forwarding.close();
    this.events.close();
    await this.neighbours.close();
    this.#identity.close();
  }

  get view(): ClusterView {
    return this.#keeper.view;
  }

  // -------------------------------------------------------------- following

  #reach(view: ClusterView): void {
    this.neighbours.follow(view);
    this.forwarding.use(forwardingMap(view));
  }

  #follow(view: ClusterView, before: ClusterView): void {
    const { blocking, log, pubsub, touched, whenSettled } = this.#parts;
    this.routing.view = view;
    this.events.follow(view);
    this.health.noteEntries(this.#keeper.formatProblem);
    this.#deleted.follow(view, before);
    this.#departure?.follow();
    this.#shard.follow();
    this.#journal.follow();
    this.moves.follow(view);
    this.#reach(view);
    this.transactions.follow(before);
    this.#parts.search.followCluster();
    this.#replies = this.#newReplies(view);
    logChanges(log, view, before);
    this.#strayKeys.follow(view, before);
    this.#voluntaryMoves.follow(view, before);
    this.usage.forget((slot) => view.ownerOf(slot) === view.myShard);
    whenSettled(() => {
      if (touched.isActive) this.#tellOfLeavers(view, before);
      blocking.endWhere((client, key) =>
        this.routing.blockedRefusal(client, key)
      );
      pubsub.endShardChannels((name) =>
        this.view.ownerOf(this.#slotOf(name)) !== this.view.myShard
      );
    });
  }

  /** A node that cannot read the cluster's state refuses clients, and lets another lead. */
  #noteFormatProblem(): void {
    const { formatProblem } = this.health;
    this.routing.formatError = formatProblem && `CLUSTERDOWN ${formatProblem}`;
    this.#shard.follow();
    if (formatProblem === undefined) return;
    this.#shard.handOver();
    const { blocking, whenSettled } = this.#parts;
    whenSettled(() => blocking.endWhere(() => this.routing.formatError));
  }

  /** Tells those who hear of changed keys which ones have gone to another shard. */
  #tellOfLeavers(view: ClusterView, before: ClusterView): void {
    const left = new Set<number>();
    for (const { first, last } of before.myShard.slots) {
      for (let slot = first; slot <= last; slot++) {
        if (view.ownerOf(slot) !== view.myShard) left.add(slot);
      }
    }
    if (left.size === 0) return;
    this.#parts.touched.keysLeft((key) => left.has(this.#slotOf(key)));
  }

  #slotOf(name: string): number {
    const { core } = this.#parts;
    return core.x.keySlot(core.putText(name), name.length);
  }

  // ---------------------------------------------------------------- replies

  /** During a full sync it is 0, as in Redis, so that clients are not sent here to read. */
  get #shownOffset(): number {
    const { master, stream } = this.#parts.replication;
    return master?.state === "sync" ? 0 : stream.offset;
  }

  #newReplies(view: ClusterView): ReadyReplies {
    return new ReadyReplies(view, {
      offsetOf: (node) =>
        node === view.me ? this.#shownOffset : this.#offsets.of(node),
      listedShards: () => this.#deleted.listedShards(view),
      links: () => this.neighbours.facts(),
      linkOverflows: () => this.neighbours.overflowCount,
      activeMigrations: () =>
        this.moves.tasks.filter((task) => !hasEnded(task)).length,
      trim: () => this.#strayKeys.figures,
      isShardDown: () => this.health.isShardDown,
      isLinked: (node) => this.links.isLinked(node),
      isReplaced: (node) => this.links.isReplaced(node),
      heardMs: (node) => this.links.heardMs(node),
    });
  }

  infoLines(): string[] {
    return this.#replies.infoLines();
  }

  get linkCount(): number {
    return this.neighbours.facts().length;
  }

  get linkBytes(): number {
    return this.neighbours.facts()
      .reduce((sum, { waitingBytes }) => sum + waitingBytes, 0);
  }

  cutLinks(node: string, direction: "to" | "from"): void {
    this.links.cut(node, direction);
  }

  noteKilledReplica(): void {
    this.#shard.noteKilledReplica();
  }

  approachOf(client: Client): Approach {
    return this.routing.approachOf(client);
  }

  reply(name: ReadyReply, client: Client): Uint8Array {
    const { clock, core } = this.#parts;
    return this.#replies.get(
      name,
      this.approachOf(client),
      core.x.replyProtocol(),
      clock.monotonicMs(),
    );
  }

  replicaLines(shard: ShardView, client: Client): readonly string[] {
    const approach = this.approachOf(client);
    return shard.replicas.map((node) =>
      nodeText(this.view, shard, node, approach, this.links)
    );
  }

  // ---------------------------------------------------------------- changes

  /** Commands for slots wait until the function that is returned is called. */
  #hold(slots: readonly number[]): () => void {
    const release = this.routing.holds.hold(slots);
    return () => {
      release();
      this.#parts.blocking.endPause();
    };
  }

  /** Whether keys here of a slot belong to a move, which is under way or has ended. */
  #hasLeftOvers(slot: number): boolean {
    const { myShard } = this.view;
    return this.view.ownerOf(slot) !== myShard &&
      !myShard.importing.has(slot) && this.moves.leftOvers?.has(slot) === true;
  }

  #standing(): Standing {
    return standingOf({
      keyspace: this.#parts.keyspace,
      random: this.#parts.random,
      view: this.view,
      keys: this.keys,
      // After a reset the view may be still to come.
      node: this.#identity.ids.node,
      isMoving: (slot) => this.moves.isMoving(slot),
      hasLeftOvers: (slot) => this.#hasLeftOvers(slot),
      hasLeft: (node) => this.#keeper.hasLeft(node),
    });
  }

  change(call: Call, request: ClusterRequest): void {
    const prepared = call.client.isScript ? undefined : this.#prepared.shift();
    if (prepared !== undefined) answer(call, prepared);
    else {
      this.#finishLater(call, async () => {
        const [result] = await this.#changes.apply([request]);
        return result;
      });
    }
  }

  prepare(
    call: Call,
    requests: readonly ClusterRequest[],
    run: (call: Call) => void,
  ): void {
    UnfinishedCommand.replyAfter(this.#parts, call, async () => {
      const answers = await this.#changes.apply(requests);
      return (later) => {
        this.#prepared = [...answers];
        run(later);
        this.#prepared = [];
      };
    });
  }

  meet(call: Call, place: MeetingPlace): void {
    this.#finishLater(call, async () => {
      const found = await this.neighbours.lookUp(place);
      if (typeof found === "string") return { error: found };
      const me = { node: this.view.me, ip: found.ownIp };
      return await this.#changes.meet(me, found.other);
    });
  }

  #finishLater(call: Call, act: () => Promise<Answer>): void {
    if (!call.canBlock) {
      call.reply.error(ALONE);
      return;
    }
    UnfinishedCommand.replyAfter(this.#parts, call, async () => {
      const result = await act();
      return (later) => answer(later, result);
    });
  }

  get hasTakenOver(): boolean {
    return this.#shard.hasTakenOver;
  }

  get awaitsTakeover(): boolean {
    return this.#shard.awaitsTakeover;
  }

  failOver(mode: "force" | "takeover" | undefined): void {
    this.#shard.failOver(mode);
  }

  prefer(isPreferred: boolean): void {
    this.#keeper.prefer(isPreferred);
  }

  saveConfig(): string | undefined {
    return this.#identity.become(this.#identity.ids);
  }
}

function answer({ reply }: Call, result: Answer): void {
  if ("error" in result) reply.error(result.error);
  else reply.simple(result.reply);
}
