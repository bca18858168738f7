/**
 * The paged values of a snapshot of the memory engine. Such a value may be larger than the
 * heap, so it is not serialised at once. The snapshot takes a frozen view of it
 * (paged/frozen.ts), and writes the views piece by piece after all other keys, when
 * nothing can come between two pieces.
 *
 *   node, 16 bytes: u32 next, u32 database, u32 private entry that holds the view
 */
import { attempt } from "../base/attempt";
import { allocBuffer, free } from "../base/memory";
import { frozenSource, frozenUnlink } from "../paged/frozen";
import { hostPageFailed, PAGE_NO_MEMORY } from "../paged/host";
import { HEAD_FROZEN, HEAD_IS_UNLOADED, HEAD_TAG } from "../paged/layout";
import { pagedCopyFrozen, pagedHasFrames } from "../paged/value";
import { valueFree, valueRetire } from "../types/value";
import { ENCODING_PAGED, entryBody, valuePtr } from "./entry";
import { entryCopyValue } from "./entry_value";
import { valueReset, valueWritePiece } from "./snapshot_pieces";
import { undoOpen, undoResume } from "./undo";

let first: u32 = 0;
/** Whether a piece of the first view has been written. */
let isBegun: bool = false;

export function viewsWait(): bool {
  return first != 0;
}

function copyValue(entry: u32, copy: u32): void {
  if (!entryCopyValue(entry, copy)) hostPageFailed(PAGE_NO_MEMORY);
}

/** Frees a frozen view, and the live value if that has been freed meanwhile. */
function viewDrop(view: u32): void {
  const paged = frozenSource(view);
  const tag = load<u32>(view, HEAD_TAG);
  frozenUnlink(view);
  if (load<u32>(view, HEAD_IS_UNLOADED) != 0) valueRetire(tag, ENCODING_PAGED, paged);
  store<u32>(view, 0, HEAD_IS_UNLOADED);
  if (pagedHasFrames(view)) valueRetire(tag, ENCODING_PAGED, view);
  else valueFree(tag, ENCODING_PAGED, view);
}

/** Takes a view of an entry's paged value; false when out of memory. */
export function viewAdd(db: u32, entry: u32): bool {
  const bytes = entryBody(entry) + 8 - entry;
  const node = allocBuffer(16);
  const copy = allocBuffer(bytes);
  if (node != 0 && copy != 0) {
    memory.copy(copy, entry, bytes);
    const wasOpen = undoOpen;
    pagedCopyFrozen(true);
    const isCopied = attempt(copyValue, entry, copy);
    pagedCopyFrozen(false);
    undoResume(wasOpen);
    if (isCopied) {
      store<u32>(node, first);
      store<u32>(node, db, 4);
      store<u32>(node, copy, 8);
      if (isBegun) unreachable();
      first = node;
      return true;
    }
    const view = load<u32>(valuePtr(entry), HEAD_FROZEN);
    if (view != 0) viewDrop(view);
  }
  free(node);
  free(copy);
  return false;
}

function dropFirst(): void {
  const node = first;
  first = load<u32>(node);
  viewDrop(valuePtr(load<u32>(node, 8)));
  free(load<u32>(node, 8));
  free(node);
  isBegun = false;
  valueReset();
}

/** Writes the next piece of the first view, as RDB or as commands; true if it was its last. It can throw. */
export function viewsWritePiece(asRdb: bool): bool {
  isBegun = true;
  const hasMore = valueWritePiece(load<u32>(first, 4), load<u32>(first, 8), asRdb);
  if (!hasMore) dropFirst();
  return !hasMore;
}

export function viewsDrop(): void {
  while (first != 0) dropFirst();
}
