/**
 * The ABI of the search module: every export, flat. Only numbers cross it, and a function
 * that runs out of memory says so in its result. The module has a memory of its own, so
 * indexes take nothing from the 4 GiB of the key space.
 */
export {
  alloc,
  free,
  memoryCap,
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
export { geoEncode } from "../types/zset/geo/hash";
export { indexFree, indexInput, indexNew } from "./search_index";
export { indexCollect } from "./collector";
export { documentRemove, putAbort, putBegin, putBox, putEnd, putNumber, putTokens } from "./indexer";
export {
  expiriesCount,
  expiriesFree,
  expiriesHas,
  expiriesKey,
  expiriesKeyLength,
  expiriesNew,
  expiriesRemove,
  expiriesSet,
  expiriesTime,
} from "./expiries";
export * from "./inspect";
export { indexLoad, indexSave } from "./state";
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
