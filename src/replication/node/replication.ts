/**
 * Replication as part of the server: the stream of effects, the replicas that read
 * it, and the master that this server follows, if it does.
 */

import { toText } from "../../base/byte_string.ts";
import type { Clock, Files, Random } from "../../base/interfaces.ts";
import { randomId } from "../../base/random_id.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type {
  ReplicationControl,
  StreamFigures,
  SyncRequest,
} from "../../framework/services.ts";
import type { Config } from "../../config/mod.ts";
import { type Core, FEATURE_STREAM_8_8 } from "../../core/mod.ts";
import type { Effects, TimedConfirmations } from "../../effects/mod.ts";
import type { Trace } from "../../monitoring/stats/trace.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import {
  Failover,
  type FailoverRequest,
  type FailoverState,
  type ReplicaFigures,
  Replicas,
  ReplicationStream,
  ReplicaTraits,
  requestedForm,
  SEARCH_DEFINITIONS,
  type SnapshotRequest,
  type SnapshotTask,
} from "../protocol/mod.ts";
import {
  FORMS,
  type RdbForm,
  type RdbSink,
  type ReplicationPosition,
  temporaryName,
  type UnfitKey,
} from "../../persistence/mod.ts";
import type { Pause } from "../../server/execution/pause.ts";
import { AcknowledgedReplies } from "./acknowledged_replies.ts";
import { Archiving, type ArchivingParts } from "./archiving.ts";
import { AwaitedCopies } from "./awaited_copies.ts";
import { CatchUp } from "./catch_up.ts";
import { CommittedReplies } from "./committed_replies.ts";
import { DirectedReplication } from "./directed_replication.ts";
import { Follower, type FollowerParts } from "./follower.ts";
import { portOf } from "./replica_port.ts";
import { serverFor, valueCount } from "../../keyspace/mod.ts";
import { EXPORT_FORMAT } from "../../types/json/options.ts";

/** Parts of the server that replication uses. */
export interface ReplicationParts extends FollowerParts {
  readonly trace: Trace;
  readonly cluster: ArchivingParts["cluster"];
  readonly ledger: ArchivingParts["ledger"];
  readonly engine: FollowerParts["engine"] & ArchivingParts["engine"];
  readonly core: Core;
  readonly config: Config;
  readonly effects: Effects;
  readonly random: Random;
  readonly clock: Clock;
  readonly files: Files;
  readonly log: Logs;
  /** The gate that replies wait at. */
  readonly replyGate: TimedConfirmations;
  readonly lifecycle: FollowerParts["lifecycle"];
  readonly clients: FollowerParts["clients"] & {
    onClose(forget: (client: Client) => void): void;
    /** Closes a client for the output that it has not taken. */
    closeForOutput(clientId: number): void;
  };
  readonly persistence: FollowerParts["persistence"] & {
    readonly isSnapshotBusy: boolean;
    /** A key that a server of this kind cannot hold, if there is any. */
    findUnfitKey(form: RdbForm): UnfitKey | undefined;
    /** Where replication stands, for files and streams. */
    position: () => ReplicationPosition | undefined;
    /** A save that others read as well; undefined if none is due in any case. */
    startSave(
      onFixed: () => void,
    ): SnapshotTask & { readonly path: string } | undefined;
    startStream(
      sink: RdbSink,
      options: SnapshotRequest & { onFixed(): void },
    ): SnapshotTask;
  };
  /** Tells when the disk has got further. */
  readonly appendOnly: FollowerParts["appendOnly"] & {
    onSynced: () => void;
    /** Where replication stands between turns, for the log. */
    position: () => ReplicationPosition | undefined;
    /** The position has changed, and the data have not. */
    notePosition(): void;
  };
  readonly keyspace: FollowerParts["keyspace"] & { backlogBytes: number };
  readonly pause: Pause;
  /** Keys that expire because a client of a replica said so. */
  readonly localExpiries: { readonly count: number };
  /** Makes the fast lane stop at `maxmemory`, of which some may be taken. */
  readonly search: { readonly isReplicated: boolean };
  limitLane(bytes: number): void;
  /** A replica's coming and going opens and closes the fast lane. */
  updateLane(): void;
}

/** In a cluster writes may be lost until there is a second copy, so none waits for others. */
function hurried(values: Config["values"]): Config["values"] {
  return Object.create(values, { replDisklessSyncDelay: { value: 0 } });
}

/** See the top of the file. */
export class Replication implements ReplicationControl {
  readonly follower: Follower;
  readonly catchUp: CatchUp;
  readonly archiving: Archiving;
  /** For the shard of a cluster that this server is a member of. */
  readonly directed: DirectedReplication;
  readonly committed: CommittedReplies;
  readonly #parts: ReplicationParts;
  readonly #stream: ReplicationStream;
  readonly #replicas: Replicas;
  readonly #traits = new WeakMap<Client, ReplicaTraits>();
  #files = 0;
  #failoverMs = 0;
  readonly #acknowledged: AcknowledgedReplies;
  readonly #awaitedCopies = new AwaitedCopies();
  readonly #failover: Failover;

  constructor(parts: ReplicationParts) {
    this.#parts = parts;
    const { config: { values }, log, random } = parts;
    const stream = new ReplicationStream({
      core: parts.core,
      effects: parts.effects,
      backlogBytes: () => values.replBacklogSize,
      newId: () => randomId(random),
      nowMs: () => parts.clock.nowMs(),
    });
    this.#stream = stream;
    this.archiving = new Archiving(parts, stream);
    stream.isWriting = true;
    const ownLog = {
      processId: parts.lifecycle.processId,
      debug: (message: string) => log.replication.log("debug", message),
      notice: (message: string) => log.replication.notice(message),
      warning: (message: string) => log.replication.warning(message),
    };
    this.#replicas = new Replicas({
      stream,
      history: stream.history,
      settings: values.clusterEnabled ? hurried(values) : values,
      clock: parts.clock,
      counters: parts.stats.syncs,
      files: parts.files,
      log: ownLog,
      startSnapshot: (sink, request, onFixed) => {
        const options = { ...request, onFixed };
        const task = parts.persistence.startStream(sink, options);
        parts.trace.follow("full sync", task.done);
        return task;
      },
      startSave: ({ form, content }, onFixed) =>
        form === "aikv" && content === "all"
          ? parts.persistence.startSave(onFixed)
          : undefined,
      isSnapshotBusy: () => parts.persistence.isSnapshotBusy,
      problemOf: (request) => this.#problemOf(request),
      newerTypesInUse: () => [
        ...parts.keyspace.types.all.filter((type) =>
          !type.isInEveryAikv && valueCount(parts.core.x, type) > 0
        ),
        ...parts.search.isReplicated ? [SEARCH_DEFINITIONS] : [],
      ],
      neededForm: () => this.#neededForm(),
      hasNewStreams: () => this.#hasNewStreams(),
      selectedDb: () => this.follower.db,
      newMark: () => randomId(random),
      newFileName: () =>
        temporaryName(parts.lifecycle.processId, `sync-${++this.#files}`),
      noteBeyondLimit: ({ clientId }) => parts.clients.closeForOutput(clientId),
      isQuiet: () => parts.pause.mode !== undefined,
      onChange: () => this.#noteProgress(),
    });
    this.#acknowledged = new AcknowledgedReplies(
      parts.replyGate,
      stream,
      this.#replicas,
    );
    const committed = this.committed = new CommittedReplies(parts, stream);
    stream.onBatch = ({ offset: position }, offset) => {
      this.#acknowledged.note(position, offset);
      committed.note(position, offset);
    };
    this.follower = new Follower(parts, ownLog, stream, this.#replicas);
    this.directed = new DirectedReplication(stream, this.follower, committed);
    parts.config.onChange("min-replicas-to-acknowledge", () => {
      this.#configureGate();
      return null;
    });
    this.follower.onRoleChange = () => this.#configureGate();
    this.#configureGate();
    const replicas = this.#replicas;
    this.catchUp = new CatchUp({ ...parts, stream, replicas });
    this.#failover = new Failover({
      clock: parts.clock,
      log: ownLog,
      stream,
      replicas,
      hold: (isHeld) => {
        if (isHeld) parts.pause.pause("write", Infinity, "failover");
        else parts.pause.unpause("failover");
        this.#traceFailover(isHeld);
      },
      handOver: (target) =>
        this.follower.follow(target, {
          onAnswer: (isAccepted) => this.#failover.answer(isAccepted),
        }),
      takeBack: () => this.follower.promote(),
    });
    this.#connect();
    this.#followOptions();
  }

  /** Has persistence and clients report to replication. */
  #connect(): void {
    const parts = this.#parts;
    parts.persistence.position = () => this.#position();
    parts.appendOnly.position = () => this.#position();
    this.#stream.onRemark = () => parts.appendOnly.notePosition();
    parts.appendOnly.onSynced = () => {
      this.#awaitedCopies.checkSoon();
      this.follower.noteSynced();
    };
    parts.clients.onClose((client) => {
      this.#replicas.remove(client.id);
      this.#awaitedCopies.remove(client);
      this.archiving.forget(client);
    });
  }

  #followOptions(): void {
    const { config } = this.#parts;
    config.onChange([EXPORT_FORMAT], () => {
      this.#replicas.resyncRedis("json-export-format has changed");
      return null;
    });
    config.onChange("repl-backlog-size", () => {
      this.#stream.backlog?.resize(config.values.replBacklogSize);
      return null;
    });
  }

  /** A failover by command begins, or ends: this server is a replica then, or it was given up. */
  #traceFailover(hasBegun: boolean): void {
    const nowMs = this.#parts.clock.monotonicMs();
    if (hasBegun) {
      this.#failoverMs = nowMs;
      return;
    }
    this.#parts.trace.tracer?.noteWork(
      "failover",
      nowMs - this.#failoverMs,
      this.master === undefined ? "aborted" : undefined,
    );
  }

  /** Where the data stand, for whoever starts with them later. */
  #position(): ReplicationPosition | undefined {
    // Questions that are due come before whatever follows.
    this.#stream.askNow();
    const position = this.follower.settledPosition;
    if (this.#stream.backlog === undefined || position === undefined) {
      return undefined;
    }
    const { db } = this.master === undefined ? this.#stream : this.follower;
    return { ...position, db };
  }

  /** Nobody knows what streams have that are on disk only. */
  #hasNewStreams(): boolean {
    const { config, core } = this.#parts;
    return config.values.storageEngine === "lsm" ||
      core.x.featureWasUsed(FEATURE_STREAM_8_8) !== 0;
  }

  /** The oldest form of Redis that has a place for all data, but for members that expire. */
  #neededForm(): RdbForm {
    const { persistence } = this.#parts;
    const unfit = persistence.findUnfitKey("redis-7.0");
    if (unfit === undefined) return "redis-7.0";
    return unfit.type.oldestServer?.form ?? "redis-7.4";
  }

  /** The reason why a replica of some kind cannot have the data, if there is any. */
  #problemOf({ form, content }: SnapshotRequest): string | undefined {
    if (form === "aikv" || content !== "all") return undefined;
    const unfit = this.#parts.persistence.findUnfitKey(form);
    if (unfit === undefined) return undefined;
    const { type } = unfit;
    const refusal = `ERR this replica does not support ${type.nouns[1]}`;
    if (type.oldestServer !== undefined) {
      const server = serverFor(type);
      return `${refusal}. Find them with SCAN 0 TYPE ${type.name} and DEL them, or use ${server} or AiKv as the replica`;
    }
    const { noun, persistCommand, servers } = type.expiringElements!;
    const place = `'${toText(unfit.key)}' in database ${unfit.db}`;
    return `${refusal} with ${noun} that expire, such as ${place}. Use ${persistCommand} or DEL on them, or use ${servers} as the replica`;
  }

  // ---------------------------------------------------------------- figures

  get stream(): StreamFigures {
    const { history, offset, backlog } = this.#stream;
    return { id: history.id, previous: history.previous, offset, backlog };
  }

  get replicas(): readonly ReplicaFigures[] {
    // The second connection stands for a replica until the first reads the stream.
    const { links } = this.#replicas;
    const paired = new Set(links.map(({ traits }) => traits.snapshotClientId));
    return links.filter(({ traits, clientId }) =>
      !traits.isSnapshotChannel || !paired.has(clientId)
    );
  }

  isReplica(clientId: number): boolean {
    return this.#replicas.get(clientId) !== undefined;
  }

  get master() {
    return this.follower.master;
  }

  get failover(): FailoverState {
    return this.#failover.state;
  }

  get goodReplicas(): number {
    return this.#replicas.goodCount;
  }

  // ------------------------------------------------------------ as a master

  traitsOf(client: Client): ReplicaTraits {
    let traits = this.#traits.get(client);
    if (traits === undefined) {
      traits = new ReplicaTraits();
      this.#traits.set(client, traits);
    }
    return traits;
  }

  dumpFormOf(client: Client): number {
    return FORMS[requestedForm(this.traitsOf(client)) ?? "aikv"];
  }

  synchronize(call: Call, request: SyncRequest): void {
    const { client, reply } = call;
    const traits = this.traitsOf(client);
    const port = portOf(client);
    traits.isClusterBackup = request.kind === "sync" &&
      traits.listeningPort === 0 && requestedForm(traits) === undefined &&
      this.#parts.config.values.clusterEnabled;
    if (
      this.master !== undefined && !this.#parts.config.values.clusterEnabled &&
      this.#replicas.wouldHaveRedis(port, traits, request.kind === "sync") &&
      !this.follower.speakForRedis()
    ) {
      reply.error(
        "NOMASTERLINK Can't SYNC until my master has been notified of a Redis replica",
      );
      return;
    }
    // The batch that is being written belongs to the data as they are.
    this.#parts.effects.close();
    client.isReplica = true;
    if (
      request.kind === "psync" &&
      this.#replicas.resume(port, traits, request.id, request.offset - 1)
    ) return;
    const { values } = this.#parts.config;
    // A snapshot by a connection of its own never passes through a file.
    const hasChannel = values.dualChannelReplicationEnabled &&
      values.replDisklessSync && traits.capabilities.has("dual-channel");
    if (request.kind === "psync" && hasChannel) {
      client.isReplica = false;
      reply.simple("DUALCHANNELSYNC");
      return;
    }
    const problem = this.#replicas.synchronize(
      port,
      traits,
      request.kind === "sync",
    );
    if (problem === undefined) return;
    client.isReplica = false;
    reply.error(problem);
  }

  acknowledge(client: Client, offset: number, syncedOffset?: number): void {
    this.#replicas.acknowledge(client.id, offset, syncedOffset);
  }

  awaitCopies(client: Client, isDone: () => boolean): void {
    this.#awaitedCopies.add(client, isDone);
    this.#replicas.requestAcknowledgements();
  }

  /** A pause has ended: what waited for that is sent. */
  endPause(): void {
    this.#replicas.endQuiet();
  }

  beginFailover(request: FailoverRequest): string | undefined {
    return this.#failover.begin(request);
  }

  abortFailover(): boolean {
    if (this.failover === "no-failover") return false;
    this.#failover.abort("Failover manually aborted");
    return true;
  }

  /** Replies of a master wait for replicas, if that is asked for. */
  #configureGate(): void {
    this.#acknowledged.configure(
      this.#parts.config.values.minReplicasToAcknowledge,
      !this.#parts.followsMaster,
    );
  }

  #noteProgress(): void {
    this.#acknowledged.update();
    this.#parts.updateLane();
    this.#awaitedCopies.check();
    // Not within the turn of the replica, whose connection may be closed then.
    if (this.failover !== "no-failover") {
      queueMicrotask(() => this.#failover.check());
    }
  }

  /** A client has written what the stream has up to its present end. */
  noteWritten(client: Client): void {
    client.writtenOffset = this.#stream.offset;
  }

  get hasRedisReplicas(): boolean {
    return this.#replicas.hasRedis;
  }

  noteForeign(form: RdbForm): void {
    this.#stream.noteForeign(form);
  }

  refuseUnfit(): void {
    this.#replicas.refuseUnfit();
  }

  replicateArguments(call: Call, first: number): void {
    const { effects } = this.#parts;
    effects.forReplicas(() =>
      effects.emit(
        call.client.db,
        Array.from({ length: call.argc - first }, (_, index) => ({
          ptr: call.argPtr(first + index),
          length: call.argLength(first + index),
        })),
      )
    );
  }

  /** Gives the history of the data another name: nobody can go on from it. */
  changeId(): void {
    this.#stream.begin();
  }

  // --------------------------------------------------------------- start-up

  /**
   * An RDB file is about to be loaded: keys of it that have expired are removed for
   * replicas, too.
   */
  expectData(): void {
    if (this.master === undefined) this.#stream.open();
  }

  /** The data are loaded, and stood there when they were saved, if that is known. */
  start(position: ReplicationPosition | undefined): void {
    const stream = this.#stream;
    // Some versions of Redis write -1 where the position is not to be trusted.
    if (position === undefined || position.db < 0) {
      if (this.master === undefined) stream.close();
    } else if (this.master !== undefined) this.follower.start(position);
    else {
      stream.open();
      stream.descend(position.id, position.offset);
    }
    this.#configureGate();
  }

  // ----------------------------------------------------------- as a replica

  follow(host: string, port: number): void {
    this.follower.follow({ host, port });
  }

  promote(): void {
    this.follower.promote();
  }

  answerMaster(): void {
    this.follower.acknowledge();
  }

  get ownExpiries(): number {
    return this.#parts.localExpiries.count;
  }

  /** To be called at each run of the cron: ends what has waited long enough. */
  check(): void {
    this.#countMemory();
    this.archiving.cron();
    this.#awaitedCopies.check();
    this.#failover.check();
  }

  /** As in Redis, what slow replicas need beyond the backlog's size is not counted. */
  #countMemory(): void {
    const { keyspace } = this.#parts;
    const { backlog } = this.#stream;
    const bytes = backlog === undefined
      ? 0
      : Math.min(backlog.heldBytes, backlog.sizeBytes);
    if (bytes === keyspace.backlogBytes) return;
    keyspace.backlogBytes = bytes;
    this.#parts.limitLane(0);
  }

  /** To be called once a second. */
  cron(): void {
    const { pause } = this.#parts;
    // A ping during a handover would leave this copy ahead of its successor's.
    const isHeldByShard = pause.mode !== undefined && !pause.holdsStream;
    this.follower.cron();
    this.#replicas.cron(
      this.follower.master === undefined,
      this.failover !== "no-failover" || isHeldByShard,
    );
    // Replicas that are silent for too long do not count any more.
    this.#parts.updateLane();
  }
}
