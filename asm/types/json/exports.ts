/** The functions for JSON documents that the host calls. */
export { jsonCount, jsonText } from "./json";
export { jsonReplace, jsonStore } from "./write";
export { decodedIsCbor } from "./rdb_decode";
export {
  jsonFindRank,
  jsonFirstRank,
  jsonFragmentBytes,
  jsonHasLongStrings,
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
export { jsonPagesFill } from "./paged_fill";
export { jsonPagesText } from "./paged_text";
export { jsonParse, jsonWasDeclined } from "./canonical";
export {
  jsonPieceEnd,
  jsonPieceStart,
  jsonStringLength,
  jsonTextAt,
  jsonTextLength,
  jsonTextOf,
  jsonTextRead,
  jsonTextRelease,
  jsonTextRetain,
  jsonTextSplice,
} from "./rope";
export { jsonMentions, jsonSeek, jsonSeekCommas } from "./scan";
