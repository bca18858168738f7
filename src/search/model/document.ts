/** A key's value, analyzed for an index. All strings are byte strings. */

import type {
  GeoField,
  NumericField,
  ShapeField,
  TagField,
  TextField,
  VectorField,
} from "./schema.ts";

/** Starts the term for a stem. No normalized word starts with it, and no pattern matches it. */
export const STEM_MARK = "\x01";
/** The same for the term of a synonym group. */
export const SYNONYM_MARK = "\x02";
/** The same for the term of a word's sound. */
export const SOUND_MARK = "\x03";

/** The terms of one text field, and in the same order their ascending positions in the document. */
export interface TextValue {
  readonly field: TextField;
  /** Normalized words. A stem or synonym group follows its word at the same position. */
  readonly terms: readonly string[];
  readonly positions: readonly number[];
}

/** One item for each field that the document has. Other fields are missing. */
export interface AnalyzedDocument {
  /** The document's own score, from 0 to 1. */
  readonly score: number;
  readonly texts: readonly TextValue[];
  /** Split, trimmed and folded. */
  readonly tags: readonly {
    readonly field: TagField;
    readonly values: readonly string[];
  }[];
  readonly numbers: readonly {
    readonly field: NumericField;
    readonly values: readonly number[];
  }[];
  /** Longitude and latitude of each point, in turn. */
  readonly points: readonly {
    readonly field: GeoField;
    readonly values: readonly number[];
  }[];
  /** Well-known text, and the bounds of `Shape`. */
  readonly shapes?: readonly {
    readonly field: ShapeField;
    readonly text: string;
    readonly bounds: readonly number[];
  }[];
  /** Components of the field's type, little-endian. */
  readonly vectors: readonly {
    readonly field: VectorField;
    readonly values: readonly Uint8Array[];
  }[];
  /** By the position of the field; undefined unless it is sortable and present. */
  readonly sortValues: readonly (string | number | undefined)[];
}
