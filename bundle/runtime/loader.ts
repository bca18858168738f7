/**
 * Runs the chunks of a bundle (decision 0089). A chunk is a script whose value is a
 * CommonJS module function. Its exports are the namespaces of its modules, by their
 * paths, and other chunks require them as `CHUNK:PATH`.
 */

// deno-lint-ignore-file no-process-global -- Deno loads the global on first use.

import type { Script } from "node:vm";
import { type Archive, release } from "./archive.ts";

type Namespace = Record<string | symbol, unknown>;
type ChunkExports = Record<string, Namespace>;

/** The text around the code of a chunk. */
export const CHUNK_START = '(function(module,require,bundleUrl){"use strict";';
export const CHUNK_END = "})";
/** The start of a chunk's file name in stack traces. */
export const SCRIPT_PREFIX = "aikv-bundle:";

/** Loads each chunk and built-in module synchronously, when an export is first read. */
export class Loader {
  /** The chunks that have been compiled, in that order. */
  readonly scripts: Map<string, Script> = new Map();
  readonly #archive: Archive;
  readonly #url: string;
  readonly #chunks: Map<string, ChunkExports> = new Map();
  readonly #loading: Set<string> = new Set();
  readonly #imports: Map<string, Namespace> = new Map();

  /** `url` is the `import.meta.url` of all modules. */
  constructor(archive: Archive, url: string) {
    this.#archive = archive;
    this.#url = url;
  }

  /** Evaluates a chunk, unless that has been done. */
  load(name: string): ChunkExports {
    const loaded = this.#chunks.get(name);
    if (loaded !== undefined) return loaded;
    if (this.#loading.has(name)) {
      // Its variables would be undefined, and nobody would notice.
      throw new Error(
        `The chunk "${name}" is used before it has loaded. One of its modules uses ` +
          "another chunk at the top level: change that module, or bundle/chunks.ts.",
      );
    }
    const module = { exports: {} };
    this.#loading.add(name);
    try {
      this.#compile(name).runInThisContext()(module, this.#require, this.#url);
    } finally {
      // After a failure, such as a full stack, the next use tries again.
      this.#loading.delete(name);
    }
    this.#chunks.set(name, module.exports);
    return module.exports;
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

  readonly #require = (specifier: string): Namespace =>
    this.#imports.getOrInsertComputed(specifier, () => {
      const [chunk, path] = specifier.split(":");
      return deferred(() =>
        chunk === "node" ? builtIn(specifier) : this.load(chunk)[path]
      );
    });
}

/** A module of Node.js as an ES module. */
function builtIn(specifier: string): Namespace {
  const exports = process.getBuiltinModule(specifier)!;
  return Object.create(exports, { default: { value: exports } });
}

/**
 * An object that stands for a namespace. The first read of a property makes the
 * namespace its prototype, so from then on no proxy is in the way of V8's optimizer.
 */
function deferred(load: () => Namespace): Namespace {
  const trap: ProxyHandler<Namespace> = {
    // For some forms of import, esbuild's code makes another object with this prototype.
    get(_, name, receiver): unknown {
      const namespace = load();
      Object.setPrototypeOf(receiver, namespace);
      return namespace[name];
    },
  };
  return Object.create(new Proxy({}, trap), { __esModule: { value: true } });
}
