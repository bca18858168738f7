/** Names of keys in the cluster's store. docs/internals/formats/cluster-store.md says what they hold. */

/** The document of a cluster. */
export const clusterKey = (cluster: string) => `${CLUSTER_PREFIX}${cluster}`;
/** The record of a shard: its leader, and the copies in sync (src/cluster/election/record.ts). */
export const shardKey = (shard: string) => `${SHARD_PREFIX}${shard}`;
/** Slots of which a shard may have keys that are to go (src/cluster/slot_migration/node/left_overs.ts). */
export const leftOversKey = (shard: string) => `left-overs/${shard}`;
/** Imports that a shard was asked for, by their ids (src/cluster/slot_migration/node/stored_orders.ts). */
export const importsPrefix = (shard: string) => `imports/${shard}/`;
/** The definitions of a cluster's search indexes (src/search/node/cluster_catalog.ts). */
export const searchKey = (cluster: string) => `search/${cluster}`;
/** The entries of a cluster's catalog (src/cluster/catalog/entries.ts). */
export const catalogPrefix = (cluster: string) => `catalog/${cluster}/`;
/** Facts that a node publishes of itself. */
export const nodeKey = (node: string) => `${NODE_PREFIX}${node}`;
/** Present as long as the node keeps a lease alive; holds the formats that it reads. */
export const aliveKey = (node: string) => `${ALIVE_PREFIX}${node}`;

export const CLUSTER_PREFIX = "cluster/";
/** Before the id of a cluster: the base of a document that is stored as a delta. */
export const BASE_PREFIX = "cluster-base/";
export const SHARD_PREFIX = "shard/";
export const NODE_PREFIX = "node/";
export const ALIVE_PREFIX = "alive/";

/** The version of the store's keys, as a number; absent for version 1. */
export const STORE_FORMAT_KEY = "store-format";
