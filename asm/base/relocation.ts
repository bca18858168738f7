/**
 * Moving single blocks during defragmentation, and the measure of that work. The caller
 * must update every pointer to a moved block. No undo log may be open.
 */
import { evacuationWants } from "./evacuation";
import { allocTight, free, info, KIND_SLAB, KIND_SLAB_TAIL, PAGE_SHIFT, usableSize } from "./memory";

/**
 * The place at which the defragmentation of a value resumes; all zeros at first. Commands
 * may change or replace the value between two steps, so it holds no pointers, and any
 * contents must be safe for any value.
 */
@unmanaged
export class DefragCursor {
  /** The next ID in a tree of IDs. */
  ms: u64;
  seq: u64;
  /** The part of the value, as its type counts them. */
  part: u32;
  /** The bucket, rank or index in that part. */
  position: u32;
}

/** The offset in the page table of the distance to a slab's first page. */
const BACK: u32 = 14;
/** Copying 256 bytes counts as much as looking at a block. */
const COPY_WORK_SHIFT: u32 = 8;
/** The invariants build overwrites a block that was left, so that a stale pointer fails. */
const POISON: u8 = 0xdb;

/** Blocks that were moved, and blocks that were examined and left in place. */
export let movedBlocks: f64 = 0;
export let keptBlocks: f64 = 0;
/** Units of work since the start: about one for each block or bucket. */
export let workDone: u64 = 0;
let workEnd: u64 = 0;
let movesAll: bool = false;

export function relocationCountsReset(): void {
  movedBlocks = 0;
  keptBlocks = 0;
}

/** For tests: whether every block of a slab is moved, whatever the plan says. */
export function relocationMoveAll(value: bool): void {
  movesAll = value;
}

/** Sets the units of work after which `workIsOver`. */
export function workAllow(units: u32): void {
  workEnd = workDone + <u64>units;
}

// @ts-ignore: decorator
@inline
export function workCount(): void {
  workDone++;
}

// @ts-ignore: decorator
@inline
export function workIsOver(): bool {
  return workDone >= workEnd;
}

/** Whether a block should move. Neither 0 nor a run of whole pages ever should. */
export function shouldMove(block: u32): bool {
  workDone++;
  let page = block >> PAGE_SHIFT;
  const kind = <u32>load<u8>(info(page));
  if (kind == KIND_SLAB_TAIL) page -= <u32>load<u16>(info(page), BACK);
  else if (kind != KIND_SLAB) return false;
  if (movesAll || evacuationWants(page)) return true;
  keptBlocks++;
  return false;
}

/** Moves a block that `shouldMove`, and returns its address: the old one when out of memory. */
export function moveBlock(block: u32): u32 {
  const bytes = usableSize(block);
  const moved = allocTight(bytes);
  if (moved == 0) return block;
  memory.copy(moved, block, bytes);
  if (INVARIANTS) memory.fill(block, POISON, bytes);
  free(block);
  movedBlocks++;
  workDone += <u64>(bytes >> COPY_WORK_SHIFT);
  return moved;
}

/** Moves a block if it should move, and returns its address. */
export function relocate(block: u32): u32 {
  return shouldMove(block) ? moveBlock(block) : block;
}

/** `relocate` of the block whose address is stored at `holder`, which is updated. */
export function relocateAt(holder: u32): u32 {
  if (shouldMove(load<u32>(holder))) store<u32>(holder, moveBlock(load<u32>(holder)));
  return load<u32>(holder);
}
