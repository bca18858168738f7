/** The arguments that Redis 8.8 refuses and AiKv takes, unless `search-strict` is on. They throw `SearchError`. */

import { upperCase } from "../../../base/byte_string.ts";
import { excerpt } from "../../expression/value.ts";
import { SearchError } from "../../model/errors.ts";
import type { QueryNode } from "../../model/query.ts";
import { childrenOf } from "./_query_nodes.ts";

export function checkEmptyPage(offset: number, count: number): void {
  if (count > 0 || offset === 0) return;
  throw new SearchError(
    "The `offset` of the LIMIT must be 0 when `num` is 0",
    "LIMIT_OVER",
  );
}

/** Checks the names in the words of one clause of `FT.HYBRID`. */
export function checkPrefixes(words: readonly string[]): void {
  const check = (name: string, place: string): void => {
    if (/^[@$]/.test(name)) return;
    throw new SearchError(
      `Missing prefix: name requires '@' prefix, JSON path require '$' prefix, got: ${
        excerpt(name)
      } in ${place}`,
    );
  };
  const keywords = words.map(upperCase);
  for (const [at, word] of words.entries()) {
    if (keywords[0] === "LOAD") {
      if (at > 1 && keywords[at] !== "AS" && keywords[at - 1] !== "AS") {
        check(word, "LOAD");
      }
    } else if (
      keywords[at - 3] === "REDUCE" && words[at - 1] !== "0" &&
      keywords[at - 2] !== "COLLECT"
    ) check(word, words[at - 2]);
  }
}

/** Checks a query of `FT.HYBRID`: that of `SEARCH`, or the filter of `VSIM`. */
export function checkSubquery(
  node: QueryNode,
  place: "SEARCH" | "VSIM FILTER",
): void {
  if (node.kind === "vector range") throw vectorsRefused(place);
  if (place !== "SEARCH" && node.weight !== 1) {
    throw new SearchError(
      `Weight attributes are not allowed in FT.HYBRID ${place}`,
    );
  }
  for (const child of childrenOf(node)) checkSubquery(child, place);
}

export function vectorsRefused(place: "SEARCH" | "VSIM FILTER"): SearchError {
  return new SearchError(
    `Vector expressions are not allowed in FT.HYBRID ${place}`,
    "VECTOR_NOT_ALLOWED",
  );
}
