import { SearchCore } from "../../src/core/search.ts";
import { MemoryFile } from "../../src/search/engine/memory_file.ts";
import { Pool } from "../../src/search/engine/mod.ts";

let module: WebAssembly.Module | undefined;

/** The search module with its invariants, compiled once. */
export function searchModule(): WebAssembly.Module {
  const url = new URL(
    "../../wasm/aikv_search_invariants.wasm",
    import.meta.url,
  );
  return module ??= new WebAssembly.Module(Deno.readFileSync(url));
}

const pools = new WeakMap<SearchCore, Pool>();

/**
 * A new instance of the search module, with a fixed hash key. If it is `paged`, its segments
 * are small and in files, and its cache keeps no page between two steps.
 */
export function newSearchCore(kind: "pinned" | "paged" = "pinned"): SearchCore {
  const core = new SearchCore(searchModule(), new Uint8Array(16));
  const files = { create: () => new MemoryFile(), open: () => undefined };
  const settings = kind === "paged"
    ? { files, bytesMax: 1 << 20 }
    : { files: undefined, bytesMax: Infinity };
  const pool = new Pool(core, () => settings);
  if (kind === "paged") {
    pool.trim = () => {
      Pool.prototype.trim.call(pool);
      core.x.pagesTrim(0);
    };
  }
  pools.set(core, pool);
  return core;
}

export const poolOf = (core: SearchCore): Pool => pools.get(core)!;

/** A test for each kind of module. */
export function coreTest(name: string, test: (core: SearchCore) => void): void {
  for (const kind of ["pinned", "paged"] as const) {
    Deno.test(`${kind}: ${name}`, () => test(newSearchCore(kind)));
  }
}
