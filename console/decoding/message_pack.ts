/** MessagePack values as JSON text, for reading only. */

import { Decoder, ExtData } from "@msgpack/msgpack";
import { escapeHidden, toHex } from "../keys/bytes.ts";
import { formatCount } from "../keys/format.ts";
import { textOrBytes } from "../resp.ts";
import { DecodingError, DEPTH_MAX, ELEMENTS_MAX } from "./limits.ts";

/** Whether bytes begin a map or an array. Almost any bytes begin some scalar. */
export function startsLikeMessagePack([first]: Uint8Array): boolean {
  return (first >= 0x80 && first <= 0x9f) || (first >= 0xdc && first <= 0xdf);
}

/**
 * One line of JSON; undefined unless the bytes are exactly one map or array. Throws
 * `DecodingError` beyond the limits.
 */
export function messagePackToJson(bytes: Uint8Array): string | undefined {
  if (!startsLikeMessagePack(bytes)) return undefined;
  // Objects would reorder and merge keys, so each key is replaced by its place in here.
  const keys: unknown[] = [];
  const decoder = new Decoder({
    useBigInt64: true,
    // Lua's cmsgpack, among others, puts binary data into strings.
    rawStrings: true,
    mapKeyConverter: (key) => keys.push(key) - 1,
  });
  limit(decoder, bytes.length);
  try {
    return escapeHidden(toJson(decoder.decode(bytes), keys));
  } catch (error) {
    if (error instanceof DecodingError) throw error;
    return undefined;
  }
}

/** The decoder's private stack of open arrays and maps. */
interface DecoderStack {
  readonly length: number;
  pushArrayState(size: number): void;
  pushMapState(size: number): void;
}

/**
 * The library allocates each array at its declared size, and has no option that bounds
 * the depth or the total: 64 KB of nested headers would take gigabytes.
 */
function limit(decoder: Decoder, byteCount: number): void {
  const { stack } = decoder as unknown as { stack: DecoderStack };
  const refusal = (reason: string): DecodingError =>
    new DecodingError(`The value is not shown as MessagePack: it ${reason}.`);
  let elementCount = 0;
  for (const method of ["pushArrayState", "pushMapState"] as const) {
    const push = stack[method].bind(stack);
    stack[method] = (size: number): void => {
      elementCount += size;
      if (elementCount > byteCount) throw new RangeError("Too few bytes");
      if (elementCount > ELEMENTS_MAX) {
        throw refusal(`has more than ${formatCount(ELEMENTS_MAX)} elements`);
      }
      if (stack.length === DEPTH_MAX) {
        throw refusal(`is nested more than ${DEPTH_MAX} levels deep`);
      }
      push(size);
    };
  }
}

function toJson(value: unknown, keys: readonly unknown[]): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "number" && !Number.isFinite(value)) {
    return `"<${value}>"`;
  }
  if (typeof value !== "object" || value === null) return String(value);
  if (value instanceof Uint8Array) {
    const text = textOrBytes(value);
    return typeof text === "string"
      ? JSON.stringify(text)
      : `"<binary ${toHex(value)}>"`;
  }
  if (value instanceof Date) {
    return `"<timestamp ${value.toJSON() ?? "out of range"}>"`;
  }
  if (value instanceof ExtData) {
    return `"<extension ${value.type}: ${toHex(value.data as Uint8Array)}>"`;
  }
  if (Array.isArray(value)) {
    return `[${value.map((element) => toJson(element, keys)).join(",")}]`;
  }
  const members = Object.entries(value).map(([place, member]) =>
    `${nameOf(keys[Number(place)], keys)}:${toJson(member, keys)}`
  );
  return `{${members.join(",")}}`;
}

function nameOf(key: unknown, keys: readonly unknown[]): string {
  const text = toJson(key, keys);
  // Quotes are replaced: escaping them would double the text at each level of keys in keys.
  return text.startsWith('"')
    ? text
    : `"${text.replace(/\\.|"/g, (part) => part === '"' ? "'" : part)}"`;
}
