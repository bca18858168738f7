/**
 * The login by which nodes, and `aikv-cluster`, use a node's client port whatever its users
 * are. The catalog holds only hashes, so nobody could tell them a new password.
 */

import { hmacSha256Hex } from "../../base/sha256.ts";

/** No user's name has a space. Redis has the same for its nodes. */
export const NODE_USER = "internal connection";

/** It does not reveal the secret, which also opens the cluster bus. */
export function nodePassword(secret: Uint8Array): string {
  return hmacSha256Hex(secret, "aikv node login");
}
