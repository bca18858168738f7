/** The schema of an index that the server keeps for itself, whose documents are just tags. */

import type { AnalyzedDocument } from "./document.ts";
import type { QueryNode } from "./query.ts";
import type { TagField } from "./schema.ts";

export const PLAIN_TAGS: TagField = {
  type: "TAG",
  position: 0,
  selector: "tags",
  name: "tags",
  isIndexed: true,
  isSortable: false,
  isUnnormalized: false,
  indexesMissing: false,
  indexesEmpty: false,
  separator: "",
  isCaseSensitive: true,
  hasSuffixTrie: false,
};

export function documentOfTags(
  values: readonly string[],
  score = 1,
): AnalyzedDocument {
  return {
    score,
    texts: [],
    tags: [{ field: PLAIN_TAGS, values }],
    numbers: [],
    points: [],
    vectors: [],
    sortValues: [],
  };
}

/** Matches the documents with any of these tags. */
export function anyTagOf(tags: readonly string[]): QueryNode {
  const patterns = tags.map((text) => ({ kind: "exact", text } as const));
  return { kind: "tag", field: PLAIN_TAGS, patterns, weight: 1 };
}
