/** The points and polygons of `GEOSHAPE` fields: their text, their boxes, and the planes in which they are compared. */

import { trimAscii } from "../../base/byte_string.ts";
import type { Relation } from "../model/query.ts";
import type { ShapeField } from "../model/schema.ts";
import { parseNumber } from "../text/numbers.ts";
import type { Rings } from "./edges.ts";
import { invalid, isPoint, PlaneShape } from "./relations.ts";
import {
  centerOf,
  dot,
  isVisible,
  type Position,
  projection,
  REACH,
  type Vector,
  vectorOf,
  visibleEdges,
} from "./sphere.ts";

/** A shape is checked and compared in one step. */
const SHAPE_BYTES_MAX = 256 * 1024;
/** More than the rounding error of a unit vector. */
const MARGIN = 1e-9;
/** Products of coordinates beyond these magnitudes would overflow or underflow. */
const [COORDINATE_MIN, COORDINATE_MAX] = [1e-100, 1e100];

const POINT = /^[ \t-\r]*POINT[ \t-\r]*\(([^(),]*)\)[ \t-\r]*$/i;
const POLYGON =
  /^[ \t-\r]*POLYGON[ \t-\r]*\([ \t-\r]*\(([^]*)\)[ \t-\r]*\)[ \t-\r]*$/i;
const BETWEEN_RINGS = /\)[ \t-\r]*,[ \t-\r]*\(/;

function positionOf(text: string): Position {
  const numbers = trimAscii(text).split(/[ \t-\r]+/).map(parseNumber);
  if (numbers.length === 2 && numbers.every(Number.isFinite)) {
    const sizes = numbers.map((one) => Math.abs(one!) || 1);
    if (sizes.some((one) => one < COORDINATE_MIN || one > COORDINATE_MAX)) {
      throw invalid("a coordinate is too large or too close to zero");
    }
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

export interface Shape {
  /** The least and greatest x, y and z of a box around it. */
  readonly bounds: readonly number[];
  /** Whether a valid shape has a relation to this one. Throws `SearchError`. */
  isRelated(text: string, relation: Relation): boolean;
}

/** A shape in a plane of its own, into which it brings others. */
interface View {
  readonly bounds: readonly number[];
  readonly shape: PlaneShape;
  /** Undefined if a part of the other shape is beyond the horizon. */
  flatten(rings: Rings<Position>): Rings<Position> | undefined;
  /** The parts of its edges that are not. */
  visibleEdges(rings: Rings<Position>): Rings<Position>;
}

function flatView(rings: Rings<Position>): View {
  const [shell] = rings;
  const range = (axis: number): number[] =>
    [Math.min, Math.max].map((pick) =>
      shell.reduce((bound, at) => pick(bound, at[axis]), shell[0][axis])
    );
  return {
    bounds: [...range(0), ...range(1), 0, 0],
    shape: new PlaneShape(rings, false),
    flatten: (other) => other,
    visibleEdges: (other) => other,
  };
}

function sphericalView(rings: Rings<Position>): View {
  const [shell] = rings;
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
  const flatten: View["flatten"] = (other) => {
    const parts = other.map((ring) => ring.map(vectorOf));
    return parts.every((ring) => ring.every((one) => isVisible(one, center)))
      ? parts.map((ring) => ring.map(project))
      : undefined;
  };
  const own = flatten(rings);
  if (own === undefined) throw invalid("Hole lies outside shell");
  return {
    bounds: center.flatMap((part) => [part - radius, part + radius]),
    shape: new PlaneShape(own, true),
    flatten,
    visibleEdges: (other) =>
      other.flatMap((ring) => visibleEdges(ring.map(vectorOf), center))
        .map((edge) => edge.map(project)),
  };
}

/** Throws `SearchError` unless the text is a valid point or polygon. */
export function validShape(text: string, { isSpherical }: ShapeField): Shape {
  const own = ringsOf(text);
  const newView = isSpherical ? sphericalView : flatView;
  const ownView = newView(own);
  ownView.shape.validate();
  const viewOf = (rings: Rings<Position>): View =>
    rings === own ? ownView : newView(rings);

  function contains(outer: Rings<Position>, inner: Rings<Position>): boolean {
    if (isPoint(outer) && !isPoint(inner)) return false;
    const { shape, flatten } = viewOf(outer);
    const flat = flatten(inner);
    return flat !== undefined && shape.relate("contains", flat);
  }

  function intersects(one: Rings<Position>, other: Rings<Position>): boolean {
    if (isPoint(one) && !isPoint(other)) return intersects(other, one);
    const { shape, flatten, visibleEdges } = viewOf(one);
    const flat = flatten(other);
    if (flat !== undefined) return shape.relate("intersects", flat);
    if (isPoint(other)) return false;
    // If no edge of the other meets it, it is wholly inside or outside.
    return shape.meets(visibleEdges(other)) || intersects(other, [[one[0][0]]]);
  }

  return {
    bounds: ownView.bounds,
    isRelated(otherText, relation): boolean {
      const other = ringsOf(otherText);
      if (relation === "WITHIN") return contains(own, other);
      if (relation === "CONTAINS") return contains(other, own);
      return intersects(own, other) === (relation === "INTERSECTS");
    },
  };
}
