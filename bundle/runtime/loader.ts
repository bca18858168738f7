/** Runs the chunks of the archive. Each is a script whose value is its module function. */

// deno-lint-ignore-file no-process-global -- Deno loads the global on first use.

import type { Script } from "node:vm";
import { type Archive, release } from "./archive.ts";
import { Linker } from "./linker.ts";

/** The text around the code of a chunk. */
export const CHUNK_START = '(function(module,require,bundleUrl){"use strict";';
export const CHUNK_END = "})";
/** The start of a chunk's file name in stack traces. */
export const SCRIPT_PREFIX = "aikv-bundle:";

/** Compiles each chunk with its code cache. */
export class Loader extends Linker {
  /** The chunks that have been compiled, in that order. */
  readonly scripts: Map<string, Script> = new Map();
  readonly #archive: Archive;

  /** `url` is the `import.meta.url` of all modules. */
  constructor(archive: Archive, url: string) {
    super({
      url,
      chunk: (name) => this.#compile(name).runInThisContext(),
      builtIn: (specifier) => process.getBuiltinModule(specifier)!,
    });
    this.#archive = archive;
  }

  /** If V8 rejects the code cache, as from another version, it compiles the text. */
  #compile(name: string): Script {
    const archive = this.#archive;
    const { Script } = process.getBuiltinModule("node:vm");
    const cache = `${name}.cache`;
    const cachedData = archive.has(cache) ? archive.bytes(cache) : undefined;
    const script = new Script(archive.text(`${name}.js`), {
      filename: SCRIPT_PREFIX + name,
      cachedData,
    });
    if (cachedData !== undefined) release(cachedData);
    this.scripts.set(name, script);
    return script;
  }
}
