/** New blocks with their first content. */

import { alloc } from "./memory";

/** A block with a copy of the bytes; 0 when out of memory. */
export function allocCopy(ptr: u32, bytes: u32): u32 {
  const block = alloc(bytes);
  if (block != 0) memory.copy(block, ptr, bytes);
  return block;
}

/** A block of zeros; 0 when out of memory. */
// @ts-ignore: decorator
@inline
export function allocZeroed(bytes: u32): u32 {
  const block = alloc(bytes);
  if (block != 0) memory.fill(block, 0, bytes);
  return block;
}
