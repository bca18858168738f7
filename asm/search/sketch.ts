/**
 * The least hashes of a segment's words, from which the host counts the distinct words of
 * several segments (k minimum values, Bar-Yossef et al., 2002). A sketch is a box with a heap.
 */
import { MaxHeap, replaceAt, siftUp } from "../base/priority_queue";
import { xxh64 } from "../base/xxh64";
import { boxData, boxLength } from "./column";
import { SKETCH_HASHES } from "./constants";

export const SKETCH_BYTES: u32 = 4 + (SKETCH_HASHES << 2);

/** Whether a term is a word, a stem or a synonym (`src/search/engine/layout.ts`). These come first. */
export function isWord(text: u32): bool {
  return load<u8>(text) < 2;
}

/** Adds a word that the sketch has not seen. */
export function sketchAdd(sketch: u32, text: u32, length: u32): void {
  const hash = <u32>xxh64(text, length, 0);
  const heap = changetype<MaxHeap<u32>>(boxData(sketch));
  const count = boxLength(sketch) >> 2;
  if (count < SKETCH_HASHES) {
    heap.put(siftUp<MaxHeap<u32>, u32>(heap, count, hash), hash);
    store<u32>(sketch, count + 1 << 2);
  } else if (hash < load<u32>(boxData(sketch))) {
    replaceAt<MaxHeap<u32>, u32>(heap, 0, count, hash);
  }
}
