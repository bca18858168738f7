/** Indexes of vector fields: FLAT and HNSW (decision 0079). */

export { componentBytes } from "./codes.ts";
export type { Filter, Neighbor, VectorReader } from "./vector_search.ts";
export { checkNeighborCount } from "./vector_search.ts";
export { VectorIndex } from "./vector_index.ts";

/** The most components of a vector. */
export const VECTOR_DIMENSION_MAX = 32768;
/** The greatest `M` of an HNSW field. */
export const VECTOR_M_MAX = 4096;
/** The most vectors of one document in one field. */
export const DOCUMENT_VECTORS_MAX = 4096;
