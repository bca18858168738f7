/** The functions for sets that the host calls. */
export {
  setAddArguments, setAddSome, setCard, setHas, setRemove, setRemoveArguments,
} from "./set";
export { setLimits } from "./member";
export {
  setEachBegin, setEachNext, setMemberLength, setMemberPtr,
} from "./each";
export {
  setPopReply, setRandom, setRandomDistinctReply, setRandomReply,
} from "./random";
export {
  setDiffReply, setDiffStore, setInterCount, setInterReply, setInterStore,
  setOperand, setOperandsReset, setUnionReply, setUnionStore,
} from "./algebra";
export {
  setDiffCount, setUnionCount, setUnionEstimate,
} from "./count";
export {
  setHasReply,
  setMembersReply,
  setScanReply,
  setScanRun,
} from "./commands/sets";
export { setAllowExpiry, setHasHadExpiry } from "./timed";
