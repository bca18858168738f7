/** Reading a sample of hashes or JSON documents, from which an index is proposed. */

import { openCollection } from "../keys/collections.ts";
import { documentBytes, type JsonValue, readDocument } from "../keys/json.ts";
import { formatBytes, formatCount } from "../keys/format.ts";
import { KeyTable } from "../keys/key_table.ts";
import { prefixPattern } from "../keys/patterns.ts";
import { scanKeys, SLICE_KEYS } from "../keys/scan.ts";
import { Slices } from "../keys/slices.ts";
import { isDenied } from "../resp.ts";
import type { Session } from "../session.ts";

const SAMPLE_KEYS = 50;
/** The search for a rare prefix ends after the server has examined about so many keys. */
const EXAMINED_KEYS_MAX = 1_000_000;
const DOCUMENT_BYTES_MAX = 1024 * 1024;

/** The types of keys by their names in `FT.CREATE`, with those in `SCAN`. */
const SCAN_TYPES = { HASH: "hash", JSON: "ReJSON-RL" } as const;
export type DocumentType = keyof typeof SCAN_TYPES;

/** The keys to sample: those that are named, or else some with the prefix. */
export interface SampleRequest {
  /** The types to try, in this order. */
  readonly types: readonly DocumentType[];
  readonly prefix: Uint8Array;
  readonly keys: readonly Uint8Array[];
}

/** A key with the first fields of its hash, or with its JSON document. */
export type SampledKey =
  & { readonly key: Uint8Array }
  & (
    | { readonly pairs: readonly (readonly Uint8Array[])[] }
    | { readonly document: JsonValue }
  );

export interface Sample {
  readonly type: DocumentType;
  readonly keys: readonly SampledKey[];
  /** The reasons why keys were skipped, one for each. */
  readonly refusals: readonly string[];
}

/** Rejects if no key can be read, with the reason. */
export async function readSample(
  session: Session,
  { types, prefix, keys: named }: SampleRequest,
): Promise<Sample> {
  let problem: string | undefined;
  for (const type of types) {
    const { names, isComplete } = named.length > 0
      ? { names: named.slice(0, SAMPLE_KEYS), isComplete: true }
      : await findKeys(session, type, prefix);
    const results = await Promise.allSettled(
      names.map((key) => readKey(session, type, key)),
    );
    const keys = results.flatMap((result) =>
      result.status === "fulfilled" ? result.value ?? [] : []
    );
    const refusals = results.flatMap((result) =>
      result.status === "rejected" ? (result.reason as Error).message : []
    );
    if (keys.length > 0) return { type, keys, refusals };
    // Named keys are tried as each type, so that error says the least.
    problem ??= refusals.find((reason) =>
      !/wrong ?(Redis )?type/i.test(reason)
    );
    if (!isComplete && names.length === 0) {
      problem ??= `None of the first ${
        formatCount(EXAMINED_KEYS_MAX)
      } keys matches. Name some sample keys instead.`;
    }
  }
  const wanted = types.map((type) =>
    type === "HASH" ? "hashes" : "JSON documents"
  );
  throw new Error(problem ?? `No such ${wanted.join(" or ")} in database 0.`);
}

async function findKeys(
  session: Session,
  type: DocumentType,
  prefix: Uint8Array,
): Promise<{ names: Uint8Array[]; isComplete: boolean }> {
  const table = new KeyTable();
  const pace = new Slices();
  const filter = { pattern: prefixPattern(prefix), type: SCAN_TYPES[type] };
  let examinedCount = 0;
  const end = await scanKeys(session, table, filter, pace, () => {
    examinedCount += SLICE_KEYS;
    if (table.count >= SAMPLE_KEYS || examinedCount >= EXAMINED_KEYS_MAX) {
      pace.stop();
    }
  }).catch((error: Error) => {
    if (!isDenied(error)) throw error;
    throw new Error(`${error.message}. Name some sample keys instead.`);
  });
  return {
    names: [...table.numbers.subarray(0, SAMPLE_KEYS)].map((number) =>
      table.name(number)
    ),
    isComplete: end === "complete",
  };
}

/** Undefined if the key does not exist. */
async function readKey(
  session: Session,
  type: DocumentType,
  key: Uint8Array,
): Promise<SampledKey | undefined> {
  if (type === "HASH") {
    const { entries } = await openCollection(session, key, "hash").load(
      undefined,
    );
    const pairs = entries.map(({ cells }) => cells);
    return pairs.length === 0 ? undefined : { key, pairs };
  }
  if (await documentBytes(session, key) > DOCUMENT_BYTES_MAX) {
    throw new Error(
      `The document is larger than ${formatBytes(DOCUMENT_BYTES_MAX)}.`,
    );
  }
  const document = await readDocument(session, key);
  return document === null ? undefined : { key, document };
}
