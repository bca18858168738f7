/** The ways in which an attempt at a cross-shard transaction ends without a commit. */

import {
  TRANSACTION_BYTES_MAX,
  TRANSACTION_MS_MAX,
} from "../../base/limits.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";

export const TOO_LARGE =
  `ERR The cross-shard transaction exceeds the limit of ${
    TRANSACTION_BYTES_MAX / 2 ** 20
  } MiB and was rolled back`;

export const TOO_SLOW = `ERR The cross-shard transaction exceeds the limit of ${
  TRANSACTION_MS_MAX / 1000
} seconds and was rolled back`;

export const CANCELLED = "ERR The transaction was cancelled and rolled back";

export const NOT_SERVING =
  "CLUSTERDOWN The node that serves the keys is not available";

/** Pipelines then run one command after another, batches one by one, and transactions again. */
export const HAS_WAITER = "TRYAGAIN A blocked client waits for one of the keys";

/** The time is up, and most of it was spent waiting. */
export const BLOCKED =
  "BUSY The cross-shard transaction waited too long for locked keys or for a shard's reply, and was rolled back";

/** Nothing has changed, and another attempt may succeed. The message is an error text. */
export class Retry {
  /** @param status after a conflict with another transaction's lock, the next attempt need not wait */
  constructor(
    readonly message: string,
    readonly status: "retry" | "conflict" = "retry",
  ) {}
}

/** Nothing has changed, and the client gets the message as an error. */
export class Refusal extends Error {
  override readonly name = "Refusal";
}

/** Whether nothing has changed, and the client gets an error. */
export function isFailure(error: unknown): error is Error {
  return error instanceof Refusal || error instanceof OutOfMemory;
}

/** A node has not answered a write, or the decider the request to commit (T10). */
export class OutcomeUnknown extends Error {
  override readonly name = "OutcomeUnknown";
}
