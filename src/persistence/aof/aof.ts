/**
 * The append-only file: on, off, and being rewritten. A rewrite writes all data
 * to another base while effects go to another file; with both on the disk, the
 * manifest is switched, and what was before is history.
 */

import { assert } from "../../base/assert.ts";
import { fileErrorText } from "../../base/file_error.ts";
import { SnapshotAborted } from "../snapshots/snapshot.ts";
import { predecessorsLine } from "./annotation.ts";
import type { AofParts, BaseFile, BaseOptions } from "./aof_parts.ts";
import { writeCompacted } from "./compaction.ts";
import { AofDirectory, AofError } from "./directory.ts";
import { IncrFile, type Unchecked } from "./incr_file.ts";
import type { Manifest } from "./manifest.ts";
import { RewriteLimit } from "./rewrite_limit.ts";
import { Rotation } from "./rotation.ts";
import { AofWriter } from "./writer.ts";

/** Result of asking for a rewrite. */
export type RewriteStart = "started" | "scheduled" | "running" | "failed";

/** A rewrite under way. */
interface Rewrite {
  readonly base: BaseFile;
  /** With the base in it; replaces the manifest when that is done. */
  readonly suffix: "rdb" | "aof";
  readonly startedMs: number;
}

/** Figures for INFO. */
export interface AofFigures {
  readonly isEnabled: boolean;
  readonly isRewriting: boolean;
  readonly isRewriteScheduled: boolean;
  readonly lastRewriteSeconds: number;
  readonly currentRewriteSeconds: number;
  /** Of the rewrite under way. */
  readonly keysTotal: number;
  readonly keysDone: number;
  readonly isLastRewriteOk: boolean;
  readonly rewrites: number;
  readonly consecutiveFailures: number;
  readonly isLastWriteOk: boolean;
  readonly currentBytes: number;
  readonly baseBytes: number;
  readonly bufferedBytes: number;
  readonly pendingSyncs: number;
  readonly delayedSyncs: number;
}

function cannotOpen(name: string): string {
  return `Can't open the append-only file ${name}`;
}

/** Opens, rotates and rewrites the files of the log. */
export class Aof {
  readonly directory: AofDirectory;
  readonly writer: AofWriter;
  readonly #parts: AofParts;
  /** Where effects go. A temporary file enters the manifest together with its base. */
  #target: "nowhere" | "temporary" | "listed" = "nowhere";
  #rewrite: Rewrite | undefined = undefined;
  /** A rewrite begins as soon as the disk has the old file; which one it is. */
  #preparation: symbol | undefined = undefined;
  /** The last change of files that was made in the background. */
  #rotation: Rotation | undefined = undefined;
  #isScheduled = false;
  readonly #limit = new RewriteLimit();
  #rewrites = 0;
  #isLastRewriteOk = true;
  #lastRewriteSeconds = -1;
  /** Bytes of the files before the one being written. */
  #earlierBytes = 0;
  /** Bytes of all files when they were last rewritten. */
  #baseBytes = 0;
  /** The annotation about earlier files, which changes only with the manifest. */
  #described: { manifest: Manifest; line: string } | undefined = undefined;

  constructor(parts: AofParts) {
    this.#parts = parts;
    this.directory = new AofDirectory(parts);
    this.writer = new AofWriter({
      ...parts,
      predecessors: () => this.#predecessors(),
      isBackgroundBusy: () => parts.isSnapshotBusy() || this.isRewriting,
      onMissed: () => {
        this.#isScheduled = true;
        parts.onGap();
      },
    });
  }

  #predecessors(): string {
    if (this.#target !== "listed" || this.#rotation?.pending) return "";
    const { manifest } = this.directory;
    if (this.#described?.manifest !== manifest) {
      const files = manifest.files.slice(0, -1);
      const line = files.length === 0 ? "" : predecessorsLine({
        first: files[0].sequence,
        bytes: this.#earlierBytes,
      });
      this.#described = { manifest, line };
    }
    return this.#described.line;
  }

  get isOn(): boolean {
    return this.#target !== "nowhere";
  }

  get isRewriting(): boolean {
    return this.#rewrite !== undefined || this.#preparation !== undefined;
  }

  /** The number of the file that effects are for. */
  get sequence(): number {
    return (this.#rotation?.pending ?? this.directory.manifest).incrSequence;
  }

  /** Resolves when the manifest on the disk names that file; rejects if it never will. */
  get whenNamed(): Promise<void> {
    return this.#rotation?.pending ? this.#rotation.done : Promise.resolve();
  }

  /** Why writing commands are refused: `strerror` text. */
  get problem(): string | undefined {
    return this.#target === "nowhere" ? undefined : this.writer.error?.message;
  }

  get figures(): AofFigures {
    const { clock } = this.#parts;
    const { writer } = this;
    return {
      isEnabled: this.isOn,
      isRewriting: this.isRewriting,
      isRewriteScheduled: this.#isScheduled,
      lastRewriteSeconds: this.#lastRewriteSeconds,
      currentRewriteSeconds: this.#rewrite === undefined
        ? -1
        : Math.floor((clock.nowMs() - this.#rewrite.startedMs) / 1000),
      keysTotal: this.#rewrite?.base.keysTotal ?? 0,
      keysDone: this.#rewrite?.base.keysDone ?? 0,
      isLastRewriteOk: this.#isLastRewriteOk,
      rewrites: this.#rewrites,
      consecutiveFailures: this.#limit.failures,
      isLastWriteOk: writer.error === undefined,
      currentBytes: this.currentBytes,
      baseBytes: this.#baseBytes,
      bufferedBytes: writer.bufferedBytes,
      pendingSyncs: writer.pendingSyncs,
      delayedSyncs: writer.delayedSyncs,
    };
  }

  get currentBytes(): number {
    return this.#earlierBytes + (this.writer.file?.size ?? 0);
  }

  /** CONFIG RESETSTAT */
  resetStatistics(): void {
    this.#rewrites = 0;
    this.#limit.failures = 0;
    this.writer.delayedSyncs = 0;
  }

  // ----------------------------------------------------------------- starting

  /**
   * When all data are loaded: opens the file to append to, with a base of what
   * there is if there was nothing to load. Throws `AofError`.
   *
   * @param unchecked what no checksum guards at the end of the last file
   * @param isDamaged the files have what others could not read: a rewrite is due
   */
  open(unchecked: Unchecked | undefined, isDamaged = false): void {
    const { files, core, log } = this.#parts;
    const { directory } = this;
    directory.make();
    directory.setUnlistedAside();
    let { manifest } = directory;
    if (manifest.isEmpty && this.#parts.hasBase) {
      manifest = this.#firstBase(manifest);
    } else this.writer.mustSign = true;
    const isNew = manifest.incr.length === 0;
    if (isNew) manifest = manifest.withIncr(directory.prefix);
    const { name } = manifest.incr.at(-1)!;
    const file = directory.attempt(cannotOpen(name), () => {
      const file = IncrFile.append(
        core,
        files,
        directory.path(name),
        unchecked,
      );
      // The process that wrote it may have been killed before it had it synced.
      file.sync();
      return file;
    });
    if (manifest !== directory.manifest) directory.persist(manifest);
    this.#earlierBytes = this.#sizeOf(manifest.files) - file.size;
    this.#baseBytes = this.#sizeOf(manifest.base ? [manifest.base] : []);
    this.writer.switchTo(file);
    this.#parts.effects.subscribe(this.writer);
    this.#target = "listed";
    this.#isScheduled = isDamaged;
    log.notice(
      `${isNew ? "Creating" : "Opening"} AOF incr file ${name} on server start`,
    );
    directory.removeHistory();
  }

  /**
   * Makes the data that were loaded from elsewhere the first base, before `open`. Until
   * the manifest names it, a restart finds no append-only file. Rejects with `AofError`.
   */
  async writeFirstBase(): Promise<void> {
    const { directory } = this;
    const next = directory.manifest.withBase(directory.prefix, this.#suffix, 0);
    const { name } = next.base!;
    try {
      await this.#parts.startBase(this.#baseOptions(name)).done;
    } catch (error) {
      directory.fail(`${cannotOpen(name)}: ${fileErrorText(error)}`);
    }
    directory.persist(next);
  }

  #firstBase(manifest: Manifest): Manifest {
    const { log, writeBase } = this.#parts;
    const { directory } = this;
    const next = manifest.withBase(directory.prefix, this.#suffix, 0);
    const { name } = next.base!;
    directory.attempt(
      cannotOpen(name),
      () => writeBase(this.#baseOptions(name)),
    );
    log.notice(`Creating AOF base file ${name} on server start`);
    return next;
  }

  get #suffix(): "rdb" | "aof" {
    return this.#parts.settings.aofUseRdbPreamble ? "rdb" : "aof";
  }

  #baseOptions(name: string): BaseOptions {
    const { directory } = this;
    return {
      path: directory.path(name),
      temporaryPath: (number) => directory.temporaryPath(number),
      isRdb: name.endsWith(".rdb"),
    };
  }

  #sizeOf(files: Manifest["files"]): number {
    return files.reduce(
      (sum, { name }) => sum + Math.max(0, this.directory.sizeOf(name)),
      0,
    );
  }

  /** `CONFIG SET appendonly yes`: false if it cannot be. Throws `AofError`. */
  start(): boolean {
    if (this.isOn) return true;
    try {
      this.directory.claim();
      return this.#begin();
    } finally {
      if (!this.isOn) this.directory.unlock();
    }
  }

  /** The first rewrite turns it on. */
  #begin(): boolean {
    const { log, isSnapshotBusy } = this.#parts;
    this.#target = "temporary";
    if (this.#mustWait) {
      // The failures of an earlier log neither delay this one nor count against it.
      this.#isScheduled = this.#isLastRewriteOk = true;
      this.#limit.failures = 0;
      log.warning(
        `AOF background was scheduled: the first rewrite waits for the ${
          isSnapshotBusy() ? "running snapshot" : "end of the transaction"
        }.`,
      );
      return true;
    }
    if (this.#rewrite !== undefined) {
      // It does not gather what changes meanwhile.
      log.warning(
        "Restarting the running AOF rewrite, because appendonly was turned on.",
      );
      this.#abortRewrite();
    }
    if (this.#startRewrite()) return true;
    this.#target = "nowhere";
    log.warning(
      "Cannot turn on appendonly: its first rewrite did not start, for the reason logged above.",
    );
    return false;
  }

  /** `CONFIG SET appendonly no` */
  stop(): void {
    if (!this.isOn) return;
    this.#parts.effects.close();
    this.#parts.effects.unsubscribe(this.writer);
    this.#abortRewrite();
    if (this.#target === "temporary") this.#dropTemporary();
    else this.writer.close();
    this.#target = "nowhere";
    this.#isScheduled = false;
    this.#earlierBytes = 0;
    this.directory.unlock();
  }

  /** Everything is to be on the disk before the process ends; false if it is not. */
  close(): boolean {
    if (!this.isOn) return true;
    this.#abortRewrite();
    this.#parts.effects.close();
    if (this.#target === "temporary") {
      this.#dropTemporary();
      return true;
    }
    return this.writer.close();
  }

  // ---------------------------------------------------------------- rewriting

  /** BGREWRITEAOF */
  rewrite(): RewriteStart {
    if (this.isRewriting) return "running";
    if (this.#mustWait) {
      this.#isScheduled = true;
      // A rewrite that a client asks for does not wait because earlier ones failed.
      this.#limit.failures = 0;
      return "scheduled";
    }
    return this.#startRewrite() ? "started" : "failed";
  }

  /** Replaces the log, and the effects that it has yet to write, by a base. It blocks meanwhile. */
  compact(): void {
    const { directory, writer } = this;
    if (this.#target !== "listed" || this.#mustWait) return;
    this.postponeRewrite();
    this.#parts.effects.close();
    const file = writeCompacted(
      this.#parts,
      directory,
      this.#suffix,
      (name) => this.#baseOptions(name),
    );
    if (file === undefined) return;
    writer.discard();
    writer.switchTo(file);
    writer.forgetErrors();
    this.#baseBytes = this.#earlierBytes = this.#sizeOf(
      directory.manifest.files,
    );
    this.#isScheduled = false;
    this.#isLastRewriteOk = true;
    this.#limit.failures = 0;
    this.#rewrites++;
    directory.removeHistory();
  }

  scheduleRewrite(): void {
    if (!this.isRewriting) this.#isScheduled = true;
  }

  /** To be called ten times a second or more. */
  cron(): void {
    this.writer.cron();
    // A rewrite in the background needs the space of the old log and a new one.
    if (this.writer.space?.isLacking) return;
    if (this.isRewriting || this.#mustWait) return;
    const isDue = this.#isScheduled || this.#isGrown();
    if (isDue && !this.#isLimited()) this.#startRewrite();
  }

  /** A script that has been suspended is half done, and may be taken back. */
  get #mustWait(): boolean {
    return this.#parts.isSnapshotBusy() || this.#parts.isInTransaction();
  }

  #isGrown(): boolean {
    const { settings, log } = this.#parts;
    const { autoAofRewritePercentage, autoAofRewriteMinSize } = settings;
    const bytes = this.currentBytes;
    if (
      this.#target !== "listed" || autoAofRewritePercentage === 0 ||
      bytes <= autoAofRewriteMinSize
    ) return false;
    const growth = Math.trunc(bytes * 100 / (this.#baseBytes || 1)) - 100;
    if (growth < autoAofRewritePercentage) return false;
    log.notice(
      `Starting automatic rewriting of AOF on ${growth}% growth`,
    );
    return true;
  }

  #isLimited(): boolean {
    const { clock, log } = this.#parts;
    return this.#limit.isLimited(clock.nowMs(), (minutes) =>
      log.warning(
        `Consecutive AOF rewrite failures triggered the limit; the next automatic attempt is in ${minutes} minutes`,
      ));
  }

  #startRewrite(): boolean {
    if (this.#target !== "listed" || this.writer.isSynced) {
      return this.#beginRewrite();
    }
    const preparation = Symbol();
    this.#preparation = preparation;
    const begin = (): void => {
      if (this.#preparation !== preparation) return;
      this.#preparation = undefined;
      if (this.#mustWait) {
        this.#isScheduled = true;
      } else if (!this.#beginRewrite()) this.#parts.onRewriteEnd(false);
    };
    this.writer.settle().then(begin);
    return true;
  }

  /** Whether a restart would find all files of the log. If not, it takes no more writes. */
  checkFiles(): boolean {
    if (this.#target !== "listed" || !this.directory.lacksFiles) return true;
    this.writer.noteUnlinked();
    return false;
  }

  #beginRewrite(): boolean {
    const { log, clock, watermark } = this.#parts;
    assert(watermark.state !== "unloaded", "a rewrite before loading");
    // The next file would take writes, but a restart could not load what precedes them.
    if (!this.checkFiles()) return false;
    try {
      if (this.isOn) this.directory.make(true);
      else this.directory.claim();
      // Effects from before belong to the old file.
      this.#parts.effects.close();
      if (!this.writer.flush(true)) throw this.writer.error;
      this.#openNext();
      const suffix = this.#suffix;
      const { manifest, prefix } = this.directory;
      const { name } = manifest.withBase(prefix, suffix, 0).base!;
      const base = this.#parts.startBase(this.#baseOptions(name));
      const rewrite = { base, suffix, startedMs: clock.nowMs() };
      this.#rewrite = rewrite;
      this.#rewrites++;
      this.#isScheduled = false;
      base.done.then(
        () => this.#finish(rewrite),
        (error) => this.#fail(rewrite, error),
      );
    } catch (error) {
      if (!(error instanceof AofError)) {
        log.warning(
          `Can't rewrite append only file in background: ${
            fileErrorText(error)
          }`,
        );
      }
      this.#isLastRewriteOk = false;
      if (this.#target === "temporary") this.#dropTemporary();
      if (!this.isOn) this.directory.unlock();
      return false;
    }
    log.notice("Background append only file rewriting started");
    return true;
  }

  /** Effects go to another file from here on. */
  #openNext(): void {
    if (this.#target === "nowhere") return;
    const { core, files, log, effects, hasBase, settings } = this.#parts;
    const { directory, writer } = this;
    const isTemporary = this.#target === "temporary";
    // Writers wait for a change in the background, and everybody for one that is made at once.
    const isInBackground = !hasBase && !isTemporary &&
      settings.appendfsync === "everysec" && !this.#rotation?.isAtWork;
    if (!isInBackground) writer.endFile();
    const manifest = directory.manifest.withIncr(directory.prefix);
    const name = isTemporary ? this.#temporaryName : manifest.incr.at(-1)!.name;
    const file = directory.attempt(
      cannotOpen(name),
      () => IncrFile.create(core, files, directory.path(name)),
    );
    const onReady = (): void => {
      if (!isTemporary) this.#earlierBytes = this.currentBytes;
      log.notice(`Creating AOF incr file ${name} on background rewrite`);
      writer.switchTo(file);
    };
    if (isInBackground) {
      this.#rotation = new Rotation({
        directory,
        writer,
        file,
        manifest,
        onReady,
      });
    } else {
      try {
        if (!isTemporary) directory.persist(manifest);
      } catch (error) {
        // It stays: the manifest on the disk may name it already.
        file.close();
        throw error;
      }
      onReady();
    }
    // No base will carry the signature, and the file will be the log's first.
    if (!hasBase) writer.mustSign = true;
    effects.subscribe(writer);
  }

  get #temporaryName(): string {
    return `temp-${this.directory.prefix}.incr`;
  }

  /** While waiting to be on: drops what has gathered. */
  #dropTemporary(): void {
    this.#parts.effects.unsubscribe(this.writer);
    this.writer.discard();
    const path = this.directory.path(this.#temporaryName);
    this.#parts.log.notice(
      `Removing the temp incr aof file ${path}`,
    );
    this.directory.remove(path);
  }

  async #finish(rewrite: Rewrite): Promise<void> {
    if (this.#rewrite !== rewrite) return;
    const { log } = this.#parts;
    log.notice("Background AOF rewrite terminated with success");
    try {
      await this.#switch(rewrite);
    } catch (error) {
      this.#fail(rewrite, error);
      return;
    }
    if (this.#rewrite !== rewrite) return;
    // Effects that were missed meanwhile have scheduled another rewrite.
    if (!this.#isScheduled) this.#parts.onBase();
    this.#endRewrite(rewrite);
    this.#isLastRewriteOk = true;
    this.#limit.failures = 0;
    this.writer.forgetErrors();
    log.notice("Background AOF rewrite finished successfully");
  }

  /**
   * Puts the new base into the manifest and deletes what it supersedes, unless
   * the rewrite is given up meanwhile. Throws `AofError`, `FileError`.
   */
  async #switch(rewrite: Rewrite): Promise<void> {
    const { files } = this.#parts;
    const { directory } = this;
    const { prefix } = directory;
    const isTemporary = this.#target === "temporary";
    const isOn = this.#target !== "nowhere";
    const before = directory.manifest;
    const kept = isOn ? 1 : 0;
    const whole = isTemporary ? before.withIncr(prefix) : before;
    const manifest = this.#parts.hasBase
      ? whole.withBase(prefix, rewrite.suffix, kept)
      : whole.withoutBase(kept);
    await directory.prepare(manifest);
    if (this.#rewrite !== rewrite) return;
    if (isTemporary) {
      this.writer.file!.rename(
        files,
        directory.path(manifest.incr.at(-1)!.name),
      );
    }
    const settled = directory.activate(manifest);
    if (isOn) {
      const { base } = manifest;
      this.#target = "listed";
      this.#earlierBytes = this.#sizeOf(base ? [base] : []);
      this.#baseBytes = base === undefined ? 0 : this.currentBytes;
    }
    await settled;
    await directory.removeHistoryInBackground(() => this.#rewrite !== rewrite);
  }

  #fail(rewrite: Rewrite, error: unknown): void {
    if (this.#rewrite !== rewrite || error instanceof SnapshotAborted) return;
    const { log } = this.#parts;
    if (!(error instanceof AofError)) {
      log.warning(
        `Background AOF rewrite terminated with error: ${fileErrorText(error)}`,
      );
    }
    this.#isLastRewriteOk = false;
    this.#limit.failures++;
    this.#endRewrite(rewrite);
    if (this.#target === "temporary") {
      this.#dropTemporary();
      this.#isScheduled = true;
    }
  }

  #endRewrite({ startedMs }: Rewrite): void {
    this.#rewrite = undefined;
    this.#lastRewriteSeconds = Math.floor(
      (this.#parts.clock.nowMs() - startedMs) / 1000,
    );
    if (!this.isOn) this.directory.unlock();
    this.#parts.onRewriteEnd(true);
  }

  /** Another snapshot is wanted at once: the rewrite is begun again later. */
  postponeRewrite(): void {
    if (!this.isRewriting) return;
    this.#abortRewrite();
    if (this.#target === "temporary") this.#dropTemporary();
    this.#isScheduled = true;
  }

  #abortRewrite(): void {
    if (!this.isRewriting) return;
    this.#parts.log.notice("Killing running AOF rewrite child");
    this.#preparation = undefined;
    const rewrite = this.#rewrite;
    if (rewrite === undefined) return;
    this.#rewrite = undefined;
    rewrite.base.abort();
    rewrite.base.done.catch(() => {});
  }
}
