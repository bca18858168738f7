/**
 * Writes effects to the file: at most one write a turn, however many commands it had,
 * and a sync as `appendfsync` wants it. Positions in the stream of effects are
 * confirmed, and replies may go, when everything up to them is written; under
 * `always` when it is on the disk: then one sync serves all turns since the last
 * one (group commit).
 *
 * A reply that waits for the file holds up readers too, since they may have seen the
 * write. So while the file cannot take writes, writers wait before they run instead.
 */

import { defer } from "../../base/defer.ts";
import { FileError, fileErrorText, isFull } from "../../base/file_error.ts";
import { FILE_CHECK_MS } from "../../base/limits.ts";
import {
  type Confirmer,
  type EffectBatch,
  Feed,
  type Sink,
} from "../../effects/mod.ts";
import { SIGNATURE_LINE, timestampLine } from "./annotation.ts";
import type { IncrFile } from "./incr_file.ts";
import { PositionNotes } from "./position_notes.ts";
import type { SpaceKeeper } from "./space_reserve.ts";
import { SyncTimes } from "./sync_times.ts";
import type { WriterParts } from "./writer_parts.ts";
import type { DiskDemand, Medium } from "../watermark.ts";

/** At most one line of the log so often about writes that fail. */
const ERROR_LOG_MS = 30_000;
/** Longest that effects wait for the next file. */
const HOLD_MS_MAX = 2_000;
/** A write that takes this long beside a sync was blocked by it. */
const STALL_MS_MIN = 100;
/** For so long after that, writers wait for syncs. */
const STALL_MEMORY_MS = 60_000;
/** Below a second, as the cron that looks at it comes every 100 ms. */
const SYNC_INTERVAL_MS = 900;

/** Appends effects to the log, and knows how far they are written and synced. */
export class AofWriter implements Sink, Medium {
  readonly isLog = true;
  readonly audience = "log";
  /** Writes that a sync has blocked. */
  delayedSyncs = 0;
  /** Whether writers should wait: for the next file, or for a sync that would block the thread. */
  holdsWriters = false;
  /** DEBUG AOF-FLUSH-SLEEP: what to wait before each write. */
  pauseBeforeWrite: (() => void) | undefined = undefined;
  /** The log so far may be another release's: the next effects follow a signature. */
  mustSign = false;
  /** Whether a write can wait, because its replies do. If so, `commit` is called later. */
  postpone: ((commit: () => void) => boolean) | undefined = undefined;
  space: SpaceKeeper | undefined = undefined;
  readonly #parts: WriterParts;
  readonly #feed: Feed;
  readonly #positions: PositionNotes;
  #file: IncrFile | undefined = undefined;
  #isCommitScheduled = false;
  /** Under `always`: a sync is under way that replies wait for. */
  #isCommitting = false;
  /** While there is a file. */
  #confirmer: Confirmer | undefined = undefined;
  /** Position in the stream of effects behind the last that was appended. */
  #offset = 0;
  /** The same behind the last that was written, and the last that the disk has. */
  #writtenOffset = 0;
  #syncedOffset = 0;
  /** The same when the file last had its name. */
  #linkedOffset = 0;
  #linkedMs = -Infinity;
  readonly #syncTimes = new SyncTimes();
  #stalledMs = -Infinity;
  /** Effects are lost, and their replies have not been dropped yet. */
  #hasMissed = false;
  /** Errors of the last write, and of the last sync. */
  #error: FileError | undefined = undefined;
  #syncError: FileError | undefined = undefined;
  #errorLoggedMs = -Infinity;
  #heldSinceMs = 0;
  #lastSyncMs: number;
  /** While writes are held back for the next file: what ends that at once. */
  #endHold: (() => void) | undefined = undefined;
  #stampedSeconds = 0;

  constructor(parts: WriterParts) {
    this.#parts = parts;
    this.#feed = new Feed(parts.core);
    this.#positions = new PositionNotes(parts);
    this.#lastSyncMs = parts.clock.nowMs();
  }

  // ------------------------------------------------------------------ figures

  get file(): IncrFile | undefined {
    return this.#file;
  }

  /** The position in the stream of effects behind the last that was appended. */
  get head(): number {
    return this.#offset;
  }

  /** Bytes not written yet. */
  get bufferedBytes(): number {
    return this.#feed.length;
  }

  get pendingSyncs(): number {
    return this.#file?.isSyncing ? 1 : 0;
  }

  /** Why writing commands are refused. */
  get error(): FileError | undefined {
    return this.#error ?? this.#syncError;
  }

  // --------------------------------------------------------------------- sink

  append(batch: EffectBatch): void {
    if (this.#parts.settings.aofTimestampEnabled) this.#stamp();
    if (this.mustSign) this.mustSign = !this.#feed.write(SIGNATURE_LINE);
    if (!batch.addTo(this.#feed, this.audience)) this.missed();
    this.#offset = batch.offset;
    this.scheduleCommit();
  }

  missed(): void {
    const { log, settings, fatal, onMissed } = this.#parts;
    const problem = "Out of memory for effects of the append-only file";
    if (settings.appendfsync === "always") fatal(problem);
    log.warning(problem);
    this.#hasMissed = true;
    this.#setErrors(
      new FileError("ENOMEM", "", "Cannot allocate memory"),
      this.#syncError,
    );
    onMissed();
  }

  #stamp(): void {
    const seconds = Math.floor(this.#parts.clock.nowMs() / 1000);
    if (seconds <= this.#stampedSeconds) return;
    this.#stampedSeconds = seconds;
    this.#feed.write(timestampLine(seconds));
  }

  /** Has what is buffered written after everything that is due in this turn. */
  readonly scheduleCommit = (): void => {
    if (this.#isCommitScheduled) return;
    this.#isCommitScheduled = true;
    defer(this.#commit);
  };

  // ------------------------------------------------------------------- commit

  readonly #commit = (): void => {
    this.#isCommitScheduled = false;
    if (this.#file === undefined || this.space?.mayCommit() === false) return;
    if (this.#parts.settings.appendfsync !== "always") {
      if (!this.#isPostponed()) this.flush(false);
      if (!this.#isCommitting) this.#confirmWritten();
    } else if (!this.#isCommitting) {
      this.#endHold?.();
      this.#commitNow(this.#file);
    }
    this.#serveWaits(false);
  };

  #isPostponed(): boolean {
    return this.#feed.length > 0 && this.#error === undefined &&
      !this.#parts.watermark.isAwaited &&
      this.postpone?.(this.scheduleCommit) === true;
  }

  /**
   * Writes now what is to be written after this round, so that clients can go on
   * while others are served. Under `always` there is one sync a round.
   */
  readonly #hurry = (): void => {
    if (this.#isCommitting || this.#parts.settings.appendfsync === "always") {
      return;
    }
    this.flush(false);
    this.#confirmWritten();
  };

  /** After a failure, the unwritten writes have had their replies dropped, and reads go on. */
  #confirmWritten(): void {
    if (this.#hasMissed) this.#dropWaitingReplies();
    const isBehind = this.#feed.length > 0 && this.#error === undefined;
    this.#confirm(isBehind ? this.#writtenOffset : this.#offset);
  }

  #confirm(offset = this.#offset): void {
    if (this.space?.isReclaiming) return;
    // A confirmer that has joined since a sync began is further.
    this.#confirmer?.confirm(Math.max(offset, this.#confirmer.offset));
  }

  #commitNow(file: IncrFile): void {
    this.flush(true);
    // A sync that was no commit has not looked for the file's name.
    if (file.isSynced && this.#linkedOffset !== this.#offset) this.#checkLink();
    if (this.#mayNotSync() || file.isSynced) return this.#confirm();
    const startMs = this.#parts.clock.monotonicMs();
    this.#lastSyncMs = this.#parts.clock.nowMs();
    if (
      this.#syncTimes.allowsAtOnce && !this.#parts.files.findsDeletionsLater
    ) {
      try {
        file.sync();
      } catch (error) {
        return this.#failAlways(error);
      }
      this.#noteSync(startMs);
      this.#checkLink();
      this.#noteOnDisk(this.#writtenOffset);
      return this.#confirm();
    }
    this.#isCommitting = true;
    const offset = this.#offset;
    file.syncInBackground().then(() => {
      this.#noteSync(startMs);
      this.#onCommitted(offset);
    }, (error) => this.#failAlways(error));
  }

  #noteSync(startMs: number): void {
    const { clock, noteLatency } = this.#parts;
    const tookMs = clock.monotonicMs() - startMs;
    this.#syncTimes.note(tookMs);
    noteLatency("aof-fsync-always", tookMs);
  }

  /** The disk has everything up to a position. */
  #onCommitted(offset: number): void {
    this.#isCommitting = false;
    this.#checkLink();
    this.#noteOnDisk(offset);
    // Another sync may have taken more meanwhile.
    this.#confirm(this.isSynced ? this.#offset : offset);
    if (!this.isSynced) this.scheduleCommit();
  }

  #failAlways(error: unknown): void {
    this.#parts.fatal(
      `An fsync of the AOF failed, which is fatal with appendfsync always: ${
        fileErrorText(error)
      }. Exiting...`,
    );
  }

  /** `no-appendfsync-on-rewrite` */
  #mayNotSync(): boolean {
    const { settings, isBackgroundBusy } = this.#parts;
    return settings.noAppendfsyncOnRewrite && isBackgroundBusy();
  }

  // -------------------------------------------------------------------- write

  /** Writes what is buffered. Without `isForced` it waits for the next file. False if it failed. */
  flush(isForced: boolean): boolean {
    if (isForced) this.#endHold?.();
    if (this.#file === undefined || this.#feed.length === 0) return true;
    if (this.#endHold !== undefined) {
      const heldMs = this.#parts.clock.monotonicMs() - this.#heldSinceMs;
      if (heldMs < HOLD_MS_MAX) return true;
      this.#endHold();
    }
    this.#notePosition();
    return this.#writeAll(this.#file);
  }

  /** Writes all that is buffered; false if it failed. */
  #writeAll(file: IncrFile): boolean {
    const { clock, log } = this.#parts;
    const { isSyncing } = file;
    this.pauseBeforeWrite?.();
    const startMs = clock.monotonicMs();
    try {
      file.write(this.#feed);
      this.#writtenOffset = this.#offset;
    } catch (error) {
      if (this.space?.handles(error as FileError)) return false;
      this.#failWrite(error as FileError);
      return false;
    } finally {
      this.#noteWrite(clock.monotonicMs() - startMs, isSyncing);
    }
    if (this.#error !== undefined) {
      this.#setErrors(undefined, this.#syncError);
      log.warning(
        "The AOF is writable again, and write commands are accepted.",
      );
    }
    return true;
  }

  #notePosition(): void {
    if (!this.#positions.annotate(this.#feed)) this.missed();
    if (this.#error === undefined) this.#positions.addTo(this.#feed);
  }

  /**
   * Replication has moved on without any effects. The file is to know that before
   * replicas do: after a restart one that is further would have to start anew.
   */
  notePosition(): void {
    const file = this.#file;
    // Bytes that wait are followed by the position when they are written.
    if (file === undefined || this.#feed.length > 0 || file.isSyncing) return;
    const { hasMoved, hasAnnotations } = this.#positions;
    if (!hasMoved && !hasAnnotations || this.#endHold !== undefined) return;
    this.#notePosition();
    if (this.#feed.length > 0) this.#writeAll(file);
  }

  /** Writes the annotator's lines now, even beside a sync. */
  annotate(): void {
    if (this.space?.isReclaiming || !this.flush(true)) return;
    if (this.#file === undefined || !this.#positions.hasAnnotations) return;
    this.#notePosition();
    if (this.#feed.length > 0) this.#writeAll(this.#file);
  }

  /** Writes and syncs everything. Returns whether the disk has the present position. */
  syncPosition(): boolean {
    this.flush(true);
    this.notePosition();
    this.endFile();
    return this.isSynced && !this.#positions.hasMoved;
  }

  #noteWrite(ms: number, isSyncing: boolean): void {
    const { noteLatency, isBackgroundBusy } = this.#parts;
    const event = isSyncing
      ? "aof-write-pending-fsync"
      : isBackgroundBusy()
      ? "aof-write-active-child"
      : "aof-write-alone";
    noteLatency(event, ms);
    noteLatency("aof-write", ms);
    if (isSyncing && ms >= STALL_MS_MIN) this.#noteStall();
  }

  #noteStall(): void {
    if (!this.#hasStalled) {
      this.#parts.log.notice(
        "The disk is slow: an fsync has blocked a write to the AOF. Write commands wait for each fsync, so that reads are served meanwhile.",
      );
    }
    this.delayedSyncs++;
    this.#stalledMs = this.#parts.clock.monotonicMs();
    this.#updateHold();
  }

  get #hasStalled(): boolean {
    return this.#parts.clock.monotonicMs() - this.#stalledMs < STALL_MEMORY_MS;
  }

  #updateHold(): void {
    const holdsWriters = this.#endHold !== undefined ||
      this.#file?.isSyncing === true && !this.#isCommitting && this.#hasStalled;
    if (holdsWriters === this.holdsWriters) return;
    this.holdsWriters = holdsWriters;
    // Writers get a whole interval between two slow syncs.
    if (!holdsWriters) this.#lastSyncMs = this.#parts.clock.nowMs();
    this.#parts.onHoldChange();
  }

  #failWrite(error: FileError): void {
    const { clock, log, settings, fatal } = this.#parts;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#errorLoggedMs > ERROR_LOG_MS) {
      this.#errorLoggedMs = nowMs;
      log.warning(`Error writing to the AOF file: ${error.message}`);
    }
    const isAlways = settings.appendfsync === "always";
    const mayGoOn = this.#parts.outlivesFullDisk && isFull(error);
    if (isAlways && !mayGoOn) {
      fatal(
        "A write to the AOF failed, which is fatal with appendfsync always. Exiting...",
      );
    }
    const isFirst = this.#error === undefined;
    this.#setErrors(error, this.#syncError);
    if (isFirst && (!isAlways || mayGoOn)) this.#dropWaitingReplies();
  }

  /** The writes that the disk lacks get no reply. They stay buffered, and reads go on without them on the disk. */
  #dropWaitingReplies(): void {
    this.#hasMissed = false;
    const waiting = this.#confirmer;
    if (waiting === undefined) return;
    this.#confirmer = this.#parts.confirmations.join(this.#hurry);
    waiting.abandon();
  }

  #setErrors(
    error: FileError | undefined,
    syncError: FileError | undefined,
  ): void {
    this.#error = error;
    this.#syncError = syncError;
    this.#parts.onProblem();
  }

  // --------------------------------------------------------------------- sync

  /** To be called ten times a second or more: writes and syncs what is due. */
  cron(): void {
    const { settings, clock } = this.#parts;
    const isUnchecked = this.#linkedOffset !== this.#offset &&
      clock.monotonicMs() - this.#linkedMs >= FILE_CHECK_MS;
    if (isUnchecked) this.#checkLink();
    const file = this.#file;
    if (file === undefined) return;
    this.notePosition();
    // Bytes from before `always` was set, or from during a rewrite, wait for a sync
    // that no write may ever ask for.
    const isLate = settings.appendfsync === "always" && !file.isSynced &&
      !this.#mayNotSync();
    if (this.#feed.length > 0 || isLate) this.scheduleCommit();
    const nowMs = clock.nowMs();
    const isDue = Math.abs(nowMs - this.#lastSyncMs) >= SYNC_INTERVAL_MS;
    if (
      settings.appendfsync === "everysec" && isDue && !file.isSynced &&
      !file.isSyncing && !this.#mayNotSync()
    ) {
      this.#lastSyncMs = nowMs;
      this.#syncInBackground(file);
    }
    this.#serveWaits(true);
  }

  reached(demand: DiskDemand): number {
    if (demand !== "written") {
      return this.isSynced ? Infinity : this.#syncedOffset;
    }
    return this.#feed.length === 0 ? Infinity : this.#writtenOffset;
  }

  catchUp(): void {
    this.scheduleCommit();
  }

  /** Ends the waits that are over, and starts one sync for all the others (group commit). */
  #serveWaits(isCron: boolean): void {
    const { watermark } = this.#parts;
    if (!watermark.isAwaited) return;
    // A node that restarts knows new data for its shard's only by their position.
    if (this.#positions.isEmpty) this.notePosition();
    watermark.advance();
    const file = this.#file;
    if (
      file === undefined || file.isSyncing || this.#feed.length > 0 ||
      this.error !== undefined || !watermark.isDemanded(isCron)
    ) return;
    const { clock, commandCount } = this.#parts;
    const startMs = clock.monotonicMs();
    this.#lastSyncMs = clock.nowMs();
    const noteTime = (): void =>
      this.#syncTimes.note(clock.monotonicMs() - startMs);
    if (
      this.#syncTimes.allowsDemandedAtOnce(file.unsyncedBytes, commandCount())
    ) {
      this.#syncAtOnce(file);
      return noteTime();
    }
    this.#syncInBackground(file).then(noteTime);
  }

  #syncAtOnce(file: IncrFile): void {
    try {
      file.sync();
    } catch (error) {
      return this.#failSync(error as FileError);
    }
    this.#onSynced(this.#writtenOffset);
  }

  #syncInBackground(file: IncrFile): Promise<void> {
    const offset = this.#writtenOffset;
    const syncing = file.syncInBackground();
    this.#updateHold();
    return syncing.then(() => {
      this.#onSynced(offset);
      this.#updateHold();
    }, (error: FileError) => {
      this.#failSync(error);
      this.#updateHold();
    });
  }

  #onSynced(offset: number): void {
    this.#checkLink();
    this.#noteOnDisk(offset);
    if (this.#syncError !== undefined) {
      this.#setErrors(this.#error, undefined);
      this.#parts.log.warning(
        "AOF fsync error looks solved, Redis can write again.",
      );
    }
    if (this.#feed.length > 0) this.scheduleCommit();
  }

  /** Whether the disk has all that was appended. */
  get isSynced(): boolean {
    return this.#feed.length === 0 && (this.#file?.isSynced ?? true);
  }

  /** Writes and syncs of a deleted file succeed. The replies that wait for them are dropped. */
  #checkLink(): void {
    this.#linkedOffset = this.#offset;
    this.#linkedMs = this.#parts.clock.monotonicMs();
    if (this.#file?.isUnlinked(this.#parts.files)) this.noteUnlinked();
  }

  /** A restart would not find the log. */
  noteUnlinked(): void {
    this.#confirmer?.abandon();
    this.#confirmer = undefined;
    this.#parts.onUnlinked();
  }

  #noteOnDisk(offset: number): void {
    this.#syncedOffset = Math.max(this.#syncedOffset, offset);
    const { watermark } = this.#parts;
    watermark.syncCount++;
    // This may be the middle of a command, in which no wait may end.
    if (watermark.isAwaited) this.scheduleCommit();
    else watermark.advance();
  }

  /** Has the disk take most of what is written; resolves also if that fails. */
  async settle(): Promise<void> {
    if (this.#file !== undefined) await this.#syncInBackground(this.#file);
  }

  /**
   * Has the disk take everything, so that another file may follow: if the power
   * failed later, nothing would be missing between the two.
   */
  endFile(): void {
    try {
      this.#file?.end();
      this.#noteOnDisk(this.#writtenOffset);
    } catch (error) {
      if (this.#parts.settings.appendfsync === "always") {
        return this.#failAlways(error);
      }
      this.#failSync(error as FileError);
    }
  }

  /** `endFile` while the process goes on; writes must be held back. */
  endFileInBackground(): Promise<void> {
    this.#file?.seal();
    return this.settle();
  }

  #failSync(error: FileError): void {
    this.#logSync(error);
    if (this.#syncError === undefined) {
      // Bytes the disk did not take may be lost for good, whatever the next sync
      // says: only another file brings it back.
      this.#setErrors(this.#error, error);
      this.#parts.onMissed();
    }
  }

  // ---------------------------------------------------------------- the file

  /**
   * The effects from here on are for the next file, and wait for it.
   *
   * @param end calls `release` before it returns, when they cannot wait any longer
   */
  hold(end: () => void): void {
    if (this.#feed.length > 0) throw new Error("effects are still buffered");
    this.#feed.unselect();
    this.#positions.clear();
    this.#endHold = end;
    this.#heldSinceMs = this.#parts.clock.monotonicMs();
    this.#updateHold();
  }

  /** Lets the effects that `hold` kept back be written. */
  release(): void {
    this.#endHold = undefined;
    if (this.#feed.length > 0) this.scheduleCommit();
    this.#updateHold();
  }

  /**
   * From here on effects go to another file; the old one is closed when all of
   * it is on the disk.
   */
  switchTo(file: IncrFile): void {
    const old = this.#file;
    this.#file = file;
    if (this.#confirmer === undefined) {
      this.#confirmer = this.#parts.confirmations.join(this.#hurry);
      this.#offset = this.#confirmer.offset;
      this.#syncedOffset = -1;
    }
    this.#feed.unselect();
    this.#positions.clear();
    this.#lastSyncMs = this.#parts.clock.nowMs();
    if (old === undefined) return;
    if (this.#parts.settings.appendfsync !== "always") {
      old.closeInBackground().catch((error) => this.#failSync(error));
      return;
    }
    // Replies wait for what is in there.
    try {
      old.close();
    } catch (error) {
      this.#failAlways(error);
    }
  }

  /** Another file holds all data now: what was missed does not matter. */
  forgetErrors(): void {
    this.#setErrors(undefined, undefined);
  }

  /** Drops what is buffered and the file, of which nothing is needed. */
  discard(): void {
    this.#feed.drop(this.#feed.length);
    this.#close();
  }

  /** Writes and syncs everything and closes the file; false if that failed. */
  close(): boolean {
    if (this.#file === undefined) return true;
    // `notePosition` leaves to the cron what it meets during a sync or a hold.
    if (this.#feed.length === 0 && this.#positions.hasMoved) {
      this.#notePosition();
    }
    if (!this.flush(true)) return false;
    try {
      // If this fails the server may have to go on with the file.
      this.#file.sync();
    } catch (error) {
      this.#logSync(error);
      return false;
    }
    return this.#close();
  }

  #close(): boolean {
    const file = this.#file;
    this.#file = undefined;
    this.#feed.unselect();
    this.#confirmer?.leave();
    this.#confirmer = undefined;
    try {
      file?.close();
      return true;
    } catch (error) {
      this.#logSync(error);
      return false;
    }
  }

  #logSync(error: unknown): void {
    this.#parts.log.warning(
      `Fail to fsync the AOF file: ${fileErrorText(error)}`,
    );
  }
}
