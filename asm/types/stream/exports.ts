/** Everything about streams that the host calls. */
export {
  streamBoundParse,
  streamIdClearStart,
  streamIdIsBelowStart,
  streamIdIsMax,
  streamIdIsZero,
  streamIdParse,
  streamIdParseLax,
  streamIdParseNew,
  streamIdReply,
  streamIdText,
} from "./commands/ids";
export {
  streamHasAfter,
  streamIdBeforeLast,
  streamIdLast,
  streamRangeAfter,
  streamRangeAll,
  streamRangeReply,
  streamReadReply,
} from "./commands/reply";
export { streamBudgetBegin, streamBudgetHasRoom } from "./commands/budget";
export {
  streamAdd,
  streamCount,
  streamCreate,
  streamDeleteIds,
  streamIdFirst,
  streamIdsValid,
  streamSetId,
  streamTouched,
  streamTrimTo,
} from "./commands/write";
export {
  streamHasId,
  streamHasProducerLimits,
  streamIidIs,
  streamIidLength,
  streamIidOfFields,
  streamIidPtr,
  streamProducerFigures,
  streamProducerFind,
  streamProducerNote,
  streamProducerRepeats,
  streamProducersSet,
} from "./commands/producers";
export {
  keptMost as streamProducerMaxSize,
  keptSeconds as streamProducerSeconds,
  streamProducerLimits,
} from "./producers";
export { effectsGiveBack, streamGiveBack, streamHasNamelessConsumer } from "./commands/nack";
export { effectDepartures } from "./commands/effects";
export { departuresBegin } from "./departures";
export { streamDeleteReferenced } from "./commands/references";
export {
  streamAck,
  streamConsumerCreate,
  streamConsumerFind,
  streamConsumerIsNew,
  streamConsumerRemove,
  streamGroupCreate,
  streamGroupFind,
  streamGroupGoOnWaiting,
  streamGroupHasNew,
  streamGroupIdleIn,
  streamGroupRead,
  streamGroupVisit,
  streamGroupRemove,
  streamGroupSetId,
  streamReadAtMost,
} from "./commands/groups";
export {
  streamAutoClaim,
  streamClaim,
  streamClaimantIsNew,
  streamPendingRange,
  streamPendingSummary,
} from "./commands/claim";
export {
  streamInfo,
  streamInfoConsumers,
  streamInfoFull,
  streamInfoGroups,
} from "./commands/info";
export { streamOf } from "./layout";
export { streamLimits, streamTrimLimit } from "./node";
export { streamCheck } from "./check";
