/** Replies as they came, looked into where that is needed. */

import { fromBytes, toText } from "../../../../base/byte_string.ts";
import { elementsOf } from "../../../../base/reply_scanner.ts";

const ERROR = 0x2d;
const BULK = 0x24;
const NEW_LINE = 10;
const LINE_END_BYTES = 2;

export function isError(reply: Uint8Array): boolean {
  return reply[0] === ERROR;
}

/** Text of an error, a simple string or a number. */
export function lineOf(reply: Uint8Array): string {
  return toText(fromBytes(reply.subarray(1, reply.length - LINE_END_BYTES)));
}

/** Contents of a bulk string; undefined if it is null, or none. */
export function bulkOf(reply: Uint8Array): Uint8Array | undefined {
  if (reply[0] !== BULK || reply[1] === ERROR) return undefined;
  return reply.subarray(
    reply.indexOf(NEW_LINE) + 1,
    reply.length - LINE_END_BYTES,
  );
}

/**
 * The first error among the replies that EXEC passes on, or of EXEC itself. A
 * transaction that has not been run is an error, too.
 */
export function errorWithin(reply: Uint8Array): string | undefined {
  if (isError(reply)) return lineOf(reply);
  const elements = elementsOf(reply);
  if (elements === undefined) return "the transaction was not run";
  const error = elements.find(isError);
  return error === undefined ? undefined : lineOf(error);
}
