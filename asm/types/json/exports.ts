/** The functions for JSON documents that the host calls. */
export {
  jsonBytes,
  jsonCount,
  jsonDropText,
  jsonDropTree,
  jsonExpanded,
  jsonHandle,
  jsonIsEdited,
  jsonNew,
  jsonOffer,
  jsonPackUpTo,
  jsonRecorded,
  jsonRetired,
  jsonSetText,
  jsonText,
  jsonTextFree,
  jsonTextLength,
  jsonTextNew,
  jsonTotalBytes,
  jsonTreeBytes,
  jsonUndone,
  jsonUnpackedBytes,
  jsonWithdraw,
} from "./json";
export { jsonEdited, jsonPending, jsonReplace, jsonStore } from "./json_edit";
export { decodedIsCbor } from "./rdb_decode";
