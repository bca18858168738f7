/** Libraries of functions, and the functions that FCALL finds by name. */

import { lowerCase } from "../base/byte_string.ts";
import type { ScriptFlag } from "./flags.ts";
import type { Runnable } from "./runnable.ts";
import { isTextAt, latin1FromBytes } from "../base/latin1.ts";

/** Bytes that a library or function counts for besides its text. */
const OBJECT_BYTES = 128;
/** Further bytes that each takes once it is loaded, besides compiled code, about. */
const LOADED_BYTES = 480;

/** A function of a library. */
export interface LibraryFunction extends Runnable {
  readonly description: string | undefined;
  readonly flagNames: readonly ScriptFlag[];
}

/** A library. Names are byte strings. */
export interface Library {
  readonly name: string;
  readonly engine: "LUA";
  readonly code: Uint8Array<ArrayBuffer>;
  /** Memory of its compiled code, about. It stays compiled, because its variables hold state. */
  readonly compiledBytes: number;
  /** By name, as they were registered. */
  readonly functions: ReadonlyMap<string, LibraryFunction>;
}

function bytesOf({ name, code, functions }: Library): number {
  let bytes = OBJECT_BYTES + name.length + code.length;
  for (const { name, description } of functions.values()) {
    bytes += OBJECT_BYTES + 2 * name.length + (description?.length ?? 0);
  }
  return bytes;
}

export class Libraries {
  readonly #libraries = new Map<string, Library>();
  /** By name in lower case: FCALL does not mind the case. */
  readonly #functions = new Map<string, LibraryFunction>();
  /** The one found last, as long as it is there. */
  #last: LibraryFunction | undefined = undefined;
  #bytes = 0;
  #sourceBytes = 0;
  readonly #onBytes: (bytes: number) => void;

  /** @param onBytes is told by how much the memory of the libraries grows or shrinks */
  constructor(onBytes: (bytes: number) => void = () => {}) {
    this.#onBytes = onBytes;
  }

  #count(library: Library, sign: 1 | -1): void {
    const { compiledBytes, functions } = library;
    const sourceBytes = bytesOf(library);
    const bytes = sourceBytes + compiledBytes +
      LOADED_BYTES * (1 + functions.size);
    this.#sourceBytes += sign * sourceBytes;
    this.#bytes += sign * bytes;
    this.#onBytes(sign * bytes);
  }

  /** `bytes` without compiled code. */
  get sourceBytes(): number {
    return this.#sourceBytes;
  }

  get count(): number {
    return this.#libraries.size;
  }

  get functionCount(): number {
    return this.#functions.size;
  }

  /** Memory of the libraries, about. */
  get bytes(): number {
    return this.#bytes;
  }

  all(): Iterable<Library> {
    return this.#libraries.values();
  }

  get(name: string): Library | undefined {
    return this.#libraries.get(name);
  }

  find(functionName: string): LibraryFunction | undefined {
    return this.#functions.get(functionName) ??
      this.#functions.get(lowerCase(functionName));
  }

  /** The function whose name is at a place in memory. The last one is most likely called again. */
  findAt(
    bytes: Uint8Array,
    start: number,
    length: number,
  ): LibraryFunction | undefined {
    const last = this.#last;
    if (last !== undefined && isTextAt(last.name, bytes, start, length)) {
      return last;
    }
    const name = latin1FromBytes(bytes, start, start + length);
    return this.#last = this.find(name);
  }

  /** False if there is no such library. */
  delete(name: string): boolean {
    const library = this.#libraries.get(name);
    if (library === undefined) return false;
    this.#last = undefined;
    this.#libraries.delete(name);
    this.#count(library, -1);
    for (const functionName of library.functions.keys()) {
      this.#functions.delete(lowerCase(functionName));
    }
    return true;
  }

  clear(): void {
    this.#last = undefined;
    for (const library of this.#libraries.values()) this.#count(library, -1);
    this.#libraries.clear();
    this.#functions.clear();
  }

  /**
   * Adds a library in place of the one of its name, if there is one; if another
   * library has a function of the same name, nothing, and returns the error.
   */
  add(library: Library): string | undefined {
    const old = this.#libraries.get(library.name);
    for (const name of library.functions.keys()) {
      const other = this.#functions.get(lowerCase(name));
      if (other !== undefined && old?.functions.get(other.name) !== other) {
        return `Function ${name} already exists`;
      }
    }
    this.delete(library.name);
    this.#link(library);
    return undefined;
  }

  #link(library: Library): void {
    this.#libraries.set(library.name, library);
    this.#count(library, 1);
    for (const [name, one] of library.functions) {
      this.#functions.set(lowerCase(name), one);
    }
  }

  /** Takes all libraries of `other`, or none, and returns the error. */
  join(
    other: Libraries,
    mayReplace: (library: Library) => boolean,
  ): string | undefined {
    const taken = new Set<LibraryFunction>();
    for (const library of other.all()) {
      const { name } = library;
      const old = this.#libraries.get(name);
      if (old === undefined) continue;
      if (!mayReplace(library)) return `Library ${name} already exists`;
      for (const one of old.functions.values()) taken.add(one);
    }
    for (const [key, { name }] of other.#functions) {
      const mine = this.#functions.get(key);
      if (mine !== undefined && !taken.has(mine)) {
        return `Function ${name} already exists`;
      }
    }
    for (const { name } of other.all()) this.delete(name);
    for (const library of other.all()) this.#link(library);
    return undefined;
  }

  /** Becomes what `other` is. */
  become(other: Libraries): void {
    this.clear();
    for (const library of other.all()) this.#link(library);
  }
}

/** Names that a library or a function may have. */
export function isValidName(name: string): boolean {
  return /^[a-zA-Z0-9_]+$/.test(name);
}

export const INVALID_NAME =
  "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";
