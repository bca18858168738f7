/** Compiles the sources to the chunks of the bundle, with esbuild. */

import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import * as esbuild from "esbuild";
import { chunkOf, SERVER, SERVER_ENTRY, WORKERS } from "./chunks.ts";
import { fengariSource } from "./fengari.ts";
import { lineTable } from "./line_table.ts";
import { CHUNK_END, CHUNK_START } from "./runtime/loader.ts";

type Sections = [name: string, contents: string | Uint8Array][];

/** Stands for the fingerprint of all chunks, which has the same length, so source maps hold. */
const BUILD_MARK = "@build-of-aikv@@";

const OPTIONS = {
  bundle: true,
  write: false,
  outdir: ".",
  platform: "node",
  conditions: ["deno"],
  legalComments: "none",
  logLevel: "error",
  // Names stay, for stack traces and profiles.
  minifyWhitespace: true,
  minifySyntax: true,
} satisfies esbuild.BuildOptions;

/** Puts all of fengari in place of the one module of it that the server imports. */
const FENGARI: esbuild.Plugin = {
  name: "fengari",
  setup(build): void {
    const namespace = "fengari";
    build.onResolve(
      { filter: /^fengari\// },
      ({ path }) => ({ path, namespace }),
    );
    build.onLoad(
      { filter: /./, namespace },
      () => ({ contents: fengariSource("."), resolveDir: "." }),
    );
  },
};

/** The modules of the server, and the chunks in which they belong. */
class Graph {
  /** By path, in the order of evaluation. */
  readonly #modules: esbuild.Metafile["inputs"];
  readonly #withCode: ReadonlySet<string>;

  constructor({ inputs, outputs }: esbuild.Metafile) {
    this.#modules = inputs;
    this.#withCode = new Set(
      Object.values(outputs).flatMap(({ inputs }) => Object.entries(inputs))
        .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
        .map(([path]) => path),
    );
  }

  get chunks(): Set<string> {
    return new Set(this.#owned().map(chunkOf));
  }

  /**
   * Whether a module has nothing but re-exports and constants that are inlined. Each
   * chunk gets a copy, so that an import loads only the chunk that defines the name.
   */
  #isCopied(path: string): boolean {
    return !path.startsWith("node_modules/") && !this.#withCode.has(path);
  }

  #owned(): string[] {
    return Object.keys(this.#modules).filter((path) => !this.#isCopied(path));
  }

  /** The module that an import names, if `chunk` has to get it from the loader. */
  #foreign(
    chunk: string,
    { path, kind, external }: esbuild.Metafile["inputs"][string]["imports"][0],
  ): string | undefined {
    if (external) return undefined;
    // Within a chunk, `import()` would make esbuild initialize all modules lazily.
    if (kind === "dynamic-import") return path;
    return this.#isCopied(path) || chunkOf(path) === chunk ? undefined : path;
  }

  /** The loader's name for an import of `chunk`; undefined if it is bundled there. */
  specifierFor(
    chunk: string,
    importer: string,
    written: string,
  ): string | undefined {
    const found = this.#modules[importer]?.imports
      .find(({ original }) => original === written);
    const path = found && this.#foreign(chunk, found);
    return path && `${chunkOf(path)}:${path}`;
  }

  /** The modules that any chunk gets from the loader. */
  required(): Set<string> {
    const required = new Set<string>();
    const visit = (chunk: string, path: string): void => {
      for (const one of this.#modules[path].imports) {
        const foreign = this.#foreign(chunk, one);
        if (foreign !== undefined) required.add(foreign);
        if (!one.external && this.#isCopied(one.path)) {
          visit(foreign ? chunkOf(foreign) : chunk, one.path);
        }
      }
    };
    for (const path of this.#owned()) visit(chunkOf(path), path);
    return required;
  }

  /** Source that evaluates the modules of a chunk, and exports the required ones. */
  entryOf(chunk: string, required: ReadonlySet<string>, main: string): string {
    const lines = Object.keys(this.#modules)
      .filter((path) => chunkOf(path) === chunk)
      .map((path) => {
        if (required.has(path)) {
          return `export * as "${path}" from "./${path}";`;
        }
        const isOurs = path.startsWith("src/") && !this.#isCopied(path);
        return isOurs ? `import "./${path}";` : "";
      });
    if (chunk === SERVER) lines.push(entryExport(main));
    lines.push(`export const build = "${BUILD_MARK}";`);
    return lines.join("\n");
  }
}

function entryExport(path: string): string {
  return `export * as entry from "./${path}";`;
}

/** The code of a chunk, and its source map. */
interface Compiled {
  readonly text: string;
  readonly map: string;
}

async function compileChunk(
  name: string,
  entry: string,
  options: esbuild.BuildOptions,
): Promise<[string, Compiled]> {
  const { outputFiles: [map, { text }] } = await esbuild.build({
    ...OPTIONS,
    stdin: { contents: entry, resolveDir: "." },
    format: "cjs",
    supported: { "dynamic-import": false },
    define: { "import.meta.url": "bundleUrl" },
    banner: { js: CHUNK_START },
    footer: { js: CHUNK_END },
    sourcemap: "external",
    sourcesContent: false,
    ...options,
    write: false,
  });
  // It copies the names of a module, which are not known before that has loaded.
  assert(!text.includes("__reExport("), `${name}: export * from another chunk`);
  return [name, { text, map: map.text }];
}

function sectionsOf([name, { text, map }]: [string, Compiled]): Sections {
  const { sources, mappings } = JSON.parse(map);
  return [
    [`${name}.js`, text],
    [`${name}.files`, sources.join("\n")],
    [`${name}.lines`, lineTable(mappings)],
  ];
}

/** Leaves the imports of other chunks' modules to the loader. */
function boundary(graph: Graph, chunk: string): esbuild.Plugin {
  const rootLength = Deno.cwd().length + 1;
  return {
    name: "boundary",
    setup: (build) =>
      build.onResolve({ filter: /./ }, ({ importer, path: written }) => {
        const from = importer.slice(rootLength);
        const path = graph.specifierFor(chunk, from, written);
        return path === undefined ? undefined : { path, external: true };
      }),
  };
}

/** Gives each chunk the export `build`, by which a loader can tell chunks that belong together. */
function withFingerprint(
  chunks: readonly [string, Compiled][],
): Map<string, Compiled> {
  const hash = createHash("sha256");
  for (const [, { text }] of chunks) hash.update(text);
  const fingerprint = hash.digest("hex").slice(0, BUILD_MARK.length);
  return new Map(chunks.map(([name, { text, map }]) => {
    assert(text.includes(BUILD_MARK), `${name} lacks its fingerprint`);
    return [name, { text: text.replace(BUILD_MARK, fingerprint), map }];
  }));
}

/** The chunks of the server that `main` starts, by their names. */
export async function compileChunksOf(
  main: string,
  options: esbuild.BuildOptions = {},
): Promise<Map<string, Compiled>> {
  const { metafile } = await esbuild.build({
    ...OPTIONS,
    entryPoints: [main],
    format: "esm",
    splitting: true,
    metafile: true,
    plugins: [FENGARI],
  });
  const graph = new Graph(metafile);
  const required = graph.required();
  return withFingerprint(
    await Promise.all(
      [...graph.chunks].map((name) =>
        compileChunk(name, graph.entryOf(name, required, main), {
          ...options,
          plugins: [boundary(graph, name), FENGARI],
        })
      ),
    ),
  );
}

/** The sections of the bundle. */
export async function compileChunks(): Promise<Sections> {
  const [chunks, ...workers] = await Promise.all([
    compileChunksOf(SERVER_ENTRY),
    // A thread shares no modules with the server, so its chunk has all that it needs.
    ...WORKERS.map((name) =>
      compileChunk(name, entryExport(`src/bin/${name}.ts`), {})
    ),
  ]);
  return [...chunks, ...workers].flatMap(sectionsOf);
}

/** The text of the program that runs the bundle. */
export async function compileProgram(): Promise<string> {
  const { outputFiles } = await esbuild.build({
    ...OPTIONS,
    entryPoints: ["bundle/runtime/main.ts"],
    format: "esm",
    minifyWhitespace: false,
  });
  return outputFiles[0].text;
}

const TOOL_OPTIONS = {
  ...OPTIONS,
  format: "esm",
  // The S3 client has CommonJS modules.
  banner: { js: "const require=(name)=>process.getBuiltinModule(name);" },
  plugins: [FENGARI],
} satisfies esbuild.BuildOptions;

/** The text of a module with all tools. */
export async function compileTools(): Promise<string> {
  const { outputFiles } = await esbuild.build({
    ...TOOL_OPTIONS,
    entryPoints: ["src/bin/executable_tools.ts"],
  });
  return outputFiles[0].text;
}

/** Writes a module for each tool, and those that they share or load on demand. */
export async function writeToolModules(folder: string): Promise<void> {
  await esbuild.build({
    ...TOOL_OPTIONS,
    entryPoints: ["backup", "check", "follow", "local_cluster"].map((name) =>
      `src/bin/${name}.ts`
    ),
    splitting: true,
    write: true,
    outdir: folder,
    outExtension: { ".js": ".mjs" },
  });
}
