/** Keys of the store as etcd has them: behind a prefix that is the store's, and in base64. */

import { Buffer } from "node:buffer";
import { decodeText } from "../../../base/byte_string.ts";
import type { Entry } from "../store.ts";

const encoder = new TextEncoder();

export function encode(text: string): string {
  return encoder.encode(text).toBase64();
}

/** What is not UTF-8 was not written by a node, and reads as empty. */
function decode(value: unknown): string {
  return typeof value === "string"
    ? decodeText(Buffer.from(value, "base64")) ?? ""
    : "";
}

/** A revision or another long number of a message. */
export function numberOf(value: unknown): number {
  const number = Number(value ?? 0);
  if (!Number.isSafeInteger(number)) {
    throw new Error(`${value} is not a number`);
  }
  return number;
}

/** Encodes and decodes keys for etcd. */
export class EtcdKeys {
  readonly #root: string;

  /** @param root not empty */
  constructor(root: string) {
    this.#root = root;
  }

  encode(key: string): string {
    return encode(this.#root + key);
  }

  /** All keys that begin with `prefix`. */
  under(prefix: string): { readonly key: string; readonly range_end: string } {
    const bytes = encoder.encode(this.#root + prefix);
    const key = bytes.toBase64();
    // UTF-8 has no byte 255, so this is the next prefix of that length.
    bytes[bytes.length - 1]++;
    return { key, range_end: bytes.toBase64() };
  }

  /** Entry of a message's `kv`. */
  entryOf(message: unknown): Entry {
    const { key, value, mod_revision } = message as Record<string, unknown>;
    return {
      key: decode(key).slice(this.#root.length),
      value: decode(value),
      revision: numberOf(mod_revision),
    };
  }
}
