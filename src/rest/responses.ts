/** Replies as the JSON and the events of Upstash's REST protocol. */

import { asBuffer } from "../base/newer_builtins.ts";
import { isError } from "../base/resp/replies.ts";
import {
  type Strings,
  utf8At,
  type Value,
  valueOf,
} from "../base/resp/values.ts";

const SIMPLE = 0x2b;
/** Upstash's client fails on a line of over 2^20 characters, so a much longer message is not worth parsing. */
const PARSED_LENGTH_MAX = 2 ** 22;

const AS_TEXT: Strings<string> = { text: utf8At, error: utf8At };
const base64At = (bytes: Uint8Array, start: number, end: number): string =>
  asBuffer(bytes).toString("base64", start, end);
/** Clients decode every string of an array, so an error there is encoded too. */
const AS_BASE64: Strings<string> = { text: base64At, error: base64At };

function jsonOf(value: Value<string>): string {
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(",")}]`;
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}

export function errorJson(message: string): string {
  return `{"error":${JSON.stringify(message)}}`;
}

export function textOf(reply: Uint8Array): string {
  return String(valueOf(reply, AS_TEXT));
}

/** `{"result": …}` or `{"error": …}`. The status `OK` is never encoded. */
export function replyJson(reply: Uint8Array, isBase64: boolean): string {
  if (isError(reply)) return errorJson(textOf(reply));
  const isPlain = !isBase64 || reply[0] === SIMPLE && textOf(reply) === "OK";
  return `{"result":${jsonOf(valueOf(reply, isPlain ? AS_TEXT : AS_BASE64))}}`;
}

/** A message in one line, from which `JSON.parse` gets what Upstash's client makes of the original. */
function inOneLine(message: string): string {
  if (!/[\r\n]/.test(message)) return message;
  if (message.length > PARSED_LENGTH_MAX) {
    return message.replace(/[\r\n]/g, " ");
  }
  try {
    JSON.parse(message);
    return message.replace(/[\r\n]/g, " ");
  } catch {
    return JSON.stringify(message);
  }
}

/**
 * A server-sent event, such as `data: message,news,hello`. Upstash's client takes each line
 * that begins with `data: ` for an event, so further lines have no space that they can do without.
 */
export function eventOf(reply: Uint8Array, readsOneLine: boolean): string {
  const value = valueOf(reply, AS_TEXT);
  const data = String(
    readsOneLine && Array.isArray(value)
      ? value.with(-1, inOneLine(String(value.at(-1))))
      : value,
  )
    .replace(/\r\n?|\n/g, "\ndata:").replaceAll("\ndata: ", "\ndata:  ");
  return `data: ${data}\n\n`;
}
