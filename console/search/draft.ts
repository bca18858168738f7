/** The definition of an index while it is edited, and the command that creates it. */

import { readLine } from "../command_line/prompt.ts";
import {
  compareBytes,
  readShown,
  type Shown,
  toBytes,
  toText,
} from "../keys/bytes.ts";
import type { FieldType, Guess } from "./guess_type.ts";
import type { DocumentType } from "./samples.ts";

export interface FieldDraft {
  readonly isIncluded: boolean;
  /** A hash field or a JSONPath. */
  readonly selector: Shown;
  /** The name in queries; if it is empty, the selector serves. */
  readonly name: string;
  readonly type: FieldType;
  /** The arguments after the type, quoted as on the command line. */
  readonly options: string;
  /** Missing for a field that the user has added. */
  readonly sampled?: {
    readonly guess: Guess;
    readonly example: string;
    readonly keyCount: number;
  };
}

export interface IndexDraft {
  readonly name: string;
  readonly type: DocumentType;
  readonly prefix: Shown;
  /** Further arguments before `SCHEMA`, quoted as on the command line. */
  readonly options: string;
  readonly fields: readonly FieldDraft[];
}

/** The options with which a field of this type starts. */
export function defaultOptions(type: FieldType, guess?: Guess): string {
  if (type !== "VECTOR") return type === "NUMERIC" ? "SORTABLE" : "";
  const { componentType = "FLOAT32", dimension = "?" } = guess?.vector ?? {};
  return `HNSW TYPE ${componentType} DIM ${dimension} DISTANCE_METRIC COSINE`;
}

/** The arguments of `FT.CREATE`, with its name, or a sentence that says what is missing. */
export function createCommand(draft: IndexDraft): Uint8Array[] | string {
  const fields = draft.fields.filter(({ isIncluded }) => isIncluded);
  if (draft.name === "") return "The index needs a name.";
  if (fields.length === 0) return "The index needs at least one field.";
  if (fields.some(({ selector }) => selector.text === "")) {
    return "Every field needs a source.";
  }
  if ([draft, ...fields].some(({ options }) => !readLine(options))) {
    return "A quote is not closed.";
  }
  const prefix = readShown(draft.prefix);
  return [
    ...["FT.CREATE", draft.name, "ON", draft.type],
    ...prefix.length === 0 ? [] : ["PREFIX", 1, prefix],
    ...readLine(draft.options)!,
    "SCHEMA",
    ...fields.flatMap(fieldArguments),
  ].map(toBytes);
}

function fieldArguments(field: FieldDraft): Uint8Array[] {
  const selector = readShown(field.selector);
  const hasAlias = field.name !== "" &&
    compareBytes(toBytes(field.name), selector) !== 0;
  const options = readLine(field.options)!;
  // The algorithm of a vector is followed by the count of its arguments.
  if (
    field.type === "VECTOR" && options.length > 1 &&
    !/^\d+$/.test(toText(options[1]))
  ) {
    options.splice(1, 0, toBytes(options.length - 1));
  }
  return [
    selector,
    ...hasAlias ? ["AS", field.name] : [],
    field.type,
    ...options,
  ].map(toBytes);
}
