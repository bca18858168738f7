/**
 * Replies as the JSON and the events of Upstash's REST protocol. They are made in pieces, so a
 * long reply stays in the core, where it is accounted and shared like that of any client.
 */

import { isUtf8 } from "../base/byte_string.ts";
import { CR, LF, LINE_END_BYTES } from "../base/resp/encoder.ts";
import { elementsOf, isError, ReplyScanner } from "../base/resp/replies.ts";
import {
  FORMAT_BYTES,
  type Strings,
  textAt,
  utf8At,
  type Value,
  valueOf,
} from "../base/resp/values.ts";

/** Returns the bytes of a reply, which are valid until the next piece is yielded. */
export type ReplyView = () => Uint8Array;

/** A multiple of three, so that pieces in base64 can be joined. */
export const PIECE_BYTES = 48 * 1024;
const NOT_TEXT = "ERR the reply is not UTF-8";
const NOT_TEXT_JSON = JSON.stringify(
  `${NOT_TEXT}: it is in the member 'base64', or send Upstash-Encoding: base64`,
);

const SIMPLE = 0x2b;
/** Upstash's client fails on a line of over 2^20 characters, so a much longer message is not worth parsing. */
const PARSED_LENGTH_MAX = 2 ** 22;

const AS_MESSAGE: Strings<string> = { text: utf8At, error: utf8At };
const validTextAt = (bytes: Uint8Array, start: number, end: number): string =>
  textAt(bytes, start, end)!;
/** For a reply of which `isText` is true. */
const AS_TEXT: Strings<string> = { text: validTextAt, error: validTextAt };
const base64At = (bytes: Uint8Array, start: number, end: number): string =>
  bytes.subarray(start, end).toBase64();
/** Clients decode every string of an array, so an error there is encoded too. */
const AS_BASE64: Strings<string> = { text: base64At, error: base64At };

function jsonOf(value: Value<string>): string {
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(",")}]`;
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}

export function errorJson(message: string): string {
  return `{"error":${JSON.stringify(message)}}`;
}

/** The text of an error or a status, for people. */
export function textOf(reply: Uint8Array): string {
  return String(valueOf(reply, AS_MESSAGE));
}

/** The end of the piece at `start`. A piece of text does not end within a character. */
function pieceEnd(
  bytes: Uint8Array,
  start: number,
  end: number,
  isText: boolean,
): number {
  let cut = start + PIECE_BYTES;
  if (cut >= end) return end;
  for (let i = 0; isText && i < 3 && (bytes[cut] & 0xc0) === 0x80; i++) cut--;
  return cut;
}

/** Whether all strings of a reply are UTF-8. What RESP puts between them is ASCII. */
export const isText: (reply: Uint8Array) => boolean = isUtf8;

/** The contents of the string whose RESP is at `start` to `end`. */
function* stringPieces(
  view: ReplyView,
  start: number,
  end: number,
  strings: Strings<string>,
): Generator<string> {
  const kind = String.fromCharCode(view()[start]);
  let at = "$!=".includes(kind) ? view().indexOf(LF, start) + 1 : start + 1;
  if (kind === "=") at += FORMAT_BYTES;
  for (end -= LINE_END_BYTES; at < end;) {
    const from = at;
    at = pieceEnd(view(), from, end, strings === AS_TEXT);
    yield strings.text(view(), from, at);
  }
}

/** The JSON of the value whose RESP is at `start` to `end`. */
function* jsonPieces(
  view: ReplyView,
  start: number,
  end: number,
  strings: Strings<string>,
): Generator<string> {
  const kind = String.fromCharCode(view()[start]);
  if (end - start <= PIECE_BYTES || kind === "|") {
    return yield jsonOf(valueOf(view().subarray(start, end), strings));
  }
  if (!"*~%".includes(kind)) {
    yield '"';
    for (const piece of stringPieces(view, start, end, strings)) {
      yield JSON.stringify(piece).slice(1, -1);
    }
    return yield '"';
  }
  const scanner = new ReplyScanner();
  let separator = "[";
  for (let at = view().indexOf(LF, start) + 1; at < end; separator = ",") {
    const from = at;
    at = scanner.scan(view(), from);
    yield separator;
    yield* jsonPieces(view, from, at, strings);
  }
  yield "]";
}

/**
 * `{"result": …}` or `{"error": …}`. The status `OK` is never encoded. A reply that cannot be
 * given as text comes along with its error, since the command may have removed the value.
 *
 * @param isValid whether the reply is in base64 or `isText`
 */
export function* replyJson(
  view: ReplyView,
  isBase64: boolean,
  isValid: boolean,
): Generator<string> {
  const reply = view();
  const { length } = reply;
  if (isError(reply)) return yield errorJson(textOf(reply));
  const isPlain = isValid &&
    (!isBase64 || reply[0] === SIMPLE && textOf(reply) === "OK");
  yield isValid ? '{"result":' : `{"error":${NOT_TEXT_JSON},"base64":`;
  yield* jsonPieces(view, 0, length, isPlain ? AS_TEXT : AS_BASE64);
  yield "}";
}

/** Copies of the bytes of a reply. */
export function* replyBytes(view: ReplyView): Generator<Uint8Array> {
  for (let at = 0, { length } = view(); at < length; at += PIECE_BYTES) {
    yield view().slice(at, at + PIECE_BYTES);
  }
}

/** A message in one line, from which `JSON.parse` gets what Upstash's client makes of the original. */
function inOneLine(message: string): string {
  if (!/[\r\n]/.test(message)) return message;
  try {
    JSON.parse(message);
    return message.replace(/[\r\n]/g, " ");
  } catch {
    return JSON.stringify(message);
  }
}

/** Upstash's client takes each line that begins with `data: ` for an event, so further lines have no space that they can do without. */
function asLines(text: string): string {
  return text.replace(/\r\n?|\n/g, "\ndata:")
    .replaceAll("\ndata: ", "\ndata:  ");
}

/** The fields of an event, with commas between them. */
function* fieldPieces(
  view: ReplyView,
  strings: Strings<string>,
): Generator<string> {
  const { byteOffset } = view();
  const ranges = (elementsOf(view()) ?? [view()])
    .map((field) => [field.byteOffset - byteOffset, field.length]);
  for (const [index, [start, length]] of ranges.entries()) {
    if (index > 0) yield ",";
    const end = start + length;
    if (length > PIECE_BYTES) yield* stringPieces(view, start, end, strings);
    else yield String(valueOf(view().subarray(start, end), strings) ?? "");
  }
}

/** A server-sent event, such as `data: message,news,hello`. One that is not text is an error with its fields in base64. */
export function* eventOf(
  view: ReplyView,
  readsOneLine: boolean,
): Generator<string> {
  const reply = view();
  if (!isText(reply)) {
    yield `data: error,${NOT_TEXT}: its fields follow in base64,`;
    yield* fieldPieces(view, AS_BASE64);
    return yield "\n\n";
  }
  const isParsed = readsOneLine && reply.length <= PARSED_LENGTH_MAX;
  if (reply.length <= PIECE_BYTES || isParsed && hasLines(reply)) {
    const value = valueOf(reply, AS_TEXT);
    const fields = readsOneLine && Array.isArray(value)
      ? value.with(-1, inOneLine(String(value.at(-1))))
      : value;
    return yield `data: ${asLines(String(fields))}\n\n`;
  }
  // A line break is written together with the character after it.
  let rest = "data: ";
  for (const piece of fieldPieces(view, AS_TEXT)) {
    const text = rest + (readsOneLine ? piece.replace(/[\r\n]/g, " ") : piece);
    rest = /\r?\n$|\r$/.exec(text.slice(-2))?.[0] ?? "";
    yield asLines(text.slice(0, text.length - rest.length));
  }
  yield `${asLines(rest)}\n\n`;
}

/** Whether the last field of an event has a line break. */
function hasLines(reply: Uint8Array): boolean {
  const field = elementsOf(reply)?.at(-1) ?? reply;
  const message = field.subarray(field.indexOf(LF) + 1, -LINE_END_BYTES);
  return message.includes(LF) || message.includes(CR);
}
