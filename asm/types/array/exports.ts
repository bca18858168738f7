/** All of the ABI that is about arrays (types/registry.ts). */
export { arrayLimits } from "./layout";
export { arrayCheck } from "./check";
export {
  arrayBoundIsValid,
  arrayCursorIsValid,
  arrayIndexesAreValid,
  arrayIndexIsValid,
} from "./commands/indexes";
export {
  arrayCursorReply,
  arrayGetManyReply,
  arrayGetReply,
  arrayLastReply,
  arrayLengthReply,
  arrayNextReply,
  arrayRangeReply,
  arrayScanReply,
  arraySpan,
} from "./commands/reply";
export { arrayInfoReply, arrayValues } from "./commands/info";
export {
  arrayCreate,
  arrayDeleteIndexes,
  arrayDeleteRanges,
  arrayInsert,
  arrayInsertFits,
  arraySeek,
  arraySetArguments,
  arraySetFits,
  arraySetPairs,
} from "./commands/write";
export { arrayRing } from "./commands/ring";
export {
  arrayCountEqual,
  arrayCountValues,
  arrayOpBegin,
  arrayOpBits,
  arrayOpExponent,
  arrayOpIsNegative,
  arrayOpMantissa,
  arrayOpRun,
  arrayOpTake,
  arrayOpTextLength,
  arrayOpTextPtr,
} from "./commands/op";
export {
  arrayGrepAdd,
  arrayGrepBegin,
  arrayGrepEnd,
  arrayGrepFound,
  arrayGrepReplied,
  arrayGrepRun,
  arrayGrepStart,
  arrayGrepTextLength,
  arrayGrepTextPtr,
} from "./commands/grep";
export { arrayTotal } from "./array";
