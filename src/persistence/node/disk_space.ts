/**
 * Keeps a library's database usable on a full disk or under a small quota, where no operator
 * comes to help. A reserve holds the space for one rewrite of the log. When the log or the
 * reserve cannot grow, replies wait while that space is used to rewrite it.
 *
 * - `ample`: the reserve is held.
 * - `reclaiming`: nothing is appended, and no reply leaves that waits for the log.
 * - `short`: the reserve cannot be had. Writes that add data are refused; deletions are not.
 */

import { type FileError, isOutOfSpace } from "../../base/file_error.ts";
import type { Server } from "../../server/server.ts";
import { type SpaceKeeper, SpaceReserve } from "../aof/space_reserve.ts";
import type { Aof } from "../mod.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import type { StorageState } from "./storage_state.ts";

/** While no data change, a refused write makes it look for free space only so often. */
const RETRY_MS = 250;

export class DiskSpace implements SpaceKeeper {
  /** Resolves when it is not reclaiming. */
  settled: Promise<void> = Promise.resolve();
  readonly #server: Server;
  readonly #aof: Aof;
  readonly #storage: StorageState<LsmEngine>;
  readonly #reserve: SpaceReserve;
  #state: "ample" | "reclaiming" | "short" = "ample";
  /** A failure of the write under way is the writer's to report. */
  #isLastResort = false;
  /** The count of changes, and the time, at the end of the last attempt. */
  #triedChanges = -1;
  #triedMs = -Infinity;

  constructor(server: Server, aof: Aof, storage: StorageState<LsmEngine>) {
    this.#server = server;
    this.#aof = aof;
    this.#storage = storage;
    const path = aof.directory.temporaryPath("0-0");
    this.#reserve = new SpaceReserve(server.files, server.random, path);
  }

  /** Whether the log is on, and has all that it was given. */
  get #isInCharge(): boolean {
    return this.#aof.isOn && !this.#server.state.isEnding &&
      this.#storage.watermark.state === "current";
  }

  get isReclaiming(): boolean {
    return this.#state === "reclaiming";
  }

  /** Whether writes that add data must wait or fail. */
  get isLacking(): boolean {
    return this.#state !== "ample" && this.#isInCharge;
  }

  /** Whether the log fails for a reason that a deletion may remove. */
  get needsDeletions(): boolean {
    const { error } = this.#aof.writer;
    return this.#isInCharge && error !== undefined && isOutOfSpace(error);
  }

  get #hasChanges(): boolean {
    return this.#server.core.x.dirtyCount() !== this.#triedChanges;
  }

  /** An estimate of the size of a new base. */
  get #dataBytes(): number {
    const { core, keyspace, startupBytes } = this.#server;
    const memoryBytes = core.x.memoryUsed() - startupBytes +
      keyspace.indexBytes;
    const logBytes = this.#aof.currentBytes + this.#aof.writer.bufferedBytes;
    return Math.max(0, Math.min(memoryBytes, logBytes));
  }

  mayCommit(): boolean {
    if (
      this.#state === "ample" && this.#aof.writer.bufferedBytes > 0 &&
      this.#isInCharge && !this.#reserve.hold(this.#dataBytes)
    ) this.#begin();
    return !this.isReclaiming;
  }

  handles(error: FileError): boolean {
    if (this.#isLastResort || !isOutOfSpace(error)) return false;
    // The writer repeats a failed write all the time.
    const isRepeated = this.needsDeletions && !this.#hasChanges;
    if (this.#isInCharge && !isRepeated) this.#begin();
    return this.isReclaiming;
  }

  /** A write wants space. True if it is to wait for an attempt to find some. */
  seek(): boolean {
    const waitedMs = this.#server.clock.monotonicMs() - this.#triedMs;
    if (this.#hasChanges || waitedMs >= RETRY_MS) this.#begin();
    return this.isReclaiming;
  }

  #begin(): void {
    if (this.isReclaiming) return;
    const wasShort = this.#state === "short";
    this.#state = "reclaiming";
    if (!wasShort) this.#server.updateAdmission();
    this.settled = this.#reclaim(wasShort).catch((error) => {
      // The end of a library's server revokes its files.
      if (this.#server.state.isEnding) return;
      this.#server.lifecycle.crash("freeing disk space has failed", error);
    });
  }

  async #reclaim(wasShort: boolean): Promise<void> {
    const { clock, core, log } = this.#server;
    const { writer } = this.#aof;
    // This may be the middle of a command.
    await this.#pause();
    this.#aof.postponeRewrite();
    this.#reserve.release();
    await this.#pause();
    if (this.#isInCharge && (this.#hasChanges || !wasShort)) {
      this.#aof.compact();
    }
    const triedChanges = core.x.dirtyCount();
    await this.#pause();
    if (writer.bufferedBytes > 0) this.#appendAsLastResort();
    const isAmple = !this.#isInCharge ||
      writer.error === undefined && this.#reserve.hold(this.#dataBytes);
    if (!isAmple && !wasShort) {
      log.storage.warning(
        "The disk or the storage quota is full; refusing writes that add data.",
      );
    }
    this.#state = isAmple ? "ample" : "short";
    [this.#triedChanges, this.#triedMs] = [triedChanges, clock.monotonicMs()];
    writer.scheduleCommit();
    this.#storage.reviewWrites();
  }

  /** Waits until closed files have returned their space, and no script is half done. */
  async #pause(): Promise<void> {
    const server = this.#server;
    await server.files.reclaimSpace?.();
    while (!server.isSettled) await new Promise<void>(server.whenSettled);
  }

  /** If this fails, the replies that wait are dropped, even if earlier ones have been. */
  #appendAsLastResort(): void {
    const { writer } = this.#aof;
    // After FLUSHALL, a rewrite must always fit.
    this.#reserve.hold(0);
    this.#isLastResort = true;
    if (this.needsDeletions) writer.forgetErrors();
    writer.flush(true);
    this.#isLastResort = false;
  }
}
