/**
 * The saved state of an index (docs/internals/formats/search.md). Lengths are big-endian.
 *
 *   u32 length, the failures as JSON   u32 0
 *   the engine's state   that of the expiry queue, if there is one
 */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { type PieceReader, type Pieces, u32Bytes } from "../../base/pieces.ts";
import { hasNewMeaning, omitsFirstPoint } from "../../types/json/fields.ts";
import { VALUE_GAP } from "./options.ts";
import type { Field, Schema } from "../model/schema.ts";

/**
 * The first versions of the summary and of the engine's state. They are part of a state's
 * identity, so raising one rebuilds every index.
 */
export const OLDEST_VERSIONS = [2, 1] as const;

/**
 * The revised rules of indexing on which an index depends. They are part of its state's
 * version, so raising one rebuilds only the indexes whose contents it can change.
 */
export function ruleRevisionsOf(schema: Schema, valueGap: number): string[] {
  const { on, filter, language, languageField, scoreField = "" } = schema;
  const selectors = [scoreField, ...schema.fields.map((one) => one.selector)];
  const revisions: string[] = [];
  if (schema.fields.some(readsText)) revisions.push("text 2");
  if (filter !== undefined) revisions.push("filter 2");
  if (language === "romanian" || languageField !== undefined) {
    revisions.push("romanian 2");
  }
  if (on === "JSON" && selectors.some(omitsFirstPoint)) {
    revisions.push("path 2");
  }
  if (on === "JSON" && schema.fields.some(hasIntegers)) {
    revisions.push("integers 2");
  }
  if (on === "JSON" && selectors.some(hasNewMeaning)) revisions.push("path 3");
  if (on === "JSON" && valueGap !== VALUE_GAP) {
    revisions.push(`gap ${valueGap}`);
  }
  return revisions;
}

/** Whether the values of a field are split into words, converted to lower case or parsed as shapes. */
function readsText(field: Field): boolean {
  if (field.type === "TAG") return !field.isCaseSensitive || field.isSortable;
  return field.type === "TEXT" || field.type === "GEOSHAPE";
}

function hasIntegers(field: Field): boolean {
  return field.type === "VECTOR" && field.component.endsWith("INT8");
}

/** Documents that did not fit the schema, with the last reason and key. */
export type Failures = readonly [count: number, reason: string, key: string];

/** The summary has the failures of each field by its position, and then those of the whole index. */
export function encodeSummary(failures: readonly Failures[]): Pieces {
  const text = toBytes(JSON.stringify(failures));
  return [u32Bytes(text.length), text, u32Bytes(0)];
}

function isFailures(value: unknown): value is Failures {
  return Array.isArray(value) &&
    value.map((part) => typeof part).join() === "number,string,string";
}

/** Undefined if the bytes are corrupt. */
export function readSummary(reader: PieceReader): Failures[] | undefined {
  const text = reader.bytes(reader.u32());
  if (text === undefined || reader.u32() !== 0) return undefined;
  let failures: unknown;
  try {
    failures = JSON.parse(fromBytes(text));
  } catch {
    return undefined;
  }
  return Array.isArray(failures) && failures.every(isFailures)
    ? failures
    : undefined;
}
