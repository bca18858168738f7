/** Kernels of the fast lane for Top-K sketches. */
import { hasMemory, KEY_ABSENT, KEY_OTHER, laneDb, peekOf, propagate, touchFound } from "../../commands/lane_common";
import { touched } from "../../keyspace/touched";
import { undoFree } from "../../keyspace/undo";
import { flatKeep } from "../../paged/flat";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyBulk, replyNull } from "../../resp/reply";
import { TOP_K_NO_MEMORY, TOP_K_NONE_EXPELLED } from "./constants";
import { bytesFor, itemData, itemLength, topKOf } from "./layout";
import { sketchAdd, sketchCount } from "./sketch";
import { TYPE_TOP_K } from "./tag";

/** Longer items and larger sketches are left to the handler, which checks the size of the value. */
const ITEM_BYTES_MAX: u32 = 4096;
const SKETCH_BYTES_MAX: u64 = 64 << 20;

/** TOPK.ADD of one item. */
export function laneTopKAdd(): bool {
  if (frameArgc != 3 || argLength(2) > ITEM_BYTES_MAX || !hasMemory()) return false;
  const entry = peekOf(TYPE_TOP_K);
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  const sketch = topKOf(entry);
  if (sketch.itemBytes + bytesFor(sketch.k, sketch.width, sketch.depth) > SKETCH_BYTES_MAX) return false;
  if (sketch.pages != 0) {
    if (!flatKeep(sketch.depth)) return false;
    sketchCount(sketch, argPtr(2), argLength(2));
  }
  const expelled = sketchAdd(sketch, argPtr(2), argLength(2), 1, true);
  if (expelled == TOP_K_NO_MEMORY) return false;
  touchFound(entry);
  touched(laneDb, entry, 1);
  propagate();
  replyArray(1);
  if (expelled == TOP_K_NONE_EXPELLED) replyNull();
  else replyBulk(itemData(expelled), itemLength(expelled));
  undoFree(expelled);
  return true;
}
