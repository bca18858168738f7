/** The definition of an index. All strings are byte strings. */

/** A value that is being filled in. */
export type Draft<Value> = { -readonly [Name in keyof Value]: Value[Name] };

/** The properties of every field. */
interface FieldBase {
  /** The field's position in `Schema.fields`, which never changes. */
  readonly position: number;
  /** A hash field or a JSONPath. */
  readonly selector: string;
  /** The name in queries: the argument of `AS`, or else the selector. */
  readonly name: string;
  readonly isSortable: boolean;
  /** `UNF`: the sortable value keeps its case. */
  readonly isUnnormalized: boolean;
  /** False with `NOINDEX`. */
  readonly isIndexed: boolean;
  readonly indexesMissing: boolean;
  readonly indexesEmpty: boolean;
}

export interface TextField extends FieldBase {
  readonly type: "TEXT";
  readonly weight: number;
  /** False with `NOSTEM`. */
  readonly isStemmed: boolean;
  /** Words also match by their sound. */
  readonly isPhonetic?: boolean;
  readonly hasSuffixTrie: boolean;
}

export interface TagField extends FieldBase {
  readonly type: "TAG";
  /** One byte, or empty if values are not split. */
  readonly separator: string;
  readonly isCaseSensitive: boolean;
  readonly hasSuffixTrie: boolean;
}

export interface NumericField extends FieldBase {
  readonly type: "NUMERIC";
}

export interface GeoField extends FieldBase {
  readonly type: "GEO";
}

export interface ShapeField extends FieldBase {
  readonly type: "GEOSHAPE";
  /** Coordinates are longitudes and latitudes, or with `FLAT` those of a plane. */
  readonly isSpherical: boolean;
}

/** The bytes of a vector's component by its type, in the order of `asm/search/vector/exact.ts`. */
export const COMPONENT_BYTES = {
  FLOAT32: 4,
  FLOAT64: 8,
  FLOAT16: 2,
  BFLOAT16: 2,
  INT8: 1,
  UINT8: 1,
} as const;
export const COMPONENTS = Object.keys(
  COMPONENT_BYTES,
) as readonly VectorField["component"][];

export interface VectorField extends FieldBase {
  readonly type: "VECTOR";
  readonly algorithm: "FLAT" | "HNSW";
  /** Present if the field was defined as `SVS-VAMANA`, which the graph of HNSW serves. */
  readonly vamana?: VamanaSettings;
  readonly component: keyof typeof COMPONENT_BYTES;
  readonly dimension: number;
  readonly metric: "L2" | "IP" | "COSINE";
  /** These four apply to HNSW only. */
  readonly m: number;
  readonly efConstruction: number;
  readonly efRuntime: number;
  readonly epsilon: number;
}

/** The length of one vector of a field. */
export function vectorBytesOf(field: VectorField): number {
  return field.dimension * COMPONENT_BYTES[field.component];
}

/** The parameters of `SVS-VAMANA` as `FT.INFO` shows them. */
export interface VamanaSettings {
  readonly degree: number;
  readonly compression: string;
  readonly trainingThreshold: number | undefined;
  readonly reducedDimension: number | undefined;
}

export type Field =
  | TextField
  | TagField
  | NumericField
  | GeoField
  | ShapeField
  | VectorField;

/** In the order of `FT.INFO`. */
export const OMISSIONS = ["NOFREQS", "NOFIELDS", "NOOFFSETS", "NOHL"] as const;
export type Omission = typeof OMISSIONS[number];

export function omits(
  { omissions }: Pick<Schema, "omissions">,
  part: Omission,
): boolean {
  return omissions?.includes(part) === true;
}

/** The fields of a hash that describe it to an index, and are not returned with it. */
export function metadataFields(schema: Schema): string[] {
  return [schema.scoreField, schema.languageField, schema.payloadField]
    .filter((name) => name !== undefined);
}

/** The arguments of `FT.CREATE`, and the fields that `FT.ALTER` has added. */
export interface Schema {
  readonly name: string;
  readonly on: "HASH" | "JSON";
  /** At least one. The empty prefix matches every key. */
  readonly prefixes: readonly string[];
  /** The text of the `FILTER` expression. */
  readonly filter: string | undefined;
  /** In lower case, such as `english`. */
  readonly language: string;
  readonly languageField: string | undefined;
  readonly score: number;
  readonly scoreField: string | undefined;
  readonly payloadField?: string;
  /** `TEMPORARY`: the index and its keys are deleted after so long without a use. */
  readonly idleSeconds?: number;
  /** The parts of postings that the index does without. */
  readonly omissions?: readonly Omission[];
  /** Undefined for the default list. */
  readonly stopWords: readonly string[] | undefined;
  /** Whether `MAXTEXTFIELDS` was given. Every index has room for the most text fields. */
  readonly hasMaxTextFields?: boolean;
  /** The value of `INDEXALL`, if it was given. Every index has the list of all documents. */
  readonly indexesAll?: boolean;
  readonly fields: readonly Field[];
}
