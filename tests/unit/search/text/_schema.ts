/** Schemas for the tests of analysis and of the query language. */

import type { Field, Schema } from "../../../../src/search/model/schema.ts";

const DEFAULTS = {
  isSortable: false,
  isUnnormalized: false,
  isIndexed: true,
  indexesMissing: false,
  indexesEmpty: false,
  weight: 1,
  isStemmed: true,
  hasSuffixTrie: false,
  separator: ",",
  isCaseSensitive: false,
  algorithm: "HNSW",
  component: "FLOAT32",
  dimension: 2,
  metric: "L2",
};

/** Each field is its type, or its type and the properties that differ from the defaults. */
export function schemaOf(
  fields: Record<string, Field["type"] | Partial<Field>>,
  rest: Partial<Schema> = {},
): Schema {
  return {
    name: "index",
    on: "HASH",
    prefixes: [""],
    filter: undefined,
    language: "english",
    languageField: undefined,
    score: 1,
    scoreField: undefined,
    stopWords: undefined,
    fields: Object.entries(fields).map(([name, field], position) => ({
      ...DEFAULTS,
      ...typeof field === "string" ? { type: field } : field,
      name,
      selector: name,
      position,
    } as Field)),
    ...rest,
  };
}
