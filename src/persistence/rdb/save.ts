/** Saving all data to an RDB file: at once, or between turns. */

import type { Clock, Files } from "../../base/interfaces.ts";
import { SLICE_MS } from "../../base/limits.ts";
import type { Core } from "../../core/mod.ts";
import {
  type RdbForm,
  type Snapshot,
  SnapshotAborted,
  type SnapshotAccess,
  type SnapshotFormat,
  type Snapshots,
} from "../snapshots/snapshot.ts";

/** Destination of a snapshot that is written between turns. */
export interface SnapshotOutput {
  /** A save in the background takes no step before this resolves. */
  readonly whenReady?: Promise<void>;
  readonly format: SnapshotFormat;
  /** Reader of an RDB; AiKv where nothing is said. */
  readonly form?: RdbForm;
  /** Called when the point in time has just been fixed. */
  writeHeader(snapshot: Snapshot): void;
  /**
   * Writes what the snapshot has pending, while the process goes on; a little is
   * left for later unless `all` is wanted.
   */
  takePendingLater(snapshot: Snapshot, all: boolean): Promise<void>;
  writeEnd(): void;
  /** Resolves when all of it is where it is to be. */
  finishLater(): Promise<void>;
  /** Gives it up. */
  discard(): void;
}

/** A file that a snapshot is written to, at once or between turns. Methods throw `FileError`. */
export interface SnapshotFile extends SnapshotOutput {
  /** `takePendingLater` at once. */
  takePending(snapshot: Snapshot, all: boolean): void;
  /** Writes bytes that stand in the core. A format whose records are spilled has it. */
  add?(ptr: number, length: number): void;
  /** Returns when the file is on the disk and where it is to be. */
  finish(): void;
}

/** Dependencies of a snapshot writer. */
export interface SaveParts {
  readonly core: Core;
  readonly files: Files;
  readonly clock: Clock;
  readonly snapshots: Snapshots;
  /** Calls back after the events that are waiting now have had their turn. */
  afterWaitingEvents(callback: () => void): void;
  /** `rdb-key-save-delay`: what a key is to take longer, microseconds. */
  keyDelayMicroseconds(): number;
}

/**
 * Saves all data, and returns when they are on the disk. Throws `FileError`,
 * `OutOfMemory` and `StoreUnreadable`; what was at the path is there still then.
 */
export function writeNow(
  { snapshots }: SaveParts,
  file: SnapshotFile,
  access: SnapshotAccess,
): void {
  let snapshot: Snapshot | undefined;
  try {
    snapshot = snapshots.begin(file.format, access);
    if (file.add !== undefined) snapshot.spillTo(file.add.bind(file));
    file.writeHeader(snapshot);
    while (snapshot.step(() => true)) file.takePending(snapshot, false);
    file.takePending(snapshot, true);
    file.writeEnd();
    file.finish();
  } catch (error) {
    file.discard();
    throw error;
  } finally {
    snapshot?.close();
  }
}

/** A snapshot being written between turns. */
export class BackgroundSave {
  /** Resolves when the file is in its place; rejects with `FileError`, `OutOfMemory` or `SnapshotAborted`. */
  readonly done: Promise<void>;
  /** Costs of the snapshot; still there once it is closed. */
  keptBytes = 0;
  readonly #parts: SaveParts;
  readonly #settle = Promise.withResolvers<void>();
  readonly #file: SnapshotOutput;
  readonly #snapshot: Snapshot;
  #isOver = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  /** Keys that have taken the time which a test wants them to take. */
  #delayedKeys = 0;

  /**
   * Fixes the point in time and begins; in a cluster perhaps of some slots only.
   * Throws `FileError` and `OutOfMemory`.
   */
  constructor(
    parts: SaveParts,
    file: SnapshotOutput,
    access: SnapshotAccess,
    slots?: readonly number[],
  ) {
    this.#parts = parts;
    this.#file = file;
    let snapshot: Snapshot | undefined;
    try {
      snapshot = parts.snapshots.begin(file.format, access, file.form, slots);
      this.#file.writeHeader(snapshot);
    } catch (error) {
      snapshot?.close();
      this.#file.discard();
      throw error;
    }
    this.#snapshot = snapshot;
    this.done = this.#settle.promise;
    this.#run().then(
      () => this.#end(this.#settle.resolve),
      (error) => this.fail(error),
    );
  }

  get keysTotal(): number {
    return this.#snapshot.keysTotal;
  }

  get keysDone(): number {
    return this.#snapshot.keysDone;
  }

  /** Gives it up; the temporary file is removed. */
  abort(): void {
    this.fail(new SnapshotAborted());
  }

  /** As if writing had failed with this. */
  fail(error: unknown): void {
    if (this.#isOver) return;
    this.#file.discard();
    this.#end(() => this.#settle.reject(error));
  }

  async #run(): Promise<void> {
    const snapshot = this.#snapshot;
    if (this.#file.whenReady !== undefined) await this.#file.whenReady;
    for (let hasMore = true; hasMore;) {
      await this.#yield();
      if (this.#isOver) return;
      hasMore = this.#slice();
      await this.#file.takePendingLater(snapshot, !hasMore);
      if (this.#isOver) return;
    }
    // The last keys take as long as the others.
    await this.#yield();
    if (this.#isOver) return;
    snapshot.close();
    this.#file.writeEnd();
    await this.#file.finishLater();
  }

  /**
   * Waits until others have had their turn, and for as long as a test wants keys to
   * take: those as well that were kept because somebody changed them.
   */
  async #yield(): Promise<void> {
    const { afterWaitingEvents, keyDelayMicroseconds } = this.#parts;
    const { keysDone } = this.#snapshot;
    for (;;) {
      const delay = keyDelayMicroseconds();
      if (delay === 0) this.#delayedKeys = keysDone;
      const late = keysDone - this.#delayedKeys;
      if (this.#isOver || late === 0) break;
      // A timer is good for a millisecond or more.
      const count = Math.min(late, Math.ceil(1000 / delay));
      this.#delayedKeys += count;
      await new Promise<void>((resolve) => {
        this.#timer = setTimeout(resolve, count * delay / 1000);
      });
    }
    await new Promise<void>((resolve) => afterWaitingEvents(resolve));
  }

  /** A millisecond of work; true while there is more. */
  #slice(): boolean {
    const { clock } = this.#parts;
    const snapshot = this.#snapshot;
    const startMs = clock.monotonicMs();
    const hasMore = this.#parts.keyDelayMicroseconds() > 0
      ? snapshot.step(() => true, 1)
      : snapshot.step(() => clock.monotonicMs() - startMs >= SLICE_MS);
    this.keptBytes = snapshot.keptBytes;
    return hasMore;
  }

  #end(settle: () => void): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    this.#snapshot.close();
    settle();
  }
}
