/**
 * The ABI: every export of the core, flat; those of a type are in its folder.
 * Numbers only; only a host callback throws.
 */
import { addGenericKernels } from "./commands/lane_keys";
import { laneSlotsInit } from "./commands/lane_slots";
import { databasesInit } from "./keyspace/database";
import { emittedInit } from "./structures/dict/dict_scan";
import { effectsInit } from "./keyspace/effects_log";
import { setHasSlots } from "./keyspace/key_hash";
import { slotKeysInit } from "./keyspace/slot_keys";
import { slotStatesInit } from "./keyspace/slot_states";
import { subscriptionsInit } from "./keyspace/subscriptions";
import { undoInit } from "./keyspace/undo";
import { rdbInit } from "./rdb/out";

// This runs once, when the core is instantiated.
addGenericKernels();

/**
 * Sets the key space up, by slots if it is a cluster's; false when out of memory.
 * After `memoryInit`.
 */
export function coreInit(databases: u32, bySlots: bool): bool {
  setHasSlots(bySlots);
  if (bySlots && !(slotKeysInit() && slotStatesInit() && laneSlotsInit())) {
    return false;
  }
  return databasesInit(databases) && emittedInit() && undoInit() &&
    subscriptionsInit() && effectsInit() && rdbInit();
}

export {
  allocBuffer as alloc,
  blockBytes,
  externalBytes,
  free,
  memoryActive,
  memoryBufferMax,
  memoryCap,
  memoryDataFree,
  memoryDataMax,
  memoryExternal,
  memoryHeadroom,
  memoryInit,
  memoryLimitPages,
  memoryMarkTemporary,
  memoryPeak,
  memoryReserved,
  memoryNoteFailure,
  memoryTakeFailure,
  memoryNearLimit,
  memoryUsed,
  resizeBuffer as resize,
  usableSize,
} from "./base/memory";
export { memoryCounted, memoryTemporary, replyRoomBytes, resizeTemporary, temporaryLimits, workBegin, workEnd } from "./base/temporary";
export { keyWeight } from "./keyspace/key_weight";
export { snapshotSetReading } from "./keyspace/snapshot_reading";
export { memoryFailAfter } from "./base/memory_faults";
export { admitWrite, writeMayFail } from "./keyspace/admission";
export { memoryCheck } from "./base/_memory_check";
export {
  memoryDecay,
  memoryDirty,
  memoryDueBytes,
  memoryDueStart,
  memoryReleased,
} from "./base/decay";
export { memoryCensus, memoryClasses } from "./base/census";
export { setHashSeed, siphash } from "./base/siphash";
export { crc16, keySlot } from "./base/crc16";
export { crc32c } from "./base/crc32c";
export { laneLookForNoted, laneNoteKey, lookForKeysIn } from "./commands/lane_ahead";
export { crc64 } from "./base/crc64";
export { xxh3 } from "./base/xxh3";
export { digestClear, digestMix, digestMixNumber } from "./base/sha1";
export { digestWord, digestXor, digestXorDigest } from "./base/sha1";
export { isPlainNumber, plainSum, plainSumPtr } from "./base/plain_sum";
export { globMatch } from "./base/glob";
export { bytesCompare, bytesCopy, bytesEqual, bytesIndexOf } from "./base/bytes";
export {
  parsedI64,
  parsedU64,
  parseI64,
  parseU64,
  writeI64,
  writeU64,
} from "./base/number";
export { parsedF64, parseF64 } from "./base/float_parse";
export { writeF64, writeF64Fixed } from "./base/float_print";
export {
  lcsAEnd, lcsAStart, lcsBEnd, lcsBStart, lcsFree, lcsLength, lcsNextRange,
  lcsRun, lcsWrite,
} from "./base/lcs";
export {
  argLength,
  argPtr,
  frameAppend,
  frameBaseWord,
  frameClear,
  frameCount,
  frameDepth,
  framePop,
  framePush,
  frameReplace,
  frameSetCount,
  frameTrim,
} from "./resp/frame";
export { messageAppend, messageEncode } from "./resp/message";
export { frameLoad, frameRepeats, frameSave, frameSavedBytes, frameSaveTemporary } from "./resp/saved_frame";
export {
  parse,
  parseArgumentBytes,
  parseConsumed,
  parseError,
  parseNeeded,
  parsePassed,
  parserHeldBytes,
  parserReset,
  parserSetFlags,
  parserSetLimits,
} from "./resp/parser";
export {
  outputAppend,
  outputCapacity,
  outputClear,
  outputFlags,
  outputFree,
  outputGive,
  outputLength,
  outputMoveFrom, outputNew,
  outputRecover,
  outputSelect,
  outputSend,
  outputSelected,
  outputStart,
  outputSetLimit,
  outputTake,
  outputTakenLength,
  outputTakenStart,
  outputTrim,
  outputTruncate,
  outputWritten,
} from "./resp/output";
export {
  replyArray,
  replyAttribute,
  replyBigNumber,
  replyBoolean,
  replyBulk,
  replyBulkHeader,
  replyBulkI64,
  replyCrlf,
  replyDeferred,
  replyDeferredArray,
  replyDeferredMap,
  replyDeferredSet,
  replyDouble,
  replyDoubleText,
  replyError,
  replyInteger,
  replyIntegerF64,
  replyMap,
  replyNull,
  replyNullArray,
  replyOk,
  replyPong,
  replyProtocol,
  replyPush,
  replyQueued,
  replySet,
  replySetProtocol,
  replySimple,
  replyVerbatim,
} from "./resp/reply";
export { laneCommandLength } from "./commands/lane_common";
export { laneOnlySlot, laneSlots } from "./commands/lane_slots";
export { replyProtocolError } from "./resp/protocol_error";
export {
  frequency,
  idleSeconds,
  setAccessPolicy,
  holdExpiry,
  showExpired,
  isReplaying,
  setClock,
  setNoTouch,
} from "./keyspace/clock";
export { random32, randomSeed } from "./keyspace/random";
export {
  databaseExpiresOverhead,
  databaseKeys,
  databaseRandom,
  databaseResizeStep,
  databaseSwap,
  sparesBegin,
  sparesSwap,
  databaseVolatileKeys,
  databaseDict,
} from "./keyspace/database";
export {
  databaseBuckets,
  databaseChains,
  databaseIsResizing,
  databaseLeavingBytes,
  databaseOverhead,
} from "./keyspace/key_figures";
export {
  databaseFlush,
  retiredCount,
  retiredFree,
  sparesEnd,
} from "./keyspace/flush";
export { dictResizing } from "./structures/dict/dict";
export { emittedAt, emittedReset, emittedTotal, emittedWasLost } from "./structures/dict/dict_scan";
export {
  entryEncoding,
  entryFlags,
  entryKey,
  entryKeyLength,
  entryLru,
  entrySetLru,
  entryType,
} from "./keyspace/entry";
export { entryUsage } from "./keyspace/entry_value";
export {
  copyEntry,
  countLookup,
  deleteEntry,
  deleteKey,
  dropEntry,
  expireBatch,
  find,
  hitsCount,
  lookup,
  lookupsSet,
  missesCount,
  moveEntry,
  nextExpired,
  nextExpiry,
  statsReset,
} from "./keyspace/keyspace";
export {
  expiryOf,
  isExpired,
  removeExpiry,
  setExpiry,
} from "./keyspace/expiry";
export {
  expirySample,
  expirySampleLive,
  expirySampleStale,
} from "./keyspace/expiry_sample";
export { databaseInUseAfter } from "./keyspace/databases_in_use";
export { keysInAllTiers, keysInMemory, volatileKeysInAllTiers } from "./keyspace/key_counts";
export { localExpiries, noteExpiries } from "./keyspace/local_expiries";
export { databasesCheck, valuesCheck } from "./keyspace/check";
export {
  evictDb,
  evictMetBlessed,
  evictPick,
  evictReset,
  evictSetPolicy,
  evictUnsetPolicies,
} from "./keyspace/evict";
export {
  blessAs,
  blessedScan,
  blessedTotal,
  blessEntry,
  isBlessed,
  unblessEntry,
} from "./keyspace/blessed";
export { databaseBlessedUsage } from "./commands/blessed_usage";
export { blessedRead, blessedWrite } from "./rdb/blessed";
export { blessedReply } from "./commands/blessed";
export { dirtyAdd, dirtyCount, entryChanged, touched } from "./keyspace/touched";
export {
  changeLogEvent, changeLogHasLostKeys, changeLogIsPending, changeLogListen,
  changeLogNext, changeLogRelease, observedAppend, observedIsTentative,
} from "./keyspace/change_log";
export {
  subscriptionAddPrefix, subscriptionAddType, subscriptionFree,
  subscriptionSkipElements, subscriptionTakeReset,
  subscriptionNew, subscriptionsHaveResets, subscriptionsLink,
} from "./keyspace/subscriptions";
export {
  observedAppendEmitted, observedAppendStored, observedRead, observedRelease,
} from "./commands/observers";
export { sizesBegin, sizesCount } from "./keyspace/sizes";
export { undoBegin, undoIsOpen, undoMark } from "./keyspace/undo";
export { undoCommit, undoRollback } from "./keyspace/undo_apply";
export {
  feedAppend,
  feedCut,
  feedData,
  feedDrop,
  feedFree,
  feedLength,
  feedNew,
  feedSelected,
  feedUnselect,
  feedWrite,
} from "./keyspace/effects_feed";
export {
  effectArgument,
  effectAudience,
  effectBegin,
  effectEnd,
  effectDb,
  effectFrame,
  effectStart,
  effectsCount,
  effectsData,
  effectRemoval,
  effectsFailed,
  effectsFor,
  effectsLength,
  effectsRecord,
  effectsReset,
  effectsTruncate,
} from "./keyspace/effects_log";
export { interestCountKey, interestCountPrefix, interestGuard, interestRemoveKeys, interestRoom } from "./keyspace/interest";
export { kernelClose, kernelIsRemoving } from "./commands/kernels";
export { laneExpiryHeard } from "./commands/lane_common";
export { laneDetour, laneMode } from "./commands/lane_gate";
export { rightsAllow, rightsRoom } from "./commands/rights";
export { shapeSet } from "./commands/shapes";
export { nameAdd, nameContainer, nameFind } from "./commands/names";
export {
  laneAbort,
  laneRewind,
  laneCallsOf,
  laneInput,
  laneLimits,
  laneReplyBytes,
  laneReplyMax,
  laneNext,
  laneReport,
  laneReset,
  laneResume,
  laneRunQueued,
  laneState,
  laneTurn,
} from "./commands/lane";
export { laneExpectMisses } from "./commands/lane_misses";
export {
  coldArrived, coldBegin, coldGravesBytes, coldHolds, coldIsLost,
  coldIsStored, coldKeys, coldNextSpace, coldReset, coldSlots, coldSpace,
  coldIsEstimated, coldSetEstimated, coldVolatileKeys,
} from "./keyspace/cold";
export {
  coldDelete,
  coldDiscard,
  coldDrop,
  coldEvict,
  coldEvictAll,
  coldKey,
  coldRoom,
  coldTakeUnread,
  coldWants,
} from "./keyspace/cold_fetch";
export {
  defragBegin,
  defragEnd,
  defragHits,
  defragKeyHits,
  defragKeyMisses,
  defragMisses,
  defragStatsReset,
  defragStep,
} from "./keyspace/defrag";
export { attemptRun } from "./base/attempt";
export { pagingRun } from "./keyspace/paging";
export { pagesBytes, pagesEvictAll, pagesSetBudget, pagesTidy } from "./paged/evict";
export { pagingProbe, pagingProbed } from "./keyspace/paging_probe";
export { pageRoom } from "./paged/pool";
export { consolidationAbort, consolidationStep } from "./keyspace/consolidation";
export { pageAheadKey, pagesAhead, pagesOfChain } from "./paged/read_ahead";
export {
  pagedAbort, pagedFreedCount, pagedFreedData, pagedFreedReset, pagedNextId, pagedValues, pagedWorkBegin,
  pagesBegin, pagesChangedBytes, pagesConfigure, pagesCount, pagesSwapped,
} from "./paged/value";
export { coldSeed, storedType } from "./keyspace/cold_value";
export { coldReload } from "./keyspace/cold_reload";
export { coldAccessResize } from "./keyspace/cold_access";
export {
  entryPagedBytes, storedEvictionScore, storedIsCold, storedMatches, storedNameMatches,
} from "./commands/stored_keys";
export {
  storedRecord, storedRecordsBegin, storedRecordsData, storedRecordsEnd,
  storedRecordsLength,
} from "./rdb/stored_record";
export { storedViewClose, storedViewLeave, storedViewOpen, storedViewRecord, storedViewWrite } from "./rdb/stored_view";
export { commandsBegin as snapshotUnselect } from "./rewrite/record";
export { storedCommands } from "./rewrite/stored_commands";
export { effectPlaces, effectsOfSlots } from "./commands/effect_slots";
export { keysReply, scanFilter, scanReply, scanRun } from "./commands/keys";
export {
  hiddenKeys, patternSlot, slotBytes, slotKeys, slotKeysAddTo,
} from "./commands/slots";
export {
  entryIsStill, slotStates, slotStatesChanged,
} from "./keyspace/slot_states";
export { slotChangedSince, slotVersionsTick, slotVersionsTouchAll } from "./keyspace/slot_versions";
export { epochsRenew } from "./keyspace/epochs";
export * from "./types/registry";
export { typeSetForms } from "./types/table";
export { elementCount, elementDigest, elementNamesScan, hasNamedElements, valueDigest } from "./types/digest";
export { elementNamesData, elementNamesFree, elementNamesLength } from "./types/digest";
export { pieceBegin, pieceReset, pieceHasMore, pieceIsFull } from "./base/digest_piece";
export { pieceLast, pieceNext, pieceNextSequence } from "./base/digest_piece";
export { peekClose, peekIsDocumentText, peekOpen } from "./keyspace/peek";
export { kernelCount, kernelName, kernelNameLength } from "./commands/kernels";
export { valuePtr } from "./keyspace/entry";
export { undoReserve } from "./keyspace/undo";
export {
  lpAppend,
  lpBytes,
  lpCount,
  lpDelete,
  lpDeleteRange,
  lpFind,
  lpFirst,
  lpInsertAfter,
  lpInsertBefore,
  lpLast,
  lpNew,
  lpNext,
  lpPrepend,
  lpPrev,
  lpReplace,
  lpSeek,
  lpValidate,
  lpView,
  lpViewLength,
  lpViewPtr,
} from "./structures/listpack";
export {
  sortCount,
  sortEnd,
  sortKeep,
  sortKey,
  sortKeyLength,
  sortLength,
  sortLoad,
  sortPtr,
  sortReply,
  sortRun,
  sortScore,
  sortScores,
  sortWeigh,
  sortWeighFailed,
  sortWeight,
} from "./commands/sort";
export { lz4DecompressLinked } from "./base/lz4";
export { lzfCompress, lzfDecompress } from "./base/lzf";
export {
  fieldExpiresAny,
  memberExpiresAny,
  fieldExpiresCount,
  fieldExpiresNext,
  fieldExpiresPostpone,
} from "./keyspace/field_expires";
export { featureWasUsed } from "./keyspace/features";
export {
  dump,
  dumpData,
  dumpDone,
  dumpPagedBytes,
  dumpPagedUsage,
  dumpSpill,
  dumpSpillDone,
} from "./rdb/dump";
export {
  payloadIsSound,
  payloadMeasure,
  restoreDecode,
  restoreDecodeSegments,
  restoreDocument,
  restoreDrop,
  restoreIsDocument,
  payloadAppend,
  payloadForget,
  restorePartsAdd,
  restorePartsBegin,
  restorePartsEnd,
  restoreStore,
} from "./rdb/payload";
export { rdbCompress } from "./rdb/out";
export { rdbExportModuleDocuments } from "./rdb/record";
export { documentRefuse, rdbProblem, rdbProblemSubject } from "./rdb/problem";
export { rdbOutData, rdbOutLength, rdbOutReset } from "./rdb/out";
export {
  loadAbandon,
  loadBegin,
  loadConsumed,
  loadDatabase,
  loadedDocument,
  loadedExpired,
  loadedKeys,
  loadEnd,
  loadIsWithinValue,
  loadModuleType,
  loadName,
  loadNameLength,
  loadParts,
  loadPartsLength,
  loadStep,
  rdbText,
  rdbTextLength,
} from "./rdb/load";
export {
  extractConsumed, extractData, extractDataLength, extractExpiryMs, extractFrequency,
  extractIdleSeconds, extractIsBlessed, extractNext,
} from "./rdb/extract";
export { payloadIsDocument, payloadToString } from "./rdb/extract_payload";
export { loadFromValkey } from "./rdb/dialect";
export { loadCutSegment, loadIsWhole, loadWanted, measureSegment } from "./rdb/measure";
export {
  snapshotBegin,
  snapshotDone, snapshotEnd, snapshotHasViews, snapshotKept, snapshotPrefer, snapshotStep,
  snapshotStepLarge, snapshotTotal,
} from "./keyspace/snapshot";
export { replyBulkRoom } from "./resp/reply";
export { frameRoom, scriptCall, scriptReply } from "./commands/script_call";
export { scriptIsOverLimit } from "./commands/script_memory";
export {
  scriptBegin, scriptDirtyRestore, scriptEffectsMark, scriptEnter, scriptLeave,
  scriptLookupsRestore, scriptMark,
} from "./commands/script_run";
export { rdbVerified, rdbVerifiedReset } from "./rdb/packs";
export { undoRelease } from "./keyspace/undo_apply";
export { effectsAreLarge } from "./keyspace/effects_log";
export { undoCompact } from "./keyspace/undo_compact";
export * from "./tier/exports";
export { scratchFreeAll } from "./paged/scratch";
export { undoResume, undoSuspend } from "./keyspace/undo";
export { coldDropSurplus } from "./keyspace/cold_surplus_drop";
export { surplusBegin, surplusEnd } from "./keyspace/cold_surplus";
export { outputBound, outputExpect, outputIsSpent, outputUnbound } from "./resp/output";
export { memoryIsOverBudget } from "./paged/evict";
