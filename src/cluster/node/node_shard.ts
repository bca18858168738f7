/**
 * This node's place in a shard. The cluster's document says which shard that is; a
 * runner decides who leads it. Here the node enters a shard, leaves it when nobody
 * needs its copy any more, and holds up clients while nobody may answer them.
 */

import type { Clock, Files, Random } from "../../base/interfaces.ts";
import { randomId } from "../../base/random_id.ts";
import type { Executable, ShardSettings } from "../election/events.ts";
import type { FoundCopy, SavedCopy } from "../election/held_copy.ts";
import { LocalPauses } from "../election/local_pauses.ts";
import type { ShardMessage } from "../election/messages.ts";
import {
  foundingState,
  parseRecord,
  type RecordMemory,
  recordText,
  type ShardState,
} from "../election/record.ts";
import { isRecordCheck } from "../election/record_check.ts";
import type { Entry, Store } from "../metadata_store/store.ts";
import { shardKey } from "../topology/store_keys.ts";
import type { ClusterView } from "../topology/view.ts";
import type { Config } from "../../config/mod.ts";
import type { Trace } from "../../monitoring/stats/trace.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type { MasterAddress } from "../../replication/protocol/mod.ts";
import type { BusyNode } from "../bus/node/busy_nodes.ts";
import { ServiceHold, type ServiceHoldParts } from "./service_hold.ts";
import { ShardFile, type ShardNotes } from "./shard_file.ts";
import {
  historyOf,
  type ShardReplication,
  ShardRunner,
} from "./shard_runner.ts";
import type { LedShard } from "../slot_migration/node/slot_journal.ts";

/** Parts of the server that a node's place in a shard uses. */
export interface NodeShardParts extends ServiceHoldParts {
  readonly config: Config;
  readonly log: Logs;
  readonly trace: Trace;
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
  readonly keyspace: { readonly databases: number; size(db: number): number };
  readonly replication: {
    readonly stream: { readonly id: string };
    readonly directed: ShardReplication & { empty(): Promise<void> };
  };
  readonly effects: { readonly isInTransaction: boolean };
  readonly ledger: { readonly isEmpty: boolean };
  readonly scripting: {
    readonly libraries: { readonly count: number };
    depose(): void;
  };
  /** Why the disk takes no writes, if so. */
  readonly refusals: { readonly diskText: string | undefined };
  readonly store: Store;
  /** Tells if a process has ended; undefined where nobody can know for certain. */
  readonly processes: { hasEnded(run: string): boolean } | undefined;
  /** Number of this process. */
  readonly run: string;
  view(): ClusterView;
  /** Has the view follow all that is known. */
  catchUp(): void;
  /** Resolves to true when the store has a document as new as this node's. */
  verifyDocument(): Promise<boolean>;
  send(node: string, message: ShardMessage): void;
  /** The record of a shard has become this. */
  onRecord(entry: Entry): void;
  /** The record of the shard that this node leads has changed, and is on its disk. */
  onLedRecord(): void;
  /** This node may have begun to lead its shard, or do so no more. */
  onLead(): void;
  /** More of its log is committed. */
  onCommitted(): void;
}

/** So much may be written before every replica in sync has it: bytes. */
const UNCOMMITTED_BYTES_MAX = 64 * 1024 * 1024;
/** Without any data left, others are waited for so many times longer. */
const EMPTY_PATIENCE = 4;
/** CLUSTER RESET replies after so long, whether or not others still need the node's data. */
const SETTLE_MS_MAX = 10_000;
/** CLUSTER FAILOVER is given up after that, as in Redis. */
const FAILOVER_MS_MAX = 5000;

/** Pause between two looks at whether the disk takes writes. */
const DISK_CHECK_MS = 250;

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

/** See the top of the file. */
export class NodeShard {
  readonly #parts: NodeShardParts;
  readonly #file: ShardFile;
  readonly #hold: ServiceHold;
  readonly #pauses = new LocalPauses();
  #place: Place | undefined = undefined;
  #saved: SavedCopy | undefined = undefined;
  #memory: RecordMemory | undefined = undefined;
  #hasDiskError = false;
  #diskTimer: ReturnType<typeof setInterval> | undefined = undefined;
  #executes: Executable | undefined = undefined;
  #placeCount = 0;
  #hasStarted = false;
  #isClosed = false;
  /** The node has left its shard, and has not entered the next one yet. */
  #isEmptying = false;
  /** Called when the node is where the cluster's document has it. */
  #onSettled: (() => void)[] = [];

  constructor(parts: NodeShardParts) {
    this.#parts = parts;
    const { clusterConfigFile } = parts.config.values;
    this.#file = new ShardFile(
      parts.files,
      clusterConfigFile,
      parts.log.cluster,
    );
    this.#hold = new ServiceHold(parts);
    // Until somebody leads, data are those of a replica: nothing of them expires.
    parts.replication.directed.rest(NOBODY);
    this.#update();
  }

  /** To be called when the server has loaded its data. */
  start(): void {
    this.#hasStarted = true;
    const read = this.#file.read();
    const isOurs = read?.shard === this.#parts.view().myShard.id;
    const notes = isOurs ? read : undefined;
    const record = parseRecord(notes?.record ?? "");
    const hasAsked = notes?.hasAsked === true;
    const memory = record && { record, hasAsked, askedFor: notes?.askedFor };
    this.#enter(this.#foundAtStart(notes), memory);
    this.#diskTimer = setInterval(() => this.#checkDisk(), DISK_CHECK_MS);
  }

  #checkDisk(): void {
    const { log, refusals } = this.#parts;
    const hasDiskError = refusals.diskText !== undefined;
    if (hasDiskError === this.#hasDiskError) return;
    this.#hasDiskError = hasDiskError;
    this.#tellSettings();
    if (!hasDiskError || !this.#place?.others.size) return;
    log.cluster.warning(
      "This node cannot write to its disk. Until it can, it yields the master role to any other in-sync node",
    );
  }

  /** To be called when the node's view of the cluster is another one, or an option. */
  follow(): void {
    const place = this.#place;
    this.#update();
    if (!this.#hasStarted || this.#isClosed || place === undefined) return;
    const { shards, myShard } = this.#parts.view();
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
    return place?.shard === this.#parts.view().myShard.id &&
      (place.others.size > 0 || this.#executes !== undefined);
  }

  #settle(): void {
    if (!this.#isSettled) return;
    const waiting = this.#onSettled;
    this.#onSettled = [];
    for (const resolve of waiting) resolve();
  }

  receive(from: string, message: ShardMessage): void {
    const tell = () =>
      this.#place?.runner.tell({ kind: "message", from, message });
    const isFormerPeer = message.kind === "where" && isRecordCheck(message) &&
      !this.#place?.others.has(from);
    // The journal of a dissolved shard is gone: its last word is in the document (S10).
    if (!isFormerPeer) tell();
    else this.#parts.verifyDocument().then((isDone) => isDone && tell());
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
    const backlogBytes = this.#parts.config.values.replBacklogSize;
    this.#place?.runner.tell({ kind: "stream-killed", backlogBytes });
  }

  /** The connection to a node has ended. */
  doubt(node: string): void {
    this.#place?.runner.tell({ kind: "unreachable", node });
    this.#proveEnd(node, 0);
  }

  /** Finds out whether the leader's process has ended, if it is this node's. */
  #proveEnd(node: string, attempt: number): void {
    const { processes } = this.#parts;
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
    const { clock, config: { values } } = this.#parts;
    const sinceMs = this.#place?.runner.takenOverMs ?? -Infinity;
    // A master hands over when its shutdown begins, and is seen to be gone only at the end.
    const momentMs = values.shutdownTimeout * 1000 + values.clusterNodeTimeout;
    return this.leadingEpoch !== undefined &&
      clock.monotonicMs() - sinceMs < momentMs;
  }

  /** Whether the shard may be waiting for an operator's takeover on this node. */
  get awaitsTakeover(): boolean {
    const place = this.#place;
    return place !== undefined && place.others.size > 0 &&
      (this.leadingEpoch === undefined || place.runner.isInDoubt);
  }

  /** Whether the log has said why the shard is down, and that still holds. */
  get isObstructed(): boolean {
    return this.#place?.runner.isObstructed === true;
  }

  /** How much of its log every copy in sync has, while it leads: bytes. */
  get committedOffset(): number {
    return this.#place?.runner.committedOffset ?? 0;
  }

  /** Offers the other nodes of the shard to lead; nothing happens if this one does not. */
  handOver(): void {
    if (this.leadingEpoch !== undefined) this.failOver(undefined);
  }

  /** CLUSTER FAILOVER */
  failOver(mode: "force" | "takeover" | undefined): void {
    this.#place?.runner.tell({
      kind: "failover",
      mode: mode ?? "hand-over",
      timeoutMs: FAILOVER_MS_MAX,
    });
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#diskTimer);
    this.#hold.close();
    this.#place?.runner.close();
    if (this.#place === undefined) return;
    // Nothing is executed any more.
    this.#write(this.#parts.replication.directed.offset);
  }

  // -------------------------------------------------------------------- places

  /** Becomes a member of the shard that the cluster's document names. */
  #enter(found: FoundCopy | undefined, memory?: RecordMemory): void {
    const parts = this.#parts;
    const shard = parts.view().myShard.id;
    const others = this.#othersIn(shard);
    this.#memory = memory;
    this.#saved = found?.saved;
    const runner: ShardRunner = new ShardRunner({
      ...parts,
      log: parts.log.cluster,
      onFailover: (milliseconds) =>
        parts.trace.tracer?.noteWork("failover", milliseconds, undefined),
      shard,
      settings: this.#settings({ shard, others, isLeaving: false }),
      run: `${parts.run}/${++this.#placeCount}`,
      newId: () => randomId(parts.random),
      found,
      memory,
      pauses: this.#pauses,
      remember: (memory) => {
        this.#memory = memory;
        this.#write();
        if (this.#executes !== undefined) parts.onLedRecord();
      },
      replication: parts.replication.directed,
      addressOf: (node) => this.#place?.addresses.get(node) ?? NOBODY,
      awaitsReplicas: () =>
        parts.config.values.clusterAcknowledge === "replicas",
      save: (saved) => {
        this.#saved = saved;
        this.#write();
      },
      onService: (executes) => {
        this.#executes = executes;
        this.#parts.onLead();
        this.#update();
        this.#settle();
      },
      onCommitted: parts.onCommitted,
      hasRunningCommand: () => parts.effects.isInTransaction,
      onDeposedCommand: () => parts.scripting.depose(),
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
    const { directed } = this.#parts.replication;
    this.#isEmptying = true;
    if (this.#place !== undefined) this.#end(this.#place.runner);
    directed.rest(NOBODY);
    await directed.empty();
    if (!this.#isClosed) this.#enter(undefined);
    this.#isEmptying = false;
  }

  /** No other node has been in the shard that this one leaves with its data. */
  #goOnAlone({ runner, shard }: Place): void {
    if (this.#isEmptying) return;
    this.#end(runner);
    this.#removeRecord(shard);
    if (this.#parts.view().isMaster) this.#enter(this.#foreignCopy());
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
    this.#parts.catchUp();
    const place = this.#place;
    if (runner !== place?.runner) return;
    const { shards } = this.#parts.view();
    if (place.isLeaving && !shards.some(({ id }) => id === place.shard)) {
      // All have left it, and the last one has removed the record.
      this.#goOnAlone(place);
    }
  }

  #removeRecord(shard: string): void {
    const { store } = this.#parts;
    const changes = [{ key: shardKey(shard), value: null }];
    // It does no harm if it stays.
    store.commit({ conditions: [], changes }).catch(() => {});
  }

  #newRecord(): ShardState | undefined {
    const place = this.#place!;
    if (place.others.size > 0) return undefined;
    const { config: { values }, view } = this.#parts;
    const copy = { node: view().me, copy: place.runner.copy };
    return foundingState(copy, values.clusterFailoverTimeout);
  }

  // ---------------------------------------------------------------------- copies

  /** Data that the server has loaded. */
  #foundAtStart(notes: ShardNotes | undefined): FoundCopy | undefined {
    const { replication } = this.#parts;
    const { directed: { offset }, stream } = replication;
    // No data are no others' either.
    const isEmpty = offset === 0 && !this.#hasData();
    if (
      notes === undefined || !(isEmpty || isPartOf(notes, stream.id, offset))
    ) {
      if (this.#hasKeys()) {
        this.#warnOfLoadedData("is not this node's copy of its shard");
      }
      return this.#foreignCopy();
    }
    const { endOffset, saved } = notes;
    if (this.#hasKeys() && offset < (endOffset ?? 0)) {
      this.#warnOfLoadedData(
        "is older than what this node had when it stopped",
      );
    }
    return { saved, offset, isWhole: endOffset === offset };
  }

  /** The data may be a backup, which the other nodes are about to undo. */
  #warnOfLoadedData(finding: string): void {
    const { log, view } = this.#parts;
    if (view().myShard.replicas.length === 0) return;
    log.cluster.warning(
      `The data loaded from disk ${finding}, and will be replaced if another node has the shard's data. To restore a backup, stop all nodes of the shard and remove the others' data files first`,
    );
  }

  /** Data from elsewhere, which are like no others. */
  #foreignCopy(): FoundCopy | undefined {
    const { directed } = this.#parts.replication;
    const hasData = this.#hasData();
    if (hasData !== directed.offset > 0) directed.restart(hasData ? 1 : 0);
    if (!hasData) return undefined;
    const saved = { copy: "", acceptedEpoch: 0, epochs: [] };
    return { saved, offset: directed.offset, isWhole: false };
  }

  /** Function libraries and the ledger are replicated too, and outlast FLUSHALL and CLUSTER RESET. */
  #hasData(): boolean {
    return this.#hasKeys() || this.#parts.scripting.libraries.count > 0 ||
      !this.#parts.ledger.isEmpty;
  }

  #hasKeys(): boolean {
    const { keyspace } = this.#parts;
    for (let db = 0; db < keyspace.databases; db++) {
      if (keyspace.size(db) > 0) return true;
    }
    return false;
  }

  #write(endOffset?: number): void {
    const saved = this.#saved;
    const shard = this.#place?.shard;
    if (saved === undefined || shard === undefined) return;
    const record = this.#memory && recordText(this.#memory.record);
    const { hasAsked, askedFor } = this.#memory ?? {};
    this.#file.write({ shard, saved, record, hasAsked, askedFor, endOffset });
  }

  // -------------------------------------------------------------------- settings

  #othersIn(shard: string): ReadonlyMap<string, MasterAddress> {
    const { config: { values }, view } = this.#parts;
    const { document, me, nodes } = view();
    const others = document.shards.get(shard)?.nodes
      .filter((node) => node !== me) ?? [];
    return new Map(others.map((node) => {
      const { ip, port, tlsPort } = nodes.get(node)!.facts;
      const host = ip || "127.0.0.1";
      return [node, { host, port: values.tlsReplication ? tlsPort : port }];
    }));
  }

  #settings(
    { shard, others, isLeaving }: Pick<Place, "shard" | "others" | "isLeaving">,
  ): ShardSettings {
    const { config: { values }, health, view } = this.#parts;
    const isUnwilling = values.clusterReplicaNoFailover ||
      health.formatProblem !== undefined;
    return {
      node: view().me,
      shard,
      others: [...others.keys()],
      isLeaving,
      hasDiskError: this.#hasDiskError,
      failoverMs: values.clusterFailoverTimeout,
      minInSync: values.clusterMinInSync,
      priority: isUnwilling ? 0 : values.replicaPriority,
      isDurable: false,
      uncommittedBytesMax: UNCOMMITTED_BYTES_MAX,
      absenceMsMax: values.clusterNodeTimeout,
      emptyAbsenceMsMax: EMPTY_PATIENCE * values.clusterNodeTimeout,
    };
  }

  #tellSettings(): void {
    const place = this.#place;
    if (place === undefined) return;
    const settings = this.#settings(place);
    place.runner.tell({ kind: "settings", settings });
  }

  #update(): void {
    this.#hold.update(this.#executes, this.#parts.view().isMaster);
  }
}

/** Process that a leader's run number belongs to: it may have led several shards. */
const processOf = (run: string) => run.slice(0, run.indexOf("/"));

const NOBODY: MasterAddress = { host: "", port: 0 };

/** Whether data of a history, up to an offset, are a part of what a copy had. */
function isPartOf(
  { shard, saved: { epochs } }: ShardNotes,
  historyId: string,
  offset: number,
): boolean {
  const index = epochs.findIndex(({ epoch }) =>
    historyOf(shard, epoch) === historyId
  );
  if (index < 0 || offset < epochs[index].offset) return false;
  // Where an epoch ends the next begins, which may have no effects yet.
  return offset <= (epochs[index + 1]?.offset ?? Infinity);
}
