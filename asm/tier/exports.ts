/** The second tier's exports to the host. */
export { heapBytes, tieredBytes } from "../base/memory";
export { tierConfigure, tierConvert, tierFirstMax, tierMakeRoom, tierRetry, tierSecondMax, tierWork } from "./balance";
export { conversionHolds, conversionIsDue } from "./conversion";
export { tierDemotions } from "./demote";
export { tierKeys, tierTimedKeys, tierValues, tierVolatileKeys } from "./keys";
export { tierActiveBytes, tierDecay, tierDirtyBytes, tierTakeDue, tierVacate } from "./pages";
export { tierIsDue, tierPromotions, tierTimedAny } from "./promote";
export { databaseRandomShown } from "./sample";
export { tierClose, tierOpen } from "./view";
export { tierIsOn } from "./state";
