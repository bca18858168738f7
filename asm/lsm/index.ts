/**
 * The ABI of the LSM store's own module: every export, flat. Numbers only;
 * nothing throws. It has a memory of its own, so its cache takes nothing from
 * the key space, and a worker can have an instance for itself.
 */
import { cacheInit } from "./cache";
import { lookupInit } from "./lookup";

/** Sets the module up; false when out of memory. After `memoryInit`. */
export function lsmInit(): bool {
  return cacheInit() && lookupInit();
}

export {
  alloc,
  free,
  memoryInit,
  memoryLimitPages,
  memoryUsed,
  resize,
} from "../base/memory";
export { memoryCheck } from "../base/_memory_check";
export {
  memoryDecay,
  memoryDueBytes,
  memoryDueStart,
  memoryReleased,
} from "../base/decay";
export { crc32c } from "../base/crc32c";
export { heapPrepareFor } from "./heap_zones";
export { lz4Compress, lz4Decompress } from "../base/lz4";
export { xxh64 } from "../base/xxh64";
export { filterBuild, filterBytes, filterIsSound, filterMayHold } from "./filter";
export {
  blockWriterAdd,
  blockWriterBytes,
  blockWriterFinish,
  blockWriterFree,
  blockWriterNew,
} from "./block_writer";
export { bufferData, bufferLength } from "../base/buffer";
export {
  blockCursorFind,
  blockCursorFree,
  blockCursorKey,
  blockCursorKeyLength,
  blockCursorNew,
  blockCursorNext,
  blockCursorSeek,
  blockCursorSet,
} from "./block";
export {
  blockBytesOf,
  blockData,
  cacheAdmit,
  cacheCount,
  cacheEvicted,
  cacheFailure,
  cacheHits,
  cacheMisses,
  cacheSetDataLimit,
  cacheSetLimit,
  cachePin,
  cacheRoom,
  cacheUnpin,
  cacheUsed,
} from "./cache";
export {
  failedOffset,
  failedTable,
  neededHeat,
  neededLength,
  neededOffset,
  neededTable,
} from "./status";
export { tablePreload } from "./preload";
export { tableFree, tableNew } from "./table";
export {
  versionAdd,
  versionAddDrop,
  versionFree,
  versionNew,
} from "./version";
export {
  lookupCount,
  lookupFilterChecks,
  lookupFilterNegatives,
  lookupFilterWrong,
  lookupFree,
  lookupKeep,
  lookupLeaveRow,
  lookupNew,
  lookupRun,
  lookupSkipFilter,
  lookupValue,
  lookupValueLength,
} from "./lookup";
export {
  mergeAddAll,
  mergeCut,
  mergeEntryTag,
  mergeFill,
  mergeFilled,
  mergeFree,
  mergeKey,
  mergeKeyLength,
  mergeNew,
  mergeNext,
  mergeReleaseValue,
  mergeSeek,
  mergeSkipBlock,
  mergeValue,
  mergeValueLength,
} from "./merge";
export {
  tableWriterEntries,
  tableWriterFinish,
  tableWriterFree,
  tableWriterNew,
  tableWriterOut,
  tableWriterOutLength,
  tableWriterTaken,
} from "./table_writer";
export { compactAbandon, compactRun } from "./compact";
export {
  batchAddChunk,
  batchFree,
  batchNew,
  batchRun,
  batchSort,
} from "./batch";
export {
  verifyEntries,
  verifyFree,
  verifyNew,
  verifyRun,
  verifyTombstones,
} from "./verify";
