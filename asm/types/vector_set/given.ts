/** The vector that a command gives: its buffer, its projection and its encoded form. */
import { alloc, free, usableSize } from "../../base/memory";
import { Graph, nodeAt } from "../../structures/hnsw/layout";
import {
  componentAt,
  Vector,
  vectorEncode,
} from "../../structures/hnsw/vector";

/** The vector given, as it came, and how many components it has. */
export let given: u32 = 0;
export let givenDimension: u32 = 0;

/** Room for as many components again, behind the vector given. */
let work: u32 = 0;

const ENCODED: usize = memory.data(<i32>offsetof<Vector>(), 4);

/** A larger block is given back when it is not needed. */
const KEEP_BYTES: u32 = 65536;

/** Room for a vector of so many components to be given; false when out of memory. */
export function givenRoom(components: u32): bool {
  const bytes: u32 = (components << 2) + 15 & ~15;
  const both: u32 = bytes << 1;
  const have: u32 = given == 0 ? 0 : usableSize(given);
  givenDimension = components;
  if (have < both || have > KEEP_BYTES && both <= KEEP_BYTES) {
    free(given);
    given = alloc(both);
    if (given == 0) return false;
  }
  work = given + bytes;
  return true;
}

/** The vector given as a graph of its dimension stores it; valid until the next is given. */
export function givenEncoded(graph: Graph): Vector {
  const vector = changetype<Vector>(ENCODED);
  memory.copy(work, given, graph.dimension << 2);
  vector.data = work;
  vectorEncode(graph, vector);
  return vector;
}

/** The vector given becomes that of a node; false when out of memory. */
export function giveNode(graph: Graph, number: u32): bool {
  if (!givenRoom(graph.dimension)) return false;
  const node = nodeAt(graph, number);
  for (let i: u32 = 0; i < graph.dimension; i++) {
    store<f32>(given + (i << 2), componentAt(graph, node, i));
  }
  return true;
}

// ------------------------------------------------------------------ projecting

/**
 * A component of the usual projection from `input` to fewer components: the sign
 * is that of a Hadamard matrix.
 */
export function matrixValue(input: u32, row: u32, column: u32): f32 {
  return matrixSigned(<f32>(1 / Math.sqrt(<f64>input)), row, column);
}

/** The same from the first component, for loops. */
// @ts-ignore: decorator
@inline
export function matrixSigned(scale: f32, row: u32, column: u32): f32 {
  return popcnt(row & column) & 1 ? -scale : scale;
}

/** Projects the vector given to fewer components, by a matrix or, if that is 0, the usual one. */
export function projectGiven(components: u32, matrix: u32): void {
  const input = givenDimension;
  const scale = matrixValue(input, 0, 0);
  for (let row: u32 = 0; row < components; row++) {
    let sum: f32 = 0;
    for (let column: u32 = 0; column < input; column++) {
      const factor = matrix != 0
        ? load<f32>(matrix + (row * input + column << 2))
        : matrixSigned(scale, row, column);
      sum += factor * load<f32>(given + (column << 2));
    }
    store<f32>(work + (row << 2), sum);
  }
  memory.copy(given, work, components << 2);
  givenDimension = components;
}
