/** The functions for lists that the host calls. */
export {
  listCreate,
  listDrop,
  listExpect,
  listHeld,
  listHeldLength,
  listHold,
  listInsert,
  listLengthOf,
  listPush,
  listRelease,
  listRemove,
  listSet,
  listStore,
  listTrim,
} from "./list";
export {
  listDataBytes,
  listDepthOf,
  listFillOf,
  listNodesOf,
  listSavedBytes,
  listWalk,
  listWalkLength,
  listWalkNext,
  listWalkPtr,
} from "./figures";
export { listCarried, listCarry, listLeave } from "./carry";
export { listCheck } from "./check";
export { listConfigure, listSetLarge } from "./limits";
export { listPositionsReply, listReply } from "./commands/lists";
