/**
 * The commands `run` and `snapshot`. Both archive the log of every shard and take its
 * snapshots. `snapshot` ends as soon as one point in time can be restored for all shards.
 */

import { randomId } from "../../../base/random_id.ts";
import { sleep } from "../../../base/sleep.ts";
import type { Endpoint } from "../../common/address.ts";
import { ServerError } from "../../common/server.ts";
import { count, megabytes } from "../../common/words.ts";
import type { Archive } from "../archive/archive.ts";
import type { Moment } from "../archive/objects.ts";
import { Ownership } from "../archive/ownership.ts";
import { planAt } from "../archive/plan.ts";
import { prune } from "../archive/retention.ts";
import { readTimeline } from "../archive/timeline.ts";
import { Damage, Interrupted, StorageError } from "../errors.ts";
import type { BackupParts } from "../parts.ts";
import type { Lock } from "../storage/storage.ts";
import { progressText, shardText, timeText } from "../words.ts";
import { Chain } from "./chain.ts";
import { Holds } from "./holds.ts";
import { Problems } from "./problems.ts";
import { type Previous, resume } from "./resumption.ts";
import { type CaptureParts, ShardLog } from "./shard_log.ts";
import { SnapshotUpload } from "./snapshot_upload.ts";
import { SourceGuard } from "./source_guard.ts";
import { type Shard, Topology } from "./topology.ts";
import { UserLog } from "./user_log.ts";

const TICK_MS = 100;
const HOLD_MS = 500;
const TOPOLOGY_MS = 500;
const USERS_MS = 500;
const LOCK_MS = 30_000;
/** A restore reads this far beyond its point, for slot migrations and transactions. */
const SETTLE_MS = 5000;
const PRUNE_MS_MAX = 3_600_000;
const SNAPSHOT_RETRY_MS = 2000;
/** A shard has left the cluster when so many answers in a row lack it. */
const ABSENCES_MAX = 6;
/** `snapshot` gives up on a problem after this long, and `run` on its last uploads. */
const PATIENCE_MS = 30_000;
const SHUTDOWN_MS = 10_000;
const FINDING = "Finding the masters";
const PRUNING = "Deleting expired objects";
const SAVING_USERS = "Backing up the ACL users";
const LOCKING = "Confirming the lock";

/** The settings of a backup. */
export interface BackupOptions {
  readonly from: Endpoint;
  readonly isContinuous: boolean;
  /** The first snapshots upload all chunks, also those that the archive has. */
  readonly isFull: boolean;
  /** The source is taken for that of the archive, whatever it says of itself. */
  readonly isAdopting: boolean;
  readonly intervalMs: number;
  readonly snapshotMs: number;
  readonly spoolBytes: number;
  /** Undefined: nothing is ever deleted. */
  readonly keepMs: number | undefined;
}

/** A shard that is being backed up. */
interface Member {
  readonly log: ShardLog;
  upload: SnapshotUpload | undefined;
  isFullDue: boolean;
  /** The monotonic time before which no snapshot begins. */
  retryMs: number;
  absences: number;
}

/** Backs up until it is done or interrupted. */
export async function backUp(
  parts: BackupParts,
  archive: Archive,
  options: BackupOptions,
): Promise<void> {
  const topology = new Topology(options.from, parts.connect);
  const shards = await topology.refresh(false);
  await archive.expectOwn();
  const lock = await archive.storage.lock(randomId(parts.platform.random));
  try {
    const archiveId = await archive.create(randomId(parts.platform.random));
    const timeline = await readTimeline(archive);
    const guard = new SourceGuard(
      await Ownership.read(archive, archiveId, timeline.runs),
      parts.connect,
    );
    await guard.admit(shards, options.isAdopting);
    const problems = new Problems(parts);
    const { previous, clocks, programMs } = await resume(
      parts,
      archive,
      timeline,
      shards,
      options.isContinuous,
      (text) => problems.log(text),
    );
    const capture: CaptureParts = {
      ...parts,
      archive,
      archiveId,
      guard,
      problems,
      clocks,
      programMs,
      intervalMs: options.isContinuous ? options.intervalMs : TICK_MS,
      spool: { freeBytes: options.spoolBytes },
    };
    await new Backup(capture, options, topology, lock).run(shards, previous);
  } finally {
    await lock.release();
  }
}

class Backup {
  readonly #parts: CaptureParts;
  readonly #options: BackupOptions;
  readonly #topology: Topology;
  readonly #lock: Lock;
  readonly #holds: Holds;
  readonly #users: UserLog;
  readonly #members = new Map<string, Member>();
  /** The latest moment that can be restored. */
  #restorable: Moment | undefined = undefined;
  /** Whether `#restorableMs` is as late as the stored logs reach. */
  #isRestorable = false;
  /** The monotonic time at which a snapshot was last in progress. */
  #busyMs: number;
  /** The program's time at which the last snapshot was complete. */
  #snapshotMs = 0;
  /** Whether every log had been read beyond that time at the last step. */
  #hasOutlasted = false;
  #isPruning = false;
  #isOver = false;
  /** An error of a background task that ends the backup. */
  #failure: { readonly error: unknown } | undefined = undefined;

  constructor(
    parts: CaptureParts,
    options: BackupOptions,
    topology: Topology,
    lock: Lock,
  ) {
    this.#parts = parts;
    this.#options = options;
    this.#topology = topology;
    this.#lock = lock;
    this.#busyMs = parts.platform.clock.monotonicMs();
    this.#holds = new Holds(parts, options.isContinuous);
    this.#users = new UserLog(parts);
  }

  get #logs(): ShardLog[] {
    return [...this.#members.values()].map(({ log }) => log);
  }

  /** The latest time of the current epoch that can be restored. */
  get #restorableMs(): number | undefined {
    const last = this.#restorable;
    return last?.epoch === this.#parts.clocks.epoch ? last.timeMs : undefined;
  }

  /** Whether every change can be restored. Until then, the logs of all shards are needed. */
  get #isIdle(): boolean {
    if (!this.#isRestorable || this.#isPruning) return false;
    const settledMs = (this.#restorableMs ?? 0) - SETTLE_MS;
    if (this.#users.changedMs >= settledMs) return false;
    return [...this.#members.values()].every(({ log: { chain }, upload }) =>
      upload === undefined && chain !== undefined &&
      chain.changedMs < settledMs &&
      chain.snapshots.every(({ timeMs }) => timeMs < settledMs)
    );
  }

  async run(shards: readonly Shard[], previous: Previous): Promise<void> {
    const { isInterrupted, problems } = this.#parts;
    const { isContinuous, keepMs } = this.#options;
    // They are stored first, so that every time that can be restored has them.
    await this.#saveUsers(shards).catch((error) =>
      problems.note(SAVING_USERS, error)
    );
    this.#repeat(
      SAVING_USERS,
      USERS_MS,
      () => this.#saveUsers(this.#logs.map(({ shard }) => shard)),
    );
    for (const shard of shards) this.#add(shard, previous.get(shard.id));
    this.#repeat(FINDING, TOPOLOGY_MS, () => this.#followTopology());
    this.#repeat(LOCKING, LOCK_MS, async () => {
      if (!this.#isIdle) await this.#lock.confirm();
    });
    const renewal = setInterval(() => this.#renewHolds(), HOLD_MS);
    if (isContinuous && keepMs !== undefined) {
      const periodMs = Math.min(PRUNE_MS_MAX, Math.max(1000, keepMs / 4));
      this.#repeat(PRUNING, periodMs, () => this.#prune(keepMs));
    }
    this.#renewHolds();
    try {
      while (!isInterrupted() && !this.#step()) await sleep(TICK_MS);
      await this.#finish();
    } finally {
      this.#isOver = true;
      clearInterval(renewal);
      // The holds of `run` stay, so that its next start continues the log.
      if (!isContinuous) await this.#holds.release();
    }
    if (this.#restorable === undefined) throw new Interrupted();
    problems.log(`Backed up until ${timeText(this.#restorable.timeMs)}`);
    if (!isContinuous && keepMs !== undefined) await this.#prune(keepMs);
  }

  /** Users belong to a node, and those of the first master stand for all. */
  async #saveUsers(shards: readonly Shard[]): Promise<void> {
    if (shards.length > 0) await this.#users.update(shards[0]);
  }

  #add(shard: Shard, previous?: Chain | string): void {
    const log = new ShardLog(this.#parts, shard, previous);
    this.#watch(log.done);
    const { isFull } = this.#options;
    const state = { upload: undefined, retryMs: 0, absences: 0 };
    this.#members.set(shard.id, { log, isFullDue: isFull, ...state });
    const verb = previous instanceof Chain ? "Continuing" : "Starting";
    this.#parts.problems.log(`${verb} the backup of ${shardText(shard.id)}`);
  }

  #watch(task: Promise<unknown>): void {
    task.catch((error) => this.#failure ??= { error });
  }

  /** Runs an activity again and again, with a pause before each time. */
  #repeat(activity: string, pauseMs: number, run: () => Promise<void>): void {
    const { problems } = this.#parts;
    this.#watch((async () => {
      for (await sleep(pauseMs); !this.#isOver; await sleep(pauseMs)) {
        await run().then(
          () => problems.clear(activity),
          (error) => problems.note(activity, error),
        );
      }
    })());
  }

  /** Starts the snapshots that are due; true when `snapshot` is done. */
  #step(): boolean {
    const { problems, screen } = this.#parts;
    if (this.#failure !== undefined) throw this.#failure.error;
    const bars: string[] = [];
    for (const member of this.#members.values()) {
      if (this.#isSnapshotDue(member)) this.#watch(this.#takeSnapshot(member));
      if (member.upload === undefined) continue;
      const { doneBytes, totalBytes } = member.upload;
      const label = `Snapshot of ${shardText(member.log.shard.id)}`;
      bars.push(progressText(label, doneBytes, totalBytes));
    }
    if (bars.length > 0) screen.status("snapshots", bars.join("\n"));
    if (this.#options.isContinuous) {
      const isIdle = this.#isIdle;
      this.#lock.setIdle(isIdle);
      for (const log of this.#logs) log.isIdle = isIdle;
      return false;
    }
    const problem = problems.lasting(PATIENCE_MS);
    if (problem !== undefined) throw new StorageError(problem);
    const nowMs = this.#parts.platform.clock.monotonicMs();
    if (bars.length > 0) this.#busyMs = nowMs;
    if (nowMs - this.#busyMs > 2 * PATIENCE_MS) {
      throw new ServerError("Some slots have no master that can be backed up.");
    }
    // Every log must outlast every snapshot, whatever the servers' clocks say. The last
    // reads begin a tick later, so that their times are after those of these reads.
    const isDone = this.#hasOutlasted;
    this.#hasOutlasted = this.#restorableMs !== undefined &&
      this.#logs.every(({ chain }) =>
        chain === undefined || chain.completeMs > this.#snapshotMs + 1
      );
    return isDone && this.#hasOutlasted;
  }

  /** Stores what has been read, and reports it to the servers. */
  async #finish(): Promise<void> {
    const { problems } = this.#parts;
    const logs = this.#logs;
    this.#isOver = true;
    // Every log is read once more before any ends, whatever the servers' clocks say.
    if (this.#options.isContinuous && logs.length > 1) await sleep(2 * TICK_MS);
    for (const log of logs) log.stop();
    const done = Promise.all(logs.map((log) => log.done));
    if (await Promise.race([done, sleep(SHUTDOWN_MS)]) === undefined) {
      throw new StorageError(
        problems.lasting(0) ??
          "The end of the log could not be stored in time.",
      );
    }
    await this.#holds.settle();
    this.#renewHolds();
    await this.#holds.settle();
  }

  async #followTopology(): Promise<void> {
    const isInDoubt = this.#logs.some(({ isFailing }) => isFailing);
    const shards = await this.#topology.refresh(isInDoubt);
    if (this.#isOver) return;
    for (const member of this.#members.values()) member.absences++;
    for (const shard of shards) {
      const member = this.#members.get(shard.id);
      if (member === undefined) this.#add(shard, "it joined the cluster");
      else [member.log.shard, member.absences] = [shard, 0];
    }
    for (const [id, { log, absences }] of this.#members) {
      if (absences < ABSENCES_MAX) continue;
      this.#parts.problems.log(`The cluster no longer has ${shardText(id)}`);
      this.#parts.problems.forget(`The snapshot of ${shardText(id)}`);
      log.stop();
      this.#members.delete(id);
    }
  }

  /** Updates the latest time that can be restored, by the rules that a restore applies. */
  #renewHolds(): void {
    const logs = this.#logs;
    const { epoch } = this.#parts.clocks;
    const tracks = logs.flatMap(({ chain }) =>
      chain?.epoch === epoch ? chain.track : []
    );
    const owners = tracks.filter(({ slots }) => slots.at(-1)?.owned);
    const timeMs = Math.min(...owners.map(({ end }) => end.timeMs));
    const wasRestorable = this.#isRestorable;
    this.#isRestorable = owners.length > 0 &&
      typeof planAt(tracks, timeMs) !== "string";
    if (this.#isRestorable) this.#restorable = { epoch, timeMs };
    if (this.#isRestorable && !wasRestorable && this.#options.isContinuous) {
      this.#parts.problems.log(
        `The archive can be restored until ${timeText(timeMs)}`,
      );
    }
    this.#holds.renew(logs, this.#restorableMs);
  }

  #isSnapshotDue({ log, upload, isFullDue, retryMs }: Member): boolean {
    const { chain } = log;
    const isBlocked = upload !== undefined || this.#isPruning ||
      log.isFailing || this.#parts.platform.clock.monotonicMs() < retryMs;
    if (chain?.epoch !== this.#parts.clocks.epoch || isBlocked) return false;
    const last = chain.snapshots.at(-1);
    return isFullDue || last === undefined ||
      chain.position.timeMs - last.timeMs >= this.#options.snapshotMs;
  }

  async #takeSnapshot(member: Member): Promise<void> {
    const { problems, platform: { clock } } = this.#parts;
    const { log } = member;
    const chain = log.chain!;
    const activity = `The snapshot of ${shardText(log.shard.id)}`;
    const upload = member.upload = new SnapshotUpload(this.#parts, log, chain);
    try {
      const snapshot = await upload.run(member.isFullDue);
      chain.snapshots = [...chain.snapshots.slice(-1), snapshot];
      member.isFullDue = false;
      this.#snapshotMs = this.#parts.programMs();
      problems.forget(activity);
      const [all, uploaded] = [upload.doneBytes, upload.uploadedBytes]
        .map(megabytes);
      problems.log(`${activity} is complete: ${all}, ${uploaded} of them new`);
    } catch (error) {
      if (this.#members.has(log.shard.id)) problems.note(activity, error);
      member.retryMs = clock.monotonicMs() + SNAPSHOT_RETRY_MS;
    } finally {
      member.upload = undefined;
    }
  }

  /** Chunks of an unfinished snapshot look like garbage, so the two exclude each other. */
  async #prune(keepMs: number): Promise<void> {
    const { archive, problems } = this.#parts;
    const members = this.#members;
    while ([...members.values()].some(({ upload }) => upload !== undefined)) {
      if (this.#isOver) return;
      await sleep(TICK_MS);
    }
    this.#isPruning = true;
    try {
      const nowMs = this.#parts.platform.clock.nowMs();
      const deleted = await prune(archive, this.#lock, keepMs, nowMs, () => {});
      if (deleted > 0) {
        problems.log(`Deleted ${count(deleted, "expired object")}`);
      }
    } catch (error) {
      // Damage must not stop the backup of new writes.
      throw error instanceof Damage ? new StorageError(error.message) : error;
    } finally {
      this.#isPruning = false;
    }
  }
}
