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
export { jsonEdited, jsonEditedBytesMax, jsonPending, jsonReplace, jsonStore } from "./json_edit";
export { decodedIsCbor } from "./rdb_decode";
export {
  jsonFindRank,
  jsonFirstRank,
  jsonFragmentBytes,
  jsonInsertElement,
  jsonMemberAt,
  jsonMemberLength,
  jsonPages,
  jsonPagesDrop,
  jsonPagesNew,
  jsonPagesReplace,
  jsonPagesStore,
  jsonPagesTextLength,
  jsonPagesTouch,
  jsonPagingBytes,
  jsonPutMember,
  jsonRemoveMembers,
  jsonReplaceMember,
} from "./paged";
export { jsonPagesText } from "./paged_text";
export { jsonCanonicalize, jsonUncheckedCount, jsonUncheckedLength, jsonUncheckedPtr } from "./canonical";
export { jsonSeek, jsonSeekCommas, jsonSeekName, jsonTextSplice } from "./scan";
