/**
 * The cache of scripts, known by the SHA-1 of their text. It keeps the text of every script,
 * which counts in `used_memory`. A compiled script takes kilobytes however short it is, so
 * only those that have run lately stay compiled. Replacement is CLOCK.
 */

import { lowerCase } from "../base/byte_string.ts";
import { LinkedMap } from "../base/linked_map.ts";
import type { Core } from "../core/mod.ts";
import { Translation } from "./compiled/mod.ts";
import {
  bytesFromLatin1,
  chunkBytes,
  latin1FromBytes,
  loadText,
} from "./lua/mod.ts";
import { functionOf, type Machine } from "./machine.ts";
import { digestOf } from "./redis_api.ts";
import type { Runnable } from "./runnable.ts";
import { scriptHeader } from "./shebang.ts";

/** A digest has so many digits, of which four make a word. */
const DIGITS = 40;
const WORDS = DIGITS / 4;
/** Bytes a script takes besides its text, about: its name, its record and its entry. */
const SCRIPT_BYTES = 200;
/** Bytes a compiled script takes besides its chunk and a copy of its text, about. */
const COMPILED_BYTES = 1200;
/** Bytes of all compiled scripts. The one compiled last is kept even if it is larger. */
export const COMPILED_BYTES_MAX = 32 * 1024 * 1024;

/** Of the scripts that only EVAL has brought, so many are kept, as in Redis 7.4. */
const PASSING_MAX = 500;

/** Slots of the cache of recent texts; a power of two. */
const RECENT_SLOTS = 256;
/** The cache of recent names has two to the power of this many slots. */
const NAMED_BITS = 12;

/** A script that is ready to run. */
interface Compiled extends Runnable {
  readonly translation: Translation;
  /** Its text and its name, in the forms that are quickest to compare with arguments. */
  readonly source: Uint8Array;
  readonly words: Int32Array;
  readonly bytes: number;
  /** Whether it has run since the clock's hand passed it. */
  isUsed: boolean;
}

/** A script of a {@link ScriptCache}. */
export class CachedScript {
  /** Grows with each use: the smallest has not been used for longest. */
  lastUse = 0;
  compiled: Compiled | undefined = undefined;

  /** `text` is a byte string, and `flags` are bits of flags.ts. */
  constructor(
    readonly cache: ScriptCache,
    readonly name: string,
    readonly text: string,
    readonly flags: number,
  ) {}

  get source(): Uint8Array {
    return this.compiled?.source ?? bytesFromLatin1(this.text);
  }

  /** Time that it took when it was timed last; infinite if that is not known. */
  get microseconds(): number {
    return this.compiled?.microseconds ?? Infinity;
  }

  /** The script, ready to run; an error if there is no memory to compile it. */
  runnable(): Runnable | string {
    if (this.compiled === undefined) return this.cache.compileAgain(this);
    this.compiled.isUsed = true;
    return this.compiled;
  }
}

/** All scripts of one machine. */
export class ScriptCache {
  readonly #core: Core;
  readonly #machine: Machine;
  readonly #scripts: LinkedMap<CachedScript>;
  /** Those that are compiled, in the order in which the clock's hand reaches them. */
  readonly #compiled: LinkedMap<CachedScript>;
  /** Those that may go when there are too many. */
  readonly #passing = new Set<CachedScript>();
  /** A direct-mapped cache by the length of the text, which spares EVAL the digest. */
  readonly #recent = new Array<CachedScript | undefined>(RECENT_SLOTS)
    .fill(undefined);
  /** A direct-mapped cache by the first digits of the name, which spares EVALSHA a string. */
  readonly #named = new Array<CachedScript | undefined>(1 << NAMED_BITS)
    .fill(undefined);
  #uses = 0;
  #bytes = 0;
  #compiledBytes = 0;

  constructor(core: Core, machine: Machine) {
    this.#core = core;
    this.#machine = machine;
    this.#scripts = new LinkedMap(core.hashSeed);
    this.#compiled = new LinkedMap(core.hashSeed);
  }

  get count(): number {
    return this.#scripts.size;
  }

  /** Memory of the scripts as text, about. It counts in `used_memory`. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Memory of the compiled scripts, about. */
  get compiledBytes(): number {
    return this.#compiledBytes;
  }

  /** Takes the scripts out of `used_memory`, before the cache is dropped. */
  release(): void {
    this.#count(-this.#bytes);
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    this.#core.x.memoryExternal(bytes);
  }

  /** The script whose name, in either case, is the 40 bytes at an address. */
  find(ptr: number): CachedScript | undefined {
    const slot = slotOf(this.#core.dataView.getInt32(ptr >>> 0));
    let script = this.#named[slot];
    if (script === undefined || !this.#isNamedAt(script, ptr >>> 0)) {
      const name = this.#core.text(ptr, DIGITS);
      script = this.#scripts.get(name);
      if (script !== undefined) this.#named[slot] = script;
      else script = this.#scripts.get(lowerCase(name));
    }
    if (script !== undefined) script.lastUse = ++this.#uses;
    return script;
  }

  #isNamedAt({ compiled }: CachedScript, start: number): boolean {
    if (compiled === undefined) return false;
    const { dataView } = this.#core;
    const { words } = compiled;
    let i = 0;
    while (i < WORDS && dataView.getInt32(start + 4 * i) === words[i]) i++;
    return i === WORDS;
  }

  /**
   * The script of a text, checked if it is new; if it is wrong, the error. One
   * that is to last stays, the others may have to make room.
   */
  load(ptr: number, length: number, isLasting: boolean): CachedScript | string {
    const script = this.findRecent(ptr, length) ??
      this.#findOrAdd(this.#core.bytes(ptr, length), isLasting);
    if (typeof script === "string") return script;
    this.#recent[length & RECENT_SLOTS - 1] = script;
    script.lastUse = ++this.#uses;
    if (isLasting) this.#passing.delete(script);
    return script;
  }

  /** The script of a text in the core, if it is compiled and was the last of its length to be loaded. */
  findRecent(ptr: number, length: number): CachedScript | undefined {
    const script = this.#recent[length & RECENT_SLOTS - 1];
    const source = script?.compiled?.source;
    if (source?.length !== length) return undefined;
    const { u8 } = this.#core;
    const start = ptr >>> 0;
    for (let i = 0; i < length; i++) {
      if (source[i] !== u8[start + i]) return undefined;
    }
    return script;
  }

  #findOrAdd(source: Uint8Array, isLasting: boolean): CachedScript | string {
    const name = digestOf(source);
    const known = this.#scripts.get(name);
    if (known !== undefined) return known;
    const text = latin1FromBytes(source);
    const compiled = this.#compile(name, text, source);
    if (typeof compiled === "string") return compiled;
    const script = new CachedScript(this, name, text, compiled.flags);
    this.#scripts.set(name, script);
    this.#count(SCRIPT_BYTES + text.length);
    // SCRIPT LOAD only checks a script, which may never run.
    if (isLasting) return script;
    this.#passing.add(script);
    this.#keepCompiled(script, compiled);
    return script;
  }

  /** Compiles one of the cache's scripts that is only text. */
  compileAgain(script: CachedScript): Runnable | string {
    const compiled = this.#compile(script.name, script.text, script.source);
    if (typeof compiled !== "string") this.#keepCompiled(script, compiled);
    return compiled;
  }

  #compile(name: string, text: string, source: Uint8Array): Compiled | string {
    const header = scriptHeader(source);
    if ("error" in header) return `ERR ${header.error}`;
    const code = text.slice(header.codeStart);
    const chunk = loadText(this.#machine.state, code, "@user_script");
    if ("error" in chunk) {
      return `ERR Error compiling script (new function): ${chunk.error}`;
    }
    return {
      name,
      value: functionOf(chunk),
      flags: header.flags,
      isEval: true,
      microseconds: Infinity,
      recent: { keys: [], args: [] },
      translation: new Translation(code),
      words: wordsOf(name),
      source,
      bytes: COMPILED_BYTES + source.length + chunkBytes(chunk.closure),
      isUsed: false,
    };
  }

  #keepCompiled(script: CachedScript, compiled: Compiled): void {
    const bytesMax = Math.max(0, COMPILED_BYTES_MAX - compiled.bytes);
    // It may be evicted soon, too: it is not worth translating until it has run often.
    if (this.#compiledBytes > bytesMax) compiled.translation.evict();
    while (this.#compiledBytes > bytesMax) this.#advanceHand();
    script.compiled = compiled;
    this.#compiled.set(script.name, script);
    this.#compiledBytes += compiled.bytes;
  }

  #advanceHand(): void {
    const script = this.#compiled.get(this.#compiled.oldest!)!;
    if (!script.compiled!.isUsed) return this.#dropCompiled(script);
    script.compiled!.isUsed = false;
    this.#compiled.delete(script.name);
    this.#compiled.set(script.name, script);
  }

  #dropCompiled(script: CachedScript): void {
    if (script.compiled === undefined) return;
    this.#compiledBytes -= script.compiled.bytes;
    this.#compiled.delete(script.name);
    script.compiled = undefined;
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
    const recent = script.text.length & RECENT_SLOTS - 1;
    if (this.#recent[recent] === script) this.#recent[recent] = undefined;
    const named = slotOf(wordAt(script.name, 0));
    if (this.#named[named] === script) this.#named[named] = undefined;
    this.#dropCompiled(script);
    this.#passing.delete(script);
    this.#scripts.delete(script.name);
    this.#count(-SCRIPT_BYTES - script.text.length);
  }
}

function slotOf(firstWord: number): number {
  return Math.imul(firstWord, 0x9e3779b1) >>> 32 - NAMED_BITS;
}

/** Four digits of a name, as a `DataView` reads them. */
function wordAt(name: string, index: number): number {
  let word = 0;
  for (let i = 0; i < 4; i++) word = word << 8 | name.charCodeAt(4 * index + i);
  return word;
}

function wordsOf(name: string): Int32Array {
  return Int32Array.from({ length: WORDS }, (_, i) => wordAt(name, i));
}
