/** Runs the chunks of the archive. Each is a script whose value is its module function. */

// deno-lint-ignore-file no-process-global -- Deno loads the global on first use.

import type { Archive } from "./archive.ts";
import { Linker } from "./linker.ts";

/** The text around the code of a chunk. */
export const CHUNK_START = '(function(module,require,bundleUrl){"use strict";';
export const CHUNK_END = "})";
/** The start of a chunk's file name in stack traces. */
export const SCRIPT_PREFIX = "aikv-bundle:";

/** Links the chunks of an archive. An indirect `eval` starts faster than `node:vm`. */
export class Loader extends Linker {
  /** `url` is the `import.meta.url` of all modules. */
  constructor(archive: Archive, url: string) {
    super({
      url,
      chunk: (name) =>
        globalThis.eval(
          `${
            archive.text(`${name}.js`)
          }\n//# sourceURL=${SCRIPT_PREFIX}${name}`,
        ),
      builtIn: (specifier) => process.getBuiltinModule(specifier)!,
    });
  }
}
