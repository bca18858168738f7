/**
 * The server as a replica: whose data it has, the link to its master, and what
 * changes with the role.
 */

import { clientPortOf } from "../../base/address.ts";
import { assert } from "../../base/assert.ts";
import { ConnectError } from "../../base/connect_error.ts";
import type { Stream } from "../../base/interfaces.ts";
import { VALKEY_VERSION } from "../../base/version.ts";
import { Client } from "../../framework/client.ts";
import * as errors from "../../framework/errors.ts";
import type { ReplicationPosition, Watermark } from "../../persistence/mod.ts";
import type { RepairState } from "../../persistence/node/repair_state.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { TlsFileError, tlsTarget } from "../../server/clients/tls_files.ts";
import { silentPort } from "../../server/execution/silent_port.ts";
import type { Server } from "../../server/server.ts";
import { REPLICATION_OPTIONS } from "../options.ts";
import {
  type Copy,
  type DirectedCopy,
  type Direction,
  type Introduction,
  LinkLost,
  type Log,
  type MasterAddress,
  MasterLink,
  type MasterLinkOptions,
  type Position,
  ReconnectBackoff,
  type Replicas,
  type ReplicationStream,
  type Takeover,
  type Transfer,
} from "../protocol/mod.ts";
import type { MasterFigures } from "./figures.ts";
import { MasterStream } from "./master_stream.ts";
import { SnapshotIntake } from "./snapshot_intake.ts";
import { SyncGuard } from "./sync_guard.ts";

/** A place in the history, and the position of its effects. */
interface Mark {
  readonly offset: number;
  readonly position: number;
}

/** A Redis that has been told to wait comes back within this time. */
const REDIS_WAIT_MS = 60_000;

/** Changes the role of the server, and keeps its link to the master. */
export class Follower implements Copy {
  /** Called when a master has become a replica, or a replica a master. */
  onRoleChange: () => void = () => {};
  readonly guard: SyncGuard;
  readonly #server: Server;
  readonly #watermark: Watermark;
  readonly #repair: RepairState;
  readonly #log: Log;
  readonly #stream: ReplicationStream;
  readonly #replicas: Replicas;
  readonly #masterStream: MasterStream;
  readonly #intake: SnapshotIntake;
  /** In a cluster each attempt is a link of its own. */
  readonly #directedBackoff = new ReconnectBackoff();
  /** The master has been told that a Redis reads the stream behind this server. */
  #hasToldOfRedis = false;
  /** When one last asked for it; Unix time. */
  #redisAskedMs = -Infinity;
  #toldPort = 0;
  #link: MasterLink | undefined = undefined;
  /** The master as CLIENT LIST shows it. */
  #client: Client | undefined = undefined;
  /** Database that the stream has selected. */
  #db = 0;
  /** The data are what the history says up to the offset. */
  #isWhole = true;
  /** How much of the history the disk has. */
  #syncedOffset = 0;
  /** Place that the disk had not reached when the master was last told. */
  #awaitedSync: Mark | undefined = undefined;

  constructor(server: Server, stream: ReplicationStream, replicas: Replicas) {
    const log = server.log.replication;
    this.#server = server;
    this.#watermark = server.get(Storage).watermark;
    this.#repair = server.get(Storage).repair;
    // The read that has found it may belong to a command of the stream.
    this.#repair.onCorruption = () =>
      server.afterWaitingEvents(() => {
        if (this.isRepaired && this.#link?.state === "connected") {
          this.#link.reconnect();
        }
      });
    this.#log = log;
    this.#stream = stream;
    this.#replicas = replicas;
    this.guard = new SyncGuard(server, stream);
    this.#intake = new SnapshotIntake(server);
    this.#masterStream = new MasterStream(server, stream, replicas);
    this.#masterStream.onBroken = (reason) => {
      log.warning(
        `Cannot apply the replication stream from the master: ${reason}`,
      );
      this.#isWhole = false;
      this.#link?.reconnect();
    };
    // The master tells clients the port that it has heard in the handshake.
    server.events.on("portsChanged", () => {
      const isStale = server.cluster && this.#toldPort !== this.#ownPort;
      if (isStale && this.#link?.state === "connected") this.#link.reconnect();
    });
    const { replicaof } = server.config.values;
    if (replicaof === null) return;
    stream.isWriting = false;
    this.#become(replicaof);
  }

  // ----------------------------------------------------------------- figures

  get isReplica(): boolean {
    return this.#link !== undefined;
  }

  /** Undefined for a master. */
  get master(): MasterFigures | undefined {
    const link = this.#link;
    if (link === undefined) return undefined;
    const { transfer, silentMs } = link;
    const { cluster, config: { values: { tlsReplication } } } = this.#server;
    const { host, port } = link.address;
    return {
      host,
      port: cluster?.bus.portAt(link.address, tlsReplication) ?? port,
      state: link.state,
      offset: this.#stream.offset,
      readOffset: this.#masterStream.readOffset,
      silentMs: link.state === "connected" ? silentMs : undefined,
      downMs: link.downMs,
      held: link.held,
      history: link.history,
      refusal: this.guard.refusal,
      sync: link.state !== "sync" ? undefined : {
        totalBytes: transfer?.totalBytes ?? 0,
        readBytes: transfer?.readBytes ?? 0,
        silentMs: silentMs ?? 0,
      },
    };
  }

  /** Database that the stream has selected. */
  get db(): number {
    return this.#client?.db ?? this.#db;
  }

  // -------------------------------------------------------------------- role

  /** Follows a master from now on. Its stream begins where the data stand, if it can. */
  follow(address: MasterAddress, takeover?: Takeover): void {
    const { host, port } = address;
    const wasMaster = this.#link === undefined;
    this.#link?.close();
    if (wasMaster) {
      this.#log.notice(
        "Keeping this server's replication ID and offset, to ask the new master for a partial resync.",
      );
    }
    this.#disconnectBlocked(address);
    this.#become(address, { takeover });
    this.guard.reset(true);
    if (wasMaster) this.onRoleChange();
    this.#server.updateAdmission();
    this.#server.config.assign("replicaof", [host, String(port)]);
    this.#log.notice(`Connecting to MASTER ${host}:${port}`);
    this.#whenSettled(this.#link!, (link) => link.open());
  }

  #become(address: MasterAddress, options: MasterLinkOptions = {}): void {
    const server = this.#server;
    const { values } = server.config.of(REPLICATION_OPTIONS);
    this.#link = new MasterLink(
      {
        clock: server.clock,
        log: this.#log,
        copy: this,
        connect: (to, timeoutMs) => this.#connect(to, timeoutMs),
        introduction: () => this.#introduction(),
        timeoutMs: () => values.replTimeout * 1000,
        heldBytesMax: () =>
          values.replicaFullSyncBufferLimit ||
          values.clientOutputBufferLimit.replica.hardBytes,
        onChange: () => server.updateAdmission(),
      },
      address,
      { ...options, previous: this.#link },
    );
    server.state.followsMaster = true;
  }

  /**
   * Is a replica from now on that takes nothing, until it is directed to: see
   * `followDirected`.
   *
   * @param address the master as INFO shows it; the port is 0 if there is none
   */
  rest(address: MasterAddress): void {
    const wasMaster = this.#link === undefined;
    this.#link?.close();
    if (wasMaster) this.#disconnectBlocked(address);
    this.#become(address);
    this.#link!.halt(true);
    if (!wasMaster) return;
    this.onRoleChange();
    // Nobody is to take what this server may be alone with.
    this.#replicas.disconnectAll();
    this.#server.updateAdmission();
    this.#whenSettled(this.#link!, () => {});
  }

  /** Takes what it is told to from a master, once. It has to be a replica. */
  followDirected(address: MasterAddress, direction: Direction): void {
    assert(this.#link !== undefined, "a master is directed to follow");
    this.#link.close();
    this.#become(address, { direction, backoff: this.#directedBackoff });
    this.#whenSettled(this.#link, (link) => link.open());
  }

  /**
   * The writes of a transaction belong to this server's history, and so come before
   * the end of it.
   */
  #whenSettled(link: MasterLink, begin: (link: MasterLink) => void): void {
    const { effects, afterWaitingEvents } = this.#server;
    if (this.#link !== link) return;
    if (effects.isInTransaction) {
      afterWaitingEvents(() => this.#whenSettled(link, begin));
      return;
    }
    effects.close();
    this.#stream.isWriting = false;
    begin(link);
  }

  async #connect(
    { host, port, busPort = 0 }: MasterAddress,
    timeoutMs: number,
  ): Promise<Stream> {
    const { cluster, files, network, config: { values } } = this.#server;
    try {
      const secure = cluster?.bus.connect({ host, port, busPort }, timeoutMs);
      if (secure !== undefined) return await secure;
      const target = values.tlsReplication
        ? tlsTarget(files, values, host, port)
        : { kind: "tcp" as const, host, port };
      return await network.connect(target, timeoutMs);
    } catch (error) {
      if (error instanceof TlsFileError || error instanceof ConnectError) {
        throw new LinkLost(error.message);
      }
      throw error;
    }
  }

  get #ownPort(): number {
    const { values } = this.#server.config.of(REPLICATION_OPTIONS);
    return values.replicaAnnouncePort ||
      clientPortOf(values, values.tlsReplication);
  }

  #introduction(): Introduction {
    const { clock, config } = this.#server;
    const { values } = config.of(REPLICATION_OPTIONS);
    this.#hasToldOfRedis = this.#replicas.hasRedis ||
      clock.nowMs() - this.#redisAskedMs < REDIS_WAIT_MS;
    return {
      user: values.masteruser,
      password: values.masterauth,
      ...this.#server.cluster?.login,
      port: this.#toldPort = this.#ownPort,
      address: values.replicaAnnounceIp,
      version: VALKEY_VERSION,
      hasChannel: values.dualChannelReplicationEnabled,
      hasRedis: this.#hasToldOfRedis,
    };
  }

  /**
   * A Redis is about to read the stream that this server passes on. False if the master
   * did not know that: it is told now, by a new connection, and the Redis has to wait.
   */
  speakForRedis(): boolean {
    this.#redisAskedMs = this.#server.clock.nowMs();
    if (this.#hasToldOfRedis) return true;
    this.#link?.reconnect();
    return false;
  }

  /** Clients that wait for keys would wait for what only a master serves. */
  #disconnectBlocked({ host, port }: MasterAddress): void {
    const { clusterEnabled } = this.#server.config.values;
    for (const client of this.#server.clients.all()) {
      const { wait } = client;
      if (wait?.state !== "blocked") continue;
      const isRedirected = client.followsRedirects && !clusterEnabled;
      wait.unblock(
        "demotion",
        isRedirected ? errors.redirect(host, port) : undefined,
      );
      if (client.wait !== wait && !isRedirected) {
        client.port.closeAfterReply();
      }
    }
  }

  /**
   * Becomes a master with the data that are there.
   *
   * @param historyId name of the history that it begins; a random one if there is none
   */
  promote(historyId?: string): void {
    const link = this.#link;
    if (link === undefined) return;
    const server = this.#server;
    link.close();
    this.#link = undefined;
    this.guard.reset(false);
    server.config.assign("replicaof", ["no", "one"]);
    // A sync may have failed. One that is still loading ends by itself.
    if (!server.state.isLoading) {
      server.get(Storage).appendOnly.control.endReplacement();
    }
    const stream = this.#stream;
    if (this.#isWhole && !this.isRepaired) stream.branch(historyId);
    else {
      stream.begin(historyId);
      // The log records the new history only while there is a backlog.
      stream.open();
    }
    this.#repair.clear();
    this.#isWhole = true;
    stream.isWriting = true;
    // They are to learn the new history's name, and can go on at once.
    this.#replicas.disconnectAll();
    server.state.followsMaster = false;
    this.onRoleChange();
    server.updateAdmission();
  }

  /** `position` where it holds for the log, too: not while the stream is executed. */
  get settledPosition(): Position | undefined {
    return this.#masterStream.isSettled ? this.position : undefined;
  }

  /** The data that were loaded at the start stand there in the master's history. */
  start({ id, offset, db }: ReplicationPosition): void {
    this.#stream.history.replace(id);
    this.#stream.restart(offset);
    this.#db = db;
  }

  /** Takes nothing from the master, or goes on. */
  halt(isHalted: boolean): void {
    this.#link?.halt(isHalted);
  }

  /** To be called once a second. */
  cron(): void {
    this.#link?.cron();
    this.#masterStream.goOn();
  }

  /** Applies what was acknowledged on receipt; false while a command of that still runs. */
  applyAcknowledged(): boolean {
    return this.#masterStream.applyAcknowledged();
  }

  /** REPLCONF GETACK: tells the master how far this server is when it has executed that. */
  acknowledge(): void {
    queueMicrotask(() => this.#acknowledgeNow());
  }

  #acknowledgeNow(): void {
    this.#link?.acknowledge();
    const { effects } = this.#server;
    const { offset } = this.#stream;
    if (!this.#watermark.isLogged || this.#syncedOffset >= offset) return;
    this.#awaitedSync ??= { offset, position: effects.offset };
  }

  /** The disk may have got further: the master is told if somebody may wait for that. */
  noteSynced(): void {
    const awaited = this.#awaitedSync;
    if (awaited === undefined) return;
    if (!this.#watermark.covers(awaited.position)) return;
    this.#awaitedSync = undefined;
    this.#syncedOffset = Math.max(this.#syncedOffset, awaited.offset);
    queueMicrotask(() => this.#link?.acknowledge());
  }

  // -------------------------------------------------------------------- Copy

  get position(): Position | undefined {
    const { history, offset } = this.#stream;
    return this.#isWhole ? { id: history.id, offset } : undefined;
  }

  get isRepaired(): boolean {
    return this.#repair.isRepaired;
  }

  get syncedOffset(): number | undefined {
    const { effects } = this.#server;
    if (!this.#watermark.isLogged) return undefined;
    if (this.#watermark.covers(effects.offset)) {
      this.#syncedOffset = this.#stream.offset;
    }
    return this.#syncedOffset;
  }

  async replace(
    transfer: Transfer,
    position: Position,
    directed: DirectedCopy | undefined,
  ): Promise<void> {
    const stream = this.#stream;
    if (directed === undefined) {
      const link = this.#link!;
      await this.guard.admit(position, transfer, link);
      if (link.transfer !== transfer) throw new LinkLost("attempt cancelled");
    }
    const isSameHistory = stream.history.id === position.id;
    const onReplace = () => {
      // Nobody can go on from the old data.
      this.#isWhole = false;
      this.#replicas.disconnectAll();
      this.guard.beginEmpty();
      stream.close();
    };
    const { isInPlace = false, isBehind } = directed ?? {};
    const protect = () => this.guard.protect(position, isBehind);
    const options = { isSameHistory, isInPlace, protect, onReplace };
    const taking = this.#intake.take(transfer, options);
    this.#server.trace.follow("full sync", taking);
    this.#db = await taking.finally(() =>
      this.#server.stats.replicationInputBytes += transfer.readBytes
    );
    this.guard.noteReplaced(position);
    // Somebody may have chosen another master, or none, at the very end.
    if (this.#intake.isGivenUp) throw new LinkLost("attempt cancelled");
    stream.history.replace(position.id);
    stream.restart(position.offset);
    this.#syncedOffset = 0;
    this.#awaitedSync = undefined;
    this.#isWhole = true;
    this.#repair.clear();
    this.#server.get(Storage).appendOnly.writer.notePosition();
    this.#log.notice("MASTER <-> REPLICA sync: Finished with success");
  }

  /** Forgets all data. */
  async empty(): Promise<void> {
    this.#replicas.disconnectAll();
    await this.#intake.empty();
    this.#repair.clear();
    this.#isWhole = true;
  }

  begin(socket: Stream, id: string | undefined, direction?: Direction): void {
    const { core, clients, turns } = this.#server;
    const stream = this.#stream;
    if (id !== undefined && id !== stream.history.id) {
      this.#log.notice(`Master replication ID changed to ${id}`);
      stream.history.branch(id, stream.offset);
      // The new master may be another kind of server.
      this.#server.state.emptiedJson = undefined;
      // They are to learn the new name, and can go on at once.
      this.#replicas.disconnectAll();
    }
    this.guard.reset(false);
    // After a promotion the others can be served from it.
    stream.open();
    const { remoteAddress, localAddress, isUnix } = socket;
    const masterStream = this.#masterStream;
    const port = {
      ...silentPort(core),
      descriptor: socket.descriptor,
      close: () => this.#link?.reconnect(),
      resume: masterStream.goOn,
      queryBytes: () => masterStream.waitingBytes,
      inputBytes: () => masterStream.roomBytes,
      memoryBytes: () => masterStream.roomBytes,
      coreBytes: () => masterStream.roomBytes,
    };
    this.#client = clients.adopt((id) =>
      new Client(id, remoteAddress, localAddress, isUnix, turns.nowMs, port)
    );
    masterStream.begin(this.#client, this.#db, direction);
  }

  take(bytes: Uint8Array, count: number): ReturnType<MasterStream["take"]> {
    if (this.#client !== undefined) this.#client.netInputBytes += count;
    this.#server.stats.replicationInputBytes += count;
    return this.#masterStream.take(bytes, count);
  }

  end(): void {
    this.#intake.giveUp();
    this.applyAcknowledged();
    const client = this.#client;
    if (client === undefined) return;
    this.#client = undefined;
    this.#db = client.db;
    if (!this.#masterStream.end()) this.#isWhole = false;
    this.#server.clients.dismiss(client);
  }
}
