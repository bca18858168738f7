/**
 * Links the chunks of a bundle (decision 0045). A chunk is a CommonJS module function. Its
 * exports are the namespaces of its modules, by their paths, and other chunks require them
 * as `CHUNK:PATH`.
 */

type Namespace = Record<string | symbol, unknown>;
type ChunkExports = Record<string, Namespace>;

export type Chunk = (
  module: { exports: ChunkExports },
  require: (specifier: string) => Namespace,
  url: string,
) => void;

/** The origin of chunks and of built-in modules. */
export interface Sources {
  /** The `import.meta.url` of all modules. */
  readonly url: string;
  chunk(name: string): Chunk;
  builtIn(specifier: string): object;
}

/** Loads each chunk and built-in module synchronously, when an export is first read. */
export class Linker {
  readonly #sources: Sources;
  readonly #chunks: Map<string, ChunkExports> = new Map();
  readonly #loading: Set<string> = new Set();
  readonly #imports: Map<string, Namespace> = new Map();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Evaluates a chunk, unless that has been done. */
  load(name: string): ChunkExports {
    const loaded = this.#chunks.get(name);
    if (loaded !== undefined) return loaded;
    if (this.#loading.has(name)) {
      // Its variables would be undefined, and nobody would notice.
      throw new Error(
        `The chunk "${name}" is used before it has loaded. One of its modules uses ` +
          "another chunk at the top level: change that module, or its chunk (bundle/chunks.ts).",
      );
    }
    const module = { exports: {} };
    this.#loading.add(name);
    try {
      this.#sources.chunk(name)(module, this.#require, this.#sources.url);
    } finally {
      // After a failure, such as a full stack, the next use tries again.
      this.#loading.delete(name);
    }
    this.#chunks.set(name, module.exports);
    return module.exports;
  }

  readonly #require = (specifier: string): Namespace => {
    if (!this.#imports.has(specifier)) {
      const [chunk, path] = specifier.split(":");
      const load = (): Namespace =>
        chunk === "node" ? this.#builtIn(specifier) : this.load(chunk)[path];
      this.#imports.set(specifier, deferred(load));
    }
    return this.#imports.get(specifier)!;
  };

  /** A module of Node.js as an ES module. */
  #builtIn(specifier: string): Namespace {
    const exports = this.#sources.builtIn(specifier);
    return Object.create(exports, { default: { value: exports } });
  }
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
