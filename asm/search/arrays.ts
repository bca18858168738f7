/** Arrays that are bare blocks of the allocator, which knows their capacity. */
import { keepLoads } from "../base/bytes";
import { allocTable, resize, usableSize } from "../base/memory";
import { heapify, MaxHeap, sortHeap } from "../base/priority_queue";

const ARRAY_BYTES_MAX: u64 = 0xc0000000;

export function capacityOf(array: u32): u32 {
  return array == 0 ? 0 : usableSize(array);
}

/** The array with room for `bytes`, grown by at least an eighth; 0 if out of memory. */
export function grown(array: u32, bytes: u64): u32 {
  if (array != 0 && <u64>usableSize(array) >= bytes) return array;
  return bytes > ARRAY_BYTES_MAX ? 0 : resize(array, <u32>(bytes + (bytes >> 3)));
}

/** A block of zeroes; 0 if out of memory. */
export function allocZeroed(bytes: u32): u32 {
  const block = allocTable(bytes);
  if (block != 0) memory.fill(block, 0, bytes);
  return block;
}

// @ts-ignore: decorator
@inline
export function wordAt(array: u32, index: u32): u32 {
  return load<u32>(array + (index << 2));
}

// @ts-ignore: decorator
@inline
export function setWord(array: u32, index: u32, value: u32): void {
  store<u32>(array + (index << 2), value);
}

/** Brings an address into the cache. WASM has no prefetch, but loads on which nothing waits overlap. */
// @ts-ignore: decorator
@inline
export function touch(address: u32): void {
  keepLoads(load<u32>(address));
}

/** Inserts into an array of `count` words that has room for one more. */
export function insertWord(array: u32, count: u32, index: u32, value: u32): void {
  const at = array + (index << 2);
  memory.copy(at + 4, at, count - index << 2);
  store<u32>(at, value);
}

/** Heapsort of `count` unsigned words. */
export function sortWords(array: u32, count: u32): void {
  const words = changetype<MaxHeap<u32>>(array);
  heapify<MaxHeap<u32>, u32>(words, count);
  sortHeap<MaxHeap<u32>, u32>(words, count);
}
