/** Defragmentation of arrays (types/table.ts). The cursor's position is a word of a slice. */
import { DefragCursor, relocateAt, workCount, workIsOver } from "../../base/relocation";
import { idDefrag } from "../../structures/id_tree";
import { PAIR_BYTES, SLICE_BLOCK, sliceCount, sliceIsSparse, sliceRoom, WORD_BYTES } from "./layout";
import { wordIsBlock } from "./word";

function relocateSlice(holder: u32, _owner: u32, cursor: DefragCursor): bool {
  const slice = relocateAt(holder);
  const block = relocateAt(slice + SLICE_BLOCK);
  const isSparse = sliceIsSparse(slice);
  const count = isSparse ? sliceCount(slice) : sliceRoom(slice);
  const stride = isSparse ? PAIR_BYTES : WORD_BYTES;
  while (cursor.position < count) {
    // A pair ends with its word, and a word begins with the address of its block.
    const at = block + ++cursor.position * stride - WORD_BYTES;
    if (wordIsBlock(load<u64>(at))) relocateAt(at);
    else workCount();
    if (workIsOver() && cursor.position < count) return true;
  }
  cursor.position = 0;
  return false;
}

export function arrayDefrag(_encoding: u32, array: u32, cursor: DefragCursor): bool {
  return idDefrag(array, cursor, relocateSlice, 0);
}
