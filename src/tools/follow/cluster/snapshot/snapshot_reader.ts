/**
 * Feeds a master's snapshot to the core's RDB reader (asm/rdb/extract.ts), which knows
 * the format and its types.
 */

import { strict as assert } from "node:assert";
import { fromBytes, toText } from "../../../../base/byte_string.ts";
import {
  type Core,
  EXTRACT_BAD,
  EXTRACT_END,
  EXTRACT_MARGIN_BYTES,
  EXTRACT_MORE,
  EXTRACT_PAYLOAD,
  EXTRACT_PIECE,
  EXTRACT_SKIPPED,
} from "../../../../core/mod.ts";
import {
  decodeSearchData,
  lastProblemText,
  MAGIC_BYTES,
  parseMagic,
} from "../../../../persistence/mod.ts";
import { importedCommands } from "../../../../search/catalog/redisearch_rdb.ts";

const OPCODE_MODULE_AUX = 247;
const WINDOW_BYTES_MIN = 1024 * 1024;
/** The window must fit into the core's heap of 4 GiB. */
const WINDOW_BYTES_MAX = 3.5 * 1024 ** 3;
const WINDOW_GROWTH = 1.25;
const WHOLE_BYTES_MAX = 16 * 1024 * 1024;
/** Each argument of a command follows its length, a u64. */
const LENGTH_BYTES = 8;

/** The snapshot is corrupt, or holds something that cannot be passed on. */
export class RdbProblem extends Error {
  override readonly name = "RdbProblem";
}

/** A key of the snapshot. Its bytes are valid until the reader is called again. */
export interface SnapshotKey {
  readonly db: number;
  readonly name: Uint8Array;
  /** Unix time in milliseconds; undefined if it does not expire. */
  readonly expiryMs: number | undefined;
  /** Options of RESTORE that tell how much the key is used. */
  readonly usage: readonly string[];
  /** It is exempt from eviction (BLESS). */
  readonly isBlessed: boolean;
  /** Its value, or the next command that adds to it. */
  readonly payload: Uint8Array | undefined;
  readonly command: readonly (string | Uint8Array)[] | undefined;
  /** Whether this is the first piece of the value, and the last. */
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

/**
 * Reads a snapshot that arrives in chunks of any size. It yields each key with its
 * payload for RESTORE, or as several commands if it is large. Methods throw `RdbProblem`.
 */
export class SnapshotReader {
  readonly #core: Core;
  readonly #wholeBytesMax: number;
  /** A block in the core: a margin, consumed bytes, unread bytes, and free space. */
  #window = 0;
  #windowBytes = 0;
  /** The offsets of the unread bytes in the window. */
  #start = EXTRACT_MARGIN_BYTES;
  #end = EXTRACT_MARGIN_BYTES;
  #hasMagic = false;
  #isWithinValue = false;
  /** Whether the end of the snapshot has been read. */
  isOver = false;
  /** The commands for the indexes and dictionaries of RediSearch that it has had, as texts. */
  readonly definitions: string[][] = [];

  /**
   * @param core a core that is used for this snapshot and nothing else
   * @param wholeBytesMax a longer value is read in pieces, if its type allows
   */
  constructor(core: Core, wholeBytesMax = WHOLE_BYTES_MAX) {
    this.#core = core;
    this.#wholeBytesMax = wholeBytesMax;
  }

  /** Appends the next bytes of the snapshot. */
  add(chunk: Uint8Array): void {
    if (this.#end + chunk.length > this.#windowBytes) {
      this.#makeRoom(chunk.length);
    }
    this.#core.u8.set(chunk, this.#window + this.#end);
    this.#end += chunk.length;
  }

  /** The next key, or piece of one; undefined if more bytes are needed, or at the end. */
  next(): SnapshotKey | undefined {
    if (!this.#hasMagic && !this.#readMagic()) return undefined;
    const { x } = this.#core;
    while (!this.isOver) {
      const result = x.extractNext(
        this.#window + this.#start,
        this.#end - this.#start,
        this.#wholeBytesMax,
      );
      if (result === EXTRACT_MORE) break;
      if (result === EXTRACT_BAD) throw this.#problem();
      const consumed = x.extractConsumed() >>> 0;
      if (result === EXTRACT_SKIPPED) this.#noteModuleData(consumed);
      this.#start += consumed;
      if (result === EXTRACT_END) this.isOver = true;
      else if (result !== EXTRACT_SKIPPED) return this.#key(result);
    }
    assert(this.#start <= this.#end);
    return undefined;
  }

  #noteModuleData(recordBytes: number): void {
    const core = this.#core;
    const at = this.#window + this.#start;
    if (recordBytes === 0 || core.u8[at] !== OPCODE_MODULE_AUX) return;
    const data = decodeSearchData(core, core.bytes(at + 1, recordBytes - 1));
    // Data in an unknown layout is left out, as is that of all other modules.
    for (const words of data ? importedCommands(data, () => {}) : []) {
      this.definitions.push(words.map(toText));
    }
  }

  /** Moves the unread bytes to the front of the window, and grows it if necessary. */
  #makeRoom(chunkBytes: number): void {
    const core = this.#core;
    const window = this.#window;
    core.u8.copyWithin(
      window + EXTRACT_MARGIN_BYTES,
      window + this.#start,
      window + this.#end,
    );
    this.#end -= this.#start - EXTRACT_MARGIN_BYTES;
    this.#start = EXTRACT_MARGIN_BYTES;
    const neededBytes = this.#end + chunkBytes;
    if (neededBytes <= this.#windowBytes) return;
    const bytes = Math.ceil(neededBytes * WINDOW_GROWTH) + WINDOW_BYTES_MIN;
    this.#windowBytes = Math.min(bytes, WINDOW_BYTES_MAX);
    this.#window = core.x.resize(window, this.#windowBytes) >>> 0;
    if (this.#window === 0 || neededBytes > this.#windowBytes) {
      throw new RdbProblem("a value of the snapshot is too large to be read");
    }
  }

  /** False if the magic has not arrived yet. */
  #readMagic(): boolean {
    if (this.#end - this.#start < MAGIC_BYTES) return false;
    const core = this.#core;
    const text = core.text(this.#window + this.#start, MAGIC_BYTES);
    const magic = parseMagic(text);
    // Any version is accepted, because an unknown type is refused where it occurs.
    if (magic === undefined || !/^\d+$/.test(magic.version)) {
      throw new RdbProblem("not an RDB snapshot");
    }
    core.x.loadFromValkey(magic.isValkey ? 1 : 0);
    this.#start += MAGIC_BYTES;
    this.#hasMagic = true;
    return true;
  }

  #key(result: number): SnapshotKey {
    const core = this.#core;
    const { x } = core;
    const name = this.#name();
    const data = core.view(x.extractData(), x.extractDataLength());
    const expiryMs = x.extractExpiryMs();
    const isWhole = result === EXTRACT_PAYLOAD;
    const isFirst = !this.#isWithinValue;
    this.#isWithinValue = result === EXTRACT_PIECE;
    return {
      db: x.loadDatabase(),
      name,
      expiryMs: expiryMs < 0 ? undefined : expiryMs,
      usage: usageOf(x.extractIdleSeconds(), x.extractFrequency()),
      isBlessed: x.extractIsBlessed() !== 0,
      payload: isWhole ? data : undefined,
      command: isWhole ? undefined : commandOf(data, name),
      isFirst,
      isLast: !this.#isWithinValue,
    };
  }

  #name(): Uint8Array {
    const core = this.#core;
    return core.view(core.x.loadName(), core.x.loadNameLength());
  }

  #problem(): RdbProblem {
    const text = lastProblemText(this.#core);
    const name = toText(fromBytes(this.#name()));
    return new RdbProblem(name === "" ? text : `${text} (key '${name}')`);
  }
}

/** The options of RESTORE for an idle time or a frequency; a negative one is absent. */
function usageOf(idleSeconds: number, frequency: number): readonly string[] {
  if (frequency >= 0) return ["FREQ", String(frequency)];
  return idleSeconds >= 0 ? ["IDLETIME", String(idleSeconds)] : [];
}

/** Splits a command that the core has written, and inserts the key after its name. */
function commandOf(
  data: Uint8Array,
  key: Uint8Array,
): readonly (string | Uint8Array)[] {
  const { buffer, byteOffset, length } = data;
  const lengths = new DataView(buffer, byteOffset, length);
  const command: (string | Uint8Array)[] = [];
  for (let at = 0; at < length;) {
    const bytes = lengths.getUint32(at, true);
    const part = new Uint8Array(buffer, byteOffset + at + LENGTH_BYTES, bytes);
    if (at === 0) command.push(fromBytes(part), key);
    else command.push(part);
    at += LENGTH_BYTES + bytes;
  }
  return command;
}
