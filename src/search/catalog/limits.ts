/** Limits of indexes. docs/reference/limits.md lists them. */

export const INDEXES_MAX = 1000;
export const FIELDS_MAX = 1024;
export const TEXT_FIELDS_MAX = 128;
export const PREFIXES_MAX = 1024;
/** All definitions, synonyms, aliases and dictionaries together. Every change copies part of them. */
export const CATALOG_BYTES_MAX = 4 * 1024 * 1024;
/** The same in a cluster, where they are one value in the cluster store. */
export const CLUSTER_CATALOG_BYTES_MAX = 512 * 1024;
/** A hash that a query returns whole. */
export const DOCUMENT_BYTES_MAX = 256 * 1024 * 1024;
