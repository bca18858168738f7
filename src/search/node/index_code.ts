/**
 * The code that an index needs to follow writes. A write cannot fail for an index, so
 * this is loaded before the index exists. All functions throw `CodeUnavailable`.
 */

import { loadChunksOf } from "../../base/lazy_code.ts";
import { loadRegexCode } from "../../base/linear_regex.ts";
import type { Services } from "../../framework/services.ts";
import { compilePath } from "../../json/mod.ts";
import type { IndexDefinition } from "../catalog/catalog.ts";
import { Pool } from "../engine/mod.ts";
import { validShape } from "../geometry/shape.ts";
import { ALGORITHMS } from "../text/snowball.ts";

type Compiler = Pick<Services, "compileModule">;

/** Loads the engine, and returns its WASM. */
export function loadEngineCode(server: Compiler): WebAssembly.Module {
  loadChunksOf(Pool);
  return server.compileModule("wasm/aikv_search.wasm");
}

export function loadIndexCode(
  server: Compiler,
  { schema, args }: IndexDefinition,
): void {
  loadEngineCode(server);
  const types = schema.fields.map(({ type }) => type);
  if (types.includes("TEXT") || schema.languageField !== undefined) {
    loadChunksOf(ALGORITHMS);
  }
  if (types.includes("GEOSHAPE")) loadChunksOf(validShape);
  if (schema.on !== "JSON") return;
  loadChunksOf(compilePath);
  // Only the filter of a path can have a regular expression.
  if (args.some((word) => word.includes("?"))) loadRegexCode();
}

/** Loads what any index or query may need. */
export function loadSearchCode(server: Compiler): void {
  loadEngineCode(server);
  loadChunksOf(ALGORITHMS, validShape);
}
