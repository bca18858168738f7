/** Walks the nodes of a query. */

import type { Query, QueryNode } from "../../model/query.ts";

export function childrenOf(node: QueryNode): readonly QueryNode[] {
  if ("children" in node) return node.children;
  return "child" in node ? [node.child] : [];
}

/** The properties that a query's matches have from the start. */
export function distanceNames({ root, knn }: Query): string[] {
  const within = (node: QueryNode): (string | undefined)[] =>
    node.kind === "vector range"
      ? [node.distanceName]
      : childrenOf(node).flatMap(within);
  return [knn?.distanceName, ...within(root)].filter((name) =>
    name !== undefined
  );
}
