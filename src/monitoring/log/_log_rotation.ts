import type { Files, FileStat, OpenFile } from "../../base/interfaces.ts";
import { directoryOf } from "../../base/path.ts";

/** Options of rotation, read each time, so that a change counts at once. */
export interface RotationSettings {
  /** 0 sets no limit. */
  readonly logRotateSize: number;
  /** Seconds; 0 never. */
  readonly logRotateAge: number;
  readonly logRotateKeep: number;
  readonly logRotateCompress: boolean;
}

/** Read, compressed and written at a time, with a rest in between: clients come first. */
const PIECE_BYTES = 32 << 10;
const REST_MS = 2;
/** A log that cannot be moved aside grows for so long before that is tried again. */
const RETRY_MS = 60_000;

/**
 * Moves log files aside, and looks after those that were:
 *
 *     redis.log                               written to
 *     redis.log.20260203T040506.007Z          moved aside then (UTC)
 *     redis.log.20260203T040506.007Z.gz.part  being compressed
 *     redis.log.20260102T030405.006Z.gz       compressed
 *
 * Names with a time never change, so nothing has to be renamed in a row, and
 * programs that collect logs see no file twice. What a crash has left is
 * finished at the next rotation.
 */
export class LogRotation {
  readonly #files: Files;
  readonly #settings: RotationSettings;
  #retryMs = -Infinity;
  #isTidying = false;
  /** The path of a rotation that has come during the tidying. */
  #untidyPath: string | undefined = undefined;

  constructor(files: Files, settings: RotationSettings) {
    this.#files = files;
    this.#settings = settings;
  }

  /**
   * Whether the log file must be moved aside before another line is written.
   * The file itself tells, so restarts do not matter, nor other writers.
   */
  isDue(file: FileStat, lineBytes: number, nowMs: number): boolean {
    const { logRotateSize, logRotateAge } = this.#settings;
    // Not a device, such as /dev/null.
    if (!file.isFile || file.sizeBytes === 0 || nowMs < this.#retryMs) {
      return false;
    }
    if (logRotateSize > 0 && file.sizeBytes + lineBytes > logRotateSize) {
      return true;
    }
    return logRotateAge > 0 && file.modifiedMs !== undefined &&
      periodOf(file.modifiedMs, logRotateAge) < periodOf(nowMs, logRotateAge);
  }

  /** Moves the file aside. Throws `FileError` if it cannot; it is not due for a while then. */
  rotate(path: string, nowMs: number): void {
    this.#retryMs = nowMs + RETRY_MS;
    let timeMs = nowMs;
    while (this.#isTaken(`${path}.${stampOf(timeMs)}`)) timeMs++;
    this.#files.rename(path, `${path}.${stampOf(timeMs)}`);
    this.#retryMs = -Infinity;
    // Whatever fails there is tried again after the next rotation.
    this.#tidy(path).catch(() => {});
  }

  #isTaken(name: string): boolean {
    return this.#files.stat(name) !== null ||
      this.#files.stat(`${name}.gz`) !== null;
  }

  /** Deletes what is too old, and compresses the rest. */
  async #tidy(path: string): Promise<void> {
    this.#untidyPath = this.#isTidying ? path : undefined;
    if (this.#isTidying) return;
    this.#isTidying = true;
    try {
      for (const name of this.#outdated(path)) {
        await this.#files.removeInBackground(name);
      }
      if (!this.#settings.logRotateCompress) return;
      for (const { name, ending } of oldLogs(this.#files, path)) {
        if (ending === "") await compress(this.#files, name);
      }
    } finally {
      this.#isTidying = false;
      if (this.#untidyPath !== undefined) await this.#tidy(this.#untidyPath);
    }
  }

  #outdated(path: string): string[] {
    const logs = oldLogs(this.#files, path);
    // One that is being compressed has two files, and one time.
    const times = [...new Set(logs.map(({ time }) => time))].toSorted();
    const count = Math.max(0, times.length - this.#settings.logRotateKeep);
    const outdated = new Set(times.slice(0, count));
    return logs.filter(({ time }) => outdated.has(time))
      .map(({ name }) => name);
  }
}

/** A log file that was moved aside, or a part of its compressed form. */
interface OldLog {
  readonly name: string;
  readonly time: string;
  /** Empty, `.gz` or `.gz.part`. */
  readonly ending: string;
}

function oldLogs(files: Files, path: string): OldLog[] {
  const slash = path.lastIndexOf("/");
  const directory = slash < 0 ? "." : path.slice(0, slash) || "/";
  const prefix = `${path.slice(slash + 1)}.`;
  return files.readDirectory(directory)
    .filter((name) => name.startsWith(prefix))
    .flatMap((name) => {
      const match = /^(\d{8}T\d{6}\.\d{3}Z)((?:\.gz(?:\.part)?)?)$/
        .exec(name.slice(prefix.length));
      return match === null ? [] : [{
        name: path.slice(0, slash + 1) + name,
        time: match[1],
        ending: match[2],
      }];
    });
}

/** `20260203T040506.007Z` */
function stampOf(timeMs: number): string {
  return new Date(timeMs).toISOString().replaceAll(/[-:]/g, "");
}

/** Number of the period of so many seconds that a time is in; local midnight begins one. */
function periodOf(timeMs: number, seconds: number): number {
  const localMs = timeMs - new Date(timeMs).getTimezoneOffset() * 60_000;
  return Math.floor(localMs / (seconds * 1000));
}

/** Puts `path.gz` in the place of `path`, unless another process is doing it. */
async function compress(files: Files, path: string): Promise<void> {
  const part = `${path}.gz.part`;
  const target = files.open(part, { mode: "append" });
  try {
    if (isLockedByOther(target)) return;
    // Left by a process that ended.
    if (target.stat().sizeBytes > 0) files.truncate(part, 0);
    const pieces = ReadableStream.from(readSlowly(files, path))
      .pipeThrough(new CompressionStream("gzip"));
    for await (const bytes of pieces) await target.writeInBackground(bytes);
    await target.syncInBackground();
    files.rename(part, `${path}.gz`);
    await files.syncDirectoryInBackground(directoryOf(path));
    await files.removeInBackground(path);
  } catch (error) {
    // The disk may be full: this is no time to take up room.
    await files.removeInBackground(part);
    throw error;
  } finally {
    target.close();
  }
}

function isLockedByOther(file: OpenFile): boolean {
  try {
    return !file.tryLock();
  } catch {
    // The file system has no locks.
    return false;
  }
}

async function* readSlowly(
  files: Files,
  path: string,
): AsyncGenerator<Uint8Array<ArrayBuffer>> {
  const file = files.openToRead(path);
  try {
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve, REST_MS));
      const bytes = new Uint8Array(PIECE_BYTES);
      const count = file.read(bytes);
      if (count === 0) return;
      yield bytes.subarray(0, count);
    }
  } finally {
    file.close();
  }
}
