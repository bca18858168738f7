/** Complete replies of participants, as byte strings. */

import { strict as assert } from "node:assert";

const ZERO = 0x30;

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

export function integerReply(value: number): string {
  return `:${value}\r\n`;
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
    let end = reply.indexOf("\n", at) + 1;
    if (reply[at] === "$" && reply[at + 1] !== "-") {
      end += Number(reply.slice(at + 1, end - 2)) + 2;
    }
    assert(end > at, "an element of a reply has no end");
    elements.push(reply.slice(at, end));
    at = end;
  }
  return elements;
}

/** The strings of an array without nulls. */
export function stringsOf(reply: string): string[] {
  return elementsOf(reply).map((element) => bulkOf(element)!);
}

/** The arguments of each command of a valid RESP stream. */
export function readCommands(text: string): string[][] {
  const commands: string[][] = [];
  let at = 0;
  const readLength = (kind: string): number => {
    if (text[at] !== kind) assert.fail("a redo log is not RESP");
    let length = 0;
    for (let code: number; (code = text.charCodeAt(++at)) >= ZERO;) {
      length = length * 10 + code - ZERO;
    }
    at += 2;
    return length;
  };
  while (at < text.length) {
    const args: string[] = [];
    for (let left = readLength("*"); left > 0; left--) {
      const length = readLength("$");
      args.push(text.slice(at, at + length));
      at += length + 2;
    }
    commands.push(args);
  }
  return commands;
}
