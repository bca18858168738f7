/** The query language. Each function throws `SearchError` for a query that it refuses. */

import type { Query } from "../model/query.ts";
import { expand, withFilters } from "./expansion.ts";
import { explain } from "./explain.ts";
import { lower } from "./lowering.ts";
import { parseSyntax } from "./parser.ts";
import { checkPortable } from "./portability.ts";
import type { QueryOptions, QuerySyntax } from "./syntax.ts";
import { checkVectorSize, toKnn } from "./vectors.ts";

export { markedText } from "./explain.ts";
export type { QueryOptions } from "./syntax.ts";
export { shardRatioOf } from "./vectors.ts";

function completeSyntax(text: string, options: QueryOptions): QuerySyntax {
  const { root, knn } = parseSyntax(text, options);
  const syntax = { root: withFilters(expand(root, options), options), knn };
  if (options.isStrict) checkPortable(syntax, options);
  return syntax;
}

function toQuery({ root, knn }: QuerySyntax, options: QueryOptions): Query {
  return {
    root: lower(root, options),
    knn: knn && toKnn(knn, root.kind !== "all"),
  };
}

export function parseQuery(text: string, options: QueryOptions): Query {
  const syntax = completeSyntax(text, options);
  if (syntax.knn !== undefined) checkVectorSize(syntax.knn);
  return toQuery(syntax, options);
}

/** The reply of `FT.EXPLAIN`: lines that each end in a line feed. */
export function explainQuery(text: string, options: QueryOptions): string {
  const syntax = completeSyntax(text, options);
  // Refuses what a search would refuse.
  toQuery(syntax, options);
  return explain(syntax);
}
