/**
 * A command that adds many names to a listpack would search it once for each, in quadratic time.
 * One pass over their hashes usually proves that they are all new, so that no search is needed.
 */
import { murmurHash64A } from "../base/murmur";
import { argLength, argPtr } from "../resp/frame";
import { lpCount, lpFind, lpFirst, lpLength, lpNext, lpPtr, lpView } from "../structures/listpack";

/** Fewer names cost less to search for than all of a listpack's cost to hash. */
const NEW_NAMES_MIN: u32 = 16;
const NAMES_MAX: u32 = 1024;
const SLOT_BYTES: u32 = 4;

/** An open-addressing table of hashes, which is at most half full. Empty slots hold 0. */
const slots: u32 = <u32>memory.data(2 * NAMES_MAX * SLOT_BYTES, 16);

/** Adds the hash of a name to the table; false if it is there. */
function addHash(mask: u32, name: u32, length: u32): bool {
  const hash = murmurHash64A(name, length, 0);
  const mark = <u32>(hash >> 32) | 1;
  for (let index = <u32>hash;; index++) {
    const slot = slots + (index & mask) * SLOT_BYTES;
    if (load<u32>(slot) == mark) return false;
    if (load<u32>(slot) != 0) continue;
    store<u32>(slot, mark);
    return true;
  }
}

/**
 * Whether `count` arguments, one in every `argumentStep` from `first` on, are proven to differ from
 * each other and from every `elementStep`th element of a listpack, which is 0 for a new value.
 */
export function areNewNames(lp: u32, elementStep: u32, first: u32, argumentStep: u32, count: u32): bool {
  if (count < NEW_NAMES_MIN) return false;
  const names = count + (lp == 0 ? 0 : lpCount(lp) / elementStep);
  if (names > NAMES_MAX) return false;
  // A command that only updates names ends here.
  if (lp != 0 && lpFind(lp, lpFirst(lp), argPtr(first), argLength(first), elementStep - 1) != 0) return false;
  const mask = u32.MAX_VALUE >> clz(names - 1) - 1;
  memory.fill(slots, 0, (mask + 1) * SLOT_BYTES);
  for (let p = lp == 0 ? 0 : lpFirst(lp); p != 0;) {
    lpView(p);
    addHash(mask, lpPtr, lpLength);
    for (let i: u32 = 0; i < elementStep && p != 0; i++) p = lpNext(lp, p);
  }
  for (let i: u32 = 0; i < count; i++) {
    const argument = first + i * argumentStep;
    if (!addHash(mask, argPtr(argument), argLength(argument))) return false;
  }
  return true;
}
