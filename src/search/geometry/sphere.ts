/**
 * Shapes on a sphere, whose edges are great circles. The gnomonic projection maps those to
 * straight lines, so the predicates of the plane apply within a hemisphere.
 */

export type Vector = readonly [x: number, y: number, z: number];
export type Position = readonly [x: number, y: number];

/** The cosines of the angles from the center within which a shape must lie, and at which another is cut off. */
export const REACH = 0.002;
const HORIZON = 0.001;

export function dot(a: Vector, b: Vector): number {
  return a[0] * b[0] + a[1] * b[1] + a[2] * b[2];
}

function cross(a: Vector, b: Vector): Vector {
  return [
    a[1] * b[2] - a[2] * b[1],
    a[2] * b[0] - a[0] * b[2],
    a[0] * b[1] - a[1] * b[0],
  ];
}

function unit([x, y, z]: Vector): Vector {
  const length = Math.hypot(x, y, z);
  return [x / length, y / length, z / length];
}

function between(a: Vector, b: Vector, share: number): Vector {
  const part = (i: number): number => a[i] + (b[i] - a[i]) * share;
  return [part(0), part(1), part(2)];
}

/** The unit vector of a longitude and latitude in degrees. All names of a place give the same. */
export function vectorOf([longitude, latitude]: Position): Vector {
  if (Math.abs(latitude) === 90) return [0, 0, Math.sign(latitude)];
  const east = longitude - 360 * Math.round(longitude / 360);
  const [lambda, phi] = [east * Math.PI / 180, latitude * Math.PI / 180];
  return [
    Math.cos(phi) * Math.cos(lambda),
    Math.cos(phi) * Math.sin(lambda),
    Math.sin(phi),
  ];
}

/** The center of nearly the smallest cap around some vectors (Bădoiu and Clarkson, 2003). */
export function centerOf(vectors: readonly Vector[]): Vector {
  let center = vectors[0];
  for (let step = 2; step <= 32 && vectors.length > 1; step++) {
    const farthest = vectors.reduce((a, b) =>
      dot(center, b) < dot(center, a) ? b : a
    );
    center = between(center, farthest, 1 / step);
  }
  return unit(center);
}

/** Whether the projection can show a vector. */
export function isVisible(vector: Vector, center: Vector): boolean {
  return dot(vector, center) >= HORIZON;
}

/** The parts of a ring's edges that it can show, each as its two ends. */
export function visibleEdges(
  ring: readonly Vector[],
  center: Vector,
): Vector[][] {
  return ring.slice(1).flatMap((to, at) => {
    const ends = [ring[at], to];
    const [first, second] = ends.map((end) => dot(end, center) - HORIZON);
    if (first < 0 && second < 0) return [];
    const cut = between(ring[at], to, first / (first - second));
    return [ends.map((end) => isVisible(end, center) ? end : cut)];
  });
}

/** The projection to the plane that touches the sphere at a center. */
export function projection(center: Vector): (vector: Vector) => Position {
  const east = unit(
    cross(Math.abs(center[2]) < 0.9 ? [0, 0, 1] : [1, 0, 0], center),
  );
  const north = cross(center, east);
  return (vector) => {
    const height = dot(vector, center);
    return [dot(vector, east) / height, dot(vector, north) / height];
  };
}
