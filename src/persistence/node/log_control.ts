/** Turns the log on and off, and moves the watermark through its states accordingly. */

import { FILE_CHECK_MS } from "../../base/limits.ts";
import { FileError } from "../../base/file_error.ts";
import type { Clock } from "../../base/interfaces.ts";
import {
  type Aof,
  AofError,
  type AofLog,
  type DiskState,
  type Medium,
  type Watermark,
} from "../mod.ts";
import { Coverage } from "../aof/coverage.ts";
import { Retirement } from "../aof/retirement.ts";
import type { PersistenceValues } from "../options.ts";
import type { ReplacementNotes } from "../rdb/file.ts";

/** The pause between two attempts to open the log. */
const RETRY_MS = 1_000;

/** Dependencies of {@linkcode LogControl}. */
export interface LogControlParts {
  readonly aof: Aof;
  /** The medium while the log is off. */
  readonly snapshots: Medium & { readonly isCurrent: boolean };
  readonly watermark: Watermark;
  readonly options: PersistenceValues;
  /** The value of `dir`. */
  directory(): string;
  readonly clock: Clock;
  readonly log: AofLog;
  /** The state has changed, or the prospect of a base. */
  onChange(): void;
}

/** Makes every transition of the {@linkcode DiskState}. */
export class LogControl {
  readonly retirement: Retirement;
  readonly coverage: Coverage;
  /** The log was in use when it became `incomplete`, so it has promised to keep every write. */
  hasGap = false;
  readonly #parts: LogControlParts;
  #startedMs = -Infinity;
  #checkedHead = 0;
  #checkedMs = -Infinity;
  #isExitDelayed = false;

  constructor(parts: LogControlParts) {
    this.#parts = parts;
    this.retirement = new Retirement(parts.aof.directory);
    this.coverage = new Coverage(parts.aof.directory);
  }

  get #hasStore(): boolean {
    return this.#parts.options.storageEngine === "lsm";
  }

  /** The LSM store needs its log, whatever `appendonly` says. */
  get isWanted(): boolean {
    return this.#hasStore || this.#parts.options.appendonly;
  }

  /** Whether the base that the log needs is being written, or will be next. */
  get expectsBase(): boolean {
    const { aof, watermark } = this.#parts;
    return watermark.needsBase && aof.isOn &&
      (aof.isRewriting || aof.figures.isLastRewriteOk);
  }

  /** Whether memory has the only copy of data that the operator can still write to a new log. */
  get hasOnlyCopy(): boolean {
    const { snapshots, watermark } = this.#parts;
    return watermark.state === "lost" && !this.#hasStore &&
      !snapshots.isCurrent;
  }

  /** Whether a signal to exit must wait for the base. The log says so once. */
  delaysExit(): boolean {
    if (this.expectsBase && !this.#isExitDelayed) {
      this.#parts.log.warning(
        "Writing initial AOF, can't exit. Waiting for it.",
      );
    }
    return this.#isExitDelayed = this.expectsBase;
  }

  #become(state: DiskState, isLogged: boolean = this.isWanted): void {
    const { aof, snapshots, watermark, onChange } = this.#parts;
    this.hasGap &&= state === "incomplete";
    watermark.become(state, isLogged ? aof.writer : snapshots);
    onChange();
  }

  /** Memory has the newest data that the files have. */
  noteLoaded(): void {
    const { aof } = this.#parts;
    if (aof.isOn) this.retirement.clear();
    this.#become("current", aof.isOn);
  }

  /** A new RDB file begins. A log that is on stays ahead of it, and one that is off falls behind. */
  beginSnapshot(): ReplacementNotes {
    const path = this.#parts.options.dbfilename;
    const coverage = this.isWanted ? this.coverage : undefined;
    const supersede = this.retirement.beginSnapshot();
    return {
      announce: (temporaryPath) => coverage?.announce(path, temporaryPath),
      announceLater: async (temporaryPath) => {
        await coverage?.announceLater(path, temporaryPath);
      },
      confirm: () => {
        coverage?.record(path);
        supersede();
      },
    };
  }

  /** Applies `appendonly`, or returns why it cannot. While data are loading, that is put off. */
  followOption(): string | null {
    const { aof, watermark } = this.#parts;
    if (this.#hasStore || !watermark.isMemoryWhole) return null;
    if (this.isWanted === watermark.isLogged) return null;
    const { retirement } = this;
    if (this.isWanted) {
      this.#reenterDirectory();
      const problem = this.#start("incomplete");
      // Until the base is written, a restart must prefer the snapshot to an old log.
      if (aof.isOn && !retirement.status) retirement.record("superseded");
      return problem;
    }
    aof.stop();
    if (watermark.state !== "lost") this.#retire();
    this.#become("current");
    return null;
  }

  #retire(): void {
    if (!this.retirement.status) this.retirement.record("stopped");
  }

  /** A deleted working directory stays unusable even if it is created again, and `dir` is protected. */
  #reenterDirectory(): void {
    const { files } = this.#parts.aof.directory;
    const fails = (action: () => unknown): boolean => {
      try {
        action();
        return false;
      } catch (error) {
        if (!(error instanceof FileError)) throw error;
        return true;
      }
    };
    // If the directory is still missing, opening the log reports that.
    if (!fails(() => files.currentDirectory())) return;
    fails(() => files.changeDirectory(this.#parts.directory()));
  }

  #start(state: DiskState): string | null {
    const { aof, clock } = this.#parts;
    this.#startedMs = clock.monotonicMs();
    try {
      return aof.start() ? null : "Unable to turn on AOF. Check server logs.";
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
      return error.message;
    } finally {
      this.#become(state);
    }
  }

  /** All data are about to be replaced. An append-only file keeps the old ones meanwhile. */
  beginReplacement(): void {
    const { aof, watermark } = this.#parts;
    if (watermark.state === "lost") return;
    if (!this.#hasStore) aof.stop();
    this.#become("replacing");
  }

  /** The data in memory are the ones to keep, whether or not the replacement has succeeded. */
  endReplacement(): void {
    const { aof, log, watermark } = this.#parts;
    if (watermark.state !== "replacing") return;
    // The LSM engine ends a replacement with a checkpoint.
    if (this.#hasStore ? aof.figures.isLastRewriteOk : !this.isWanted) {
      if (!this.isWanted && watermark.isLogged) this.#retire();
      this.#become("current");
    } else if (this.#start("stale") !== null) {
      log.warning(
        "Cannot restart the append-only file after loading the received data; will retry",
      );
    }
  }

  /** Memory has the data of the RDB file. Until the log has its base, a restart must prefer that file. */
  noteSnapshotLoaded(): void {
    if (this.#parts.watermark.needsBase) this.retirement.record("superseded");
  }

  /** A base or a checkpoint is on the disk, and the log has everything since. */
  noteBase(): void {
    const { aof, watermark } = this.#parts;
    if (!aof.isOn) return this.retirement.record("stopped");
    if (!watermark.needsBase) return;
    this.retirement.clear();
    this.#become("current");
  }

  /** The log lacks some effects. */
  noteGap(): void {
    const { state, isLogged } = this.#parts.watermark;
    if (state !== "current" || !isLogged) return;
    this.hasGap = true;
    this.#become("incomplete");
  }

  /** New files could overwrite those that somebody has put there, so the operator decides. */
  noteUnlinked(): void {
    const { aof, log } = this.#parts;
    aof.stop();
    log.warning(
      `The AOF was deleted or replaced while in use; refusing writes. ${
        this.#hasStore
          ? "Restore the LSM store, and restart."
          : "The data is still in memory. To write it again, create dir if that is gone, set appendonly to no, and then to yes."
      }`,
    );
    this.#become("lost");
  }

  /** The writer watches only its own file. After writes, this looks for the others. */
  #checkFiles(): void {
    const { aof } = this.#parts;
    if (aof.isRewriting || aof.writer.head === this.#checkedHead) return;
    const nowMs = this.#parts.clock.monotonicMs();
    if (nowMs - this.#checkedMs < FILE_CHECK_MS) return;
    this.#checkedMs = nowMs;
    this.#checkedHead = aof.writer.head;
    aof.checkFiles();
  }

  cron(): void {
    const { aof, clock, watermark, onChange } = this.#parts;
    if (!watermark.needsBase) return this.#checkFiles();
    if (aof.isOn) aof.scheduleRewrite();
    else if (clock.monotonicMs() - this.#startedMs > RETRY_MS) {
      this.#start(watermark.state);
    }
    onChange();
  }
}
