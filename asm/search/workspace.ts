/** The working memory of one index. */
import { free } from "../base/memory";
import { allocZeroed, capacityOf, grown } from "./arrays";
import { needed } from "./pages";
import { TermReader } from "./terms";

/** A larger scratch area is freed after use. */
const SCRATCH_BYTES_KEPT: u32 = 65536;

/** Its reader serves one call at a time. */
@unmanaged
export class Workspace extends TermReader {
  /** The host writes keys, terms and values here. It never shrinks. */
  input: u32;
  /** Working memory for one call, or for the calls that add one document. */
  scratch: u32;
  scratchBytes: u32;

  /** Makes the scratch area at least this large and keeps its contents; false if out of memory. */
  reserveScratch(bytes: u64): bool {
    if (bytes <= <u64>this.scratchBytes) return true;
    const scratch = grown(this.scratch, bytes);
    if (scratch == 0) return false;
    this.scratch = scratch;
    this.scratchBytes = capacityOf(scratch);
    return true;
  }

  /** A copy of some bytes in the scratch area, behind so many others. */
  keep(ptr: u32, bytes: u32, offset: u32 = 0): u32 {
    needed(<u32>this.reserveScratch(<u64>offset + bytes));
    memory.copy(this.scratch + offset, ptr, bytes);
    return this.scratch;
  }

  releaseScratch(): void {
    if (this.scratchBytes <= SCRATCH_BYTES_KEPT) return;
    free(this.scratch);
    this.scratch = 0;
    this.scratchBytes = 0;
  }
}

export function workspaceNew(): u32 {
  return needed(allocZeroed(offsetof<Workspace>()));
}

export function workspaceFree(handle: u32): void {
  const workspace = changetype<Workspace>(handle);
  free(workspace.buffer);
  free(workspace.input);
  free(workspace.scratch);
  free(handle);
}

/** The address of the input area, with room for `bytes`. */
export function workspaceInput(handle: u32, bytes: u32): u32 {
  const workspace = changetype<Workspace>(handle);
  return workspace.input = needed(grown(workspace.input, bytes));
}
