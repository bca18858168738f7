/** Indexes of vector fields: FLAT and HNSW (decision 0079). */

export { Codes } from "./codes.ts";
export { DocumentSet, type Filter } from "./filter.ts";
export {
  checkNeighborCount,
  type Neighbor,
  VectorSearch,
} from "./vector_search.ts";

/** The most components of a vector. */
export const VECTOR_DIMENSION_MAX = 32768;
/** The greatest `M` of an HNSW field. */
export const VECTOR_M_MAX = 4096;
/** The most vectors of one document in one field. */
export const DOCUMENT_VECTORS_MAX = 4096;
