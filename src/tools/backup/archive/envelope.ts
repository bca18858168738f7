/**
 * The envelope of every object of an archive (docs/internals/formats/backup.md):
 *
 *   "AiKvBak" | u8 version | u8 encoding | u32 header bytes | header | body | SHA-256
 *
 * The header is JSON and contains the object's name, so a renamed object is detected.
 */

import { Buffer } from "node:buffer";
import { promisify } from "node:util";
import { deflateRaw, inflateRawSync } from "node:zlib";
import {
  concatenated,
  decodeText,
  fromBytes,
  toBytes,
} from "../../../base/byte_string.ts";
import { sha256Hex } from "../../../base/sha256.ts";
import { Damage, Refusal } from "../errors.ts";

/** The version of the identity of an archive with several epochs. */
export const EPOCHS_VERSION = 2;
/** The version of an object with a name that is not text. All others have 1. */
export const BYTES_VERSION = 3;
export const FORMAT_VERSION = BYTES_VERSION;
const MAGIC = "AiKvBak";
const VERSION_AT = 7;
const ENCODING_AT = 8;
const HEADER_LENGTH_AT = 9;
const HEADER_AT = 13;
const CHECKSUM_BYTES = 32;
const PLAIN = 0;
const DEFLATE = 1;
const BODY_BYTES_MAX = 256 * 1024 * 1024;

/** The contents of an object. */
export interface Contents<Header> {
  readonly header: Header;
  readonly body: Uint8Array;
}

/** The bytes of an object. */
export async function seal(
  name: string,
  { header, body }: Contents<object>,
  isCompressed: boolean,
  version = 1,
): Promise<Uint8Array<ArrayBuffer>> {
  const json = new TextEncoder().encode(JSON.stringify({ ...header, name }));
  const stored = isCompressed
    ? await promisify(deflateRaw)(body, { level: 1 })
    : body;
  const start = new Uint8Array(HEADER_AT);
  start.set(toBytes(MAGIC));
  start[VERSION_AT] = version;
  start[ENCODING_AT] = isCompressed ? DEFLATE : PLAIN;
  new DataView(start.buffer).setUint32(HEADER_LENGTH_AT, json.length, true);
  const room = new Uint8Array(CHECKSUM_BYTES);
  const bytes = concatenated([start, json, stored, room]);
  const end = bytes.length - CHECKSUM_BYTES;
  bytes.set(Buffer.from(sha256Hex(bytes.subarray(0, end)), "hex"), end);
  return bytes;
}

/** The contents of an object. Throws `Damage`, or `Refusal` for a newer format. */
export function unseal<Header>(
  name: string,
  bytes: Uint8Array,
): Contents<Header> {
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < HEADER_AT) throw new Damage(name, "is truncated");
  if (fromBytes(bytes.subarray(0, VERSION_AT)) !== MAGIC) {
    throw new Damage(name, "is not an object of aikv-backup");
  }
  const checksum = Buffer.from(bytes.subarray(end)).toString("hex");
  if (checksum !== sha256Hex(bytes.subarray(0, end))) {
    throw new Damage(name, "does not match its checksum");
  }
  if (bytes[VERSION_AT] > FORMAT_VERSION) {
    throw new Refusal(
      `${name} has format version ${
        bytes[VERSION_AT]
      }, and this release reads versions up to ${FORMAT_VERSION}. Use a newer aikv-backup.`,
    );
  }
  let contents: Contents<Header & { readonly name: string }>;
  try {
    contents = decode(bytes.subarray(0, end));
  } catch {
    throw new Damage(name, "cannot be decoded");
  }
  if (contents.header?.name !== name) {
    throw new Damage(name, "was written under another name");
  }
  return contents;
}

function decode<Header>(bytes: Uint8Array): Contents<Header> {
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const bodyAt = HEADER_AT + view.getUint32(HEADER_LENGTH_AT, true);
  const json = decodeText(bytes.subarray(HEADER_AT, bodyAt)) ?? "";
  const stored = bytes.subarray(bodyAt);
  const body = bytes[ENCODING_AT] === PLAIN
    ? stored
    : inflateRawSync(stored, { maxOutputLength: BODY_BYTES_MAX });
  return { header: JSON.parse(json), body };
}
