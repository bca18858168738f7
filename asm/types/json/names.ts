/** Finds out whether an object that is being made canonical (canonical.ts) repeats a name. */
import { bytesEqual } from "../../base/bytes";
import { allocBuffer, free } from "../../base/memory";

/** A name in the output, with its closing quote. */
@unmanaged
export class Name {
  hash: u32;
  ptr: u32;
  bytes: u32;
}

const NAME_BYTES: u32 = <u32>offsetof<Name>();
/** The list and the table need no block of the heap up to so many names. */
const STATIC_NAMES: u32 = 1024;
/** The names of an object with at most so many are compared in pairs. */
const COMPARED_NAMES_MAX: u32 = 12;
/** The hash has no secret seed, so more probes than these mean that the names were made to collide. */
const PROBES_PER_NAME: u32 = 16;

const staticList: u32 = <u32>memory.data(STATIC_NAMES * NAME_BYTES, 4);
const staticTable: u32 = <u32>memory.data(STATIC_NAMES * 2 * 4, 4);
/** The names of the open objects. */
let list: u32 = staticList;
let capacity: u32 = STATIC_NAMES;

// @ts-ignore: decorator
@inline
function nameAt(index: u32): Name {
  return changetype<Name>(list + index * NAME_BYTES);
}

function grow(): bool {
  const larger = allocBuffer(2 * capacity * NAME_BYTES);
  if (larger == 0) return false;
  memory.copy(larger, list, capacity * NAME_BYTES);
  if (list != staticList) free(list);
  list = larger;
  capacity *= 2;
  return true;
}

export function namesFree(): void {
  if (list != staticList) free(list);
  list = staticList;
  capacity = STATIC_NAMES;
}

/** Puts a name, behind which 8 bytes can be read, at the end of the list; false when out of memory. */
// @ts-ignore: decorator
@inline
export function nameAdd(index: u32, start: u32, end: u32): bool {
  if (index == capacity && !grow()) return false;
  const name = nameAt(index);
  name.ptr = start;
  name.bytes = end - start;
  // Multiplicative hashing.
  let hash: u64 = 0;
  for (; end - start > 8; start += 8) hash = rotl<u64>((hash ^ load<u64>(start)) * 0x9e3779b97f4a7c15, 32);
  const last = load<u64>(start) & u64.MAX_VALUE >> <u64>(64 - (end - start << 3));
  hash = (hash ^ last) * 0x9e3779b97f4a7c15;
  name.hash = <u32>((hash ^ hash >> 32) * 0x9e3779b97f4a7c15 >> 32);
  return true;
}

// @ts-ignore: decorator
@inline
function areEqual(one: Name, other: Name): bool {
  return one.hash == other.hash && one.bytes == other.bytes && bytesEqual(one.ptr, other.ptr, one.bytes);
}

/** Whether the names in a range of the list certainly differ. */
export function namesDiffer(first: u32, end: u32): bool {
  const count = end - first;
  if (count <= COMPARED_NAMES_MAX) {
    for (let i = first + 1; i < end; i++) for (let j = first; j < i; j++) if (areEqual(nameAt(i), nameAt(j))) return false;
    return true;
  }
  const shift = clz(count - 1) - 1;
  const mask = u32.MAX_VALUE >> shift;
  const table = count <= STATIC_NAMES ? staticTable : allocBuffer(mask + 1 << 2);
  if (table == 0) return false;
  memory.fill(table, 0, mask + 1 << 2);
  // Linear probing.
  let probesLeft = <i32>(count * PROBES_PER_NAME);
  for (let i = first; i < end && probesLeft > 0; i++) {
    let slot = nameAt(i).hash >> shift;
    for (let other: u32; (other = load<u32>(table + (slot << 2))) != 0; slot = slot + 1 & mask) {
      probesLeft = areEqual(nameAt(i), changetype<Name>(other)) ? 0 : probesLeft - 1;
    }
    store<u32>(table + (slot << 2), changetype<u32>(nameAt(i)));
  }
  if (table != staticTable) free(table);
  return probesLeft > 0;
}
