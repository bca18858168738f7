/** Complete replies of participants, as byte strings. */

import { assert } from "../../../base/assert.ts";
import { BULK, CR, LINE_END_BYTES, ZERO } from "../../../base/resp/encoder.ts";

export const OK = "+OK\r\n";

export function isError(reply: string): boolean {
  return reply[0] === "-" || reply[0] === "!";
}

export function isNull(reply: string): boolean {
  return reply[0] === "_" || (reply[1] === "-" && "$*".includes(reply[0]));
}

export function errorReply(text: string): string {
  return `-${text.replace(/[\r\n]/g, " ")}\r\n`;
}

export function nullArrayReply(protocol: number): string {
  return protocol === 3 ? "_\r\n" : "*-1\r\n";
}

/** The rest of the first line: a status, an error, a number or a length. */
export function lineOf(reply: string): string {
  return reply.slice(1, reply.indexOf("\r"));
}

/** Everything after the first line: the elements of an array or a map. */
export function bodyOf(reply: string): string {
  return reply.slice(reply.indexOf("\n") + 1);
}

/** The bytes of a bulk string; undefined for null. */
export function bulkOf(reply: string): string | undefined {
  return isNull(reply) ? undefined : bodyOf(reply).slice(0, -2);
}

/** The elements of an array that has no aggregates, each as a reply. */
export function elementsOf(reply: string): string[] {
  assert(reply[0] === "*", "expected an array reply");
  const elements: string[] = [];
  for (let at = reply.indexOf("\n") + 1; at < reply.length;) {
    const end = elementEnd(reply, at);
    elements.push(reply.slice(at, end));
    at = end;
  }
  return elements;
}

/** The place behind the element at `start`, which is no aggregate. */
export function elementEnd(reply: string, start: number): number {
  const isBulk = reply.charCodeAt(start) === BULK;
  let length = 0;
  let at = start + 1;
  for (let code; (code = reply.charCodeAt(at)) !== CR; at++) {
    if (at >= reply.length) assert.fail("an element of a reply has no end");
    if (isBulk) length = 10 * length + code - ZERO;
  }
  // The minus of a null is below the digits.
  const hasBytes = isBulk && length >= 0;
  return at + LINE_END_BYTES + (hasBytes ? length + LINE_END_BYTES : 0);
}

/** The strings of an array without nulls. */
export function stringsOf(reply: string): string[] {
  return elementsOf(reply).map((element) => bulkOf(element)!);
}
