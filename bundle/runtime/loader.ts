/** Runs the chunks of the archive. Each is a script whose value is its module function. */

// deno-lint-ignore-file no-process-global -- Deno loads the global on first use.

import { runtimeCore } from "../../src/platform/deno/_runtime_core.ts";
import type { Archive } from "./archive.ts";
import { type Chunk, Linker } from "./linker.ts";

/** The text around the code of a chunk. */
export const CHUNK_START = '(function(module,require,bundleUrl){"use strict";';
export const CHUNK_END = "})";
/** The start of a chunk's file name in stack traces. */
export const SCRIPT_PREFIX = "aikv-bundle:";

/** The large chunks of a start. Deno's cache is a database, for which a serving thread must not wait. */
const CACHED = ["server", "cluster"];

/** Without the cache, an indirect `eval` is faster than `node:vm`. */
function evaluate(name: string, text: string): Chunk {
  const url = SCRIPT_PREFIX + name;
  if (runtimeCore === undefined || !CACHED.includes(name)) {
    return globalThis.eval(`${text}\n//# sourceURL=${url}`);
  }
  const [chunk, failure] = runtimeCore.evalContext(text, url);
  if (failure) throw failure.thrown;
  return chunk as Chunk;
}

/** Links the chunks of an archive. */
export class Loader extends Linker {
  /** `url` is the `import.meta.url` of all modules. */
  constructor(archive: Archive, url: string) {
    super({
      url,
      chunk: (name) => evaluate(name, archive.text(`${name}.js`)),
      builtIn: (specifier) => process.getBuiltinModule(specifier)!,
    });
  }
}
