/**
 * Nodes with their distances, and heaps of them. Both are in one number, the
 * distance in its upper half, as bits that are in order of their values. What is
 * equally far is in order of numbers, so that all servers agree.
 */

const SIGN: u32 = 0x80000000;

/** A node and its distance, which may be a little less than 0. */
// @ts-ignore: decorator
@inline
export function nearOf(distance: f32, number: u32): u64 {
  const bits = reinterpret<u32>(distance);
  const ordered = bits ^ (<u32>(<i32>bits >> 31) | SIGN);
  return <u64>ordered << 32 | <u64>number;
}

// @ts-ignore: decorator
@inline
export function nearNode(near: u64): u32 {
  return <u32>near;
}

// @ts-ignore: decorator
@inline
export function nearDistance(near: u64): f32 {
  const ordered = <u32>(near >> 32);
  return reinterpret<f32>(ordered ^ (ordered & SIGN ? SIGN : 0xffffffff));
}

/** Adds to a heap of `count`, whose greatest is the first. */
export function heapPush(heap: u32, count: u32, value: u64): void {
  let place = count;
  while (place != 0) {
    const above = place - 1 >> 1;
    const other = load<u64>(heap + (above << 3));
    if (other >= value) break;
    store<u64>(heap + (place << 3), other);
    place = above;
  }
  store<u64>(heap + (place << 3), value);
}

/** Puts a value in the place of the greatest. */
export function heapReplace(heap: u32, count: u32, value: u64): void {
  let place: u32 = 0;
  for (;;) {
    let below: u32 = 2 * place + 1;
    if (below >= count) break;
    let other = load<u64>(heap + (below << 3));
    if (below + 1 < count) {
      const right = load<u64>(heap + (below << 3), 8);
      // Without a branch, because either child is as likely to be the greater.
      const isRight = right > other;
      other = select<u64>(right, other, isRight);
      below += <u32>isRight;
    }
    if (other <= value) break;
    store<u64>(heap + (place << 3), other);
    place = below;
  }
  store<u64>(heap + (place << 3), value);
}

/** Sorts a heap, the least first. */
export function heapSort(heap: u32, count: u32): void {
  for (let left = count; left > 1;) {
    const greatest = load<u64>(heap);
    left--;
    heapReplace(heap, left, load<u64>(heap + (left << 3)));
    store<u64>(heap + (left << 3), greatest);
  }
}
