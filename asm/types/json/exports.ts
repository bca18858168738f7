/** The functions for JSON documents that the host calls. */
export {
  jsonBytes,
  jsonHandle,
  jsonOffer,
  jsonRecorded,
  jsonRetired,
  jsonTotalBytes,
  jsonUndone,
  jsonWithdraw,
} from "./json";
export { jsonEdited, jsonPending, jsonStore } from "./json_edit";
export { decodedIsCbor } from "./rdb_decode";
