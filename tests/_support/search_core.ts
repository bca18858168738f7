import { SearchCore } from "../../src/core/search.ts";

let module: WebAssembly.Module | undefined;

/** The search module with its invariants, compiled once. */
export function searchModule(): WebAssembly.Module {
  const url = new URL(
    "../../wasm/aikv_search_invariants.wasm",
    import.meta.url,
  );
  return module ??= new WebAssembly.Module(Deno.readFileSync(url));
}

/** A new instance of the search module, with a fixed hash key. */
export function newSearchCore(): SearchCore {
  return new SearchCore(searchModule(), new Uint8Array(16));
}
