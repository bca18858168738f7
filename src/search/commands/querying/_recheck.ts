/** Evaluates a query again for one key, which was written after it had matched. */

import type { Row } from "../../aggregate/rows.ts";
import type { Hit, Index, MatchOptions } from "../../engine/mod.ts";
import type { Query, QueryNode, VectorQuery } from "../../model/query.ts";
import { mapChildren } from "./_query_nodes.ts";

const DISTANCE = "distance";

/** Whether a row's key still passes the query's filter. Updates the row's distances. */
export function recheck(
  engine: Index,
  { root, knn }: Query,
  options: MatchOptions,
  row: Row,
): boolean {
  const own: QueryNode = { kind: "keys", keys: [row.key], weight: 1 };
  const measure = (query: VectorQuery): number | undefined => {
    const { field, vector, distanceName } = query;
    const distance = firstHit(engine, options, {
      root: own,
      knn: {
        field,
        vector,
        distanceName: DISTANCE,
        k: 1,
        hybridPolicy: "ADHOC_BF",
      },
    })?.distances?.get(DISTANCE);
    if (distanceName !== undefined && row.get(distanceName) !== undefined) {
      if (distance === undefined) row.delete(distanceName);
      else row.set(distanceName, distance);
    }
    return distance;
  };
  // A range would otherwise search all vectors.
  const decided = (node: QueryNode): QueryNode => {
    if (node.kind === "vector range") {
      const isWithin = (measure(node) ?? Infinity) <= node.radius;
      return { kind: isWithin ? "all" : "none", weight: 1 };
    }
    return mapChildren(node, decided);
  };
  if (knn !== undefined && measure(knn) === undefined) return false;
  const children = [own, decided(root)];
  const both: QueryNode = { kind: "and", children, weight: 1 };
  return firstHit(engine, options, { root: both }) !== undefined;
}

function firstHit(
  engine: Index,
  options: MatchOptions,
  query: Query,
): Hit | undefined {
  const matches = engine.matches(query, options);
  try {
    const work = matches.next();
    for (;;) {
      const step = work.next();
      if (step.done) return step.value[0];
    }
  } finally {
    matches.close();
  }
}
