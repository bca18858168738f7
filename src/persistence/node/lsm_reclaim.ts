/**
 * Decides when the LSM engine reclaims disk space without being asked. A round is a
 * checkpoint, if the log has changes, and then the compactions that are worth their
 * cost (docs/internals/decisions/0063-reclaiming-space.md).
 */

import { Backoff } from "../../base/backoff.ts";
import type { Server } from "../../server/server.ts";
import type { KeyStore } from "../mod.ts";
import type { CheckpointLog } from "./storage_state.ts";

/** The load is sampled at this interval. */
const SAMPLE_MS = 1000;
/** A server is busy above either of these rates. */
const BUSY_COMMANDS_PER_SECOND = 1000;
const BUSY_LOG_BYTES_PER_SECOND = 128 * 1024;
/** A server is idle when it has not been busy for this long. */
const IDLE_MS = 10_000;
/** A busy server gets a round after each period in which its checkpoints wrote little. */
const PERIOD_MS = 600_000;
const PERIOD_BYTES_MAX = 64 * 1024 * 1024;
/** The least pause after a checkpoint of a round, and its multiple of the duration. */
const PAUSE_MS_MIN = 30_000;
const PAUSE_PER_DURATION = 20;
/**
 * A small change of a value that is not paged makes a checkpoint write all of it. Such
 * bytes beyond a multiple of the log's size lengthen the pause, which limits them to this rate.
 */
const BYTES_PER_LOG_BYTE = 4;
const EXCESS_BYTES_PER_SECOND = 64 * 1024;
const PAUSE_MS_MAX = 3_600_000;
/** Bounds of the exponential backoff after a failure. */
const RETRY_MS_MIN = 5000;
const CHECKPOINT_RETRY_MS_MAX = 60_000;
const COMPACTION_RETRY_MS_MAX = 600_000;

/** The counters of the load at one moment. */
interface Sample {
  readonly atMs: number;
  readonly commands: number;
  readonly loggedOffset: number;
}

/** A checkpoint that a round has started, with the counters of that moment. */
interface Started {
  readonly atMs: number;
  readonly logBytes: number;
  readonly pageBytes: number;
  readonly ingestedBytes: number;
}

/** Starts checkpoints and compactions on a server that would not need them otherwise. */
export class Reclaimer {
  readonly #server: Server;
  readonly #keys: KeyStore;
  readonly #log: CheckpointLog;
  readonly #checkpointRetry = new Backoff(
    RETRY_MS_MIN,
    CHECKPOINT_RETRY_MS_MAX,
    RETRY_MS_MIN,
  );
  readonly #compactionRetry = new Backoff(
    RETRY_MS_MIN,
    COMPACTION_RETRY_MS_MAX,
    RETRY_MS_MIN,
  );
  /** The earliest times of the next attempts, on the monotonic clock. */
  #checkpointDueMs = 0;
  #compactionDueMs = 0;
  #sample: Sample | undefined = undefined;
  #idleFromMs = 0;
  #periodEndMs = 0;
  /** The bytes that checkpoints had written when the period began. */
  #periodStartBytes = 0;
  /** Whether a round is to run even though the server is busy. */
  #isOverdue = false;
  /** The log's offset when the last checkpoint began; -1 if it had changes at startup. */
  #checkpointOffset = 0;
  #started: Started | undefined = undefined;
  #pauseEndMs = 0;
  #isCompacting = false;
  /** The store's epoch when compaction last found nothing more to reclaim. */
  #reclaimedEpoch = -1;

  constructor(server: Server, keys: KeyStore, log: CheckpointLog) {
    this.#server = server;
    this.#keys = keys;
    this.#log = log;
  }

  /** To be called when any checkpoint begins. */
  noteCheckpoint(): void {
    this.#checkpointOffset = this.#log.loggedOffset;
  }

  /** To be called by the cron. */
  cron(): void {
    const log = this.#log;
    const nowMs = this.#server.clock.monotonicMs();
    if (!log.isRewriting) this.#endCheckpoint(nowMs);
    if (!this.#takeSample(nowMs) || log.isRewriting) return;
    if (!log.figures.isLastRewriteOk) {
      if (nowMs >= this.#checkpointDueMs) {
        this.#checkpointDueMs = nowMs + this.#checkpointRetry.fail();
        log.rewrite();
        return;
      }
    } else {
      this.#checkpointRetry.reset();
      this.#checkpointDueMs = 0;
      if (this.#isAllowed && nowMs >= this.#pauseEndMs && this.hasChanges) {
        return this.#startCheckpoint(nowMs);
      }
    }
    if (this.#isAllowed && !this.#isCompacting) this.#compact(nowMs);
  }

  get isIdle(): boolean {
    return this.#sample !== undefined && this.#sample.atMs >= this.#idleFromMs;
  }

  get #isAllowed(): boolean {
    return this.#isOverdue || this.isIdle;
  }

  /** Whether a checkpoint would change the store. */
  get hasChanges(): boolean {
    return this.#log.loggedOffset !== this.#checkpointOffset ||
      this.#keys.hasGarbageToDelete || this.#keys.pageFiles.hasChanges;
  }

  /** Samples the load if that is due, and returns whether it was. */
  #takeSample(nowMs: number): boolean {
    const last = this.#sample;
    if (last !== undefined && nowMs - last.atMs < SAMPLE_MS) return false;
    const commands = this.#server.stats.commandsProcessed;
    const { loggedOffset } = this.#log;
    this.#sample = { atMs: nowMs, commands, loggedOffset };
    if (last === undefined) {
      if (this.#log.figures.currentBytes > 0) this.#checkpointOffset = -1;
      this.#idleFromMs = nowMs + IDLE_MS;
      this.#periodEndMs = nowMs + PERIOD_MS;
      return false;
    }
    const seconds = (nowMs - last.atMs) / 1000;
    if (
      commands - last.commands > BUSY_COMMANDS_PER_SECOND * seconds ||
      loggedOffset - last.loggedOffset > BUSY_LOG_BYTES_PER_SECOND * seconds
    ) this.#idleFromMs = nowMs + IDLE_MS;
    if (nowMs >= this.#periodEndMs) {
      const bytes = this.#keys.store.statistics.ingestedBytes;
      this.#isOverdue = bytes - this.#periodStartBytes < PERIOD_BYTES_MAX;
      this.#periodStartBytes = bytes;
      this.#periodEndMs = nowMs + PERIOD_MS;
    }
    return true;
  }

  #startCheckpoint(nowMs: number): void {
    this.#started = {
      atMs: nowMs,
      logBytes: this.#log.figures.currentBytes,
      pageBytes: this.#server.core.x.pagesChangedBytes() +
        this.#keys.pageFiles.swapBytes,
      ingestedBytes: this.#keys.store.statistics.ingestedBytes,
    };
    this.#log.rewrite();
  }

  /** Sets the pause after the checkpoint of a round, if one has just ended. */
  #endCheckpoint(nowMs: number): void {
    const started = this.#started;
    if (started === undefined) return;
    this.#started = undefined;
    const excessBytes = this.#keys.store.statistics.ingestedBytes -
      started.ingestedBytes - started.pageBytes -
      BYTES_PER_LOG_BYTE * started.logBytes;
    const pauseMs = Math.max(
      PAUSE_MS_MIN,
      PAUSE_PER_DURATION * (nowMs - started.atMs),
      excessBytes / EXCESS_BYTES_PER_SECOND * 1000,
    );
    this.#pauseEndMs = nowMs + Math.min(pauseMs, PAUSE_MS_MAX);
  }

  #compact(nowMs: number): void {
    const { clock } = this.#server;
    const { store } = this.#keys;
    const { epoch } = store;
    if (epoch === this.#reclaimedEpoch) {
      this.#isOverdue = false;
      return;
    }
    if (nowMs < this.#compactionDueMs) return;
    this.#isCompacting = true;
    store.reclaim(() => this.#isAllowed).then((outcome) => {
      this.#isCompacting = false;
      this.#isOverdue = false;
      if (outcome === "failed") {
        this.#compactionDueMs = clock.monotonicMs() +
          this.#compactionRetry.fail();
      }
      if (outcome !== "done") return;
      this.#compactionRetry.reset();
      this.#compactionDueMs = 0;
      this.#reclaimedEpoch = epoch;
    });
  }
}
