import { fileErrorText } from "../../base/file_error.ts";
import type { Files, FileStat, OpenFile } from "../../base/interfaces.ts";
import { LogRotation, type RotationSettings } from "./_log_rotation.ts";

const LINE_END = new Uint8Array([10]);

/**
 * Where log lines go: a file, appended to, or standard output. Every line is
 * written before {@linkcode LogOutput.write} returns, so that nothing is lost
 * when the process ends.
 *
 * The file is looked up by its name before every line: if it was renamed or
 * removed (log rotation), or the working directory changed, a new one is
 * opened. Redis does the same by opening the file for every line.
 */
export class LogOutput {
  readonly #files: Files;
  readonly #writeStandardOutput: (bytes: Uint8Array) => void;
  /** Logs a message about the log itself. */
  readonly #warn: (message: string) => void;
  readonly #rotation: LogRotation;
  #open: { path: string; file: OpenFile; identity: string } | null = null;
  /** The file ends in a part of a line, for which the disk had no more room. */
  #isTorn = false;
  #lostCount = 0;

  constructor(
    files: Files,
    settings: RotationSettings,
    writeStandardOutput: (bytes: Uint8Array) => void,
    warn: (message: string) => void,
  ) {
    this.#files = files;
    this.#writeStandardOutput = writeStandardOutput;
    this.#warn = warn;
    this.#rotation = new LogRotation(files, settings);
  }

  /**
   * Writes a line to the file, or to standard output if `path` is empty. A log
   * that cannot be written must not stop the server: then the line is lost, and
   * the next one that is not says how many were.
   */
  write(path: string, line: Uint8Array, nowMs: number): void {
    try {
      if (path === "") {
        this.close();
        this.#writeStandardOutput(line);
      } else this.#writeToFile(path, line, nowMs);
    } catch {
      this.close();
      this.#lostCount++;
      return;
    }
    if (this.#lostCount === 0) return;
    const count = this.#lostCount;
    this.#lostCount = 0;
    this.#warn(`Log lines lost while the log was not writable: ${count}`);
  }

  /** Forgets the open file; the next line opens it anew. */
  close(): void {
    const open = this.#open;
    this.#open = null;
    try {
      open?.file.close();
    } catch {
      // It was unusable, or it would not have been closed.
    }
  }

  #writeToFile(path: string, line: Uint8Array, nowMs: number): void {
    let now = this.#files.stat(path);
    if (now !== null && this.#rotation.isDue(now, line.length, nowMs)) {
      now = this.#rotate(path, nowMs);
    }
    const file = this.#fileAt(path, now);
    const before = now?.sizeBytes ?? 0;
    try {
      if (this.#isTorn && before > 0) file.write(LINE_END);
      this.#isTorn = false;
      file.write(line);
    } catch (error) {
      if (file.stat().sizeBytes > before) this.#isTorn = true;
      throw error;
    }
  }

  /** Returns what stands under the name then. */
  #rotate(path: string, nowMs: number): FileStat | null {
    try {
      this.#rotation.rotate(path, nowMs);
      return null;
    } catch (error) {
      // Better a long log than none.
      this.#warn(
        `Cannot rotate the log file: ${fileErrorText(error)}`,
      );
      return this.#files.stat(path);
    }
  }

  #fileAt(path: string, now: FileStat | null): OpenFile {
    const identity = now ? `${now.device}:${now.inode}` : "";
    if (this.#open?.path === path && this.#open.identity === identity) {
      return this.#open.file;
    }
    this.close();
    const file = this.#files.open(path, {
      mode: "append",
      isShared: true,
    });
    const stat = file.stat();
    this.#open = { path, file, identity: `${stat.device}:${stat.inode}` };
    return file;
  }
}
