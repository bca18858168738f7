/**
 * The blocks that a compaction has read last, each with its compressed form. Many come out of
 * a merge as they went in, and to compress them again would be half of its work. A block is
 * recognized by all of its bytes, so nothing here can be out of date.
 *
 *   slot   u32 bytes | u32 compressed bytes | the block | the compressed block
 */
import { bytesEqual } from "../base/bytes";
import { alloc } from "../base/memory";

/** The other runs of a merge read a few blocks before one is written. */
const SLOTS: u32 = 8;
const SLOT_BYTES: u32 = 32 << 10;
const HEAD_BYTES: u32 = 8;

let slots: u32 = 0;
let next: u32 = 0;

/** From now on, this instance remembers blocks, if it has the memory. */
export function recentBegin(): void {
  if (slots != 0) return;
  slots = alloc(SLOTS * SLOT_BYTES);
  for (let i: u32 = 0; i < SLOTS && slots != 0; i++) store<u64>(slots + i * SLOT_BYTES, 0);
}

export function recentAdd(block: u32, bytes: u32, compressed: u32, length: u32): void {
  if (slots == 0 || <u64>bytes + length > SLOT_BYTES - HEAD_BYTES) return;
  const slot = slots + next++ % SLOTS * SLOT_BYTES;
  store<u32>(slot, bytes);
  store<u32>(slot, length, 4);
  memory.copy(slot + HEAD_BYTES, block, bytes);
  memory.copy(slot + HEAD_BYTES + bytes, compressed, length);
}

/** As `lz4Compress`, but 0 also if the block is not among them. */
export function recentCompress(block: u32, bytes: u32, target: u32, room: u32): u32 {
  for (let i: u32 = 0; i < SLOTS && slots != 0; i++) {
    const slot = slots + i * SLOT_BYTES;
    const length = load<u32>(slot, 4);
    if (load<u32>(slot) != bytes || length > room || !bytesEqual(slot + HEAD_BYTES, block, bytes)) continue;
    memory.copy(target, slot + HEAD_BYTES + bytes, length);
    return length;
  }
  return 0;
}
