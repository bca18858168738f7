/** The fields of a search result as they are shown: vectors abbreviated, and last. */

import { compareBytes, toBytes, toText } from "../keys/bytes.ts";
import {
  childrenOf,
  type JsonValue,
  parseDocument,
  showScalar,
} from "../keys/json.ts";
import type { FoundDocument, SearchIndex } from "./indexes.ts";
import { numbersOf, previewVector, readVector } from "./vectors.ts";

/** Longer arrays of numbers are abbreviated, whether the index knows them or not. */
const NUMBERS_MAX = 16;
/** Members of a JSON document that get a line each. */
const MEMBERS_MAX = 50;

export interface ResultField {
  readonly name: Uint8Array;
  readonly value: Uint8Array;
  readonly isVector: boolean;
}

export function resultFields(
  { fields }: FoundDocument,
  index: Pick<SearchIndex, "keyType" | "fields">,
): ResultField[] {
  return fields.flatMap(([name, value]): ResultField[] => {
    const componentType = index.fields.find((field) =>
      field.componentType !== undefined &&
      [field.name, field.selector].some((each) =>
        compareBytes(each, name) === 0
      )
    )?.componentType;
    const plain = [{ name, value, isVector: false }];
    if (index.keyType === "JSON") {
      const isJson = componentType !== undefined ||
        toText(name).startsWith("$");
      return (isJson ? jsonFields(name, value) : undefined) ?? plain;
    }
    const vector = readVector(value, componentType ?? "");
    return vector === undefined ? plain : [vectorField(name, vector)];
  }).sort((a, b) => Number(a.isVector) - Number(b.isVector));
}

function vectorField(name: Uint8Array, vector: readonly number[]): ResultField {
  return { name, value: toBytes(previewVector(vector)), isVector: true };
}

/** The members of a whole document, or one field; undefined unless it is an object or array. */
function jsonFields(
  name: Uint8Array,
  text: Uint8Array,
): ResultField[] | undefined {
  let value: JsonValue;
  try {
    value = parseDocument(toText(text));
  } catch {
    // A path that matches a string returns it without quotes.
    return undefined;
  }
  if (childrenOf(value) === undefined) return undefined;
  // From dialect 3 on, a path returns the array of its matches.
  const root = Array.isArray(value) && value.length === 1 ? value[0] : value;
  const members = toText(name) === "$" && !Array.isArray(root)
    ? childrenOf(root) ?? []
    : [];
  return members.length === 0 || members.length > MEMBERS_MAX
    ? [jsonField(name, value)]
    : members.map(([member, child]) => jsonField(toBytes(member), child));
}

function jsonField(name: Uint8Array, value: JsonValue): ResultField {
  const vector = longVector(value);
  if (vector !== undefined) return vectorField(name, vector);
  const text = typeof value === "string" ? value : abbreviated(value);
  return { name, value: toBytes(text), isVector: false };
}

function longVector(value: JsonValue): number[] | undefined {
  const numbers = numbersOf(value) ?? [];
  return numbers.length > NUMBERS_MAX ? numbers : undefined;
}

function abbreviated(value: JsonValue): string {
  const vector = longVector(value);
  if (vector !== undefined) return previewVector(vector);
  if (Array.isArray(value)) return `[${value.map(abbreviated).join(", ")}]`;
  const members = childrenOf(value)?.map(([name, child]) =>
    `${JSON.stringify(name)}: ${abbreviated(child)}`
  );
  return members === undefined ? showScalar(value) : `{${members.join(", ")}}`;
}
