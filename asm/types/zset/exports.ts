/** The functions for sorted sets that the host calls. */
export {
  zsetAdd,
  zsetCount,
  zsetFind,
  zsetFoundScore,
  zsetRemove,
  zsetRemoveRange,
} from "./edit";
export { zsetLimits } from "./limits";
export {
  lexParse,
  zsetBefore,
  zsetHasOneScore,
  zsetLexRange,
  zsetRangeCount,
  zsetRangeStart,
  zsetRank,
} from "./range";
export { boundIsExclusive, boundParse, boundScore } from "./score";
export {
  combineAdd,
  combineCommon,
  combineFree,
  combineLength,
  combineReset,
  combineRun,
} from "./combine";
export { zsetCheck } from "./check";
export { inputAccepts } from "./input";
export { storeResult as combineStore, zsetStoreRange } from "./store";
export {
  walkElementScore,
  walkFrom,
  walkMemberLength,
  walkMemberPtr,
  walkNext,
} from "./walk";
export {
  combineReply,
  geoaddScores,
  zaddAdded,
  zaddProcessed,
  zaddRun,
  zaddScore,
  zaddScoreAt,
  zaddScores,
  zaddUpdated,
  zmscoreReply,
  zrangeReply,
  zrankReply,
  zremRun,
  zscanReply,
  zscanRun,
  zscoreReply,
} from "./commands/zsets";
export {
  zmoveChanged,
  zmoveLength,
  zmoveMembers,
  zmoveNext,
  zmovePtr,
  zmoveRange,
  zmoveReply,
  zmoveScore,
} from "./commands/move";
export {
  geoDecode,
  geoIsValid,
  geoLatitude,
  geoLongitude,
} from "./geo/hash";
export {
  geoResultCount,
  geoResultDistance,
  geoResultScore,
  geoResultsReset,
  geoResultsSort,
} from "./geo/results";
export { geodistReply, geohashReply, geoposReply, geoResultsReply } from "./geo/reply";
export {
  geoSearch,
  geoSearchPolygon,
  geoStoreAdd,
  geoStoreBegin,
  geoStoreEnd,
} from "./geo/search";
