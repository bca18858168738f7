/** Progress through a whole value whose elements are added to a paged one (`bulkLoad` of operations.ts). */
import { free } from "../base/memory";
import { recordBytes } from "./layout";

/** Flat bytes are added in steps of this size. */
export const BULK_STEP_BYTES: u32 = 65536;

/** The source neither changes nor moves between two pieces, so a place may be an address in it. */
@unmanaged
export class BulkLoad {
  /** Where the next piece begins, as the type counts. Both are 0 at the beginning. */
  place!: u64;
  part!: u32;
  /** A block that the type keeps between pieces, or 0. */
  block!: u32;
  /** The piece ends when the trees of the paged value have so many bytes. */
  bytesMax!: f64;
  /** Whether the last piece has left elements. */
  isPaused!: bool;

  /** Goes back to the beginning. */
  reset(): void {
    this.freeBlock();
    this.place = this.part = 0;
  }

  freeBlock(): void {
    free(this.block);
    this.block = 0;
  }

  /** Begins a piece of about so many bytes. */
  allow(paged: u32, bytes: f64): void {
    this.bytesMax = recordBytes(paged) + bytes;
    this.isPaused = false;
  }

  /** Counts work that adds nothing to the trees, in bytes that would take as long. */
  spend(bytes: u32): void {
    this.bytesMax -= <f64>bytes;
  }

  /** Whether the piece is full. The next one then begins at `place`. */
  pausesAt(paged: u32, place: u64): bool {
    this.place = place;
    return this.isPaused = recordBytes(paged) >= this.bytesMax;
  }

  /** Moves on to the beginning of the next part. */
  nextPart(): void {
    this.part++;
    this.place = 0;
  }
}

const whole: u32 = <u32>memory.data(offsetof<BulkLoad>(), 8);

/** The progress of a bulk load that never pauses. It frees what a throw has left of the last one. */
export function atOnce(): BulkLoad {
  const progress = changetype<BulkLoad>(whole);
  progress.reset();
  progress.bytesMax = Infinity;
  progress.isPaused = false;
  return progress;
}
