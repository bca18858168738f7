/** Replies as objects. They come in the shapes of RESP2, or of RESP3 after `HELLO 3`. */

import { decodeText } from "../../src/base/byte_string.ts";
import { failure } from "../../src/sharing/errors.ts";
import type { SearchHit, SearchResult } from "../objects.d.ts";
import { parseJson } from "./json_text.ts";
import { classOf } from "./object_arguments.ts";

export type Text = string | Uint8Array;

/** The text, or the bytes if they are not UTF-8. */
function textOrBytes(text: Text): Text {
  return typeof text === "string" ? text : decodeText(text) ?? text;
}

/** Throws if the bytes are not UTF-8. */
export function textOf(text: Text): string {
  const decoded = textOrBytes(text);
  if (typeof decoded === "string") return decoded;
  throw failure(
    "AIKV_UNSUPPORTED",
    "AiKv: a name in the reply is not UTF-8, so it cannot be a property: use callBuffer()",
  );
}

export function scoreOf(text: Text): number {
  return Number(textOf(text).replace("inf", "Infinity"));
}

/** A flat array in groups of `size`. */
export function groupsOf<Item>(flat: readonly Item[], size: number): Item[][] {
  return Array.from(
    { length: flat.length / size },
    (_, i) => flat.slice(i * size, (i + 1) * size),
  );
}

/** Names and values in turn, as an object. `__proto__` becomes a property like any other. */
export function objectOf(flat: unknown): Record<string, unknown> {
  return Object.fromEntries(
    groupsOf((flat ?? []) as Text[], 2)
      .map(([name, value]) => [textOf(name), value]),
  );
}

/** The options of a search that change the shape of its reply. */
export interface SearchShape {
  readonly hasScores: boolean;
  readonly hasFields: boolean;
  /** From dialect 3 on, a JSON document comes within an array. */
  readonly isWrapped: boolean;
}

/** A JSON document comes as the field `$`, beside those that the query has computed. */
function valueOfHit(flat: unknown, isWrapped: boolean): unknown {
  const fields = objectOf(flat);
  if (fields.$ == null) return fields;
  const { $: text, ...computed } = fields;
  let document: unknown;
  try {
    document = parseJson(textOf(text as Text));
  } catch {
    // A hash may have a field of that name.
    return fields;
  }
  if (isWrapped && Array.isArray(document)) [document] = document;
  return classOf(document) === "Object"
    ? { ...document as object, ...computed }
    : { ...computed, $: document };
}

export function searchResultOf(
  reply: readonly unknown[],
  { hasScores, hasFields, isWrapped }: SearchShape,
): SearchResult<unknown> {
  const hitOf = (
    key: unknown,
    score: unknown,
    fields: unknown,
  ): SearchHit<unknown> => ({
    key: textOrBytes(key as Text) as string,
    ...hasScores && { score: scoreOf(score as Text) },
    value: valueOfHit(hasFields ? fields : [], isWrapped),
  });
  if (typeof reply[0] === "number") {
    const size = 1 + Number(hasScores) + Number(hasFields);
    const hits = groupsOf(reply.slice(1), size)
      .map((parts) => hitOf(parts[0], parts[1], parts.at(-1)));
    return { total: reply[0], hits };
  }
  const { total_results, results } = objectOf(reply);
  const hits = (results as unknown[]).map(objectOf)
    .map((hit) => hitOf(hit.id, hit.score, hit.extra_attributes));
  return { total: total_results as number, hits };
}
