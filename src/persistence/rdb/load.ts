/**
 * Loading an RDB from a file or a socket. A window of it moves through the core's
 * memory; the core puts the keys into the databases (asm/rdb/load.ts).
 */

import { concatenated } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import type { ModuleData } from "../../base/rdb_names.ts";
import { EMPTIED_JSON_AUX, type EmptiedJson } from "../../base/semantics.ts";
import {
  type Core,
  lastProblemText,
  LOAD_AUX,
  LOAD_BAD,
  LOAD_BUSY,
  LOAD_DOCUMENT,
  LOAD_EMPTY,
  LOAD_END,
  LOAD_FUNCTION,
  LOAD_FUNCTION_PARTS,
  LOAD_MATRIX,
  LOAD_MODULE_AUX,
  LOAD_MORE,
  LOAD_RECOUNTED,
  PROBLEM_MEMORY,
  problemText,
  RDB_VERSION_MAX,
  RDB_VERSION_VALKEY,
  RDB_VERSION_VALKEY_MAX,
  RecordSegments,
} from "../../core/mod.ts";
import { OutOfMemory, StoreUnreadable } from "../../keyspace/mod.ts";
import type { Spool } from "../snapshots/spool.ts";
import {
  decodeLedger,
  LedgerCorruption,
  type LedgerEntry,
} from "../ledger/mod.ts";
import type { SavedCatalog } from "../snapshots/search_catalog.ts";
import {
  CATALOG_AUX,
  LEDGER_AUX,
  OBSERVER_STATE_AUX,
  type ReplicationPosition,
} from "./bytes.ts";
import {
  CompressedSource,
  CompressionError,
  HEADER_BYTES,
} from "./compressed.ts";
import { decodeModuleData, undecodedModuleData } from "./module_data.ts";
import { COMPRESSED_SIGNATURE, MAGIC_BYTES, parseMagic } from "./signature.ts";

/** Bytes read at a time; a string that is larger makes the window larger. */
const WINDOW_BYTES = 1024 * 1024;
/** A window that is so many times larger than needed is given back. */
const SHRINK_AT = 8;
/** The largest window: what one string may take. */
const WINDOW_BYTES_MAX = 0xf000_0000;
/** Records between two looks at the clock. */
const RECORDS_A_STEP = 128;
const CHECKSUM_BYTES = 8;
const MATRIX_ENTRY_BYTES = 4;
const EMPTY_STRING = Uint8Array.of(0);
/** Digits of a replication ID. */
const ID_LENGTH = 40;
/** The last version we know everything of, and the first that has a checksum. */
const VERSION_CHECKSUM_MIN = 5;
/** AiKv calls itself Redis 8 too, but in files of a lower version. */
const VERSION_REDIS_8_MIN = 12;
/** Keys of nothing that the log names. */
const EMPTY_LOGGED_MAX = 10;
const RECOUNTED_LOGGED_MAX = 10;

/** A file that is not what it should be. */
export class RdbError extends Error {
  /** Where in the file the record begins. */
  readonly offset: number;
  /** The key that was read, a byte string, if it was one. */
  readonly key: string | undefined;

  constructor(text: string, offset: number, key?: string) {
    super(text);
    this.name = "RdbError";
    this.offset = offset;
    this.key = key;
  }
}

/** Bytes of an RDB, in order. */
export interface RdbSource {
  /** All there are; 0 if that is not known. */
  readonly totalBytes: number;
  /** Fills at most `bytes`, now; how many, 0 at the end, undefined if nothing is there yet. */
  read(bytes: Uint8Array): number | undefined;
  /** Nothing more is read. */
  close(): void;
}

/** The bytes of a file. Throws `FileError`. */
export function fileSource(files: Files, path: string): RdbSource {
  const file = files.openToRead(path);
  return {
    totalBytes: file.stat().sizeBytes,
    read: (bytes) => file.read(bytes),
    close: () => file.close(),
  };
}

/** What makes JSON documents of their texts, which are views of the core. */
export interface Documents {
  /**
   * The key holds the document of a text, or of CBOR, whatever it held before. Returns
   * its entry, or undefined if the bytes are none. Throws `OutOfMemory`.
   */
  storeText(
    db: number,
    keyPtr: number,
    keyLength: number,
    text: Uint8Array,
    encoding?: "json" | "cbor",
  ): number | undefined;
}

/** How an RDB is loaded, and who hears of what. */
export interface RdbLoadOptions {
  /** A key that is there already is replaced; else the file is refused. */
  readonly replaces: boolean;
  /** Keys past their time are left out. */
  readonly dropsExpired: boolean;
  /** Keys go to the spare databases, which must be there. */
  readonly isSpare?: boolean;
  /** Takes the state of key observers, until the load is closed. Without it, the state is skipped. */
  readonly observerState?: Spool;
  /** `rdbchecksum` */
  readonly checks: boolean;
  readonly documents: Documents;
  log(level: "verbose" | "notice" | "warning", message: string): void;
  /** Takes the source of a function library; what is wrong with it, if anything. */
  loadLibrary(source: Uint8Array<ArrayBuffer>): string | undefined;
  /** As `loadLibrary`, of name, engine, description and code as RDB has them. */
  loadLibraryParts(parts: Uint8Array<ArrayBuffer>): string | undefined;
  /** Returns the reason to refuse a module's auxiliary data, if there is one. */
  checkModuleData?(data: ModuleData): string | undefined;
}

/** An RDB being loaded. Methods throw {@linkcode RdbError}, and the errors of the source. */
export class RdbLoad {
  readonly totalBytes: number;
  emptyKeys = 0;
  /** Memory that the writing server used, as the file tells; 0: the file does not. */
  usedMemoryBytes = 0;
  /** The file says it is the base of an append-only file. */
  isAofBase = false;
  /** After the last step: the records of the file's ledger. */
  ledger: readonly LedgerEntry[] = [];
  /** The last step ended because the source has nothing yet: another is of use when it has. */
  isWaiting = false;
  readonly #core: Core;
  readonly #options: RdbLoadOptions;
  readonly #source: RdbSource;
  /** Expands the source, if the file is compressed as a whole. */
  #compressed: CompressedSource | undefined;
  readonly #segments: RecordSegments;
  #window = 0;
  #windowBytes = 0;
  /** Bytes of the window that are filled, and where the unread ones start. */
  #filled = 0;
  #start = 0;
  /** The window ends within a record. */
  #isPartial = false;
  #isBehindRecords = false;
  /** While the matrix of a vector set is skipped: its record up to there, with an empty matrix. */
  #matrixHead: Uint8Array | undefined;
  /** Bytes at the start of the unread part that were consumed before, and have been put back. */
  #repeatedBytes = 0;
  /** Offset in the file of the window's unread part. */
  #offset = 0;
  #version = 0;
  #crc = 0n;
  #recounted = 0;
  #emptiedJson: EmptiedJson | undefined = undefined;
  readonly #ledgerPieces: Uint8Array[] = [];
  readonly #catalogPieces: Uint8Array[] = [];
  readonly #searchData: ModuleData[] = [];
  readonly #replication: {
    id: string | undefined;
    offset: number | undefined;
    db: number;
  } = { id: undefined, offset: undefined, db: -1 };

  /** The source is closed by `close`. */
  constructor(core: Core, source: RdbSource, options: RdbLoadOptions) {
    this.#core = core;
    this.#options = options;
    this.#source = source;
    this.#segments = new RecordSegments(core);
    this.totalBytes = source.totalBytes;
    core.x.loadBegin(
      options.replaces ? 1 : 0,
      options.dropsExpired ? 1 : 0,
      options.isSpare ? 1 : 0,
    );
  }

  get loadedBytes(): number {
    return this.#compressed?.consumedBytes ?? this.#offset;
  }

  get loadedKeys(): number {
    return this.#core.x.loadedKeys();
  }

  get expiredKeys(): number {
    return this.#core.x.loadedExpired();
  }

  /** Where in the history of changes the data stand, as the file tells. */
  get position(): ReplicationPosition | undefined {
    const { id, offset, db } = this.#replication;
    if (id === undefined || offset === undefined) return undefined;
    const emptiedJson = this.#emptiedJson;
    return { id, offset, db, ...emptiedJson && { emptiedJson } };
  }

  /** Undefined if the file is AiKv's and does not tell. */
  get emptiedJson(): EmptiedJson | undefined {
    return this.#emptiedJson;
  }

  /** After the last step: the state of key observers; empty if the file has none. */
  get observerState(): Spool | undefined {
    return this.#options.observerState;
  }

  /** After the last step: the definitions of search indexes. */
  get catalog(): SavedCatalog {
    const commands = concatenated(this.#catalogPieces);
    return { commands, moduleData: this.#searchData };
  }

  /** Whether a long value is partly loaded. Few bytes of it may take long. */
  get isWithinValue(): boolean {
    return this.#core.x.loadIsWithinValue() !== 0;
  }

  /** After the last step: bytes behind the end that the source had given already. */
  get rest(): Uint8Array<ArrayBuffer> {
    const { start, length } = this.#unread;
    return this.#core.bytes(start, length);
  }

  get #unread(): { readonly start: number; readonly length: number } {
    return {
      start: this.#window + this.#start,
      length: this.#filled - this.#start,
    };
  }

  /**
   * Loads until the time is up, some at least, the data have grown much, or the source
   * has nothing yet; true while there is more.
   */
  step(isTimeUp: () => boolean): boolean {
    try {
      return this.#step(isTimeUp);
    } catch (error) {
      throw error instanceof CompressionError
        ? this.#error(error.message)
        : error;
    }
  }

  #step(isTimeUp: () => boolean): boolean {
    this.isWaiting = false;
    if (this.#version === 0 && !this.#readMagic()) return true;
    const { x } = this.#core;
    const usedBytesMax = x.memoryUsed() + x.memoryBufferMax();
    do {
      if (this.#isBehindRecords) return !this.#readChecksum();
      if (this.#matrixHead !== undefined) {
        if (!this.#skipMatrix(this.#matrixHead)) return true;
        continue;
      }
      if (this.#isPartial && !this.#completeRecord()) return true;
      if (this.#segments.count === 0) this.#loadRecords(RECORDS_A_STEP);
      else this.#segments.lend(() => this.#loadRecords(1));
    } while (!isTimeUp() && x.memoryUsed() <= usedBytesMax);
    return true;
  }

  #loadRecords(limit: number): void {
    const { x } = this.#core;
    const { start, length } = this.#unread;
    const result = this.#stepCore(start, length, limit);
    this.#consume(x.loadConsumed() >>> 0);
    if (result === LOAD_END) this.#endRecords();
    else if (result === LOAD_MORE) this.#isPartial = true;
    else this.#hear(result);
  }

  /** Skips a window of a long matrix, and at its end puts the head back; false if the source has no more yet. */
  #skipMatrix(head: Uint8Array): boolean {
    const core = this.#core;
    if (!this.#fill(MATRIX_ENTRY_BYTES)) return false;
    const bytes = core.x.matrixSkip(this.#unread.start, this.#unread.length);
    if (bytes === 0) throw this.#error("The matrix of a vector set is corrupt");
    this.#consume(bytes >>> 0);
    if (core.x.matrixIsSkipped() === 0) return true;
    const unread = concatenated([head, this.rest]);
    this.#makeRoom(Math.max(unread.length, this.#windowBytes));
    core.u8.set(unread, this.#window);
    this.#filled = unread.length;
    this.#repeatedBytes = head.length;
    this.#matrixHead = undefined;
    return true;
  }

  #endRecords(): void {
    this.#isBehindRecords = true;
    try {
      this.ledger = decodeLedger(concatenated(this.#ledgerPieces.splice(0)));
    } catch (error) {
      if (!(error instanceof LedgerCorruption)) throw error;
      throw this.#error(error.message);
    }
  }

  /** Above the LSM store, the core throws if it cannot have a key or a page. */
  #stepCore(start: number, length: number, limit: number): number {
    const core = this.#core;
    const { x } = core;
    x.pagedWorkBegin();
    try {
      return x.loadStep(start, length, limit, this.#segments.count);
    } catch (error) {
      const isFull = error instanceof OutOfMemory;
      if (!isFull && !(error instanceof StoreUnreadable)) throw error;
      x.pagedAbort();
      throw new RdbError(
        isFull ? problemText(PROBLEM_MEMORY) : error.message,
        this.#offset,
        core.text(x.loadName(), x.loadNameLength()),
      );
    }
  }

  /** Reads until the record at hand is there whole; false if the source has no more yet. */
  #completeRecord(): boolean {
    do {
      if (!this.#fill(this.#unread.length + 1)) return false;
      const { start, length } = this.#unread;
      this.#isPartial = this.#core.x.loadIsWhole(start, length) === 0;
      if (this.#isPartial) this.#cutSegment();
    } while (this.#isPartial);
    return true;
  }

  /** Moves the beginning of a long record out of the core. */
  #cutSegment(): void {
    const { x } = this.#core;
    // Once the record is known to be long, the window need not grow again.
    const bytesMax = this.#segments.count === 0 ? Infinity : WINDOW_BYTES;
    const bytesMin = Math.min(x.memoryBufferMax(), bytesMax);
    const length = x.loadCutSegment(bytesMin) >>> 0;
    if (length === 0) return;
    this.#segments.add(this.#core.view(this.#unread.start, length));
    this.#consume(length);
  }

  /** Closes the source and gives the memory back; to be called whatever happened. */
  close(): void {
    this.observerState?.release();
    this.#segments.clear();
    const { x } = this.#core;
    try {
      x.loadAbandon();
    } catch (error) {
      // The key has left memory, so this is an import or a full sync: all data is discarded.
      if (!this.#core.fetchErrors?.has(error)) throw error;
    }
    x.loadEnd();
    x.free(this.#window);
    this.#window = 0;
    this.#compressed?.close();
    this.#source.close();
  }

  #hear(result: number): void {
    if (result === LOAD_BUSY) return;
    const core = this.#core;
    const { x } = core;
    const name = core.text(x.loadName(), x.loadNameLength());
    if (result === LOAD_BAD) {
      const key = name === "" ? undefined : name;
      const text = this.#segments.failure?.message ?? lastProblemText(core);
      throw new RdbError(text, this.#offset, key);
    }
    if (result === LOAD_DOCUMENT) this.#addDocument(name);
    else if (result === LOAD_AUX && name === OBSERVER_STATE_AUX) {
      this.observerState?.add(core.bytes(x.rdbText(), x.rdbTextLength()));
    } else if (result === LOAD_AUX && name === LEDGER_AUX) {
      this.#ledgerPieces.push(core.bytes(x.rdbText(), x.rdbTextLength()));
    } else if (result === LOAD_AUX && name === CATALOG_AUX) {
      this.#catalogPieces.push(core.bytes(x.rdbText(), x.rdbTextLength()));
    } else if (result === LOAD_AUX) {
      this.#hearAux(name, core.text(x.rdbText(), x.rdbTextLength()));
    } else if (result === LOAD_FUNCTION) {
      const code = core.bytes(x.rdbText(), x.rdbTextLength());
      this.#hearLibrary(this.#options.loadLibrary(code));
    } else if (result === LOAD_FUNCTION_PARTS) {
      const parts = core.bytes(x.loadParts(), x.loadPartsLength());
      this.#hearLibrary(this.#options.loadLibraryParts(parts));
    } else if (result === LOAD_MATRIX) {
      const head = core.view(x.loadParts(), x.loadPartsLength());
      this.#matrixHead = concatenated([head, EMPTY_STRING]);
    } else if (result === LOAD_EMPTY) {
      if (++this.emptyKeys > EMPTY_LOGGED_MAX) return;
      this.#options.log("notice", `rdbLoadObject skipping empty key: ${name}`);
    } else if (result === LOAD_RECOUNTED) {
      if (++this.#recounted > RECOUNTED_LOGGED_MAX) return;
      this.#options.log(
        "warning",
        `The length of stream ${name} in the RDB file is wrong; its entries were recounted`,
      );
    } else if (result === LOAD_MODULE_AUX) this.#hearModuleData();
  }

  #hearModuleData(): void {
    const core = this.#core;
    const { x } = core;
    // A record that is cut into segments is far larger than any catalog may be.
    const data = this.#segments.count === 0
      ? decodeModuleData(core, core.bytes(x.loadParts(), x.loadPartsLength()))
      : undecodedModuleData(x.loadModuleType());
    if (data === undefined) return;
    const problem = this.#options.checkModuleData?.(data);
    if (problem !== undefined) throw this.#error(problem);
    if (data.values !== undefined) this.#searchData.push(data);
  }

  #hearLibrary(problem: string | undefined): void {
    if (problem === undefined) return;
    throw this.#error(`Failed creating the library: ${problem}`);
  }

  #addDocument(name: string): void {
    const { x } = this.#core;
    let problem = PROBLEM_MEMORY;
    try {
      const entry = this.#options.documents.storeText(
        x.loadDatabase(),
        x.loadName(),
        x.loadNameLength(),
        this.#core.view(x.rdbText(), x.rdbTextLength()),
        x.decodedIsCbor() === 0 ? "json" : "cbor",
      );
      if (entry === undefined) {
        x.documentRefuse();
        problem = x.rdbProblem();
      } else if (x.loadedDocument(entry) !== 0) return;
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
    }
    throw new RdbError(problemText(problem), this.#offset, name);
  }

  #hearAux(name: string, value: string): void {
    const { log } = this.#options;
    if (name.startsWith("%")) log("notice", `RDB '${name}': ${value}`);
    else if (name === "redis-ver" || name === "valkey-ver") {
      log("notice", `Loading RDB produced by version ${value}`);
      if (name === "valkey-ver" || parseInt(value) < 8) {
        this.#emptiedJson = "kept";
      } else if (this.#version >= VERSION_REDIS_8_MIN) {
        this.#emptiedJson = "deleted";
      }
    } else if (name === EMPTIED_JSON_AUX) {
      if (value === "deleted" || value === "kept") this.#emptiedJson = value;
    } else if (name === "ctime") {
      log("verbose", `RDB created at Unix time ${value}`);
    } else if (name === "used-mem") {
      this.usedMemoryBytes = Number(value) || 0;
      const megabytes = (this.usedMemoryBytes / 1024 / 1024).toFixed(2);
      log("notice", `RDB memory usage when created ${megabytes} Mb`);
    } else if (name === "repl-stream-db") {
      this.#replication.db = Number(value);
    } else if (name === "repl-id") {
      if (value.length === ID_LENGTH) this.#replication.id = value;
    } else if (name === "repl-offset") {
      this.#replication.offset = Number(value);
    } else if (name === "aof-base") {
      this.isAofBase = value === "1";
      if (this.isAofBase) log("notice", "RDB is base AOF");
    }
  }

  #error(text: string): RdbError {
    return new RdbError(text, this.#offset);
  }

  #readMagic(): boolean {
    if (!this.#fill(MAGIC_BYTES)) return false;
    const text = this.#core.text(this.#window + this.#start, MAGIC_BYTES);
    if (text.startsWith(COMPRESSED_SIGNATURE) && !this.#compressed) {
      if (!this.#fill(HEADER_BYTES)) return false;
      const { checks } = this.#options;
      this.#compressed = new CompressedSource(
        this.#core,
        this.rest,
        this.#source,
        checks,
      );
      this.#filled = this.#start;
      return this.#readMagic();
    }
    const magic = parseMagic(text);
    if (magic === undefined) {
      throw this.#error("Wrong signature: this is not an RDB file");
    }
    const { isValkey } = magic;
    const version = Number(magic.version);
    const isKnown = isValkey
      ? version >= RDB_VERSION_VALKEY && version <= RDB_VERSION_VALKEY_MAX
      : version >= 1 && version <= RDB_VERSION_MAX;
    if (!isKnown) {
      throw this.#error(`Can't handle RDB format version ${magic.version}`);
    }
    this.#core.x.loadFromValkey(isValkey ? 1 : 0);
    this.#version = version;
    this.#consume(MAGIC_BYTES);
    return true;
  }

  /** False if it is not there yet. */
  #readChecksum(): boolean {
    if (this.#version < VERSION_CHECKSUM_MIN) return true;
    const crc = BigInt.asUintN(64, this.#crc);
    if (!this.#fill(CHECKSUM_BYTES)) return false;
    this.isWaiting = this.#compressed?.finish() === false;
    if (this.isWaiting) return false;
    const bytes = this.#core.bytes(this.#window + this.#start, CHECKSUM_BYTES);
    const stated = new DataView(bytes.buffer).getBigUint64(0, true);
    this.#start += CHECKSUM_BYTES;
    this.#offset += CHECKSUM_BYTES;
    if (!this.#options.checks || this.#compressed?.hasChecksums) return true;
    if (stated === 0n) {
      this.#options.log(
        "notice",
        "The RDB file has no checksum, so it was not verified.",
      );
    } else if (stated !== crc) {
      const hex = (value: bigint) => value.toString(16);
      this.#options.log(
        "warning",
        `Wrong RDB checksum expected: (${hex(stated)}) but got (${
          hex(crc)
        }). Aborting now.`,
      );
      throw this.#error("RDB CRC error");
    }
    return true;
  }

  /** So many bytes of the window are done with. */
  #consume(bytes: number): void {
    const repeated = Math.min(bytes, this.#repeatedBytes);
    this.#repeatedBytes -= repeated;
    this.#start += repeated;
    bytes -= repeated;
    if (this.#options.checks) {
      this.#crc = this.#core.x.crc64(
        this.#crc,
        this.#window + this.#start,
        bytes,
      );
    }
    this.#start += bytes;
    this.#offset += bytes;
  }

  /**
   * Sees to it that at least so many bytes are there to be read, and as many more as
   * find room; false if the source does not have them yet.
   */
  #fill(bytes: number): boolean {
    const have = this.#unread.length;
    if (have >= bytes) return true;
    // Not for every few bytes that come: what is there may be long.
    if (
      this.#filled === this.#windowBytes ||
      this.#start + bytes > this.#windowBytes
    ) this.#makeRoom(Math.max(bytes, this.#nextWindowBytes(have)));
    while (this.#filled < this.#windowBytes) {
      const read = (this.#compressed ?? this.#source).read(
        this.#core.view(
          this.#window + this.#filled,
          this.#windowBytes - this.#filled,
        ),
      );
      if (read === undefined) break;
      if (read === 0) {
        if (this.#unread.length >= bytes) break;
        throw this.#error("Unexpected EOF reading RDB file");
      }
      this.#filled += read;
    }
    this.isWaiting = this.#unread.length < bytes;
    return !this.isWaiting;
  }

  /** The window doubles, but hardly beyond what a long string needs. */
  #nextWindowBytes(have: number): number {
    const { x } = this.#core;
    const least = Math.min(WINDOW_BYTES, x.memoryBufferMax());
    const enough = Math.max(x.loadWanted(), have * 1.125) + least;
    return Math.max(least, Math.ceil(Math.min(have * 2, enough)));
  }

  /** Moves the unread part to the front of a window of about so many bytes, or more. */
  #makeRoom(bytes: number): void {
    const core = this.#core;
    const { start, length } = this.#unread;
    if (bytes <= this.#windowBytes && this.#windowBytes <= bytes * SHRINK_AT) {
      core.u8.copyWithin(this.#window, start, start + length);
    } else {
      // By way of a copy outside: the heap may have no room for two windows.
      const unread = core.bytes(start, length);
      core.x.free(this.#window);
      this.#window = bytes > WINDOW_BYTES_MAX ? 0 : core.x.alloc(bytes) >>> 0;
      if (this.#window === 0) throw this.#error("OOM loading a value");
      core.u8.set(unread, this.#window);
      this.#windowBytes = bytes;
    }
    this.#start = 0;
    this.#filled = length;
  }
}
