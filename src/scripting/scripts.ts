/** The cache of scripts: compiled once, known by the SHA-1 of their text. */

import { lowerCase } from "../base/byte_string.ts";
import type { Core } from "../core/mod.ts";
import { Translation } from "./compiled/mod.ts";
import { bytesFromLatin1, latin1FromBytes, loadText } from "./lua/mod.ts";
import { functionOf, type Machine } from "./machine.ts";
import { digestOf } from "./redis_api.ts";
import type { Runnable } from "./runnable.ts";
import { scriptHeader } from "./shebang.ts";

/** A digest has so many digits, of which four make a word. */
const DIGITS = 40;
const WORDS = DIGITS / 4;
/** Bytes a script takes besides its text, about: prototypes, constants, tables. */
const SCRIPT_BYTES = 400;

/** Of the scripts that only EVAL has brought, so many are kept, as in Redis 7.4. */
const PASSING_MAX = 500;

/** Slots of the cache of recent texts; a power of two. */
const RECENT_SLOTS = 256;

/** See {@link ScriptCache}. */
export interface CachedScript extends Runnable {
  readonly source: Uint8Array;
  /** Its name. */
  readonly words: Int32Array;
  /** Grows with each use: the smallest has not been used for longest. */
  lastUse: number;
}

/** Scripts by the first four digits of their names, as a 32-bit word. */
type Buckets = Map<number, CachedScript[]>;

/** All scripts of one machine. */
export class ScriptCache {
  readonly #core: Core;
  readonly #machine: Machine;
  readonly #buckets: Buckets = new Map();
  /** Those that may go when there are too many. */
  readonly #passing = new Set<CachedScript>();
  /** A direct-mapped cache by the length of the text, which spares EVAL the digest. */
  readonly #recent = new Array<CachedScript | undefined>(RECENT_SLOTS)
    .fill(undefined);
  #uses = 0;
  #count = 0;
  #sourceBytes = 0;

  constructor(core: Core, machine: Machine) {
    this.#core = core;
    this.#machine = machine;
  }

  get count(): number {
    return this.#count;
  }

  /** Memory of the scripts, about. */
  get bytes(): number {
    return this.#sourceBytes + this.#count * SCRIPT_BYTES;
  }

  /** The script whose name, in either case, is the 40 bytes at an address. */
  find(ptr: number): CachedScript | undefined {
    return this.#findExact(ptr >>> 0) ?? this.#findLower(ptr >>> 0);
  }

  #findExact(start: number): CachedScript | undefined {
    const { dataView } = this.#core;
    const bucket = this.#buckets.get(dataView.getInt32(start));
    if (bucket === undefined) return undefined;
    for (const script of bucket) {
      const { words } = script;
      let i = 1;
      while (i < WORDS && dataView.getInt32(start + 4 * i) === words[i]) i++;
      if (i < WORDS) continue;
      script.lastUse = ++this.#uses;
      return script;
    }
    return undefined;
  }

  #findLower(start: number): CachedScript | undefined {
    const name = this.#core.text(start, DIGITS);
    const lower = lowerCase(name);
    return lower === name
      ? undefined
      : this.#findExact(this.#core.putText(lower) >>> 0);
  }

  /**
   * The script of a text, compiled if it is new; if it is wrong, the error. One
   * that is to last stays, the others may have to make room.
   */
  load(ptr: number, length: number, isLasting: boolean): Runnable | string {
    const script = this.findRecent(ptr, length) ??
      this.#findOrCompile(this.#core.bytes(ptr, length));
    if (typeof script === "string") return script;
    this.#recent[length & RECENT_SLOTS - 1] = script;
    script.lastUse = ++this.#uses;
    if (isLasting) this.#passing.delete(script);
    return script;
  }

  /** The script of a text in the core, if it was the last of its length to be loaded. */
  findRecent(ptr: number, length: number): CachedScript | undefined {
    const script = this.#recent[length & RECENT_SLOTS - 1];
    if (script?.source.length !== length) return undefined;
    const { source } = script;
    const { u8 } = this.#core;
    const start = ptr >>> 0;
    for (let i = 0; i < length; i++) {
      if (source[i] !== u8[start + i]) return undefined;
    }
    return script;
  }

  #findOrCompile(source: Uint8Array<ArrayBuffer>): CachedScript | string {
    const name = digestOf(source);
    const known = this.find(this.#core.putText(name));
    if (known !== undefined) return known;
    const header = scriptHeader(source);
    if ("error" in header) return `ERR ${header.error}`;
    const { flags, codeStart } = header;
    const text = latin1FromBytes(source, codeStart);
    const compiled = loadText(this.#machine.state, text, "@user_script");
    if ("error" in compiled) {
      return `ERR Error compiling script (new function): ${compiled.error}`;
    }
    const value = functionOf(compiled);
    const script: CachedScript = {
      name,
      value,
      flags,
      isEval: true,
      microseconds: Infinity,
      recent: { keys: [], args: [] },
      translation: new Translation(text),
      words: wordsOf(name),
      source,
      lastUse: ++this.#uses,
    };
    this.#passing.add(script);
    const [word] = script.words;
    const bucket = this.#buckets.get(word);
    if (bucket === undefined) this.#buckets.set(word, [script]);
    else bucket.push(script);
    this.#count++;
    this.#sourceBytes += source.length;
    return script;
  }

  /** Forgets the scripts used least recently if there are too many; gives how many. */
  makeRoom(): number {
    const passing = this.#passing;
    let count = 0;
    for (; passing.size > PASSING_MAX; count++) {
      let oldest: CachedScript | undefined = undefined;
      for (const script of passing) {
        if (oldest === undefined || script.lastUse < oldest.lastUse) {
          oldest = script;
        }
      }
      this.#remove(oldest!);
    }
    return count;
  }

  #remove(script: CachedScript): void {
    const slot = script.source.length & RECENT_SLOTS - 1;
    if (this.#recent[slot] === script) this.#recent[slot] = undefined;
    this.#passing.delete(script);
    const [word] = script.words;
    const others = this.#buckets.get(word)!.filter((each) => each !== script);
    if (others.length > 0) this.#buckets.set(word, others);
    else this.#buckets.delete(word);
    this.#count--;
    this.#sourceBytes -= script.source.length;
  }
}

/** The digits of a name, four a word as a `DataView` reads them. */
function wordsOf(name: string): Int32Array {
  const bytes = new DataView(bytesFromLatin1(name).buffer);
  return Int32Array.from({ length: WORDS }, (_, i) => bytes.getInt32(4 * i));
}
