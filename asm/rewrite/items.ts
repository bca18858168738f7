/** Writing the elements of a collection as arguments of as few commands as Redis uses. */
import { childOf, hasChild, usedMask } from "../structures/dict/dict";
import { walkBucket, walkEnd } from "../structures/dict/dict_walk";
import { bulkKey, bulkWord, command } from "./out";
import { PIECE, place } from "./progress";

/** Elements of one command, as Redis's AOF_REWRITE_ITEMS_PER_CMD. */
const ITEMS_MAX: u32 = 64;

/** The key being written, its command's name, and elements that are left. */
export let keyEntry: u32 = 0;
let left: u32 = 0;
let inCommand: u32 = 0;

/** The elements that follow belong to this entry. */
export function itemsOf(entry: u32): void {
  keyEntry = entry;
}

/** `count` elements follow, in as many commands as it takes. */
export function items(count: u32): void {
  left = count;
  inCommand = 0;
}

/** Before each element, which has `step` arguments. */
export function item(name: string, step: u32): void {
  if (inCommand == 0) {
    inCommand = min<u32>(left, ITEMS_MAX);
    left -= inCommand;
    command(2 + inCommand * step);
    bulkWord(name);
    bulkKey(keyEntry);
  }
  inCommand--;
}

/** Where the next piece of a dict's buckets ends; the elements in them are counted. */
export function pieceEnd(dict: u32): u32 {
  const end = min<u32>(walkEnd(dict), place + 4 * PIECE);
  counted = 0;
  let position = place;
  for (; position < end && counted < PIECE; position++) {
    let bucket = walkBucket(dict, position);
    while (bucket != 0) {
      counted += popcnt(usedMask(bucket));
      bucket = hasChild(bucket) ? childOf(bucket) : 0;
    }
  }
  return position;
}

export let counted: u32 = 0;
