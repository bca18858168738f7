/** The tables' files, open for reading, and their blocks on the way into the cache. */

import type { Files, PositionedFile } from "../../base/interfaces.ts";
import type { LsmCore } from "../../core/mod.ts";
import { isReadFailure, LsmCorruption } from "./errors.ts";
import { HEAT_PARTITION, HEAT_SCAN, OUT_OF_MEMORY } from "./codes.ts";
import { tableName } from "./names.ts";
import type { SecondaryCache } from "./secondary_cache.ts";

/** A larger block is one huge value, of which no spare copy is kept. */
export const HUGE_BYTES = 16 * 1024 * 1024;

/** A file system that refuses so many reads of cached bytes does not support them. */
const REFUSALS_MAX = 8;

/** Blocks that are remembered as read in the background. */
const PREFETCHED_MAX = 1024;

/** Where the file system's support for reads from the page cache stands. */
type Support = "unknown" | "yes" | "no";

interface OpenTable {
  readonly file: PositionedFile;
  /** Reads on their way; a file is not closed under them. */
  reads: number;
  /** Set if it is to be closed when the last of them has ended, and called then. */
  onClosed: (() => void) | undefined;
  /** By offset, those who wait for a block that is being read past the page cache. */
  readonly awaited: Map<number, OnBlock[]>;
  /** The offsets of blocks for which a wait has ended in a failure. Another would be in vain. */
  readonly failed: Set<number>;
  /** Whether it was read since `#closeUnused` last passed it. */
  isUsed: boolean;
}

/** Takes a block, pinned, or 0 if it cannot be read. */
type OnBlock = (block: number) => void;

/** A block's table, its offset and stored length there, and its heat in the cache. */
export type Block = [
  number: number,
  offset: number,
  stored: number,
  heat: number,
];

/** The block that the module has asked for with NEED. */
export function neededBlock({ x }: LsmCore): Block {
  return [
    x.neededTable() >>> 0,
    x.neededOffset() >>> 0,
    x.neededLength() >>> 0,
    x.neededHeat(),
  ];
}

/** The error for the block that the module has reported with CORRUPT. */
export function invalidBlock({ x }: LsmCore): LsmCorruption {
  const name = tableName(x.failedTable() >>> 0);
  return new LsmCorruption(name, x.failedOffset() >>> 0, "invalid block");
}

/** Throws `LsmCorruption` if a read has not given all of a block. */
export function checkLength(
  number: number,
  offset: number,
  stored: number,
  count: number,
): void {
  if (count >= stored) return;
  const problem = `the file is truncated: ${stored - count} bytes are missing`;
  throw new LsmCorruption(tableName(number), offset, problem);
}

/** Counts of what was read from files. */
export interface ReadFigures {
  reads: number;
  readBytes: number;
}

/** Open files, the ones used last at most so many. */
export class BlockFiles {
  readonly figures: ReadFigures = { reads: 0, readBytes: 0 };
  /** While it is set, lookups cache data blocks as scans do, and so displace no hot block. */
  isScanning = false;
  readonly #files: Files;
  readonly #directory: string;
  readonly #core: LsmCore;
  readonly #openMax: number;
  /** Absent for compaction, scrubbing and repair, which must read the files. */
  readonly #secondary: SecondaryCache | undefined;
  /** A second-chance queue: a read only marks its table. */
  readonly #open = new Map<number, OpenTable>();
  /** Blocks being read, by table and place, so that none is read twice at once. */
  readonly #waiting = new Map<string, Promise<Uint8Array>>();
  /** Reads that wait until another table's file may be closed. */
  readonly #queue: (() => void)[] = [];
  /** Blocks for which `loadNeededOrPrefetch` has returned a promise. */
  readonly #prefetched = new Set<string>();
  #cachedReads: Support = "unknown";
  /** Reads from the page cache that failed while none had succeeded. */
  #refusals = 0;

  constructor(
    files: Files,
    directory: string,
    core: LsmCore,
    openMax: number,
    secondary?: SecondaryCache,
  ) {
    this.#files = files;
    this.#directory = directory;
    this.#core = core;
    this.#openMax = openMax;
    this.#secondary = secondary;
  }

  get openCount(): number {
    return this.#open.size;
  }

  #table(number: number): OpenTable {
    let table = this.#open.get(number);
    if (table !== undefined) {
      table.isUsed = true;
      return table;
    }
    this.#closeUnused();
    table = {
      file: this.#files.openPositioned(
        `${this.#directory}/${tableName(number)}`,
      ),
      reads: 0,
      onClosed: undefined,
      awaited: new Map(),
      failed: new Set(),
      isUsed: false,
    };
    this.#open.set(number, table);
    return table;
  }

  /** Whether a table's file is open, or may be without there being too many. */
  #mayOpen(number: number): boolean {
    if (this.#open.has(number) || this.#open.size < this.#openMax) return true;
    for (const { reads } of this.#open.values()) if (reads === 0) return true;
    return false;
  }

  /** Makes room for one more open file, unless all are being read. */
  #closeUnused(): void {
    for (const [number, table] of this.#open) {
      if (this.#open.size < this.#openMax) return;
      if (table.reads !== 0) continue;
      this.#open.delete(number);
      if (table.isUsed) {
        table.isUsed = false;
        // The iteration reaches it again at the end.
        this.#open.set(number, table);
      } else table.file.close();
    }
  }

  /** Closes a table's file, if it is open; of one that is being read, returns a promise of that. */
  close(number: number): Promise<void> | undefined {
    const table = this.#open.get(number);
    this.#open.delete(number);
    if (table !== undefined && table.reads > 0) {
      return new Promise((resolve) => table.onClosed = resolve);
    }
    table?.file.close();
    return undefined;
  }

  closeAll(): void {
    for (const number of [...this.#open.keys()]) this.close(number);
  }

  /** Reads a block and admits it; returns its address, pinned. Throws `LsmCorruption` or `FileError`. */
  loadNow(
    number: number,
    offset: number,
    stored: number,
    heat: number,
  ): number {
    return this.#loadSecondary(number, offset, heat) ||
      this.#readNow(number, offset, stored, heat);
  }

  /** Admits a block from the secondary cache; 0 if that has no valid copy. */
  #loadSecondary(number: number, offset: number, heat: number): number {
    const secondary = this.#secondary;
    const bytes = secondary?.isOn ? secondary.get(number, offset) : undefined;
    if (bytes === undefined) return 0;
    const ptr = this.#core.put(bytes);
    const { x } = this.#core;
    const block = x.cacheAdmit(number, offset, ptr, bytes.length, heat);
    if (block === 0) secondary!.delete(number, offset);
    return block;
  }

  #readNow(
    number: number,
    offset: number,
    stored: number,
    heat: number,
  ): number {
    const scratch = this.#core.scratch(stored);
    const count = this.#table(number).file.readAt(
      this.#core.view(scratch, stored),
      offset,
    );
    this.#count(number, offset, stored, count);
    return this.#admitted(number, offset, scratch, stored, heat);
  }

  #neededHeat(): number {
    const heat = this.#core.x.neededHeat();
    return this.isScanning && heat < HEAT_PARTITION ? HEAT_SCAN : heat;
  }

  /** Whether {@linkcode loadNeededNow} knows that a read will wait for a device. */
  get detectsMisses(): boolean {
    return this.#cachedReads === "yes";
  }

  /**
   * {@linkcode loadNow} of the block that the module has asked for with NEED.
   *
   * @param defers asked before a read that is known to wait for a device; if it agrees, the result is 0
   */
  loadNeededNow(defers?: () => boolean): number {
    const [number, offset, stored] = neededBlock(this.#core);
    const heat = this.#neededHeat();
    if (this.#cachedReads === "unknown") this.#probe(number, offset);
    const block = this.loadNeededCached();
    if (block !== 0) return block;
    if (this.detectsMisses && defers?.()) return 0;
    return this.#readNow(number, offset, stored, heat);
  }

  /** {@linkcode loadNeededNow} from the secondary cache or the page cache; 0 if the block may be in neither. */
  loadNeededCached(): number {
    const [number, offset, stored] = neededBlock(this.#core);
    const heat = this.#neededHeat();
    const block = this.#loadSecondary(number, offset, heat);
    if (block !== 0 || !this.detectsMisses) return block;
    const scratch = this.#core.scratch(stored);
    const bytes = this.#core.view(scratch, stored);
    const { failed, file } = this.#table(number);
    if (!file.readCachedAt!(bytes, offset)) {
      if (!failed.has(offset)) return 0;
      const repaired = this.#readNow(number, offset, stored, heat);
      failed.delete(offset);
      return repaired;
    }
    this.#count(number, offset, stored, stored);
    return this.#admitted(number, offset, scratch, stored, heat);
  }

  /** Has the device read the block that the module has asked for into the page cache. */
  readNeededAhead(): void {
    const [number, offset, stored] = neededBlock(this.#core);
    this.#open.get(number)?.file.readAhead?.(offset, stored);
  }

  /** Reads a block that `loadNeededCached` has missed: from the device, or else on a thread. */
  loadLater(block: Block, onBlock: OnBlock): void {
    const [number, offset, stored] = block;
    // A table that was opened beyond the limit must be free to be closed.
    const isUsable = this.detectsMisses && this.#open.size <= this.#openMax;
    const table = isUsable ? this.#open.get(number) : undefined;
    const others = table?.awaited.get(offset);
    if (others !== undefined) return void others.push(onBlock);
    let ptr = 0;
    const isStarted = table?.file.readDirect?.(offset, stored, {
      room: () => this.#core.view(ptr = this.#core.scratch(stored), stored),
      end: (isRead) => this.#endDirect(table, block, isRead ? ptr : 0),
    });
    if (isStarted !== true) return this.#loadOnThread(block, onBlock);
    table!.reads++;
    table!.awaited.set(offset, [onBlock]);
  }

  /** @param ptr the block's stored bytes; 0 if the read has failed */
  #endDirect(table: OpenTable, block: Block, ptr: number): void {
    const [number, offset, stored, heat] = block;
    const waiters = table.awaited.get(offset)!;
    table.awaited.delete(offset);
    this.#endRead(table);
    let loaded = 0;
    try {
      if (ptr !== 0) {
        this.#count(number, offset, stored, stored);
        loaded = this.#admitted(number, offset, ptr, stored, heat);
      }
    } catch (error) {
      if (!isReadFailure(error) && !(error instanceof RangeError)) throw error;
    }
    // Through the page cache, where the command then meets the failure itself.
    if (loaded === 0) {
      return waiters.forEach((onBlock) => this.#loadOnThread(block, onBlock));
    }
    for (let i = 1; i < waiters.length; i++) this.#core.x.cachePin(loaded);
    for (const onBlock of waiters) onBlock(loaded);
  }

  #loadOnThread(block: Block, onBlock: OnBlock): void {
    const [number, offset] = block;
    this.load(...block).then(onBlock, () => {
      this.#open.get(number)?.failed.add(offset);
      onBlock(0);
    });
  }

  /**
   * {@linkcode loadNeededCached}, or else a promise of a read, after which to ask again.
   * A block that misses a second time is read at once, which also reports a failure.
   */
  loadNeededOrPrefetch(): number | Promise<void> {
    const block = this.loadNeededCached();
    if (block !== 0) return block;
    const [number, offset, stored, heat] = neededBlock(this.#core);
    const key = `${number}:${offset}`;
    if (this.#prefetched.has(key)) return this.loadNeededNow();
    if (this.#prefetched.size === PREFETCHED_MAX) this.#prefetched.clear();
    this.#prefetched.add(key);
    return this.load(number, offset, stored, heat)
      .then((loaded) => this.#core.x.cacheUnpin(loaded), () => {});
  }

  /** Tests for reads from the page cache with a byte that has just been read. */
  #probe(number: number, offset: number): void {
    const { file } = this.#table(number);
    if (file.readCachedAt === undefined) {
      this.#cachedReads = "no";
      return;
    }
    const byte = new Uint8Array(1);
    if (file.readAt(byte, offset) === 0) return;
    if (file.readCachedAt(byte, offset)) this.#cachedReads = "yes";
    else if (++this.#refusals === REFUSALS_MAX) this.#cachedReads = "no";
  }

  /** {@linkcode loadNow} without holding the loop up. */
  async load(
    number: number,
    offset: number,
    stored: number,
    heat: number,
  ): Promise<number> {
    const block = this.#loadSecondary(number, offset, heat);
    if (block !== 0) return block;
    const key = `${number}:${offset}`;
    let waiting = this.#waiting.get(key);
    if (waiting === undefined) {
      waiting = this.#read(number, offset, stored);
      this.#waiting.set(key, waiting);
      const done = () => this.#waiting.delete(key);
      waiting.then(done, done);
    }
    return this.admit(number, offset, await waiting, heat);
  }

  async #read(
    number: number,
    offset: number,
    stored: number,
  ): Promise<Uint8Array> {
    // Not into the module's memory: it may grow, and move, meanwhile.
    const bytes = new Uint8Array(stored);
    const count = await this.#readInto(number, bytes, offset);
    this.#count(number, offset, stored, count);
    return bytes;
  }

  async #readInto(
    number: number,
    bytes: Uint8Array,
    offset: number,
  ): Promise<number> {
    while (!this.#mayOpen(number)) {
      await new Promise<void>((resolve) => this.#queue.push(resolve));
    }
    const table = this.#table(number);
    table.reads++;
    try {
      return await table.file.readAtInBackground(bytes, offset);
    } finally {
      this.#endRead(table);
    }
  }

  #endRead(table: OpenTable): void {
    if (--table.reads > 0) return;
    if (table.onClosed !== undefined) {
      table.onClosed();
      table.file.close();
    }
    this.#queue.shift()?.();
  }

  #count(number: number, offset: number, wanted: number, got: number): void {
    this.figures.reads++;
    this.figures.readBytes += got;
    checkLength(number, offset, wanted, got);
  }

  /** Admits a block as it was stored; returns its address, pinned. */
  admit(
    number: number,
    offset: number,
    bytes: Uint8Array,
    heat: number,
  ): number {
    const ptr = this.#core.put(bytes);
    return this.#admitted(number, offset, ptr, bytes.length, heat);
  }

  #admitted(
    number: number,
    offset: number,
    ptr: number,
    stored: number,
    heat: number,
  ): number {
    const block = this.#core.x.cacheAdmit(number, offset, ptr, stored, heat);
    if (block !== 0) {
      if (heat !== HEAT_SCAN && this.#secondary?.isOn) {
        this.#secondary.offer(number, offset, this.#core.view(ptr, stored));
      }
      // Shrinks the scratch area.
      if (stored > HUGE_BYTES) this.#core.scratch(0);
      return block;
    }
    if (this.#core.x.cacheFailure() === OUT_OF_MEMORY) {
      throw new RangeError("out of memory for a block of the LSM store");
    }
    throw new LsmCorruption(
      tableName(number),
      offset,
      "block checksum mismatch",
    );
  }

  /** Bytes from a place on, fewer at the end of the file. */
  aheadNow(number: number, offset: number, bytes: Uint8Array): number {
    const count = this.#table(number).file.readAt(bytes, offset);
    this.figures.reads++;
    this.figures.readBytes += count;
    return count;
  }

  async ahead(
    number: number,
    offset: number,
    bytes: Uint8Array,
  ): Promise<number> {
    const count = await this.#readInto(number, bytes, offset);
    this.figures.reads++;
    this.figures.readBytes += count;
    return count;
  }
}
