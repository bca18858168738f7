/**
 * Queries of clients that have not logged in.
 *
 * As in Redis, such a client may send ten arguments of 16 KiB, which no AUTH
 * needs: thousands of them could fill the memory without a password. So all of
 * them together may hold no more than a few long queries; short ones always may.
 */

import {
  LOGIN_QUERIES_BYTES_MAX,
  LOGIN_QUERY_BYTES_FREE,
} from "../../base/limits.ts";
import { ByteTally } from "./byte_tally.ts";

/** Limits the memory of those queries together. It counts the ones that are not short. */
export class LoginQueries extends ByteTally {
  /** Whether the query of a client may become so long; forgets it if it may not. */
  admits(owner: object, bytes: number): boolean {
    this.remove(owner);
    return bytes <= LOGIN_QUERY_BYTES_FREE ||
      this.put(owner, bytes, LOGIN_QUERIES_BYTES_MAX);
  }
}
