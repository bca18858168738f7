/**
 * The directory of rollback copies, and its limits. A copy is a data directory with a note
 * beside it. The note is written first and removed last, so nothing is ever left behind,
 * and nothing without a note is deleted.
 *
 *   rollback/NAME/       the data
 *   rollback/NAME.json   empty while the data are incomplete, and then a `Note`
 */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { FileError, fileErrorText } from "../../base/file_error.ts";
import type { Clock, Files } from "../../base/interfaces.ts";
import { makeDurableDirectory, replaceFile } from "../../base/replace_file.ts";

const ROOT = "rollback";
const NOTE_NAME = /^(\d{8}T\d{6}Z-\d+)\.json$/;
const COPIES_MAX = 256;

interface Note {
  /** The Unix time at which the copy was made. */
  readonly createdMs: number;
  /** The estimated number of keys that the sync has discarded, which ranks the copies. */
  readonly lostKeys: number;
}

/** A complete copy. */
interface Copy extends Note {
  /** `createdMs` on the monotonic clock. */
  readonly sinceMs: number;
  readonly bytes: number;
  readonly inodes: ReadonlySet<number>;
}

/** Dependencies of {@linkcode RollbackDirectory}. */
export interface RollbackParts {
  readonly files: Files;
  readonly clock: Clock;
  readonly options: {
    readonly rollbackMaxSize: number;
    readonly rollbackMaxAge: number;
  };
  warn(message: string): void;
}

/** Lists, creates and deletes copies, which it knows by their paths. Methods throw `FileError`. */
export class RollbackDirectory {
  readonly #parts: RollbackParts;
  readonly #copies = new Map<string, Copy>();

  constructor(parts: RollbackParts) {
    this.#parts = parts;
  }

  get count(): number {
    return this.#copies.size;
  }

  get bytes(): number {
    return [...this.#copies.values()].reduce(
      (sum, { bytes }) => sum + bytes,
      0,
    );
  }

  /** Whether a copy has a hard link to this file. */
  shares(path: string): boolean {
    const inode = this.#parts.files.stat(path)?.inode;
    return !!inode &&
      [...this.#copies.values()].some(({ inodes }) => inodes.has(inode));
  }

  /** Finds the copies of earlier processes, and deletes the incomplete ones in the background. */
  load(): void {
    const { files } = this.#parts;
    if (!files.stat(ROOT)?.isDirectory) return;
    for (const entry of files.readDirectory(ROOT)) {
      const name = NOTE_NAME.exec(entry)?.[1];
      if (name === undefined) continue;
      const path = `${ROOT}/${name}`;
      const text = fromBytes(files.readFile(`${path}.json`));
      if (text === "") this.remove(path);
      else this.#add(path, this.#parse(text));
    }
  }

  /** A corrupt note is no reason to delete the data. */
  #parse(text: string): Note {
    const field = (name: keyof Note, fallback: number): number =>
      Number(new RegExp(`"${name}":(\\d+)`).exec(text)?.[1] ?? fallback);
    return {
      createdMs: field("createdMs", this.#parts.clock.nowMs()),
      lostKeys: field("lostKeys", 0),
    };
  }

  #add(path: string, note: Note): void {
    const { clock, files } = this.#parts;
    const stats = this.#walk(path).map((each) => files.stat(each)!).filter((
      { isFile },
    ) => isFile);
    this.#copies.set(path, {
      ...note,
      sinceMs: clock.monotonicMs() -
        Math.max(0, clock.nowMs() - note.createdMs),
      bytes: stats.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      inodes: new Set(stats.map(({ inode }) => inode)),
    });
  }

  /** The paths in a tree, with each directory after its entries. */
  #walk(path: string): string[] {
    const { files } = this.#parts;
    const stat = files.stat(path);
    if (stat === null) return [];
    const names = stat.isDirectory ? files.readDirectory(path) : [];
    return [...names.flatMap((name) => this.#walk(`${path}/${name}`)), path];
  }

  /** Creates the directory of a new copy. `complete` or `remove` must follow. */
  begin(): string {
    const { clock, files } = this.#parts;
    const time = new Date(clock.nowMs()).toISOString().replace(
      /[-:]|\.\d+/g,
      "",
    );
    let number = 1;
    while (files.stat(`${ROOT}/${time}-${number}`) !== null) number++;
    const path = `${ROOT}/${time}-${number}`;
    makeDurableDirectory(files, ROOT);
    replaceFile(files, `${path}.json`, new Uint8Array(0));
    makeDurableDirectory(files, path);
    return path;
  }

  /** Records that a copy is on the disk, or gives it another rank. */
  complete(path: string, lostKeys: number): void {
    const { clock, files } = this.#parts;
    const createdMs = this.#copies.get(path)?.createdMs ?? clock.nowMs();
    const note: Note = { createdMs, lostKeys };
    replaceFile(files, `${path}.json`, toBytes(`${JSON.stringify(note)}\n`));
    this.#add(path, note);
  }

  has(path: string): boolean {
    return this.#copies.has(path);
  }

  /** Deletes a copy. If that fails, the next start tries again. */
  async remove(path: string): Promise<void> {
    const { files, warn } = this.#parts;
    this.#copies.delete(path);
    try {
      files.truncate(`${path}.json`, 0);
      await this.#removeTree(path);
      files.remove(`${path}.json`);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      warn(`Cannot delete the rollback copy ${path}: ${fileErrorText(error)}`);
    }
  }

  async #removeTree(path: string): Promise<void> {
    const { files } = this.#parts;
    const stat = files.stat(path);
    if (stat === null) return;
    if (!stat.isDirectory) return await files.removeInBackground(path);
    try {
      // This succeeds for a symbolic link, whose target is not ours to delete.
      files.remove(path);
    } catch {
      for (const name of files.readDirectory(path)) {
        await this.#removeTree(`${path}/${name}`);
      }
      files.remove(path);
    }
  }

  /** The copies in the order of their deletion: the lowest rank first, and then the newest. */
  #byRank(): [string, Copy][] {
    return [...this.#copies].sort(([, a], [, b]) =>
      a.lostKeys - b.lostKeys || b.sinceMs - a.sinceMs
    );
  }

  /** Copies may take half of the space that would be free without them. */
  #bytesMax(writtenBytes: number): number {
    const { files, options } = this.#parts;
    const freeBytes = files.freeBytes?.(ROOT) ?? Infinity;
    return Math.min(
      options.rollbackMaxSize,
      (freeBytes + this.bytes + writtenBytes) / 2,
    );
  }

  /**
   * Makes room for a new copy of `bytes`, of which `writtenBytes` are on the disk, by deleting
   * copies of a lower rank. If that would not be enough, it deletes none and resolves to false.
   */
  async makeRoom(
    lostKeys: number,
    bytes: number,
    writtenBytes: number,
  ): Promise<boolean> {
    let excessBytes = this.bytes + bytes - this.#bytesMax(writtenBytes);
    const victims: string[] = [];
    const fits = (): boolean =>
      excessBytes <= 0 && this.count - victims.length < COPIES_MAX;
    for (const [path, copy] of this.#byRank()) {
      if (fits() || copy.lostKeys >= lostKeys) break;
      victims.push(path);
      excessBytes -= copy.bytes;
    }
    if (!fits()) return false;
    for (const path of victims) {
      await this.#evict(path, "a copy with more lost keys needs its space");
    }
    return true;
  }

  /**
   * Deletes what exceeds the limits, and forgets what the operator has removed.
   *
   * @param isOverDiskLimit whether the copies and the LSM store exceed `lsm-max-disk`
   */
  async trim(isOverDiskLimit: () => boolean): Promise<void> {
    const { clock, files, options } = this.#parts;
    for (const [path, { sinceMs }] of this.#byRank()) {
      if (files.stat(`${path}.json`) === null) this.#copies.delete(path);
      else if (files.stat(path) === null) await this.remove(path);
      else if (clock.monotonicMs() - sinceMs > options.rollbackMaxAge * 1000) {
        await this.#evict(path, "it is older than rollback-max-age");
      }
    }
    for (const [path] of this.#byRank()) {
      if (this.bytes > this.#bytesMax(0)) {
        await this.#evict(
          path,
          "the copies exceed rollback-max-size or the free disk space",
        );
      } else if (isOverDiskLimit()) await this.#evict(path, "of lsm-max-disk");
      else return;
    }
  }

  #evict(path: string, reason: string): Promise<void> {
    this.#parts.warn(`Deleting the rollback copy ${path}, because ${reason}`);
    return this.remove(path);
  }
}
