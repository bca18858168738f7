/** The second tier's exports to the host. */
export { heapBytes, tieredBytes } from "../base/memory";
export {
  tierCompress,
  tierCompressionDebt,
  tierConfigure,
  tierConvert,
  tierFirstMax,
  tierLimit,
  tierMakeRoom,
  tierRetry,
  tierSecondMax,
  tierWork,
} from "./balance";
export { tierDecode, tierEncode } from "./check";
export { tierSetOutside, tierYieldReserve } from "./budget";
export { conversionHolds, conversionIsDue } from "./conversion";
export { tierDemotions } from "./demote";
export { tierEstimateSaving } from "./estimate";
export { tierKeys, tierTimedKeys, tierValues, tierVolatileKeys } from "./keys";
export { tierCompressionPays } from "./learning";
export { tierDictionaries, tierDictionaryBytes, tierPackedBytes, tierPlainBytes } from "./packing";
export { tierActiveBytes, tierDecay, tierDirtyBytes, tierTakeDue, tierVacate } from "./pages";
export { tierIsDue, tierPromotions, tierTimedAny } from "./promote";
export { databaseRandomShown } from "./sample";
export { tierClose, tierOpen } from "./view";
export { tierIsOn } from "./state";
