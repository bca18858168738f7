/** The query language. Each function throws `SearchError` for a query that it refuses. */

import type { Query } from "../model/query.ts";
import { expand, withFilters } from "./expansion.ts";
import { explain } from "./explain.ts";
import { lower } from "./lowering.ts";
import { parseSyntax } from "./parser.ts";
import type { QueryOptions, QuerySyntax } from "./syntax.ts";
import { toKnn } from "./vectors.ts";

export { markedText } from "./explain.ts";
export type { QueryOptions } from "./syntax.ts";
export { shardRatioOf } from "./vectors.ts";

function completeSyntax(text: string, options: QueryOptions): QuerySyntax {
  const { root, knn } = parseSyntax(text, options);
  return { root: withFilters(expand(root, options), options), knn };
}

function toQuery({ root, knn }: QuerySyntax, options: QueryOptions): Query {
  return {
    root: lower(root, options),
    knn: knn && toKnn(knn, root.kind !== "all"),
  };
}

export function parseQuery(text: string, options: QueryOptions): Query {
  return toQuery(completeSyntax(text, options), options);
}

/** The reply of `FT.EXPLAIN`: lines that each end in a line feed. */
export function explainQuery(text: string, options: QueryOptions): string {
  const syntax = completeSyntax(text, options);
  // Refuses what a search would refuse.
  toQuery(syntax, options);
  return explain(syntax);
}
