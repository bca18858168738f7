/** The invariants of a paged value's trees, for tests. It reads all of their pages. */
import { bytesCompare } from "../base/bytes";
import {
  ANY_COUNT,
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorNumber,
  cursorPrevious,
  treeEdge,
  treePage,
  treeSeek,
} from "./cursor";
import { operationBegin } from "./evict";
import { frameBlock, frameLength } from "./frame";
import {
  HEAD_TAG,
  pagedTree,
  TREE_REPEATS,
  treeFlags,
  treeHeight,
  treeIsCounted,
  treeKeyBytes,
  treeLength,
  treeRoot,
  treesOf,
} from "./layout";
import {
  childCount,
  childPage,
  keyCompare,
  pageCount,
  pageIsSound,
  pageLevel,
  recordAt,
  recordName,
  recordNameLength,
  recordNumber,
} from "./page";

const walk: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const probe: u32 = <u32>memory.data(CURSOR_BYTES, 8);

function isOrdered(page: u32, keyBytes: u32, repeats: bool): bool {
  for (let i: u32 = pageLevel(page) == 0 ? 1 : 2; i < pageCount(page) && keyBytes != 0; i++) {
    const record = recordAt(page, i);
    const number = recordNumber(record, keyBytes);
    const name = recordName(record, keyBytes);
    if (keyCompare(recordAt(page, i - 1), keyBytes, number, name, recordNameLength(record, keyBytes)) >= <i32>repeats) return false;
  }
  return true;
}

function read(tree: u32, number: u64, level: u32): u32 {
  operationBegin();
  return treePage(tree, number, level, ANY_COUNT, false);
}

/** The records below a page; -1 if it, or a page below it, is not sound. */
function countBelow(tree: u32, number: u64, level: u32): i64 {
  const frame = read(tree, number, level);
  const page = frameBlock(frame);
  const keyBytes = treeKeyBytes(tree);
  if (!pageIsSound(page, frameLength(frame), keyBytes) || pageLevel(page) != level || !isOrdered(page, keyBytes, (treeFlags(tree) & TREE_REPEATS) != 0)) return -1;
  const count = pageCount(page);
  if (level == 0) return <i64>count;
  let sum: i64 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const parent = frameBlock(read(tree, number, level));
    const expected = <i64>childCount(parent, i);
    const below = countBelow(tree, childPage(parent, i), level - 1);
    if (below < 0 || treeIsCounted(tree) && below != expected) return -1;
    sum += below;
  }
  return sum;
}

function treeCheck(tree: u32): u32 {
  if (treeRoot(tree) == 0) return treeHeight(tree) == 0 && treeLength(tree) == 0 ? 0 : 900;
  if (countBelow(tree, treeRoot(tree), treeHeight(tree) - 1) != <i64>treeLength(tree)) return 901;
  if (treeKeyBytes(tree) == 0) return 0;
  // Separators are right if they lead to every record.
  for (let more = treeEdge(walk, tree, false); more; more = cursorNext(walk)) {
    if (treeSeek(probe, tree, cursorNumber(walk), cursorName(walk), cursorNameLength(walk))) continue;
    // A repeated key can be a separator whose own records are gone. The search then ends just behind the others.
    const isBehind = (treeFlags(tree) & TREE_REPEATS) != 0 && cursorPrevious(probe) && cursorNumber(probe) == cursorNumber(walk) &&
      bytesCompare(cursorName(probe), cursorNameLength(probe), cursorName(walk), cursorNameLength(walk)) == 0;
    if (!isBehind) return 902;
  }
  return 0;
}

/** 0, or a code for the invariant that is violated. */
export function pagedCheck(paged: u32): u32 {
  let code: u32 = 0;
  for (let i: u32 = 0; i < treesOf(load<u32>(paged, HEAD_TAG)) && code == 0; i++) code = treeCheck(pagedTree(paged, i));
  return code;
}
