/**
 * Nodes with their distances, and heaps of them. Both are in one number, the
 * distance in its upper half, as bits that are in order of their values. What is
 * equally far is in order of numbers, so that all servers agree.
 */
import { MaxHeap, replaceAt, siftUp, sortHeap } from "../../base/priority_queue";

type NearHeap = MaxHeap<u64>;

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
  const nodes = changetype<NearHeap>(heap);
  nodes.put(siftUp<NearHeap, u64>(nodes, count, value), value);
}

/** Puts a value in the place of the greatest. */
export function heapReplace(heap: u32, count: u32, value: u64): void {
  replaceAt<NearHeap, u64>(changetype<NearHeap>(heap), 0, count, value);
}

/** Sorts a heap, the least first. */
export function heapSort(heap: u32, count: u32): void {
  sortHeap<NearHeap, u64>(changetype<NearHeap>(heap), count);
}
