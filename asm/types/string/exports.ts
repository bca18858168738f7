/** The functions for strings that the host calls. */
export {
  stringAdd,
  stringInt,
  stringLength,
  stringSet,
  stringSetExpiring,
  stringSetDigits,
  stringView,
  stringViewLength,
  stringViewPtr,
} from "./string";
export { stringAppend, stringSetPadded, stringSetRange } from "./string_edit";
export { stringRangeReply, stringReply, stringSumReply } from "./commands/strings";
export { stringDigest, stringIs } from "./string_compare";
export {
  bitmapCount,
  bitmapFind,
  bitmapSet,
  stringByte,
  stringCountBits,
  stringFindBit,
} from "./bitmap";
export { bitmapOp } from "./bitop";
export {
  bitfieldChange,
  bitfieldGet,
  bitfieldResult,
  bitfieldRoom,
  stringField,
} from "./bitfield";
export { stringRoom } from "./string_edit";
export {
  hllAdd,
  hllCheck,
  hllCount,
  hllCountReply,
  hllRegistersReply,
  hllToDense,
  hllUnionAdd,
  hllUnionBegin,
  hllUnionReply,
  hllUnionStore,
} from "./commands/hyperloglog";
export { hllSelfTest, hllSelfTestDetail } from "./commands/hyperloglog_selftest";
export { stringLimits } from "./lane_bits";
