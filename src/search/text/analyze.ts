/** Analyzes a key's value for an index. */

import { lowerCase } from "../../base/byte_string.ts";
import type { FieldValue } from "../../types/fields.ts";
import type { AnalyzedDocument } from "../model/document.ts";
import type { Field, Schema, VectorField } from "../model/schema.ts";
import {
  checkSingleShape,
  DocumentSize,
  numbersOf,
  pointOf,
  shapesOf,
  stringsOf,
  tagsOf,
  vectorsOf,
} from "./field_values.ts";
import { parseNumber } from "./numbers.ts";
import { isLanguage } from "./stemmer.ts";
import { stopWordsOf } from "./stop_words.ts";
import type { Synonyms } from "./synonyms.ts";
import { TextTerms } from "./text_terms.ts";
import { foldCase } from "../../base/words.ts";

/** Returns a key's values for a hash field or a JSONPath; none if the key lacks it. */
export type ValueReader = (selector: string) => readonly FieldValue[];

/** Returns the vectors of a field if they are valid and need no conversion. */
type VectorReader = (field: VectorField) => Uint8Array[] | undefined;

type Lists = Required<Omit<AnalyzedDocument, "score">>;
type Draft = { [Name in keyof Lists]: Lists[Name][number][] } & {
  readonly score: number;
};

function languageOf(schema: Schema, read: ValueReader): string {
  if (schema.languageField === undefined) return schema.language;
  const [language] = read(schema.languageField);
  if (typeof language !== "string") return schema.language;
  const name = lowerCase(language);
  return isLanguage(name) ? name : schema.language;
}

function scoreOf(schema: Schema, read: ValueReader): number {
  if (schema.scoreField === undefined) return schema.score;
  const [score] = read(schema.scoreField);
  const number = typeof score === "string" ? parseNumber(score) : score;
  return typeof number === "number" && Number.isFinite(number) && number >= 0
    ? number
    : schema.score;
}

/** Adds a field to the document, and returns the value by which it sorts. */
function addField(
  document: Draft,
  field: Field,
  raw: readonly FieldValue[],
  isJson: boolean,
  terms: TextTerms,
  size: DocumentSize,
): string | number | undefined {
  if (field.type === "VECTOR") {
    document.vectors.push({ field, values: vectorsOf(field, raw, isJson) });
    return undefined;
  }
  if (field.type === "NUMERIC") {
    size.addTexts(field, raw);
    const values = numbersOf(field, raw, isJson);
    size.addItems(field, values.length);
    if (field.isIndexed) document.numbers.push({ field, values });
    return values[0];
  }
  if (field.type === "GEOSHAPE") checkSingleShape(field, raw);
  const texts = stringsOf(field, raw);
  size.addTexts(field, texts);
  if (field.type === "GEO") {
    size.addItems(field, texts.length);
    const values = texts.flatMap((text) => pointOf(field, text));
    if (field.isIndexed) document.points.push({ field, values });
  } else if (field.type === "GEOSHAPE") {
    const shapes = shapesOf(field, texts);
    if (field.isIndexed) document.shapes.push(...shapes);
  } else if (field.isIndexed) {
    if (field.type === "TEXT") {
      document.texts.push(terms.next(field, texts, size));
    } else document.tags.push({ field, values: tagsOf(field, texts, size) });
  }
  return texts[0];
}

/** Throws `IndexingFailure`. JSON's null and an empty array are present, with no values. */
export function analyze(
  schema: Schema,
  read: ValueReader,
  synonyms: Synonyms,
  valueGap?: number,
  readVectors?: VectorReader,
): AnalyzedDocument {
  const document: Draft = {
    score: scoreOf(schema, read),
    texts: [],
    tags: [],
    numbers: [],
    points: [],
    shapes: [],
    vectors: [],
    sortValues: [],
  };
  const terms = new TextTerms(
    stopWordsOf(schema),
    languageOf(schema, read),
    synonyms,
    valueGap,
  );
  const size = new DocumentSize();
  const isJson = schema.on === "JSON";
  for (const field of schema.fields) {
    const values = field.type === "VECTOR" && readVectors?.(field);
    if (values) document.vectors.push({ field, values });
    const raw = values ? [] : read(field.selector);
    let first = raw.length === 0
      ? undefined
      : addField(document, field, raw, isJson, terms, size);
    if (!field.isSortable) first = undefined;
    else if (typeof first === "string" && !field.isUnnormalized) {
      first = foldCase(first);
    }
    document.sortValues.push(first);
  }
  return document;
}
