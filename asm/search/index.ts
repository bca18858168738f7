/**
 * The ABI of the search module: every export, flat. Only numbers cross it. A function that
 * runs out of memory says so in its result, or has the host throw (`needed` in `pages.ts`).
 * The module has a memory of its own, so indexes take nothing from the 4 GiB of the key space.
 */
export {
  alloc,
  free,
  memoryCap,
  memoryDataMax,
  memoryInit,
  memoryLimitPages,
  memoryUsed,
} from "../base/memory";
export { memoryCheck } from "../base/_memory_check";
export { memoryDecay, memoryDueBytes, memoryDueStart, memoryReleased } from "../base/decay";
export { memoryFailAfter } from "../base/memory_faults";
export { setHashSeed } from "../base/siphash";
export * from "./vector/exports";
export { crc32c } from "../base/crc32c";
export { checksumArea } from "./reader";
export { geoEncode } from "../types/zset/geo/hash";
export * from "./check";
export { putAbort, putBegin, putBox, putEnd, putNumber, putTokens } from "./indexer";
export * from "./inspect";
export { documentFind, documentFindSame } from "./keys";
export * from "./lenders";
export {
  liveAfter,
  liveCount,
  liveHas,
  liveHold,
  liveLimit,
  liveRelease,
  liveSaved,
  liveSavedBytes,
  liveTotalLength,
  liveTotalSize,
} from "./live";
export * from "./merge/documents";
export * from "./merge/lenders";
export { mergeAdd, mergeFree, mergeNew, mergeNumbers, mergeRemovals, mergeSeal } from "./merge/state";
export * from "./merge/terms";
export * from "./merge/vectors";
export { pageAddress, pageBytes, pageRoom, pagesCachedBytes, pagesCount, pagesReserve, pagesTrim } from "./pages";
export { documentRemove, segmentFree, segmentMakeMutable, segmentNew } from "./segment";
export * from "./subset";
export { workspaceFree, workspaceInput, workspaceNew } from "./workspace";
export {
  planAddChild,
  planCircle,
  planNode,
  planProximity,
  planRange,
  planSet,
  planTerm,
} from "./query/plan";
export * from "./query/run";
export { wildcardScore } from "./query/bm25";
