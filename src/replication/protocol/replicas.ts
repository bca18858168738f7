/**
 * The replicas of this server: who may go on where it was, who needs a full sync
 * and when that begins, how far each of them is.
 */

import { REDIS_REPLICA_WARNING } from "./announced_types.ts";
import type { OutputLimit } from "../../base/output_limit.ts";
import type { SetTimer, Yield } from "../../base/platform.ts";
import {
  FileSync,
  type FullSync,
  type FullSyncParts,
  type SnapshotRequest,
  SocketSync,
} from "./full_sync.ts";
import { GroupCommit } from "./group_commit.ts";
import { NO_ID } from "./history.ts";
import type { ReplicaTraits } from "./replica.ts";
import { type FormParts, ReplicaForms } from "./replica_forms.ts";
import { ReplicaLink, type ReplicaPort } from "./replica_link.ts";
import { PING, type ReplicationStream } from "./stream.ts";

const encoder = new TextEncoder();
const NEWLINE = encoder.encode("\n");
const GETACK = "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n";

/** Within this time a Redis that has gone mostly comes back, and goes on where it was. */
const REDIS_AWAY_MS = 60_000;

/** Options that masters obey; read whenever they matter. Times in seconds. */
export interface MasterSettings {
  readonly replDisklessSync: boolean;
  readonly replDisklessSyncDelay: number;
  readonly replDisklessSyncMaxReplicas: number;
  readonly replTimeout: number;
  readonly replPingReplicaPeriod: number;
  readonly replBacklogTtl: number;
  readonly replBacklogSize: number;
  readonly minReplicasMaxLag: number;
  readonly minReplicasToAcknowledge: number;
  readonly clusterEnabled: boolean;
  readonly clientOutputBufferLimit: { readonly replica: OutputLimit };
}

/** Answers to replicas that asked for data. */
export interface SyncCounters {
  full: number;
  partial: number;
  partialRefused: number;
}

/** Dependencies of {@linkcode Replicas}. */
export interface ReplicasParts extends FullSyncParts, FormParts {
  readonly stream: ReplicationStream;
  readonly settings: MasterSettings;
  readonly setTimer: SetTimer;
  readonly afterWaitingEvents: Yield;
  readonly counters: SyncCounters;
  /** Whether a snapshot cannot be begun, as another is under way. */
  isSnapshotBusy(): boolean;
  /** The reason why a replica of this kind cannot have the data, if there is any. */
  problemOf(request: SnapshotRequest): string | undefined;
  /** Whether there are search definitions, which only an AiKv takes. */
  hasSearch(): boolean;
  /** Whether nothing is to be added to the stream but effects. */
  isQuiet(): boolean;
  /** A client is closed for what it has not taken. */
  noteBeyondLimit(link: ReplicaLink): void;
  /** Replicas have come, gone, or got further. */
  onChange(): void;
}

/** Admits replicas, starts their syncs and tracks their offsets. */
export class Replicas {
  readonly groupCommit: GroupCommit;
  readonly #parts: ReplicasParts;
  readonly #links = new Map<number, ReplicaLink>();
  /** Full syncs that are under way. */
  readonly #syncs = new Set<FullSync>();
  readonly #forms: ReplicaForms;
  #seconds = 0;
  /** Acknowledgements are to be asked for as soon as that may be. */
  #isRequestLate = false;
  #aloneSinceMs: number;
  /** When the last replica went that is a Redis. */
  #redisLeftMs = -Infinity;

  constructor(parts: ReplicasParts) {
    this.#parts = parts;
    this.#aloneSinceMs = parts.clock.nowMs();
    this.#forms = new ReplicaForms(parts);
    const { clock, setTimer, afterWaitingEvents, stream } = parts;
    this.groupCommit = new GroupCommit({
      clock,
      setTimer,
      afterWaitingEvents,
      offset: () => stream.backlog?.end ?? 0,
      send: () => this.#pump(),
    });
    stream.onGrown = () => {
      if (this.#links.size > 0) this.groupCommit.noteGrown();
    };
    stream.onMissed = () => this.#lose();
  }

  /** In the order in which they came. */
  get links(): readonly ReplicaLink[] {
    return [...this.#links.values()];
  }

  get(clientId: number): ReplicaLink | undefined {
    return this.#links.get(clientId);
  }

  get count(): number {
    return this.#links.size;
  }

  // ---------------------------------------------------------------- beginning

  /**
   * A replica asks to go on behind what it has. `offset` counts what it has; true
   * if it is sent the rest.
   */
  resume(
    port: ReplicaPort,
    traits: ReplicaTraits,
    id: string,
    offset: number,
  ): boolean {
    const { log, stream } = this.#parts;
    const link = this.#newLink(port, traits, false);
    this.#forms.noteAsked(link);
    if (!this.#canResume(link, id, offset)) {
      if (id !== "?") this.#parts.counters.partialRefused++;
      return false;
    }
    const snapshot = this.#links.get(traits.snapshotClientId);
    // Behind a snapshot it is the rest of a full sync.
    if (snapshot === undefined) this.#parts.counters.partial++;
    stream.flush();
    const backlog = stream.backlog!;
    link.reserve(backlog, offset);
    link.state = snapshot === undefined ? "online" : "bg_transfer";
    link.form = snapshot?.form;
    // The stream stays for the first connection now.
    snapshot?.release();
    this.#add(link);
    const reply = traits.capabilities.has("psync2")
      ? `+CONTINUE ${stream.history.id}\r\n`
      : "+CONTINUE\r\n";
    link.sendAll(encoder.encode(reply)).then(
      () => link.startStream(),
      () => link.close(),
    );
    log.notice(
      `Partial resynchronization of ${link.name} accepted: it gets ${link.pendingBytes} bytes from offset ${
        offset + 1
      }.`,
    );
    return true;
  }

  #canResume(link: ReplicaLink, id: string, offset: number): boolean {
    const { log, stream, stream: { history, backlog } } = this.#parts;
    if (!history.includes(id, offset)) {
      log.notice(
        id === "?"
          ? `Full resync requested by replica ${link.name}`
          : history.endOf(id) !== undefined
          ? `Partial resynchronization not accepted: the replica asks for offset ${
            offset + 1
          }, but its history ends here at ${history.endOf(id)! + 1}`
          : `Partial resynchronization not accepted: unknown replication ID '${id}' (this server has '${history.id}' and '${
            history.previous?.id ?? NO_ID
          }')`,
      );
      return false;
    }
    const foreign = stream.foreignBehind(offset);
    if (foreign.some((needed) => !this.#forms.knows(link, needed))) {
      log.notice(
        `Partial resynchronization not accepted: replica ${link.name} does not support all commands in the backlog`,
      );
      return false;
    }
    if (
      backlog !== undefined && offset >= backlog.start &&
      offset <= stream.offset
    ) return true;
    log.notice(
      `Replica ${link.name} needs a full sync: the backlog lacks its position (offset ${
        offset + 1
      }).`,
    );
    if (offset > stream.offset) {
      log.warning(
        `Replica ${link.name} claims an offset that this master has not reached.`,
      );
    }
    return false;
  }

  /** A replica needs all data; what is in its way, if anything is, as an error text. */
  synchronize(
    port: ReplicaPort,
    traits: ReplicaTraits,
    isOldKind: boolean,
  ): string | undefined {
    const parts = this.#parts;
    const { log, stream, settings } = parts;
    const link = this.#newLink(port, traits, isOldKind);
    const problem = parts.problemOf(this.#requestOf(link));
    if (problem !== undefined) {
      log.warning(`Rejected replica ${link.name}: ${problem}`);
      return problem;
    }
    if (parts.hasSearch() && this.#isRedisServer(link)) {
      log.warning(REDIS_REPLICA_WARNING);
    }
    this.#parts.counters.full++;
    this.#add(link);
    if (stream.backlog === undefined) {
      stream.begin();
      stream.open();
      log.notice(
        `Replication backlog created, with the IDs '${stream.history.id}' and '${NO_ID}'`,
      );
    }
    const joinable = [...this.#syncs].find((sync) =>
      sync instanceof FileSync && sync.isJoinable &&
      isSame(sync.request, this.#requestOf(link)) &&
      sync.offset! >= stream.backlog!.start
    );
    if (joinable instanceof FileSync) {
      this.#reserve(link, joinable.offset!);
      link.form = joinable.request.form;
      joinable.join(link);
      log.notice("Waiting for end of BGSAVE for SYNC");
    } else if (this.#syncs.size > 0) {
      log.notice(
        "The full sync waits: the running snapshot is streamed to other replicas",
      );
    } else if (
      settings.replDisklessSync && traits.capabilities.has("eof") &&
      settings.replDisklessSyncDelay > 0 && !traits.isArchive
    ) log.notice("Delay next BGSAVE for diskless SYNC");
    else if (parts.isSnapshotBusy()) {
      log.notice(
        "The full sync waits for another background job to finish",
      );
    } else this.#startSync();
    return undefined;
  }

  #newLink(
    port: ReplicaPort,
    traits: ReplicaTraits,
    isOldKind: boolean,
  ): ReplicaLink {
    const { clock } = this.#parts;
    return new ReplicaLink(port, traits, isOldKind, () => clock.nowMs());
  }

  #add(link: ReplicaLink): void {
    this.#links.set(link.clientId, link);
    this.#parts.onChange();
  }

  /** The client of a replica is closed. */
  remove(clientId: number): void {
    const link = this.#links.get(clientId);
    if (link === undefined) return;
    this.#links.delete(clientId);
    if (this.#isRedisServer(link)) {
      this.#redisLeftMs = this.#parts.clock.nowMs();
    }
    if (link.traits.isSnapshotChannel) {
      // It was a replica's second connection: now the first must tell how it is.
      for (const first of this.#links.values()) {
        if (first.traits.snapshotClientId === clientId) first.excuse();
      }
    }
    link.forget();
    for (const sync of this.#syncs) sync.remove(link);
    if (this.#links.size === 0) this.#aloneSinceMs = this.#parts.clock.nowMs();
    this.#parts.onChange();
  }

  /**
   * Whether some replica reads the stream that is a Redis, or will go on with it: it
   * has only just gone.
   */
  get hasRedis(): boolean {
    for (const link of this.#links.values()) {
      if (this.#isRedisServer(link)) return true;
    }
    return this.#parts.clock.nowMs() - this.#redisLeftMs < REDIS_AWAY_MS;
  }

  /** Whether it is a Redis, or passes the stream on to one. */
  #isRedisServer(link: ReplicaLink): boolean {
    const { capabilities, isSnapshotOnly } = link.traits;
    return !link.isTool && !isSnapshotOnly &&
      (!this.#forms.isAikv(link) || capabilities.has("for-redis"));
  }

  /** `hasRedis` if a replica of these traits comes, too. */
  wouldHaveRedis(
    port: ReplicaPort,
    traits: ReplicaTraits,
    isOldKind: boolean,
  ): boolean {
    return this.hasRedis ||
      this.#isRedisServer(this.#newLink(port, traits, isOldKind));
  }

  /** Form and content of the snapshot that a replica can use. */
  #requestOf(link: ReplicaLink): SnapshotRequest {
    const { content, isSnapshotChannel } = link.traits;
    const isDirect = isSnapshotChannel || content !== "all";
    return { form: this.#forms.formOf(link), content, isDirect };
  }

  /** Closes replicas that cannot hold the data any more; the next try tells them why. */
  refuseUnfit(): void {
    for (const link of this.links) {
      const problem = this.#parts.problemOf(this.#requestOf(link)) ??
        (this.#forms.isInDoubt(link)
          ? "a full sync is needed to confirm that its Redis version supports the data"
          : undefined);
      if (problem === undefined) continue;
      this.#parts.log.warning(`Disconnecting replica ${link.name}: ${problem}`);
      link.close();
    }
  }

  /** Forces a full sync of the replicas that are a Redis: they hold data in another form. */
  resyncRedis(reason: string): void {
    if (!this.hasRedis) return;
    const { log, stream } = this.#parts;
    stream.requireForm("aikv");
    // Moves the stream past that offset.
    this.requestAcknowledgements();
    for (const link of this.links) {
      if (!this.#isRedisServer(link) || this.#forms.isAikv(link)) continue;
      log.notice(
        `Disconnecting replica ${link.name} to force a full sync: ${reason}`,
      );
      link.close();
    }
  }

  /** Disconnects all: what they have does not lead to what there is now. */
  disconnectAll(): void {
    for (const link of this.links) link.close();
  }

  /** Effects are lost for lack of memory: nobody can go on from here. */
  #lose(): void {
    const { log, stream } = this.#parts;
    log.warning(
      "Out of memory for the replication stream: replicas need a full sync",
    );
    stream.begin();
    stream.restart(stream.offset);
    this.disconnectAll();
  }

  // --------------------------------------------------------------- full syncs

  /** Begins a snapshot for those who have waited and want the same. */
  #startSync(): void {
    const waiting = this.links.filter((link) => !this.#isServed(link));
    if (waiting.length === 0) return;
    const parts = this.#parts;
    const { log, settings } = parts;
    const request = this.#requestOf(waiting[0]);
    const links = waiting.filter((link) =>
      isSame(this.#requestOf(link), request)
    );
    const isDiskless = (settings.replDisklessSync || request.isDirect) &&
      links.every(({ traits }) => traits.capabilities.has("eof"));
    log.notice(
      `Starting BGSAVE for SYNC with target: ${
        isDiskless ? "replicas sockets" : "disk"
      }`,
    );
    const kind = isDiskless ? SocketSync : FileSync;
    for (const link of links) link.form = request.form;
    const sync: FullSync = new kind(parts, links, request, {
      onFixed: () => this.#fix(sync),
      onDelivered: (link) => this.#delivered(link, isDiskless),
    });
    this.#syncs.add(sync);
    sync.run().catch((error) => {
      log.warning(`BGSAVE for replication failed: ${error.message}`);
      const text = encoder.encode(
        "-ERR BGSAVE failed, replication can't continue\r\n",
      );
      for (const link of [...sync.links]) {
        link.sendAll(text).catch(() => {}).then(() => link.close());
      }
    }).finally(() => {
      this.#syncs.delete(sync);
      this.#parts.onChange();
    });
  }

  /** The snapshot is of now: the stream from here on belongs to it. */
  #fix(sync: FullSync): number {
    const { stream } = this.#parts;
    stream.flush();
    stream.unselect();
    const { offset } = stream;
    for (const link of sync.links) this.#reserve(link, offset);
    return offset;
  }

  #reserve(link: ReplicaLink, offset: number): void {
    const { backlog } = this.#parts.stream;
    const { isSnapshotOnly, isSnapshotChannel } = link.traits;
    if (!isSnapshotOnly || isSnapshotChannel) link.reserve(backlog!, offset);
  }

  #isServed(link: ReplicaLink): boolean {
    if (link.state !== "wait_bgsave") return true;
    return [...this.#syncs].some((sync) => sync.links.has(link));
  }

  /** A replica has been sent the whole snapshot. */
  #delivered(link: ReplicaLink, isDiskless: boolean): void {
    this.#forms.noteSent(link);
    if (link.isClosed) return;
    const { log } = this.#parts;
    if (link.traits.isSnapshotOnly) {
      log.notice(
        `Disconnecting ${link.name}, which asked only for the snapshot and has received it`,
      );
      // It waits for nothing more, and is given time to notice that this was the end.
      link.state = "send_bulk";
      if (!isDiskless) link.close();
      return;
    }
    link.state = "online";
    link.excuse();
    log.notice(`Synchronization with replica ${link.name} succeeded`);
    // It finds the mark only if nothing stands behind it.
    if (isDiskless) link.awaitsAcknowledgement = true;
    else link.startStream();
    this.#parts.onChange();
  }

  // ------------------------------------------------------------------ running

  #pump(): void {
    for (const link of this.#links.values()) {
      this.#checkLimit(link);
      link.pump();
    }
  }

  /** Closes a replica that is too far behind; a limit below the backlog is none. */
  #checkLimit(link: ReplicaLink): void {
    const { settings, clock, noteBeyondLimit } = this.#parts;
    const bytes = link.pendingBytes;
    if (bytes < settings.replBacklogSize) return;
    const limit = settings.clientOutputBufferLimit.replica;
    if (link.limit.isBeyond(bytes, limit, clock.nowMs())) noteBeyondLimit(link);
  }

  /** A replica has executed, and its disk has, everything up to these offsets. */
  acknowledge(clientId: number, offset: number, syncedOffset?: number): void {
    const link = this.#links.get(clientId);
    if (link === undefined) return;
    // It has the snapshot that came by its second connection.
    if (link.state === "bg_transfer") link.state = "online";
    if (offset > link.offset) link.offset = offset;
    this.#forms.noteLoaded(link);
    if (syncedOffset !== undefined && syncedOffset > link.syncedOffset) {
      link.syncedOffset = syncedOffset;
    }
    if (link.awaitsAcknowledgement) link.startStream();
    this.#parts.onChange();
  }

  /** Has all replicas acknowledge what they have, once for all who ask in a round. */
  requestAcknowledgements(): void {
    this.#isRequestLate = this.#parts.isQuiet();
    if (this.#isRequestLate || this.#links.size === 0) return;
    // Somebody waits: it is sent at once.
    this.groupCommit.hurry();
    this.#parts.stream.ask(GETACK);
  }

  /** To be called when the stream may be added to again. */
  endQuiet(): void {
    if (this.#isRequestLate) this.requestAcknowledgements();
  }

  /** Offset that so many replicas, those furthest ahead, have acknowledged. */
  offsetOf(count: number): number {
    const offsets = this.links.filter(({ state }) => state === "online")
      .map(({ offset }) => offset).sort((a, b) => b - a);
    return offsets[count - 1] ?? -1;
  }

  /** Replicas that have been heard lately. */
  get goodCount(): number {
    const { clock, settings } = this.#parts;
    const latestMs = clock.nowMs() - (settings.minReplicasMaxLag + 1) * 1000;
    let count = 0;
    for (const { state, heardMs } of this.#links.values()) {
      if (state === "online" && heardMs > latestMs) count++;
    }
    return count;
  }

  /**
   * To be called once a second. `isQuiet`: nothing is to be added to the stream,
   * as a replica is about to take over.
   */
  cron(isMaster: boolean, isQuiet: boolean): void {
    const { settings, stream } = this.#parts;
    this.#seconds++;
    if (
      isMaster && !isQuiet && this.#links.size > 0 &&
      this.#seconds % settings.replPingReplicaPeriod === 0
    ) stream.write(PING);
    for (const link of this.links) this.#lookAfter(link);
    if (isMaster) this.#closeStream();
    if (this.#syncs.size === 0 && !this.#parts.isSnapshotBusy()) {
      if (this.#isSyncDue()) this.#startSync();
    }
  }

  #lookAfter(link: ReplicaLink): void {
    const { log, clock, settings } = this.#parts;
    const nowMs = clock.nowMs();
    const timeoutMs = settings.replTimeout * 1000;
    // A second connection is looked after in its own right.
    if (this.#links.has(link.traits.snapshotClientId)) return;
    if (link.state === "online" || link.state === "bg_transfer") {
      if (link.isOldKind || nowMs - link.heardMs <= timeoutMs) return;
      log.warning(
        `Disconnecting timedout replica (streaming sync): ${link.name}`,
      );
      link.close();
      return;
    }
    const sync = [...this.#syncs].find(({ links }) => links.has(link));
    if (link.state === "wait_bgsave" && !(sync instanceof SocketSync)) {
      // So it knows that this side is alive.
      link.port.send(NEWLINE).catch(() => {});
    } else if (
      link.sendingSinceMs !== 0 && nowMs - link.sendingSinceMs > timeoutMs
    ) {
      log.warning(`Disconnecting timedout replica (full sync): ${link.name}`);
      link.close();
    }
  }

  /** A master that nobody has followed for long forgets the stream. */
  #closeStream(): void {
    const { log, clock, settings, stream } = this.#parts;
    const { replBacklogTtl, minReplicasToAcknowledge } = settings;
    if (
      this.#links.size > 0 || stream.isHeld || replBacklogTtl === 0 ||
      // A shard commits its writes by their offsets in it, even without replicas.
      settings.clusterEnabled ||
      // Replies wait until replicas have read what is in it.
      minReplicasToAcknowledge > 0 || stream.backlog === undefined ||
      clock.nowMs() - this.#aloneSinceMs <= replBacklogTtl * 1000
    ) return;
    // Changes from here on are in no backlog: nobody may go on over them.
    stream.begin();
    stream.close();
    log.notice(
      `Replication backlog freed: there has been no replica for ${replBacklogTtl} seconds.`,
    );
  }

  #isSyncDue(): boolean {
    const { clock, settings } = this.#parts;
    const waiting = this.links.filter((link) => !this.#isServed(link));
    if (waiting.length === 0) return false;
    if (!settings.replDisklessSync) return true;
    const max = settings.replDisklessSyncMaxReplicas;
    const longestMs = clock.nowMs() -
      Math.min(...waiting.map(({ askedMs }) => askedMs));
    return (max > 0 && waiting.length >= max) ||
      longestMs >= settings.replDisklessSyncDelay * 1000;
  }
}

function isSame(a: SnapshotRequest, b: SnapshotRequest): boolean {
  return a.form === b.form && a.content === b.content &&
    a.isDirect === b.isDirect;
}
