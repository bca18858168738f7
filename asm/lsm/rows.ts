/**
 * The results of look-ups that have waited for the device, until their commands run again and
 * take them. The block that was read is in no cache by then, so a second look-up would read it
 * again. A row that nobody takes leaves when newer ones need its room.
 *
 *   row   a `Row`, the key, the value
 */
import { bytesCopy, bytesEqual } from "../base/bytes";
import { alloc, free } from "../base/memory";

@unmanaged
export class Row {
  /** The next row in its hash chain. The first field, so a row's address is a link. */
  next: u32;
  older: u32;
  newer: u32;
  hash: u32;
  version: u32;
  /** FOUND, PRESENT, TOMBSTONE or END. */
  code: i32;
  keyLength: u32;
  valueLength: u32;
}

const CHAINS: u32 = 4096;
const BYTES_MAX: u32 = 8 << 20;
/** A larger row is not kept. No block that is read past the page cache can expand to this. */
const ROW_BYTES_MAX: u32 = BYTES_MAX / 2;

const chains: u32 = <u32>memory.data(CHAINS << 2, 4);
let oldest: u32 = 0;
let newest: u32 = 0;
let usedBytes: u32 = 0;

function chainOf(hash: u32): u32 {
  return chains + ((hash & CHAINS - 1) << 2);
}

function bytesOf(row: Row): u32 {
  return offsetof<Row>() + row.keyLength + row.valueLength;
}

export function rowValue(ptr: u32): u32 {
  return ptr + offsetof<Row>() + changetype<Row>(ptr).keyLength;
}

/** A row in no list, to be added or freed; 0 if it is too large, or there is no memory. */
export function rowNew(
  version: u32,
  hash: u32,
  code: i32,
  key: u32,
  keyLength: u32,
  value: u32,
  valueLength: u32,
): u32 {
  if (<u64>keyLength + valueLength > ROW_BYTES_MAX) return 0;
  const ptr = alloc(offsetof<Row>() + keyLength + valueLength);
  if (ptr == 0) return 0;
  const row = changetype<Row>(ptr);
  row.hash = hash;
  row.version = version;
  row.code = code;
  row.keyLength = keyLength;
  row.valueLength = valueLength;
  bytesCopy(ptr + offsetof<Row>(), key, keyLength);
  bytesCopy(rowValue(ptr), value, valueLength);
  return ptr;
}

export function rowAdd(ptr: u32): void {
  const row = changetype<Row>(ptr);
  while (usedBytes + bytesOf(row) > BYTES_MAX) free(unlink(oldest));
  usedBytes += bytesOf(row);
  row.next = load<u32>(chainOf(row.hash));
  store<u32>(chainOf(row.hash), ptr);
  row.older = newest;
  row.newer = 0;
  if (newest == 0) oldest = ptr;
  else changetype<Row>(newest).newer = ptr;
  newest = ptr;
}

function unlink(ptr: u32): u32 {
  const row = changetype<Row>(ptr);
  let link = chainOf(row.hash);
  while (load<u32>(link) != ptr) link = load<u32>(link);
  store<u32>(link, row.next);
  if (row.older == 0) oldest = row.newer;
  else changetype<Row>(row.older).newer = row.newer;
  if (row.newer == 0) newest = row.older;
  else changetype<Row>(row.newer).older = row.older;
  usedBytes -= bytesOf(row);
  return ptr;
}

/** Takes the row of a key out, for the caller to add again or to free; 0 if there is none. */
export function rowTake(version: u32, hash: u32, key: u32, keyLength: u32): u32 {
  if (oldest == 0) return 0;
  for (let ptr = load<u32>(chainOf(hash)); ptr != 0; ptr = load<u32>(ptr)) {
    const row = changetype<Row>(ptr);
    if (
      row.hash == hash && row.version == version && row.keyLength == keyLength &&
      bytesEqual(ptr + offsetof<Row>(), key, keyLength)
    ) return unlink(ptr);
  }
  return 0;
}

/** Frees the rows of a version that is about to be freed, since another may get its address. */
export function rowsForget(version: u32): void {
  for (let ptr = oldest; ptr != 0;) {
    const row = changetype<Row>(ptr);
    const newer = row.newer;
    if (row.version == version) free(unlink(ptr));
    ptr = newer;
  }
}
