/** The validity and the relations of points and polygons in a plane, as JSTS decides them. */

import PointLocator from "jsts/org/locationtech/jts/algorithm/locate/SimplePointInAreaLocator.js";
import Coordinate from "jsts/org/locationtech/jts/geom/Coordinate.js";
import GeometryFactory from "jsts/org/locationtech/jts/geom/GeometryFactory.js";
import Location from "jsts/org/locationtech/jts/geom/Location.js";
import RelateOp from "jsts/org/locationtech/jts/operation/relate/RelateOp.js";
import IsValidOp from "jsts/org/locationtech/jts/operation/valid/IsValidOp.js";
import { SearchError } from "../model/errors.ts";
import { isOnEdge, noded, type Rings } from "./edges.ts";
import type { Position } from "./sphere.ts";

/** JSTS has no types of its own. */
type Geometry = unknown;
export type Predicate = "contains" | "intersects";

const factory = new GeometryFactory();

export function invalid(reason: string): SearchError {
  return new SearchError(`Invalid geoshape: ${reason}`, "QUERY_BAD");
}

function coordinatesOf(positions: readonly Position[]): unknown[] {
  return positions.map(([x, y]) => new Coordinate(x, y));
}

function polygonOf(rings: Rings<Position>): Geometry {
  const [shell, ...holes] = rings.map((ring) =>
    factory.createLinearRing(coordinatesOf(ring))
  );
  return factory.createPolygon(shell, holes);
}

/** JSTS throws when rounding has made its graph of the edges inconsistent. */
function robustly<Result>(compute: () => Result): Result {
  try {
    return compute();
  } catch (error) {
    throw invalid((error as Error).message);
  }
}

export function isPoint([shell]: Rings<unknown>): boolean {
  return shell.length === 1;
}

/** A shape that others are compared with. All methods throw `SearchError`. */
export class PlaneShape {
  readonly #rings: Rings<Position>;
  readonly #isProjected: boolean;
  #polygon: Geometry;

  constructor(rings: Rings<Position>, isProjected: boolean) {
    this.#rings = rings;
    this.#isProjected = isProjected;
  }

  validate(): void {
    if (isPoint(this.#rings)) return;
    const polygon = polygonOf(noded(this.#rings, this.#isProjected));
    const problem = robustly(() => new IsValidOp(polygon).getValidationError());
    if (problem !== null) throw invalid(problem.getMessage());
  }

  /** If this is a point, the other shape must be one too. */
  relate(predicate: Predicate, other: Rings<Position>): boolean {
    if (!isPoint(other)) return this.#relate(predicate, other, polygonOf);
    const [[point]] = other;
    if (isPoint(this.#rings)) return `${point}` === `${this.#rings}`;
    this.#polygon ??= polygonOf(this.#rings);
    const location = this.#isProjected && isOnEdge(point, this.#rings)
      ? Location.BOUNDARY
      : PointLocator.locate(new Coordinate(...point), this.#polygon);
    return predicate === "contains"
      ? location === Location.INTERIOR
      : location !== Location.EXTERIOR;
  }

  /** Whether this polygon meets one of some lines. */
  meets(lines: Rings<Position>): boolean {
    return this.#relate(
      "intersects",
      lines,
      (all) =>
        factory.createMultiLineString(
          all.map((line) => factory.createLineString(coordinatesOf(line))),
        ),
    );
  }

  #relate(
    predicate: Predicate,
    other: Rings<Position>,
    geometryOf: (rings: Rings<Position>) => Geometry,
  ): boolean {
    const both = noded([...this.#rings, ...other], this.#isProjected);
    const count = this.#rings.length;
    const own = polygonOf(both.slice(0, count));
    const others = geometryOf(both.slice(count));
    return robustly(() => RelateOp[predicate](own, others));
  }
}
