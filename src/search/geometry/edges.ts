/** The edges of polygons in a plane: the work of comparing them, and the vertices that lie on them. */

import { SearchError } from "../model/errors.ts";
import type { Position } from "./sphere.ts";

/** A polygon's shell and holes, or one ring of one point. */
export type Rings<Point> = readonly (readonly Point[])[];

/** JSTS sweeps along x in one step, and looks at each pair of edges that overlap there. */
const PAIRS_MAX = 4_000_000;
/** More than the rounding error of a projected point, in radians. */
const ROUNDING = 1e-14;

interface Edge {
  readonly from: Position;
  readonly to: Position;
  readonly left: number;
  readonly right: number;
  /** The vertices that lie on it, by their distance from its start. */
  splits: Map<number, Position> | undefined;
}

/** The projection stretches by one plus the square of the distance from its center. */
function marginOf(from: Position, to: Position): number {
  const farthest = Math.max(
    from[0] ** 2 + from[1] ** 2,
    to[0] ** 2 + to[1] ** 2,
  );
  return ROUNDING * (1 + farthest);
}

/** The distance from an edge's start, if a projected point lies between its ends but for rounding. */
function placeOn(
  from: Position,
  to: Position,
  point: Position,
): number | undefined {
  const [edgeX, edgeY] = [to[0] - from[0], to[1] - from[1]];
  const [x, y] = [point[0] - from[0], point[1] - from[1]];
  const length = Math.sqrt(edgeX ** 2 + edgeY ** 2);
  const margin = marginOf(from, to);
  if (Math.abs(x * edgeY - y * edgeX) > margin * length) return undefined;
  const along = (x * edgeX + y * edgeY) / length;
  return along > margin && along < length - margin ? along : undefined;
}

/** Whether a projected point lies on an edge but for rounding. */
export function isOnEdge(point: Position, rings: Rings<Position>): boolean {
  return rings.some((ring) =>
    ring.some((to, at) =>
      at > 0 && placeOn(ring[at - 1], to, point) !== undefined
    )
  );
}

function split(edge: Edge, vertex: Position): void {
  const along = placeOn(edge.from, edge.to, vertex);
  if (along !== undefined) (edge.splits ??= new Map()).set(along, vertex);
}

/**
 * Throws `SearchError` if the rings would take too long to compare. In projected ones,
 * each vertex that rounding has moved off an edge is added to that edge (noding), so that
 * the exact predicates find the contact.
 */
export function noded(
  rings: Rings<Position>,
  isProjected: boolean,
): Rings<Position> {
  const edges = rings.map((ring) =>
    ring.slice(1).map((to, at): Edge => {
      const from = ring[at];
      const margin = isProjected ? marginOf(from, to) : 0;
      const left = Math.min(from[0], to[0]) - margin;
      const right = Math.max(from[0], to[0]) + margin;
      return { from, to, left, right, splits: undefined };
    })
  );
  const swept = edges.flat().sort((a, b) => a.left - b.left);
  let pairs = 0;
  swept.forEach((edge, at) => {
    while (++at < swept.length && swept[at].left <= edge.right) {
      if (++pairs > PAIRS_MAX) {
        throw new SearchError(
          `Geoshape too complex: more than ${PAIRS_MAX} pairs of edges overlap in x`,
          "QUERY_BAD",
        );
      }
      if (!isProjected) continue;
      split(edge, swept[at].from);
      split(swept[at], edge.from);
    }
  });
  return rings.map(([start], at) => {
    const ring = [start];
    for (const { splits, to } of edges[at]) {
      const inOrder = [...splits ?? []].sort(([a], [b]) => a - b);
      for (const [, vertex] of inOrder) ring.push(vertex);
      ring.push(to);
    }
    return ring;
  });
}
