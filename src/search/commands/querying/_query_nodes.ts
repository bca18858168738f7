/** Walks the nodes of a query. */

import type { Query, QueryNode } from "../../model/query.ts";

export function childrenOf(node: QueryNode): readonly QueryNode[] {
  if ("children" in node) return node.children;
  return "child" in node ? [node.child] : [];
}

export function mapChildren(
  node: QueryNode,
  map: (child: QueryNode) => QueryNode,
): QueryNode {
  if ("child" in node) return { ...node, child: map(node.child) };
  return "children" in node
    ? { ...node, children: node.children.map(map) }
    : node;
}

/** The properties that a query's matches have from the start. */
export function distanceNames({ root, knn }: Query): string[] {
  const names = knn?.distanceName === undefined ? [] : [knn.distanceName];
  const visit = (node: QueryNode): void => {
    if (node.kind !== "vector range") childrenOf(node).forEach(visit);
    else if (node.distanceName !== undefined) names.push(node.distanceName);
  };
  visit(root);
  return names;
}

/** The same query, in which tags only filter. */
export function withUnscoredTags(node: QueryNode): QueryNode {
  if (node.kind === "tag") return { ...node, weight: 0 };
  return mapChildren(node, withUnscoredTags);
}
