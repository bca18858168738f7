/** The points and polygons of `GEOSHAPE` fields. JSTS decides their validity and relations. */

import PointLocator from "jsts/org/locationtech/jts/algorithm/locate/SimplePointInAreaLocator.js";
import Coordinate from "jsts/org/locationtech/jts/geom/Coordinate.js";
import GeometryFactory from "jsts/org/locationtech/jts/geom/GeometryFactory.js";
import Location from "jsts/org/locationtech/jts/geom/Location.js";
import RelateOp from "jsts/org/locationtech/jts/operation/relate/RelateOp.js";
import IsValidOp from "jsts/org/locationtech/jts/operation/valid/IsValidOp.js";
import { SearchError } from "../model/errors.ts";
import type { Relation } from "../model/query.ts";
import type { ShapeField } from "../model/schema.ts";
import { parseNumber } from "../text/numbers.ts";
import { isOnEdge, noded, type Rings } from "./edges.ts";
import {
  centerOf,
  dot,
  type Position,
  projection,
  REACH,
  type Vector,
  vectorOf,
  visiblePart,
} from "./sphere.ts";

/** A shape is checked and compared in one step. */
const SHAPE_BYTES_MAX = 256 * 1024;
/** More than the rounding error of a unit vector. */
const MARGIN = 1e-9;

const POINT = /^\s*POINT\s*\(([^(),]*)\)\s*$/i;
const POLYGON = /^\s*POLYGON\s*\(\s*\(([^]*)\)\s*\)\s*$/i;
const BETWEEN_RINGS = /\)\s*,\s*\(/;

/** JSTS has no types of its own. */
type Geometry = unknown;

const factory = new GeometryFactory();

function invalid(reason: string): SearchError {
  return new SearchError(`Invalid geoshape: ${reason}`, "QUERY_BAD");
}

function positionOf(text: string): Position {
  const numbers = text.trim().split(/\s+/).map(parseNumber);
  if (numbers.length === 2 && numbers.every(Number.isFinite)) {
    return [numbers[0]!, numbers[1]!];
  }
  throw invalid(`'${text.slice(0, 64)}' is not a pair of numbers`);
}

/** Reads well-known text. The library's reader takes more types, and ignores what follows. */
function ringsOf(text: string): Rings<Position> {
  if (text.length > SHAPE_BYTES_MAX) {
    throw invalid(`it is longer than ${SHAPE_BYTES_MAX} bytes`);
  }
  const point = POINT.exec(text)?.[1];
  if (point !== undefined) return [[positionOf(point)]];
  const rings = POLYGON.exec(text)?.[1].split(BETWEEN_RINGS);
  if (rings === undefined) {
    throw invalid("Expected POINT (x y) or POLYGON ((x y, ...))");
  }
  return rings.map((ring) => {
    const positions = ring.split(",").map(positionOf);
    if (`${positions[0]}` !== `${positions.at(-1)}`) {
      positions.push(positions[0]);
    }
    if (positions.length < 4) throw invalid("a ring has too few points");
    return positions;
  });
}

function geometryOf(rings: Rings<Position>): Geometry {
  const [shell, ...holes] = rings.map((ring) =>
    ring.map(([x, y]) => new Coordinate(x, y))
  );
  if (shell.length === 1) return factory.createPoint(shell[0]);
  const ringOf = (ring: unknown): unknown => factory.createLinearRing(ring);
  return factory.createPolygon(ringOf(shell), holes.map(ringOf));
}

export interface Shape {
  /** The least and greatest x, y and z of a box around it. */
  readonly bounds: readonly number[];
  /** Whether a valid shape has a relation to this one. Throws `SearchError`. */
  isRelated(text: string, relation: Relation): boolean;
}

/** How a shape sees itself and others in a plane. Undefined is a shape beyond its horizon. */
interface View {
  readonly bounds: readonly number[];
  flatten(rings: Rings<Position>): Rings<Position> | undefined;
}

function flatView([shell]: Rings<Position>): View {
  const range = (axis: number): number[] =>
    [Math.min, Math.max].map((pick) =>
      shell.reduce((bound, at) => pick(bound, at[axis]), shell[0][axis])
    );
  return {
    bounds: [...range(0), ...range(1), 0, 0],
    flatten: (rings) => rings,
  };
}

function sphericalView([shell]: Rings<Position>): View {
  if (shell.some(([, latitude]) => Math.abs(latitude) > 90)) {
    throw invalid("a latitude is beyond 90 degrees");
  }
  const vectors = shell.map(vectorOf);
  const center = centerOf(vectors);
  if (!vectors.every((vector) => dot(vector, center) >= REACH)) {
    throw invalid("it does not fit in a hemisphere");
  }
  const distanceOf = (vector: Vector): number =>
    Math.hypot(...vector.map((part, i) => part - center[i]));
  const radius =
    vectors.reduce((most, vector) => Math.max(most, distanceOf(vector)), 0) +
    MARGIN;
  const project = projection(center);
  return {
    bounds: center.flatMap((part) => [part - radius, part + radius]),
    flatten(rings): Rings<Position> | undefined {
      const parts = rings.map((ring) =>
        visiblePart(ring.map(vectorOf), center).map(project)
      );
      const isShown = (at: number): boolean =>
        parts[at].length >= Math.min(rings[at].length, 4);
      return isShown(0) ? parts.filter((_, at) => isShown(at)) : undefined;
    },
  };
}

/** A shape in the plane of a view. */
interface Flat {
  readonly rings: Rings<Position>;
  readonly geometry: Geometry;
}

function flatOf(rings: Rings<Position>): Flat {
  return { rings, geometry: geometryOf(rings) };
}

function pointOf({ rings: [shell] }: Flat): Position | undefined {
  return shell.length === 1 ? shell[0] : undefined;
}

/** Whether `outer` contains or intersects `inner`. Throws `SearchError`. */
function relate(
  predicate: "contains" | "intersects",
  outer: Flat,
  inner: Flat,
  isProjected: boolean,
): boolean {
  const point = pointOf(inner);
  if (pointOf(outer) !== undefined) {
    if (point !== undefined) return `${point}` === `${pointOf(outer)}`;
    return predicate === "intersects" &&
      relate(predicate, inner, outer, isProjected);
  }
  if (point !== undefined) {
    const location = isProjected && isOnEdge(point, outer.rings)
      ? Location.BOUNDARY
      : PointLocator.locate(new Coordinate(...point), outer.geometry);
    return predicate === "contains"
      ? location === Location.INTERIOR
      : location !== Location.EXTERIOR;
  }
  const both = noded([...outer.rings, ...inner.rings], isProjected);
  const count = outer.rings.length;
  return RelateOp[predicate](
    geometryOf(both.slice(0, count)),
    geometryOf(both.slice(count)),
  );
}

/** Throws `SearchError` unless the text is a valid point or polygon. */
export function validShape(text: string, { isSpherical }: ShapeField): Shape {
  const rings = ringsOf(text);
  const { bounds, flatten } = (isSpherical ? sphericalView : flatView)(rings);
  const own = flatOf(noded(flatten(rings)!, isSpherical));
  const problem = new IsValidOp(own.geometry).getValidationError();
  if (problem !== null) throw invalid(problem.getMessage());
  return {
    bounds,
    isRelated(otherText, relation): boolean {
      const flattened = flatten(ringsOf(otherText));
      if (flattened === undefined) return relation === "DISJOINT";
      const other = flatOf(flattened);
      if (relation === "WITHIN") {
        return relate("contains", own, other, isSpherical);
      }
      if (relation === "CONTAINS") {
        return relate("contains", other, own, isSpherical);
      }
      return relate("intersects", own, other, isSpherical) ===
        (relation === "INTERSECTS");
    },
  };
}
