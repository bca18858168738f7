/** Admits a table's filter, index and fingerprints to the cache from one read, as far as there is room. */
import { blockCursorFree, blockCursorNext, blockCursorSet, handleOffset, handleStored, indexCursorNew } from "./block";
import { BLOCK_HEADER_BYTES, blockBytesOf, blockData, cacheAdmit, cacheRoom, cacheUnpin } from "./cache";
import { PARTITION_STORED_BYTES } from "./filter";
import { HEAT_FINGERPRINTS, HEAT_META, HEAT_PARTITION, LSM_FOUND } from "./status";
import { fingerprintsOffset, Table } from "./table";

/** `bytes` are those of a partitioned table from its filter to the end of its top-level index. */
export function tablePreload(ptr: u32, bytes: u32): void {
  const t = changetype<Table>(ptr);
  for (let at: u32 = 0; at < t.filterStored; at += PARTITION_STORED_BYTES) {
    const stored = min<u32>(t.filterStored - at, PARTITION_STORED_BYTES);
    cacheUnpin(admit(t, bytes, t.filterOffset + at, stored, HEAT_PARTITION));
  }
  const top = admit(t, bytes, t.indexOffset, t.indexStored, HEAT_META);
  const cursor = indexCursorNew();
  if (top != 0 && cursor != 0 && blockCursorSet(cursor, blockData(top), blockBytesOf(top))) {
    while (blockCursorNext(cursor) == LSM_FOUND) {
      cacheUnpin(admit(t, bytes, handleOffset, handleStored, HEAT_PARTITION));
    }
  }
  blockCursorFree(cursor);
  cacheUnpin(top);
  for (let i: u32 = 0; i < t.fingerprintPartitions; i++) {
    cacheUnpin(admit(t, bytes, fingerprintsOffset(t, i), PARTITION_STORED_BYTES, HEAT_FINGERPRINTS));
  }
}

/** The block, pinned; 0 without room, or if it is not sound, which the lookup that needs it reports. */
function admit(t: Table, bytes: u32, offset: u32, stored: u32, heat: u32): u32 {
  const isWithin = offset >= t.filterOffset && <u64>offset + stored <= <u64>t.indexOffset + t.indexStored;
  if (!isWithin || cacheRoom(heat) < <f64>stored + <f64>BLOCK_HEADER_BYTES) return 0;
  return cacheAdmit(t.number, offset, bytes + (offset - t.filterOffset), stored, heat);
}
