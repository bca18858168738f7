/** Search indexes and the results of queries, read from the replies of `FT.*`. */

import { toBytes, toText } from "../keys/bytes.ts";
import { isDenied } from "../resp.ts";
import type { Argument, Caller, Reply } from "../session.ts";

export interface IndexField {
  readonly name: Uint8Array;
  /** A hash field or a JSONPath. */
  readonly selector: Uint8Array;
  readonly type: string;
  /** Of a vector field, such as `FLOAT32`. */
  readonly componentType: string | undefined;
  /** The field's other properties and flags, such as `WEIGHT 1 SORTABLE`. */
  readonly options: string;
}

export interface SearchIndex {
  readonly name: Uint8Array;
  readonly keyType: string;
  readonly prefixes: readonly Uint8Array[];
  readonly fields: readonly IndexField[];
  readonly documentCount: number;
  readonly failureCount: number;
  /** The share of the existing keys that has been scanned, from 0 to 1. */
  readonly progress: number;
}

export interface FoundDocument {
  readonly key: Uint8Array;
  readonly fields: readonly (readonly [name: Uint8Array, value: Uint8Array])[];
}

export interface Found {
  readonly total: number;
  readonly documents: readonly FoundDocument[];
  readonly warnings: readonly string[];
}

function mapOf(reply: Reply | undefined): Map<Reply, Reply> {
  return reply instanceof Map ? reply : new Map();
}

function listOf(reply: Reply | undefined): Reply[] {
  return Array.isArray(reply) || reply instanceof Set ? [...reply] : [];
}

function fieldOf(attribute: Map<Reply, Reply>): IndexField {
  const options = [...attribute]
    .filter(([name]) =>
      !["identifier", "attribute", "type"].includes(`${name}`)
    )
    .flatMap(([name, value]) =>
      name === "flags" ? listOf(value) : [name, value]
    );
  return {
    name: toBytes(attribute.get("attribute")!),
    selector: toBytes(attribute.get("identifier")!),
    type: toText(attribute.get("type")!),
    componentType: attribute.has("data_type")
      ? toText(attribute.get("data_type")!)
      : undefined,
    options: options.map(toText).join(" "),
  };
}

export async function readIndex(
  caller: Caller,
  name: Uint8Array,
): Promise<SearchIndex> {
  const info = mapOf(await caller.call("FT.INFO", name));
  const definition = mapOf(info.get("index_definition"));
  return {
    name,
    keyType: toText(definition.get("key_type")!),
    prefixes: listOf(definition.get("prefixes")).map(toBytes),
    fields: listOf(info.get("attributes")).map(mapOf).map(fieldOf),
    documentCount: Number(info.get("num_docs")),
    failureCount: Number(info.get("hash_indexing_failures")),
    progress: Number(info.get("percent_indexed")),
  };
}

export interface Indexes {
  readonly indexes: readonly SearchIndex[];
  /** Whether these are all that the user may inspect, and not only the named ones. */
  readonly isListed: boolean;
}

/**
 * The indexes that the user may inspect: all of them, or without permission to list them,
 * the `named` ones. Rejects if some are listed and all are refused.
 */
export async function readIndexes(
  caller: Caller,
  named: readonly Uint8Array[],
): Promise<Indexes> {
  const listed = await caller.call("FT._LIST").catch((error: Error) => {
    if (!isDenied(error)) throw error;
    return undefined;
  });
  const isListed = listed !== undefined;
  const names = isListed ? listOf(listed).map(toBytes) : named;
  const results = await Promise.allSettled(
    names.map((name) => readIndex(caller, name)),
  );
  const indexes = results.filter((result) => result.status === "fulfilled");
  if (isListed && indexes.length === 0 && results[0]?.status === "rejected") {
    throw results[0].reason;
  }
  return { indexes: indexes.map(({ value }) => value), isListed };
}

/** Runs `FT.SEARCH` with these arguments. */
export async function search(
  caller: Caller,
  args: readonly Argument[],
): Promise<Found> {
  const reply = mapOf(await caller.call("FT.SEARCH", ...args));
  return {
    total: Number(reply.get("total_results")),
    documents: listOf(reply.get("results")).map(mapOf).map((result) => ({
      key: toBytes(result.get("id")!),
      fields: [
        ...result.has("score") ? [["score", result.get("score")!]] : [],
        ...mapOf(result.get("extra_attributes")),
      ].map(([name, value]) => [toBytes(name), toBytes(value)] as const),
    })),
    warnings: listOf(reply.get("warning")).map(toText),
  };
}
