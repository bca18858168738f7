/**
 * This node's place in a shard. The cluster's document says which shard that is; a
 * runner decides who leads it. Here the node enters a shard, leaves it when nobody
 * needs its copy any more, and holds up clients while nobody may answer them.
 */

import { clientPortOf } from "../../base/address.ts";
import { randomId } from "../../base/random_id.ts";
import type { Executable, ShardSettings } from "../election/events.ts";
import type { FoundCopy, SavedCopy } from "../election/held_copy.ts";
import { LocalPauses } from "../election/local_pauses.ts";
import type { ShardMessage } from "../election/messages.ts";
import {
  foundingState,
  isListed,
  parseRecord,
  type RecordMemory,
  recordText,
  type ShardState,
} from "../election/record.ts";
import { isRecordCheck } from "../election/record_check.ts";
import type { Store } from "../metadata_store/store.ts";
import { shardKey } from "../topology/store_keys.ts";
import type { MasterAddress } from "../../replication/protocol/mod.ts";
import type { BusyNode } from "../bus/node/busy_nodes.ts";
import { ServiceHold } from "./service_hold.ts";
import { ShardFile, type ShardNotes } from "./shard_file.ts";
import { hasKeys, identifiedCopy, notedCopy } from "./loaded_copy.ts";
import { NOBODY, ShardRunner } from "./shard_runner.ts";
import { ShardChannel } from "./shard_channel.ts";
import type { Server } from "../../server/server.ts";
import type { Routing } from "./routing.ts";
import type { ViewTracker } from "./view_tracker.ts";
import type { NodeHealth } from "./node_health.ts";
import type { Links } from "../bus/links.ts";
import type { ProcessLocks } from "./process_locks.ts";
import { optionsOf } from "../options.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Replication } from "../../replication/node/replication.ts";
import { Scripting } from "../../scripting/node/scripting.ts";
import { REPLICATION_OPTIONS } from "../../replication/options.ts";
import { abortedText } from "./failover_log.ts";

/** Events of {@linkcode NodeShard}. */
export interface ShardEvents {
  /** The record of the shard that this node leads has changed, and is on its disk. */
  onLedRecord(): void;
  /** This node may have begun to lead its shard, or do so no more. */
  onLead(): void;
  /** More of its log is committed. */
  onCommitted(): void;
  /** It has sent or answered a heartbeat. */
  onHeartbeat(): void;
}

/** The shard that a node leads. */
export interface LedShard {
  readonly id: string;
  /** As this node has it on disk. */
  readonly record: ShardState;
  /** Asks for a change of the record, until it is made or the leadership ends. */
  writeJournal(text: string): void;
}

/** So much may be written before every replica in sync has it: bytes. */
const UNCOMMITTED_BYTES_MAX = 64 * 1024 * 1024;
/** Without any data left, others are waited for so many times longer. */
const EMPTY_ABSENCE_TIMEOUTS = 4;
/** CLUSTER RESET replies after so long, whether or not others still need the node's data. */
const SETTLE_MS_MAX = 10_000;
/** CLUSTER FAILOVER is given up after that, as in Redis. */
const FAILOVER_MS_MAX = 5000;
/** The election has so much longer to say why it has given up. */
const REASON_MS = 250;

/** Pauses between attempts to prove that a process has ended. */
const PROOF_MS = [2, 5, 10, 20, 50, 100, 200];

/** A shard that this node is a member of. */
interface Place {
  readonly shard: string;
  readonly runner: ShardRunner;
  /** Nodes and their addresses as they were last known to be in the shard. */
  others: ReadonlyMap<string, MasterAddress>;
  /** The same for all that have been there: a leader that leaves goes on until another can. */
  addresses: ReadonlyMap<string, MasterAddress>;
  isLeaving: boolean;
}

/** Runs the election for the shard that this node is in, and moves it between shards. */
export class NodeShard {
  readonly #server: Server;
  readonly #tracker: ViewTracker;
  readonly #channel: ShardChannel;
  readonly #health: NodeHealth;
  readonly #store: Store;
  readonly #processes: ProcessLocks | undefined;
  readonly #events: ShardEvents;
  readonly #replication: Replication;
  readonly #file: ShardFile;
  readonly #hold: ServiceHold;
  readonly #pauses = new LocalPauses();
  #place: Place | undefined = undefined;
  #saved: SavedCopy | undefined = undefined;
  #memory: RecordMemory | undefined = undefined;
  #hasDiskError = false;
  /** The facts of `checkCondition` as the election was last told them, one per bit. */
  #condition = -1;
  #isInconsistent = false;
  #executes: Executable | undefined = undefined;
  #placeCount = 0;
  #hasStarted = false;
  #isClosed = false;
  /** The node has left its shard, and has not entered the next one yet. */
  #isEmptying = false;
  /** Called when the node is where the cluster's document has it. */
  readonly #onSettled: (() => void)[] = [];
  /** Called when the leadership may have changed, and with the reason when a failover is aborted. */
  readonly #failoverChecks = new Set<(aborted?: string) => void>();

  constructor(
    server: Server,
    tracker: ViewTracker,
    links: Links,
    health: NodeHealth,
    routing: Routing,
    store: Store,
    processes: ProcessLocks | undefined,
    events: ShardEvents,
  ) {
    this.#server = server;
    this.#tracker = tracker;
    this.#health = health;
    this.#store = store;
    this.#processes = processes;
    this.#events = events;
    this.#replication = server.get(Replication);
    const { clusterConfigFile } = optionsOf(server);
    this.#file = new ShardFile(
      server.files,
      clusterConfigFile,
      server.log.cluster,
    );
    this.#hold = new ServiceHold(server, health, routing);
    // Until somebody leads, data are those of a replica: nothing of them expires.
    this.#replication.directed.rest(NOBODY);
    this.#update();
    this.#channel = new ShardChannel(
      links,
      (from, message) => this.#receive(from, message),
    );
  }

  /** To be called when the server has loaded its data. */
  start(): void {
    this.#hasStarted = true;
    const read = this.#file.read();
    const isOurs = read?.shard === this.#tracker.view.myShard.id;
    const notes = isOurs ? read : undefined;
    const record = parseRecord(notes?.record ?? "");
    const hasAsked = notes?.hasAsked === true;
    const memory = record && { record, hasAsked, askedFor: notes?.askedFor };
    this.#isInconsistent = notes?.isInconsistent === true;
    this.#enter(this.#foundAtStart(notes), memory);
  }

  /** Tells the election if the state of the disk or of the process has changed. */
  checkCondition(): void {
    if (!this.#hasStarted || this.#isClosed) return;
    const { log, lifecycle: { isStopping } } = this.#server;
    const { isRepaired } = this.#replication.directed;
    const hasDiskError = this.#server.get(Storage).diskText !== undefined;
    const condition = +hasDiskError | +isRepaired << 1 | +isStopping << 2 |
      +this.#isPersistent << 3;
    if (condition === this.#condition) return;
    const hasFailed = hasDiskError && !this.#hasDiskError;
    this.#condition = condition;
    this.#hasDiskError = hasDiskError;
    this.#tellSettings();
    if (!hasFailed || !this.#place?.others.size) return;
    log.cluster.warning(
      "This node cannot write to its disk. Until it can, it yields the master role to any other in-sync node",
    );
  }

  /** To be called when the node's view of the cluster is another one, or an option. */
  follow(): void {
    const place = this.#place;
    this.#update();
    if (!this.#hasStarted || this.#isClosed || place === undefined) return;
    const { shards, myShard } = this.#tracker.view;
    const isHere = myShard.id === place.shard;
    const shard = isHere
      ? myShard
      : shards.find(({ id }) => id === place.shard);
    // Of a shard that this node does not see any more, it remembers who was there.
    if (shard !== undefined) place.others = this.#othersIn(shard.id);
    place.addresses = new Map([...place.addresses, ...place.others]);
    place.isLeaving = !isHere;
    this.#settle();
    if (isHere || place.others.size > 0) this.#tellSettings();
    else this.#goOnAlone(place);
  }

  /**
   * Resolves to true when the node is a member of the shard that it belongs to, or to
   * false after a while: others may need its copy for longer.
   */
  settled(): Promise<boolean> {
    if (this.#isSettled) return Promise.resolve(true);
    return new Promise((resolve) => {
      this.#onSettled.push(() => resolve(true));
      setTimeout(() => resolve(false), SETTLE_MS_MAX);
    });
  }

  /** Whether it is there; alone, it has to lead, too. */
  get #isSettled(): boolean {
    const place = this.#place;
    return place?.shard === this.#tracker.view.myShard.id &&
      (place.others.size > 0 || this.#executes !== undefined);
  }

  #settle(): void {
    if (!this.#isSettled) return;
    for (const resolve of this.#onSettled.splice(0)) resolve();
  }

  #receive(from: string, message: ShardMessage): void {
    const tell = () =>
      this.#place?.runner.tell({ kind: "message", from, message });
    const isFormerPeer = message.kind === "where" && isRecordCheck(message) &&
      !this.#place?.others.has(from);
    // The journal of a dissolved shard is gone: its last word is in the document (S10).
    if (!isFormerPeer) tell();
    else this.#tracker.verify().then((isDone) => isDone && tell());
  }

  /** A node's executing thread is stalled. */
  noteBusy({ node, run, limitMs }: BusyNode): void {
    const leader = this.#memory?.record.leader;
    // A later process of the leader's node says nothing about the leader (R1).
    if (leader?.node === node && processOf(leader.run) !== run) return;
    this.#place?.runner.tell({ kind: "busy", node, limitMs });
  }

  /** CLIENT KILL has closed the connection of a replica. */
  noteKilledReplica(): void {
    const { values } = this.#server.config.of(REPLICATION_OPTIONS);
    const backlogBytes = values.replBacklogSize;
    this.#place?.runner.tell({ kind: "stream-killed", backlogBytes });
  }

  /** The connection to a node has ended. */
  doubt(node: string): void {
    this.#place?.runner.tell({ kind: "unreachable", node });
    this.#proveEnd(node, 0);
  }

  /** Finds out whether the leader's process has ended, if it is this node's. */
  #proveEnd(node: string, attempt: number): void {
    const processes = this.#processes;
    const leader = this.#memory?.record.leader;
    if (!leader || leader.node !== node || processes === undefined) return;
    const { run } = leader;
    if (processes.hasEnded(processOf(run))) {
      this.#place?.runner.tell({ kind: "ended", run });
    } else if (attempt < PROOF_MS.length) {
      // The system closes a process's connections before it takes back its locks.
      setTimeout(() => this.#proveEnd(node, attempt + 1), PROOF_MS[attempt]);
    }
  }

  /** Epoch in which this node leads its shard; undefined if it does not. */
  get leadingEpoch(): number | undefined {
    return this.#place?.runner.leadingEpoch;
  }

  get isLeading(): boolean {
    return this.leadingEpoch !== undefined;
  }

  /** Whether it leads, and no other node can have been elected by now. */
  get holdsLease(): boolean {
    return this.#place?.runner.holdsLease === true;
  }

  /** The journal of the newest record that this node knows of its shard. */
  get journalText(): string | undefined {
    return this.#place?.isLeaving ? undefined : this.#memory?.record.journal;
  }

  /** The shard that this node leads; undefined if it does not. */
  get led(): LedShard | undefined {
    const { leadingEpoch: epoch } = this;
    const record = this.#memory?.record;
    if (record === undefined || record.epoch !== epoch) return undefined;
    const { runner, shard: id } = this.#place!;
    const writeJournal = (text: string) =>
      runner.tell({ kind: "journal", epoch, text });
    return { id, record, writeJournal };
  }

  /** Whether it has taken the place of a master that it followed, a moment ago. */
  get hasTakenOver(): boolean {
    const { clock } = this.#server;
    const values = optionsOf(this.#server);
    const sinceMs = this.#place?.runner.takenOverMs ?? -Infinity;
    // A master hands over when its shutdown begins, and is seen to be gone only at the end.
    const momentMs = values.shutdownTimeout * 1000 + values.clusterNodeTimeout;
    return this.isLeading &&
      clock.monotonicMs() - sinceMs < momentMs;
  }

  /** Whether the shard may be waiting for an operator's takeover on this node. */
  get awaitsTakeover(): boolean {
    const place = this.#place;
    return place !== undefined && place.others.size > 0 &&
      (!this.isLeading || place.runner.isInDoubt);
  }

  /** The number of copies that a write needs. */
  get minInSync(): number {
    return this.#place?.runner.minInSync ?? 1;
  }

  /** Whether this node leads, and fewer copies than that can take a write. */
  get lacksCopies(): boolean {
    return this.#place?.runner.lacksCopies === true;
  }

  /** Whether it waits for other nodes to confirm the record (R26, R27). */
  get doubtsRecord(): boolean {
    return this.#place?.runner.isInDoubt === true;
  }

  /** Why this node neither serves nor replicates, and the way out, once the log has said so. */
  get problem(): string | undefined {
    return this.#place?.runner.problem;
  }

  /** Whether this replica's data differ from its master's, which bars it from elections. */
  get isInconsistent(): boolean {
    return this.#isInconsistent;
  }

  /** The finding outlasts restarts, until a full sync or a takeover. */
  setInconsistent(differs: boolean): void {
    if (differs === this.#isInconsistent) return;
    this.#isInconsistent = differs;
    this.#write();
    this.#tellSettings();
  }

  /** Has this replica give up its data for those of its present master; false if it has none. */
  resync(): boolean {
    if (this.#place?.runner.isLeaderless !== false) return false;
    this.#place.runner.tell({ kind: "resync" });
    return true;
  }

  /** The length of its log, in bytes. */
  get offset(): number {
    return this.#replication.stream.offset;
  }

  /** How much of its log every copy in sync has, while it leads: bytes. */
  get committedOffset(): number {
    return this.#place?.runner.committedOffset ?? 0;
  }

  /** Offers the other nodes of the shard to lead; nothing happens if this one does not. */
  handOver(): void {
    if (!this.isLeading) return;
    // Sentinel does not wait for a script either.
    if (this.#place!.others.size > 0) this.#server.get(Scripting).depose();
    this.failOver(undefined);
  }

  /** Whether this node knows of nothing that would keep its master from handing over to it. */
  get mayTakeHandover(): boolean {
    const place = this.#place;
    if (place === undefined || this.#memory === undefined) return false;
    const { damage, hasDiskError, isStopping } = this.#settings(place);
    return isListed(this.#memory.record.inSync, place.runner.copy) &&
      !damage && !hasDiskError && !isStopping &&
      this.#health.storeState === "available" &&
      this.#replication.master?.state === "connected";
  }

  /** CLUSTER FAILOVER */
  failOver(mode: "force" | "takeover" | undefined): void {
    this.#place?.runner.tell({
      kind: "failover",
      mode: mode ?? "hand-over",
      timeoutMs: this.#failoverMsMax(mode),
    });
  }

  #failoverMsMax(mode: "force" | "takeover" | undefined): number {
    const failoverMs = this.#memory?.record.failoverMs ?? 0;
    // The master has T to comply, and the last promise to it lasts as long.
    return Math.max(FAILOVER_MS_MAX, mode === undefined ? 0 : 3 * failoverMs);
  }

  /** Follows `failOver`. Resolves when the leadership has changed or goes on alone, or to the reason why not. */
  failoverOutcome(mode?: "force" | "takeover"): Promise<string | undefined> {
    const { leadingEpoch: before } = this;
    return new Promise((resolve) => {
      const check = (aborted?: string): void => {
        const { leadingEpoch: epoch } = this;
        // A leader in doubt steps down before it takes over.
        const isDone = epoch === before
          ? mode === "takeover" && this.#executes === "all"
          : epoch !== undefined || !mode;
        if (!isDone && aborted === undefined) return;
        clearTimeout(timer);
        this.#failoverChecks.delete(check);
        resolve(isDone ? undefined : aborted);
      };
      const timer = setTimeout(
        () => check(abortedText("timeout")),
        this.#failoverMsMax(mode) + REASON_MS,
      );
      this.#failoverChecks.add(check);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#hold.close();
    this.#place?.runner.close();
    if (this.#place === undefined) return;
    // Nothing is executed any more. Without an end, the next process takes a new copy number.
    const { offset } = this.#replication.directed;
    this.#write(this.#place.runner.hasAcknowledged ? offset : undefined);
  }

  // -------------------------------------------------------------------- places

  /** Becomes a member of the shard that the cluster's document names. */
  #enter(found: FoundCopy | undefined, memory?: RecordMemory): void {
    const server = this.#server;
    const shard = this.#tracker.view.myShard.id;
    const others = this.#othersIn(shard);
    this.#memory = memory;
    this.#saved = found?.saved;
    const runner: ShardRunner = new ShardRunner({
      clock: server.clock,
      store: this.#store,
      log: server.log.cluster,
      onFailover: (milliseconds) =>
        server.trace.tracer?.noteWork("failover", milliseconds, undefined),
      onFailoverAborted: (text) => {
        for (const check of this.#failoverChecks) check(text);
      },
      shard,
      settings: this.#settings({ shard, others, isLeaving: false }),
      run: `${server.lifecycle.runId}/${++this.#placeCount}`,
      newId: () => randomId(server.random),
      found,
      memory,
      pauses: this.#pauses,
      remember: (memory) => {
        this.#memory = memory;
        this.#write();
        if (this.#executes !== undefined) this.#events.onLedRecord();
      },
      replication: this.#replication.directed,
      watermark: server.get(Storage).watermark,
      setTimer: server.setTimer,
      gate: server.replyGate,
      addressOf: (node) => this.#place?.addresses.get(node) ?? NOBODY,
      send: (node, message) => this.#channel.send(node, message),
      repeat: this.#channel.repeat,
      awaitsReplicas: () =>
        server.config.values.clusterAcknowledge === "replicas",
      save: (saved) => {
        this.#saved = saved;
        this.#write();
      },
      onService: (executes) => {
        this.#executes = executes;
        this.#events.onLead();
        this.#update();
        this.#settle();
        for (const check of this.#failoverChecks) check();
      },
      onAuthoritative: () => {
        this.setInconsistent(false);
        this.#tellSettings();
      },
      onCommitted: this.#events.onCommitted,
      onHeartbeat: this.#events.onHeartbeat,
      hasRunningCommand: () => server.effects.isInTransaction,
      onDeposedCommand: () => server.get(Scripting).depose(),
      onRecord: (entry) => this.#tracker.mirror.note(entry),
      newRecord: () => this.#newRecord(),
      onStoreLost: () => this.#noteRecordGone(runner),
      onLeft: () => this.#leave(),
    });
    const addresses = others;
    this.#place = { shard, runner, others, addresses, isLeaving: false };
    this.#settle();
  }

  /**
   * Nobody needs the node's copy any more. The node enters the next shard exactly once:
   * two runners would each take the replication away from the other.
   */
  async #leave(): Promise<void> {
    if (this.#isEmptying) return;
    const { directed } = this.#replication;
    this.#isEmptying = true;
    if (this.#place !== undefined) this.#end(this.#place.runner);
    directed.rest(NOBODY);
    await directed.empty();
    this.#isInconsistent = false;
    if (!this.#isClosed) this.#enter(undefined);
    this.#isEmptying = false;
  }

  /** No other node has been in the shard that this one leaves with its data. */
  #goOnAlone({ runner, shard }: Place): void {
    if (this.#isEmptying) return;
    this.#end(runner);
    this.#removeRecord(shard);
    if (this.#tracker.view.isMaster) this.#enter(this.#foreignCopy());
    else this.#leave();
  }

  #end(runner: ShardRunner): void {
    runner.close();
    this.#executes = undefined;
    this.#update();
  }

  /** Unless the shard has been dissolved, the runner puts the record back. */
  #noteRecordGone(runner: ShardRunner): void {
    if (this.#isClosed) return;
    this.#tracker.catchUp();
    const place = this.#place;
    if (runner !== place?.runner) return;
    const { shards } = this.#tracker.view;
    if (place.isLeaving && !shards.some(({ id }) => id === place.shard)) {
      // All have left it, and the last one has removed the record.
      this.#goOnAlone(place);
    }
  }

  #removeRecord(shard: string): void {
    const changes = [{ key: shardKey(shard), value: null }];
    // It does no harm if it stays.
    this.#store.commit({ conditions: [], changes }).catch(() => {});
  }

  #newRecord(): ShardState | undefined {
    const place = this.#place!;
    if (place.others.size > 0) return undefined;
    const values = optionsOf(this.#server);
    const copy = { node: this.#tracker.view.me, copy: place.runner.copy };
    return foundingState(copy, values.clusterFailoverTimeout);
  }

  // ---------------------------------------------------------------------- copies

  /** Data that the server has loaded. */
  #foundAtStart(notes: ShardNotes | undefined): FoundCopy | undefined {
    const { directed, stream } = this.#replication;
    const { keyspace } = this.#server;
    const { me, myShard } = this.#tracker.view;
    const { offset, isRepaired } = directed;
    const loaded = { id: stream.id, offset, isRepaired };
    const stored = this.#tracker.mirror.get(shardKey(myShard.id))?.value;
    const epoch = parseRecord(stored ?? notes?.record ?? "")?.epoch ?? 0;
    const found = (notes && notedCopy(notes, loaded)) ??
      identifiedCopy(myShard.id, epoch, loaded);
    if (found === undefined || (offset === 0 && this.#hasData())) {
      if (hasKeys(keyspace)) {
        this.#warnOfLoadedData("is not this node's copy of its shard");
      }
      return this.#foreignCopy();
    }
    directed.skipIdle(found.offset);
    if (
      hasKeys(keyspace) && !isRepaired && found.offset < (notes?.endOffset ?? 0)
    ) {
      this.#warnOfLoadedData(
        "is older than what this node had when it stopped",
      );
    }
    const isOwn = (notes?.node ?? me) === me;
    return { ...found, isWhole: found.isWhole && isOwn };
  }

  /** The data may be a backup, which the other nodes are about to undo. */
  #warnOfLoadedData(finding: string): void {
    const { log } = this.#server;
    if (this.#tracker.view.myShard.replicas.length === 0) return;
    log.cluster.warning(
      `The data loaded from disk ${finding}, and will be replaced if another node has the shard's data. To restore a backup, stop all nodes of the shard and remove the others' data files first`,
    );
  }

  /** Data from elsewhere, which are like no others. */
  #foreignCopy(): FoundCopy | undefined {
    const { directed } = this.#replication;
    const hasData = this.#hasData();
    if (hasData !== directed.offset > 0) directed.restart(hasData ? 1 : 0);
    if (!hasData) return undefined;
    const saved = { copy: "", acceptedEpoch: 0, epochs: [] };
    return { saved, offset: directed.offset, isWhole: false };
  }

  /** Function libraries and the ledger are replicated too, and outlast FLUSHALL and CLUSTER RESET. */
  #hasData(): boolean {
    return hasKeys(this.#server.keyspace) ||
      this.#server.get(Scripting).libraries.count > 0 ||
      !this.#server.get(Storage).ledger.isEmpty;
  }

  #write(endOffset?: number): void {
    const saved = this.#saved;
    const shard = this.#place?.shard;
    if (saved === undefined || shard === undefined) return;
    const record = this.#memory && recordText(this.#memory.record);
    const { hasAsked, askedFor } = this.#memory ?? {};
    this.#file.write({
      ...{ shard, saved, record, hasAsked, askedFor, endOffset },
      node: this.#tracker.view.me,
      idle: this.#replication.directed.idle,
      isInconsistent: this.#isInconsistent,
    });
  }

  // -------------------------------------------------------------------- settings

  #othersIn(shard: string): ReadonlyMap<string, MasterAddress> {
    const values = optionsOf(this.#server);
    const { document, me, nodes } = this.#tracker.view;
    const others = document.shards.get(shard)?.nodes
      .filter((node) => node !== me) ?? [];
    return new Map(others.map((node) => {
      const { facts, facts: { ip, busPort } } = nodes.get(node)!;
      const port = clientPortOf(facts, values.tlsReplication);
      return [node, { host: ip || "127.0.0.1", port, busPort }];
    }));
  }

  #settings(
    { shard, others, isLeaving }: Pick<Place, "shard" | "others" | "isLeaving">,
  ): ShardSettings {
    const values = optionsOf(this.#server);
    const { replicaPriority } = this.#server.config.valuesOf(
      REPLICATION_OPTIONS,
    );
    const isUnwilling = values.clusterReplicaNoFailover ||
      this.#health.formatProblem !== undefined;
    return {
      node: this.#tracker.view.me,
      shard,
      others: [...others.keys()],
      isLeaving,
      hasDiskError: this.#hasDiskError,
      ...this.#isInconsistent && { damage: "inconsistent" },
      ...this.#replication.directed.isRepaired && { damage: "repaired" },
      isStopping: this.#server.lifecycle.isStopping,
      isPersistent: this.#isPersistent,
      failoverMs: values.clusterFailoverTimeout,
      minInSync: values.clusterMinInSync ||
        (values.clusterAcknowledge === "replicas" ? "auto" : 1),
      priority: isUnwilling ? 0 : replicaPriority,
      isDurable: false,
      uncommittedBytesMax: UNCOMMITTED_BYTES_MAX,
      absenceMsMax: values.clusterNodeTimeout,
      emptyAbsenceMsMax: EMPTY_ABSENCE_TIMEOUTS * values.clusterNodeTimeout,
    };
  }

  get #isPersistent(): boolean {
    return this.#server.get(Storage).watermark.isLogged ||
      this.#server.lifecycle.saver?.hasSavePoints === true;
  }

  #tellSettings(): void {
    const place = this.#place;
    if (place === undefined) return;
    const settings = this.#settings(place);
    place.runner.tell({ kind: "settings", settings });
  }

  #update(): void {
    this.#hold.update(this.#executes, this.#tracker.view.isMaster);
  }
}

/** Process that a leader's run number belongs to: it may have led several shards. */
const processOf = (run: string) => run.slice(0, run.indexOf("/"));
