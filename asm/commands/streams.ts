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
} from "./stream_ids";
export {
  streamHasAfter,
  streamIdBeforeLast,
  streamIdLast,
  streamRangeAfter,
  streamRangeAll,
  streamRangeReply,
} from "./stream_reply";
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
} from "./stream_write";
export {
  streamHasId,
  streamIidIs,
  streamIidLength,
  streamIidOfFields,
  streamIidPtr,
  streamProducerFigures,
  streamProducerFind,
  streamProducerNote,
  streamProducerRepeats,
  streamProducersSet,
} from "./stream_producers";
export { streamProducerLimits } from "../types/stream/producers";
export { effectsGiveBack, streamGiveBack, streamHasNamelessConsumer } from "./stream_nack";
export { effectDepartures } from "./stream_effects";
export { departuresBegin } from "../types/stream/departures";
export { streamDeleteReferenced } from "./stream_references";
export {
  streamAck,
  streamConsumerCreate,
  streamConsumerFind,
  streamConsumerIsNew,
  streamConsumerRemove,
  streamGroupCreate,
  streamGroupFind,
  streamGroupHasNew,
  streamGroupIdleIn,
  streamGroupRead,
  streamGroupVisit,
  streamGroupRemove,
  streamGroupSetId,
  streamReadAtMost,
} from "./stream_groups";
export {
  streamAutoClaim,
  streamClaim,
  streamClaimantIsNew,
  streamPendingRange,
  streamPendingSummary,
} from "./stream_claim";
export {
  streamDigestLength,
  streamDigestNext,
  streamDigestPtr,
  streamDigestStart,
  streamInfo,
  streamInfoConsumers,
  streamInfoFull,
  streamInfoGroups,
} from "./stream_info";
export { streamLimits, streamTrimLimit } from "../types/stream/node";
