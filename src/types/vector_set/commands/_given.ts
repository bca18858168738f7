/** The vector that a command gives: the core keeps one at a time. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import type { Call } from "../../../framework/call.ts";

export const INVALID_VECTOR = "ERR invalid vector specification";

/**
 * Reads the vector that begins at an argument, `FP32 blob` or `VALUES count number …`;
 * returns the argument behind it. If it is none, replies so and returns undefined.
 */
export function readVector(call: Call, index: number): number | undefined {
  const length = call.x.vectorParse(index);
  if (length < 0) throw new OutOfMemory();
  if (length > 0) return index + length;
  return call.refuse(INVALID_VECTOR);
}

/**
 * Projects the vector onto the dimensions that the set keeps (REDUCE); false if it
 * has not as many as others had before, which has been replied.
 */
export function projectVector(call: Call, entry: number): boolean {
  const { reply, x } = call;
  const given = x.vectorDimension();
  const expected = x.vectorSetInputDimension(entry);
  if (given !== expected) {
    reply.error(
      `ERR Input dimension mismatch for projection - got ${given} but projection expects ${expected}`,
    );
    return false;
  }
  x.vectorProject(entry);
  return true;
}

/** Replies that the vector has not as many dimensions as those of the set. */
export function replyMismatch(call: Call, entry: number): void {
  const { reply, x } = call;
  reply.error(
    `ERR Vector dimension mismatch - got ${x.vectorDimension()} but set has ${
      x.vectorSetDimension(entry)
    }`,
  );
}
