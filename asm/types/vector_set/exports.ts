/** All of the ABI that is about vector sets (types/registry.ts). */
export { vectorSetCheck } from "./check";
export {
  vectorDimension,
  vectorOfElement,
  vectorParse,
  vectorProject,
} from "./commands/given";
export {
  vectorSetAdd,
  vectorSetCreate,
  vectorSetPutAttributes,
  vectorSetRemove,
} from "./commands/write";
export {
  vectorSetAttributesCount,
  vectorSetAttributesReply,
  vectorSetCount,
  vectorSetDimension,
  vectorSetHas,
  vectorSetInputDimension,
  vectorSetLastId,
  vectorSetLevel,
  vectorSetLinksReply,
  vectorSetM,
  vectorSetQuantisation,
  vectorSetRandomManyReply,
  vectorSetRandomReply,
  vectorSetRangeReply,
  vectorSetUid,
  vectorSetVectorReply,
} from "./commands/reply";
export {
  vectorSearchAccept,
  vectorSearchBegin,
  vectorSearchEnd,
  vectorSearchReply,
  vectorSearchRun,
  vectorSearchTextLength,
  vectorSearchTextPtr,
} from "./commands/search";
export { vectorSetTotal } from "./vector_set";
export { matrixIsSkipped, matrixSkip } from "./rdb_matrix";
