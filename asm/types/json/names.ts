/**
 * Merges the members of an object that have the same name, while it is being made canonical
 * (canonical.ts). The last value counts, and takes the place of the first.
 */
import { bytesEqual, bytesMove } from "../../base/bytes";
import { allocBuffer, free, resizeBuffer } from "../../base/memory";
import { siphash } from "../../base/siphash";
import { stringBytes } from "./piece";
import { COMMA } from "./syntax";

/** A name in the output, from its opening quote on. Its member ends at the comma before the next name. */
@unmanaged
export class Name {
  hash: u32;
  ptr: u32;
}

const NAME_BYTES: u32 = <u32>offsetof<Name>();
/** What a name takes in the list and in the table, which has three slots for two names. */
export const NAME_COST_BYTES: u32 = 14;
/** The list and the table need no block of the heap up to so many names. */
const STATIC_NAMES: u32 = 1024;
/** The names of an object with at most so many are compared in pairs first. */
const COMPARED_NAMES_MAX: u32 = 12;
/** The quick hash has no secret seed, so more probes than these mean that the names were made to collide. */
const PROBES_PER_NAME: u32 = 16;

/**
 * A slot of the table, or 0 if it is free:
 *
 *   | 7 low bits of the hash | is copied | 24 bits: 1 + the index of the name's last member in the object |
 */
const INDEX_MASK: u32 = 0xffffff;
const IS_COPIED: u32 = 1 << 24;
const TAG_SHIFT: u32 = 25;

const staticList: u32 = <u32>memory.data(STATIC_NAMES * NAME_BYTES, 4);
const staticTable: u32 = <u32>memory.data(STATIC_NAMES * 4 * 4, 4);
/** The names of the open objects. */
let list: u32 = staticList;
let capacity: u32 = STATIC_NAMES;

/** The object that is being merged: its range of the list, the end of its text, and its table. */
@unmanaged
export class Members {
  first: u32;
  count: u32;
  textEnd: u32;
  table: u32;
  slots: u32;
  probesLeft: i64;
}

const members = changetype<Members>(memory.data(offsetof<Members>(), 8));

/** The members that the last `membersMerge` has left. */
export let mergedCount: u32 = 0;

// @ts-ignore: decorator
@inline
function nameAt(index: u32): Name {
  return changetype<Name>(list + index * NAME_BYTES);
}

function grow(): bool {
  if (capacity > u32.MAX_VALUE / 2 / NAME_BYTES) return false;
  const larger = resizeBuffer(list == staticList ? 0 : list, 2 * capacity * NAME_BYTES);
  if (larger == 0) return false;
  if (list == staticList) memory.copy(larger, list, capacity * NAME_BYTES);
  list = larger;
  capacity *= 2;
  return true;
}

export function namesFree(): void {
  if (list != staticList) free(list);
  list = staticList;
  capacity = STATIC_NAMES;
}

/** Multiplicative hashing. It reads up to 8 bytes behind the name. */
// @ts-ignore: decorator
@inline
function quickHash(start: u32, end: u32): u32 {
  let hash: u64 = 0;
  for (; end - start > 8; start += 8) hash = rotl<u64>((hash ^ load<u64>(start)) * 0x9e3779b97f4a7c15, 32);
  const last = load<u64>(start) & u64.MAX_VALUE >> <u64>(64 - (end - start << 3));
  hash = (hash ^ last) * 0x9e3779b97f4a7c15;
  return <u32>((hash ^ hash >> 32) * 0x9e3779b97f4a7c15 >> 32);
}

/** Puts a name with its quotes at the end of the list; false when out of memory. */
// @ts-ignore: decorator
@inline
export function nameAdd(index: u32, start: u32, end: u32): bool {
  if (index == capacity && !grow()) return false;
  const name = nameAt(index);
  name.ptr = start;
  name.hash = quickHash(start + 1, end);
  return true;
}

function bytesOf(name: Name): u32 {
  return stringBytes(name.ptr, u32.MAX_VALUE);
}

/** The slot of a name in the table, or the free one that it would take. It probes linearly. */
// @ts-ignore: decorator
@inline
function slotOf(name: Name): u32 {
  let at = <u32>(<u64>name.hash * <u64>members.slots >> 32);
  for (let slot: u32; (slot = load<u32>(members.table + (at << 2))) != 0; at = at + 1 == members.slots ? 0 : at + 1) {
    if ((slot ^ name.hash << TAG_SHIFT) >> TAG_SHIFT == 0) {
      const other = nameAt(members.first + (slot & INDEX_MASK) - 1);
      if (other.hash == name.hash && bytesOf(other) == bytesOf(name) && bytesEqual(other.ptr, name.ptr, bytesOf(name))) break;
    }
    members.probesLeft--;
  }
  return members.table + (at << 2);
}

/** The length of a member with the byte behind it. */
function memberBytes(index: u32): u32 {
  const end = index + 1 == members.count ? members.textEnd + 1 : nameAt(members.first + index + 1).ptr;
  return end - nameAt(members.first + index).ptr;
}

/** Fills the table and sets `mergedCount`. Returns the bytes of the members that are replaced, unless it runs out of probes. */
function fillTable(probes: i64): u32 {
  memory.fill(members.table, 0, members.slots << 2);
  members.probesLeft = probes;
  mergedCount = members.count;
  let replacedBytes: u32 = 0;
  for (let i: u32 = 0; i < members.count && members.probesLeft > 0; i++) {
    const name = nameAt(members.first + i);
    const slot = slotOf(name);
    if (load<u32>(slot) != 0) {
      replacedBytes += memberBytes((load<u32>(slot) & INDEX_MASK) - 1);
      mergedCount--;
    }
    store<u32>(slot, name.hash << TAG_SHIFT | i + 1);
  }
  return replacedBytes;
}

/** Writes the last member of each name, in the order of the first ones. False when out of memory. */
function rewrite(bytes: u32): bool {
  const text = allocBuffer(bytes), names = allocBuffer(mergedCount << 2);
  const hasMemory = text != 0 && names != 0;
  const start = nameAt(members.first).ptr;
  for (let i: u32 = 0, count: u32 = 0, at: u32 = 0; hasMemory && count < mergedCount; i++) {
    const slot = slotOf(nameAt(members.first + i));
    if ((load<u32>(slot) & IS_COPIED) != 0) continue;
    const last = (load<u32>(slot) & INDEX_MASK) - 1;
    store<u32>(slot, load<u32>(slot) | IS_COPIED);
    store<u32>(names + (count++ << 2), start + at);
    bytesMove(text + at, nameAt(members.first + last).ptr, memberBytes(last) - 1);
    at += memberBytes(last);
    store<u8>(text + at - 1, <u8>COMMA);
  }
  if (hasMemory) {
    memory.copy(start, text, bytes - 1);
    for (let i: u32 = 0; i < mergedCount; i++) {
      const ptr = load<u32>(names + (i << 2));
      nameAdd(members.first + i, ptr, ptr + stringBytes(ptr, u32.MAX_VALUE));
    }
  }
  free(text);
  free(names);
  return hasMemory;
}

/** Hashes the object's names again. */
function rehash(isSeeded: bool): void {
  for (let i: u32 = 0; i < members.count; i++) {
    const name = nameAt(members.first + i);
    name.hash = isSeeded ? <u32>siphash(name.ptr, bytesOf(name)) : quickHash(name.ptr + 1, name.ptr + bytesOf(name));
  }
}

function mergeByTable(first: u32, count: u32, textEnd: u32): u32 {
  members.first = first;
  members.count = count;
  members.textEnd = textEnd;
  members.slots = count <= STATIC_NAMES ? count << 2 : count + (count >> 1);
  members.table = count <= STATIC_NAMES ? staticTable : allocBuffer(members.slots << 2);
  if (members.table == 0) return 0;
  let replacedBytes = fillTable(<i64>(count * PROBES_PER_NAME));
  const isSeeded = members.probesLeft <= 0;
  if (isSeeded) {
    rehash(true);
    replacedBytes = fillTable(i64.MAX_VALUE);
  }
  let end = textEnd - replacedBytes;
  if (replacedBytes != 0) end = rewrite(end + 1 - nameAt(first).ptr) ? end : 0;
  // More names may follow, with the quick hash.
  else if (isSeeded) rehash(false);
  if (members.table != staticTable) free(members.table);
  return end;
}

/** Merges the members in a range of the list, whose text ends at an address. Returns its new end; 0 when out of memory. */
export function membersMerge(first: u32, end: u32, textEnd: u32): u32 {
  if (end - first > COMPARED_NAMES_MAX) return mergeByTable(first, end - first, textEnd);
  for (let i = first + 1; i < end; i++) {
    for (let j = first; j < i; j++) if (nameAt(i).hash == nameAt(j).hash) return mergeByTable(first, end - first, textEnd);
  }
  mergedCount = end - first;
  return textEnd;
}
