/**
 * Replication as part of the server: the stream of effects, the replicas that read
 * it, and the master that this server follows, if it does.
 */

import { toText } from "../../base/byte_string.ts";
import { randomId } from "../../base/random_id.ts";
import { FEATURE_STREAM_8_8 } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { Replicator } from "../../framework/services.ts";
import { serverFor } from "../../keyspace/mod.ts";
import {
  findUnfitKey,
  FORMS,
  type RdbForm,
  type ReplicationPosition,
  temporaryName,
} from "../../persistence/mod.ts";
import { Storage } from "../../persistence/node/storage.ts";
import type { Server } from "../../server/server.ts";
import { EXPORT_FORMAT } from "../../types/json/options.ts";
import { REPLICATION_OPTIONS, type ReplicationValues } from "../options.ts";
import {
  Failover,
  type FailoverRequest,
  type FailoverState,
  type ReplicaFigures,
  Replicas,
  ReplicationStream,
  ReplicaTraits,
  requestedForm,
  type SnapshotRequest,
} from "../protocol/mod.ts";
import { AcknowledgedReplies } from "./acknowledged_replies.ts";
import { AwaitedCopies } from "./awaited_copies.ts";
import { CatchUp } from "./catch_up.ts";
import { CommittedReplies } from "./committed_replies.ts";
import { DirectedReplication } from "./directed_replication.ts";
import type { MasterFigures, StreamFigures } from "./figures.ts";
import { Follower } from "./follower.ts";
import { recordPortably } from "./propagation.ts";
import { portOf } from "./replica_port.ts";

/** Masters and replicas hear of each other once a second, as in Redis; a timer may be a little early. */
const CRON_MS = 990;

/** SYNC or PSYNC, as a replica sends it. */
export type SyncRequest =
  | { readonly kind: "sync" }
  | {
    readonly kind: "psync";
    /** The history that the replica has, or `?`. */
    readonly id: string;
    /** Offset of the first byte that it wants, counted from 1 as Redis does. */
    readonly offset: number;
  };

/** In a cluster writes may be lost until there is a second copy, so none waits for others. */
function hurried(values: ReplicationValues): ReplicationValues {
  return Object.create(values, { replDisklessSyncDelay: { value: 0 } });
}

/** The state of the replication subsystem, which also fills the role `server.replication`. */
export class Replication implements Replicator {
  readonly follower: Follower;
  readonly catchUp: CatchUp;
  /** The stream that replicas and backups read. */
  readonly output: ReplicationStream;
  /** For the shard of a cluster that this server is a member of. */
  readonly directed: DirectedReplication;
  readonly committed: CommittedReplies;
  readonly propagate = recordPortably;
  /** Whether a replica has to know the `FT.*` commands. */
  needsSearch: () => boolean = () => false;
  readonly #server: Server;
  readonly #options: ReplicationValues;
  readonly #replicas: Replicas;
  readonly #traits = new WeakMap<Client, ReplicaTraits>();
  #files = 0;
  #failoverMs = 0;
  #lastCronMs = 0;
  readonly #acknowledged: AcknowledgedReplies;
  readonly #awaitedCopies = new AwaitedCopies();
  readonly #failover: Failover;

  constructor(server: Server) {
    this.#server = server;
    const { log, random } = server;
    const { values } = server.config.of(REPLICATION_OPTIONS);
    this.#options = values;
    const stream = new ReplicationStream({
      core: server.core,
      effects: server.effects,
      backlogBytes: () => values.replBacklogSize,
      newId: () => randomId(random),
      nowMs: () => server.clock.nowMs(),
    });
    this.output = stream;
    stream.isWriting = true;
    const replicas = this.#replicas = this.#newReplicas();
    this.#acknowledged = new AcknowledgedReplies(
      server.replyGate,
      stream,
      replicas,
    );
    const committed = this.committed = new CommittedReplies(
      server,
      stream,
      replicas,
    );
    stream.onBatch = ({ offset: position }, offset) => {
      this.#acknowledged.note(position, offset);
      committed.note(position, offset);
    };
    this.follower = new Follower(server, stream, replicas);
    this.directed = new DirectedReplication(stream, this.follower, committed);
    this.follower.onRoleChange = () => this.#configureGate();
    this.#configureGate();
    this.catchUp = new CatchUp(server, stream, replicas);
    this.#failover = new Failover({
      clock: server.clock,
      log: log.replication,
      stream,
      replicas,
      hold: (isHeld) => {
        if (isHeld) server.pause.pause("write", Infinity, "failover");
        else server.pause.unpause("failover");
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

  #newReplicas(): Replicas {
    const server = this.#server;
    const { snapshots } = server.get(Storage);
    const stream = this.output;
    const values = this.#options;
    return new Replicas({
      stream,
      history: stream.history,
      settings: values.clusterEnabled ? hurried(values) : values,
      clock: server.clock,
      setTimer: server.setTimer,
      afterWaitingEvents: server.afterWaitingEvents,
      counters: server.stats.syncs,
      files: server.files,
      log: server.log.replication,
      processId: server.lifecycle.processId,
      startSnapshot: (sink, request, onFixed) => {
        const task = snapshots.startStream(sink, { ...request, onFixed });
        server.trace.follow("full sync", task.done);
        return task;
      },
      startSave: ({ form, content }, onFixed) =>
        form === "aikv" && content === "all"
          ? snapshots.saving.startSave(onFixed)
          : undefined,
      isSnapshotBusy: () => snapshots.isSnapshotBusy,
      problemOf: (request) => this.#problemOf(request),
      hasSearch: () => this.needsSearch(),
      neededForm: () => this.#neededForm(),
      hasNewStreams: () => this.#hasNewStreams(),
      selectedDb: () => this.follower.db,
      newMark: () => randomId(server.random),
      newFileName: () =>
        temporaryName(server.lifecycle.processId, `sync-${++this.#files}`),
      noteBeyondLimit: ({ clientId }) =>
        server.clients.closeForOutput(clientId),
      isQuiet: () => server.pause.mode !== undefined,
      onChange: () => this.#noteProgress(),
    });
  }

  /** Has persistence, clients and the server report to replication. */
  #connect(): void {
    const server = this.#server;
    const storage = server.get(Storage);
    storage.position = () => this.#position();
    // Keys of the file that have expired are removed for replicas, too.
    storage.beforeSnapshotLoad = () => {
      if (this.master === undefined) this.output.open();
    };
    this.output.onRemark = () => storage.appendOnly.writer.notePosition();
    storage.appendOnly.writer.postpone = this.#replicas.groupCommit.postpone;
    storage.watermark.onAdvance = () => {
      this.#awaitedCopies.checkSoon();
      this.follower.noteSynced();
    };
    server.clients.onClose((client) => {
      this.#replicas.remove(client.id);
      this.#awaitedCopies.remove(client);
    });
    server.events.on("halted", (isHalted) => this.follower.halt(isHalted));
    server.events.on("unpaused", () => this.#replicas.endQuiet());
  }

  #followOptions(): void {
    const config = this.#server.config.of(REPLICATION_OPTIONS);
    config.onChange("min-replicas-to-acknowledge", () => {
      this.#configureGate();
      return null;
    });
    config.onChange([EXPORT_FORMAT], () => {
      this.#replicas.resyncRedis("json-export-format has changed");
      return null;
    });
    config.onChange("repl-backlog-size", () => {
      this.output.backlog?.resize(config.values.replBacklogSize);
      return null;
    });
  }

  /** A failover by command begins, or ends: this server is a replica then, or it was given up. */
  #traceFailover(hasBegun: boolean): void {
    const nowMs = this.#server.clock.monotonicMs();
    if (hasBegun) {
      this.#failoverMs = nowMs;
      return;
    }
    this.#server.trace.tracer?.noteWork(
      "failover",
      nowMs - this.#failoverMs,
      this.master === undefined ? "aborted" : undefined,
    );
  }

  /** Where the data stand, for whoever starts with them later. */
  #position(): ReplicationPosition | undefined {
    // Questions that are due come before whatever follows.
    this.output.askNow();
    const position = this.follower.settledPosition;
    // A replica keeps the position that it has loaded, even before it has a backlog.
    const { isReplica } = this.follower;
    const isCounted = this.output.backlog !== undefined ||
      isReplica && this.output.offset > 0;
    if (!isCounted || position === undefined) return undefined;
    const { db } = isReplica ? this.follower : this.output;
    const { emptiedJson } = this.#server.state;
    const { id, offset } = position;
    return { id, offset, db, ...emptiedJson && { emptiedJson } };
  }

  /** Nobody knows what streams have that are on disk only. */
  #hasNewStreams(): boolean {
    const { core, engine } = this.#server;
    return engine.evictsToDisk ||
      core.x.featureWasUsed(FEATURE_STREAM_8_8) !== 0;
  }

  /** The oldest form of Redis that has a place for all data, but for members that expire. */
  #neededForm(): RdbForm {
    const unfit = findUnfitKey(this.#server.keyspace, "redis-7.0");
    if (unfit === undefined) return "redis-7.0";
    return unfit.type.oldestServer?.form ?? "redis-7.4";
  }

  /** The reason why a replica of some kind cannot have the data, if there is any. */
  #problemOf({ form, content }: SnapshotRequest): string | undefined {
    if (form === "aikv" || content !== "all") return undefined;
    const unfit = findUnfitKey(this.#server.keyspace, form);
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
    const { history, offset, backlog } = this.output;
    return { id: history.id, previous: history.previous, offset, backlog };
  }

  /** The replicas, in the order in which they came. */
  get replicas(): readonly ReplicaFigures[] {
    // The second connection stands for a replica until the first reads the stream.
    const { links } = this.#replicas;
    if (links.length === 0) return links;
    const paired = new Set(links.map(({ traits }) => traits.snapshotClientId));
    return links.filter(({ traits, clientId }) =>
      !traits.isSnapshotChannel || !paired.has(clientId)
    );
  }

  /** Whether the client of an ID is sent data, be it by a second connection. */
  isReplica(clientId: number): boolean {
    return this.#replicas.get(clientId) !== undefined;
  }

  /** Undefined for a master. */
  get master(): MasterFigures | undefined {
    return this.follower.master;
  }

  get failover(): FailoverState {
    return this.#failover.state;
  }

  /** The replicas that `min-replicas-to-write` counts. */
  get goodReplicas(): number {
    return this.#replicas.goodCount;
  }

  // ------------------------------------------------------------ as a master

  /** The facts that the client has reported by REPLCONF, kept for its connection. */
  traitsOf(client: Client): ReplicaTraits {
    return this.#traits.getOrInsertComputed(client, () => new ReplicaTraits());
  }

  dumpFormOf(client: Client): number {
    return FORMS[requestedForm(this.traitsOf(client)) ?? "aikv"];
  }

  /** The client becomes a replica: it is sent data. */
  synchronize(call: Call, request: SyncRequest): void {
    const { client, reply } = call;
    const traits = this.traitsOf(client);
    const port = portOf(client);
    traits.isClusterBackup = request.kind === "sync" &&
      traits.listeningPort === 0 && requestedForm(traits) === undefined &&
      this.#server.config.values.clusterEnabled;
    if (
      this.master !== undefined && !this.#server.config.values.clusterEnabled &&
      this.#replicas.wouldHaveRedis(port, traits, request.kind === "sync") &&
      !this.follower.speakForRedis()
    ) {
      reply.error(
        "NOMASTERLINK Can't SYNC until my master has been notified of a Redis replica",
      );
      return;
    }
    // The batch that is being written belongs to the data as they are.
    this.#server.effects.close();
    client.isReplica = true;
    if (
      request.kind === "psync" &&
      this.#replicas.resume(port, traits, request.id, request.offset - 1)
    ) return;
    const values = this.#options;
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

  /** A replica has executed, and its disk has, everything up to these offsets. */
  acknowledge(client: Client, offset: number, syncedOffset?: number): void {
    this.#replicas.acknowledge(client.id, offset, syncedOffset);
  }

  /**
   * The client's blocked command ends, as after its timeout, when replicas have got as far
   * as `isDone` says. They are asked at once how far they are.
   */
  awaitCopies(client: Client, isDone: () => boolean): void {
    this.#awaitedCopies.add(client, isDone);
    this.#replicas.requestAcknowledgements();
  }

  /** Hands the master's role over to a replica, or says what prevents that. */
  beginFailover(request: FailoverRequest): string | undefined {
    return this.#failover.begin(request);
  }

  /** Continues as the master; false if no failover is in progress. */
  abortFailover(): boolean {
    if (this.failover === "no-failover") return false;
    this.#failover.abort("Failover manually aborted");
    return true;
  }

  /** Replies of a master wait for replicas, if that is asked for. */
  #configureGate(): void {
    this.#acknowledged.configure(
      this.#options.minReplicasToAcknowledge,
      !this.#server.state.followsMaster,
    );
  }

  #noteProgress(): void {
    this.#acknowledged.update();
    this.#countGoodReplicas();
    this.#awaitedCopies.check();
    // Not within the turn of the replica, whose connection may be closed then.
    if (this.failover !== "no-failover") {
      queueMicrotask(() => this.#failover.check());
    }
  }

  #countGoodReplicas(): void {
    if (this.#options.minReplicasToWrite > 0) this.#server.updateAdmission();
  }

  isRelay(client: Client): boolean {
    return this.traitsOf(client).isRelay;
  }

  unsentBytesOf({ id }: Client): number | undefined {
    return this.replicas.find(({ clientId }) => clientId === id)?.pendingBytes;
  }

  noteWritten(client: Client): void {
    client.writtenOffset = this.output.offset;
  }

  get hasRedisReplicas(): boolean {
    return this.#replicas.hasRedis;
  }

  noteForeign(form: RdbForm): void {
    this.output.noteForeign(form);
  }

  refuseUnfit(): void {
    this.#replicas.refuseUnfit();
  }

  /** Gives the history of the data another name: nobody can go on from it. */
  changeId(): void {
    this.output.begin();
  }

  // --------------------------------------------------------------- start-up

  /** The data are loaded, and stood there when they were saved, if that is known. */
  start(position: ReplicationPosition | undefined): void {
    const stream = this.output;
    this.follower.guard.start();
    this.#server.state.emptiedJson = position?.emptiedJson;
    // Some versions of Redis write -1 where the position is not to be trusted.
    if (position === undefined || position.db < 0) {
      if (this.master === undefined) stream.close();
    } else if (this.master !== undefined) this.follower.start(position);
    else {
      stream.open();
      stream.descend(position.id, position.offset);
      this.follower.guard.noteRestart(position);
    }
    const { repair } = this.#server.get(Storage);
    if (this.master === undefined && repair.isRepaired) {
      stream.begin();
      repair.clear();
    }
    this.#configureGate();
  }

  /** Keys that clients of a replica gave an expiry, which the master knows nothing of. */
  get ownExpiries(): number {
    return this.#server.localExpiries.count;
  }

  /** To be called at each run of the server's cron: ends what has waited long enough. */
  check(): void {
    this.#countMemory();
    this.#awaitedCopies.check();
    this.#failover.check();
  }

  /** Calls `cron` if a second has passed since the last time. */
  cronIfDue(): void {
    const { nowMs } = this.#server.turns;
    if (Math.abs(nowMs - this.#lastCronMs) < CRON_MS) return;
    this.#lastCronMs = nowMs;
    this.cron();
  }

  /** As in Redis, what slow replicas need beyond the backlog's size is not counted. */
  #countMemory(): void {
    const { keyspace } = this.#server;
    const { backlog } = this.output;
    const bytes = backlog === undefined
      ? 0
      : Math.min(backlog.heldBytes, backlog.sizeBytes);
    if (bytes === keyspace.backlogBytes) return;
    keyspace.backlogBytes = bytes;
    this.#server.limitLane(0);
  }

  /** To be called once a second. */
  cron(): void {
    const { pause } = this.#server;
    // A ping during a handover would leave this copy ahead of its successor's.
    const isHeldByShard = pause.mode !== undefined && !pause.holdsStream;
    this.follower.cron();
    this.#replicas.cron(
      !this.follower.isReplica,
      this.failover !== "no-failover" || isHeldByShard,
    );
    // Replicas that are silent for too long do not count any more.
    this.#countGoodReplicas();
  }
}
