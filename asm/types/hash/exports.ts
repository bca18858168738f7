/** The functions for hashes that the host calls. */
export {
  hashAdd, hashAllowExpiry, hashCount, hashDropField, hashExpireField,
  hashFieldExpiry, hashFind, hashFoundView, hashPersistField, hashSet, hashTake,
  hashValueLength, hashValuePtr,
} from "./hash";
export { hashLimits } from "./limits";
export { hashDropDue, hashDueField } from "./due";
export {
  hashNameLength, hashNamePtr, hashEachName, hashEachNext, hashEachBegin,
  hashEachValue, hashEachWhen,
} from "./each";
export {
  hashAllReply, hashDeleteArguments, hashGetArguments, hashGetReply,
  hashRandomDistinct, hashRandomMany, hashRandomReply, hashScanReply,
  hashPackedBytes, hashScanRun, hashSetArguments, hashSetPairs, hashSumReply,
  hashTimesReply,
} from "./commands/hashes";
export { hashGetDelete } from "./commands/take";
export { fieldExpiresCheck, hashCheck } from "./check";
