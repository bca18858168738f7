/** Kernels of the fast lane for Count-Min sketches. */
import { parsedI64, parseI64 } from "../../base/number";
import {
  areShort,
  ELEMENTS_MAX,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekOf,
  propagate,
  touchFound,
} from "../../commands/lane_common";
import { entryIsPaged } from "../../keyspace/entry";
import { countLookup } from "../../keyspace/keyspace";
import { touched } from "../../keyspace/touched";
import { undoReserve } from "../../keyspace/undo";
import { flatKeep } from "../../paged/flat";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyInteger } from "../../resp/reply";
import { COUNTER_MAX, incrementRecords, sketchIncrement, sketchOf, sketchQuery, upperBound } from "./sketch";
import { TYPE_COUNT_MIN } from "./tag";

/** The most rows of a sketch that a kernel takes. */
const DEPTH_MAX: u32 = 64;

/** The entry of the sketch at argument 1, or 0 if the command is left to its handler. A paged one takes only one item. */
function peekSketch(items: u32): u32 {
  if (frameArgc > ELEMENTS_MAX || !areShort()) return 0;
  const entry = peekOf(TYPE_COUNT_MIN);
  if (entry == KEY_ABSENT || entry == KEY_OTHER || sketchOf(entry).cellSize != 0) return 0;
  return sketchOf(entry).depth <= DEPTH_MAX && (items == 1 || !entryIsPaged(entry)) ? entry : 0;
}

/** CMS.INCRBY by which no estimate can reach the largest value of a counter. */
export function laneCmsIncrby(): bool {
  if (frameArgc < 4 || (frameArgc & 1) != 0 || !hasMemory()) return false;
  const items = (frameArgc - 2) >> 1;
  const entry = peekSketch(items);
  if (entry == 0) return false;
  const sketch = sketchOf(entry);
  let sum: u64 = 0;
  for (let i: u32 = 3; i < frameArgc; i += 2) {
    if (!parseI64(argPtr(i), argLength(i)) || <u64>parsedI64() >= <u64>COUNTER_MAX) return false;
    sum += <u64>parsedI64();
  }
  for (let i: u32 = 2; i < frameArgc; i += 2) {
    if (<u64>upperBound(sketch, argPtr(i), argLength(i)) + sum >= <u64>COUNTER_MAX) return false;
  }
  if (!undoReserve(items * incrementRecords(sketch))) return false;
  if (sketch.pages != 0) {
    if (!flatKeep(sketch.depth)) return false;
    sketchQuery(sketch, argPtr(2), argLength(2));
  }
  replyArray(items);
  for (let i: u32 = 2; i < frameArgc; i += 2) {
    parseI64(argPtr(i + 1), argLength(i + 1));
    replyInteger(<i64>sketchIncrement(sketch, argPtr(i), argLength(i), <u64>parsedI64()));
  }
  touchFound(entry);
  touched(laneDb, entry, 1);
  propagate();
  return true;
}

export function laneCmsQuery(): bool {
  const entry = frameArgc < 3 ? 0 : peekSketch(frameArgc - 2);
  if (entry == 0) return false;
  // A page can fail, so the first estimate precedes the reply.
  const first = sketchQuery(sketchOf(entry), argPtr(2), argLength(2));
  touchFound(entry);
  countLookup(true);
  replyArray(frameArgc - 2);
  replyInteger(<i64>first);
  for (let i: u32 = 3; i < frameArgc; i++) {
    replyInteger(<i64>sketchQuery(sketchOf(entry), argPtr(i), argLength(i)));
  }
  return true;
}
