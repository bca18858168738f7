/** One reply made of those of several shards. They are complete, and RESP. */

import { assert } from "../../base/assert.ts";
import { concatenated, fromBytes, toBytes } from "../../base/byte_string.ts";
import { elementsOf, isError, ReplyError } from "../../base/resp/replies.ts";
import type { Joining } from "../../framework/forwarding_policy.ts";

/** The number that a reply is. */
export function numberOf(reply: Uint8Array): number {
  const text = fromBytes(reply);
  if (/^:-?\d+\r\n$/.test(text)) return Number(text.slice(1, -2));
  throw new ReplyError("expected an integer reply");
}

/** The elements of a reply that must be an array. */
export function elements(reply: Uint8Array): Uint8Array[] {
  const found = elementsOf(reply);
  if (found === undefined) throw new ReplyError("expected an array reply");
  return found;
}

/** A reply that is an array of these elements. */
export function arrayOf(pieces: readonly Uint8Array[]): Uint8Array {
  return concatenated([toBytes(`*${pieces.length}\r\n`), ...pieces]);
}

/** A reply that is this number. */
export function integer(value: number): Uint8Array {
  return toBytes(`:${value}\r\n`);
}

/** A reply that is an error, which begins with its code. */
export function errorReply(text: string): Uint8Array {
  return toBytes(`-${text.replace(/[\r\n]/g, " ")}\r\n`);
}

/** Joins the replies of at least one shard; the first error counts for all. */
export function join(
  replies: readonly Uint8Array[],
  joining: Joining,
): Uint8Array {
  assert(replies.length > 0, "no replies to join");
  const error = replies.find(isError);
  if (joining === "any") {
    // An idle shard must not hide why another one cannot end its script.
    return replies.find((reply) => !isError(reply)) ??
      replies.find((reply) => !fromBytes(reply).startsWith("-NOTBUSY")) ??
      error!;
  }
  if (error !== undefined) return error;
  switch (joining) {
    case "first":
      return replies[0];
    case "sum":
      return integer(replies.reduce((sum, reply) => sum + numberOf(reply), 0));
    case "least":
      return integer(Math.min(...replies.map(numberOf)));
    case "elements":
      return arrayOf(replies.flatMap(elements));
    case "least of each": {
      const columns = replies.map((reply) => elements(reply).map(numberOf));
      const least = (at: number) => Math.min(...columns.map((one) => one[at]));
      return arrayOf(columns[0].map((_, at) => integer(least(at))));
    }
  }
}
