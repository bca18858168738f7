/**
 * Page files in the store. A new file waits in a swap file until a checkpoint writes it, so
 * one that is short-lived never reaches an SSTable. The first checkpoint after its last use
 * deletes it. The store thus has whole files only.
 *
 *   key: u32 0, "pages", u64 ID, u32 complement of the page number      (big-endian)
 */

import { FileError } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import type { PageFile, PageFiles } from "../../base/page_file.ts";
import { OutOfMemory, StoreUnreadable } from "../../keyspace/mod.ts";
import { LsmCorruption } from "./errors.ts";
import { removeIfThere } from "./manifest.ts";
import { SWAP } from "./names.ts";
import { serverKey } from "./spaces.ts";
import type { Batch, LsmStore } from "./store.ts";
import { SwapFile } from "./swap_file.ts";

const PREFIX = serverKey("pages");
const NUMBER_AT = PREFIX.length + 8;
const SWAP_PREFIX = `${SWAP}-`;
const SWAPS_MAX = 4;
/** A checkpoint lets other events run after so many bytes. A deletion counts as 256. */
const STEP_BYTES = 512 * 1024;
const DELETION_BYTES = 256;
/** Takes the pages that are read from a swap file, unless they are larger. */
const READ_BUFFER = new Uint8Array(64 * 1024);

/** A file's last page sorts first, so that one entry tells the number of pages. */
function keyOf(id: number, number: number): Uint8Array {
  const key = new Uint8Array(NUMBER_AT + 4);
  key.set(PREFIX);
  for (let at = NUMBER_AT - 1; id > 0; id = Math.floor(id / 256)) {
    key[at--] = id % 256;
  }
  for (let i = 0; i < 4; i++) key[NUMBER_AT + i] = ~number >>> 24 - 8 * i;
  return key;
}

/** The pages of a file that the store does not have yet. */
interface Staged {
  readonly swap: SwapFile;
  readonly offsets: number[];
  readonly lengths: number[];
}

class StoredFile implements PageFile {
  readonly memoryBytes = 0;
  isCorrupt = false;
  isComplete: boolean;
  /** A checkpoint has begun to write it. Even one that has failed may be in the store. */
  mayBeStored: boolean;
  userCount = 0;

  constructor(
    readonly store: LsmStore,
    readonly id: number,
    public pageCount: number,
    public staged?: Staged,
  ) {
    this.isComplete = this.mayBeStored = staged === undefined;
  }

  write(number: number, page: Uint8Array): void {
    const { swap, offsets, lengths } = this.staged!;
    if ((offsets[number] = swap.append(page)) < 0) throw new OutOfMemory();
    lengths[number] = page.length;
    this.pageCount = lengths.length;
  }

  complete(): void {
    this.isComplete = true;
  }

  read(number: number, visit: (page: Uint8Array) => void): void {
    let problem = "a page is missing";
    try {
      if (this.show(number, visit)) return;
    } catch (error) {
      if (error instanceof LsmCorruption) {
        this.store.noteCorruption(error);
        this.isCorrupt = true;
      } else if (!(error instanceof FileError)) throw error;
      problem = error.message;
    }
    throw new StoreUnreadable(
      `ERR the index cannot be read from disk: ${problem}`,
    );
  }

  /** False if the page is lost. */
  show(number: number, visit: (page: Uint8Array) => void): boolean {
    if (this.staged === undefined) {
      if (this.store.visitNow(keyOf(this.id, number), visit)) return true;
    } else {
      const { swap, offsets, lengths: { [number]: length } } = this.staged;
      const page = length > READ_BUFFER.length
        ? new Uint8Array(length)
        : READ_BUFFER.subarray(0, length);
      if (swap.read(page, offsets[number])) {
        visit(page);
        return true;
      }
    }
    this.isCorrupt = true;
    return false;
  }

  close(): void {
    this.userCount--;
  }
}

/** The share of the page files in one checkpoint. */
export interface FileChanges {
  /** Each step adds some pages or deletions to the batch. */
  readonly steps: Iterable<void>;
  /** The checkpoint is in the store. */
  stored(): void;
}

export class StoredPageFiles implements PageFiles {
  readonly #store: LsmStore;
  readonly #newSwap: (name: string) => SwapFile;
  readonly #files = new Map<number, StoredFile>();
  readonly #swaps = new Set<SwapFile>();
  /** Takes the files that are created before the next checkpoint. */
  #swap: SwapFile | undefined = undefined;
  /** Its size when the last checkpoint began. */
  #oldBytes = 0;
  #lastId = 0;

  /** Finds the store's files, and removes the swap files that a crash has left. */
  constructor(
    store: LsmStore,
    files: Files,
    directory: string,
    warn: (error: FileError) => void,
  ) {
    this.#store = store;
    this.#newSwap = (name) => new SwapFile(files, `${directory}/${name}`, warn);
    for (const name of files.readDirectory(directory)) {
      if (!name.startsWith(SWAP_PREFIX)) continue;
      removeIfThere(files, `${directory}/${name}`);
    }
    this.#list();
  }

  /** The files behind a corrupt block stay unknown, and their owners rebuild them. */
  #list(): void {
    using scan = this.#store.scan();
    const end = keyOf(Number.MAX_SAFE_INTEGER, 0);
    try {
      for (;;) {
        scan.seek(keyOf(this.#lastId + 1, -1), end);
        const key = scan.nextNow()?.key;
        if (key === undefined) return;
        const view = new DataView(key.buffer, key.byteOffset);
        const id = this.#lastId = Number(view.getBigUint64(PREFIX.length));
        const pageCount = ~view.getUint32(NUMBER_AT) + 1;
        this.#files.set(id, new StoredFile(this.#store, id, pageCount));
      }
    } catch (error) {
      if (!(error instanceof LsmCorruption)) throw error;
      this.#store.noteCorruption(error);
    }
  }

  create(): PageFile {
    const id = ++this.#lastId;
    const swap = this.#swap ??= this.#newSwap(SWAP_PREFIX + id);
    const staged = { swap, offsets: [], lengths: [] };
    const file = new StoredFile(this.#store, id, 0, staged);
    this.#swaps.add(swap);
    this.#files.set(id, file);
    file.userCount++;
    return file;
  }

  open(id: number): PageFile | undefined {
    const file = this.#files.get(id);
    if (file?.isComplete !== true) return undefined;
    file.userCount++;
    return file;
  }

  /** The bytes of the files that were created since the last checkpoint began. */
  get newBytes(): number {
    return (this.#swap?.bytes ?? 0) - this.#oldBytes;
  }

  get swapBytes(): number {
    return [...this.#swaps].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Whether a checkpoint would write or delete a file. */
  get hasChanges(): boolean {
    return [...this.#files.values()].some((file) =>
      file.userCount === 0 || file.isComplete && file.staged !== undefined
    );
  }

  /** Forgets the files that were closed before any checkpoint, and removes unused swap files. */
  cron(): void {
    if (this.#swaps.size === 0) return;
    const used = new Set<SwapFile | undefined>();
    for (const file of this.#files.values()) {
      if (file.userCount > 0 || file.mayBeStored) used.add(file.staged?.swap);
      else this.#files.delete(file.id);
    }
    for (const swap of this.#swaps) {
      swap.retry();
      if (used.has(swap)) continue;
      swap.clear();
      this.#swaps.delete(swap);
      if (swap === this.#swap) [this.#swap, this.#oldBytes] = [undefined, 0];
    }
  }

  /** Fixes the files of a checkpoint: those that are complete and in use at this moment. */
  changesOf(batch: Batch): FileChanges {
    const added: StoredFile[] = [];
    const deleted: StoredFile[] = [];
    for (const file of this.#files.values()) {
      if (file.userCount === 0) {
        file.isComplete = false;
        if (file.mayBeStored) deleted.push(file);
      } else if (file.isComplete && file.staged !== undefined) {
        file.mayBeStored = true;
        added.push(file);
      }
    }
    // While checkpoints fail, each would otherwise leave another open file.
    if (this.#swaps.size < SWAPS_MAX) this.#swap = undefined;
    this.#oldBytes = this.#swap?.bytes ?? 0;
    return {
      steps: write(batch, added, deleted),
      stored: () => {
        for (const file of added) file.staged = undefined;
        for (const { id } of deleted) this.#files.delete(id);
        this.cron();
      },
    };
  }
}

/** A page that is lost is left out, because its owner can rebuild it and the keys must be saved. */
function* write(
  batch: Batch,
  added: readonly StoredFile[],
  deleted: readonly StoredFile[],
): Generator<void> {
  let bytes = 0;
  for (const file of [...deleted, ...added]) {
    for (let number = file.pageCount - 1; number >= 0; number--) {
      const key = keyOf(file.id, number);
      if (file.isComplete) file.show(number, (page) => batch.put(key, page));
      else batch.delete(key);
      bytes += file.staged?.lengths[number] ?? DELETION_BYTES;
      if (bytes < STEP_BYTES) continue;
      bytes = 0;
      yield;
    }
  }
}
