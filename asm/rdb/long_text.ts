/**
 * The block of a long string or JSON text that was read in pieces (module_loading.ts). Whoever
 * stores the text takes the block instead of copying it, so the text is in memory only once.
 */
import { free, memoryBufferMax } from "../base/memory";

let block: u32 = 0;
/** Where the text begins in it. */
let start: u32 = 0;

/** The length above which a text is read in pieces. */
export function longTextBytes(): u64 {
  return <u64>(memoryBufferMax() >> 1);
}

/** Takes over the block of the text that was read last. */
export function longTextKeep(textBlock: u32, textStart: u32): void {
  free(block);
  block = textBlock;
  start = textStart;
}

/** Frees the block, unless it has been taken. */
export function longTextDrop(): void {
  longTextKeep(0, 0);
}

/** Whether the long text begins at an address. */
// @ts-ignore: decorator
@inline
export function isLongText(ptr: u32): bool {
  return ptr == start && block != 0;
}

/** Gives the block to the caller. */
export function longTextTake(): u32 {
  const taken = block;
  block = start = 0;
  return taken;
}
