/** The functions for JSON documents that the host calls. */
export { jsonCount, jsonText } from "./json";
export { jsonReplace, jsonStore } from "./write";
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
export { jsonPagesFill } from "./paged_fill";
export { jsonPagesText } from "./paged_text";
export {
  jsonProblem,
  jsonProblemOffset,
  outputAddByte as jsonInputAddByte,
  outputAddJson as jsonInputAdd,
  outputReset as jsonInputReset,
  outputTake as jsonInputTake,
} from "./canonical";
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
  jsonTextSpliceFrom,
} from "./rope";
export { jsonMentions, jsonSeek, jsonSeekCommas } from "./scan";
