/** Values as replies. */

import {
  CLOSE_BRACKET,
  COMPACT,
  forReadingWhole,
  isLegacyPath,
  type JsonFormat,
  type JsonNumber,
  JsonObject,
  type JsonPath,
  JsonTooLarge,
  type JsonValue,
  OPEN_BRACKET,
  TEXT_LENGTH_A_STEP,
  toDouble,
  toInt64,
  typeOf,
} from "../../../json/mod.ts";
import { fromText } from "../../../base/byte_string.ts";
import { JSON_REPLY_BYTES_MAX as REPLY_BYTES_MAX } from "../../../base/limits.ts";
import type { Call } from "../../../framework/call.ts";
import { pathText, readDocument, valuesAt } from "./_documents.ts";
import { JsonError, NO_KEY } from "./_errors.ts";

/** Whether the client, or the script that calls, speaks RESP3. */
export function isResp3(call: Call): boolean {
  return call.x.replyProtocol() === 3;
}

/** Longer strings become bytes at once, not a byte string first. */
const SHORT_TEXT_LENGTH_MAX = 1024;

const encoder = new TextEncoder();

/** JSON text as a bulk string. */
export function replyJson(
  call: Call,
  value: JsonValue,
  format: JsonFormat = COMPACT,
): void {
  const { writer, work } = call.services.json;
  replyBytes(call, writer.write(value, format, work));
}

/** Replies with the stored text of an entry's document, as the value at a path to the root. @throws JsonTooLarge */
export function replyWhole(
  call: Call,
  entry: number,
  { isLegacy }: JsonPath,
): void {
  const { core, services: { json }, x } = call;
  const length = json.textLength(entry);
  const bracketBytes = isLegacy ? 0 : 1;
  checkReply(call, length + 2 * bracketBytes);
  const ptr = x.replyBulkRoom(length + 2 * bracketBytes) >>> 0;
  if (ptr === 0) return;
  json.readText(entry, ptr + bracketBytes);
  if (!isLegacy) {
    core.u8[ptr] = OPEN_BRACKET;
    core.u8[ptr + 1 + length] = CLOSE_BRACKET;
  }
}

/** A bulk string. @throws JsonTooLarge */
export function replyBytes(call: Call, bytes: Uint8Array): void {
  checkReply(call, bytes.length);
  const ptr = call.x.replyBulkRoom(bytes.length) >>> 0;
  if (ptr !== 0) call.core.u8.set(bytes, ptr);
}

/**
 * A command may name the same large value thousands of times: its reply ends
 * before memory does.
 *
 * @throws JsonTooLarge
 */
function checkReply({ x }: Call, bytes: number): void {
  const output = x.outputSelected();
  if (output === 0) return;
  const length = (x.outputLength(output) >>> 0) + bytes;
  if (length > REPLY_BYTES_MAX || x.outputFlags(output) !== 0) {
    throw new JsonTooLarge();
  }
}

export function replyString(call: Call, text: string): void {
  call.services.json.work.step(text.length / TEXT_LENGTH_A_STEP);
  if (text.length > SHORT_TEXT_LENGTH_MAX) {
    replyBytes(call, encoder.encode(text));
  } else call.reply.text(fromText(text));
}

/** The head of an array, with as many elements as a value has. */
function replyArray(call: Call, length: number): void {
  checkReply(call, 0);
  call.services.json.work.step(length);
  call.reply.array(length);
}

/** An integer, or a double where 64 bits with a sign do not hold it. */
export function replyNumber(call: Call, value: JsonNumber): void {
  const integer = toInt64(value);
  if (integer === undefined) call.reply.double(toDouble(value));
  else call.reply.bigInteger(integer);
}

/** An array with what each value is replied as; null for those that are null. */
export function replyEach<T>(
  call: Call,
  values: readonly (T | null)[],
  reply: (value: T) => void,
): void {
  call.reply.array(values.length);
  for (const value of values) {
    if (value === null) call.reply.null();
    else reply(value);
  }
}

/** The errors in which the commands that describe one type of value differ. */
interface MatchErrors {
  /** For a missing key, unless the path is a legacy one. */
  readonly noKey?: string;
  /** For a legacy path without a match; without this the reply is null. */
  readonly noPath?: string;
  /** For a legacy path to another type. */
  wrongType(): JsonError;
}

/** Replies about each match of argument 2, with null for other types. A legacy path has only its first. */
export function replyMatches<V extends JsonValue>(
  call: Call,
  accepts: (value: JsonValue) => value is V,
  reply: (value: V) => void,
  { noKey = NO_KEY, noPath, wrongType }: MatchErrors,
): void {
  const document = readDocument(call, 1);
  const isLegacy = isLegacyPath(pathText(call, 2));
  if (document === undefined) {
    if (isLegacy) return call.reply.null();
    throw new JsonError(noKey);
  }
  const values = valuesAt(call, document, 2);
  if (!isLegacy) {
    return replyEach(
      call,
      values.map((one) => accepts(one) ? one : null),
      reply,
    );
  }
  if (values.length === 0) {
    if (noPath === undefined) return call.reply.null();
    throw new JsonError(noPath);
  }
  const [first] = values;
  if (!accepts(first)) throw wrongType();
  reply(first);
}

/** The keys of an object. */
export function replyKeys(call: Call, object: JsonObject): void {
  replyArray(call, object.size);
  for (const key of object.keys()) replyString(call, key);
}

/** JSON.RESP: arrays and objects as arrays that begin with their bracket. */
export function replyResp(call: Call, value: JsonValue): void {
  const { reply } = call;
  if (Array.isArray(value)) {
    replyArray(call, value.length + 1);
    reply.simple("[");
    for (const element of forReadingWhole(value)) replyResp(call, element);
  } else if (value instanceof JsonObject) {
    replyArray(call, 2 * value.size + 1);
    reply.simple("{");
    forReadingWhole(value).forEach((key, member) => {
      replyString(call, key);
      replyResp(call, member);
    });
  } else if (value === null) reply.null();
  else if (typeof value === "boolean") reply.simple(String(value));
  else if (typeof value === "string") replyString(call, value);
  else replyNumber(call, value);
}

/** How RESP3 clients may be given values. */
export type ReplyFormat = "STRING" | "STRINGS" | "EXPAND1" | "EXPAND";

/**
 * A value as RESP3 data: EXPAND1 gives arrays and objects as JSON text, EXPAND
 * as arrays and maps.
 */
export function replyExpanded(
  call: Call,
  value: JsonValue,
  format: ReplyFormat,
): void {
  const { reply } = call;
  const type = typeOf(value);
  if (type === "null") reply.null();
  else if (type === "boolean") reply.boolean(value as boolean);
  else if (type === "integer" || type === "number") {
    replyNumber(call, value as JsonNumber);
  } else if (format !== "EXPAND") replyJson(call, value);
  else if (typeof value === "string") replyString(call, value);
  else if (Array.isArray(value)) {
    replyArray(call, value.length);
    for (const element of forReadingWhole(value)) {
      replyExpanded(call, element, format);
    }
  } else {
    const object = value as JsonObject;
    checkReply(call, 0);
    call.services.json.work.step(object.size);
    reply.map(object.size);
    forReadingWhole(object).forEach((key, member) => {
      replyString(call, key);
      replyExpanded(call, member, format);
    });
  }
}
