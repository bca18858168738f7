/** Loads an append-only file: the base, then what was written since. */

import { FileError, fileErrorText } from "../../base/file_error.ts";
import type { Clock } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import { isRdb, SIGNATURE_BYTES } from "../rdb/signature.ts";
import { parsePredecessorsLine } from "./annotation.ts";
import type { AofDirectory, AofLog } from "./directory.ts";
import type { Unchecked } from "./incr_file.ts";
import {
  type LogEnd,
  type LogPosition,
  LogReader,
  type LogRunner,
  type RunFailure,
  type Stretch,
} from "./log_reader.ts";
import { moveTail } from "./repair.ts";
import { Surveyor } from "./survey.ts";
import { startOfFile, writtenBytes } from "./file_ends.ts";

/** Work between two looks at the clients. */
const SLICE_MS = 20;

/** The parts of the server that loading uses. */
export interface LoadParts {
  readonly core: Core;
  readonly clock: Clock;
  readonly log: AofLog;
  readonly directory: AofDirectory;
  readonly runner: LogRunner;
  /** No LSM store has the data from before the log. */
  readonly needsBase?: boolean;
  /** `aof-load-truncated` */
  readonly mayTruncate: boolean;
  /** `aof-load-corrupt-tail-max-size` */
  readonly corruptBytesMax: number;
  /** The position matters more than the complete commands of a torn write, which was never synced. */
  readonly needsPosition?: boolean;
  /** Whether the base that was loaded, or the LSM store, has a position. */
  hasBasePosition?(): boolean;
  /**
   * Reads an RDB at the start of a file; gives the offset of what follows it,
   * yields how far it is.
   */
  loadRdb(path: string): Generator<number, number>;
  /** Drops all data. */
  flushAll(): void;
  /** Is given each annotation, after the commands before it have run. */
  onAnnotation(line: string): void;
  /** Whether AiKv has written the part that is being read. */
  isSigned(): boolean;
}

/** Result of loading a log. */
export interface LoadResult {
  /** There was nothing to load. */
  readonly isEmpty: boolean;
  readonly bytes: number;
  /** Bytes that were cut off the end of the last file. */
  readonly truncatedBytes: number;
  /** The problem there; empty if there was none. */
  readonly truncatedWhy: string;
  /** Why writes may be missing before the end of the log. */
  readonly loss: string | undefined;
  /** Of the last file: what no checksum guards yet, if that is known. */
  readonly unchecked: Unchecked | undefined;
  /** Where replication stands; `unchanged`: where it did in the base. */
  readonly position: LogPosition;
}

/** All bytes that there are to load; -1 if a file is missing. */
export function sizeToLoad(directory: AofDirectory): number {
  let total = 0;
  for (const { name } of directory.manifest.files) {
    const bytes = directory.sizeOf(name);
    if (bytes < 0) return -1;
    total += bytes;
  }
  return total;
}

/**
 * Replays the files that the manifest lists. Whoever drives it may do something else whenever it
 * yields the bytes of all files that are read. Throws `AofError`; the log has
 * the reason.
 */
export function loadAof(parts: LoadParts): Generator<number, LoadResult> {
  return new Loader(parts).run();
}

class Loader {
  readonly #parts: LoadParts;
  /** Bytes of the files that are done. */
  #doneBytes = 0;
  #truncatedBytes = 0;
  #truncatedWhy = "";
  #unchecked: Unchecked | undefined = undefined;
  #loss: string | undefined = undefined;
  #position: LogPosition = "unchanged";

  constructor(parts: LoadParts) {
    this.#parts = parts;
  }

  *run(): Generator<number, LoadResult> {
    const { directory } = this.#parts;
    for (const { name } of directory.manifest.files) {
      if (directory.exists(name)) continue;
      this.#fail(`The AOF file ${name} is missing: No such file or directory`);
    }
    const total = sizeToLoad(directory);
    if (total > 0) { while (!(yield* this.#loadFiles())); }
    return {
      isEmpty: directory.manifest.isEmpty || total === 0,
      bytes: this.#doneBytes,
      truncatedBytes: this.#truncatedBytes,
      truncatedWhy: this.#truncatedWhy,
      loss: this.#loss,
      unchecked: this.#unchecked,
      position: this.#position,
    };
  }

  /** False if all is to be loaded once more, after a file has been cut off. */
  *#loadFiles(): Generator<number, boolean> {
    const { directory, log, clock } = this.#parts;
    const { files, base } = directory.manifest;
    this.#doneBytes = 0;
    this.#loss = undefined;
    this.#position = "unchanged";
    for (const [index, file] of files.entries()) {
      // One that was begun, and never written to, changes nothing.
      const isLast = files.slice(index + 1)
        .every(({ name }) => directory.sizeOf(name) === 0);
      const startMs = clock.monotonicMs();
      const isLoaded = yield* this.#loadFile(file.name, isLast);
      if (!isLoaded) return false;
      this.#doneBytes += Math.max(0, directory.sizeOf(file.name));
      const seconds = (clock.monotonicMs() - startMs) / 1000;
      log.notice(
        `DB loaded from ${file === base ? "base" : "incr"} file ${file.name}: ${
          seconds.toFixed(3)
        } seconds`,
      );
    }
    return true;
  }

  *#loadFile(name: string, isLast: boolean): Generator<number, boolean> {
    const { directory, core, runner } = this.#parts;
    this.#unchecked = undefined;
    if (directory.sizeOf(name) === 0) return true;
    const offset = yield* this.#loadPreamble(name);
    this.#cutUnwritten(name, isLast, offset);
    const file = this.#opening(
      name,
      (path) => directory.files.openToRead(path),
    );
    file.seek(offset);
    const reader = new LogReader(core, file, runner, offset);
    reader.onAnnotation = (line) => {
      this.#checkPredecessors(name, line);
      this.#parts.onAnnotation(line);
    };
    runner.begin();
    try {
      const end = yield* this.#readAll(name, reader);
      this.#noteHoles(name, reader.holes);
      return this.#handle(name, isLast, end);
    } finally {
      runner.end();
      reader.close();
    }
  }

  /** A file that was shortened between two writes, or left out, has no bad checksum. */
  #checkPredecessors(name: string, line: string): void {
    const expected = parsePredecessorsLine(line);
    if (expected === undefined || expected.bytes === this.#doneBytes) return;
    const { directory: { manifest }, needsBase } = this.#parts;
    const isRewritten = expected.first !== manifest.files[0].sequence &&
      !(needsBase && manifest.base === undefined);
    if (isRewritten) return;
    this.#loss =
      `the files before ${name} have ${this.#doneBytes} bytes instead of ${expected.bytes}`;
  }

  #noteHoles(name: string, holes: readonly Stretch[]): void {
    for (const { offset, bytes } of holes) {
      this.#loss = `${name} has a gap`;
      this.#parts.log.warning(
        `The AOF file ${name} has a gap of ${bytes} zero bytes at offset ${offset}, left when the disk was full. No data was written there; loading continues after the gap.`,
      );
    }
  }

  #opening<Result>(name: string, open: (path: string) => Result): Result {
    const { directory } = this.#parts;
    const problem = `Cannot read the AOF file ${name}`;
    return directory.attempt(problem, () => open(directory.path(name)));
  }

  /** Loads an RDB at the start of the file; where the commands begin. */
  *#loadPreamble(name: string): Generator<number, number> {
    const { directory, log, loadRdb } = this.#parts;
    const start = this.#opening(
      name,
      (path) => startOfFile(directory.files, path, SIGNATURE_BYTES),
    );
    if (!isRdb(start)) return 0;
    const isOld = name === directory.prefix;
    log.notice(
      isOld
        ? "Loading the AOF's RDB preamble"
        : "Loading the AOF's RDB base file",
    );
    try {
      const offset = yield* loadRdb(directory.path(name));
      if (isOld) log.notice("Reading the remaining AOF tail...");
      return offset;
    } catch (error) {
      const what = isOld ? "preamble of the AOF file" : "base file";
      log.warning(fileErrorText(error));
      this.#fail(`Error reading the RDB ${what} ${name}, AOF loading aborted`);
    }
  }

  *#readAll(name: string, reader: LogReader): Generator<number, LogEnd> {
    const { clock } = this.#parts;
    let sliceMs = clock.monotonicMs();
    try {
      for (;;) {
        const end = reader.step();
        if (end !== undefined) return end;
        const hasTime = clock.monotonicMs() - sliceMs < SLICE_MS;
        if (hasTime && !reader.isInterrupted) continue;
        yield this.#doneBytes + reader.offset;
        sliceMs = clock.monotonicMs();
      }
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#fail(
        `Unrecoverable error reading the append only file ${name}: ${error.message}`,
      );
    }
  }

  /** After a power failure a file may be longer than what was written to it. */
  #cutUnwritten(name: string, isLast: boolean, from: number): void {
    const { directory } = this.#parts;
    const path = directory.path(name);
    const validBytes = writtenBytes(directory.files, path, from);
    const bytes = directory.sizeOf(name);
    if (validBytes === bytes) return;
    this.#parts.log.warning(
      `The last ${
        bytes - validBytes
      } bytes of the AOF file ${name} are unwritten space (zero bytes)`,
    );
    this.#truncate(name, isLast, validBytes, "unwritten space");
  }

  /** Whether a torn write is to go as a whole, so that the position before it holds. */
  #hidesPosition(name: string, end: LogEnd): boolean {
    const { directory, isSigned, mayTruncate, needsPosition } = this.#parts;
    if (!needsPosition || !mayTruncate || end.positionedBytes === undefined) {
      return false;
    }
    const isPositioned = this.#position === "unchanged"
      ? this.#parts.hasBasePosition?.()
      : this.#position !== undefined;
    // A file without any checksum may be all that a Redis has appended.
    if (end.positionedBytes === 0 && !isPositioned) return false;
    const { base } = directory.manifest;
    // Only AiKv writes the log of an LSM store, which has no base to sign it.
    const isOwn = isSigned() || !base && this.#parts.hasBasePosition?.();
    if (!isOwn || name === base?.name) return false;
    return end.reason === "end" || end.reason === "openTransaction" ||
      end.reason === "cutOff" && !this.#hasCommands(name, end.offset);
  }

  /** Reacts to how a file ended; false if all is to be loaded once more. */
  #handle(name: string, isLast: boolean, end: LogEnd): boolean {
    const { log, runner } = this.#parts;
    if (isLast && this.#hidesPosition(name, end)) {
      this.#truncate(name, isLast, end.positionedBytes!, "incomplete write");
      this.#parts.flushAll();
      return false;
    }
    this.#unchecked = end.unchecked;
    if (end.position !== "unchanged") this.#position = end.position;
    switch (end.reason) {
      case "end":
        if (end.unchecked.bytes > 0) {
          log.warning(
            `The last ${end.unchecked.bytes} bytes of the AOF file ${name} have no checksum, and were loaded unverified`,
          );
        }
        return true;
      case "openTransaction":
        log.warning(
          `Discarding a transaction without EXEC at the end of ${name}`,
        );
        this.#truncate(name, isLast, end.validBytes, "incomplete transaction");
        // Of what has been cut off with it, the checksum is not known.
        this.#unchecked = undefined;
        return true;
      case "cutOff":
        // A length that is wrong takes all that follows for a part of its value.
        if (this.#hasCommands(name, end.offset)) {
          return this.#cutCorruptTail(name, end.validBytes);
        }
        this.#truncate(name, isLast, end.validBytes, "incomplete command");
        if (end.validBytes < end.offset) this.#unchecked = undefined;
        return true;
      case "badChecksum":
        log.warning(
          `Bad checksum in the append only file ${name} at offset ${end.offset}: the data between offset ${end.validBytes} and the checksum is corrupt.`,
        );
        // A base was whole on the disk before the manifest named it: no crash tore it.
        if (
          !end.isAtEnd || !isLast ||
          name === this.#parts.directory.manifest.base?.name
        ) {
          return this.#cutCorruptTail(name, end.validBytes);
        }
        // Part of it has been run.
        this.#truncate(name, isLast, end.validBytes, "checksum mismatch");
        this.#parts.flushAll();
        return false;
      case "unknownCommand":
        return this.#fail(
          `Unknown command '${runner.unknownName}' reading the append only file ${name}. Check the rename-command lines. If another server wrote the file, run BGREWRITEAOF there, or migrate with its RDB file.`,
        );
      case "badFormat":
        return this.#cutCorruptTail(name, end.validBytes);
      case "failed":
        return this.#failCommand(name, end.offset, runner.failure!);
      case "outOfMemory":
        return this.#failMemory(name, end.offset);
    }
  }

  #failMemory(name: string, offset: number): never {
    return this.#fail(
      `Out of memory reading the append only file ${name} at offset ${offset}. The file is unchanged. To load more data than fits in memory, use 'storage-engine lsm'.`,
    );
  }

  #failCommand(name: string, offset: number, failure: RunFailure): never {
    const { command, problem, isResource } = failure;
    if (problem.startsWith("OOM ")) return this.#failMemory(name, offset);
    // Of REPLCONF only a corrupt transaction record fails, which no option skips.
    const advice = isResource || command === "replconf"
      ? ""
      : " To start without this write, make a backup of the file and set 'propagation-error-behavior ignore'.";
    return this.#fail(
      `The command '${command}' at offset ${offset} of the append only file ${name} cannot be applied: '${problem}'. The file is unchanged.${advice}`,
    );
  }

  /** A torn value may contain commands, as a prepared transaction does, but no checksum follows it. */
  #hasCommands(name: string, offset: number): boolean {
    const { core, directory } = this.#parts;
    const { files } = directory;
    const surveyor = new Surveyor(core, files, directory.path(name), () => {});
    const { commands, unverified } = surveyor.survey(offset);
    return commands > 0 && (unverified.length > 0 || !this.#parts.isSigned());
  }

  #fail(message: string): never {
    this.#parts.directory.fail(message);
  }

  /** Fails unless the operator allows that. All is loaded once more, as a part of the tail may have run. */
  #cutCorruptTail(name: string, validBytes: number): false {
    const { corruptBytesMax, directory, log } = this.#parts;
    const bytes = directory.sizeOf(name) - validBytes;
    if (bytes > corruptBytesMax) {
      this.#fail(
        `Bad file format reading the append only file ${name}. Back it up, then run bin/aikv-check <filename.manifest> to see what can be recovered and how. To start without its last ${bytes} bytes and the writes in them, set aof-load-corrupt-tail-max-size to that.`,
      );
    }
    let kept = `${name}.corrupt`;
    while (directory.exists(kept)) kept += "~";
    const path = directory.path(name);
    directory.attempt(
      `Error truncating the AOF file ${name}`,
      () => moveTail(directory.files, path, validBytes, directory.path(kept)),
    );
    log.warning(
      `Moved a corrupt AOF file tail of ${bytes} bytes to ${kept}. The AOF file ${name} is loaded anyway because aof-load-corrupt-tail-max-size is enabled.`,
    );
    this.#noteTruncated(bytes, "corrupt tail");
    this.#parts.flushAll();
    return false;
  }

  #noteTruncated(bytes: number, why: string): void {
    this.#truncatedBytes += bytes;
    this.#truncatedWhy = [this.#truncatedWhy, why].filter(Boolean).join(", ");
  }

  /** Cuts what is not whole off the last file, if that may be. */
  #truncate(
    name: string,
    isLast: boolean,
    validBytes: number,
    why: string,
  ): void {
    const { log, directory, mayTruncate } = this.#parts;
    if (!mayTruncate) {
      this.#fail(
        `Unexpected end of file reading the append only file ${name}. To drop the incomplete end, start with aof-load-truncated yes, or back the file up and run bin/aikv-check --fix <filename.manifest>.`,
      );
    }
    const bytes = directory.sizeOf(name);
    log.warning(
      `The AOF file ${name} ends with an incomplete write`,
    );
    log.warning(
      `!!! Truncating the AOF ${name} at offset ${validBytes} !!!`,
    );
    if (!isLast) {
      this.#fail("Cannot repair the AOF: more files follow the truncated one");
    }
    directory.attempt(
      `Error truncating the AOF file ${name}`,
      () => directory.files.truncate(directory.path(name), validBytes),
    );
    this.#noteTruncated(bytes - validBytes, why);
    log.warning(
      `Loaded ${name} without its incomplete end, as aof-load-truncated allows`,
    );
  }
}
