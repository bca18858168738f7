/** Recognition of a value's format, and its content as text. */

import {
  escapeBytes,
  escapeHidden,
  showBytes,
  showInLine,
  toBytes,
  toText,
  wholeCharacters,
} from "../keys/bytes.ts";
import { formatBytes } from "../keys/format.ts";
import { indentJson, startsLikeJson } from "../keys/json_text.ts";
import { textOrBytes } from "../resp.ts";
import { gunzip, startsLikeGzip } from "./gzip.ts";
import { DecodingError } from "./limits.ts";
import { messagePackToJson, startsLikeMessagePack } from "./message_pack.ts";

/** Binary data takes four characters per byte, so less of it is shown than of text. */
const BINARY_BYTES_MAX = 64 * 1024;
const BINARY_PREVIEW_BYTES = 16;
/** Bytes that are examined to tell binary data from text. */
const HEAD_BYTES = 256;

/** The content of a value as text, or the reason why there is none. */
export interface Decoded {
  readonly format: string;
  readonly text?: string;
  readonly problem?: string;
}

/** A value in one line. */
export interface Preview {
  /** The format and size of a binary value; undefined for text. */
  readonly note?: string;
  readonly text: string;
}

/** Whether the whole of a value that begins with these bytes may have a format. */
export function mayHaveFormat(bytes: Uint8Array): boolean {
  return startsLikeGzip(bytes) || startsLikeMessagePack(bytes) ||
    startsLikeJson(toText(bytes.subarray(0, HEAD_BYTES)));
}

/** Decodes JSON or MessagePack; undefined for anything else. Text is never MessagePack. */
export function decode(bytes: Uint8Array): Decoded | undefined {
  if (!mayHaveFormat(bytes)) return undefined;
  const shown = showBytes(bytes);
  if (!shown.isEscaped) {
    const text = indentJson(shown.text);
    return text === undefined ? undefined : { format: "JSON", text };
  }
  const packed = unpack(bytes);
  return packed?.text === undefined
    ? packed
    : { ...packed, text: indentJson(packed.text) ?? packed.text };
}

/** Decompresses a gzip value and decodes its content, whose size the format includes. */
export async function decodeGzip(bytes: Uint8Array): Promise<Decoded> {
  let content: Uint8Array;
  try {
    content = await gunzip(bytes);
  } catch (error) {
    return { format: "gzip", problem: (error as Error).message };
  }
  const decoded = decode(content) ?? showUndecoded(content);
  const size = formatBytes(content.length);
  return { ...decoded, format: `${size} of ${decoded.format}` };
}

/** One line for a table. Binary data is cut short, since nobody reads it there. */
export function previewOf(bytes: Uint8Array, lengthMax?: number): Preview {
  const size = formatBytes(bytes.length);
  if (startsLikeGzip(bytes)) return { note: `gzip, ${size}`, text: "" };
  if (!isBinary(bytes)) return { text: showInLine(bytes, lengthMax) };
  const packed = unpack(bytes);
  return packed === undefined
    ? { note: `binary, ${size}`, text: showInLine(bytes, BINARY_PREVIEW_BYTES) }
    : {
      note: `${packed.format}, ${size}`,
      text: showInLine(toBytes(packed.text ?? ""), lengthMax),
    };
}

/** Whether the first bytes are not UTF-8, or include a NUL. */
export function isBinary(bytes: Uint8Array): boolean {
  const head = wholeCharacters(bytes, HEAD_BYTES);
  return head.includes(0) || typeof textOrBytes(head) !== "string";
}

function unpack(bytes: Uint8Array): Decoded | undefined {
  const format = "MessagePack";
  try {
    const text = messagePackToJson(bytes);
    return text === undefined ? undefined : { format, text };
  } catch (error) {
    if (error instanceof DecodingError) {
      return { format, problem: error.message };
    }
    throw error;
  }
}

function showUndecoded(bytes: Uint8Array): Decoded {
  if (!isBinary(bytes)) {
    return { format: "text", text: escapeHidden(toText(bytes)) };
  }
  const text = escapeBytes(bytes.subarray(0, BINARY_BYTES_MAX));
  return bytes.length <= BINARY_BYTES_MAX ? { format: "binary data", text } : {
    format: `binary data, of which ${formatBytes(BINARY_BYTES_MAX)} are shown`,
    text,
  };
}
