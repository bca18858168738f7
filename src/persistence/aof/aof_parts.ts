/** The options and the parts of the server that the append-only file depends on. */

import type { Effects } from "../../effects/mod.ts";
import type { DirectorySettings } from "./directory.ts";
import type { WriterParts, WriterSettings } from "./writer_parts.ts";

/** The options it obeys; read whenever they matter. */
export interface AofSettings extends DirectorySettings, WriterSettings {
  readonly aofUseRdbPreamble: boolean;
  readonly autoAofRewritePercentage: number;
  readonly autoAofRewriteMinSize: number;
}

/** How a base is written. */
export interface BaseOptions {
  readonly path: string;
  /** Name of the base until it is whole; the number tells one from the next. */
  temporaryPath(number: string): string;
  /** RDB, or commands. */
  readonly isRdb: boolean;
}

/** A base being written in the background. */
export interface BaseFile {
  /** Resolves when all of it is on the disk and in its place; rejects with `SnapshotAborted`, too. */
  readonly done: Promise<void>;
  /** Keys of the data, and those that are written; only where they are counted. */
  readonly keysTotal?: number;
  readonly keysDone?: number;
  /** Gives it up. */
  abort(): void;
}

/** The parts of the server that the append-only file uses. */
export interface AofParts
  extends Omit<WriterParts, "isBackgroundBusy" | "onMissed"> {
  readonly settings: AofSettings;
  readonly effects: Effects;
  /** Whether it has a base of its own; else a store has what is before the log. */
  readonly hasBase: boolean;
  /** Begins to write all data to a file, in the background. Throws `FileError`, `OutOfMemory`. */
  startBase(options: BaseOptions): BaseFile;
  /** Writes all data to a file, now. Throws `FileError`, `OutOfMemory`. */
  writeBase(options: BaseOptions): void;
  /** Whether another snapshot is being written. */
  isSnapshotBusy(): boolean;
  /** Whether a transaction or a script is being executed. */
  isInTransaction(): boolean;
  /** A base is on the disk, and the log has everything since. */
  onBase(): void;
  /** The log lacks some effects. */
  onGap(): void;
  /** A rewrite has ended, well or not, or has failed before its base was begun. */
  onRewriteEnd(hasBegun: boolean): void;
}
