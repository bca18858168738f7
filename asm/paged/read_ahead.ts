/**
 * Read-ahead for walks over a tree. When a leaf is not in the page cache, the host asks for the
 * leaves that the walk will need next, so that the device reads them together. As in Linux's
 * read-ahead of files, the window grows with the distance that the walk has come.
 */
import { linkedPage, pageIsCold } from "./chain";
import { PAGE_KEY_BYTES, pageKeyWrite } from "./checkpoint";
import { cursorLeavesCrossed, cursorMovesBack, cursorTree, fetchedLink, movingCursor, pathIndex, pathPage } from "./cursor";
import { FRAME_VALUE, frameBlock, frameFind, frameId, frameLength } from "./frame";
import { CHAIN_PAGES, chainStart, HEAD_READER, treeKeyBytes, treeValue } from "./layout";
import { childPage, pageCount, pageIsSound, pageLevel } from "./page";
import { arriving } from "./pool";

const WINDOW_MAX: u32 = 64;

const numbers: u32 = <u32>memory.data((WINDOW_MAX + <u32>CHAIN_PAGES) * 8, 8);

/** The inner page through which the moving cursor is entering the page that is being fetched; else 0. */
function parentOfArriving(value: u32): u32 {
  const cursor = movingCursor;
  if (cursor == 0 || treeValue(cursorTree(cursor)) != value) return 0;
  const frame = frameFind(value, pathPage(cursor, 1));
  const page = frame == 0 ? 0 : frameBlock(frame);
  // The cursor may be one that an earlier command has left.
  if (page == 0 || !pageIsSound(page, frameLength(frame), treeKeyBytes(cursorTree(cursor)))) return 0;
  const index = pathIndex(cursor, 1);
  if (pageLevel(page) != 1 || index >= pageCount(page)) return 0;
  const link = childPage(page, index);
  const number = load<u64>(arriving);
  return linkedPage(cursorTree(cursor), link, 0) <= number && number <= link ? page : 0;
}

/** During `hostFetchPage`: lists the pages to read ahead for `pageAheadKey`, and returns their count. */
export function pagesAhead(): u32 {
  const value = load<u32>(arriving, FRAME_VALUE);
  // A value with a reader is being exported, so all of it will be read.
  const crossed = movingCursor == 0 ? 0 : cursorLeavesCrossed(movingCursor);
  let left = load<u32>(value, HEAD_READER) != 0 ? WINDOW_MAX : min<u32>(crossed & ~1, WINDOW_MAX);
  const parent = left == 0 ? 0 : parentOfArriving(value);
  if (parent == 0) return 0;
  const step: u32 = cursorMovesBack(movingCursor) ? <u32>-1 : 1;
  let count: u32 = 0;
  for (let index = pathIndex(movingCursor, 1) + step; left != 0 && index < pageCount(parent); index += step, left--) {
    const link = childPage(parent, index);
    const leaf = linkedPage(cursorTree(movingCursor), link, 0);
    if (frameFind(value, leaf) != 0) continue;
    for (let number = leaf; number <= link; number++) store<u64>(numbers + (count++ << 3), number);
    if (count >= WINDOW_MAX) break;
  }
  return count;
}

/** The same for the pages that the one being fetched is of no use without: the earlier ones of its chain. */
export function pagesOfChain(): u32 {
  const first = chainStart(fetchedLink);
  let count: u32 = 0;
  if (load<u64>(arriving) > fetchedLink) return 0;
  for (let number = first; number < load<u64>(arriving); number++) {
    if (pageIsCold(load<u32>(arriving, FRAME_VALUE), number)) store<u64>(numbers + (count++ << 3), number);
  }
  return count;
}

const aheadKey: u32 = <u32>memory.data(PAGE_KEY_BYTES, 8);

/** The key of a listed page, valid until the next call. */
export function pageAheadKey(index: u32): u32 {
  pageKeyWrite(aheadKey, frameId(arriving), load<u64>(numbers + (index << 3)));
  return aheadKey;
}
