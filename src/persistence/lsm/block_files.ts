/** The tables' files, open for reading, and their blocks on the way into the cache. */

import type {
  DirectReader,
  Files,
  PositionedFile,
} from "../../base/interfaces.ts";
import type { LsmCore } from "../../core/mod.ts";
import { isReadFailure, LsmCorruption } from "./errors.ts";
import { HEAT_PARTITION, HEAT_SCAN, OUT_OF_MEMORY } from "./codes.ts";
import { tableName } from "./names.ts";
import type { SecondaryCache } from "./secondary_cache.ts";

/** A larger block is one huge value, of which no spare copy is kept. */
export const HUGE_BYTES = 16 * 1024 * 1024;

/** A file system that refuses so many reads of cached bytes does not support them. */
const REFUSALS_MAX = 8;

/** After so many reads in a row from the page cache, the system is trusted to have the inode of a closed table, too. */
const WARM_READS = 64;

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
  /** The offsets of blocks for which a wait has ended in a failure. Another would be in vain. */
  readonly failed: Set<number>;
  /** Whether it was read since `#closeUnused` last passed it. */
  isUsed: boolean;
}

/** In place of a block: its read would wait for a device. No block has this address. */
export const WOULD_WAIT = 1;

/** Waits for a block. Hundreds do at a time, so it is one object, without a closure. */
export interface BlockWaiter {
  /** Whether the read may leave the page cache as it is. */
  readonly isDirect: boolean;
  /** Takes the block, pinned, or 0 if it cannot be read. */
  readonly onBlock: (waiter: BlockWaiter, block: number) => void;
  /** The next that waits for the same read. */
  next: BlockWaiter | undefined;
}

/** A block that is being read past the page cache. */
interface DirectRead extends DirectReader {
  readonly table: OpenTable;
  readonly number: number;
  readonly offset: number;
  readonly stored: number;
  readonly heat: number;
  readonly first: BlockWaiter;
  last: BlockWaiter;
}

/** The slots of a direct-mapped table of those. A collision only keeps a read from being shared. */
const DIRECT_SLOTS = 4096;

function slotOf(number: number, offset: number): number {
  return Math.imul(offset + (number << 20), 0x9e3779b1) >>>
    Math.clz32(DIRECT_SLOTS - 1);
}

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
  readonly #direct: (DirectRead | undefined)[] = Array.from({
    length: DIRECT_SLOTS,
  });
  /** Reads that wait until another table's file may be closed. */
  readonly #queue: (() => void)[] = [];
  /** Blocks for which `loadNeededOrPrefetch` has returned a promise. */
  readonly #prefetched = new Set<string>();
  #cachedReads: Support = "unknown";
  /** Reads from the page cache that failed while none had succeeded. */
  #refusals = 0;
  #readsUntilWarm = 0;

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

  #pathOf(number: number): string {
    return `${this.#directory}/${tableName(number)}`;
  }

  #table(number: number): OpenTable {
    let table = this.#open.get(number);
    if (table !== undefined) {
      table.isUsed = true;
      return table;
    }
    this.#closeUnused();
    table = {
      file: this.#files.openPositioned(this.#pathOf(number)),
      reads: 0,
      onClosed: undefined,
      failed: new Set(),
      isUsed: false,
    };
    this.#open.set(number, table);
    return table;
  }

  /** Opens the file of a table that has just been written, if there is room: lookups would have to wait for that. */
  openNew(number: number): void {
    if (!this.detectsMisses || this.#open.size >= this.#openMax) return;
    try {
      this.#table(number);
    } catch (error) {
      // A lookup meets it again, and reports it.
      if (!isReadFailure(error)) throw error;
    }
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
   * @param mayDefer the result is WOULD_WAIT if the read is known to wait for a device
   */
  loadNeededNow(mayDefer: boolean = false): number {
    const { x } = this.#core;
    const [number, offset] = [x.neededTable() >>> 0, x.neededOffset() >>> 0];
    if (this.#cachedReads === "unknown") this.#probe(number, offset);
    const block = this.loadNeededCached();
    if (block !== 0) return block;
    if (mayDefer && this.detectsMisses) return WOULD_WAIT;
    return this.#readNow(
      number,
      offset,
      x.neededLength() >>> 0,
      this.#neededHeat(),
    );
  }

  /** {@linkcode loadNeededNow} from the secondary cache or the page cache; 0 if the block may be in neither. */
  loadNeededCached(): number {
    const { x } = this.#core;
    const number = x.neededTable() >>> 0;
    const offset = x.neededOffset() >>> 0;
    const stored = x.neededLength() >>> 0;
    const heat = this.#neededHeat();
    const block = this.#loadSecondary(number, offset, heat);
    if (block !== 0 || !this.detectsMisses) return block;
    const mayOpenSlowly = this.#readsUntilWarm > 0 &&
      this.#files.prepareOpen !== undefined;
    if (mayOpenSlowly && !this.#open.has(number)) return 0;
    const scratch = this.#core.scratch(stored);
    const { failed, file } = this.#table(number);
    if (!file.readCachedAt!(this.#core.u8, scratch >>> 0, stored, offset)) {
      this.#readsUntilWarm = WARM_READS;
      if (failed.size === 0 || !failed.has(offset)) return 0;
      const repaired = this.#readNow(number, offset, stored, heat);
      failed.delete(offset);
      return repaired;
    }
    if (this.#readsUntilWarm > 0) this.#readsUntilWarm--;
    this.#count(number, offset, stored, stored);
    return this.#admitted(number, offset, scratch, stored, heat);
  }

  /** Has the device read the block that the module has asked for into the page cache. */
  readNeededAhead(): void {
    const [number, offset, stored] = neededBlock(this.#core);
    this.#open.get(number)?.file.readAhead?.(offset, stored);
  }

  /** Reads the block that `loadNeededCached` has just missed: from the device, or else on a thread. */
  loadNeededLater(waiter: BlockWaiter): void {
    const { x } = this.#core;
    const number = x.neededTable() >>> 0;
    const offset = x.neededOffset() >>> 0;
    const slot = slotOf(number, offset);
    const running = this.#direct[slot];
    waiter.next = undefined;
    if (
      waiter.isDirect && running?.offset === offset && running.number === number
    ) {
      running.last = running.last.next = waiter;
      return;
    }
    // A table that was opened beyond the limit must be free to be closed.
    const isUsable = waiter.isDirect && this.detectsMisses &&
      this.#open.size <= this.#openMax;
    const table = isUsable ? this.#open.get(number) : undefined;
    if (table !== undefined) {
      const read: DirectRead = {
        table,
        number,
        offset,
        stored: x.neededLength() >>> 0,
        heat: x.neededHeat(),
        first: waiter,
        last: waiter,
        onRead: this.#endDirect,
      };
      if (table.file.readDirect?.(offset, read.stored, read)) {
        table.reads++;
        this.#direct[slot] = read;
        return;
      }
    }
    this.#loadOnThread(neededBlock(this.#core), waiter);
  }

  readonly #endDirect: DirectReader["onRead"] = (reader, bytes, start) => {
    const { table, number, offset, stored, heat, first } = reader as DirectRead;
    const slot = slotOf(number, offset);
    if (this.#direct[slot] === reader) this.#direct[slot] = undefined;
    this.#endRead(table);
    let loaded = 0;
    try {
      if (bytes !== undefined) {
        this.#count(number, offset, stored, stored);
        const ptr = this.#core.put(bytes) + start;
        loaded = this.#admitted(number, offset, ptr, stored, heat);
      }
    } catch (error) {
      if (!isReadFailure(error) && !(error instanceof RangeError)) throw error;
    }
    for (let next: BlockWaiter | undefined = first; next !== undefined;) {
      const waiter: BlockWaiter = next;
      next = waiter.next;
      if (loaded === 0) {
        // Through the page cache, where the command then meets the failure itself.
        this.#loadOnThread([number, offset, stored, heat], waiter);
        continue;
      }
      if (next !== undefined) this.#core.x.cachePin(loaded);
      waiter.onBlock(waiter, loaded);
    }
  };

  #loadOnThread(block: Block, waiter: BlockWaiter): void {
    const [number, offset] = block;
    this.load(...block).then((loaded) => waiter.onBlock(waiter, loaded), () => {
      this.#open.get(number)?.failed.add(offset);
      waiter.onBlock(waiter, 0);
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
    if (file.readCachedAt(byte, 0, 1, offset)) this.#cachedReads = "yes";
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
    if (!this.#open.has(number) && this.#files.prepareOpen) {
      await this.#files.prepareOpen(this.#pathOf(number));
    }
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
