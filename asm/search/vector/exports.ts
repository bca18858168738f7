/** The search module's exports for vector fields, which `src/search/vector` calls. */
export {
  vectorsAreLinked,
  vectorsCount,
  vectorsDocumentCount,
  vectorsFree,
  vectorsHas,
  vectorsInput,
  vectorsInsertionEffort,
  vectorsNew,
  vectorsNodeBytes,
  vectorsOpen,
  vectorsPut,
} from "./field";
export {
  vectorsDistance,
  vectorsIdEnd,
  vectorsQuery,
  vectorsScan,
  vectorsTraverse,
} from "./query";
