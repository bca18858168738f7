/**
 * Checks append-only files without running what is in them: form, checksums,
 * open transactions; and repairs them, without losing a whole command unless it
 * is told to.
 */

import { toText } from "../../base/byte_string.ts";
import { fileErrorText } from "../../base/file_error.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import { type Documents, fileSource, RdbError, RdbLoad } from "../rdb/load.ts";
import { isRdb, SIGNATURE_BYTES } from "../rdb/signature.ts";
import { logMarkPath, writeRepairMark } from "../repair_mark.ts";
import { lockName } from "./directory.ts";
import { startOfFile } from "./file_ends.ts";
import { Manifest, ManifestError } from "./manifest.ts";
import { leaveOut, type Omission } from "./repair.ts";
import { type Damage, type Survey, Surveyor } from "./survey.ts";

/** The beginning that the names of one log's files share. */
const PREFIX = /^(.*?)\.(?:manifest|\d+\.(?:base|incr)\.(?:aof|rdb))$/s;
const PROGRESS_BYTES = 64 * 1024 * 1024;

/**
 * How far a damaged file may be repaired: not at all; what costs no whole command; also
 * leaving out what is damaged, and running what is behind it; also cutting off
 * all that is behind it.
 */
export type Repair = "none" | "lossless" | "skip" | "cut";

/** Options of an {@linkcode AofChecker}. */
export interface CheckOptions {
  readonly repair: Repair;
  readonly documents: Documents;
  /** Takes lines for people. */
  print(line: string): void;
}

const PROBLEMS: Readonly<Record<Damage["reason"], string>> = {
  end: "",
  cutOff: "ends in the middle of a command",
  openTransaction: "ends in the middle of a transaction",
  badFormat: "is not a valid append-only file",
  badChecksum: "has a checksum mismatch",
  failed: "",
  unknownCommand: "",
  outOfMemory: "has a command that does not fit in memory",
};

/** A file that is not sound, and what is known of it. */
interface Damaged {
  readonly path: string;
  readonly size: number;
  /** Nothing that counts is behind it. */
  readonly isLast: boolean;
  readonly survey: Survey;
  /** Up to here everything is whole. */
  readonly validBytes: number;
  /** Whole commands behind that. */
  readonly lostCommands: number;
}

/** Checks and repairs the files that `aikv-check` is given. */
export class AofChecker {
  readonly #core: Core;
  readonly #files: Files;
  readonly #options: CheckOptions;

  constructor(core: Core, files: Files, options: CheckOptions) {
    this.#core = core;
    this.#files = files;
    this.#options = options;
  }

  /** Checks what a path names: a manifest, an append-only file or an RDB file; false if it is damaged. */
  check(path: string): boolean {
    const { print, repair } = this.#options;
    const lock = repair === "none" ? undefined : this.#openLock(path);
    try {
      if (lock?.tryLock() === false) {
        print(`${path} is in use by a server: nothing was changed`);
        return false;
      }
      return path.endsWith(".manifest")
        ? this.#checkManifest(path)
        : this.#checkFile(path, true);
    } catch (error) {
      if (error instanceof ManifestError) {
        const where = error.lineNumber === 0 ? "" : ` line ${error.lineNumber}`;
        print(`${path}${where}: ${error.message}`);
      } else if (error instanceof RdbError) {
        print(`${path} is corrupt at offset ${error.offset}: ${error.message}`);
        if (error.key !== undefined) {
          print(
            `The error occurred while reading the key '${toText(error.key)}'.`,
          );
        }
      } else print(`${path}: ${fileErrorText(error)}`);
      return false;
    } finally {
      lock?.close();
    }
  }

  /** The file that a server would hold a lock on; undefined if there never was one. */
  #openLock(path: string): OpenFile | undefined {
    const prefix = PREFIX.exec(path)?.[1];
    if (prefix === undefined) return undefined;
    const lockPath = lockName(prefix);
    return this.#files.stat(lockPath) === null
      ? undefined
      : this.#files.open(lockPath, { mode: "append" });
  }

  #checkManifest(path: string): boolean {
    const { print } = this.#options;
    for (const file of this.#listedBy(path)) {
      if (!this.#checkFile(file, !this.#isFollowed(file, path))) return false;
    }
    print("All AOF files and manifest are valid");
    return true;
  }

  #checkFile(path: string, isLast: boolean): boolean {
    const { print } = this.#options;
    const size = this.#files.stat(path)?.sizeBytes;
    if (size === undefined) {
      print(`${path}: No such file or directory`);
      return false;
    }
    if (size === 0) {
      print(`${path} is empty`);
      return true;
    }
    let nextOffset = PROGRESS_BYTES;
    const progress = (offset: number): void => {
      if (offset < nextOffset) return;
      nextOffset = offset + PROGRESS_BYTES;
      print(`${path}: ${Math.floor(offset / size * 100)} %`);
    };
    const start = startOfFile(this.#files, path, SIGNATURE_BYTES);
    const offset = isRdb(start) ? this.#checkRdb(path, progress) : 0;
    const surveyor = new Surveyor(this.#core, this.#files, path, progress);
    const survey = surveyor.survey(offset);
    const validBytes = survey.damages[0]?.from ?? survey.writtenBytes;
    print(
      `AOF analyzed: filename=${path}, size=${size}, ok_up_to=${validBytes}, commands=${survey.commands}, diff=${
        size - validBytes
      }`,
    );
    if (survey.uncheckedBytes > 0) {
      print(
        `The last ${survey.uncheckedBytes} bytes of ${path} have no checksum, so only their format was checked`,
      );
    }
    const isWhole = survey.damages.length === 0 && validBytes === size;
    if (isWhole && survey.holes.length === 0) {
      print(`${path} is valid`);
      return true;
    }
    this.#describe(path, size, survey);
    return this.#repair({
      path,
      size,
      isLast: isLast || isWhole,
      survey,
      validBytes,
      lostCommands: survey.damages.length === 0
        ? 0
        : survey.commands - surveyor.count(offset, validBytes),
    });
  }

  /** Reads an RDB through; where it ends. */
  #checkRdb(path: string, progress: (offset: number) => void): number {
    const { print } = this.#options;
    const load = new RdbLoad(this.#core, fileSource(this.#files, path), {
      replaces: false,
      dropsExpired: false,
      checks: true,
      log: () => {},
      documents: this.#options.documents,
      loadLibrary: () => undefined,
      loadLibraryParts: () => undefined,
    });
    try {
      while (load.step(() => true)) progress(load.loadedBytes);
      print(`${path}: RDB of ${load.loadedKeys} keys is OK`);
      return load.loadedBytes;
    } finally {
      load.close();
    }
  }

  #describe(path: string, size: number, survey: Survey): void {
    const { print } = this.#options;
    for (const { offset, bytes } of survey.holes) {
      print(
        `${path} has a gap of ${bytes} zero bytes at offset ${offset}, left when the disk was full; no data was written there`,
      );
    }
    for (const { reason, offset } of survey.damages) {
      print(`${path} ${PROBLEMS[reason]}, at offset ${offset}`);
    }
    if (survey.writtenBytes < size) {
      print(
        `${path} ends with unwritten space (zero bytes), starting at offset ${survey.writtenBytes}`,
      );
    }
  }

  /** Does what may be done, or says what could be; whether the file is sound then. */
  #repair(file: Damaged): boolean {
    const { print, repair } = this.#options;
    const { path, lostCommands, isLast } = file;
    if (repair === "skip") return this.#skip(file);
    if (lostCommands > 0 && repair !== "cut") {
      print(
        `${lostCommands} complete commands are in or after the corrupt part. Nothing was changed. Make a backup, then use one of these options:`,
      );
      print(
        "  --skip-damage  removes the corrupt part and keeps the remaining commands",
      );
      if (isLast) {
        print(
          `  --cut-off      truncates the file at the corrupt part, discarding these ${lostCommands} commands`,
        );
      }
      return false;
    }
    if (!isLast) {
      print(
        `${path} is not the last file, so it cannot be truncated. Use --skip-damage to remove the corrupt part.`,
      );
      return false;
    }
    if (repair === "none") {
      print("Use --fix to repair it. No complete command will be lost.");
      return false;
    }
    return this.#cut(file);
  }

  /** Marks the log before a repair, unless that only cuts off its end, position included. */
  #mark(path: string, isTailOnly: boolean): void {
    const prefix = PREFIX.exec(path)?.[1] ?? path;
    if (isTailOnly && !this.#isFollowed(path, `${prefix}.manifest`)) return;
    const reason = `aikv-check repaired ${path}`;
    writeRepairMark(this.#files, logMarkPath(prefix), reason);
  }

  /** The paths of the files that a manifest has loaded. */
  #listedBy(manifestPath: string): string[] {
    const directory = manifestPath.slice(0, manifestPath.lastIndexOf("/") + 1);
    return Manifest.parse(this.#files.readFile(manifestPath)).files
      .map(({ name }) => directory + name);
  }

  /** Whether a manifest lists a file with data after this one. */
  #isFollowed(path: string, manifestPath: string): boolean {
    if (this.#files.stat(manifestPath) === null) return false;
    const paths = this.#listedBy(manifestPath);
    // One that was begun, and never written to, changes nothing.
    return paths.slice(paths.indexOf(path) + 1)
      .some((later) => this.#files.stat(later)?.sizeBytes !== 0);
  }

  /** Leaves out what cannot be run, and nothing else. */
  #skip({ path, size, survey }: Damaged): boolean {
    const { damages, holes, unverified, writtenBytes } = survey;
    const isTailOnly = holes.length === 0 &&
      damages.every(({ reason, to }) =>
        reason !== "badChecksum" && to >= writtenBytes
      );
    this.#mark(path, isTailOnly);
    const omissions: Omission[] = [
      ...holes,
      ...unverified.map((line) => ({ ...line, isChecksum: true })),
      ...damages.filter(({ reason }) => reason !== "badChecksum")
        .map(({ from, to }) => ({ offset: from, bytes: to - from })),
      { offset: writtenBytes, bytes: size - writtenBytes },
    ];
    leaveOut(this.#files, path, omissions);
    const bytes = omissions.reduce((sum, each) => sum + each.bytes, 0);
    this.#options.print(
      `Successfully removed ${bytes} bytes from ${path} and kept ${survey.commands} commands`,
    );
    return true;
  }

  /** Closes holes, and ends the file before the first damage. */
  #cut({ path, size, survey, validBytes, lostCommands }: Damaged): boolean {
    const { print } = this.#options;
    const holes = survey.holes.filter(({ offset }) => offset < validBytes);
    this.#mark(path, holes.length === 0);
    if (holes.length > 0) {
      const tail = { offset: validBytes, bytes: size - validBytes };
      leaveOut(this.#files, path, [...holes, tail]);
      const bytes = holes.reduce((sum, hole) => sum + hole.bytes, 0);
      print(`Successfully removed ${bytes} zero bytes from ${path}`);
    } else this.#files.truncate(path, validBytes);
    if (validBytes < size) {
      print(
        `Successfully truncated AOF ${path} at offset ${validBytes}, ${lostCommands} complete commands lost`,
      );
    }
    return true;
  }
}
