/**
 * The saved state of an index (docs/internals/formats/search.md).
 *
 *   u32 length, big-endian   the summary as JSON, a byte a character   the engine's state
 */

import { concatenated, fromBytes, toBytes } from "../../base/byte_string.ts";

export const SUMMARY_VERSION = 1;
const LENGTH_BYTES = 4;

/** Documents that did not fit the schema, with the last reason and key. */
export type Failures = readonly [count: number, reason: string, key: string];

/** The state of an index besides the contents of its engine. */
export interface IndexSummary {
  readonly expiries: readonly (readonly [key: string, dueMs: number])[];
  /** Those of each field by its position, and then those of the whole index. */
  readonly failures: readonly Failures[];
}

export function encodeIndexState(
  summary: IndexSummary,
  engine: Uint8Array,
): Uint8Array {
  const text = toBytes(JSON.stringify(summary));
  const length = new Uint8Array(LENGTH_BYTES);
  new DataView(length.buffer).setUint32(0, text.length);
  return concatenated([length, text, engine]);
}

function isTuples(value: unknown, types: string): boolean {
  return Array.isArray(value) &&
    value.every((one) =>
      Array.isArray(one) && one.map((part) => typeof part).join() === types
    );
}

/** Undefined if the bytes are corrupt. */
export function decodeIndexState(
  bytes: Uint8Array,
): { summary: IndexSummary; engine: Uint8Array } | undefined {
  try {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const end = LENGTH_BYTES + view.getUint32(0);
    const summary = JSON.parse(fromBytes(bytes.subarray(LENGTH_BYTES, end)));
    const isValid = isTuples(summary.expiries, "string,number") &&
      isTuples(summary.failures, "number,string,string");
    return isValid ? { summary, engine: bytes.subarray(end) } : undefined;
  } catch {
    return undefined;
  }
}
