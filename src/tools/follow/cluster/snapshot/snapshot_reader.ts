/**
 * Feeds a master's snapshot to the core's RDB reader (asm/rdb/extract.ts), which knows
 * the format and its types.
 */

import { strict as assert } from "node:assert";
import {
  type ByteString,
  concatenated,
  fromBytes,
  toText,
} from "../../../../base/byte_string.ts";
import {
  type Core,
  EXTRACT_BAD,
  EXTRACT_BLESSED,
  EXTRACT_CHUNK,
  EXTRACT_END,
  EXTRACT_LAST_PIECE,
  EXTRACT_MARGIN_BYTES,
  EXTRACT_MORE,
  EXTRACT_PAYLOAD,
  EXTRACT_SKIPPED,
} from "../../../../core/mod.ts";
import {
  decodeModuleData,
  lastProblemText,
  MAGIC_BYTES,
  parseMagic,
} from "../../../../persistence/mod.ts";
import { importModuleData } from "../../../../search/catalog/redisearch_rdb.ts";
import { streamCommandsOf } from "../source/stream_command.ts";
import {
  chunkCommands,
  type Command,
  DEFAULT_TARGET_LIMITS,
  type TargetLimits,
} from "../../../common/cluster/target_limits.ts";

const OPCODE_MODULE_AUX = 247;
const WINDOW_BYTES_MIN = 1024 * 1024;
/** The window must fit into the core's heap of 4 GiB. */
const WINDOW_BYTES_MAX = 3.5 * 1024 ** 3;
const WINDOW_GROWTH = 1.25;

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
  /** Its value, or else the next commands that build it. */
  readonly payload: Uint8Array | undefined;
  readonly commands: readonly Command[];
  /** The bytes of its payload that these commands and the earlier ones send in chunks. */
  readonly chunkedBytes: number;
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
  readonly #limits: TargetLimits;
  /** A block in the core: a margin, consumed bytes, unread bytes, and free space. */
  #window = 0;
  #windowBytes = 0;
  /** The offsets of the unread bytes in the window. */
  #start = EXTRACT_MARGIN_BYTES;
  #end = EXTRACT_MARGIN_BYTES;
  #hasMagic = false;
  #isWithinValue = false;
  /** The start of a payload that may yet fit one argument, and the bytes of the payload so far. */
  readonly #held: Uint8Array[] = [];
  #payloadBytes = 0;
  /** Whether the end of the snapshot has been read. */
  isOver = false;
  /** The commands for the indexes and dictionaries of RediSearch that it has had, as texts. */
  readonly definitions: (readonly ByteString[])[] = [];
  /** The names of the module data that AiKv does not support. */
  readonly omissions: string[] = [];
  /** AiKv names its blessed keys after all keys. The name is valid during the call. */
  onBlessed: (db: number, name: Uint8Array) => void = () => {};

  /** @param core a core that is used for this snapshot and nothing else */
  constructor(core: Core, limits: TargetLimits = DEFAULT_TARGET_LIMITS) {
    this.#core = core;
    this.#limits = limits;
    // A piece of a sorted set in a listpack would lose the sign of a score of -0.
    core.x.zsetLimits(0, 0);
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
        this.#limits.wholeBytesMax,
        this.#limits.takesRelay ? 1 : 0,
      );
      if (result === EXTRACT_MORE) break;
      if (result === EXTRACT_BAD) throw this.#problem();
      const consumed = x.extractConsumed() >>> 0;
      if (result === EXTRACT_SKIPPED) this.#noteModuleData(consumed);
      this.#start += consumed;
      if (result === EXTRACT_END) this.isOver = true;
      else if (result === EXTRACT_BLESSED) {
        this.onBlessed(x.loadDatabase(), this.#name());
      } else if (result !== EXTRACT_SKIPPED) {
        const key = this.#take(result);
        if (key !== undefined) return key;
      }
    }
    assert(this.#start <= this.#end);
    return undefined;
  }

  #noteModuleData(recordBytes: number): void {
    const core = this.#core;
    const at = this.#window + this.#start;
    if (recordBytes === 0 || core.u8[at] !== OPCODE_MODULE_AUX) return;
    const data = decodeModuleData(core, core.bytes(at + 1, recordBytes - 1));
    if (data === undefined) return;
    const { commands, omissions } = importModuleData(data);
    for (const words of commands) this.definitions.push(words);
    this.omissions.push(...omissions);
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

  /** Takes what the core has extracted; undefined if that is held back. */
  #take(result: number): SnapshotKey | undefined {
    const core = this.#core;
    const data = core.view(core.x.extractData(), core.x.extractDataLength());
    if (result !== EXTRACT_PAYLOAD && result !== EXTRACT_CHUNK) {
      return this.#key(
        undefined,
        commandsOf(data),
        result === EXTRACT_LAST_PIECE,
      );
    }
    const { takesChunks, payloadBytesMax } = this.#limits;
    const held = this.#held;
    const isLast = result === EXTRACT_PAYLOAD;
    const bytes = this.#payloadBytes + data.length;
    this.#payloadBytes = isLast ? 0 : bytes;
    if (takesChunks && bytes > payloadBytesMax) {
      const name = this.#name();
      const commands = chunkCommands(name, [...held.splice(0), data]);
      if (isLast) commands.push(["RESTORE-CHUNKS", name, "0", name, "REPLACE"]);
      return { ...this.#key(undefined, commands, isLast), chunkedBytes: bytes };
    }
    if (!isLast) return void held.push(data.slice());
    const payload = held.length === 0
      ? data
      : concatenated([...held.splice(0), data]);
    return this.#key(payload, [], true);
  }

  #key(
    payload: Uint8Array | undefined,
    commands: readonly Command[],
    isLast: boolean,
  ): SnapshotKey {
    const { x } = this.#core;
    const expiryMs = x.extractExpiryMs();
    const isFirst = !this.#isWithinValue;
    this.#isWithinValue = !isLast;
    return {
      db: x.loadDatabase(),
      name: this.#name(),
      expiryMs: expiryMs < 0 ? undefined : expiryMs,
      usage: usageOf(x.extractIdleSeconds(), x.extractFrequency()),
      isBlessed: x.extractIsBlessed() !== 0,
      payload,
      commands,
      chunkedBytes: 0,
      isFirst,
      isLast,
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

/** Splits the commands that the core has written. Their names become strings. */
function commandsOf(data: Uint8Array<ArrayBuffer>): Command[] {
  return streamCommandsOf(data).map((next) => {
    const command: (string | Uint8Array)[] = [next.text(0)];
    for (let at = 1; at < next.length; at++) command.push(next.argument(at));
    return command;
  });
}

/** The command that exempts a key from eviction. */
export function blessingOf(name: Uint8Array): Command {
  return ["BLESS", "SET", name, "NO-EVICT"];
}

/** The commands that write a key, or its next piece, with its expiry time and its blessing. */
export function writingCommands(
  key: SnapshotKey,
  replaces: boolean,
): Command[] {
  const { name, payload, isFirst, isLast } = key;
  const expiry = String(key.expiryMs ?? 0);
  const commands: Command[] = payload !== undefined
    ? [[
      "RESTORE",
      name,
      expiry,
      payload,
      ...replaces ? ["REPLACE"] : [],
      "ABSTTL",
      ...key.usage,
    ]]
    : [
      ...isFirst && replaces ? [["UNLINK", name]] : [],
      ...key.commands,
      ...isLast && key.expiryMs !== undefined
        ? [["PEXPIREAT", name, expiry]]
        : [],
    ];
  if (isLast && key.isBlessed) commands.push(blessingOf(name));
  return commands;
}
