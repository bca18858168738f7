/**
 * The version of AiKv itself. `package.json`, the chart and the manual cannot import it,
 * so tests/unit/docs/version_test.ts checks their copies.
 */
export const AIKV_VERSION = "0.7.0";

/**
 * The Redis version whose commands and replies AiKv offers. Clients read it in
 * `INFO` and `HELLO` to decide which features they may use, so it is never
 * AiKv's own version. Some begin to use later commands at 8.10, of which AiKv
 * has not all.
 */
export const REDIS_VERSION = "8.8.0";

/** The Valkey whose snapshots AiKv reads; a master writes what its replica's version knows. */
export const VALKEY_VERSION = "9.1.0";

/** The server that clients and scripts are told that this is. */
export const SERVER_NAME = "redis";
